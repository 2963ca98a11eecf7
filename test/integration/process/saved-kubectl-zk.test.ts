import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { startContainer } from '../../support/supervised-process.ts';
import { createEmptyVolume } from './members.ts';

// Users may still run an older copy of the kubectl-zk plugin. Its `restore` command waits until the output of
// `zk-entrypoint live` contains the word "held", so that word must not change.
it('the liveness probe prints "held" while ZooKeeper is stopped for maintenance, because a restore with an older kubectl-zk plugin waits for that word', async () => {
  const volume = createEmptyVolume();
  mkdirSync(volume.ZK_DATA_DIR);
  writeFileSync(join(volume.ZK_DATA_DIR, 'zk-entrypoint.hold'), 'restore\n');
  const member = startContainer({ mode: 'standalone' }, volume);
  await member.waitUntilBlockedOn(/restore/);
  expect(await member.run('live')).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('held') });
});
