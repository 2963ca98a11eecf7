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

/**
 * `peers` are the reports of the other members that have data. A peer that serves, or that has other data, is what
 * the operator wants to join. Mere replicas of the local data may lack its latest writes.
 */
export function mayLoseWrites(local: JoiningMember, peers: readonly Status[]): boolean {
  if (peers.some((peer) => isServing(peer) || !isSameData(describeData(peer), local.data))) return false;
  // If the ensemble is being stopped for a restore, that restore must come first.
  if (peers.every((peer) => peer.entrypoint.waiting?.kind === 'held' || isAboutToStop(peer))) return true;
  if (!local.voters.includes(local.id)) return false;
  // A write is on a quorum of the voters, so one of these peers has it unless all the rest are a quorum.
  const rest = local.voters.filter((id) => !peers.some((peer) => getReportedId(peer) === id));
  return rest.length >= quorumSize(local.voters.length);
}

function isServing(peer: Status): boolean {
  const mode = peer.zookeeper?.mode;
  return (isInQuorum(mode) || mode === 'standalone') && !isAboutToStop(peer);
}

/** Returns undefined for an earlier version that does not describe its data. */
function describeData({ entrypoint, member }: Status): HeldData | undefined {
  if (entrypoint.waiting?.kind === 'held') return entrypoint.waiting.data;
  if (member === undefined) return undefined;
  const { restored = 0, history, isHistoryConfirmed, timeline } = member;
  return { restored, history: history?.id, isHistoryConfirmed, timeline, isDifferent: false };
}
