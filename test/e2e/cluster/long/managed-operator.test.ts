import { expect, it, onTestFinished } from 'vitest';
import { readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useWriter } from '../../../support/cluster/fixtures.ts';
import { MANAGED_FLAGS, ManagedRelease } from '../../../support/cluster/managed-release.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';

it('only members have `podLabels`, forgotten values change nothing, and a paused rollout waits until it is resumed', async () => {
  const flags = '--set=podLabels.app=zookeeper,persistence.size=50Gi,service.type=NodePort';
  const release = await ManagedRelease.create('managed-paused', 3, flags);
  const { namespace } = release;
  expect(await namespace.kubectl('get', 'pods', '--selector=app=zookeeper', '--output=name')).toBe(
    'pod/zk-0\npod/zk-1\npod/zk-2',
  );
  const { stderr } = await namespace.tryRun('helm', 'upgrade', 'zk', 'chart', ...MANAGED_FLAGS);
  expect(stderr).toContain('persistence.size: "50Gi"');
  expect(await namespace.kubectl('get', 'service/zk', '--output=jsonpath={.spec.type}')).toBe('NodePort');

  const writer = await useWriter(release);
  const [uids, epoch] = [await release.uids(), await release.epoch()];
  await namespace.shell(readDocumentedCommands('docs/operations.md', 'Pause a rollout'));
  // Helm leaves the annotation in place.
  expect(await release.tryUpgrade('--set=logLevel=WARN')).toEqual({
    isDone: false,
    output: expect.stringContaining('the rollout is paused'),
  });
  await release.restartController();
  const [, resume = 'false'] = (await release.describe()).match(/The rollout is paused.*\n +(.*)/) ?? [];
  expect(await release.uids()).toEqual(uids);

  await namespace.shell(resume);
  await release.waitUntilComplete();
  expect(await release.epoch()).toBe(epoch + 1n);
  await writer.verifyNoWriteLost();
});

it('an upgrade succeeds although the API server fails every deletion of a pod for a while', async () => {
  const release = await ManagedRelease.create('managed-webhook');
  const { namespace } = release;
  const writer = await useWriter(release);
  const epoch = await release.epoch();
  // The API server responds with 500 if it cannot call a webhook, and this Service does not exist.
  const webhook = {
    name: 'unavailable.zk-entrypoint.example',
    clientConfig: { service: { namespace: namespace.name, name: 'missing' } },
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace.name } },
    objectSelector: { matchLabels: { 'app.kubernetes.io/component': 'zookeeper' } },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['DELETE'], resources: ['pods'] }],
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
  };
  const kind = 'ValidatingWebhookConfiguration';
  const removeWebhook = async () => {
    await namespace.kubectl('delete', kind, namespace.name, '--ignore-not-found');
  };
  onTestFinished(removeWebhook);
  await namespace.apply({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind,
    metadata: { name: namespace.name },
    webhooks: [webhook],
  });

  const upgrade = release.tryUpgrade('--set=logLevel=WARN');
  await eventually(async () => expect(await release.readControllerLog()).toMatch(/retrying: .*HTTP 500/));
  await removeWebhook();
  expect(await upgrade).toMatchObject({ isDone: true });
  await release.expectComplete();
  expect(await release.epoch()).toBe(epoch + 1n);
  await writer.verifyNoWriteLost();
});
