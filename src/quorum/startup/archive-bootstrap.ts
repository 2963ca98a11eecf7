import { describeMissingStatus, isPeerServing, type Peer } from '../peer.ts';
import { sameVoters } from '../voter-sets.ts';

export type ArchiveBootstrap =
  /** The ensemble already exists, so ZK_RESTORE_FROM has no effect. */
  | { readonly kind: 'skip' }
  | { readonly kind: 'wait'; readonly reason: string }
  /**
   * Restore the archive now. If another member has already restored it, `expected` has that member's restore
   * id and epoch, which this member must match. If `expected` is absent, this member is the first to restore.
   */
  | { readonly kind: 'restore'; readonly expected?: { readonly id: string; readonly epoch: number } };

/**
 * Decides whether a voter without data restores the archive in ZK_RESTORE_FROM.
 *
 * Every voter must respond first. An unreachable voter may have the data of an existing ensemble, which the
 * archive must not replace. The voter with the lowest id restores first and chooses the epoch. The other
 * voters then restore the same data, so that the first quorum needs no snapshot transfer.
 */
export function decideArchiveBootstrap(
  myid: number,
  voters: readonly number[],
  peers: readonly Peer[],
): ArchiveBootstrap {
  const showsExistingEnsemble = (peer: Peer) => {
    const { status, committed } = peer;
    if (isPeerServing(peer) || committed !== undefined) return true;
    if (status === undefined || (status.isRestorePending && sameVoters(status.voters, voters))) return false;
    return status.volume === 'data' || status.known.length > 0;
  };
  if (!voters.includes(myid) || peers.some(showsExistingEnsemble)) return { kind: 'skip' };
  const otherVoters = peers.filter(({ member }) => voters.includes(member.id));
  const unreachableVoters = otherVoters.filter(({ status }) => status === undefined);
  if (unreachableVoters.length > 0 || otherVoters.length < voters.length - 1)
    return {
      kind: 'wait',
      reason: ['every voter must answer first', ...unreachableVoters.map(describeMissingStatus)].join(', '),
    };
  const { restoreId: id, restored: epoch } =
    otherVoters.find(({ status }) => status?.isRestorePending)?.status ?? {};
  if (id !== undefined && epoch !== undefined) return { kind: 'restore', expected: { id, epoch } };
  const voterWithLowestId = otherVoters.find(({ member }) => member.id === Math.min(...voters));
  return voterWithLowestId === undefined
    ? { kind: 'restore' }
    : { kind: 'wait', reason: `${voterWithLowestId.member.host} must restore the archive first` };
}
