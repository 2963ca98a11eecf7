/** Decides whether `restore --join`, which gives up the data of the local member, could lose acknowledged writes. */
import { quorumSize } from '../config/ensemble/member.ts';
import { getReportedId, isAboutToStop, type Status } from '../quorum/status-schema.ts';
import { type HeldData, isSameData } from '../storage/held-data.ts';
import { isInQuorum } from '../zookeeper/four-letter/responses.ts';

export interface JoiningMember {
  readonly id: number;
  readonly voters: readonly number[];
  readonly data: HeldData & { readonly epoch: number };
}

/** Checks whether the local member could get data from this peer, or from its leader. An observer never becomes the leader. */
export function isSource(peer: Status, { voters }: JoiningMember): boolean {
  if (isServing(peer)) return true;
  const { waiting } = peer.entrypoint;
  // A peer that has just restored an archive is a voter, even if the local configuration still lists it as an observer.
  if (waiting?.data?.unservedSince !== undefined) return true;
  const id = getReportedId(peer);
  if (id !== undefined && !voters.includes(id)) return false;
  // A member on hold that cannot tell is assumed to have data.
  if (waiting?.kind === 'held') return waiting.hasData !== false;
  return peer.zookeeper?.mode !== undefined || peer.member?.volume === 'data';
}

/**
 * Checks whether the local member has restored an archive that it has never served, and the others have gone on without
 * it: they serve, or they have a later restore.
 */
export function isRestoreOvertaken({ data }: JoiningMember, peers: readonly Status[]): boolean {
  return (
    data.unservedSince !== undefined &&
    peers.some((peer) => isServing(peer) || (describeData(peer)?.restored ?? 0) > data.restored)
  );
}

/**
 * `peers` are the reports that pass `isSource`. The operator may join a peer that serves, or that
 * has different data, such as a restored archive. Any other peer is a replica that may lack the latest local writes.
 */
export function mayLoseWrites(local: JoiningMember, peers: readonly Status[]): boolean {
  if (peers.some((peer) => isServing(peer) || !isSameData(describeData(peer), local.data))) return false;
  // If the ensemble is being stopped for a restore, that restore must come first.
  if (peers.every((peer) => peer.entrypoint.waiting?.kind === 'held' || isAboutToStop(peer))) return true;
  if (!local.voters.includes(local.id)) return false;
  // Each write is on a quorum, so one of these peers has it unless the remaining voters form a quorum by themselves.
  const remainingVoters = local.voters.filter((id) => !peers.some((peer) => getReportedId(peer) === id));
  return remainingVoters.length >= quorumSize(local.voters.length);
}

function isServing(peer: Status): boolean {
  const mode = peer.zookeeper?.mode;
  return (isInQuorum(mode) || mode === 'standalone') && !isAboutToStop(peer);
}

/** Returns undefined for a member that does not describe its data. */
function describeData({ entrypoint, member }: Status): HeldData | undefined {
  if (entrypoint.waiting?.kind === 'held') return entrypoint.waiting.data;
  if (member === undefined) return undefined;
  const { restored = 0, history, isHistoryConfirmed, timeline } = member;
  return { restored, history: history?.id, isHistoryConfirmed, timeline, isDifferent: false };
}
