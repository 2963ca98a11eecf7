import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import {
  type ReplicaReading,
  readReplica,
  type TrackedReplica,
  trackReplica,
} from '../../../../src/health/replicas/sample.ts';
import { ReplicaSampleSchema } from '../../../../src/quorum/replica-sample.ts';
import { readRecordedResponse } from '../recorded-responses.ts';
import { createCommandResult } from '../route-input.ts';

const SRVR = readRecordedResponse('3.9.6-leader-srvr');

/** Reads from a server that gives these responses in turn. */
async function readFrom(...responses: string[]) {
  const commands: string[] = [];
  const send = async (command: string) => createCommandResult(responses[commands.push(command) - 1] ?? '');
  const mntr = createCommandResult(readRecordedResponse('3.9.6-leader-mntr'));
  return { commands, reading: await readReplica(send, Promise.resolve(mntr), () => 0) };
}

describe('readReplica', () => {
  it.each([
    ['100000080: 258564730174\n100000100: -5\n100000180: 12', 2],
    ['100000080: 0\n', 0],
    ['hash is not executed because it is not in the whitelist.\n', 0],
  ])('takes only complete and real digests from %j', async (hash, count) => {
    const { reading } = await readFrom(SRVR, hash, SRVR);
    expect(reading).toMatchObject({ isLeader: true, nodeCount: expect.any(Number), mismatchCount: 0 });
    expect(reading?.digests).toHaveLength(count);
  });

  it('drops the znode count if a transaction was applied meanwhile', async () => {
    const { reading } = await readFrom(SRVR, '', SRVR.replace(/Zxid: .*/, 'Zxid: 0x900000001'));
    expect(reading).toMatchObject({ zxid: '0x900000001', nodeCount: undefined, dataBytes: undefined });
  });

  it('does not send hash to 3.4', async () => {
    const srvr = SRVR.replace('3.9.6', '3.4.13');
    expect((await readFrom(srvr, srvr)).commands).toEqual(['srvr', 'srvr']);
  });

  it('returns nothing without a quorum', async () => {
    expect((await readFrom(readRecordedResponse('3.9.6-no-quorum-srvr'))).reading).toBeUndefined();
  });
});

/** Returns the sample after the last reading. Each reading has the uptime and the zxid that its time suggests. */
function track(...readings: readonly (Partial<ReplicaReading> & { readonly atMs: number })[]) {
  let tracked: TrackedReplica | undefined;
  for (const reading of readings)
    tracked = trackReplica(tracked, {
      isLeader: false,
      zxid: `0x${reading.atMs}`,
      nodeCount: 5,
      digests: [],
      dataBytes: 100,
      uptimeMs: reading.atMs,
      mismatchCount: 0,
      snapshotCount: 1,
      wasLearner: true,
      learners: undefined,
      ...reading,
    });
  return tracked?.sample;
}

describe('trackReplica', () => {
  it('ignores the digests and the mismatches that follow a snapshot sync', () => {
    expect(
      track(
        { atMs: 300, mismatchCount: 6 },
        { atMs: 2_000, mismatchCount: 40 },
        { atMs: 30_000, mismatchCount: 48 },
        { atMs: 60_000, mismatchCount: 48 },
      ),
    ).toEqual(expect.objectContaining({ doubtfulUpTo: '0x30000', checks: { from: '0x30000' } }));
  });

  it('trusts a member that has had no snapshot sync from the start', () => {
    const sample = track({ atMs: 300, snapshotCount: 0 }, { atMs: 900, snapshotCount: 0, mismatchCount: 1 });
    expect(sample).toMatchObject({ doubtfulUpTo: undefined, checks: { from: '0x300', failedAt: '0x900' } });
  });

  it.each([
    [true, 1, false],
    [true, 0, true],
    [false, 1, true],
    [false, 0, true],
  ])(
    'a leader that was a learner (%s) and has written %i snapshots reports its mismatches: %s',
    (wasLearner, snapshotCount, hasMismatch) => {
      const sample = track({ atMs: 300, isLeader: true, wasLearner, snapshotCount, mismatchCount: 3 });
      expect(sample?.size?.hasMismatch).toBe(hasMismatch);
    },
  );

  it('notices a sync between two readings', () => {
    const sample = track(
      { atMs: 11_000 },
      { atMs: 41_000, uptimeMs: 20_000, mismatchCount: 9, snapshotCount: 2 },
    );
    expect(sample).toEqual(expect.objectContaining({ doubtfulUpTo: '0x41000', checks: { from: '0x41000' } }));
  });

  it('keeps trusting the digests after an election that left the tree in place', () => {
    const digests = [['0x80', '7']] satisfies ReplicaReading['digests'];
    const sample = track({ atMs: 11_000, digests }, { atMs: 41_000, uptimeMs: 500, digests });
    expect(sample?.doubtfulUpTo).toBe('0x11000');
  });

  it('reduces 1,024 digests to a valid sample that reaches far back', () => {
    const digests = Array.from({ length: 1_024 }, (_, index): [string, string] => [
      `0x${(128 * (index + 1)).toString(16)}`,
      '7',
    ]);
    const sample = v.parse(ReplicaSampleSchema, track({ atMs: 1, digests }));
    expect([sample.digests[0]?.[0], sample.digests.at(-1)?.[0]]).toEqual(['0x4000', '0x20000']);
  });
});
