import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createLocalEnsemble } from '../../../support/local-ensemble/ensemble.ts';
import type { LocalMember } from '../../../support/local-ensemble/member.ts';
import {
  listMemberSnapshots,
  openMemberSession,
  stop,
} from '../../../support/local-ensemble/member-actions.ts';
import {
  createEntrypointLaunch,
  startMembers,
  supportsDynamicMembership,
  waitForServingMembers,
} from '../../../support/real-members.ts';

/** Overwrites one znode `count` times. Returns the number of writes that were acknowledged before the first failure. */
async function overwrite(member: LocalMember, count: number, value: string): Promise<number> {
  const session = await openMemberSession(member);
  await session.create({ path: '/node', value: '', ephemeral: false });
  let acknowledged = 0;
  while (acknowledged < count && (await session.set('/node', value)).kind === 'done') acknowledged += 1;
  await session.close();
  return acknowledged;
}

describe('the default settings of zk-entrypoint', () => {
  it.runIf(supportsDynamicMembership())(
    'a leader keeps accepting large writes even when their total size exceeds its heap',
    async () => {
      // Use dynamic membership so that the single member runs as a leader, which keeps recent transactions in memory.
      const launch = createEntrypointLaunch({ ZK_MEMBERSHIP: 'dynamic', ZK_HEAP_SIZE: '1024m' });
      const ensemble = await startMembers({ size: 1, launch });
      onTestFinished(() => ensemble.close());
      expect(await overwrite(ensemble.members[0], 1_200, 'x'.repeat(600_000))).toBe(1_200);
    },
  );

  it('a JVM with a large heap asks the kernel for huge pages exactly if the kernel is in madvise mode', async () => {
    const modeFile = '/sys/kernel/mm/transparent_hugepage/enabled';
    const isMadviseMode = existsSync(modeFile) && readFileSync(modeFile, 'utf8').includes('[madvise]');
    const ensemble = await startMembers({
      size: 1,
      launch: createEntrypointLaunch({ ZK_HEAP_SIZE: '1024m' }),
    });
    onTestFinished(() => ensemble.close());
    // proc(5): the flag "hg" marks a mapping on which the process has called madvise(MADV_HUGEPAGE).
    const mappings = readFileSync(`/proc/${ensemble.members[0].jvmPid()}/smaps`, 'utf8');
    expect(/^VmFlags:.* hg\b/m.test(mappings)).toBe(isMadviseMode);
  });

  // This test mounts a small tmpfs for the transaction logs, which requires root.
  it.runIf(process.getuid?.() === 0).each([
    [512, ''],
    [64, ''],
    [512, 'preAllocSize=131072'],
  ])(
    '300 small writes do not trigger a snapshot on a small volume (size: %i MiB, extra configuration: "%s")',
    async (mebibytes, extraConfig) => {
      const launch = createEntrypointLaunch({ ZK_EXTRA_CONFIG: extraConfig });
      const ensemble = await createLocalEnsemble({ size: 1, launch });
      const [member] = ensemble.members;
      const logVolume = join(member.directory, 'datalog');
      mkdirSync(logVolume, { recursive: true });
      execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${mebibytes}m`, 'tmpfs', logVolume]);
      onTestFinished(async () => {
        execFileSync('umount', ['-l', logVolume]);
        await ensemble.close();
      });
      member.start();
      await waitForServingMembers(member);
      const snapshotCount = listMemberSnapshots(member).length;
      expect(await overwrite(member, 300, 'small')).toBe(300);
      await stop(member);
      expect(listMemberSnapshots(member).length).toBe(snapshotCount);
    },
  );
});
