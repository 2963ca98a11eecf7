import { expect, it } from 'vitest';
import type { VolumeContents } from '../../../src/storage/snapshot-findings.ts';
import { findTrustedLogStart } from '../../../src/storage/trusted-log.ts';

const snapshots = [{ zxid: 0x3_0000_0010n }, { zxid: 0x2_0000_0001n }];
const contents = { listing: { data: { snapshots } }, hasSnapshot: true } as unknown as VolumeContents;
const gap = { kind: 'ends-early', after: 1n, needed: 2n } as const;

it.each([
  ['the newest snapshot', contents, {}, 0x3_0000_0010n],
  ['the newest snapshot, if a restore is older', contents, { restored: 3 }, 0x3_0000_0010n],
  ['the epoch of a restore, not the archive’s snapshot', contents, { restored: 9 }, 0x9_0000_0000n],
  ['nothing without a state file', contents, undefined, undefined],
  ['nothing without a snapshot', { ...contents, hasSnapshot: false }, {}, undefined],
  ['nothing with a gap', { ...contents, gap }, {}, undefined],
])('the trusted log starts at %s', (_title, volume, stateData, expected) => {
  expect(findTrustedLogStart(volume, stateData)).toBe(expected);
});
