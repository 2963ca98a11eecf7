/** A member that has not synced with a serving quorum can have writes that the quorum has discarded. */
import { getLastCommitted } from '../storage/timeline.ts';
import { epochOfZxid, isEpochStart, parseZxid } from '../zookeeper/zxid.ts';
import { findConflict, type JoinInput } from './join.ts';
import { getLeaderEpoch, type Peer } from './peer.ts';

/**
 * Returns the leader, if there is one, that is not known to have the transaction with which this member's data ends. A
 * member whose data conflicts with the others' never syncs, and may have the only copy of it, so no leader counts then.
 */
export function findLeaderThatMayLack(lastZxid: bigint, input: JoinInput): Peer | undefined {
  const leader = input.peers.find(({ mode }) => mode === 'leader');
  if (leader === undefined || input.timeline?.hasConflict || findConflict(input) !== undefined)
    return undefined;
  const epoch = epochOfZxid(lastZxid);
  const epochEnds = (leader.status?.timeline?.epochs ?? []).map(({ parent }) => parseZxid(parent));
  const isKept =
    isEpochStart(lastZxid) ||
    lastZxid <= getLastCommitted(input.timeline) ||
    epoch === getLeaderEpoch(leader) ||
    epochEnds.some((end) => epochOfZxid(end) === epoch && lastZxid <= end);
  return isKept ? undefined : leader;
}
