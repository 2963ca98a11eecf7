import { describe, expect, it } from 'vitest';
import { checkComposeFile } from '../../../src/manifest/compose/check-compose.ts';
import { formatCheckResults } from '../../../src/manifest/report.ts';
import {
  applyChanges,
  type Change,
  CONTAINER,
  checkManifestDocuments,
  loadBaseManifest,
  POD,
} from './manifests.ts';

const RANGES = { loadBalancerSourceRanges: ['10.0.0.0/8'] };
const INTERNAL = { 'networking.gke.io/load-balancer-type': 'Internal' };
const ONE_POD = { selector: { 'statefulset.kubernetes.io/pod-name': 'zk-2' } };
const LOCAL = { externalTrafficPolicy: 'Local' };
const NODE_PORTS = { allocateLoadBalancerNodePorts: undefined };
const NARROW = { ports: [{ port: 'client' }], from: [{ ipBlock: { cidr: '10.1.0.0/16' } }] };

const service = (name: string, spec = {}, annotations = {}) => ({
  kind: 'Service',
  metadata: { name, annotations },
  spec: {
    type: 'LoadBalancer',
    allocateLoadBalancerNodePorts: false,
    selector: { 'app.kubernetes.io/name': 'zookeeper' },
    ports: [{ port: 12181, targetPort: 'client' }],
    ...spec,
  },
});
const policy = (name: string, ingress: object[], podSelector = {}) => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  metadata: { name },
  spec: { podSelector, ingress },
});
const fromSecret = (name: string): Change => [
  `${CONTAINER}.env`,
  [{ name, valueFrom: { secretKeyRef: { name: 'absent', key: 'key' } } }],
];
const check = (objects: object[], ...changes: Change[]) =>
  checkManifestDocuments([...applyChanges(loadBaseManifest(), ...changes), ...objects]);

describe('how the ports of a workload are reached', () => {
  it.each<[string, string, object[], ...Change[]]>([
    ['an open load balancer', '056 Service/a', [service('a')]],
    [
      'a range of all addresses',
      '056 Service/a',
      [service('a', { loadBalancerSourceRanges: ['10.0.0.0/8', '0.0.0.0/0'] })],
    ],
    ['source ranges', '', [service('a', RANGES)]],
    ['an internal load balancer', '', [service('a', {}, INTERNAL)]],
    [
      'an annotation that is false',
      '056 Service/a',
      [service('a', {}, { 'service.beta.kubernetes.io/azure-load-balancer-internal': 'false' })],
    ],
    ['users in a Secret', '', [service('a')], fromSecret('ZK_CLIENT_USERS')],
    ['the load balancer of other pods', '', [service('a', { selector: { app: 'other' } })]],
    ['an open one for a member', '056 Service/b', [service('a', RANGES), service('b', ONE_POD)]],
    [
      'the same with passwords',
      '057 Service/b',
      [service('a', {}, INTERNAL), service('b', ONE_POD)],
      fromSecret('ZK_CLIENT_USERS'),
    ],
    [
      'the node port of a load balancer with ranges',
      '057 Service/a',
      [service('a', { ...RANGES, ...NODE_PORTS })],
    ],
    ['the node port of an internal one', '057 Service/a', [service('a', NODE_PORTS, INTERNAL)]],
    ['the node port of an open one', '056 Service/a', [service('a', NODE_PORTS)]],
    [
      'a node port that is left over',
      '057 Service/a',
      [service('a', { ...RANGES, ports: [{ port: 2181, nodePort: 30181 }] })],
    ],
    [
      'the node port of another port',
      '',
      [
        service('a', {
          ...RANGES,
          ports: [
            { port: 2181, nodePort: 0 },
            { port: 1, nodePort: 30181 },
          ],
        }),
      ],
    ],
    [
      'a node port and passwords',
      '',
      [service('a', { ...RANGES, ...NODE_PORTS })],
      fromSecret('ZK_CLIENT_USERS'),
    ],
    [
      'a node port and a policy that sees clients',
      '',
      [service('a', { ...RANGES, ...NODE_PORTS, ...LOCAL }), policy('p', [NARROW])],
    ],
    ['a NodePort', '', [service('a', { type: 'NodePort' })]],
    ['a NodePort with ranges', '057 Service/a', [service('a', { type: 'NodePort', ...RANGES })]],
    ['a NodePort beside ranges', '057 Service/b', [service('a', RANGES), service('b', { type: 'NodePort' })]],
    ['a policy that sees nodes', '056 Service/a', [service('a'), policy('p', [NARROW])]],
    ['a NodePort and a policy', '057 Service/a', [service('a', { type: 'NodePort' }), policy('p', [NARROW])]],
    ['a policy that sees clients', '', [service('a', LOCAL), policy('p', [NARROW])]],
    [
      'a policy for other pods',
      '056 Service/a',
      [
        service('a', LOCAL),
        policy('p', [NARROW], { matchExpressions: [{ key: 'other', operator: 'Exists' }] }),
      ],
    ],
    [
      'policies that add up',
      '057 NetworkPolicy/p',
      [policy('p', [NARROW]), policy('q', [{ ports: [{ port: 2000, endPort: 2200 }] }])],
    ],
    ['an exception from a default denial', '', [policy('p', []), policy('q', [{ ports: [{ port: 2181 }] }])]],
    [
      'a policy on the host network',
      '057 StatefulSet/zk hostNetwork',
      [policy('p', [NARROW])],
      [`${POD}.hostNetwork`, true],
      ['ConfigMap data.ZK_DOMAIN', 'zk-headless.default.svc.cluster.local'],
    ],
  ])('%s gives the warning "%s"', async (_, expected, objects, ...changes) => {
    const [result] = await check(objects, ...changes);
    const findings = result?.findings.filter(({ code }) => /MANIFEST-05[67]/.test(code));
    expect(result?.access).toHaveLength(4);
    expect(findings?.map(({ code, subject }) => `${code.slice(-3)} ${subject}`).join()).toBe(expected);
  });

  it('the report names the policies, the Services and their ranges', async () => {
    const lines = formatCheckResults(await check([service('a', RANGES), policy('p', [NARROW])]));
    expect(lines).toContain('  2181 from only 10.1.0.0/16 (NetworkPolicy/p)');
    expect(lines).toContain('    through Service/a (LoadBalancer, only 10.0.0.0/8)');
  });

  it('the report lists the node port of a load balancer, also if clients must log in', async () => {
    const results = await check([service('a', { ...RANGES, ...NODE_PORTS })], fromSecret('ZK_CLIENT_USERS'));
    expect(formatCheckResults(results)).toContain('    through Service/a (node port, no restriction)');
  });

  it('the report does not say that a policy closes a port whose number is unknown', async () => {
    const flags = [{ name: 'JVMFLAGS', value: '-Dcom.sun.management.config.file=/jmx' }];
    const results = await check([policy('p', [NARROW])], [`${CONTAINER}.env`, flags]);
    expect(formatCheckResults(results)).toContain('  an unknown port from unknown sources');
  });

  const AWS = 'service.beta.kubernetes.io/aws-load-balancer';
  const AZURE = 'service.beta.kubernetes.io/azure-load-balancer-internal';
  const ORACLE = { 'service.beta.kubernetes.io/oci-load-balancer-internal': 'true' };
  const SOURCES = 'service.beta.kubernetes.io/load-balancer-source-ranges';
  it.each<[string, Record<string, string>, object?]>([
    ['internal on Azure', { [AZURE]: 'true' }],
    ['unknown', { [AZURE]: 'True' }],
    ['unknown', { [AZURE]: 'no' }],
    ['unknown', { 'azure-load-balancer-internal': 'true' }],
    ['unknown', { [AZURE]: 'true' }, { loadBalancerClass: 'example.org/other' }],
    ['no restriction found', { [AZURE]: 'false' }],
    ['internal on AWS', { [`${AWS}-internal`]: 'true' }],
    ['internal on AWS', { [`${AWS}-scheme`]: 'internal', [`${AWS}-type`]: 'external' }],
    ['internal on AWS', { [`${AWS}-scheme`]: 'internal' }, { loadBalancerClass: 'service.k8s.aws/nlb' }],
    ['internal on AWS', { [`${AWS}-scheme`]: 'internal', [`${AWS}-internal`]: 'true' }],
    ['unknown', { [`${AWS}-scheme`]: 'internal' }],
    ['unknown', { [`${AWS}-type`]: 'internal' }],
    ['unknown', { [`${AWS}-scheme`]: 'internet-facing', [`${AWS}-internal`]: 'true' }],
    ['no restriction found', { [`${AWS}-scheme`]: 'internet-facing' }],
    ['internal on Google Cloud', { 'cloud.google.com/load-balancer-type': 'internal' }],
    ['internal on Google Cloud', {}, { loadBalancerClass: 'networking.gke.io/l4-regional-internal' }],
    ['unknown', INTERNAL, { loadBalancerClass: 'networking.gke.io/l4-regional-external' }],
    ['unknown', { 'networking.gke.io/load-balancer-type': 'INTERNAL' }],
    [
      'unknown',
      {
        'networking.gke.io/load-balancer-type': 'External',
        'cloud.google.com/load-balancer-type': 'Internal',
      },
    ],
    ['internal on Oracle Cloud', ORACLE],
    ['unknown', { ...ORACLE, 'oci.oraclecloud.com/load-balancer-type': 'nlb' }],
    ['unknown', { 'example.org/internal-load-balancer': 'true' }],
    ['only 10.0.0.0/8, 192.0.2.0/24', { [SOURCES]: '10.0.0.0/8, 192.0.2.0/24' }],
    ['no restriction found', { [SOURCES]: '10.0.0.0/8' }, { loadBalancerSourceRanges: ['0.0.0.0/0'] }],
    ['unknown', { 'example.org/load-balancer-source-ranges': '10.0.0.0/8' }],
    ['only 10.0.0.0/8 on Azure', { 'service.beta.kubernetes.io/azure-allowed-ip-ranges': '10.0.0.0/8' }],
    ['unknown', { 'service.beta.kubernetes.io/azure-allowed-ip-ranges': '0.0.0.0/0' }, RANGES],
    ['unknown', { 'service.beta.kubernetes.io/azure-allowed-service-tags': 'Internet' }, RANGES],
    ['unknown', { [`${AWS}-security-groups`]: 'sg-1' }, RANGES],
    ['internal on AWS', { [`${AWS}-security-groups`]: 'sg-1', [`${AWS}-internal`]: 'true' }, RANGES],
    ['unknown', { 'load-balancer.hetzner.cloud/location': 'fsn1' }, RANGES],
    ['internal on Hetzner', { 'load-balancer.hetzner.cloud/disable-public-network': 'true' }, RANGES],
    ['unknown', { 'service.beta.kubernetes.io/alibaba-cloud-loadbalancer-spec': 'slb.s1.small' }, RANGES],
    ['unknown', { [`${AWS}-nlb-target-type`]: 'ip' }, RANGES],
    ['only 10.0.0.0/8', { [`${AWS}-nlb-target-type`]: 'instance' }, RANGES],
    ['unknown', { 'oci.oraclecloud.com/load-balancer-type': 'nlb' }, RANGES],
    ['only 10.0.0.0/8', { [AZURE]: 'True' }, RANGES],
    ['no restriction found', { 'external-dns.alpha.kubernetes.io/hostname': 'zk.internal' }],
  ])('a load balancer is "%s" with %j %j', async (expected, annotations, spec) => {
    const [result] = await check([service('a', spec, annotations)]);
    const [, verdict] =
      /\(LoadBalancer, (unknown|.*(?=\)$))/.exec(result?.access[0]?.reachedFrom.at(-1) ?? '') ?? [];
    expect(verdict).toBe(expected);
    expect(result?.findings.some(({ code }) => code === 'ZK-MANIFEST-056')).toBe(
      /^(unknown|no )/.test(expected),
    );
  });

  it.each([
    ['ZK_CLIENT_USERS', 'only with a password'],
    ['ZOO_SERVER_PASSWORDS', 'unknown (it depends on ZK_CLIENT_USERS)'],
    ['ZOO_TLS_CLIENT_KEYSTORE_PASSWORD', 'anyone'],
    ['JVMFLAGS', 'unknown (it depends on JVMFLAGS)'],
    ['ZOO_CFG_EXTRA', 'unknown (it depends on ZOO_CFG_EXTRA)'],
  ])('with %s in a Secret that is not in the input, the client port admits: %s', async (name, expected) => {
    const [result] = await check([], fromSecret(name));
    expect(result?.access[0]?.description).toBe(expected);
  });
});

it.each<[object, string]>([
  [{}, "the service's networks"],
  [{ ports: ['2181:2181/udp', '2181:8090'] }, "the service's networks"],
  [{ ports: ['12181:2181'] }, 'port 12181 on all addresses of the host'],
  [{ ports: [2181] }, 'a random port on all addresses of the host'],
  [{ ports: ['[::1]:2181:2181/tcp'] }, 'port 2181 on [::1] of the host'],
  [{ ports: ['3180-3182:2180-2182'] }, 'port 3181 on all addresses of the host'],
  [{ ports: [{ host_ip: '127.0.0.1', published: 1, target: 2181 }] }, 'port 1 on 127.0.0.1 of the host'],
  [{ ports: ['$PORTS'] }, 'possibly a published port ($PORTS is unknown)'],
  [{ network_mode: 'host' }, "the host's networks (network_mode: host)"],
  [{ ports: [2181], environment: { ZK_REPLICAS: 1, ZK_CLIENT_ADDRESS: '127.0.0.1' } }, 'only this container'],
])('the client port of a Compose service with %j is reached from %s', async (fields, expected) => {
  const document = { services: { zk: { image: 'zookeeper:3.9', ...fields } } };
  const read = () => ({ ok: false, problem: 'does not exist' }) as const;
  const [result] = await checkComposeFile({ name: '-', document, read }, { kind: 'newest' });
  expect(result?.access[0]?.reachedFrom.at(-1)).toBe(expected);
});
