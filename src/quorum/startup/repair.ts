import type { FindingCode } from '../../findings/catalog.ts';
import type { Finding } from '../../findings/finding.ts';
import { mayNeverHaveHadSnapshot } from '../../storage/snapshot-findings.ts';
import type { StateFileData } from '../../storage/state-file.ts';
import { formatTimeSpan } from '../../util/units.ts';
import { countQuorum, formatQuorum, type QuorumPeer } from '../count-quorum.ts';
import type { MemberStatus } from '../member-status.ts';
import { getLeaderEpoch, type Peer } from '../peer.ts';
import { sameVoters } from '../voter-sets.ts';

/**
 * The error codes that report corrupt data, which a sync from the leader can replace. The list excludes
 * errors about intact data that this server cannot read, for example because jute.maxbuffer is too small.
 */
export const CORRUPTION_CODES: readonly FindingCode[] = [
  'ZK-VOLUME-004',
  'ZK-VOLUME-005',
  'ZK-VOLUME-007',
  'ZK-VOLUME-010',
  'ZK-VOLUME-051',
  'ZK-VOLUME-054',
];

/**
 * Checks whether an error from the volume checks reports corruption that a sync from the other members would
 * fix.
 */
export function isRepairableCorruption(
  { code, severity }: Finding,
  stateFile: Pick<StateFileData, 'zookeeper'> | undefined,
) {
  if (code === 'ZK-VOLUME-004' && mayNeverHaveHadSnapshot(stateFile?.zookeeper)) return false;
  return severity === 'error' && CORRUPTION_CODES.includes(code);
}

export interface RepairInput {
  readonly self: Pick<MemberStatus, 'id' | 'voters'>;
  /**
   * The newest epoch on this volume. The leader's epoch must be at least as high, so that the repair does not
   * replace newer data with older data.
   */
  readonly epoch: number;
  /** True if the state file shows that the volume belongs to this member and this ensemble. */
  readonly isOwnVolume: boolean;
  readonly peers: readonly Peer[];
  /** The time since the last repair of this volume, or undefined if it was never repaired. */
  readonly msSinceLastRepair: number | undefined;
}

/**
 * Whether to repair the data now. After `wait`, the supervisor queries the peers again. After `never`, it
 * refuses to start, as if ZK_REPAIR were off. `reason` explains the decision in the log.
 */
export type RepairDecision =
  | { readonly kind: 'repair' }
  | { readonly kind: 'wait'; readonly reason: string; readonly hasQuorum: boolean }
  | { readonly kind: 'never'; readonly reason: string };

/**
 * The minimum time between two automatic repairs. If the data is corrupt again sooner, the disk is probably
 * failing.
 */
const MIN_REPAIR_INTERVAL_MS = 60 * 60 * 1_000;

/**
 * Decides whether this member may move its corrupt data aside and sync from the leader. The repair must never
 * discard the last copy of an acknowledged write, so all of these must hold:
 * - The other voters have a quorum without this member.
 * - They list this member as a voter.
 * - Their leader's epoch is not older than this member's epoch.
 *
 * The other voters then have every acknowledged write, because in Zab the leader of a later epoch has the
 * history of a quorum. Only one member is repaired at a time, the lowest id first.
 */
export function decideRepair({
  self,
  epoch,
  isOwnVolume,
  peers,
  msSinceLastRepair,
}: RepairInput): RepairDecision {
  if (!isOwnVolume)
    return { kind: 'never', reason: 'the state file does not show that the volume belongs to this member' };
  if (!self.voters.includes(self.id)) return { kind: 'never', reason: 'this member is not a voter' };
  if (msSinceLastRepair !== undefined && msSinceLastRepair < MIN_REPAIR_INTERVAL_MS) {
    const timeSinceRepair = formatTimeSpan(msSinceLastRepair);
    return {
      kind: 'never',
      reason: `the data was repaired ${timeSinceRepair} ago and is corrupt again, so the disk may be failing`,
    };
  }
  const otherVoters = peers.filter(({ member }) => self.voters.includes(member.id) && member.id !== self.id);
  // Treat a server without zk-entrypoint as not serving. Such a server does not report its server list, so
  // there is no evidence that it has this member's writes.
  const verifiableVoters = otherVoters.map(
    (peer): Peer => (peer.status === undefined ? { ...peer, mode: undefined } : peer),
  );
  const corruptSelf: QuorumPeer = {
    member: { id: self.id, host: 'this member' },
    noStatusReason: 'has corrupt data',
  };
  const quorum = countQuorum(self.voters, [corruptSelf, ...verifiableVoters]);
  const servingVoters = otherVoters.filter(({ member }) => quorum.available.includes(member.id));
  const hasQuorum = quorum.margin >= 0;
  const waitBecause = (reason: string): RepairDecision => ({ kind: 'wait', reason, hasQuorum });
  if (!hasQuorum) return waitBecause(formatQuorum(quorum, ', '));
  const peerWithDifferentVoters = servingVoters.find(
    ({ status }) => !status?.known.includes(self.id) || !sameVoters(status.voters, self.voters),
  );
  if (peerWithDifferentVoters !== undefined)
    return waitBecause(`${peerWithDifferentVoters.member.host} is serving with a different set of voters`);
  const leaderProblem = explainUnfitLeader(servingVoters, epoch);
  if (leaderProblem !== undefined) return waitBecause(leaderProblem);
  // Wait for every voter that is not serving, because it may be in the middle of its own repair. The
  // exception is a voter with a higher id that is waiting for its turn to be repaired.
  const repairsAfterThisMember = (peer: Peer) =>
    peer.report?.entrypoint.waiting?.kind === 'repair' && peer.member.id > self.id;
  const blockingPeer = otherVoters.find(
    (peer) => !servingVoters.includes(peer) && !repairsAfterThisMember(peer),
  );
  return blockingPeer === undefined
    ? { kind: 'repair' }
    : waitBecause(
        `${blockingPeer.member.host} is not serving, and only one member is repaired at a time, the lowest id first`,
      );
}

/**
 * Explains why the leader among the serving voters may lack writes of a member whose newest epoch is `epoch`. Returns
 * undefined if it has them all.
 */
export function explainUnfitLeader(servingVoters: readonly Peer[], epoch: number): string | undefined {
  const leaders = servingVoters.filter(({ mode }) => mode === 'leader');
  const [leader] = leaders;
  if (leader === undefined || leaders.length > 1)
    return `${leaders.length} of the other members report that they are the leader`;
  return (getLeaderEpoch(leader) ?? -1) < epoch
    ? `${leader.member.host} is the leader of an epoch older than this member's epoch ${epoch}`
    : undefined;
}
