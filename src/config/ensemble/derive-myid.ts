import { createFinding, type Finding, hasErrors } from '../../findings/finding.ts';
import type { Settings } from '../settings/table.ts';
import { createJoiningMember, resolveLocalMember } from './local-member.ts';
import {
  buildServerList,
  COMPOSE_SERVER_LIST_EXAMPLE,
  checkServerList,
  type Ensemble,
  getIdOffset,
  type LocalHostName,
  type Member,
  needsDomain,
  parsePodOrdinal,
  splitHostName,
} from './member.ts';

/** The host name and domain of the machine or container, from which the server id is derived. */
export interface HostIdentity {
  /** The output of `hostname`, or the value of --hostname. It may be fully qualified. */
  readonly hostName: string;
  /** The domain from the hosts file or the resolver, if any. */
  readonly domain: string | undefined;
  /**
   * True if the host may be a StatefulSet pod, so that a number at the end of its name is an ordinal. Other host names
   * can end in a number by chance, such as ip-10-0-0-12.
   */
  readonly isPod: boolean;
  /** Reads the server id stored on the volume. It is used only if nothing else determines the id. */
  readIdFromVolume?(): number | undefined;
}

export interface IdentityResult {
  readonly ensemble: Ensemble | undefined;
  readonly findings: readonly Finding[];
}

/**
 * Derives this member's id and the server list. The id comes from ZK_MYID, the position in ZK_ENSEMBLE, or the pod
 * ordinal.
 */
export function deriveEnsemble(settings: Settings, host: HostIdentity): IdentityResult {
  if (settings.replicas === undefined && settings.ensemble === undefined) {
    const missingServerListFinding = createFinding('ZK-SETTING-006', {
      subject: 'ZK_REPLICAS',
      problem: 'the variable is not set, and neither is ZK_ENSEMBLE',
      remedy: {
        kubernetes: "set ZK_REPLICAS to the StatefulSet's number of replicas (1 for a standalone server)",
        docker: `set ZK_REPLICAS=1 for a standalone server (with ZK_DATA_DIR and ZK_DATA_LOG_DIR on a mounted volume), or for an ensemble set ZK_MYID and ${COMPOSE_SERVER_LIST_EXAMPLE}`,
      },
    });
    return { ensemble: undefined, findings: [missingServerListFinding] };
  }
  const { observerOf, peerType } = settings;
  const localName = resolveLocalName(settings, host);
  const standaloneMember = resolveStandaloneServer(settings, localName, host);
  const listedMembers =
    standaloneMember === undefined ? buildServerList(settings, localName, host.isPod) : [standaloneMember];
  const memberOrFinding =
    standaloneMember ??
    resolveLocalMember(settings, localName, {
      listedMembers,
      readIdFromVolume: () => host.readIdFromVolume?.(),
    });
  const member = 'code' in memberOrFinding ? undefined : memberOrFinding;
  // A member that joins an existing ensemble is not in the configured server list, so it is appended to the list.
  const isJoining = member !== undefined && !listedMembers.includes(member);
  const members = isJoining ? [...listedMembers, member] : listedMembers;
  // If this host has neither an id nor an ordinal, the server list generated from ZK_REPLICAS is meaningless. It is not
  // validated, because that would only add misleading errors.
  const isUnidentified =
    member === undefined && settings.ensemble === undefined && parsePodOrdinal(localName.name) === undefined;
  const findings = [
    ...(isUnidentified ? [] : checkServerList(settings, listedMembers)),
    ...('code' in memberOrFinding
      ? [memberOrFinding]
      : isJoining
        ? []
        : checkPeerType(settings, memberOrFinding)),
    ...checkDomain(settings, host, { localName, members }),
  ];
  if (member === undefined || hasErrors(findings)) return { ensemble: undefined, findings };
  const ensemble = {
    myid: member.id,
    self: member,
    name: localName.name,
    members: members.toSorted((a, b) => a.id - b.id),
    ...(isJoining ? { targetRole: observerOf === undefined ? (peerType ?? 'participant') : 'observer' } : {}),
  };
  return { ensemble, findings };
}

/**
 * Determines this member's short name and DNS domain. If POD_NAME is set, it is used instead of the host name. The
 * host's domain is used only if the member's name equals the host name.
 */
function resolveLocalName({ podName, domain }: Settings, host: HostIdentity): LocalHostName {
  const parsedHostName = splitHostName(host.hostName);
  const localName = podName === undefined ? parsedHostName : parsePodName(podName);
  const hostDomain =
    localName.name === parsedHostName.name ? (parsedHostName.domain ?? host.domain) : undefined;
  return { name: localName.name, domain: domain ?? localName.domain ?? hostDomain };
}

/**
 * Splits POD_NAME into a name and a domain. A plain pod name can contain dots too, as in `my.zk-0`. The value is
 * therefore split only if the ordinal is in its first label and not at its end, as in `zk-0.zk-headless`.
 */
function parsePodName(podName: string): LocalHostName {
  const qualifiedName = splitHostName(podName);
  const isQualified =
    parsePodOrdinal(podName) === undefined && parsePodOrdinal(qualifiedName.name) !== undefined;
  return isQualified ? qualifiedName : { name: podName, domain: undefined };
}

/**
 * Returns the server list entry for a standalone server (ZK_REPLICAS=1) whose id cannot be derived from its name. Such
 * a server keeps the id that is stored on its volume, or else gets the lowest id. In all other cases, the result is
 * undefined.
 *
 * A StatefulSet pod never gets an entry here, and always takes its id from its ordinal. Otherwise, three pods with
 * ZK_REPLICAS=1 set by mistake would run as three separate ensembles.
 */
function resolveStandaloneServer(
  settings: Settings,
  localName: LocalHostName,
  host: HostIdentity,
): Member | undefined {
  const { ensemble, membership, myid, observerOf, ordinalsStart, replicas } = settings;
  const hasExplicitIdentity = ensemble !== undefined || myid !== undefined || observerOf !== undefined;
  if (replicas !== 1 || hasExplicitIdentity || membership === 'dynamic') return undefined;
  const { ordinal } = parsePodOrdinal(localName.name) ?? {};
  // A number up to 255 at the end of a pod name is a StatefulSet ordinal. The random suffix of a Deployment's pod can
  // be numeric too, but it has five digits.
  if (host.isPod && ordinal !== undefined && ordinal <= 255) return undefined;
  const id = host.readIdFromVolume?.() ?? ordinalsStart + getIdOffset(settings);
  return { ...createJoiningMember(settings, localName, id), role: 'participant' };
}

function* checkPeerType({ peerType }: Settings, { id, role }: Member): Generator<Finding> {
  if (peerType !== undefined && peerType !== role)
    yield createFinding('ZK-IDENTITY-002', {
      subject: 'ZK_PEER_TYPE',
      problem: `the value is ${peerType}, but the server list has member ${id} as ${role}`,
      remedy:
        'mark observers in ZK_ENSEMBLE (host:2888:3888:observer), and use the same list on every member',
    });
}

/**
 * Reports an error if the server list has short host names and their DNS domain is unknown. The members could then not
 * resolve each other.
 */
function* checkDomain(
  { ensemble = [], podName }: Settings,
  { hostName }: HostIdentity,
  { localName, members }: { localName: LocalHostName; members: readonly Member[] },
): Generator<Finding> {
  // If the entries have explicit ids (`server.1=zk1`), their host names are used as written, so no domain is needed.
  const hasExplicitIds = ensemble.some(({ id }) => id !== undefined);
  if (members.length < 2 || localName.domain !== undefined || hasExplicitIds) return;
  if (!members.some(({ host }) => needsDomain(host))) return;
  const [firstEntry] = ensemble;
  const podNameDiffersFromHost = podName !== undefined && podName !== splitHostName(hostName).name;
  // With ZK_DOMAIN alone, a node named worker-1 would pass for a pod of the StatefulSet "worker".
  const hostNetworkAdvice =
    podName === undefined
      ? `if ${localName.name} is the name of the node, as with hostNetwork, set POD_NAME from metadata.name; then `
      : '';
  yield createFinding('ZK-IDENTITY-003', {
    subject: 'ZK_DOMAIN',
    problem: `the variable is not set and the host ${hostName} ${podNameDiffersFromHost ? `is not ${podName}` : 'has no domain'}, so peers could not resolve the short name ${localName.name}`,
    remedy:
      firstEntry === undefined
        ? {
            kubernetes: `${hostNetworkAdvice}set serviceName in the StatefulSet, or ZK_DOMAIN=zk-headless.default.svc.cluster.local`,
            docker: `replace ZK_REPLICAS with a list of the service names, as in ${COMPOSE_SERVER_LIST_EXAMPLE}`,
          }
        : `set ZK_DOMAIN, or list the members with their ids, as in server.1=${firstEntry.host}, if the short names resolve (Docker Compose)`,
  });
}
