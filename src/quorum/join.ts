/**
 * The rule that decides whether a member with data may join: do the others continue its data? ZooKeeper itself compares
 * only zxids, and would truncate, overwrite or mix the data. The startup, each election and a running server that has no
 * quorum all apply this rule.
 */

import { quorumSize } from '../config/ensemble/member.ts';
import { CONFLICT_KINDS, type ConflictKind, compareCopies } from '../storage/data-copy.ts';
import type { History } from '../storage/history.ts';
import type { Timeline } from '../storage/timeline.ts';
import { isInQuorum, isVotingMode } from '../zookeeper/four-letter/responses.ts';
import { type HistoryInput, isHeldByMajority, listVotersWithData, reportsData } from './history.ts';
import { getLeaderEpoch, type Peer } from './peer.ts';

export interface JoinInput extends HistoryInput {
  readonly host: string;
  /** The epoch on this member's volume. */
  readonly epoch: number;
  readonly timeline: Timeline | undefined;
  /**
   * When the member last joined a quorum. It is set only if a version that knew no identities wrote the state file. Such
   * data cannot belong to a history that began empty at a later time.
   */
  readonly lastJoinedMs?: number | undefined;
}

export interface Conflict {
  readonly kind: ConflictKind;
  /** The voters whose data conflicts with this member's. The first one has `kind`. */
  readonly peers: readonly Peer[];
}

/** Finds the voters whose data cannot be joined with this member's. */
export function findConflict(input: JoinInput): Conflict | undefined {
  const voters = input.peers.filter(({ member }) => input.voters.includes(member.id));
  const kinds = voters.map((peer) => compareData(peer, input));
  const kind = CONFLICT_KINDS.find((it) => kinds.includes(it));
  if (kind === undefined) return undefined;
  const first = voters.filter((_, index) => kinds[index] === kind);
  const others = voters.filter((_, index) => kinds[index] !== undefined && kinds[index] !== kind);
  return { kind, peers: [...first, ...others] };
}

/** Returns how the data of a peer conflicts with this member's, if it does. */
export function compareData(peer: Peer, input: JoinInput): ConflictKind | undefined {
  const status = reportsData(peer) ? peer.status : undefined;
  // A provisional identity may still be replaced, so it proves nothing.
  const isSettled = status?.history && (status.isHistoryConfirmed || isEstablished(status.history, input));
  const history = isSettled ? status.history : undefined;
  if (history && predatesHistory(input, history)) return 'history';
  const { conflict } = compareCopies(
    { history: input.own.isHistoryConfirmed ? input.own.history : undefined, timeline: input.timeline },
    { history, timeline: status?.timeline },
  );
  if (conflict === 'history') return conflict;
  return isVotingMode(peer.mode) && isServingOlderEpoch(input) ? 'peer-rolled-back' : conflict;
}

function predatesHistory(
  { own, lastJoinedMs = Number.POSITIVE_INFINITY }: JoinInput,
  history: History,
): boolean {
  return !own.isHistoryConfirmed && history.origin === 'empty' && lastJoinedMs < Date.parse(history.since);
}

/** Checks whether a leader and a majority hold an identity. They are then about to confirm it. */
function isEstablished(history: History, input: JoinInput): boolean {
  return (
    input.peers.some(({ mode, status }) => mode === 'leader' && status?.history?.id === history.id) &&
    isHeldByMajority(history, { ...input, own: {} })
  );
}

/**
 * Checks whether a quorum serves in an older epoch than this member's, which shows a rollback even without timelines.
 * Its leader would reject this member forever (Learner.registerWithLeader), and the next election would undo its writes.
 */
function isServingOlderEpoch({ peers, voters, epoch }: JoinInput): boolean {
  return (
    peers.some((peer) => (getLeaderEpoch(peer) ?? epoch) < epoch) &&
    peers.filter(({ mode }) => isVotingMode(mode)).length >= quorumSize(voters.length)
  );
}

/**
 * Checks whether a member must not start because of a conflict. It may start if its own data has a majority and no
 * server with the other data could win the election. The members with the other data then wait instead.
 */
export function mustWaitToStart(input: JoinInput, { peers }: Conflict): boolean {
  const { own, voters, myid, host } = input;
  if (peers.length >= quorumSize(voters.length)) return true;
  // A host with another server list takes no part in this one's elections. See second-quorum.ts for that case.
  const rivals = peers.filter(({ status }) => status?.servers.some((it) => it.includes(`=${host}:`)) ?? true);
  if (rivals.some(({ mode }) => mode === 'leader')) return true;
  // A restore stops and switches the members itself, and its epoch wins against any member that was left out.
  const { history } = own;
  const isReplaced = ({ status }: Peer) =>
    compareCopies({ history: status?.history }, { history }).isReplaced;
  if (history && peers.every(isReplaced)) return false;
  const allies = listVotersWithData(input).filter(
    (peer) => !peers.includes(peer) && peer.status?.history?.id === history?.id,
  );
  if (allies.length + Number(voters.includes(myid)) < quorumSize(voters.length)) return true;
  return !allies.some(({ mode }) => mode === 'leader') && rivals.some(({ status }) => !status?.waiting);
}

/** Checks whether a member that remembers a conflict hears too few voters to know that it is over. */
export function isConflictUnsettled({ timeline, peers, voters, myid }: JoinInput): boolean {
  const isHeard = (id: number) =>
    id === myid || peers.some(({ member, status }) => status && member.id === id);
  return timeline?.hasConflict === true && voters.filter(isHeard).length < quorumSize(voters.length);
}

/**
 * Decides what becomes of a running server that has a conflict. `mode` is its role if it is in a quorum.
 * - `stop`: it restarts, and the startup waits for the operator.
 * - `resync`: a restore has left it out, so its data is moved to the quarantine directory.
 *
 * Both need the word of a majority of the voters, and never that of a single peer.
 */
export function decideOnRunningServer(
  input: JoinInput,
  { peers }: Conflict,
  mode: string | undefined,
): 'keep' | 'stop' | 'resync' {
  const requiredCount = Math.max(2, quorumSize(input.voters.length));
  const hasOtherLeader = peers.some((peer) => peer.mode === 'leader');
  const isInOwnQuorum = mode === 'leader' || (mode !== undefined && !hasOtherLeader);
  if (isInOwnQuorum || peers.length < requiredCount) return 'keep';
  const restored = peers.filter(
    ({ status }) => compareCopies({ epoch: input.epoch }, { history: status?.history }).isReplaced,
  );
  // Until the restored members serve, the restore command may still come to switch this member.
  if (restored.length > 0)
    return restored.filter((peer) => isInQuorum(peer.mode)).length >= requiredCount ? 'resync' : 'keep';
  // The others wait for this member's restored data. If it stopped, they would start with their older data.
  const waitsForRestore = ({ status }: Peer) =>
    status?.waiting === true && (status.restored ?? 0) < input.epoch;
  return input.own.history?.origin === 'restore' && peers.every(waitsForRestore) ? 'keep' : 'stop';
}
