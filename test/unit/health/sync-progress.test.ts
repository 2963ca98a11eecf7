import { describe, expect, it } from 'vitest';
import { type JvmSample, SyncProgress } from '../../../src/health/sync-progress.ts';
import { MIB } from '../../../src/util/units.ts';

const idle: JvmSample = { bytesRead: 0 };
const following = (inode: string, mebibytesRead = 0): JvmSample => ({
  socket: { role: 'learner', inode, isConnected: true },
  bytesRead: mebibytesRead * MIB,
});
const storing = (inode: string): JvmSample => ({
  ...following(inode),
  file: { use: 'storing', name: 'snapshot.9.tmp', position: 30 * MIB },
});
const leading = (isConnected: boolean): JvmSample => ({
  socket: { role: 'leader', inode: 'a', isConnected },
  bytesRead: 0,
});

/** Returns a sync progress tracker (with a tickTime of 2 s) after feeding it the given [seconds, JVM sample] pairs. */
function track(samples: readonly (readonly [number, JvmSample])[], initLimitTicks = 10): SyncProgress {
  const snapshots = [{ name: 'snapshot.1', bytes: 64 * MIB }];
  const progress = new SyncProgress({ initLimitTicks, tickTimeMs: 2_000, snapshots });
  for (const [seconds, sample] of samples) progress.update(sample, seconds * 1_000);
  return progress;
}

const lasting = (from: number, to: number, sample: JvmSample) => [
  [from, sample] as const,
  [to, sample] as const,
];

describe('the progress report of a server that is not serving yet', () => {
  it('while ZooKeeper loads a snapshot, the report shows the elapsed time and the bytes loaded so far', () => {
    const file = { use: 'loading', name: 'snapshot.1', position: 16 * MIB } as const;
    expect(track(lasting(1, 8, { file, bytesRead: 0 })).activity?.description).toBe(
      'ZooKeeper has been loading its data from the volume for 7 s (16 MiB of 64 MiB)',
    );
  });

  it('while ZooKeeper receives a snapshot, the report counts only the bytes that came from the current leader', () => {
    const { activity } = track([
      [1, following('a', 70)],
      [4, following('a', 100)],
    ]);
    expect(activity).toMatchObject({ phase: 'receiving', seconds: 3, bytes: 30 * MIB, attempt: 1 });
  });

  it('when a snapshot transfer is retried, the report shows the attempt number and mentions ZK_INIT_LIMIT', () => {
    const { activity } = track([
      ...lasting(0, 25, storing('a')),
      [26, idle],
      ...lasting(30, 33, storing('b')),
    ]);
    expect(activity?.description).toMatch(
      /storing the snapshot .* for 3 s \(30 MiB so far, attempt 2; .*ZK_INIT_LIMIT/,
    );
  });

  it.each([
    ['during an election', lasting(0, 60, idle)],
    ['for a leader that no follower can reach', lasting(0, 60, leading(false))],
    [
      'for connections that are dropped at once',
      [
        [0, following('a')],
        [1, following('b')],
        [2, following('c')],
      ] as const,
    ],
  ])('no progress is reported while no data is being loaded or transferred (case: %s)', (_, samples) => {
    expect(track(samples).activity).toBeUndefined();
  });

  it('the count of sync attempts starts again at 1 after the server has served clients', () => {
    const progress = track([...lasting(0, 25, storing('a')), [26, idle]]);
    progress.reset();
    for (const nowMs of [90_000, 92_000]) progress.update(leading(true), nowMs);
    expect(progress.activity).toMatchObject({ phase: 'leading', attempt: 1 });
  });
});

describe('the warning that initLimit is too low', () => {
  it('a warning is issued once a snapshot transfer has taken half of the time that initLimit allows', () => {
    expect(track(lasting(0, 9, storing('a'))).checkInitLimit()).toEqual([]);
    expect(track(lasting(0, 10, storing('a'))).checkInitLimit()).toMatchObject([
      { code: 'ZK-TIMING-008', remedy: expect.stringContaining('set ZK_INIT_LIMIT to 30 ') },
    ]);
  });

  it("a warning is issued if the leader aborts a snapshot transfer because its own initLimit is lower than the follower's", () => {
    const progress = track([...lasting(0, 22, storing('a')), [23, idle]], 100);
    expect(progress.checkInitLimit()).toMatchObject([{ problem: expect.stringContaining('aborted') }]);
  });

  it('no warning is issued for a connection to the leader that transfers no data', () => {
    expect(track([...lasting(0, 20, following('a')), [21, idle]]).checkInitLimit()).toEqual([]);
  });
});
