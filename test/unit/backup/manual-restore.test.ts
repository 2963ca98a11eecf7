import { expect, it } from 'vitest';
import {
  chooseEpochWithPeers,
  describeOtherRestores,
  describeRemainingSteps,
} from '../../../src/backup/manual-restore.ts';
import { deriveRestoredHistoryId } from '../../../src/storage/history.ts';

it.each([
  ['a single server', 1, 0, [], /^run zk-entrypoint release/],
  ['three voters', 3, 0, [], /^run zk-entrypoint restore --join/],
  ['three voters without one', 3, 0, ['zk-2'], /that 2 voters have restored/],
  ['five voters without one', 5, 0, ['zk-4'], /that 3 voters have restored/],
  ['five voters without two', 5, 0, ['zk-3', 'zk-4'], /that 3 voters have restored/],
  ['three voters without two', 3, 0, ['zk-1', 'zk-2'], /^run zk-entrypoint restore --join/],
  ['three voters without their observer', 3, 1, ['zk-3'], /^run zk-entrypoint restore --join/],
])('the remaining steps of a manual restore suit %s', (_, voterCount, observerCount, without, expected) => {
  const members = Array.from({ length: voterCount + observerCount }, (_, index) => ({
    host: `zk-${index}.zk-headless`,
    role: index < voterCount ? 'participant' : 'observer',
  }));
  expect(describeRemainingSteps(members as never, without)).toMatch(expected);
});

const NOW_MS = Date.parse('2027-01-01T00:00Z');
const EPOCH = 600_000;
const ARCHIVE_ID = 'a'.repeat(32);
const restoredPeer = (changes = {}) => ({
  restored: EPOCH,
  history: deriveRestoredHistoryId(ARCHIVE_ID, EPOCH),
  unservedSince: '2026-12-31T23:50:00Z',
  isDifferent: true,
  ...changes,
});
const otherArchive = { history: deriveRestoredHistoryId('b'.repeat(32), EPOCH) };

it.each([
  ['the same archive', 5, [restoredPeer(), { restored: 0, isDifferent: false }]],
  ['the same archive, as has this member', EPOCH, [restoredPeer()]],
])('a manual restore takes the epoch of a peer that has restored %s', (_, ownEpoch, peers) => {
  expect(chooseEpochWithPeers(ARCHIVE_ID, ownEpoch, peers, NOW_MS)).toBe(EPOCH);
});

it.each([
  ['a peer has restored another archive', 5, [restoredPeer(otherArchive)]],
  ['the peers have restored different archives', 5, [restoredPeer(), restoredPeer(otherArchive)]],
  ['a peer has served the restored data', 5, [restoredPeer(), restoredPeer({ unservedSince: undefined })]],
  ['this member has served the restored data', EPOCH + 1, [restoredPeer()]],
  ['the restore of a peer is days old', 5, [restoredPeer({ unservedSince: '2026-12-29T00:00:00Z' })]],
  ['only this member was restored', EPOCH, []],
])('a manual restore takes a higher epoch if %s', (_, ownEpoch, peers) => {
  expect(chooseEpochWithPeers(ARCHIVE_ID, ownEpoch, peers, NOW_MS)).toBeGreaterThan(EPOCH + 1);
});

it.each([
  ['the same restore', {}, []],
  ['data that has served', { ...otherArchive, unservedSince: undefined }, []],
  ['a lower epoch', { ...otherArchive, restored: EPOCH - 1 }, ['restore this archive there too']],
  ['another archive in the same epoch', otherArchive, ['run this command again']],
  ['a higher epoch', { ...otherArchive, restored: EPOCH + 1 }, ['run this command again']],
])('a manual restore gives the right advice about a peer with %s', (_, changes, advice) => {
  const warnings = describeOtherRestores(ARCHIVE_ID, EPOCH, [{ ...restoredPeer(changes), pod: 'zk-1' }]);
  expect(warnings).toEqual(advice.map((text) => expect.stringContaining(text)));
});
