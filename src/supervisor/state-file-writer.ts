import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { listVotingMembers } from '../config/ensemble/member.ts';
import { buildZooCfgEntries } from '../config/render/zoo-cfg-entries.ts';
import { readSecuritySteps } from '../config/security-rollout.ts';
import { readOomKillBaseline } from '../platform/cgroup.ts';
import { getErrorMessage } from '../platform/errors.ts';
import { makeDirectory, replaceFileAsync, replaceFileSync, wrapWriteErrors } from '../platform/fs/write.ts';
import { mayHaveData } from '../quorum/reconfig/grow-single-server.ts';
import { sameVoters } from '../quorum/voter-sets.ts';
import type { ConflictKind } from '../storage/data-copy.ts';
import { createBootstrapMarker } from '../storage/io/bootstrap-marker.ts';
import { deletePlaceholderEpochs } from '../storage/io/read-data-files.ts';
import { findRecordStart } from '../storage/io/record-start.ts';
import type { LockedVolume } from '../storage/io/volume-lock.ts';
import { enqueueVolumeTask } from '../storage/io/volume-queue.ts';
import { formatReach, type Reach, readReach, rememberConflict } from '../storage/reach.ts';
import { getOwnRestoreEpoch, updateRestoreRecord } from '../storage/restore-record.ts';
import { formatStateFile, type SavedLoadError, type StateFileData } from '../storage/state-file.ts';
import { hasFeature } from '../zookeeper/features.ts';
import { formatZooKeeperVersion } from '../zookeeper/version.ts';
import type { MemberState, StartupDecision } from './member-state.ts';
import {
  getLastServedVoters,
  getValidatedPeers,
  getVoterSets,
  hasVoterSetChanged,
  isExtensionActive,
  type MemberDescription,
  type Observation,
  readVolumeState,
  type VolumeState,
} from './observation.ts';
import type { SupervisorScope } from './scope.ts';
import { getHistoryAtStart } from './startup/gates/history.ts';

const FILE_PERMISSIONS = 0o644;

type StateChanges = Partial<StateFileData> | ((current: StateFileData) => Partial<StateFileData>);

/**
 * Writes the state file (zk-entrypoint.json) on behalf of the whole supervisor, and keeps the in-memory copy in
 * `MemberState` up to date.
 */
export class StateFileWriter {
  readonly #state: MemberState;
  readonly #lockedVolume: LockedVolume;
  readonly #scope: SupervisorScope;
  #loadFailure: SavedLoadError | undefined;

  constructor(state: MemberState, lockedVolume: LockedVolume, scope: SupervisorScope) {
    this.#state = state;
    this.#lockedVolume = lockedVolume;
    this.#scope = scope;
  }

  /**
   * Saves the set of voting members in the state file, if the set has changed since the previous start. Call this
   * method before /status shows the new set, because a peer may start its server based on what /status shows.
   * @throws WriteFailure
   */
  recordAnnouncedVoters(): void {
    const { observation, member, volume } = this.#state;
    const voterSets = getVoterSets(observation);
    const recordedVoterSets = [voterSets.lastStartVoters ?? [], ...voterSets.announcedVoterSets];
    const isRecorded = recordedVoterSets.some((voterSet) => sameVoters(voterSet, member.voters));
    if (isRecorded || !hasVoterSetChanged(observation)) return;
    const previousState = volume.stateData ?? createInitialRecord(member);
    this.#writeSync({ ...previousState, promised: [...voterSets.announcedVoterSets, member.voters] });
    this.#state.updateObservation({ volume: readVolumeState(member) });
  }

  /**
   * Records that the other members serve different data, so that the conflict outlasts their elections, and `restore
   * --join` lets them discard their data once this member is on hold. `kind` is absent if they missed a restore.
   * @throws WriteFailure
   */
  recordDivergence(kind?: ConflictKind): void {
    const { member, volume } = this.#state;
    const previousState = volume.stateData ?? createInitialRecord(member);
    const isNewer = kind === undefined || kind === 'peer-rolled-back';
    const changes = {
      ...(isNewer && !previousState.hasDiverged && { hasDiverged: true }),
      ...(kind && rememberConflict(previousState, kind)),
    };
    if (Object.keys(changes).length > 0 && !this.#scope.signal.aborted)
      this.#writeSync({ ...previousState, ...changes });
  }

  /**
   * Records that a peer leads other data, so that this member also waits while that peer is down.
   * @throws WriteFailure
   */
  recordRival(rivalId: number): void {
    const { stateData } = this.#state.volume;
    if (stateData?.begun !== undefined && !this.#scope.signal.aborted)
      this.#writeSync({ ...stateData, begun: { ...stateData.begun, rivalId } });
  }

  /**
   * Records the decision to bootstrap. Call this method before /status shows the decision.
   * @throws WriteFailure
   */
  recordBootstrap(): void {
    const { observation, decision } = this.#state;
    if (this.#scope.signal.aborted) return;
    const bootstrapMarker = createBootstrapMarker(this.#lockedVolume.dataDir);
    // The consents and the running server are recorded when it starts.
    const record = createStartRecord(
      { ...observation, volume: { ...observation.volume, bootstrapMarker }, usedConsents: [] },
      { ...decision, isBootstrapping: true },
    );
    this.#writeSync({ ...record, running: observation.volume.stateData?.running });
  }

  /**
   * Records that the server is about to start. For a bootstrap, it also writes ZooKeeper's `initialize` marker file.
   * @throws WriteFailure
   */
  recordStart(): void {
    const { observation, member, volume, decision } = this.#state;
    const { settings, distribution, ensemble } = member.config;
    const initializeFilePath = join(settings.dataLogDir, 'initialize');
    wrapWriteErrors(initializeFilePath, () => rmSync(initializeFilePath, { force: true }));
    const stateData = createStartRecord(observation, decision);
    const txnLogDir = volume.contents.listing.log.path;
    // Create the transaction log directory now, instead of leaving its creation to ZooKeeper. If a later start finds
    // the directory missing, the transaction log volume must have been replaced.
    wrapWriteErrors(txnLogDir, () => makeDirectory(txnLogDir));
    this.#writeSync(stateData);
    // The server may join a quorum at any moment from now on.
    this.#state.updateVolume({ stateData, standaloneId: undefined });

    const isStartingEmpty = decision.isBootstrapping || stateData.isUnwritten === true;
    if (!isStartingEmpty || ensemble.members.length < 2) return;
    deletePlaceholderEpochs(this.#lockedVolume);
    // After ZooKeeper 3.4, a server with an empty database votes only if the `initialize` file exists.
    if (hasFeature(distribution.version, 'autocreate'))
      replaceFileSync(initializeFilePath, '', FILE_PERMISSIONS);
  }

  /** Updates the state file while the server runs. Never rejects: a failure is logged, and the server keeps running. */
  async update(changes: StateChanges): Promise<void> {
    await this.#tryUpdate(changes);
  }

  #tryUpdate(changes: StateChanges): Promise<boolean> {
    return enqueueVolumeTask('write', async () => {
      const { stateData } = this.#state.volume;
      if (stateData === undefined) return false;
      try {
        const updatedState = {
          ...stateData,
          ...(typeof changes === 'function' ? changes(stateData) : changes),
        };
        await replaceFileAsync(
          this.#state.member.stateFilePath,
          formatStateFile(updatedState),
          FILE_PERMISSIONS,
        );
        this.#state.updateVolume({ stateData: updatedState });
        return true;
      } catch (error) {
        // The failure is not logged while the supervisor exits, because the exit reason must be the last line of the
        // log.
        if (!this.#scope.signal.aborted)
          this.#scope.log.write(
            'warn',
            `${getErrorMessage(error)}; the state file keeps its previous content`,
          );
        return false;
      }
    });
  }

  /**
   * Remembers that ZooKeeper could not load its data. `recordExit` later saves the failure in the state file, so that
   * the next start can repair the data.
   */
  setLoadFailure(failure: SavedLoadError): void {
    this.#loadFailure = failure;
  }

  /** Records that the server has exited. Returns false if the state file was not written. Never rejects. */
  recordExit({ isClean, reach }: { readonly isClean: boolean; readonly reach: Reach }): Promise<boolean> {
    return this.#tryUpdate((stateData) => ({
      ...formatReach(reach, stateData),
      running: undefined,
      ...(isClean && { lastCleanStop: new Date().toISOString() }),
      ...(this.#loadFailure && { refused: this.#loadFailure }),
    }));
  }

  #writeSync(stateData: StateFileData): void {
    replaceFileSync(this.#state.member.stateFilePath, formatStateFile(stateData), FILE_PERMISSIONS);
  }
}

function createStartRecord(observation: Observation, decision: StartupDecision): StateFileData {
  const { member, volume, usedConsents } = observation;
  const { ensembleName, self } = member;
  const { settings, distribution, ensemble, input } = member.config;
  const previousState = volume.stateData ?? createInitialRecord(member);
  const domain = ensembleName.domain ?? (usedConsents.length > 0 ? null : previousState.ensemble.domain);
  const timestamp = new Date().toISOString();
  // The state file lists the voters with which this member last served. That list is cleared when the member bootstraps
  // an empty database. It is also cleared when an operator has confirmed a start with fewer voters or with an empty
  // volume.
  const shouldDiscardVoters =
    decision.isBootstrapping || usedConsents.some(({ kind }) => kind === 'shrink' || kind === 'empty-volume');
  const syncedAfter = isExtensionActive(observation) ? findPendingSync(volume) : '0';
  // The startup checks have accepted that data is gone, so the volume's reach is recorded afresh.
  const isRecordVoid = volume.data === 'empty' || volume.contents.gap !== undefined;
  const recordedFrom = findRecordStart(
    volume.contents.listing,
    isRecordVoid ? undefined : volume.stateData,
    observation.expectedSnapshotZxid,
  );
  const hostsByVoterId = Object.fromEntries(listVotingMembers(ensemble).map(({ id, host }) => [id, host]));
  return {
    ...previousState,
    // If the ensemble name cannot be determined at this start, the previous name is kept.
    ensemble: ensembleName.name === null ? previousState.ensemble : { name: ensembleName.name, domain },
    role: self.role,
    // Always store the voters with which this member last served. Otherwise the next start would infer them from the
    // server list, which may have grown by then.
    members: shouldDiscardVoters ? [] : getLastServedVoters(observation),
    begun: {
      voters: member.voters,
      epoch: volume.epoch,
      hosts: hostsByVoterId,
      ...(decision.isBootstrapping &&
        !usedConsents.some(({ kind }) => kind === 'empty-volume') && { isBootstrap: true }),
      ...(decision.isBootstrapping && { bootstrapMarker: volume.bootstrapMarker }),
      recordedFrom: recordedFrom.toString(16),
      ...(syncedAfter !== undefined && { syncedAfter }),
    },
    promised: [],
    ...(volume.standaloneId !== undefined &&
      getValidatedPeers(observation).some(mayHaveData) && { hasOtherCopies: true }),
    ...(isRecordVoid && { reached: undefined }),
    ...getHistoryAtStart(observation, decision.isBootstrapping),
    running: readOomKillBaseline(),
    memberIn: decision.wasMember ? settings.podUid : undefined,
    ...describeRestoreAtStart(observation, decision),
    hasDiverged: undefined,
    zookeeper: formatZooKeeperVersion(distribution.version),
    dataLogDir: settings.dataLogDir,
    ...readSecuritySteps(buildZooCfgEntries(input)),
    consents: [
      ...previousState.consents,
      ...usedConsents.map(({ kind, token }) => ({ kind, token, at: timestamp })),
    ],
  };
}

/** The notice of a sync stays until its snapshot is recorded, which a start without a quorum may not achieve. */
function findPendingSync({ stateData, contents }: VolumeState): string | undefined {
  const { syncedAfter } = readReach(stateData);
  const newestZxid = contents.listing.data.snapshots[0]?.zxid ?? 0n;
  return syncedAfter !== undefined && newestZxid > syncedAfter ? syncedAfter.toString(16) : undefined;
}

function describeRestoreAtStart(
  { member, volume: { stateData, epoch } }: Observation,
  { isBootstrapping }: StartupDecision,
): Partial<StateFileData> {
  if (stateData?.restored === undefined) return {};
  if (isBootstrapping) return { restored: 0, restoreId: undefined, restore: undefined };
  return {
    restored: getOwnRestoreEpoch(stateData, epoch),
    // A standalone server needs no election, so it could serve before the supervisor notices.
    ...(member.peers.length === 0 && updateRestoreRecord(stateData, { hasServed: true })),
  };
}

function createInitialRecord(member: MemberDescription): StateFileData {
  return {
    format: 1,
    ensemble: member.ensembleName,
    id: member.config.ensemble.myid,
    role: member.self.role,
    members: [],
    firstStart: new Date().toISOString(),
    lastCleanStop: null,
    zookeeper: '',
    dataLogDir: '',
    consents: [],
  };
}
