import type { SerializedDynamicConfig } from '../../config/ensemble/dynamic-config.ts';
import {
  type CommittedConfiguration,
  parseReportedConfig,
  pickNewerConfig,
} from '../../config/ensemble/dynamic-config.ts';
import { deriveEnsembleName, type EnsembleName } from '../../config/ensemble/ensemble-name.ts';
import { listVotingMembers, type Member } from '../../config/ensemble/member.ts';
import type { PlanInput } from '../../config/render/plan-input.ts';
import { requiresClientCertificate } from '../../config/settings/sasl.ts';
import { getClientTlsMode, getPlaintextAddress } from '../../config/settings/tls.ts';
import { getReportedHost, type Peer } from '../../quorum/peer.ts';
import { escapeControlChars } from '../../util/escape.ts';
import { getLocalConnectAddress } from '../../util/loopback.ts';
import type { Platform } from '../../util/mounts.ts';
import { isInQuorum } from '../../zookeeper/four-letter/responses.ts';
import type { MemberTarget } from './member-summary.ts';
import type { PodStates } from './pod-states.ts';

/** A committed dynamic configuration: its hexadecimal version and its server ids. */
export type CommittedMembers = ReturnType<typeof groupIdsByRole> & { readonly version: string };

/** Checks whether the member is a voter or an observer in the committed configuration. */
export function isCommittedMember(
  { voters, observers }: CommittedMembers,
  { id }: Pick<MemberTarget, 'id'>,
): boolean {
  return id !== undefined && [...voters, ...observers].includes(id);
}

/** The members to query and, with dynamic reconfiguration, the committed configuration. */
export interface MemberTargets {
  /** Where the command runs, which selects the wording of advice. */
  readonly platform?: Platform;
  readonly members: readonly MemberTarget[];
  /** The name of the ensemble. It is undefined if the members were specified with --connect. */
  readonly name?: EnsembleName;
  readonly committed?: CommittedMembers | undefined;
  /** The server ids in the local settings. Undefined if the members were specified with --connect. */
  readonly configuredIds?: ReturnType<typeof groupIdsByRole> | undefined;
  readonly pods?: PodStates;
  /** Tells whether the volume of a member is full, for a member that is down and cannot report that. */
  readonly isVolumeFull?: (member: MemberTarget) => boolean;
  readonly nowMs?: number;
}

export type LocalEnsembleConfig = Pick<PlanInput, 'settings' | 'ensemble'>;

/**
 * Lists the members in the local settings, each with the address at which to query it. Other members are queried by
 * their host names in the server list. A standalone server is queried at its listen address. The local member of an
 * ensemble is queried at its listen address if the settings specify one.
 */
export function listConfiguredMembers({ ensemble, settings }: LocalEnsembleConfig): MemberTarget[] {
  const { clientPort: port, healthPort, healthAddress, secureClientPort } = settings;
  const plaintextAddress = getPlaintextAddress(settings);
  const isStandalone = ensemble.members.length === 1 && settings.membership === 'static';
  const needsClientCertificate = !isStandalone && requiresClientCertificate(settings);
  const votingMembers = listVotingMembers(ensemble);
  return ensemble.members.map((member) => {
    const isLocal = isStandalone || member.id === ensemble.myid;
    const requiresTls = needsClientCertificate || (!isLocal && getClientTlsMode(settings) === 'tls');
    return {
      name: isStandalone ? ensemble.name : member.host,
      id: member.id,
      host:
        isStandalone || (isLocal && !needsClientCertificate && plaintextAddress !== undefined)
          ? getLocalConnectAddress(plaintextAddress)
          : member.host,
      port: (!isLocal && member.clientPort) || port,
      votes: votingMembers.includes(member),
      healthPort,
      ...(requiresTls ? { securePort: secureClientPort } : {}),
      ...(isLocal && healthAddress !== undefined
        ? { healthHost: getLocalConnectAddress(healthAddress) }
        : {}),
    };
  });
}

function groupIdsByRole(members: readonly Member[]): {
  readonly voters: number[];
  readonly observers: number[];
} {
  const listIdsWithRole = (role: Member['role']) =>
    members.filter((entry) => entry.role === role).map(({ id }) => id);
  return { voters: listIdsWithRole('participant'), observers: listIdsWithRole('observer') };
}

/**
 * Returns the discovered pods that belong to this ensemble but are missing from `knownMembers`. Several ensembles can
 * share a DNS domain, so a pod is included only if its own server list contains one of `knownMembers`. The pod will
 * be queried at the address where it was discovered, because the host name that it reports cannot be trusted.
 */
export function findUnlistedMembers(
  config: LocalEnsembleConfig,
  discoveredPeers: readonly Peer[],
  knownMembers: readonly MemberTarget[],
) {
  return discoveredPeers.flatMap(({ member, status }) => {
    const { id, servers = [] } = status ?? {};
    if (
      id === undefined ||
      !listsKnownMember(servers, knownMembers) ||
      knownMembers.some((entry) => entry.id === id)
    )
      return [];
    const name = getReportedHost({ id, servers });
    const ensemble = { ...config.ensemble, members: [{ ...member, id }] };
    return listConfiguredMembers({ ...config, ensemble }).map((entry) => ({
      ...entry,
      name: escapeControlChars(name ?? member.host),
      votes: false,
    }));
  });
}

function listsKnownMember(
  servers: readonly string[],
  knownMembers: readonly Pick<MemberTarget, 'id' | 'host'>[],
): boolean {
  return knownMembers.some(({ id, host }) => servers.some((line) => line.startsWith(`${id}=${host}:`)));
}

/**
 * Returns the committed configurations of the discovered pods of this ensemble. After a scale-up, all members in the
 * local settings may be down while the new ones serve. A pod that does not serve is ignored, because its volume may predate
 * a restore. So is one that would direct the queries to another DNS domain.
 */
export function listDiscoveredConfigurations(
  { ensemble }: LocalEnsembleConfig,
  discoveredPeers: readonly Peer[],
): SerializedDynamicConfig[] {
  const getDomain = ({ host }: Member) => host.slice(host.indexOf('.') + 1);
  const isTrusted = (member: Member) =>
    getDomain(member) === getDomain(ensemble.self) ||
    ensemble.members.some(({ host }) => host === member.host);
  return discoveredPeers
    .filter(({ mode, committed }) => isInQuorum(mode) && committed?.members.every(isTrusted))
    .filter(({ status }) => listsKnownMember(status?.servers ?? [], ensemble.members))
    .flatMap(({ status }) => status?.committed ?? []);
}

/** Returns the newest valid configuration among those that members have reported. */
export function findNewestConfiguration(
  reportedConfigs: readonly SerializedDynamicConfig[],
): CommittedConfiguration | undefined {
  return reportedConfigs
    .flatMap((report) => parseReportedConfig(report) ?? [])
    .reduce<CommittedConfiguration | undefined>(pickNewerConfig, undefined);
}

/**
 * Lists the members of the committed configuration, followed by the members that appear only in the local settings.
 */
export function listMemberTargets(
  config: LocalEnsembleConfig,
  newestConfiguration: CommittedConfiguration | undefined,
): MemberTargets {
  const { ensemble } = config;
  const configuredMembers = listConfiguredMembers(config);
  const name = deriveEnsembleName(config.settings, ensemble);
  if (newestConfiguration === undefined)
    return { name, members: configuredMembers, configuredIds: groupIdsByRole(ensemble.members) };
  const { members, version } = newestConfiguration;
  // A member that is in the settings but not in the committed configuration may be joining, or may just have been
  // removed. Such a member is shown only if it responds.
  const uncommittedMembers = configuredMembers.filter(
    ({ id }) => !members.some((member) => member.id === id),
  );
  return {
    name,
    configuredIds: groupIdsByRole(ensemble.members),
    members: [
      ...listConfiguredMembers({ ...config, ensemble: { ...ensemble, members } }),
      ...uncommittedMembers.map((entry) => ({ ...entry, votes: false })),
    ],
    committed: { version: version.toString(16), ...groupIdsByRole(members) },
  };
}
