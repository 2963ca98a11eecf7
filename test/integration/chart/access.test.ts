/** Tests that the chart's restrictions take effect, or that the notes say otherwise. */
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { extractObjects } from '../../../src/manifest/objects/objects.ts';
import { listAt, valueAt } from '../../../src/manifest/objects/yaml-value.ts';
import { readDocumentedBlocks } from '../../support/cluster/documentation.ts';
import {
  buildValuesFromPaths,
  CHART_PATH,
  HELM_PATH,
  renderChartTemplates,
  runHelm,
  type Values,
} from '../../support/helm.ts';
import { parseYamlDocuments } from '../../unit/manifest/manifests.ts';

const RANGES = { 'service.loadBalancerSourceRanges': ['10.0.0.0/8'] };
const BALANCER = { 'service.type': 'LoadBalancer' };
const PER_MEMBER = { 'service.perMember.enabled': true };
const MUTUAL_TLS = { 'tls.client': { enabled: true, auth: 'need', existingSecret: 'tls' } };
const SASL = { 'auth.client.enabled': true, 'auth.client.existingSecret': 'users' };
const GOOGLE = { 'networking.gke.io/load-balancer-type': 'Internal' };
const AZURE = { 'service.beta.kubernetes.io/azure-load-balancer-internal': 'true' };

async function renderSpec(values: Values, kind: string, name: string) {
  const text = await renderChartTemplates(buildValuesFromPaths({ fullnameOverride: 'zk', ...values }));
  const object = extractObjects(parseYamlDocuments(text)).find(
    (each) => each.kind === kind && each.name === name,
  );
  return valueAt(object?.tree, 'spec');
}

/** Returns what precedes the usual first line of the notes. */
async function readWarnings(values: Values) {
  const flags = Object.entries(values).map(([path, value]) => `--set-json=${path}=${JSON.stringify(value)}`);
  const { stdout, stderr } = await runHelm('install', 'zk', CHART_PATH, '--dry-run=client', ...flags);
  return (/^NOTES:\n(.*?)^zookeeper \d/ms.exec(stdout)?.[1] ?? stderr).replaceAll(/\s+/g, ' ').trim();
}

describe.skipIf(HELM_PATH === '')('the chart', () => {
  it.each<[Values, unknown, unknown]>([
    [{}, ['10.0.0.0/8'], 'Local'],
    [
      { loadBalancerSourceRanges: ['192.0.2.0/24'], externalTrafficPolicy: 'Cluster' },
      ['192.0.2.0/24'],
      'Cluster',
    ],
    [
      { annotations: { 'service.beta.kubernetes.io/load-balancer-source-ranges': '10.1.0.0/16' } },
      undefined,
      'Local',
    ],
    [{ type: 'NodePort' }, undefined, undefined],
    [{ type: 'ClusterIP', externalTrafficPolicy: 'Local' }, undefined, undefined],
  ])('gives per-member Services with %j the ranges %j and the policy %s', async (own, ranges, policy) => {
    const values = {
      ...RANGES,
      'service.externalTrafficPolicy': 'Local',
      'service.perMember': { enabled: true, ...own },
    };
    const spec = await renderSpec(values, 'Service', 'zk-1');
    expect([valueAt(spec, 'loadBalancerSourceRanges'), valueAt(spec, 'externalTrafficPolicy')]).toEqual([
      ranges,
      policy,
    ]);
  });

  it.each<[Values, string, unknown, unknown]>([
    [BALANCER, 'zk', false, 0],
    [PER_MEMBER, 'zk-1', false, 0],
    [{ ...BALANCER, 'service.nodePorts.client': 30181 }, 'zk', false, 30181],
    [{ ...PER_MEMBER, 'service.type': 'NodePort' }, 'zk', undefined, undefined],
    [{ ...BALANCER, 'service.perMember.internal': true }, 'zk-1', undefined, undefined],
  ])(
    'turns off the node ports of load balancers only (%j, %s)',
    async (values, name, allocates, nodePort) => {
      const spec = await renderSpec(
        { ...values, 'service.allocateLoadBalancerNodePorts': false },
        'Service',
        name,
      );
      expect(valueAt(spec, 'allocateLoadBalancerNodePorts')).toBe(allocates);
      expect(valueAt(listAt(spec, 'ports')[0], 'nodePort')).toBe(nodePort);
    },
  );

  it.each<[Values, string]>([
    [BALANCER, 'neither source ranges nor authentication'],
    [{ ...BALANCER, ...RANGES }, 'some clouds ignore'],
    [{ ...PER_MEMBER, ...RANGES }, 'some clouds ignore'],
    [
      {
        ...BALANCER,
        'service.annotations': { 'service.beta.kubernetes.io/load-balancer-source-ranges': '10.0.0.0/8' },
      },
      'some clouds ignore',
    ],
    [{ ...BALANCER, 'service.loadBalancerSourceRanges': ['0.0.0.0/0'] }, 'neither source ranges'],
    [
      { ...BALANCER, ...PER_MEMBER, 'service.annotations': GOOGLE },
      'Add it to service.perMember.annotations',
    ],
    [{ ...BALANCER, ...PER_MEMBER, ...SASL, 'service.annotations': AZURE }, 'may be public'],
    [{ ...PER_MEMBER, 'service.perMember.internal': true }, 'does not keep the per-member Services inside'],
    [MUTUAL_TLS, 'port 2181 admits clients without a certificate'],
    [{ 'tls.client.auth': 'need' }, 'without tls.client.enabled'],
    [{ allowAnonymousLogin: false }, 'anonymous clients are admitted'],
    [{ ...SASL, 'auth.client.required': false }, 'anonymous clients can read and write'],
    [{ ...RANGES, 'service.type': 'NodePort' }, 'NodePort'],
    [RANGES, 'no Service has the type LoadBalancer'],
    [{ networkPolicy: { enabled: false, allowExternal: false } }, 'every pod can connect'],
    [{ networkPolicy: { enabled: false, healthFrom: [] } }, 'health port'],
    [{ networkPolicy: { allowExternal: false, ingressNSPodMatchLabels: { app: 'a' } } }, 'every namespace'],
  ])('begins its notes with a warning for %j', async (values, warning) => {
    expect(await readWarnings(values)).toMatch(new RegExp(`^WARNING: .*${warning}`));
  });

  it.each<Values>([
    {},
    { ...BALANCER, ...PER_MEMBER, ...RANGES, ...SASL },
    { ...BALANCER, ...RANGES, 'service.annotations': GOOGLE },
    { ...BALANCER, ...PER_MEMBER, 'service.annotations': GOOGLE, 'service.perMember.annotations': GOOGLE },
    { ...BALANCER, ...MUTUAL_TLS, 'service.disableBaseClientPort': true },
    { ...BALANCER, ...SASL, allowAnonymousLogin: false },
    parse(readDocumentedBlocks('chart/README.md', 'Clients outside the cluster', 'yaml')[0]),
  ])('does not warn about %j', async (values) => {
    expect(await readWarnings(values)).toBe('');
  });

  it('admits only the upgrade check to the health port for an empty healthFrom, besides the members', async () => {
    expect(
      valueAt(await renderSpec({ 'networkPolicy.healthFrom': [] }, 'NetworkPolicy', 'zk'), 'ingress'),
    ).toContainEqual({
      ports: [{ port: 'health' }],
      from: [
        { podSelector: { matchLabels: expect.objectContaining({ 'app.kubernetes.io/component': 'check' }) } },
      ],
    });
  });

  const KERBEROS = {
    membership: 'static',
    'auth.client.enabled': true,
    'auth.kerberos.existingSecret': 'keytab',
  };
  it.each<[Values, boolean]>([
    [KERBEROS, false],
    [{ ...KERBEROS, 'auth.client.required': false }, true],
    [{ jvmFlags: '-Dzookeeper.sessionRequireClientSASLAuth=true' }, false],
    [{ extraConfig: '# sessionRequireClientSASLAuth=true' }, true],
    [SASL, true],
  ])('renders a test only if it can log in (%j)', async (values, hasTest) => {
    expect((await renderSpec(values, 'Pod', 'zk-sanity')) !== undefined).toBe(hasTest);
  });
});
