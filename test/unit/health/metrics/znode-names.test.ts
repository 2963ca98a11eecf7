import { expect, it } from 'vitest';
import { buildZooCfgEntries } from '../../../../src/config/render/zoo-cfg-entries.ts';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import { formatMetricsResponse } from '../../../../src/health/metrics/metrics.ts';
import { createFakeMachine } from '../../../support/fake-machine.ts';
import { createRouteInput } from '../route-input.ts';

const MNTR = [
  'zk_znode_count\t5',
  'zk_sum_payroll_read_per_namespace\t1',
  'zk_payroll_quota_count_limit_per_namespace\t1',
  'zk_write_per_namespace{key="payroll",quantile="0.5"}\t1.0',
].join('\n');
const resolve = (variables: Record<string, string>) =>
  resolveConfig(createFakeMachine({ release: '3.9.7', variables: { ZK_REPLICAS: '1', ...variables } }), {
    versionAssumption: { kind: 'nothing' },
  });

it.each([
  [{}, false],
  [{ ZK_NAMESPACE_METRICS: 'true' }, true],
])('/metrics names the top-level znodes only on request (%j)', async (variables, hasNames) => {
  const hidesZnodeNames = !(await resolve(variables)).settings.hasNamespaceMetrics;
  const metricNames = ['provider', 'prometheus', 'exporter'] as const;
  const text = formatMetricsResponse(createRouteInput({ hidesZnodeNames, metricNames }, { mntr: MNTR }));
  expect(text.includes('payroll')).toBe(hasNames);
  expect(text).toContain(`zk_entrypoint_namespaces_left_out ${Number(!hasNames)}`);
  expect(text).toContain('zookeeper_znodes 5');
});

const SUPERVISED = { isSupervised: true, extension: { jar: '/extension.jar' } };

it.each([
  [{}, SUPERVISED, ['zkentrypoint.metrics.NamelessMetricsProvider']],
  [{ ZK_NAMESPACE_METRICS: 'true' }, SUPERVISED, []],
  [{ ZK_EXTRA_CONFIG: 'metricsProvider.className=my.Provider' }, SUPERVISED, ['my.Provider']],
  [{}, { ...SUPERVISED, extension: {} }, []],
  [{}, { ...SUPERVISED, isSupervised: false }, []],
])(
  "zoo.cfg selects the extension's provider only if it is wanted and can load (%j, %j)",
  async (variables, input, providers) => {
    const entries = buildZooCfgEntries({ settings: (await resolve(variables)).settings, ...input });
    expect(
      entries.filter(({ key }) => key === 'metricsProvider.className').map(({ value }) => value),
    ).toEqual(providers);
  },
);
