/**
 * Decides how the data of a standalone server becomes that of an ensemble with dynamic membership. The member that has
 * it starts as the only voter, and the empty members then join as in any scale-up.
 *
 * It must first hear from every other voter, because users also copy one server's data to several volumes. Each of
 * those members would otherwise become an ensemble of its own.
 */
import { isInQuorum } from '../../zookeeper/four-letter/responses.ts';
import type { MemberStatus } from '../member-status.ts';
import { isPeerServing, type Peer } from '../peer.ts';
import type { VoterSet } from '../voter-sets.ts';

export interface GrowthInput {
  readonly myid: number;
  /** The voters in the settings. */
  readonly voters: VoterSet;
  /** Those voters, and any other members that were queried. */
  readonly peers: readonly Peer[];
}

/**
 * Decides how a member with the data of a standalone server starts.
 * - `alone`: as the only voter.
 * - `wait`: a voter that has not responded may have data too.
 * - `together`: like any member with data, because a peer has data or has chosen a server list. `decideBootstrap` then
 *   keeps the empty members from forming a quorum among themselves.
 */
export function decideGrowth({ myid, voters, peers }: GrowthInput): 'alone' | 'wait' | 'together' {
  const hasChosenList = ({ status }: Peer) => status !== undefined && !isUndecided(status);
  if (!voters.includes(myid) || peers.some((peer) => mayHaveData(peer) || hasChosenList(peer)))
    return 'together';
  const hasResponded = (id: number) => peers.some(({ member, status }) => member.id === id && status);
  return voters.every((id) => id === myid || hasResponded(id)) ? 'alone' : 'wait';
}

/** Checks whether a peer has data or once had it, or runs a server without reporting on its volume. */
export function mayHaveData(peer: Peer): boolean {
  const { status } = peer;
  if (status === undefined) return isPeerServing(peer) || peer.isElecting === true;
  return status.volume === 'data' || status.known.length > 0 || status.restored !== undefined;
}

/** Checks whether an empty member must wait with its choice of a server list, because a peer may start as the only voter. */
export function awaitsSingleServer(peers: readonly Peer[]): boolean {
  return peers.some(mayStartAlone) && !peers.some(({ mode }) => isInQuorum(mode));
}

function mayStartAlone({ status }: Peer): boolean {
  if (status === undefined || status.committed) return false;
  return status.changes === 'now'
    ? status.volume === 'data' && status.voters.length === 1
    : status.hasStandaloneData === true && isUndecided(status);
}

/** A member publishes a configuration, or `changes: now`, as soon as it has chosen its server list. */
function isUndecided({ changes, committed }: MemberStatus): boolean {
  return changes === 'later' && !committed;
}
