import { join } from 'node:path';
import { type CommittedConfiguration, listConfigVoterIds } from '../config/ensemble/dynamic-config.ts';
import { deriveEnsembleName, type EnsembleName } from '../config/ensemble/ensemble-name.ts';
import { type Ensemble, listVotingMembers, type Member } from '../config/ensemble/member.ts';
import type { StartMode } from '../config/ensemble/start-mode.ts';
import { makePlan } from '../config/render/plan.ts';
import type { ResolvedConfig } from '../config/resolve.ts';
import type { Consent } from '../config/settings/types/consent-list.ts';
import { readStoredDynamicConfig, type StoredDynamicConfig } from '../quorum/io/dynamic-config-files.ts';
import type { MemberStatus } from '../quorum/member-status.ts';
import { type Peer, verifyPeerIdentity } from '../quorum/peer.ts';
import { getEnsembleForStartMode } from '../quorum/reconfig/decide-start-mode.ts';
import { isVoterSetUnchanged, type VoterChangeInput } from '../quorum/startup/static-list-change.ts';
import { classifyVolumeData } from '../storage/data-files.ts';
import { findHighestEpoch, hasNoEpoch, parseCurrentEpoch } from '../storage/epochs.ts';
import { readBootstrapMarker } from '../storage/io/bootstrap-marker.ts';
import { readVolumeContents } from '../storage/io/check-volume.ts';
import { readStateFile } from '../storage/io/read-state-file.ts';
import { readReach, readTimeline } from '../storage/reach.ts';
import { getOwnRestoreEpoch } from '../storage/restore-record.ts';
import { hasOnlyDiscardableSnapshots, type VolumeContents } from '../storage/snapshot-findings.ts';
import {
  findLastServedVoters,
  STATE_FILE_NAME,
  type StateFileData,
  type StateFileReadResult,
  type VolumeHistory,
} from '../storage/state-file.ts';
import { epochOfZxid } from '../zookeeper/zxid.ts';

/** The identity of the local member, and the server list that it starts with. */
export interface MemberDescription {
  readonly config: ResolvedConfig;
  readonly ensembleName: EnsembleName;
  readonly voters: readonly number[];
  readonly self: Member;
  readonly peers: readonly Member[];
  /** The dynamic configuration that this member starts with. Undefined if it starts with the server list from the settings. */
  readonly committed: CommittedConfiguration | undefined;
  /** The path of the state file. */
  readonly stateFilePath: string;
  /**
   * A random id of this process, which is published in /status. If a response to a peer query contains this id, the
   * member has queried itself by mistake.
   */
  readonly instance: string;
}

/** The contents of the data and transaction log directories at one point in time. */
export interface VolumeState extends VolumeHistory {
  readonly contents: VolumeContents;
  /** The result of reading the state file, which may be absent or invalid. */
  readonly stateFileResult: StateFileReadResult;
  /** The parsed state file, if it is valid. */
  readonly stateData: StateFileData | undefined;
  readonly stateFileText: string;
  /** The identity of the marker file of a decision to bootstrap, if there is one. */
  readonly bootstrapMarker?: string | undefined;
  readonly membership: StoredDynamicConfig;
}

/**
 * Everything that is known about the local member, its volume and its peers at one point in time. All startup decisions
 * are made from this immutable object.
 */
export interface Observation {
  readonly member: MemberDescription;
  readonly volume: VolumeState;
  /**
   * The responses of the peers, unchecked. Use `getValidatedPeers` to ignore responses that come from another ensemble.
   */
  readonly responses: readonly Peer[];
  /**
   * The tokens with which an operator has overridden a safety check during this startup. They come from ZK_CONSENT or
   * from the `consent` command.
   */
  readonly usedConsents: readonly Consent[];
  /** Whether this member votes although it has no data. See `MemberStatus.emptyVote`. */
  readonly emptyVote?: MemberStatus['emptyVote'] | undefined;
  /**
   * The ensemble that the settings describe. This field is set only with dynamic membership, and is cleared once the
   * member has decided how to start (bootstrap, resume, join or static list).
   */
  readonly desiredEnsemble?: Ensemble | undefined;
  /** True if the JVM could not load the Java extension, and has started ZooKeeper without it. */
  readonly hasExtensionFailed?: boolean;
  /** The newest intact snapshot, which ZooKeeper will load. It is set just before the JVM starts. */
  readonly expectedSnapshotZxid?: bigint | undefined;
  /** See `MemberStatus.hasServed`. */
  readonly hasServed?: boolean;
  /** See `MemberStatus.loggedEpochEnds`. It is set when the volume gets a snapshot, or its logs are moved aside. */
  readonly loggedEpochEnds?: readonly bigint[] | undefined;
  /** See `MemberStatus.dataMounts`. */
  readonly dataMounts?: string[] | undefined;
}

/**
 * Builds the description and the configuration files of the local member for one start mode (bootstrap, resume, join or
 * static list).
 */
export function describeMemberInMode(
  config: ResolvedConfig,
  instanceId: string,
  startMode: StartMode,
  desiredEnsemble: Ensemble,
  superDigest = '',
): MemberDescription {
  const ensemble = getEnsembleForStartMode(startMode, desiredEnsemble);
  const { settings } = config;
  const input = { ...config.input, settings, ensemble, membership: { startMode, superDigest } };
  // The ensemble name is derived from the settings and not from the configuration on the volume. A cloned volume would
  // contain the addresses of the ensemble that it was cloned from.
  const ensembleName = deriveEnsembleName(settings, config.ensemble);
  return {
    ...describeConfiguredMember({ ...config, ensemble, input, plan: makePlan(input) }, instanceId),
    ensembleName,
  };
}

/** Describes the local member from its resolved configuration, without reading the volume. */
export function describeConfiguredMember(config: ResolvedConfig, instanceId: string): MemberDescription {
  const { settings, ensemble, input } = config;
  const startMode = settings.membership === 'static' ? undefined : input.membership?.startMode;
  return {
    config,
    ensembleName: deriveEnsembleName(settings, ensemble),
    voters: listVotingMembers(ensemble).map(({ id }) => id),
    self: ensemble.self,
    peers: ensemble.members.filter(({ id }) => id !== ensemble.myid),
    committed: startMode !== undefined && 'configuration' in startMode ? startMode.configuration : undefined,
    stateFilePath: join(settings.dataDir, STATE_FILE_NAME),
    instance: instanceId,
  };
}

/** Reads the dynamic configuration, the state file and the data files from the volume. */
export function readVolumeState(member: MemberDescription): VolumeState {
  const { settings, distribution } = member.config;
  const membership = readStoredDynamicConfig(settings);
  const stateFile = readStateFile(settings.dataDir);
  const contents = readVolumeContents(
    settings,
    distribution.version,
    isSoleMember(member, stateFile.stateFileResult, membership),
    readReach(stateFile.stateFileResult.kind === 'valid' ? stateFile.stateFileResult.stateData : undefined),
  );
  return {
    ...buildVolumeState(member, contents, { ...stateFile, membership }),
    bootstrapMarker: readBootstrapMarker(settings.dataDir),
  };
}

/**
 * Checks whether this member runs alone: neither the settings nor the files on the volume mention another member. The
 * volume of such a member contains no data that was received from a leader.
 */
export function isSoleMember(
  { peers }: MemberDescription,
  stateFile: StateFileReadResult,
  { configuration }: StoredDynamicConfig,
): boolean {
  const stateData = stateFile.kind === 'valid' ? stateFile.stateData : undefined;
  const memberLists = [configuration?.members, stateData?.members, stateData?.begun?.voters];
  return peers.length === 0 && memberLists.every((list = []) => list.length <= 1);
}

/**
 * Builds the volume state from files that were already read. It classifies the data as `empty` (no data), `created` (a
 * new database that has not served yet) or `served`.
 */
export function buildVolumeState(
  member: MemberDescription,
  contents: VolumeContents,
  { stateFileResult, text, membership }: ReturnType<typeof readStateFile> & Pick<VolumeState, 'membership'>,
): VolumeState {
  const stateData = stateFileResult.kind === 'valid' ? stateFileResult.stateData : undefined;
  const directories = contents.listing;
  const currentEpoch = parseCurrentEpoch(contents.epochs);
  // If an ensemble member has no transaction logs and only unreadable snapshots, its volume counts as empty. Otherwise
  // the member would vote as if it had the data.
  const hasLostData =
    member.peers.length > 0 &&
    directories.log.logs.length === 0 &&
    hasOnlyDiscardableSnapshots(contents, member.config.distribution.version);
  const dataStateInFiles = hasLostData ? 'empty' : classifyVolumeData(directories, currentEpoch);
  // An empty volume counts as intact if the state file shows that no transaction was ever written, because there was no
  // data to lose.
  const data = dataStateInFiles === 'empty' && stateData?.isUnwritten === true ? 'served' : dataStateInFiles;
  const epoch = Math.min(currentEpoch, findProvenEpoch(contents, stateData));
  const volume = { contents, stateFileResult, stateData, stateFileText: text, membership, data, epoch };
  const isStandaloneData = dataStateInFiles === 'served' && hasNeverBeenInQuorum(volume);
  return { ...volume, standaloneId: isStandaloneData ? member.self.id : undefined };
}

/**
 * Every leader begins an epoch above 0, which its learners store before they sync (Learner.registerWithLeader). Restored
 * data does not count, because the restore decides which members get it.
 */
function hasNeverBeenInQuorum({ contents, stateFileResult, stateData, membership }: VolumeState): boolean {
  const { data, log } = contents.listing;
  const isFullyRead =
    contents.accessError === undefined &&
    data.problem === undefined &&
    log.problem === undefined &&
    stateFileResult.kind !== 'unreadable';
  return (
    isFullyRead &&
    hasNoEpoch(contents.epochs) &&
    findProvenEpoch(contents, stateData) === 0 &&
    membership.kind === 'none' &&
    stateData?.restored === undefined
  );
}

/**
 * Returns the highest epoch that the files or the state file confirm. A currentEpoch above it is corrupt, and would make
 * this member appear to have newer data than its peers.
 */
export function findProvenEpoch(
  { epochs, listing }: VolumeContents,
  stateData: StateFileData | undefined,
): number {
  const reachedEpochs = readReach(stateData).zxids.map((zxid) => Number(epochOfZxid(zxid)));
  return Math.max(findHighestEpoch(epochs, listing), stateData?.begun?.epoch ?? 0, ...reachedEpochs);
}

/**
 * Returns the sets of voters that decide whether a changed server list is safe. They are the current voters, the voters
 * at the previous start, and the sets that this member has published in /status since that start.
 */
export function getVoterSets({
  member,
  volume,
}: Observation): Pick<VoterChangeInput, 'voters' | 'lastStartVoters' | 'announcedVoterSets'> {
  const { stateData, membership } = volume;
  // After a switch from dynamic to static membership, the previous start used the committed configuration.
  if (membership.kind === 'committed')
    return {
      voters: member.voters,
      lastStartVoters: listConfigVoterIds(membership.configuration),
      announcedVoterSets: [],
    };
  const lastServedVoters = stateData?.members.length ? stateData.members : undefined;
  return {
    voters: member.voters,
    lastStartVoters: stateData?.begun?.voters ?? lastServedVoters,
    announcedVoterSets: stateData?.promised ?? [],
  };
}

/**
 * Checks whether this member's set of voters has changed since its previous start, so that the peers may not know the
 * new set yet. Returns false if the member has never started on this volume.
 */
export function hasVoterSetChanged(observation: Observation): boolean {
  const { self, committed } = observation.member;
  if (committed !== undefined) return false;
  const voterSets = getVoterSets(observation);
  return (
    self.role === 'participant' && voterSets.lastStartVoters !== undefined && !isVoterSetUnchanged(voterSets)
  );
}

/**
 * Checks whether the volume has no data of the ensemble. An empty database that was bootstrapped but never served also
 * counts as no data, because the server list may have changed since the bootstrap.
 */
export function hasNoEnsembleData({ data, stateData }: VolumeState): boolean {
  return data === 'empty' || (data === 'created' && (stateData?.members.length ?? 0) === 0);
}

/** Checks whether the volume is empty, or has no record of having served, as when it comes from another image. */
export function isNewToEntrypoint(volume: VolumeState): boolean {
  const { stateData } = volume;
  return hasNoEnsembleData(volume) || (!stateData?.history && !readTimeline(stateData).committed);
}

/** Returns the voters of the ensemble in which this member last served. */
export function getLastServedVoters({ member, volume }: Observation): readonly number[] {
  return member.committed === undefined
    ? findLastServedVoters(volume.stateData, volume, member.voters)
    : listConfigVoterIds(member.committed);
}

/**
 * Returns the epoch at which the data of the latest restore begins, according to this member and its peers. Returns
 * undefined if none of them has recorded a restore. Returns 0 if they have only run `restore --join`, which restores no
 * data itself. The result must be neither published nor saved, because members would then keep repeating it to each other.
 */
export function getRestoreEpoch(observation: Observation): number | undefined {
  const { stateData, epoch } = observation.volume;
  const restoreEpochs = [
    getOwnRestoreEpoch(stateData, epoch),
    ...getValidatedPeers(observation).map((peer) => peer.status?.restored),
  ];
  return restoreEpochs.reduce(
    (newest, epoch) => ((epoch ?? -1) > (newest ?? -1) ? epoch : newest),
    undefined,
  );
}

/**
 * Returns the responses of the peers. A peer that identifies itself as another member or ensemble than expected is
 * treated as unreachable.
 */
export function getValidatedPeers({ member, responses }: Observation): readonly Peer[] {
  return responses.map((response) => verifyPeerIdentity(response, member));
}

/**
 * Keeps only the responses of members in the current server list. The startup also queries members that were removed
 * from that list.
 */
export function excludeFormerMembers({ peers }: MemberDescription, responses: readonly Peer[]): Peer[] {
  return responses.filter(({ member }) => peers.some(({ id }) => id === member.id));
}

export function isExtensionActive({ member, hasExtensionFailed }: Observation): boolean {
  return member.config.input.extension?.jar !== undefined && !hasExtensionFailed;
}
