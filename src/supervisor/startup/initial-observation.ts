import { includesMember } from '../../config/ensemble/dynamic-config.ts';
import type { Ensemble, Member } from '../../config/ensemble/member.ts';
import type { StartMode } from '../../config/ensemble/start-mode.ts';
import type { ResolvedConfig } from '../../config/resolve.ts';
import { getPreviousStaticEnsemble } from '../../quorum/reconfig/leave-static-list.ts';
import { readDataMounts } from '../../storage/io/check-volume.ts';
import {
  describeConfiguredMember,
  describeMemberInMode,
  hasNoEnsembleData,
  type MemberDescription,
  type Observation,
  readVolumeState,
  type VolumeState,
} from '../observation.ts';

/** Builds the description of the local member for one start mode (bootstrap, resume, join or static list). */
export type MemberResolver = (startMode: StartMode) => MemberDescription;

export interface InitialObservation {
  /**
   * The state of the member and its volume before any peer is queried. The start mode in it is provisional, because it
   * is based on the volume alone.
   */
  readonly observation: Observation;
  readonly resolveMember: MemberResolver;
  /** The server list that applies as long as no dynamic configuration is committed. */
  readonly configuredEnsemble: Ensemble;
}

/**
 * Reads the volume, and makes a provisional choice of how the member starts (bootstrap, resume or join). `superDigest`
 * is the password digest of the ZooKeeper super user for this run.
 */
export function readInitialObservation(
  config: ResolvedConfig,
  instanceId: string,
  superDigest = '',
): InitialObservation {
  const isDynamicMembership = config.settings.membership === 'dynamic';
  const configuredMember = describeConfiguredMember(config, instanceId);
  const volume = readVolumeState(configuredMember);
  // With dynamic membership, a member that has data but no dynamic configuration file keeps the server list that it
  // last used. Members that were added to the settings join later through a reconfig. The same applies to a member
  // whose volume was emptied by a restore.
  const hasPreviousServerList = !hasNoEnsembleData(volume) || volume.stateData?.restored !== undefined;
  // A list with which the data of a standalone server has never had a quorum is not kept.
  const isListUnused = volume.standaloneId !== undefined && volume.stateData?.begun?.voters.length !== 1;
  const shouldKeepPreviousServerList =
    isDynamicMembership && volume.membership.kind === 'none' && hasPreviousServerList && !isListUnused;
  const configuredEnsemble = shouldKeepPreviousServerList
    ? getPreviousStaticEnsemble(config.ensemble, volume.stateData)
    : config.ensemble;

  const resolveMember: MemberResolver = (startMode) => {
    if (!isDynamicMembership) return configuredMember;
    // A member that still uses a static server list starts under the same rules as with ZK_MEMBERSHIP=static.
    const settings =
      startMode.kind === 'static-list'
        ? { ...config.settings, membership: 'static' as const }
        : config.settings;
    return describeMemberInMode(
      { ...config, settings },
      instanceId,
      startMode,
      configuredEnsemble,
      superDigest,
    );
  };
  const observation: Observation = {
    member: resolveMember(getStartModeFromVolume(volume, config.ensemble.myid)),
    volume,
    responses: [],
    usedConsents: [],
    dataMounts: readDataMounts(config.settings),
    desiredEnsemble: isDynamicMembership ? configuredEnsemble : undefined,
  };
  return { observation, resolveMember, configuredEnsemble };
}

/**
 * Chooses the start mode from the dynamic configuration on the volume alone. The mode is `bootstrap` if there is no
 * configuration, `resume` if the configuration includes this member, and `join` otherwise.
 */
export function getStartModeFromVolume({ membership }: VolumeState, myid: number): StartMode {
  const { configuration } = membership;
  if (configuration === undefined) return { kind: 'bootstrap' };
  return { kind: includesMember(configuration, myid) ? 'resume' : 'join', configuration };
}

/** Formats server ids for a message, for example `1, 2, 3 (observer)`. */
export function formatMemberIds(members: readonly Member[]): string {
  return members.map(({ id, role }) => (role === 'observer' ? `${id} (observer)` : id)).join(', ');
}
