/** Turns ZooKeeper's responses to `srvr`, `hash` and `mntr` into a sample that can be compared with other members'. */

import type { ReplicaSample } from '../../quorum/replica-sample.ts';
import type { RequestResult } from '../../util/request-result.ts';
import { hasFeature } from '../../zookeeper/features.ts';
import { parseMntr } from '../../zookeeper/four-letter/mntr.ts';
import { interpretSrvrResult, isInQuorum } from '../../zookeeper/four-letter/responses.ts';
import { parseZooKeeperVersion } from '../../zookeeper/version.ts';

type Digest = ReplicaSample['digests'][number];

/** How long a learner may still be applying the transactions that queued up during a snapshot sync. */
const CATCH_UP_MS = 10_000;
/** Covers the age of a cached `mntr` response when two uptimes are compared. */
const UPTIME_TOLERANCE_MS = 1_000;

/**
 * A sample has the newest digests at each of these distances between zxids, so that it stays small and still shares a
 * zxid with a member that is far behind.
 */
const DIGEST_STRIDES = [128n, 2_048n, 16_384n];
const DIGESTS_PER_STRIDE = 12;

/** What a server that is part of a quorum responded at one moment. */
export interface ReplicaReading {
  readonly atMs: number;
  readonly isLeader: boolean;
  readonly zxid: string;
  readonly nodeCount: number | undefined;
  readonly digests: readonly Digest[];
  readonly dataBytes: number | undefined;
  /** How long the server has been part of its current quorum. */
  readonly uptimeMs: number | undefined;
  /** The numbers of failed digest checks and of snapshots since the JVM started. */
  readonly mismatchCount: number | undefined;
  readonly snapshotCount: number | undefined;
  /** False if this JVM has only ever been the leader. */
  readonly wasLearner: boolean;
  readonly learners: ReplicaSample['learners'];
}

/** A sample, with what `trackReplica` needs to remember for the next one. */
export interface TrackedReplica {
  readonly sample: ReplicaSample;
  readonly reading: ReplicaReading;
  readonly hasCaughtUp: boolean;
}

/** Reads the state of a server's data. Returns undefined unless the server is part of a quorum. */
export async function readReplica(
  send: (command: 'srvr' | 'hash') => Promise<RequestResult>,
  pendingMntr: Promise<RequestResult | undefined>,
  clock: () => number,
): Promise<ReplicaReading | undefined> {
  const before = interpretSrvrResult(await send('srvr'));
  if (!before.serving || !isInQuorum(before.mode)) return undefined;
  const version = parseZooKeeperVersion(before.version ?? '');
  const hash = version && hasFeature(version, 'digestsInFiles') ? await send('hash') : undefined;
  const after = interpretSrvrResult(await send('srvr'));
  if (!after.serving || after.zxid === undefined) return undefined;
  const mntrResult = await pendingMntr;
  const mntr = parseMntr(mntrResult?.kind === 'answer' ? mntrResult.text : '');
  const readCount = (key: string) =>
    /^\d{1,15}$/.test(mntr.get(key) ?? '') ? Number(mntr.get(key)) : undefined;
  const follower = readCount('zk_synced_followers');
  // `srvr` reads the zxid and the znode count one after the other (StatCommand), so under writes they do not belong
  // together.
  const isUnchanged = before.zxid === after.zxid && before.nodeCount === after.nodeCount;
  return {
    atMs: clock(),
    isLeader: after.mode === 'leader',
    zxid: after.zxid,
    nodeCount: isUnchanged ? after.nodeCount : undefined,
    digests: parseDigests(hash?.kind === 'answer' ? hash.text : ''),
    dataBytes: isUnchanged ? readCount('zk_approximate_data_size') : undefined,
    uptimeMs: readCount('zk_uptime'),
    mismatchCount: readCount('zk_digest_mismatches_count'),
    snapshotCount: readCount('zk_cnt_snapshottime'),
    wasLearner:
      after.mode !== 'leader' ||
      readCount('zk_cnt_follower_sync_time') !== 0 ||
      readCount('zk_cnt_observer_sync_time') !== 0,
    learners:
      follower === undefined
        ? undefined
        : {
            follower,
            // ZooKeeper 3.4 counts its observers only as part of zk_followers.
            observer:
              readCount('zk_synced_observers') ?? Math.max(0, (readCount('zk_followers') ?? 0) - follower),
          },
  };
}

/** Parses the response to `hash` (DigestCommand). With digest.enabled=false every digest is 0, and is left out. */
function parseDigests(text: string): Digest[] {
  return [...text.matchAll(/^([0-9a-f]{1,16}): (-?[1-9]\d{0,18})\r?\n/gm)].map(([, zxid, digest = '']) => [
    `0x${zxid}`,
    digest,
  ]);
}

/**
 * Builds a sample from a reading and the previous result for the same server.
 *
 * A snapshot from the leader is fuzzy: it already contains some of the transactions that follow it. Until the learner
 * has applied those, it records wrong digests and counts mismatches, so neither is evidence of a difference.
 */
export function trackReplica(previous: TrackedReplica | undefined, reading: ReplicaReading): TrackedReplica {
  const { zxid, nodeCount, digests, dataBytes, mismatchCount, isLeader, learners } = reading;
  const isSameQuorum = previous !== undefined && isInSameQuorum(previous.reading, reading);
  const isSameTree = isSameQuorum || (previous !== undefined && continuesDigests(previous.reading, reading));
  // A learner takes a snapshot after every snapshot sync (Learner.syncWithLeader).
  const mayHaveSynced = reading.wasLearner && reading.snapshotCount !== 0;
  const keepsTrust = isSameTree && previous?.hasCaughtUp === true;
  const doubtfulUpTo = keepsTrust ? previous.sample.doubtfulUpTo : zxid;
  const hasCaughtUp =
    !mayHaveSynced ||
    keepsTrust ||
    isLeader ||
    (reading.uptimeMs === undefined ? isSameTree : reading.uptimeMs >= CATCH_UP_MS);
  // The `mntr` response may be cached, so its size belongs to this zxid only if the server has been idle for a while.
  const isIdle = previous === undefined || previous.reading.zxid === zxid;
  const hasNewMismatch = (mismatchCount ?? 0) > (previous?.reading.mismatchCount ?? 0);
  const sample: ReplicaSample = {
    zxid,
    nodeCount,
    digests: selectDigests(digests),
    doubtfulUpTo: mayHaveSynced ? doubtfulUpTo : undefined,
    checks: hasCaughtUp ? trackChecks(isSameQuorum ? previous : undefined, reading) : undefined,
    mismatchUpTo: hasNewMismatch && (!mayHaveSynced || keepsTrust) ? zxid : previous?.sample.mismatchUpTo,
    size:
      isIdle && dataBytes !== undefined && mismatchCount !== undefined
        ? { bytes: dataBytes, hasMismatch: !mayHaveSynced && mismatchCount > 0 }
        : undefined,
    learners,
  };
  return { sample, reading, hasCaughtUp };
}

/**
 * Checks whether a snapshot sync may have replaced the data since `previous`. Before 3.6, ZooKeeper does not show that.
 * `ownSnapshots` is how many snapshots are known to have another cause.
 */
export function mayBeReplaced(
  previous: TrackedReplica | undefined,
  { sample, reading }: TrackedReplica,
  ownSnapshots = 0,
): boolean {
  return (
    (reading.snapshotCount ?? 0) > (previous?.reading.snapshotCount ?? 0) + ownSnapshots &&
    sample.doubtfulUpTo !== undefined &&
    sample.doubtfulUpTo !== previous?.sample.doubtfulUpTo
  );
}

function isInSameQuorum(earlier: ReplicaReading, later: ReplicaReading): boolean {
  if (earlier.uptimeMs === undefined || later.uptimeMs === undefined) return false;
  const elapsedMs = later.atMs - earlier.atMs;
  return later.uptimeMs >= Math.max(earlier.uptimeMs, elapsedMs - UPTIME_TOLERANCE_MS);
}

/** A snapshot sync replaces the data tree, and with it the list of digests. */
function continuesDigests(earlier: ReplicaReading, later: ReplicaReading): boolean {
  const [lastZxid] = earlier.digests.at(-1) ?? [];
  return later.digests.some(([zxid]) => zxid === lastZxid);
}

/** Mismatches from before the current quorum do not count, because the leader of that time may have been wrong. */
function trackChecks(
  previous: TrackedReplica | undefined,
  { zxid, mismatchCount }: ReplicaReading,
): ReplicaSample['checks'] {
  if (mismatchCount === undefined) return undefined;
  if (previous?.sample.checks === undefined) return { from: zxid };
  const hasFailed = mismatchCount > (previous.reading.mismatchCount ?? mismatchCount);
  return hasFailed ? { ...previous.sample.checks, failedAt: zxid } : previous.sample.checks;
}

function selectDigests(digests: readonly Digest[]): Digest[] {
  const selected = new Set(
    DIGEST_STRIDES.flatMap((stride) =>
      digests.filter(([zxid]) => BigInt(zxid) % stride === 0n).slice(-DIGESTS_PER_STRIDE),
    ),
  );
  return digests.filter((digest) => selected.has(digest));
}
