import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { QUARANTINE_DIR } from '../../../src/storage/io/quarantine.ts';
import { poll } from '../../support/poll.ts';
import { pickRandom } from '../plan/random.ts';
import type { ClusterMember } from '../runner/cluster-member.ts';
import { ENSEMBLE_FAULT_DEFAULTS, type Fault, nothingToUndo } from './fault.ts';

const HOLD_TIMEOUT_MS = 30_000;

/**
 * Tests a full restore. It runs the `hold` command on all members, which stops ZooKeeper but keeps the
 * containers running. It then backs up each member and restores the newest backup. Every acknowledged write
 * must survive, because no client can write after the backups.
 */
export const restoreFault: Fault = {
  ...ENSEMBLE_FAULT_DEFAULTS,
  name: 'restored from a backup',
  inject: async ({ members, random }) => {
    await holdMembers(members);
    const backups = [];
    for (const member of members) {
      const archive = join(member.directory, 'backup.tar');
      const output = await runCommandOrThrow(member, 'backup', '--to', archive);
      const [, zxid] = /zxid (?:0x)?([0-9a-f]+)/.exec(output) ?? [];
      if (zxid === undefined) throw new Error(`${member.name}: backup did not report a zxid: ${output}`);
      backups.push({ archive, zxid: BigInt(`0x${zxid}`) });
    }
    const newestBackup = backups.reduce((newestSoFar, backup) =>
      backup.zxid > newestSoFar.zxid ? backup : newestSoFar,
    );
    await restoreIntoHeldMembers(members, pickRandom(random, members), newestBackup.archive);
    for (const { archive } of backups) rmSync(archive);
    return nothingToUndo;
  },
};

export async function holdMembers(members: readonly ClusterMember[]): Promise<void> {
  for (const member of members) await runCommandOrThrow(member, 'hold', '--without-quorum');
  for (const member of members) await waitUntilOnHold(member);
}

/** Restores an archive with the manual procedure, and releases the members. */
export async function restoreIntoHeldMembers(
  members: readonly ClusterMember[],
  memberToRestore: ClusterMember,
  archive: string,
): Promise<void> {
  await runCommandOrThrow(memberToRestore, 'restore', archive);
  for (const member of members)
    if (member !== memberToRestore) await runCommandOrThrow(member, 'restore', '--join');
  for (const member of members) {
    for (const directoryName of ['data', 'log'])
      rmSync(join(member.volume.path, directoryName, QUARANTINE_DIR), { recursive: true, force: true });
    await runCommandOrThrow(member, 'release');
  }
}

export async function runCommandOrThrow(member: ClusterMember, ...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await member.run(args);
  if (exitCode !== 0) throw new Error(`${member.name}: ${args.join(' ')} failed: ${stderr}`);
  return stdout + stderr;
}

async function waitUntilOnHold(member: ClusterMember): Promise<void> {
  const isOnHold = async () => (await member.pod.probe('/readyz')).message.includes('held');
  await poll(isOnHold, {
    timeoutMs: HOLD_TIMEOUT_MS,
    intervalMs: 100,
    describe: () => `the hold of ${member.name}`,
  });
}
