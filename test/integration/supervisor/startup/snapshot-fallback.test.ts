import { expect, it } from 'vitest';
import { readVolumeState } from '../../../../src/supervisor/observation.ts';
import { checkFallback, predictFallback } from '../../../../src/supervisor/startup/snapshot-fallback.ts';
import {
  buildTxns,
  compressSnapshot,
  encodeLog,
  encodeSnapshot,
  writeVolume,
} from '../../../support/data-files.ts';
import { createTempDirectory } from '../../../support/run-program.ts';
import { getDataDirectories } from '../../../support/stopped-member.ts';
import { createMember, createVolume } from '../../../unit/supervisor/startup/member.ts';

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

it.each<[string, Files, string[], string | undefined]>([
  ['does not excuse a torn log from before it', TORN_LOG, ['200000003'], 'ZK-VOLUME-005'],
  ['does not excuse a torn log from after it', TORN_LOG, ['100000003'], 'ZK-VOLUME-005'],
  [
    'does not excuse a truncated snapshot from before it',
    { [SYNCED]: INTACT.subarray(0, 99) },
    ['200000003'],
    'ZK-VOLUME-005',
  ],
  [
    'excuses a log that a full disk has torn while it was kept',
    TORN_LOG,
    ['100000008', '200000003'],
    undefined,
  ],
])('the record %s', async (_case, files, zxids, code) => {
  expect(
    (await checkFallback(await observe({ ...AFTER_SYNC, ...files, [OWN]: DAMAGED }, zxids), 0n))?.code,
  ).toBe(code);
});
