import { expect, it } from 'vitest';
import { useNamespace } from '../../../support/cluster/fixtures.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';
import { Ensemble } from '../../../support/cluster-ensemble/ensemble.ts';

it('new members name their missing headless Service, and form an ensemble once it exists', async () => {
  const namespace = await useNamespace('missing-service');
  const settings = { ZK_DNS_TIMEOUT: '5s' };
  const deletion = { $patch: 'delete', apiVersion: 'v1', kind: 'Service', metadata: { name: 'zk-headless' } };
  const patches = [{ patch: JSON.stringify(deletion) }];
  await namespace.kubectl('apply', '-k', namespace.writeOverlay({ settings, patches }));

  const advice = 'check that the headless Service zk-headless exists';
  await eventually(async () => expect(await namespace.kubectl('logs', 'zk-0')).toContain(advice));
  expect(await namespace.kubectl('logs', 'zk-0')).not.toContain('zk recover');
  for (const command of ['check', 'status']) {
    const { stdout } = await namespace.tryRun('kubectl', 'exec', 'zk-0', '--', 'zk-entrypoint', command);
    expect(stdout.replace(/\s+/g, ' ')).toContain(advice);
  }

  await Ensemble.install(namespace, { settings });
});
