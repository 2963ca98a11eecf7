/** Decides how a `restore` command in one member fits in with those in the other members. */
import { listVotingMembers, type Member, quorumSize } from '../config/ensemble/member.ts';
import type { HeldData } from '../storage/held-data.ts';
import { deriveRestoredHistoryId } from '../storage/history.ts';
import { getMemberPodName } from './restore-plan.ts';
import { chooseRestoreEpoch } from './restore-requirements.ts';

export interface HeldPeer extends HeldData {
  readonly pod: string;
}

const JOIN = 'zk-entrypoint restore --join';
const RELEASE = 'zk-entrypoint release in each member';
/** After this time, the restored data may have served on members that are now down, so its epoch is not used again. */
const MAX_RESTORE_AGE_MS = 3_600_000;

/**
 * Members that restore the same data must start it in the same epoch, or they form no quorum. Different data must get a
 * higher epoch, because ZooKeeper assumes that equal zxids mean equal data.
 */
export function chooseEpochWithPeers(
  archiveId: string,
  highestKnownEpoch: number,
  peers: readonly HeldData[],
  nowMs: number,
): number {
  const epoch = Math.max(highestKnownEpoch, ...peers.map(({ restored }) => restored));
  const isSameRestore = ({ history, unservedSince }: HeldData) =>
    history === deriveRestoredHistoryId(archiveId, epoch) &&
    unservedSince !== undefined &&
    nowMs - Date.parse(unservedSince) < MAX_RESTORE_AGE_MS;
  const latest = peers.filter(({ restored }) => restored === epoch);
  return latest.length > 0 && latest.every(isSameRestore) ? epoch : chooseRestoreEpoch(epoch, nowMs);
}

/** Warns of peers with an unfinished restore that does not match the one that this member has just made. */
export function describeOtherRestores(
  archiveId: string,
  epoch: number,
  peers: readonly HeldPeer[],
): string[] {
  const ownHistory = deriveRestoredHistoryId(archiveId, epoch);
  return peers.flatMap(({ pod, history, restored, unservedSince }) => {
    if (unservedSince === undefined || history === ownHistory) return [];
    return restored < epoch
      ? `warning: ${pod} has an earlier restore that does not match this one; restore this archive there too`
      : `warning: ${pod} was restored at the same time, and does not match this member; run this command again`;
  });
}

/** Tells the operator how to continue after one member has restored an archive. `without` names the excluded members. */
export function describeRemainingSteps(members: readonly Member[], without: readonly string[]): string {
  if (members.length === 1) return `run ${RELEASE}`;
  const voters = listVotingMembers({ members });
  const includedCount = voters.filter((voter) => !without.includes(getMemberPodName(voter))).length;
  const quorum = quorumSize(voters.length);
  // A member without data does not vote while a voter is missing, so the restored members must be a quorum by themselves.
  if (includedCount < voters.length && includedCount >= quorum)
    return `because a voter is excluded, make sure that ${quorum} voters have restored this archive; then run ${JOIN} in the members that are up and have not restored it, and ${RELEASE}`;
  return `run ${JOIN} in every member that has not restored this archive, then ${RELEASE}`;
}
