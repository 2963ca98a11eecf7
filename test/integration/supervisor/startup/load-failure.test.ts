import { expect, it } from 'vitest';
import { formatReach, readReach } from '../../../../src/storage/reach.ts';
import type { StateFileData } from '../../../../src/storage/state-file.ts';
import { readVolumeState } from '../../../../src/supervisor/observation.ts';
import { detectLostTransactions } from '../../../../src/supervisor/startup/load-failure.ts';
import {
  buildTxns,
  encodeLog,
  encodeSnapshot,
  makeTestZxid,
  writeVolume,
} from '../../../support/data-files.ts';
import { createTempDirectory } from '../../../support/run-program.ts';
import { getDataDirectories } from '../../../support/stopped-member.ts';
import { createMember, createObservation, createVolume } from '../../../unit/supervisor/startup/member.ts';

/** Returns the code of the finding for a digest mismatch at the start of `epoch`. */
async function diagnoseMismatch(epoch: number, record: Partial<StateFileData>) {
  const directories = getDataDirectories(createTempDirectory());
  writeVolume(directories, {
    'snapshot.0': encodeSnapshot([]),
    ...Object.fromEntries([1, 2, 5, 7].map((it) => [`log.${it}00000001`, encodeLog(buildTxns(it, 1, 3))])),
  });
  const member = await createMember({
    ZK_DATA_DIR: directories.dataDir,
    ZK_DATA_LOG_DIR: directories.dataLogDir,
  });
  const volume = { ...createVolume(member, { record }), contents: readVolumeState(member).contents };
  const errorLog = `First digest mismatch on txn: 7,1,${makeTestZxid(epoch, 1)},0,1\n`;
  return (await detectLostTransactions(createObservation(member, volume), errorLog))?.code;
}

const BOTH_EPOCHS = ['100000003', '200000001'];

it.each([
  ['is harmless if the record spans the change of epoch', BOTH_EPOCHS, '200000001', undefined],
  ['is harmless if a version without a timeline has recorded that change', BOTH_EPOCHS, undefined, undefined],
  ['is fatal if the member has not served since that change', BOTH_EPOCHS, '100000003', 'ZK-VOLUME-072'],
  ['is fatal if the record stops in the previous epoch', ['100000003'], '200000001', 'ZK-VOLUME-072'],
])('a digest mismatch at the start of an epoch %s', async (_case, zxids, committed, code) => {
  const reached = { zxids, consents: 0, ...(committed && { timeline: { committed, epochs: [] } }) };
  expect(await diagnoseMismatch(2, { reached })).toBe(code);
});

it('a record without a timeline still counts after a start that never served', async () => {
  const record = { reached: { zxids: BOTH_EPOCHS, consents: 0 }, consents: [] };
  expect(await diagnoseMismatch(2, formatReach(readReach(record), record))).toBeUndefined();
});

/** The archive had the epochs 1 and 2, the restore began epoch 5, and the volume has since recorded only epoch 7. */
it.each<[string, number, number[] | undefined, string | undefined]>([
  ['is harmless in an epoch that the archive was verified to have', 2, [1, 2], undefined],
  ['is fatal if the archive had no record of its epochs', 2, undefined, 'ZK-VOLUME-072'],
  ['is fatal in an epoch after the restore', 7, [1, 2], 'ZK-VOLUME-072'],
])(
  'in restored data, a digest mismatch at the start of an epoch %s',
  async (_case, epoch, verifiedEpochs, code) => {
    const record = {
      restore: { epoch: 5, hasServed: true, isConfirmed: true, verifiedEpochs },
      reached: { zxids: ['700000003'], consents: 0 },
    };
    expect(await diagnoseMismatch(epoch, record)).toBe(code);
  },
);
