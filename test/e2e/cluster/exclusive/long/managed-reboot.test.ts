import { expect, it, onTestFinished } from 'vitest';
import { useWriter } from '../../../../support/cluster/fixtures.ts';
import { ManagedRelease } from '../../../../support/cluster/managed-release.ts';
import { eventually, setNodePower } from '../../../../support/cluster-ensemble/cluster.ts';

it('an upgrade succeeds although the node of the controller and of the waiting Job reboots', async () => {
  const release = await ManagedRelease.create('managed-reboot', 3, '--set=podAntiAffinityPreset=hard');
  const { namespace } = release;
  const writer = await useWriter(release);
  const epoch = await release.epoch();

  // The new controller and the Job can then only run on the fourth worker.
  const memberNodes = (await release.pods()).map(({ node }) => node);
  const uncordon = async () => void (await namespace.kubectl('uncordon', ...memberNodes));
  onTestFinished(uncordon);
  await namespace.kubectl('cordon', ...memberNodes);

  const upgrade = release.tryUpgrade('--set=logLevel=WARN');
  await eventually(async () =>
    expect(await namespace.kubectl('logs', 'job/zk-upgrade')).toContain('waiting for the Deployment'),
  );
  const node = await namespace.kubectl(
    'get',
    'pod',
    await release.waitForFirstRestart(),
    '--output=jsonpath={.spec.nodeName}',
  );
  expect(memberNodes).not.toContain(node);
  await uncordon();
  onTestFinished(() => setNodePower(node, 'on'));
  await setNodePower(node, 'off');
  await eventually(async () => expect(await namespace.kubectl('get', 'node', node)).toContain('NotReady'));
  await setNodePower(node, 'on');

  const { isDone, output } = await upgrade;
  expect(isDone, output).toBe(true);
  await release.expectComplete();
  expect(await release.epoch()).toBe(epoch + 1n);
  await writer.verifyNoWriteLost();
});
