import type { CommittedConfiguration } from '../config/ensemble/dynamic-config.ts';
import { deriveEnsembleName } from '../config/ensemble/ensemble-name.ts';
import type { Member } from '../config/ensemble/member.ts';
import type { ResolvedConfig } from '../config/resolve.ts';
import type { ValidationInput } from '../config/validation/input.ts';
import type { HistoryRecord } from '../quorum/history.ts';
import { deriveRestoredHistoryId } from '../storage/history.ts';
import type { VolumeContents } from '../storage/snapshot-findings.ts';
import type { StateFileData } from '../storage/state-file.ts';
import { formatZooKeeperVersion } from '../zookeeper/version.ts';
import type { RestorePlan } from './restore-protocol.ts';

/** The configuration and the volume of the member in this container, which is about to be restored. */
export interface LocalMember {
  readonly config: ResolvedConfig;
  readonly validationInput: ValidationInput;
  /** The voters and observers of the ensemble, which may differ from the settings after scaling. */
  readonly members: readonly Member[];
  readonly committed: CommittedConfiguration | undefined;
  readonly contents: VolumeContents;
  readonly stateData: StateFileData | undefined;
  readonly hasData: boolean;
}

export interface RestoredState {
  /**
   * The epoch in which the restored data starts. It is 0 for a member that starts empty and will sync from
   * the leader.
   */
  readonly epoch: number;
  /** The server ids of the voters that receive the restored data. */
  readonly votersWithData: readonly number[];
  readonly members: readonly Member[];
  /** The id of the archive. It marks a restore that zk-entrypoint coordinates between the members. */
  readonly restoreId?: string;
  /** The id of the archive in a manual restore, which has no `restoreId`. */
  readonly archiveId?: string;
  readonly verifiedEpochs?: readonly number[] | undefined;
  /** Set by `kubectl zk restore`, which confirms the restore later. */
  readonly plan?: Pick<RestorePlan, 'pods' | 'source'>;
}

/** Builds the content of the state file (zk-entrypoint.json) that a member gets after a restore. */
export function createRestoredStateFile(
  { config, stateData }: LocalMember,
  restoredState: RestoredState,
): StateFileData {
  const { settings, ensemble, distribution } = config;
  const { epoch, plan } = restoredState;
  const voters = restoredState.members.filter(({ role }) => role === 'participant');
  return {
    format: 1,
    ensemble: deriveEnsembleName(settings, ensemble),
    id: ensemble.myid,
    role: voters.some(({ id }) => id === ensemble.myid) ? 'participant' : 'observer',
    members: restoredState.votersWithData,
    begun: {
      voters: voters.map(({ id }) => id),
      epoch: restoredState.epoch,
      hosts: Object.fromEntries(voters.map(({ id, host }) => [id, host])),
    },
    restored: restoredState.epoch,
    restoreId: restoredState.restoreId,
    ...identifyRestoredHistory(restoredState),
    ...(epoch > 0 && {
      restore: {
        epoch,
        hasServed: false,
        isConfirmed: plan === undefined,
        members: plan?.pods.map(({ id }) => id),
        source: plan?.source,
        verifiedEpochs: restoredState.verifiedEpochs,
      },
    }),
    // Keep the recorded pod uid. Without it, a member that was removed from the ensemble would rejoin after
    // the restore.
    memberIn: stateData?.memberIn,
    firstStart: new Date().toISOString(),
    lastCleanStop: null,
    zookeeper: formatZooKeeperVersion(distribution.version),
    dataLogDir: settings.dataLogDir,
    consents: [],
  };
}

/**
 * Returns the identity of the history that begins with the restored data. Every restored member derives the same id, so
 * it needs no confirmation. A member that starts empty learns it from the leader.
 */
function identifyRestoredHistory({ epoch, restoreId, archiveId }: RestoredState): HistoryRecord {
  if (epoch === 0) return { isHistoryConfirmed: false };
  const id = deriveRestoredHistoryId(restoreId ?? archiveId ?? '', epoch);
  return { history: { id, origin: 'restore', since: new Date().toISOString() }, isHistoryConfirmed: true };
}
