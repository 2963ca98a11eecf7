/**
 * The extension lets a leader sync others from its transaction log. Each case gives the leader a log that must not be
 * used, and counts the writes that are then missing on a member that syncs from it. Its negative control runs plain
 * ZooKeeper with the same sync enabled, and must lose writes.
 */
import { readdirSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { formatZooKeeperVersion, isAtLeast } from '../../../../src/zookeeper/version.ts';
import { createLocalEnsemble } from '../../../support/local-ensemble/ensemble.ts';
import { createKubectlZk } from '../../../support/local-ensemble/kubectl.ts';
import { buildPlainServerCommand, type Launcher } from '../../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../../support/local-ensemble/member.ts';
import {
  cutPower,
  openMemberSession,
  read,
  stop,
  wipeMemberVolume,
  write,
} from '../../../support/local-ensemble/member-actions.ts';
import { findMissingWrites } from '../../../support/local-ensemble/writer.ts';
import { runMemberCommand } from '../../../support/member-commands.ts';
import {
  buildTestExtension,
  createEntrypointLaunch,
  getTestJavaHome,
  getTestZooKeeperHome,
  getTestZooKeeperVersion,
  IMAGE_DEFAULTS,
  waitForServingMembers,
} from '../../../support/real-members.ts';
import { WRITES, waitUntilInSync, writeBelow } from './log-gap-writes.ts';

type Variables = Readonly<Record<string, string>>;

const POLL = { timeout: 120_000 };
const GUARDED = { SERVER_JVMFLAGS: '-Dzkentrypoint.smallDataBytes=0' };
/** A size factor of 0 lets a leader sync from logs of any size (ZKDatabase.getProposalsFromTxnLog). */
const UNGUARDED = { ZK_EXTENSION: 'false', ZK_EXTRA_CONFIG: 'snapshotSizeFactor=0' };

async function start(...members: readonly LocalMember[]): Promise<void> {
  for (const member of members) member.start();
  await waitForServingMembers(...members);
}

function signalJvm(signal: 'SIGSTOP' | 'SIGCONT', ...members: readonly LocalMember[]): void {
  for (const member of members) process.kill(member.jvmPid() ?? Number.NaN, signal);
}

/**
 * Starts three voters and an observer, and stops the observer once all have the same data. Only the third member runs
 * with `variables`. The others have no extension, so they always send a snapshot, which leaves a gap in its log.
 */
async function setUp(variables: Variables) {
  const launch: Launcher = (spec) => {
    const command = createEntrypointLaunch({
      ...IMAGE_DEFAULTS,
      ...(spec.id === 3 ? variables : { ZK_EXTENSION: 'false' }),
    })(spec);
    return { ...command, env: { ...command.env, ZK_ENSEMBLE: `${command.env['ZK_ENSEMBLE']}:observer` } };
  };
  const ensemble = await createLocalEnsemble({ size: 4, launch });
  onTestFinished(() => ensemble.close());
  const [first, second, third, observer] = ensemble.members;
  await start(...ensemble.members);
  await write(first, '/before-the-gap', '');
  await waitUntilInSync(...ensemble.members);
  await stop(observer);

  const restartOthers = async () => {
    await stop(first, second);
    await start(first, second);
  };
  /** The third member wins, because the first has the same zxid and a lower id. */
  const electThird = async () => {
    await waitUntilInSync(first, second, third);
    await stop(first, second);
    await start(first);
    expect(await ensemble.leader()).toBe(third);
  };
  /** Makes the third member miss a whole epoch. Its log then continues with transaction 1 of a later one. */
  const missEpoch = async () => {
    const logOffset = third.readLog().length;
    signalJvm('SIGSTOP', third);
    await restartOthers();
    const missed = await writeBelow('/gap', first);
    await restartOthers();
    signalJvm('SIGCONT', third);
    await expect
      .poll(() => third.readLog().slice(logOffset), POLL)
      .toContain('Getting a snapshot from leader');
    await waitForServingMembers(third);
    await write(first, '/after-the-gap', '');
    return missed;
  };
  const countMissingOn = async (member: LocalMember, writes: readonly number[]) => {
    await start(member);
    return (await findMissingWrites(member, '/gap', writes)).length;
  };
  return { first, second, third, observer, restartOthers, electThird, missEpoch, countMissingOn };
}

/** Each case returns the number of acknowledged writes that are missing. */
const CASES: Record<string, (variables: Variables) => Promise<number>> = {
  async 'a gap that spans an election, and an observer from before it'(variables) {
    const { observer, electThird, missEpoch, countMissingOn } = await setUp(variables);
    const missed = await missEpoch();
    await electThird();
    return countMissingOn(observer, missed);
  },

  async 'a gap from before the leader’s own restart'(variables) {
    const { first, third, observer, electThird, missEpoch, countMissingOn } = await setUp(variables);
    const missed = await missEpoch();
    await waitUntilInSync(first, third);
    await stop(third);
    await start(third);
    await electThird();
    return countMissingOn(observer, missed);
  },

  async 'a follower whose last transaction is in the gap'(variables) {
    const { first, second, third, restartOthers, countMissingOn } = await setUp(variables);
    signalJvm('SIGSTOP', third);
    await restartOthers();
    const missed = await writeBelow('/gap', first);
    signalJvm('SIGCONT', third);
    await waitUntilInSync(first, second, third);
    await stop(first);
    await waitForServingMembers(second, third);
    await writeBelow('/after-the-gap', third);
    await waitUntilInSync(second, third);
    await stop(second);
    await start(second);
    expect(await third.querySrvr()).toMatchObject({ mode: 'leader' });
    return countMissingOn(first, missed);
  },

  async 'a TRUNC sync after the SNAP sync'(variables) {
    const { first, second, third, observer, electThird, missEpoch, countMissingOn } = await setUp(variables);
    const missed = await missEpoch();
    await electThird();
    await start(second);
    // The leader logs a write that no follower receives.
    const session = await openMemberSession(third);
    await waitUntilInSync(first, second, third);
    signalJvm('SIGSTOP', first, second);
    await session.create({ path: '/uncommitted', value: '', ephemeral: false });
    signalJvm('SIGSTOP', third);
    await cutPower(first, second);
    await start(first, second);
    signalJvm('SIGCONT', third);
    await expect.poll(() => third.readLog(), POLL).toContain('Truncating log to get in sync');
    await waitForServingMembers(third);
    await write(first, '/after-the-truncation', '');
    await electThird();
    return countMissingOn(observer, missed);
  },

  async 'a restore, and a member whose old zxid also occurs in the archive'(variables) {
    const launch = createEntrypointLaunch({ ...IMAGE_DEFAULTS, ...variables });
    const ensemble = await createLocalEnsemble({ size: 3, launch });
    onTestFinished(() => ensemble.close());
    const [first, second, third] = ensemble.members;
    const archive = join(ensemble.directory, 'zk.tar');
    await start(...ensemble.members);
    const archived = await writeBelow('/gap', first);
    await runMemberCommand(first, 'backup', '--to', archive);
    await stop(...ensemble.members);
    for (const member of ensemble.members) wipeMemberVolume(member);
    await start(...ensemble.members);
    await writeBelow('/replaced', first, 20);
    await waitUntilInSync(...ensemble.members);
    await stop(third);
    await waitForServingMembers(first, second);
    const restore = await createKubectlZk(ensemble, launch)(['restore', archive, '--without', third.host]);
    expect(restore).toMatchObject({ exitCode: 0 });
    await waitForServingMembers(first, second);
    // Start the third member without its supervisor, which would quarantine the old data before the leader sees it.
    const installation = { zkHome: getTestZooKeeperHome(), javaHome: getTestJavaHome() };
    third.start({
      launch: () => buildPlainServerCommand(installation, join(third.directory, 'conf/zoo.cfg')),
    });
    await waitForServingMembers(third);
    return (await findMissingWrites(third, '/gap', archived)).length;
  },
};

describe.runIf(isAtLeast(getTestZooKeeperVersion(), '3.8.0'))(
  'a sync from the leader’s transaction log',
  () => {
    beforeAll(buildTestExtension);

    it('stops at a log file that was truncated while the leader ran, and sends a snapshot', async () => {
      const { first, third, observer, electThird, countMissingOn } = await setUp({
        ZK_EXTRA_CONFIG: 'snapCount=200\npreAllocSize=64\nsnapshotSizeFactor=0',
      });
      const missed = await writeBelow('/gap', first, 2 * WRITES);
      await electThird();
      const directory = join(third.directory, 'datalog/version-2');
      truncateSync(join(directory, readdirSync(directory).sort()[1] ?? ''), 1_000);
      expect(await countMissingOn(observer, missed)).toBe(0);
      expect(third.readLog()).toContain('the next transaction is not known to follow it');
    });

    // This case has no negative control, because a learner of ZooKeeper 3.9.6 notices such a gap and exits.
    it('is not used across a gap within one epoch', async () => {
      const { first, third, observer, electThird, countMissingOn } = await setUp(GUARDED);
      await cutPower(third);
      await waitForServingMembers(first);
      const missed = await writeBelow('/gap', first);
      await start(third);
      await write(first, '/after-the-gap', '');
      await waitUntilInSync(first, third);
      await stop(third);
      await start(third);
      await electThird();
      expect(await countMissingOn(observer, missed)).toBe(0);
    });

    // ZooKeeper 3.9.3 leaves the transactions of a DIFF out of its commit log (ZOOKEEPER-4925).
    describe('after the leader has received a DIFF itself', () => {
      const hasDefect = formatZooKeeperVersion(getTestZooKeeperVersion()) === '3.9.3';

      async function syncThirdByDiff({ first, third }: { first: LocalMember; third: LocalMember }) {
        await waitUntilInSync(first, third);
        await stop(third);
        await waitForServingMembers(first);
        const missed = await writeBelow('/gap', first, 50);
        await start(third);
        return missed;
      }

      it.each<[string, Variables, number, boolean]>([
        ['its transaction log', { ...GUARDED, ZK_EXTRA_CONFIG: 'snapshotSizeFactor=0' }, WRITES, false],
        ['its commit log', GUARDED, 1, false],
        ['its commit log without the extension', { ZK_EXTENSION: 'false' }, 1, hasDefect],
      ])('an observer syncs from %s', async (_name, variables, earlierWrites, losesWrites) => {
        const stage = await setUp(variables);
        const { first, observer, electThird, countMissingOn } = stage;
        await writeBelow('/earlier', first, earlierWrites);
        const missed = await syncThirdByDiff(stage);
        await write(first, '/after-the-gap', '');
        await electThird();
        expect((await countMissingOn(observer, missed)) > 0).toBe(losesWrites);
      });

      it('a follower that is up to date joins before the next write, and is not told to truncate', async () => {
        const stage = await setUp(GUARDED);
        const { second, electThird, countMissingOn } = stage;
        const missed = await syncThirdByDiff(stage);
        await electThird();
        const logOffset = second.readLog().length;
        expect(await countMissingOn(second, missed)).toBe(0);
        expect(second.readLog().slice(logOffset)).not.toContain('Truncating log');
      });
    });

    // Before 3.9.4, an observer keeps its transactions in the commit log under the zxid 0.
    it('a leader that joined as an observer syncs a member from before the join', async () => {
      const launch = createEntrypointLaunch({ ZK_MEMBERSHIP: 'dynamic' });
      const ensemble = await createLocalEnsemble({ size: 4, launch });
      onTestFinished(() => ensemble.close());
      const [behind, second, third, joined] = ensemble.members;
      const memberAddresses = ensemble.memberAddresses.slice(0, 3);
      for (const member of [behind, second, third]) member.start({ memberAddresses });
      await waitForServingMembers(behind, second, third);
      await write(second, '/before-the-gap', '');
      await waitUntilInSync(behind, second, third);
      await stop(behind);
      await waitForServingMembers(second, third);
      const missed = await writeBelow('/gap', second);
      await start(joined);
      await expect.poll(() => read(second, '/zookeeper/config')).toMatch(/server\.4=.*:participant/);
      await write(second, '/after-the-join', '');
      await waitUntilInSync(second, third, joined);
      // The new member has the highest id, so it wins.
      await stop(second, third);
      await start(second, third);
      expect(await ensemble.leader()).toBe(joined);
      await start(behind);
      await expect.poll(() => findMissingWrites(behind, '/gap', missed)).toEqual([]);
    });

    describe.each(Object.entries(CASES))('%s', (_name, countLostWrites) => {
      it('with the extension, no write is lost', async () => {
        expect(await countLostWrites(GUARDED)).toBe(0);
      });

      it('negative control: without its guard, writes are lost', async () => {
        expect(await countLostWrites(UNGUARDED)).toBeGreaterThan(0);
      });
    });
  },
);
