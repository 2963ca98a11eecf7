import { describe, expect, it } from 'vitest';
import {
  DISRUPTIONS,
  installForSessions,
  MEMBER_SERVICES,
  openClusterSessions,
  turnOffNodeOf,
} from '../../../../support/cluster/sessions.ts';

const ROUNDS = 3;

describe.each([
  { value: 'service.perMember.internal', servers: MEMBER_SERVICES },
  { value: 'markDeadPods', servers: 'zk:2181' },
])('with $value, 60 Java clients of $servers', ({ value, servers }) => {
  it.each(Object.entries(DISRUPTIONS))('keep their sessions in %s', async (name, disrupt) => {
    const release = await installForSessions(`--set=${value}=true`);
    for (let round = 0; round < ROUNDS; round += 1) {
      const finish = await openClusterSessions(release.namespace, servers);
      const repair = await disrupt(release);
      expect.soft((await finish()).lost).toBe(0);
      await repair();
    }
    if (!name.includes('loss'))
      expect(await release.namespace.kubectl('describe', 'pods')).not.toContain('marked-not-ready');
  });
});

it("the cluster is no kinder than a real network: the plain client Service loses sessions with the leader's node", async () => {
  const release = await installForSessions();
  const finish = await openClusterSessions(release.namespace, 'zk:2181', 120);
  await turnOffNodeOf(release, (await release.leader()).name);
  expect((await finish()).lost).toBeGreaterThan(5);
});
