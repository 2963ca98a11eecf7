import { describe, expect, it } from 'vitest';
import { parseDataDirListing } from '../../../src/storage/data-files.ts';
import {
  type EpochFiles,
  findInterruptedSyncSnapshots,
  findUnrecordedEpoch,
  type SyncEvidence,
} from '../../../src/storage/epochs.ts';

const { snapshots } = parseDataDirListing('/data/version-2', [
  'snapshot.10000000a',
  'snapshot.200000004.tmp',
  'snapshot.200000003',
]);
const epochs = { acceptedEpoch: '2', currentEpoch: '1', currentEpochTmp: undefined };

describe('a snapshot whose epoch is later than the one in the currentEpoch file', () => {
  const listInterrupted = (evidence: Partial<SyncEvidence & EpochFiles> = {}) =>
    findInterruptedSyncSnapshots(
      snapshots,
      { ...epochs, ...evidence },
      { readLastLoggedEpoch: () => 1n, isNewerThanEpochFile: () => true, ...evidence },
    ).map(({ name }) => name);

  it('the snapshot is recognized as left over from an interrupted snapshot transfer from the leader (SNAP sync)', () => {
    expect(listInterrupted()).toEqual(['snapshot.200000004.tmp', 'snapshot.200000003']);
    expect(listInterrupted({ currentEpochTmp: '' })).toEqual(listInterrupted());
  });

  it.each<[string, Partial<SyncEvidence & EpochFiles>]>([
    ['a transaction was logged in its epoch', { readLastLoggedEpoch: () => 2n }],
    ['the last logged epoch is unknown', { readLastLoggedEpoch: () => undefined }],
    ['its epoch was never accepted', { acceptedEpoch: '1' }],
    ['the accepted epoch cannot be read', { acceptedEpoch: '' }],
    ['the accepted epoch is missing', { acceptedEpoch: undefined }],
    ['ZooKeeper recovers from currentEpoch.tmp', { currentEpochTmp: '2' }],
    ['currentEpoch was written later', { isNewerThanEpochFile: () => false }],
    [
      'currentEpoch was written between two such snapshots',
      { isNewerThanEpochFile: ({ zxid }) => zxid === 0x200000004n },
    ],
    ['currentEpoch cannot be read', { currentEpoch: 'x' }],
    ['there is no currentEpoch, as on a standalone server', { currentEpoch: undefined }],
  ])(
    'the snapshot is not blamed on an interrupted sync with the leader if the evidence is missing or contradictory (case: %s)',
    (_, evidence) => expect(listInterrupted(evidence)).toEqual([]),
  );
});

function expectAdvancedEpoch(overrides: Partial<SyncEvidence & EpochFiles>, expected?: string) {
  const evidence = { readLastLoggedEpoch: () => 2n, isNewerThanEpochFile: () => true, ...overrides };
  expect(findUnrecordedEpoch(snapshots[0], { ...epochs, ...overrides }, evidence)).toBe(expected);
}

it('after an interrupted sync with the leader, the currentEpoch file is raised to the epoch of the last logged transaction', () =>
  expectAdvancedEpoch({}, '2'));

it('after an interrupted sync, the currentEpoch file is raised only to the epoch of the last logged transaction, even if acceptedEpoch is higher', () =>
  expectAdvancedEpoch({ acceptedEpoch: '5' }, '2'));

it('after an interrupted sync with the leader, the currentEpoch file is never raised above acceptedEpoch', () =>
  expectAdvancedEpoch({ readLastLoggedEpoch: () => 3n }));

it('after an interrupted sync with the leader, the currentEpoch file is left unchanged if the transaction log is corrupt', () =>
  expectAdvancedEpoch({ readLastLoggedEpoch: () => undefined }));

it('after an interrupted sync with the leader, the currentEpoch file is left unchanged if it is newer than the transaction log', () =>
  expectAdvancedEpoch({ isNewerThanEpochFile: () => false }));

it('the repair after an interrupted sync with the leader never lowers the epoch in the currentEpoch file', () =>
  expectAdvancedEpoch({ readLastLoggedEpoch: () => 0n }));

it('if currentEpoch already equals acceptedEpoch, the repair for interrupted syncs changes nothing and does not read the transaction log', () =>
  expectAdvancedEpoch({ currentEpoch: '2', readLastLoggedEpoch: () => expect.fail('read') }));
