import { expect, it } from 'vitest';
import { describeAccess, mayPublishZnodeNames } from '../../../../src/config/access/describe-access.ts';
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
const SASL = { ZK_CLIENT_USERS: 'alice:Zx81kq0Lm3Vb7Tn5', ZK_CLIENT_LOGIN: 'require' };
const TLS = { ZK_CLIENT_TLS_DIR: '/tls' };

it.each([
  ['no authentication', {}, true],
  ['optional SASL', { ...SASL, ZK_CLIENT_LOGIN: 'accept' }, true],
  ['TLS beside an open plaintext port', { ...TLS, ZK_CLIENT_TLS: 'both' }, true],
  ['required SASL', SASL, false],
  ['mutual TLS', TLS, false],
  ['mutual TLS and ZK_NAMESPACE_METRICS=true', { ...TLS, ZK_NAMESPACE_METRICS: 'true' }, true],
  ['ZK_NAMESPACE_METRICS=false', { ZK_NAMESPACE_METRICS: 'false' }, false],
])(
  '/metrics names the top-level znodes only to those who could list them, or on request (%s)',
  async (_, variables, hasNames) => {
    const machine = createFakeMachine({ release: '3.9.7', variables: { ZK_REPLICAS: '1', ...variables } });
    const { settings, validationInput } = await resolveConfig(machine, {
      versionAssumption: { kind: 'nothing' },
    });
    const hidesZnodeNames = !mayPublishZnodeNames(settings, describeAccess(validationInput));
    const metricNames = ['provider', 'prometheus', 'exporter'] as const;
    const text = formatMetricsResponse(createRouteInput({ hidesZnodeNames, metricNames }, { mntr: MNTR }));
    expect(text.includes('payroll')).toBe(hasNames);
    expect(text).toContain(`zk_entrypoint_namespaces_left_out ${Number(!hasNames)}`);
    expect(text).toContain('zookeeper_znodes 5');
  },
);
