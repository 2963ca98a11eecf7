/**
 * The rules by which the members agree on the identity of their history.
 *
 * A member holds an identity provisionally until it sees that a majority of the voters holds it, or that a serving
 * member has seen this. Only then is the identity confirmed, and it never changes again. A provisional identity can be
 * replaced and is no reason for its holder to wait, so a crash during the agreement is harmless.
 */

import { quorumSize } from '../config/ensemble/member.ts';
import type { History } from '../storage/history.ts';
import { isInQuorum } from '../zookeeper/four-letter/responses.ts';
import type { MemberStatus } from './member-status.ts';
import type { Peer } from './peer.ts';

/** The identity that a volume records. `isHistoryConfirmed` is undefined if only earlier versions have written it. */
export type HistoryRecord = Pick<MemberStatus, 'history' | 'isHistoryConfirmed'>;

export interface HistoryInput {
  readonly myid: number;
  readonly voters: readonly number[];
  readonly own: HistoryRecord;
  /** The responses of the peers, filtered with `verifyPeerIdentity`. */
  readonly peers: readonly Peer[];
}

/** Creates an identity whose id is derived from `seed`, so that members with the same seed get the same id. */
export type HistoryFactory = (origin: History['origin'], seed?: string) => History;

const NO_HISTORY: HistoryRecord = { history: undefined, isHistoryConfirmed: false };

/**
 * Returns the record with which a member starts that has no data. If the member votes, and no member with data takes
 * part in the election, its empty database may become a new history.
 */
export function recordEmptyStart(
  { own, peers }: HistoryInput,
  { isBootstrapping, instance }: { readonly isBootstrapping: boolean; readonly instance: string },
  createHistory: HistoryFactory,
): HistoryRecord {
  const hasRunningPeerWithData = peers.some(
    ({ status, mode, isElecting }) => status?.volume === 'data' && (isElecting || mode !== undefined),
  );
  if (!isBootstrapping || hasRunningPeerWithData) return NO_HISTORY;
  const emptyPeers = peers.flatMap(({ status }) => (status?.volume === 'empty' ? [status] : []));
  // Members that bootstrap together must propose the same identity. A later one copies it from an earlier one, and
  // those that start at the same moment derive it from the same random ids.
  const proposal = [...emptyPeers, own].find(isProposal)?.history;
  const seed = [instance, ...emptyPeers.map((status) => status.instance)].toSorted().join();
  return { history: proposal ?? createHistory('empty', seed), isHistoryConfirmed: false };
}

/** Checks whether the record has the provisional identity of a bootstrap. */
export function isProposal({ history, isHistoryConfirmed }: HistoryRecord): boolean {
  return history?.origin === 'empty' && isHistoryConfirmed !== true;
}

/** Returns the record that a member should have while it serves in a quorum. */
export function agreeOnHistory(
  input: HistoryInput,
  isLeader: boolean,
  createHistory: HistoryFactory,
): HistoryRecord {
  const { own, voters, myid } = input;
  if (own.isHistoryConfirmed) return own;
  const servingPeers = input.peers.filter(
    ({ mode, status }) => isInQuorum(mode) && status?.volume === 'data',
  );
  const reports = servingPeers.flatMap(({ status }) => status ?? []);
  const leader = isLeader ? undefined : servingPeers.find(({ mode }) => mode === 'leader')?.status;
  // Do not count a peer that still reports an empty volume. It may have synced older data, and will then drop its proposal.
  const peersWithData = input.peers.filter(({ status }) => status?.volume === 'data');
  const hasMajority = (history: History) => isHeldByMajority(history, { ...input, peers: peersWithData });
  const confirmed =
    (leader?.isHistoryConfirmed ? leader.history : undefined) ??
    [...reports, own].find(({ history }) => history && hasMajority(history))?.history ??
    reports.find(({ isHistoryConfirmed }) => isHistoryConfirmed)?.history;
  if (confirmed !== undefined) return { history: confirmed, isHistoryConfirmed: true };
  if (leader?.history !== undefined) return { history: leader.history, isHistoryConfirmed: false };
  // The leader did not bootstrap with this member, so this member has received older data instead of beginning a history.
  if (leader !== undefined && isProposal(own)) return NO_HISTORY;
  if (!isLeader || own.history !== undefined) return own;
  const inherited = reports.find((report) => report.history && !isProposal(report))?.history;
  if (inherited !== undefined) return { history: inherited, isHistoryConfirmed: false };
  // Create an identity for existing data only if every voter reports that it has none. A voter that is down may have
  // a confirmed one on its volume.
  const hasNone = (id: number) =>
    id === myid || reports.some((it) => it.id === id && it.isHistoryConfirmed === false && !it.history);
  return voters.every(hasNone) ? { history: createHistory('existing'), isHistoryConfirmed: false } : own;
}

/** A server in a quorum has data, although its supervisor may report an empty volume for up to a second longer. */
export function reportsData({ status, mode }: Peer): boolean {
  return status?.volume === 'data' || (status !== undefined && isInQuorum(mode));
}

export function listVotersWithData({ peers, voters }: HistoryInput): Peer[] {
  return peers.filter((peer) => voters.includes(peer.member.id) && reportsData(peer));
}

export function isHeldByMajority({ id }: History, input: HistoryInput): boolean {
  const { own, myid, voters } = input;
  const peerCount = listVotersWithData(input).filter(({ status }) => status?.history?.id === id).length;
  const ownCount = voters.includes(myid) && own.history?.id === id ? 1 : 0;
  return peerCount + ownCount >= quorumSize(voters.length);
}
