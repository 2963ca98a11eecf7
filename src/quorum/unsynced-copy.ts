/** A member that has not synced with a serving quorum can have writes that the quorum has discarded. */
import { getLastCommitted } from '../storage/timeline.ts';
import { isInQuorum } from '../zookeeper/four-letter/responses.ts';
import { epochOfZxid, isEpochStart, parseZxid } from '../zookeeper/zxid.ts';
import { findConflict, type JoinInput } from './join.ts';
import { getLeaderEpoch, type Peer } from './peer.ts';

/**
 * Returns a member of the serving quorum, if there is one and it is not known to have the transaction with which this
 * member's data ends. A member whose data conflicts with the others' never syncs, and may have the only copy of it, so
 * no quorum counts then.
 */
export function findServerThatMayLack(lastZxid: bigint, input: JoinInput): Peer | undefined {
  const serving = input.peers.filter(({ mode }) => isInQuorum(mode));
  const server = serving.find(({ mode }) => mode === 'leader') ?? serving[0];
  if (server === undefined || input.timeline?.hasConflict || findConflict(input) !== undefined)
    return undefined;
  const epoch = epochOfZxid(lastZxid);
  const keptZxids = [
    ...(server.status?.timeline?.epochs ?? []).map(({ parent }) => parseZxid(parent)),
    // A follower's zxid can still be of the previous epoch, so it vouches only for what precedes it.
    BigInt(server.report?.zookeeper?.zxid ?? 0),
  ];
  const isKept =
    isEpochStart(lastZxid) ||
    lastZxid <= getLastCommitted(input.timeline) ||
    epoch === getLeaderEpoch(server) ||
    keptZxids.some((zxid) => epochOfZxid(zxid) === epoch && lastZxid <= zxid);
  return isKept ? undefined : server;
}
