/** The ways in which the samples of two members can show that their data is the same, or is not. */

import type { ReplicaSample } from '../../quorum/replica-sample.ts';
import type { DataMark } from '../../storage/data-mark.ts';
import { pluralize } from '../../util/units.ts';
import { isEpochStart } from '../../zookeeper/zxid.ts';

/** A serving member and its sample. */
export interface Replica {
  /** Identifies the member from one round of queries to the next. */
  readonly key: number;
  readonly votes: boolean;
  readonly mode: string | undefined;
  readonly version: string | undefined;
  readonly sample: ReplicaSample;
  /** Set if an earlier comparison has confirmed that the member's data differs from the majority's. */
  readonly mark?: DataMark | undefined;
}

/** `doubtful` is a mismatch that healthy members can show too. It is a reason to look again, and nothing more. */
export type Evidence =
  { readonly result: 'same' | 'doubtful' } | { readonly result: 'different'; readonly detail: string };

type Comparison = (own: Replica, other: Replica, all: readonly Replica[]) => Evidence | undefined;

/** Each comparison returns undefined if it says nothing about the two members. */
export const COMPARISONS = {
  'znode-count': compareNodeCounts,
  digest: compareDigests,
  transactions: compareChecks,
  'data-size': compareSizes,
} as const satisfies Record<string, Comparison>;

export type Basis = keyof typeof COMPARISONS;

function compareNodeCounts(own: Replica, other: Replica, all: readonly Replica[]): Evidence | undefined {
  const [count, otherCount] = [own.sample.nodeCount, other.sample.nodeCount];
  if (count === undefined || otherCount === undefined || !areAtSameZxid(own, other, all)) return undefined;
  // ZooKeeper 3.4 has the znode /zookeeper/config only if it has loaded a snapshot from a later version.
  const isMixed = new Set(all.map(({ version }) => version?.startsWith('3.4.') === true)).size > 1;
  if (Math.abs(count - otherCount) <= (isMixed ? 1 : 0)) return { result: 'same' };
  const detail = `${pluralize(count, 'znode')} against ${otherCount} at zxid ${own.sample.zxid}`;
  return { result: 'different', detail };
}

/** Compares the newest digests for the same zxid. Two members never record the same wrong digest. */
function compareDigests(own: Replica, other: Replica, all: readonly Replica[]): Evidence | undefined {
  const zxid = findNewestCommonZxid(own, other);
  if (zxid === undefined) return undefined;
  if (getDigest(own, zxid) === getDigest(other, zxid)) return { result: 'same' };
  const isReliable = (replica: Replica) =>
    BigInt(zxid) > BigInt(replica.sample.doubtfulUpTo ?? 0) ||
    all.some((third) => third !== replica && getDigest(third, zxid) === getDigest(replica, zxid));
  return isReliable(own) && isReliable(other)
    ? { result: 'different', detail: `another digest at zxid ${zxid}` }
    : { result: 'doubtful' };
}

/**
 * Uses ZooKeeper's own check of each transaction (DataTree.compareDigest), which shows a difference at the next write
 * rather than at the next 128th. If the check fails on the leader too, the digest in the transaction was wrong.
 */
function compareChecks(own: Replica, other: Replica, all: readonly Replica[]): Evidence | undefined {
  const leader = findOnlyLeader(all);
  const failures = all.flatMap(({ sample }) => sample.checks?.failedAt ?? []);
  const hasPassed = ({ sample: { checks, zxid } }: Replica, failedAt: string) =>
    checks !== undefined &&
    checks.failedAt === undefined &&
    BigInt(checks.from) < BigInt(failedAt) &&
    BigInt(checks.from) < BigInt(zxid);
  const failedAt = own.sample.checks?.failedAt ?? other.sample.checks?.failedAt;
  if (failedAt === undefined)
    return failures.some((zxid) => hasPassed(own, zxid) && hasPassed(other, zxid))
      ? { result: 'same' }
      : undefined;
  if (leader === undefined || !hasPassed(leader, failedAt) || haveSameDigestSince(own, other, failedAt))
    return undefined;
  return hasPassed(own, failedAt) || hasPassed(other, failedAt)
    ? { result: 'different', detail: `a digest mismatch up to zxid ${failedAt}` }
    : undefined;
}

/**
 * The size differs between healthy members too: it includes each member's own server list, and counts the data of the
 * root znode twice once a snapshot has been loaded (DataTree.approximateDataSize). It therefore only confirms a
 * mismatch that ZooKeeper found while it loaded or synced its data.
 */
function compareSizes(own: Replica, other: Replica, all: readonly Replica[]): Evidence | undefined {
  const [size, otherSize] = [own.sample.size, other.sample.size];
  if (size === undefined || otherSize === undefined || !areAtSameZxid(own, other, all)) return undefined;
  const hasMismatch = size.hasMismatch || otherSize.hasMismatch;
  // A wrong value can have the right size, and its member must not help to outvote a healthy one.
  if (size.bytes === otherSize.bytes) return hasMismatch ? undefined : { result: 'same' };
  if (!hasMismatch || haveSameDigestSince(own, other, '0')) return undefined;
  const detail = `${size.bytes} bytes against ${otherSize.bytes} at zxid ${own.sample.zxid}`;
  return { result: 'different', detail };
}

/** Checks whether either member has counted a digest mismatch that their newest common digest does not cover. */
export function hasUncoveredMismatch(own: Replica, other: Replica): boolean {
  return [own, other].some(
    ({ sample: { mismatchUpTo } }) =>
      mismatchUpTo !== undefined && !haveSameDigestSince(own, other, mismatchUpTo),
  );
}

/** Checks whether a member has the same data as a marked one, in a respect that would show what it was marked for. */
export function matchesMarkedData(own: Replica, marked: Replica, all: readonly Replica[]): boolean {
  const { mark } = marked;
  if (mark === undefined) return false;
  const isCountDecisive = mark.basis === 'znode-count' && findNewestCommonZxid(own, marked) === undefined;
  return isCountDecisive
    ? compareNodeCounts(own, marked, all)?.result === 'same'
    : haveSameDigestSince(own, marked, mark.zxid);
}

function areAtSameZxid(own: Replica, other: Replica, all: readonly Replica[]): boolean {
  return getEffectiveZxid(own, all) === getEffectiveZxid(other, all);
}

/**
 * Until the first write after an election, the leader reports the start of its epoch, whereas a learner with the same
 * data may report the last transaction (Leader.startZkServer). A learner that still follows the previous leader does
 * too, so the two count as equal only if the leader has all the learners.
 */
function getEffectiveZxid({ mode, sample }: Replica, all: readonly Replica[]): bigint {
  const zxid = BigInt(sample.zxid);
  const leader = findOnlyLeader(all)?.sample;
  if (leader?.learners === undefined || (mode !== 'follower' && mode !== 'observer')) return zxid;
  const leaderZxid = BigInt(leader.zxid);
  const followsLeader = all.filter((replica) => replica.mode === mode).length <= leader.learners[mode];
  return followsLeader && isEpochStart(leaderZxid) && zxid < leaderZxid ? leaderZxid : zxid;
}

function findOnlyLeader(all: readonly Replica[]): Replica | undefined {
  const leaders = all.filter(({ mode }) => mode === 'leader');
  return leaders.length === 1 ? leaders[0] : undefined;
}

function getDigest({ sample }: Replica, zxid: string): string | undefined {
  return sample.digests.find(([candidate]) => candidate === zxid)?.[1];
}

function findNewestCommonZxid(own: Replica, other: Replica): string | undefined {
  return own.sample.digests.findLast(([zxid]) => getDigest(other, zxid) !== undefined)?.[0];
}

function haveSameDigestSince(own: Replica, other: Replica, sinceZxid: string): boolean {
  const zxid = findNewestCommonZxid(own, other);
  return (
    zxid !== undefined && BigInt(zxid) >= BigInt(sinceZxid) && getDigest(own, zxid) === getDigest(other, zxid)
  );
}
