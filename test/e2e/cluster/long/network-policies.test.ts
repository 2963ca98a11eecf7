/** These tests need a cluster that enforces NetworkPolicies: kind, or `scripts/cluster up --network-policies`. */
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { fetchNewestArchive, runBackupJob } from '../../../support/cluster/backup-job.ts';
import { readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { ManagedRelease } from '../../../support/cluster/managed-release.ts';
import { enforcesPolicies, listOpenPorts } from '../../../support/cluster/open-ports.ts';
import { installProduction } from '../../../support/cluster/production.ts';
import { eventually, IMAGE } from '../../../support/cluster-ensemble/cluster.ts';
import { Ensemble } from '../../../support/cluster-ensemble/ensemble.ts';
import type { Namespace } from '../../../support/cluster-ensemble/namespace.ts';
import { createWriterPod } from '../../../support/cluster-ensemble/writer-pod.ts';
import {
  createParentChart,
  PREVIOUS_DEPENDENCY_PATH,
  readSwitchValues,
} from '../../../support/parent-chart.ts';

const STRICTEST = { allowExternal: false, allowExternalEgress: false };

/** Returns the rule that the chart's values ask for. */
async function allowApiServer(namespace: Namespace) {
  const { endpoints, ports } = await namespace.get<{
    endpoints: { addresses: string[] }[];
    ports: { port: number }[];
  }>('endpointslice/kubernetes', '--namespace=default');
  return {
    to: endpoints.flatMap(({ addresses }) => addresses.map((ip) => ({ ipBlock: { cidr: `${ip}/32` } }))),
    ports: ports.map(({ port }) => ({ port })),
  };
}

describe.skipIf(!enforcesPolicies)('with enforced NetworkPolicies', () => {
  it.each([
    { kind: 'default', isStrict: false },
    { kind: 'strictest', isStrict: true },
  ])(
    'the $kind values admit only the intended clients, and allow an upgrade, a test, a backup and a scale-down',
    async ({ isStrict }) => {
      const namespace = await useNamespace('policies');
      const apiServer = await allowApiServer(namespace);
      const strictest = { networkPolicy: STRICTEST, backup: { enabled: true, egress: [apiServer] } };
      namespace.writeFile('values.yaml', stringify(isStrict ? strictest : { backup: { enabled: true } }));
      // A denial of everything else shows that the chart's own policies are enough.
      if (isStrict)
        await namespace.apply({
          apiVersion: 'networking.k8s.io/v1',
          kind: 'NetworkPolicy',
          metadata: { name: 'deny-all' },
          spec: {
            podSelector: { matchLabels: { 'app.kubernetes.io/instance': 'zk' } },
            policyTypes: ['Ingress', 'Egress'],
          },
        });
      const release = await ManagedRelease.installIn(namespace, 3, '--values=values.yaml');

      await createWriterPod(namespace);
      const { address } = await release.leader();
      expect(await listOpenPorts(namespace, address)).toEqual(isStrict ? [8090] : [2181, 8090]);
      await namespace.kubectl('label', 'pod/writer', 'zk-client=true');
      await expect.poll(() => listOpenPorts(namespace, address)).toEqual([2181, 8090]);
      const outside = await useNamespace('outside');
      await createWriterPod(outside);
      expect(await listOpenPorts(outside, address)).toEqual([8090]);
      const writer = await useWriter(release);
      const epoch = await release.epoch();

      await release.upgrade('--set=logLevel=WARN');
      await release.expectComplete();
      expect(await release.epoch()).toBe(epoch + 1n);
      await namespace.helm('test', 'zk');
      expect(await runBackupJob(namespace)).toMatch(/^stored zk-/m);
      expect(await fetchNewestArchive(namespace)).toHaveLength(1);

      if (isStrict) {
        expect(await release.tryUpgrade('--set=replicaCount=1')).toEqual({
          isDone: false,
          output: expect.stringContaining('cannot read its StatefulSet'),
        });
        await release.upgrade(`--set-json=networkPolicy.extraEgress=${JSON.stringify([apiServer])}`);
      }
      await release.upgrade('--set=replicaCount=1');
      await release.expectComplete(1);
      await writer.verifyNoWriteLost();
    },
  );

  it("the guide's application fails while egress is denied, and connects with the guide's rule", async () => {
    const namespace = await useNamespace('egress');
    await namespace.apply({
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name: 'deny-all' },
      spec: { podSelector: {}, policyTypes: ['Ingress', 'Egress'] },
    });
    await installProduction(namespace);
    const [start = '', wait = ''] = readDocumentedCommands('docs/install.md', 'Connect an application').split(
      /^(?=kubectl wait)/m,
    );
    await namespace.shell(start);
    const exitCode = await eventually(async () => {
      const codes = await namespace.kubectl('get', 'pod/app', '--output=jsonpath={..terminated.exitCode}');
      expect(codes).not.toBe('');
      return codes[0];
    });
    expect(exitCode).toBe('1');
    await namespace.shell(readDocumentedCommands('docs/install.md', 'Denied egress'));
    expect(await namespace.shell(wait)).toContain('x509: CN=app');
  });

  it("the switch from Bitnami's chart works with the strictest values", async () => {
    const namespace = await useNamespace('policies-switch', { podSecurity: 'baseline' });
    const before = createParentChart({ zookeeper: { replicaCount: 3 } }, PREVIOUS_DEPENDENCY_PATH);
    await namespace.helm('install', 'shop', before);
    const ensemble = new Ensemble(namespace, { name: 'shop-zookeeper', service: 'shop-zookeeper' });
    await ensemble.waitUntilReady();
    // These pods are Ready before they have joined.
    const srvr = 'exec 3<>/dev/tcp/127.0.0.1/2181; echo srvr >&3; grep Mode: <&3';
    for (const { name } of await ensemble.pods())
      await eventually(() => namespace.exec(name, 'bash', '-c', srvr));
    const writer = await useWriter(ensemble);
    await namespace.kubectl('label', 'pod/writer', 'shop-zookeeper-client=true');

    const after = createParentChart({
      zookeeper: { image: IMAGE, resources: { requests: { cpu: '100m' } }, networkPolicy: STRICTEST },
    });
    const { stderr } = await namespace.tryRun('helm', 'upgrade', 'shop', after);
    namespace.writeFile('switch.yaml', stringify(readSwitchValues(stderr)));
    await namespace.helm('upgrade', 'shop', after, '--values=switch.yaml');
    await ensemble.waitUntilHealthy();
    await writer.verifyNoWriteLost();

    await namespace.kubectl('label', 'pod/writer', 'shop-zookeeper-client-');
    const { address } = await ensemble.leader();
    await expect.poll(() => listOpenPorts(namespace, address)).toEqual([8090]);
  });
});
