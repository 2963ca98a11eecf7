import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { sendFourLetterCommand } from '../../../../src/zookeeper/io/four-letter-client.ts';
import { isAtLeast } from '../../../../src/zookeeper/version.ts';
import { createLocalEnsemble, type LocalEnsemble } from '../../../support/local-ensemble/ensemble.ts';
import type { LocalMember } from '../../../support/local-ensemble/member.ts';
import {
  cutPower,
  read,
  readMemberStateFile,
  stop,
  write,
} from '../../../support/local-ensemble/member-actions.ts';
import { poll } from '../../../support/poll.ts';
import {
  createEntrypointLaunch,
  getTestZooKeeperVersion,
  IMAGE_DEFAULTS,
  startMembers,
  waitForServingMembers,
} from '../../../support/real-members.ts';

const SERVING_TIMEOUT = { timeoutMs: 60_000 };
const isVersionAtLeast = (first: Parameters<typeof isAtLeast>[1]) =>
  isAtLeast(getTestZooKeeperVersion(), first);

/**
 * Maps a file name in ZooKeeper's `version-2` directory to a change: new content, a function that edits the content, or
 * undefined to delete the file.
 */
type FileChanges = Readonly<Record<string, string | undefined | ((content: string) => string)>>;
/**
 * A test case: the damage to apply, the expected error code, and a phrase from the expected advice. If there is no
 * error code, the server must start.
 */
type DamageCase = readonly [
  description: string,
  files: FileChanges,
  code?: string | undefined,
  remedy?: string,
];

const GARBAGE_WITH_TRAILER = `${'x'.repeat(60)}\0\0\0\u0001/`;
const LOG_HEADER = `ZKLG\0\0\0\u0002${'\0'.repeat(8)}`;
const TRUNCATED_GZIP = gzipSync('ZKSN and more than that').toString('latin1').slice(0, 20);
const ZEROS = '\0'.repeat(478);
const NO_USABLE_SNAPSHOT = 'ZK-VOLUME-005';
const UNREADABLE_LOG = 'ZK-VOLUME-007';
const INVALID_EPOCH = 'ZK-VOLUME-010';
const CORRUPT_LOG = 'ZK-VOLUME-051';
const RESYNC_REMEDY = 'join with an empty volume';
/**
 * The error code to expect if there are transaction logs but no snapshot. ZooKeeper refuses to start in that state
 * since 3.5.4.
 */
const codeWithoutSnapshot = isVersionAtLeast('3.5.4') ? NO_USABLE_SNAPSHOT : undefined;

/** Returns the cases if the ZooKeeper version under test is at least `first`, and otherwise an empty list. */
const casesSince = (first: Parameters<typeof isVersionAtLeast>[0], cases: readonly DamageCase[]) =>
  isVersionAtLeast(first) ? cases : [];

/** Cases for a standalone server that has had no writes. */
const standaloneWithoutWrites: readonly DamageCase[] = [
  ['no damage', {}],
  ['an empty first snapshot', { 'snapshot.0': '' }],
  ['a truncated first snapshot', { 'snapshot.0': `ZKSN\0\0\0\u0002${'\0'.repeat(99)}` }],
  ['a first snapshot that contains only zeros', { 'snapshot.0': ZEROS }],
  [
    'a first snapshot with a valid trailer but other content',
    { 'snapshot.0': GARBAGE_WITH_TRAILER },
    NO_USABLE_SNAPSHOT,
  ],
  ...casesSince('3.6.0', [
    ['an empty compressed snapshot', { 'snapshot.0': undefined, 'snapshot.0.gz': '' }],
    [
      'a truncated compressed snapshot',
      { 'snapshot.0': undefined, 'snapshot.0.gz': TRUNCATED_GZIP },
      NO_USABLE_SNAPSHOT,
    ],
  ]),
  ['an empty transaction log', { 'log.1': '' }],
  [
    'an empty snapshot and a log without transactions',
    { 'snapshot.0': '', 'log.1': LOG_HEADER + ZEROS },
    codeWithoutSnapshot,
  ],
];

/** Corrupts one byte of a znode value in a transaction log. */
const corruptValue = (log: string) => log.replace('kept value', 'lept value');
/**
 * Returns a function that overwrites the length field of the first record in a transaction log. That field follows the
 * record's checksum.
 */
const withRecordLength = (length: string) => (log: string) => log.slice(0, 24) + length + log.slice(28);

/**
 * Cases for a standalone server that has two transaction logs and two snapshots. ZooKeeper 3.4 writes no snapshots in
 * this setup.
 */
const standaloneWithData: readonly DamageCase[] = [
  ['no damage', {}],
  // Skip these cases on ZooKeeper 3.4. It has written no snapshot at this point, so there is no way to tell what the
  // damaged snapshot contained.
  ...casesSince('3.5.0', [
    ['the newest snapshot is empty', { 'snapshot.ffff': '' }],
    ['the newest snapshot contains only zeros', { 'snapshot.ffff': ZEROS }],
  ]),
  ['the newest log is empty', { 'log.ffff': '' }],
  ['the newest log has a truncated header', { 'log.ffff': LOG_HEADER.slice(0, 15) }],
  ['the newest log contains only zeros', { 'log.ffff': ZEROS }],
  [
    'the newest log has data after a zeroed header',
    { 'log.ffff': `${ZEROS}x` },
    UNREADABLE_LOG,
    RESYNC_REMEDY,
  ],
  ['the newest log has only a header', { 'log.ffff': LOG_HEADER }],
  ['the newest log has only a header and padding', { 'log.ffff': LOG_HEADER + ZEROS }],
  ['the newest log ends in a partial transaction', { 'log.ffff': `${LOG_HEADER}${'\0'.repeat(11)} 1234` }],
  [
    'an empty log before the newest',
    { 'log.fffe': '', 'log.ffff': LOG_HEADER },
    UNREADABLE_LOG,
    'move only that file',
  ],
  ['a corrupt byte in the newest log', { 'log.newest': corruptValue }, CORRUPT_LOG, RESYNC_REMEDY],
  [
    'a negative record length in the newest log',
    { 'log.newest': withRecordLength('\u0080\0\0\0') },
    CORRUPT_LOG,
    RESYNC_REMEDY,
  ],
  ...casesSince('3.5.0', [
    [
      'a corrupt length field in every snapshot',
      { 'snapshot.all': withRecordLength('\0\u0001\0\0') },
      NO_USABLE_SNAPSHOT,
      RESYNC_REMEDY,
    ],
  ]),
];

/** Cases for a standalone server that has data but no readable snapshot. */
const standaloneWithoutSnapshot: readonly DamageCase[] = [
  ['the only snapshot is empty, but the logs have transactions', { 'snapshot.0': '' }, codeWithoutSnapshot],
];

/** Cases for a member of a three-member ensemble whose newest transactions are in epoch 3. */
const memberWithData: readonly DamageCase[] = [
  ['no damage', {}],
  ['currentEpoch is empty', { currentEpoch: '' }, INVALID_EPOCH, 'the epoch of its newest transaction'],
  ['currentEpoch contains a zero byte', { currentEpoch: '\0' }, INVALID_EPOCH],
  ['acceptedEpoch is empty', { acceptedEpoch: '' }, INVALID_EPOCH, 'the highest acceptedEpoch'],
  ['currentEpoch is missing', { currentEpoch: undefined }],
  ['acceptedEpoch is missing', { acceptedEpoch: undefined }],
  ['both epoch files are missing', { acceptedEpoch: undefined, currentEpoch: undefined }],
  [
    'currentEpoch is lower than the epoch of the logs',
    { currentEpoch: '0' },
    INVALID_EPOCH,
    'write 3 into currentEpoch',
  ],
  [
    'both epochs are lower than the epoch of the logs',
    { acceptedEpoch: '1', currentEpoch: '1' },
    INVALID_EPOCH,
  ],
  ['acceptedEpoch is lower than currentEpoch', { acceptedEpoch: '2' }, INVALID_EPOCH, RESYNC_REMEDY],
  ['acceptedEpoch is higher than currentEpoch', { acceptedEpoch: '9' }],
  ['both epochs are higher than the epoch of the logs', { acceptedEpoch: '9', currentEpoch: '9' }],
  [
    'currentEpoch is too high and acceptedEpoch is missing',
    { acceptedEpoch: undefined, currentEpoch: '9' },
    INVALID_EPOCH,
  ],
  [
    'currentEpoch is missing and acceptedEpoch is too low',
    { acceptedEpoch: '2', currentEpoch: undefined },
    INVALID_EPOCH,
  ],
  ['both epochs have 15 digits', { acceptedEpoch: '1'.repeat(15), currentEpoch: '1'.repeat(15) }],
  ['an empty acceptedEpoch.tmp', { 'acceptedEpoch.tmp': '' }],
  ['a corrupt byte in the newest log', { 'log.newest': corruptValue }, CORRUPT_LOG, RESYNC_REMEDY],
  ...casesSince('3.5.0', [
    [
      'a correct currentEpoch.tmp with an outdated currentEpoch',
      { currentEpoch: '2', 'currentEpoch.tmp': '3' },
    ],
    [
      'an empty currentEpoch.tmp with an outdated currentEpoch',
      { currentEpoch: '2', 'currentEpoch.tmp': '' },
      INVALID_EPOCH,
    ],
    ['a currentEpoch.tmp that is too high', { currentEpoch: '2', 'currentEpoch.tmp': '9' }, INVALID_EPOCH],
    ['an empty currentEpoch.tmp with a correct currentEpoch', { 'currentEpoch.tmp': '' }],
    [
      'an updatingEpoch file left by 3.4, with an outdated currentEpoch',
      { currentEpoch: '2', updatingEpoch: '' },
      INVALID_EPOCH,
    ],
  ]),
  ...casesSince(
    '3.4.0',
    isVersionAtLeast('3.5.0')
      ? []
      : [['an updatingEpoch file with an outdated currentEpoch', { currentEpoch: '2', updatingEpoch: '' }]],
  ),
  ['an updatingEpoch file with a correct currentEpoch', { updatingEpoch: '' }],
];

/** Cases for a member of a three-member ensemble that has had no writes and is in its first epoch. */
const memberWithoutWrites: readonly DamageCase[] = [
  ['no damage', {}],
  ['acceptedEpoch is missing', { acceptedEpoch: undefined }, INVALID_EPOCH],
];

interface Fixture {
  readonly ensemble: LocalEnsemble;
  readonly member: LocalMember;
  /** A copy of the undamaged volume, from which each case starts. */
  readonly savedVolume: string;
}

const fixtures: Fixture[] = [];
afterAll(async () => {
  for (const { ensemble } of fixtures) await ensemble.close();
});

/**
 * Prepares a volume as a power failure leaves it. Each of `values` rounds starts the ensemble, writes one znode and
 * kills all members. The volume of the first member is then copied for the test cases.
 */
async function createFixture(size: number, values: number): Promise<Fixture> {
  const ensemble = await createLocalEnsemble({ size, launch: createEntrypointLaunch(IMAGE_DEFAULTS) });
  const { members } = ensemble;
  const [member] = members as [LocalMember];
  for (let start = 0; start < Math.max(1, values); start += 1) {
    for (const peer of members) peer.start();
    await ensemble.waitUntilServing(SERVING_TIMEOUT);
    if (start < values) await write(member, `/kept${start}`, 'kept value');
    await poll(() => readMemberStateFile(member).members.length >= size);
    await cutPower(...members);
  }
  // Remove the recorded reach, which would report some of the damage before ZooKeeper sees it.
  const stateFileText = JSON.stringify({ ...readMemberStateFile(member), reached: undefined });
  writeFileSync(join(member.directory, 'data/zk-entrypoint.json'), stateFileText);
  const fixture = { ensemble, member, savedVolume: join(member.directory, 'left') };
  fixtures.push(fixture);
  mkdirSync(fixture.savedVolume);
  for (const name of ['data', 'datalog'])
    cpSync(join(member.directory, name), join(fixture.savedVolume, name), COPY);
  return fixture;
}

const COPY = { recursive: true } as const;

function applyDamage({ member: { directory: memberDir }, savedVolume }: Fixture, files: FileChanges): void {
  for (const name of ['data', 'datalog']) {
    rmSync(join(memberDir, name), { recursive: true, force: true });
    cpSync(join(savedVolume, name), join(memberDir, name), COPY);
  }
  for (const [name, content] of Object.entries(files)) {
    const directory = join(memberDir, name.startsWith('log.') ? 'datalog' : 'data', 'version-2');
    for (const path of expandFileName(name, directory).map((item) => join(directory, item)))
      if (content === undefined) rmSync(path, { force: true });
      else
        writeFileSync(
          path,
          typeof content === 'string' ? content : content(readFileSync(path, 'latin1')),
          'latin1',
        );
  }
}

/** Expands the placeholders `log.newest` and `snapshot.all` to file names. */
function expandFileName(name: string, directory: string): string[] {
  const names = readdirSync(directory).sort(
    (one, other) => one.length - other.length || (one < other ? -1 : 1),
  );
  if (name === 'snapshot.all') return names.filter((item) => item.startsWith('snapshot.'));
  return name === 'log.newest' ? names.filter((item) => item.startsWith('log.')).slice(-1) : [name];
}

/**
 * Starts the member. Returns its termination message if it exits, or undefined once it has loaded its data. A
 * standalone server is polled with `srvr`, because it answers `ruok` before loading. An ensemble member is polled with
 * `ruok`, because it cannot serve without a quorum.
 */
async function startAndReadFailure({ ensemble, member }: Fixture): Promise<string | undefined> {
  const [command, expectedResponse] =
    ensemble.memberAddresses.length === 1 ? (['srvr', 'Mode: '] as const) : (['ruok', 'imok'] as const);
  let hasExited = false;
  const log = join(member.directory, 'termination-log');
  writeFileSync(log, '');
  member.start();
  void member.exited.then(() => {
    hasExited = true;
  });
  const hasLoaded = async () => {
    const { host, port } = member;
    const response = await sendFourLetterCommand({ host, port, command, timeoutMs: 1_000, maxBytes: 4_096 });
    return JSON.stringify(response).includes(expectedResponse);
  };
  if (await poll(hasLoaded, { isHopeless: () => hasExited, otherwise: () => false })) return undefined;
  expect((await member.exited).status).toBe(78);
  const message = readFileSync(log, 'utf8');
  expect(member.readLog().trimEnd().split('\n').at(-1)).toContain(message.trim());
  return message;
}

type Scenario = readonly [string, readonly DamageCase[], { size: number; values: number }];

const scenarios: readonly Scenario[] = [
  ['a standalone server without writes', standaloneWithoutWrites, { size: 1, values: 0 }],
  ['a standalone server', standaloneWithData, { size: 1, values: 2 }],
  ['a standalone server without a usable snapshot', standaloneWithoutSnapshot, { size: 1, values: 1 }],
  ['an ensemble member', memberWithData, { size: 3, values: 3 }],
];
/**
 * Scenarios that need ZooKeeper 3.5 or later. In 3.4, the start order decides whether a member without writes has a
 * snapshot at all.
 */
const scenariosSince35: readonly Scenario[] = [
  ['an ensemble member without writes', memberWithoutWrites, { size: 3, values: 0 }],
];

describe.each(scenarios)('startup of %s after a power failure', (_description, cases, options) =>
  defineCases(cases, options),
);
describe.skipIf(!isVersionAtLeast('3.5.0')).each(scenariosSince35)(
  'startup of %s after a power failure',
  (_description, cases, options) => defineCases(cases, options),
);

function defineCases(cases: readonly DamageCase[], { size, values }: Scenario[2]): void {
  let fixture: Fixture;
  beforeAll(async () => {
    fixture = await createFixture(size, values);
  });

  it.each(cases.map((damageCase) => [damageCase[0], damageCase] as const))(
    'the server starts if its files are still usable, and otherwise exits with a message that names the damage (case: %s)',
    async (_description, damageCase) => {
      const [, files, code, remedy = ''] = damageCase;
      applyDamage(fixture, files);
      try {
        const message = await startAndReadFailure(fixture);
        if (code !== undefined) {
          expect(message).toMatch(new RegExp(`exit code 78[^)]*\\)\\. Cause: ${code} `));
          expect(message).toContain(remedy);
        } else expect(message).toBe(undefined);
        // A standalone server that starts despite the damage must still have all its data.
        if (size > 1 || code !== undefined) return;
        await waitForServingMembers(fixture.member);
        for (let value = 0; value < values; value += 1)
          expect(await read(fixture.member, `/kept${value}`)).toBe('kept value');
      } finally {
        await cutPower(fixture.member);
      }
    },
  );
}

let ensemble: LocalEnsemble | undefined;
afterEach(() => ensemble?.close());

// This test skips ZooKeeper 3.4, where members have no data before the first write and so have nothing to sync from.
it.skipIf(!isVersionAtLeast('3.5.0'))(
  'a former leader whose initial snapshot file is empty starts and syncs from the other members',
  async () => {
    const started = await startMembers({ size: 3, launch: createEntrypointLaunch(IMAGE_DEFAULTS) });
    ensemble = started;
    const leader = await started.leader();
    await expect.poll(() => readMemberStateFile(leader).members).toEqual([1, 2, 3]);
    await stop(...started.members);
    writeFileSync(join(leader.directory, 'data/version-2/snapshot.0'), '');
    for (const member of started.members) member.start();
    await waitForServingMembers(...started.members);
    await write(leader, '/written', 'x');
  },
);

it('a member restarts with its data if dataLogDir is a symbolic link to dataDir', async () => {
  const started = await createLocalEnsemble({ size: 1, launch: createEntrypointLaunch() });
  ensemble = started;
  const [member] = started.members;
  mkdirSync(join(member.directory, 'data'));
  symlinkSync('data', join(member.directory, 'datalog'));
  member.start();
  await waitForServingMembers(member);
  await write(member, '/written', 'x');
  await stop(member);
  member.start();
  await waitForServingMembers(member);
  expect(await read(member, '/written')).toBe('x');
});
