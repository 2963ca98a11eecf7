import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseDataDirListing } from '../../../src/storage/data-files.ts';
import {
  classifyDiskPressure,
  computeReserveBytes,
  estimateTimeUntilFullMs,
  selectPurgeableFiles,
} from '../../../src/storage/disk-space.ts';

const MIB = 1_048_576;
const GIB = 1_024 * MIB;

describe('disk space monitoring', () => {
  it.each([
    [{ freeBytes: 9 * GIB, sizeBytes: 10 * GIB, snapshotBytes: 100 * MIB }, 'ample'],
    [{ freeBytes: 900 * MIB, sizeBytes: 10 * GIB, snapshotBytes: 100 * MIB }, 'low'],
    [{ freeBytes: 60 * MIB, sizeBytes: 10 * GIB, snapshotBytes: 10 * MIB }, 'full'],
    [{ freeBytes: 400 * MIB, sizeBytes: 10 * GIB, snapshotBytes: 500 * MIB }, 'full'],
    [{ freeBytes: 6 * MIB, sizeBytes: 64 * MIB, snapshotBytes: 1 * MIB }, 'low'],
    [{ freeBytes: 20 * MIB, sizeBytes: 64 * MIB, snapshotBytes: 1 * MIB }, 'ample'],
    [{ freeBytes: 9 * GIB, sizeBytes: 10 * GIB, snapshotBytes: 0, freeEntries: 31 }, 'full'],
  ] as const)(
    'free disk space is classified as ample, low or full, relative to the sizes of the volume and the snapshot (%o is %s)',
    (space, pressure) => {
      expect(classifyDiskPressure(space)).toBe(pressure);
    },
  );

  it('the disk space rating (ample, low or full) never improves when free space shrinks', async () => {
    const order = ['ample', 'low', 'full'];
    const size = fc.integer({ min: 16, max: 4_096 }).map((mib) => mib * MIB);
    await fc.assert(
      fc.property(size, fc.nat(512), fc.nat(), fc.nat(), (sizeBytes, snapshotMib, one, other) => {
        const pressureAt = (free: number) =>
          order.indexOf(
            classifyDiskPressure({
              freeBytes: free % sizeBytes,
              sizeBytes,
              snapshotBytes: snapshotMib * MIB,
            }),
          );
        const [less, more] = [one % sizeBytes, other % sizeBytes].toSorted((a, b) => a - b) as [
          number,
          number,
        ];
        expect(pressureAt(less)).toBeGreaterThanOrEqual(pressureAt(more));
      }),
    );
  });

  it('each member reserves a different amount of disk space, so that the disks do not all fill up at the same moment', () => {
    const sizes = [0, 1, 2].map((index) => computeReserveBytes(10 * GIB, index));
    expect(sizes).toEqual([64 * MIB, 96 * MIB, 128 * MIB]);
    expect(computeReserveBytes(64 * MIB, 0)).toBe(Math.floor((64 * MIB) / 20 / 4_096) * 4_096);
    expect([8, 80].map((mib) => computeReserveBytes(64 * MIB, 0, mib * MIB))).toEqual([8 * MIB, 8 * MIB]);
  });

  it('the time until the volume is full is estimated only after its usage has grown for at least a minute', () => {
    expect(estimateTimeUntilFullMs(samplesOf([0, 110], [30, 100], [60, 90]))).toBe(540_000);
    expect(estimateTimeUntilFullMs(samplesOf([0, 110], [30, 100], [59, 90]))).toBeUndefined();
    expect(estimateTimeUntilFullMs(samplesOf([0, 90], [30, 95], [90, 100]))).toBeUndefined();
    expect(estimateTimeUntilFullMs([])).toBeUndefined();
  });

  it('a single 64 MiB preallocation of the transaction log is not mistaken for steady growth of the disk usage', () => {
    expect(estimateTimeUntilFullMs(samplesOf([0, 900], [30, 900], [60, 836], [90, 836]))).toBeUndefined();
    expect(estimateTimeUntilFullMs(samplesOf([0, 900], [30, 836], [60, 772], [90, 772]))).toBeDefined();
  });

  /** Builds samples from pairs of elapsed seconds and free MiB. */
  function samplesOf(...samples: readonly (readonly [seconds: number, freeMib: number])[]) {
    return samples.map(([seconds, freeMib]) => ({
      atMs: seconds * 1_000,
      freeBytes: freeMib * MIB,
      sizeBytes: GIB,
    }));
  }
});

describe('purging old files when disk space is low', () => {
  const listPurged = (names: readonly string[], corrupt: readonly string[] = [], retainCount = 3) => {
    const listing = parseDataDirListing('v', names);
    const complete = listing.snapshots.filter(({ name }) => !corrupt.includes(name));
    const { snapshots, logs } = selectPurgeableFiles({ data: listing, log: listing }, complete, retainCount);
    return [...snapshots, ...logs].map((path) => path.slice(2)).toSorted();
  };
  const SNAPSHOTS = ['snapshot.5', 'snapshot.15', 'snapshot.25', 'snapshot.35', 'snapshot.45'];
  const LOGS = ['log.1', 'log.10', 'log.20', 'log.30', 'log.40'];

  it('the purge keeps three complete snapshots and every transaction log that they need', () => {
    expect(listPurged([...SNAPSHOTS, ...LOGS])).toEqual(['log.1', 'log.10', 'snapshot.15', 'snapshot.5']);
    expect(listPurged([...SNAPSHOTS, ...LOGS], ['snapshot.45'])).toEqual(['log.1', 'snapshot.5']);
    expect(listPurged([...SNAPSHOTS, ...LOGS], [], 5)).toEqual([]);
  });

  it('the purge keeps the last two snapshots with discarded writes, but no unusable one', () => {
    const discarded = ['discarded.snapshot.9', 'discarded.snapshot.11.gz', 'discarded.snapshot.12'];
    const names = [...SNAPSHOTS.slice(2), ...discarded, 'snapshot.unusable.13'];
    expect(listPurged(names)).toEqual(['discarded.snapshot.9', 'snapshot.unusable.13']);
  });

  it('the purge deletes nothing if fewer than three snapshots are complete', () => {
    expect(listPurged([...SNAPSHOTS.slice(2), ...LOGS], ['snapshot.35'])).toEqual([]);
    expect(listPurged(LOGS)).toEqual([]);
  });
});
