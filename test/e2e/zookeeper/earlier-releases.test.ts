/** The volumes of every release open, and a rolling upgrade from the latest one and its rollback lose nothing. */
import { describe, expect, it, onTestFinished } from 'vitest';
import type { LocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import type { Launcher } from '../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { read, stop, write } from '../../support/local-ensemble/member-actions.ts';
import { sendSignal } from '../../support/local-ensemble/processes.ts';
import { findMissingWrites, Writer } from '../../support/local-ensemble/writer.ts';
import { isLongTestRun } from '../../support/long.ts';
import {
  createEarlierEntrypointLaunch,
  createEntrypointLaunch,
  NO_QUORUM_PASSWORD,
  startMembers,
  supportsDynamicMembership,
} from '../../support/real-members.ts';
import { LATEST_RELEASE, listReleasesSince, RELEASED_COMMITS } from '../../support/releases.ts';

const SERVING_TIMEOUT = { timeoutMs: 90_000 };

/** Restarts one member with another build, as one step of a rolling update, and waits until all members serve. */
async function replaceMember(ensemble: LocalEnsemble, member: LocalMember, launch: Launcher): Promise<void> {
  await stop(member);
  member.start({ memberAddresses: ensemble.memberAddresses, launch });
  await ensemble.waitUntilServing(SERVING_TIMEOUT);
}

/** Freezes the leader until the other members have elected a new one and acknowledged writes. */
async function forceFailover(ensemble: LocalEnsemble, writer: Writer): Promise<void> {
  const leader = await ensemble.leader();
  const pids = [leader.jvmPid(), leader.pid].filter((pid) => pid !== undefined);
  for (const pid of pids) sendSignal(pid, 'SIGSTOP');
  try {
    // The old leader may have acknowledged one more write just before it was frozen.
    const countBefore = writer.acknowledgedCount;
    await expect.poll(() => writer.acknowledgedCount).toBeGreaterThan(countBefore + 1);
  } finally {
    for (const pid of pids) sendSignal(pid, 'SIGCONT');
  }
  await ensemble.waitUntilServing(SERVING_TIMEOUT);
}

const RELEASES_WITH_DYNAMIC_MEMBERSHIP = listReleasesSince('081c2795');
/** CI takes the release that has defined the volume format. The other tests open the volumes of the latest one. */
const COMMITS = isLongTestRun ? RELEASED_COMMITS : RELEASED_COMMITS.slice(0, 1);

describe.runIf(supportsDynamicMembership())('compatibility with earlier releases of zk-entrypoint', () => {
  it.each(COMMITS)('the volumes of %s open after all members have stopped', async (commit) => {
    const settings = RELEASES_WITH_DYNAMIC_MEMBERSHIP.includes(commit) ? { ZK_MEMBERSHIP: 'dynamic' } : {};
    const ensemble = await startMembers({
      size: 3,
      launch: createEarlierEntrypointLaunch(commit, { ...NO_QUORUM_PASSWORD, ...settings }),
    });
    onTestFinished(() => ensemble.close());
    const { members, memberAddresses } = ensemble;
    await write(members[0], '/written', 'kept');
    // The second start reads the files that the first one has written.
    for (const path of ['/first', '/second']) {
      await stop(...members);
      for (const member of members)
        member.start({ memberAddresses, launch: createEntrypointLaunch(NO_QUORUM_PASSWORD) });
      await ensemble.waitUntilServing(SERVING_TIMEOUT);
      await write(members[0], path, '');
      for (const member of members) expect(await read(member, '/written')).toBe('kept');
    }
  });

  it.each([LATEST_RELEASE])(
    'a rolling upgrade loses no write, even with rollbacks and leader failures partway through (earlier release: %s)',
    async (commit) => {
      const earlier = createEarlierEntrypointLaunch(commit);
      const current = createEntrypointLaunch();
      const ensemble = await startMembers({ size: 3, launch: earlier });
      onTestFinished(() => ensemble.close());
      const { members } = ensemble;
      const [first, second, third] = members;
      await write(first, '/writes', '');
      const writer = new Writer(members, '/writes', { pauseMs: 2 });

      try {
        await replaceMember(ensemble, third, current);
        await forceFailover(ensemble, writer);
        await replaceMember(ensemble, third, earlier);
        await replaceMember(ensemble, third, current);
        await replaceMember(ensemble, second, current);
        await forceFailover(ensemble, writer);
        await replaceMember(ensemble, first, current);
        await replaceMember(ensemble, third, earlier);
        await forceFailover(ensemble, writer);
      } finally {
        await writer.end();
      }

      const { acknowledged } = await writer.end();
      // Poll, because a leader that was frozen serves stale data for a moment, until it learns that a new leader was
      // elected.
      for (const member of members)
        await expect.poll(() => findMissingWrites(member, '/writes', acknowledged)).toEqual([]);
    },
  );

  it.each([LATEST_RELEASE])(
    'an ensemble that the current build created keeps its data during a rolling downgrade (earlier release: %s)',
    async (commit) => {
      const ensemble = await startMembers({ size: 3, launch: createEntrypointLaunch() });
      onTestFinished(() => ensemble.close());
      const { members } = ensemble;
      await write(members[0], '/written', 'kept');
      for (const member of members)
        await replaceMember(ensemble, member, createEarlierEntrypointLaunch(commit));
      for (const member of members) expect(await read(member, '/written')).toBe('kept');
    },
  );
});
