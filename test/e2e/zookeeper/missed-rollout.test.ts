import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readMemberStateFile, stop } from '../../support/local-ensemble/member-actions.ts';
import {
  createEntrypointLaunch,
  NO_QUORUM_PASSWORD,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';

it('a member whose volume has missed rollout steps starts if the running voters agree with its settings', async () => {
  const ensemble = await startMembers({ size: 2, launch: createEntrypointLaunch(NO_QUORUM_PASSWORD) });
  onTestFinished(() => ensemble.close());
  const [first, second] = ensemble.members;
  await expect.poll(() => readMemberStateFile(second).members).toHaveLength(2);
  await stop(second);
  const oldState = { ...readMemberStateFile(second), quorumTls: 'tls', quorumLogin: 'require' };
  writeFileSync(join(second.directory, 'data/zk-entrypoint.json'), JSON.stringify(oldState));
  second.start();
  await waitForServingMembers(first, second);
  expect(second.readLog()).not.toMatch(/ZK-TLS-017|ZK-LOGIN-003/);
  await expect.poll(() => first.readLog()).toContain('are normal during a start');
});
