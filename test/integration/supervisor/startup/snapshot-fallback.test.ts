import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readVolumeContents } from '../../../../src/storage/io/check-volume.ts';
import { deleteHeaderlessLog } from '../../../../src/storage/io/read-data-files.ts';
import { readReach } from '../../../../src/storage/reach.ts';
import { MemberState } from '../../../../src/supervisor/member-state.ts';
import { readVolumeState } from '../../../../src/supervisor/observation.ts';
import { detectLostTransactions } from '../../../../src/supervisor/startup/load-failure.ts';
import { checkFallback, predictFallback } from '../../../../src/supervisor/startup/snapshot-fallback.ts';
import { StateFileWriter } from '../../../../src/supervisor/state-file-writer.ts';
import { ReachRecorder } from '../../../../src/supervisor/tasks/record-reach.ts';
import {
  buildTxns,
  compressSnapshot,
  encodeLog,
  encodeSnapshot,
  writeVolume,
} from '../../../support/data-files.ts';
import { createTempDirectory } from '../../../support/run-program.ts';
import { getDataDirectories } from '../../../support/stopped-member.ts';
import { createMember, createObservation, createVolume } from '../../../unit/supervisor/startup/member.ts';

type Files = Record<string, Buffer | string>;

const INTACT = encodeSnapshot(buildTxns(1, 1, 9));
const DAMAGED = Buffer.from(INTACT.toString('latin1').replace('xxx', 'xyx'), 'latin1');
const LARGE = encodeSnapshot(buildTxns(1, 1, 1), { dataBytes: 3_000_000 });
const WHOLE_LOG = encodeLog(buildTxns(1, 1, 9));
const SYNCED = 'snapshot.100000009';
const OWN = 'snapshot.200000002';
const BEFORE_SYNC = { 'snapshot.0': encodeSnapshot([]), 'log.100000001': encodeLog(buildTxns(1, 1, 3)) };
const AFTER_SYNC = {
  ...BEFORE_SYNC,
  'log.200000001': encodeLog(buildTxns(2, 1, 3)),
  acceptedEpoch: '2',
  currentEpoch: '2',
};

async function observe(files: Files, zxids: string[] = [], env: Record<string, string> = {}) {
  const directories = getDataDirectories(createTempDirectory());
  writeVolume(directories, files);
  const member = await createMember({
    ZK_DATA_DIR: directories.dataDir,
    ZK_DATA_LOG_DIR: directories.dataLogDir,
    ...env,
  });
  const record = { reached: { zxids, consents: 0 } };
  return {
    member,
    volume: { ...createVolume(member, { record }), contents: readVolumeState(member).contents },
  };
}

it.each<[string, Files, string | undefined]>([
  ['only the snapshot from the sync is damaged', { [SYNCED]: DAMAGED, [OWN]: INTACT }, undefined],
  ['only a later snapshot is damaged', { [SYNCED]: INTACT, [OWN]: DAMAGED }, undefined],
  ['both are damaged', { [SYNCED]: DAMAGED, [OWN]: DAMAGED }, 'ZK-VOLUME-005'],
  ['one is truncated and one damaged', { [SYNCED]: INTACT.subarray(0, 99), [OWN]: DAMAGED }, 'ZK-VOLUME-005'],
  [
    'both are damaged and compressed',
    {
      [`${SYNCED}.gz`]: compressSnapshot(DAMAGED, '.gz'),
      [`${OWN}.snappy`]: compressSnapshot(DAMAGED, '.snappy'),
    },
    'ZK-VOLUME-005',
  ],
  [
    'both are damaged, but the logs are complete',
    { [SYNCED]: DAMAGED, [OWN]: DAMAGED, 'log.100000001': WHOLE_LOG },
    undefined,
  ],
  [
    'both are damaged, and an old log is truncated',
    { [SYNCED]: DAMAGED, [OWN]: DAMAGED, 'log.100000001': WHOLE_LOG.subarray(0, -9) },
    'ZK-VOLUME-005',
  ],
  ['both exceed jute.maxbuffer', { [SYNCED]: LARGE, [OWN]: LARGE }, 'ZK-VOLUME-057'],
])('the verdict is the same with a current, an outdated and no record if %s', async (_case, files, code) => {
  for (const zxids of [['100000009', '200000003'], ['100000003'], []])
    expect((await predictFallback(await observe({ ...AFTER_SYNC, ...files }, zxids)))?.code).toBe(code);
});

it.each(['JVMFLAGS', 'JAVA_TOOL_OPTIONS'])('a large znode is accepted if %s allows it', async (name) => {
  const observation = await observe({ ...AFTER_SYNC, [SYNCED]: LARGE }, [], {
    [name]: '-Djute.maxbuffer=0x400000',
  });
  expect(await predictFallback(observation)).toBeUndefined();
});

it.each<[string, Files, string | undefined]>([
  ['is left to the volume checks, which an operator can override', { 'log.100000001': WHOLE_LOG }, undefined],
  ['does not excuse a gap before a damaged snapshot', {}, 'ZK-VOLUME-005'],
])('a lost end of the logs %s', async (_case, files, code) => {
  const zxids = ['100000009', '200000007'];
  const { member, volume } = await observe({ ...AFTER_SYNC, [OWN]: DAMAGED, ...files }, zxids);
  const { dataDir, dataLogDir } = member.config.settings;
  const contents = readVolumeContents(
    { dataDir, dataLogDir },
    member.config.distribution.version,
    false,
    readReach(volume.stateData),
  );
  expect(contents.gap).toMatchObject({ kind: 'lost-transactions', isAtEnd: true });
  expect((await predictFallback({ member, volume: { ...volume, contents } }))?.code).toBe(code);
});

it('an intact snapshot that ZooKeeper has skipped is not reported as corrupt', async () => {
  expect((await checkFallback(await observe({ ...AFTER_SYNC, [SYNCED]: INTACT }), 0n))?.code).toBe(
    'ZK-VOLUME-076',
  );
});

it.each([
  ['is refused in a later epoch, in which the member would win an election', '2', 'ZK-VOLUME-005'],
  ['only leaves the member behind in the same epoch', '1', undefined],
])('without a record, a damaged snapshot beyond the logs %s', async (_case, epoch, code) => {
  const observation = await observe({
    ...BEFORE_SYNC,
    [`${SYNCED}.gz`]: compressSnapshot(INTACT, '.gz').subarray(0, 40),
    acceptedEpoch: epoch,
    currentEpoch: epoch,
  });
  expect((await predictFallback(observation))?.code).toBe(code);
});

const TORN_LOG = { 'log.100000001': WHOLE_LOG.subarray(0, -9) };
const TRUNCATED = INTACT.subarray(0, 99);
const UNFINISHED_GZIP = compressSnapshot(INTACT, '.gz').subarray(0, 40);
const THREE_EPOCHS = {
  ...AFTER_SYNC,
  'log.300000001': encodeLog(buildTxns(3, 1, 3)),
  acceptedEpoch: '3',
  currentEpoch: '3',
};
const FIRST_EPOCH = { ...BEFORE_SYNC, acceptedEpoch: '1', currentEpoch: '1' };

/** A volume whose state file is written by the supervisor's own code. The files stand in for the server. */
async function createRecordedVolume(initialFiles: Files) {
  const { member: base } = await observe(initialFiles);
  const input = { ...base.config.input, extension: { jar: 'a.jar' } };
  const member = { ...base, config: { ...base.config, input } } as typeof base;
  const { settings } = member.config;
  const read = () => createObservation(member, readVolumeState(member));
  const change = (files: Files) => writeVolume(settings, files);
  return {
    change,
    read,
    /** Starts the member, lets it write `files`, and records its exit unless the power fails. */
    async run(files: Files = {}, { losesPower = false, committed = 0n } = {}) {
      const state = new MemberState(read());
      const scope = { log: { write() {} }, signal: new AbortController().signal };
      const stateFile = new StateFileWriter(state, settings as never, scope as never);
      deleteHeaderlessLog(settings as never, state.volume.contents.listing.log);
      stateFile.recordStart();
      change(files);
      if (losesPower) return;
      const recorder = new ReachRecorder({ ...scope, state, stateFile });
      recorder.noteCommitted(committed);
      const reach = await recorder.measureAfterExit();
      expect(await stateFile.recordExit({ isClean: true, reach })).toBe(true);
    },
    async isRefused() {
      const observation = read();
      return (observation.volume.contents.gap ?? (await predictFallback(observation))) !== undefined;
    },
  };
}

/** The record of this volume ends at 0x100000003, and any later change is the work of another image. */
async function createStoppedVolume() {
  const volume = await createRecordedVolume(FIRST_EPOCH);
  await volume.run({ 'snapshot.100000003': encodeSnapshot(buildTxns(1, 1, 3)) });
  return volume;
}

describe.each([
  ['before a migration', () => createRecordedVolume(FIRST_EPOCH)],
  ['during a rollback of the image', createStoppedVolume],
])('a gap that arose %s', (_when, createStart) => {
  describe.each<[string, Files]>([
    ['a torn log', TORN_LOG],
    ['a truncated snapshot', { [SYNCED]: TRUNCATED }],
  ])('from %s', (_cause, gap) => {
    it.each([
      ['damaged', DAMAGED],
      ['truncated', TRUNCATED],
    ])('counts once the snapshot after it is %s', async (_damage, content) => {
      const volume = await createStart();
      volume.change({ ...AFTER_SYNC, ...gap, [OWN]: INTACT });
      await volume.run();
      await volume.run();
      expect(await volume.isRefused()).toBe(false);
      volume.change({ [OWN]: content });
      expect(await volume.isRefused()).toBe(true);
    });

    it('still counts after the server was killed while loading', async () => {
      const volume = await createStart();
      volume.change({ ...AFTER_SYNC, ...gap, [OWN]: DAMAGED });
      expect(await volume.isRefused()).toBe(true);
      await volume.run();
      expect(await volume.isRefused()).toBe(true);
    });
  });

  it.each<[string, Files]>([
    ['', {}],
    [', and deleted a log without a header', { 'log.300000004': Buffer.alloc(0) }],
  ])('is still left to the digests after a start that never loaded the data%s', async (_case, files) => {
    const volume = await createStart();
    volume.change({ ...THREE_EPOCHS, ...files });
    await volume.run();
    const errorLog = `First digest mismatch on txn: 7,1,${0x200000001},0,1\n`;
    expect((await detectLostTransactions(volume.read(), errorLog))?.code).toBe('ZK-VOLUME-072');
  });

  it('is left to the digests if a fallback replays it after the member has served', async () => {
    const volume = await createStart();
    volume.change({ ...THREE_EPOCHS, 'snapshot.300000002': INTACT });
    await volume.run({}, { committed: 0x300000003n });
    volume.change({ 'snapshot.300000002': DAMAGED });
    const errorLog = `First digest mismatch on txn: 7,1,${0x200000001},0,1\n`;
    expect(await checkFallback(volume.read(), 0n)).toBeUndefined();
    expect((await checkFallback(volume.read(), 0n, errorLog))?.code).toBe('ZK-VOLUME-072');
  });

  it('counts if a log after the newest snapshot is truncated at the end of an epoch', async () => {
    const volume = await createStart();
    volume.change({ ...AFTER_SYNC, 'log.100000001': WHOLE_LOG });
    expect(await volume.isRefused()).toBe(false);
    volume.change(TORN_LOG);
    expect(await volume.isRefused()).toBe(true);
  });

  it.each<[string, Files]>([
    ['truncated', { ...AFTER_SYNC, [SYNCED]: TRUNCATED }],
    ['damaged, and no log follows it', { [SYNCED]: DAMAGED, acceptedEpoch: '2', currentEpoch: '2' }],
  ])('counts if the newest snapshot is from a sync and is %s', async (_damage, files) => {
    const volume = await createStart();
    volume.change(files);
    expect(await volume.isRefused()).toBe(true);
  });
});

it.each<[string, Files, boolean]>([
  ['a power failure', {}, true],
  ['an interrupted sync of the same snapshot', { [SYNCED]: TRUNCATED }, false],
])('a damaged snapshot counts if another image received it after %s', async (_case, files, losesPower) => {
  const volume = await createStoppedVolume();
  await volume.run(files, { losesPower });
  volume.change({ ...AFTER_SYNC, [SYNCED]: DAMAGED });
  expect(await volume.isRefused()).toBe(true);
});

it.each<[string, Files, Files]>([
  ['', {}, {}],
  [' before a damaged snapshot', { 'snapshot.300000002': INTACT }, { 'snapshot.300000002': DAMAGED }],
])('the loss of an epoch%s counts after a start that never served', async (_case, files, damage) => {
  const volume = await createStoppedVolume();
  volume.change({ ...THREE_EPOCHS, ...files });
  await volume.run();
  volume.change(damage);
  expect(await volume.isRefused()).toBe(false);
  rmSync(join(volume.read().volume.contents.listing.log.path, 'log.200000001'));
  expect(await volume.isRefused()).toBe(true);
});

it('a digest mismatch after a fallback is harmless if the member has served and recorded those epochs', async () => {
  const volume = await createStoppedVolume();
  await volume.run({ ...THREE_EPOCHS, 'snapshot.300000002': DAMAGED }, { committed: 0x300000003n });
  const errorLog = `First digest mismatch on txn: 7,1,${0x300000001},0,1\n`;
  expect(await checkFallback(volume.read(), 0x100000003n, errorLog)).toBeUndefined();
});

it('a harmless digest mismatch before a reload does not hide the one that the fallback causes', async () => {
  const errorLog = [0x300000002, 0x200000001].map(
    (zxid) => `First digest mismatch on txn: 7,1,${zxid},0,1\n`,
  );
  const observation = await observe({ ...THREE_EPOCHS, 'snapshot.300000002': DAMAGED });
  expect((await checkFallback(observation, 0n, errorLog.join('')))?.code).toBe('ZK-VOLUME-072');
});

describe('files that the member itself left unfinished', () => {
  const inEpoch = (epoch: number, files: Files) => ({
    acceptedEpoch: `${epoch}`,
    currentEpoch: `${epoch}`,
    ...files,
  });

  it.each([
    ['', TRUNCATED],
    ['.gz', UNFINISHED_GZIP],
  ])('are no gap if the disk fills up in every run (snapshot%s)', async (suffix, unfinished) => {
    const volume = await createStoppedVolume();
    for (const epoch of [1, 2, 4]) {
      await volume.run(
        inEpoch(epoch, {
          [`log.${epoch}00000001`]: encodeLog(buildTxns(epoch, 1, 9)).subarray(0, -9),
          [`snapshot.${epoch}00000005${suffix}`]: unfinished,
        }),
      );
      expect(await volume.isRefused()).toBe(false);
    }
  });

  it.each<[string, Files, Files]>([
    ['the next epoch is not recorded yet', { ...TORN_LOG, 'snapshot.100000005.gz': UNFINISHED_GZIP }, {}],
    [
      'the first record after the loaded snapshot is torn',
      { 'log.100000004': encodeLog(buildTxns(1, 4, 4)).subarray(0, -9) },
      { [`${OWN}.gz`]: UNFINISHED_GZIP },
    ],
  ])('are no gap if %s', async (_case, firstFiles, laterFiles) => {
    const volume = await createStoppedVolume();
    await volume.run(firstFiles);
    await volume.run(inEpoch(2, { 'log.200000001': AFTER_SYNC['log.200000001'], ...laterFiles }));
    expect(await volume.isRefused()).toBe(false);
  });

  it.each<[string, Files]>([
    ['continued the log', {}],
    ['received a snapshot', { 'snapshot.10000000f': encodeSnapshot(buildTxns(1, 1, 15)) }],
  ])('are no gap after another image has %s', async (_case, files) => {
    const volume = await createStoppedVolume();
    await volume.run(TORN_LOG);
    volume.change(inEpoch(2, { 'log.200000001': AFTER_SYNC['log.200000001'], ...files }));
    expect(await volume.isRefused()).toBe(false);
  });

  it('are no gap if the power fails right after a start', async () => {
    const volume = await createStoppedVolume();
    await volume.run({ ...AFTER_SYNC, 'snapshot.200000000': TRUNCATED }, { losesPower: true });
    expect(await volume.isRefused()).toBe(false);
  });
});
