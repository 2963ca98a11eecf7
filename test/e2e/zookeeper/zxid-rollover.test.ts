import { expect, it, onTestFinished } from 'vitest';
import { openMemberSession, read, write } from '../../support/local-ensemble/member-actions.ts';
import { createEntrypointLaunch, startMembers, waitForMemberLog } from '../../support/real-members.ts';
import { readTree } from '../../torture/checker/read-tree.ts';

/**
 * Every leader skips to this many transactions before the end of its epoch (Leader.lead). Unlike a real rollover, that
 * leaves a gap in the log, so the members cannot be restarted.
 */
const TRANSACTIONS_PER_EPOCH = 100;

it('an ensemble keeps every write and goes on when the counter in the zxid rolls over', async () => {
  const launch = createEntrypointLaunch({
    SERVER_JVMFLAGS: `-Dzookeeper.testingonly.initialZxid=${2 ** 32 - TRANSACTIONS_PER_EPOCH}`,
  });
  const ensemble = await startMembers({ size: 3, launch });
  onTestFinished(() => ensemble.close());
  const leader = await ensemble.leader();
  await write(leader, '/app', 'before');

  const session = await openMemberSession(leader);
  const acknowledged: string[] = [];
  while (acknowledged.length < TRANSACTIONS_PER_EPOCH) {
    const path = `/app/${acknowledged.length}`;
    if ((await session.create({ path, value: '', ephemeral: false })).kind === 'failed') break;
    acknowledged.push(path);
  }
  await session.close();
  await waitForMemberLog(leader, 'zxid lower 32 bits have rolled over');
  expect(acknowledged.length).toBeGreaterThan(TRANSACTIONS_PER_EPOCH / 2);

  for (const member of ensemble.members) await expect.poll(() => read(member, '/app')).toBe('before');
  await write(leader, '/app/after', '');
  for (const member of ensemble.members) {
    const tree = await readTree(member, ['/app']);
    expect([...acknowledged, '/app/after'].filter((path) => !tree.has(path))).toEqual([]);
  }
});
