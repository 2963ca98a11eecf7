import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { interpretSrvrResult } from '../../../../src/zookeeper/four-letter/responses.ts';
import { sendFourLetterCommand } from '../../../../src/zookeeper/io/four-letter-client.ts';
import { createLocalEnsemble, type LocalEnsemble } from '../../../support/local-ensemble/ensemble.ts';
import type { LocalMember } from '../../../support/local-ensemble/member.ts';
import { cutPower, openMemberSession, stop } from '../../../support/local-ensemble/member-actions.ts';
import { findMissingWrites } from '../../../support/local-ensemble/writer.ts';
import {
  buildTestExtension,
  createEntrypointLaunch,
  getTestZooKeeperHome,
  IMAGE_DEFAULTS,
} from '../../../support/real-members.ts';

const SERVING = { timeoutMs: 60_000 };
/**
 * The number of writes that a stopped member misses. It exceeds the 500 transactions that a leader keeps in memory
 * (zookeeper.commitLogCount).
 */
const CHANGES = 700;
/**
 * A leader syncs followers from its transaction logs only if the logs are small compared with the snapshot. These
 * constants therefore make the snapshot large and the log files small.
 */
const LARGE_NODES = 200;
const LARGE = 'x'.repeat(10_000);
const SMALL_LOGS = 'preAllocSize=64';

let ensemble: LocalEnsemble | undefined;
afterEach(async () => {
  await ensemble?.close();
  ensemble = undefined;
});

type Five = readonly [LocalMember, LocalMember, LocalMember, LocalMember, LocalMember];

async function create(member: LocalMember, paths: readonly string[], value: string): Promise<void> {
  const session = await openMemberSession(member);
  try {
    for (const path of paths) {
      const made = await session.create({ path, value, ephemeral: false });
      if (made.kind === 'failed') throw new Error(made.message);
    }
  } finally {
    await session.close();
  }
}

async function leader(): Promise<number | undefined> {
  const roles = [...((await ensemble?.roles()) ?? [])];
  return roles.find(([, mode]) => mode === 'leader')?.[0].id;
}

/** Removes the transaction logs of the first epoch. Every member has started a newer log by then. */
function purge(memberDir: string): void {
  const logs = join(memberDir, 'datalog', 'version-2');
  for (const name of readdirSync(logs).filter((each) => each.startsWith('log.1'))) rmSync(join(logs, name));
}

async function zxid({ host, port }: LocalMember): Promise<string | undefined> {
  const srvr = interpretSrvrResult(
    await sendFourLetterCommand({ host, port, command: 'srvr', timeoutMs: 2_000, maxBytes: 65_536 }),
  );
  return srvr.serving ? srvr.zxid : undefined;
}

/**
 * Makes a member with a gap in its transaction log the leader, and lets the fifth member sync from it. Returns the
 * acknowledged writes that are then missing on the fifth member.
 */
async function missingAfterwards(env: Readonly<Record<string, string>>): Promise<number[]> {
  ensemble = await createLocalEnsemble({
    size: 5,
    launch: createEntrypointLaunch({ ...IMAGE_DEFAULTS, ...env }),
  });
  const five = ensemble.members as unknown as Five;
  const [one, two, three, four, last] = five;
  const serving = (...members: readonly LocalMember[]) =>
    ensemble?.waitUntilServing({ ...SERVING, members }) ?? Promise.resolve();
  for (const member of five) member.start();
  await serving(...five);
  await create(one, ['/w', '/large'], '');
  const names = Array.from({ length: LARGE_NODES }, (_, index) => `/large/${index}`);
  await create(one, names, LARGE);
  // The restart makes the fourth member write the following transactions to a new, small log file.
  await stop(four);
  four.start();
  await serving(...five);
  await create(one, ['/last-that-both-have'], '');
  // Wait until the fourth and fifth members have logged every transaction, including the one that closed the client
  // session above.
  await expect.poll(() => Promise.all([four, last].map(zxid))).toEqual([await zxid(one), await zxid(one)]);
  await cutPower(four, last);
  const numbers = Array.from({ length: CHANGES }, (_, number) => number);
  await create(
    one,
    numbers.map((number) => `/w/${String(number).padStart(10, '0')}`),
    LARGE.slice(0, 3_000),
  );
  // Restart the three running members so that they write new snapshots, and then delete their older transaction logs.
  await stop(one, two, three);
  for (const member of [one, two, three]) member.start();
  await serving(one, two, three);
  for (const { directory } of [one, two, three]) purge(directory);
  // With those logs gone, the fourth member must catch up from a snapshot, which leaves a gap in its own transaction
  // log.
  four.start();
  await serving(one, two, three, four);
  expect(await findMissingWrites(four, '/w', numbers)).toEqual([]);
  // Force an election. The fourth member wins it, because all running members have the same zxid and the fourth has the
  // highest ID.
  const led = five[((await leader()) ?? 0) - 1] as LocalMember;
  await stop(led);
  await serving(...[one, two, three, four].filter((each) => each !== led));
  led.start();
  await serving(one, two, three, four);
  expect(await leader()).toBe(4);
  last.start();
  await serving(...five);
  return findMissingWrites(last, '/w', numbers);
}

// These tests skip ZooKeeper 3.4, whose leader never syncs a follower from the on-disk transaction log.
describe.skipIf(getTestZooKeeperHome().includes('3.4'))('a leader with a gap in its transaction log', () => {
  it('with the default settings of zk-entrypoint, a member that syncs from this leader after an outage receives every write that it missed', async () => {
    buildTestExtension();
    // The test deletes old logs, so each leader has to write its snapshot.
    const env = { ZK_EXTRA_CONFIG: SMALL_LOGS, SERVER_JVMFLAGS: '-Dzkentrypoint.smallDataBytes=1000000000' };
    expect(await missingAfterwards(env)).toEqual([]);
  });

  it('negative control: without the extension and with ZooKeeper’s default snapshotSizeFactor, a member that syncs from this leader misses the writes in the gap (ZOOKEEPER-2846)', async () => {
    const missing = await missingAfterwards({
      ZK_EXTRA_CONFIG: `${SMALL_LOGS}\nsnapshotSizeFactor=0.33`,
      ZK_EXTENSION: 'false',
    });
    expect(missing.length).toBeGreaterThan(CHANGES - 10);
  });
});
