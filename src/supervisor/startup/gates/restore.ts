/**
 * Prevents members that have restored data from forming an ensemble with members that still have their data from before
 * the restore.
 */

import type { LocalMember } from '../../../backup/local-member.ts';
import { isOtherEnsemble } from '../../../config/ensemble/ensemble-name.ts';
import type { ConfigResolution, ResolvedConfig } from '../../../config/resolve.ts';
import { findLeastTolerantQuorum } from '../../../quorum/count-quorum.ts';
import { getLeaderEpoch, type Peer } from '../../../quorum/peer.ts';
import { findHighestEpoch } from '../../../storage/epochs.ts';
import { getEnsembleProgram } from '../../../util/platform-advice.ts';
import {
  getRestoreEpoch,
  getValidatedPeers,
  hasNoEnsembleData,
  type Observation,
} from '../../observation.ts';
import { type Gate, PASS } from '../run-gates.ts';
import type { StartupWait } from '../waiting.ts';

/**
 * How often a restored member checks whether the other members have switched to the restored data too. The interval is
 * short, because the members normally switch within moments of each other, and every delay adds to the downtime.
 */
const PEER_RESTORE_POLL_INTERVAL_MS = 200;

/**
 * Creates the startup check that makes a member wait while some members have restored data and others still have their
 * data from before the restore. `onDiverged` is called if the operator has to choose between this member's data and
 * that of the others.
 */
export function createRestoreGate(onDiverged: () => void): Gate {
  let preRestoreLeader: string | undefined;
  let previousResponses: readonly Peer[] = [];

  /** A restored peer that is too busy to answer, or is put on hold, is still restored. */
  const findRestoreEpoch = (observation: Observation) => {
    previousResponses = observation.responses.map((peer) => {
      const isUnknown = peer.status === undefined && (peer.isTimedOut || peer.isOnHold);
      return (isUnknown && previousResponses.find(({ member }) => member.id === peer.member.id)) || peer;
    });
    // A peer that has seen the others serve without its restore waits for the operator, and must not block them.
    const responses = previousResponses.filter(
      ({ report }) => report?.entrypoint.waiting?.kind !== 'diverged',
    );
    return getRestoreEpoch({ ...observation, responses });
  };

  const findReasonToWait = (observation: Observation): StartupWait | undefined => {
    const { volume, responses } = observation;
    const restoreEpoch = findRestoreEpoch(observation);
    if (hasNoEnsembleData(volume)) return undefined;
    if (restoreEpoch === undefined || restoreEpoch === 0) return undefined;
    if (getNewestEpoch(observation) < restoreEpoch)
      return createWait(
        'the ensemble was restored from a backup, but this member still has the data from before the restore',
        `${adviseAfterInterruption(observation)}; if another member has the restored data, run zk-entrypoint restore --join in this member; to return to the data of this member instead, run zk-entrypoint backup here and restore that archive`,
      );
    if (volume.stateData?.restoreId !== undefined) return checkPeersAreRestored(observation, restoreEpoch);
    // `preRestoreLeader` is the host of a leader that was seen serving the data from before the restore. It is cleared
    // only when every peer has an empty volume. The absence of a leader is not enough, because during an election the
    // peers have no leader but still have the old data.
    if (responses.every((peer) => peer.status?.volume === 'empty')) preRestoreLeader = undefined;
    // Only the leader's zxid shows whether the peers serve the old data. A follower that was restored may still report
    // the last zxid of the archive, which is also from before the restore.
    preRestoreLeader ??= findLeaderBeforeEpoch(restoreEpoch, responses);
    if (preRestoreLeader === undefined) return undefined;
    const wait = createWait(
      `this member was restored from a backup, but the others serve the data from before the restore, with ${preRestoreLeader} as leader`,
      'to keep the data of this member, run zk-entrypoint hold --without-quorum in every member, then zk-entrypoint restore --join in the others, then run zk-entrypoint release in every member; to keep the data of the others, run zk-entrypoint restore --join in this member',
    );
    return { ...wait, reason: 'diverged', kind: 'diverged' };
  };

  return (observation) => {
    const wait = findReasonToWait(observation);
    if (wait?.kind === 'diverged') onDiverged();
    return wait === undefined ? PASS : { kind: 'wait', wait };
  };
}

/**
 * Makes the startup wait if any peer still runs on its data from before the restore. If this restored member started
 * now, a SNAP sync would overwrite the peer's old data before the peer has saved it in a quarantine directory.
 */
function checkPeersAreRestored(observation: Observation, restoreEpoch: number): StartupWait | undefined {
  const peers = getValidatedPeers(observation);
  const isLeaderOfRestoredData = (peer: Peer) => (getLeaderEpoch(peer) ?? -1) >= restoreEpoch;
  if (observation.volume.epoch > restoreEpoch || peers.some(isLeaderOfRestoredData)) return undefined;
  // A member that was excluded from the restore is not waited for, because nobody will switch it.
  const takesPart = (id: number) => observation.volume.stateData?.restore?.members?.includes(id) ?? true;
  const isRunningOnOldData = ({ member, status }: Peer) =>
    takesPart(member.id) &&
    status?.volume === 'data' &&
    !status.waiting &&
    (status.restored ?? 0) < restoreEpoch;
  const hostsWithOldData = peers.filter(isRunningOnOldData).map(({ member }) => member.host);
  if (hostsWithOldData.length === 0) return undefined;
  const message = `this member has switched to restored data, and waits for the following members to switch as well: ${hostsWithOldData.join(', ')}`;
  return {
    ...createWait(message, adviseAfterInterruption(observation)),
    retryDelayMs: PEER_RESTORE_POLL_INTERVAL_MS,
  };
}

/**
 * Checks whether `kubectl zk restore` has restored a quorum of the other members without this member. If so, this
 * member's own data is obsolete, whether it is intact or corrupt.
 */
export function wasLeftOutOfRestore(observation: Observation): boolean {
  const { member, volume } = observation;
  const { stateData } = volume;
  const isOwnVolume =
    stateData?.id === member.config.ensemble.myid &&
    !isOtherEnsemble(stateData.ensemble, member.ensembleName);
  if (!isOwnVolume || hasNoEnsembleData(volume)) return false;
  const epoch = getNewestEpoch(observation);
  const restoredPeers = getValidatedPeers(observation).filter(
    ({ status }) => status?.restoreId !== undefined && (status.restored ?? 0) > epoch,
  );
  return findLeastTolerantQuorum(member.voters, restoredPeers).margin >= 0;
}

/**
 * Moves the data of a member that was excluded from a restore to a quarantine directory. The supervisor then restarts,
 * and the member syncs from the leader.
 */
export async function joinRestoredEnsemble(localMember: LocalMember): Promise<void> {
  const [{ createRestoredStateFile }, { commitReplacement }, { stageEmptyData }] = await Promise.all([
    import('../../../backup/local-member.ts'),
    import('../../../backup/io/replace-data.ts'),
    import('../../../backup/io/stage.ts'),
  ]);
  const { settings } = localMember.config;
  stageEmptyData(settings);
  commitReplacement(
    settings,
    createRestoredStateFile(localMember, { epoch: 0, votersWithData: [], members: localMember.members }),
  );
}

/** Collects the information about the local member and its volume that the backup and restore code needs. */
export function describeLocalMember(
  { member, volume }: Observation,
  config: ResolvedConfig,
  resolution: Pick<ConfigResolution, 'validationInput'>,
): LocalMember {
  const committed = config.settings.membership === 'dynamic' ? volume.membership.configuration : undefined;
  const { members } = committed ?? member.config.ensemble;
  return {
    config,
    validationInput: resolution.validationInput,
    members,
    committed,
    contents: volume.contents,
    stateData: volume.stateData,
    hasData: !hasNoEnsembleData(volume),
  };
}

function getNewestEpoch({ volume }: Observation): number {
  return findHighestEpoch(volume.contents.epochs, volume.contents.listing);
}

/** Returns the host of a leader whose last zxid belongs to an earlier epoch than the given one. */
function findLeaderBeforeEpoch(epoch: number, responses: readonly Peer[]): string | undefined {
  const leader = responses.find((peer) => (getLeaderEpoch(peer) ?? epoch) < epoch);
  return leader?.member.host;
}

function adviseAfterInterruption({ member }: Observation): string {
  const program = getEnsembleProgram(member.config.platform);
  return `if ${program} restore or recover was interrupted, run the same command again; ${program} restore --undo instead cancels the restore of an archive`;
}

function createWait(message: string, remedy: string): StartupWait {
  return { reason: 'restored', message, remedy, isReady: false };
}
