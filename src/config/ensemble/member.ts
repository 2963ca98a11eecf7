import { createFinding, type Finding } from '../../findings/finding.ts';
import type { Settings } from '../settings/table.ts';
import { isIPv4, normalizeHost } from '../settings/types/hosts.ts';
import { bracketIPv6, type EnsembleEntry, type Role } from '../settings/types/server-list.ts';

/** One server of the ensemble, as it is listed in every member's zoo.cfg. */
export interface Member {
  readonly id: number;
  /** A host name or an IP address (IPv6 without brackets). */
  readonly host: string;
  readonly serverPort: number;
  readonly electionPort: number;
  readonly role: Role;
  /**
   * The client port of this member, if the server list specifies one. Otherwise, all members have the same client port.
   */
  readonly clientPort?: number;
  /**
   * The wildcard address (0.0.0.0 or ::), if the server list gives one for the local member. The local zoo.cfg then has
   * this address instead of `host` in the member's own `server.N` line. A restored single server has 127.0.0.1 here.
   */
  readonly wildcard?: string;
}

/** An example of a server list for Docker Compose. */
export const COMPOSE_SERVER_LIST_EXAMPLE = 'ZK_ENSEMBLE="server.1=zk1 server.2=zk2 server.3=zk3"';

/** The server list, and the identity of the local member in it. */
export interface Ensemble {
  readonly myid: number;
  /** The entry of the local member in the server list. */
  readonly self: Member;
  /** The name of this member, usually its pod name. */
  readonly name: string;
  /**
   * The role that this member should get once it has joined a running ensemble. It is absent if the member is already
   * in the configured server list, and so does not have to join.
   */
  readonly targetRole?: Role;
  /** The members, sorted by id. A single member means a standalone server. */
  readonly members: readonly Member[];
}

/** Formats `host:serverPort:electionPort`, with an IPv6 address in brackets. */
export function formatQuorumAddress({ host, serverPort, electionPort }: Member): string {
  return `${bracketIPv6(host)}:${serverPort}:${electionPort}`;
}

/**
 * Describes this member for a message, as in "server 2, one of 3". The wording "2 of 3" would mislead, because ids do
 * not have to start at 1.
 */
export function describeLocalServer({ myid, members }: Pick<Ensemble, 'myid' | 'members'>): string {
  return members.length === 1 ? `server ${myid}` : `server ${myid}, one of ${members.length}`;
}

export function listVotingMembers({ members }: Pick<Ensemble, 'members'>): readonly Member[] {
  return members.filter(({ role }) => role === 'participant');
}

/** Returns the number of voters that form a quorum, which is more than half (QuorumMaj). */
export function quorumSize(voterCount: number): number {
  return Math.floor(voterCount / 2) + 1;
}

/** Splits a StatefulSet pod name such as `zk-2` into its base name and its decimal ordinal. */
export function parsePodOrdinal(
  podName: string,
): { readonly base: string; readonly ordinal: number } | undefined {
  const [, base, digits] = /^(.+)-(\d{1,9})$/.exec(podName) ?? [];
  return base === undefined || digits === undefined
    ? undefined
    : { base, ordinal: Number.parseInt(digits, 10) };
}

/** The short name of this member, and the DNS domain of the members if it is known. */
export interface LocalHostName {
  readonly name: string;
  readonly domain: string | undefined;
}

/** Splits a host name at its first dot: `zk-1.zk-headless.default` has the domain `zk-headless.default`. */
export function splitHostName(hostName: string): LocalHostName {
  const trimmed = hostName.trim().replace(/\.$/, '');
  const dot = trimmed.indexOf('.');
  return dot < 0
    ? { name: trimmed, domain: undefined }
    : { name: trimmed.slice(0, dot), domain: trimmed.slice(dot + 1) };
}

/** The default id of the first pod in a StatefulSet of observers. It leaves the ids 1 to 100 for voters. */
export const DEFAULT_OBSERVER_ID_OFFSET = 101;

/** Returns the number that is added to a pod's ordinal to get its server id. */
export function getIdOffset({ myidOffset, observerOf }: Pick<Settings, 'myidOffset' | 'observerOf'>): number {
  return myidOffset ?? (observerOf === undefined ? 1 : DEFAULT_OBSERVER_ID_OFFSET);
}

/**
 * Returns the ordinal of the first pod in this member's StatefulSet, which is normally ZK_ORDINALS_START. For an
 * observer with ZK_OBSERVER_OF it is 0, because ZK_ORDINALS_START then describes the StatefulSet of the voters.
 */
export function getFirstOrdinal({ ordinalsStart, observerOf }: Settings): number {
  return observerOf === undefined ? ordinalsStart : 0;
}

/** Builds the server list from ZK_ENSEMBLE or ZK_REPLICAS. */
export function buildServerList(settings: Settings, localName: LocalHostName, isPod = true): Member[] {
  const entries = settings.ensemble ?? listReplicaEntries(settings, localName.name);
  // With ZK_OBSERVER_OF, the entries describe the voters, whose ids use the default offset of 1. ZK_MYID_OFFSET then
  // applies only to the ids of the observers.
  const ids = assignIds(entries, settings.observerOf === undefined ? getIdOffset(settings) : 1);
  // A wildcard address (0.0.0.0) in the server list normally stands for the local member. If the local member is also
  // listed by name, the wildcard belongs to another member and is left as it is.
  const isListedByName = entries.some(({ host }) => getFirstLabel(host) === localName.name);
  // Outside Kubernetes, this member's `server.N` line keeps its wildcard address (0.0.0.0) instead of getting the
  // container's host name, which peers on other hosts could not resolve.
  //
  // That matters because a member sends the address in its own line to its peers. Peers with higher ids connect back to
  // that address unless it is a wildcard (QuorumCnxManager.InitialMessage).
  //
  // With dynamic membership the wildcard cannot be kept, because all members share one configuration.
  const shouldKeepWildcard =
    !isPod && !isListedByName && settings.membership === 'static' && entries.length > 1;
  return entries.map((entry, index) => ({
    id: ids[index] as number,
    host: isListedByName ? resolveListedHost(entry, localName) : resolveHost(entry, localName),
    serverPort: entry.serverPort ?? settings.serverPort,
    electionPort: entry.electionPort ?? settings.electionPort,
    role: entry.role,
    ...(shouldKeepWildcard && isWildcard(entry) && { wildcard: entry.host }),
    ...(entry.clientPort && { clientPort: entry.clientPort }),
  }));
}

function listReplicaEntries(
  { replicas = 0, observerOf, ordinalsStart }: Settings,
  podName: string,
): EnsembleEntry[] {
  const [voterStatefulSet, ...domainLabels] = observerOf?.split('.') ?? [];
  const statefulSetName = voterStatefulSet ?? parsePodOrdinal(podName)?.base;
  const domainSuffix = domainLabels.length === 0 ? '' : `.${domainLabels.join('.')}`;
  const getPodHost = (ordinal: number) =>
    statefulSetName === undefined ? podName : `${statefulSetName}-${ordinal}${domainSuffix}`;
  return Array.from({ length: replicas }, (_, index) => ({
    host: getPodHost(ordinalsStart + index),
    role: 'participant' as const,
  }));
}

/**
 * Returns the host name of a server list entry. The server lists of other ZooKeeper images give the local member a
 * wildcard address (0.0.0.0), which is replaced here with the local member's name.
 */
function resolveHost(entry: EnsembleEntry, localName: LocalHostName): string {
  return isWildcard(entry)
    ? qualifyHost(localName.name, localName.domain)
    : resolveListedHost(entry, localName);
}

function isWildcard({ host }: EnsembleEntry): boolean {
  return host === '0.0.0.0' || normalizeHost(host) === '::';
}

function resolveListedHost({ host, id }: EnsembleEntry, localName: LocalHostName): string {
  return id === undefined ? qualifyHost(host, localName.domain) : host;
}

/**
 * Returns the server id of each entry in the server list. An entry without an explicit id gets its pod ordinal plus
 * `offset`. If any ordinal is missing or occurs twice, the position in the list is used instead of the ordinal.
 */
function assignIds(entries: readonly EnsembleEntry[], offset: number): number[] {
  const ordinals = entries.map(({ host }) => parsePodOrdinal(getFirstLabel(host))?.ordinal);
  const hasUniqueOrdinals =
    ordinals.every((ordinal) => ordinal !== undefined) && new Set(ordinals).size === entries.length;
  return entries.map(
    ({ id }, index) => id ?? (hasUniqueOrdinals ? (ordinals[index] as number) : index) + offset,
  );
}

function getFirstLabel(host: string): string {
  return host.includes(':') || isIPv4(host) ? '' : (host.split('.')[0] as string);
}

/** Checks whether a host name is a short name, such as `zk-0`, which resolves only with a domain appended. */
export function needsDomain(host: string): boolean {
  return !host.includes('.') && !host.includes(':') && host !== 'localhost';
}

function qualifyHost(host: string, domain: string | undefined): string {
  return needsDomain(host) && domain !== undefined ? `${host}.${domain}` : host;
}

/** Reports a server list with ids out of range, duplicate addresses or no voter. */
export function* checkServerList(settings: Settings, members: readonly Member[]): Generator<Finding> {
  const { replicas, ensemble } = settings;
  if (replicas !== undefined && ensemble !== undefined && replicas !== members.length)
    yield createFinding('ZK-IDENTITY-002', {
      subject: 'ZK_REPLICAS',
      problem: `the value is ${replicas}, but ZK_ENSEMBLE lists ${members.length} members`,
      remedy: 'remove one of the two variables, or make them consistent',
    });
  yield* checkIdOffset(settings);
  for (const { id, host } of members)
    if (id < 0 || id > 255)
      yield createFinding('ZK-IDENTITY-002', {
        subject: host,
        problem: `this member would get the id ${id}, which is outside the range 0 to 255`,
        remedy: 'change ZK_MYID_OFFSET (the id is the ordinal plus the offset)',
      });
  yield* checkDuplicateAddresses(members);
  if (members.length > 0 && members.every(({ role }) => role === 'observer'))
    yield createFinding('ZK-IDENTITY-002', {
      subject: 'ZK_ENSEMBLE',
      problem: 'every member is an observer',
      remedy: 'make at least one member a participant',
    });
}

/**
 * Reports an error if ZK_MYID_OFFSET is set while ZK_ENSEMBLE repeats an ordinal, as with zk-0 and zko-0. In such a
 * list, ids are assigned by position. The offset would shift the ids of all members, but only in this member's zoo.cfg.
 */
function* checkIdOffset({ ensemble = [], myidOffset, observerOf }: Settings): Generator<Finding> {
  const ordinals = ensemble.flatMap(({ host, id }) =>
    id === undefined ? (parsePodOrdinal(getFirstLabel(host))?.ordinal ?? []) : [],
  );
  const areIdsAssignedByListOrder =
    ordinals.length === ensemble.length && new Set(ordinals).size < ordinals.length;
  if (areIdsAssignedByListOrder && myidOffset !== undefined && observerOf === undefined)
    yield createFinding('ZK-IDENTITY-002', {
      subject: 'ZK_MYID_OFFSET',
      problem: `the offset ${myidOffset} shifts the ids of all members in ZK_ENSEMBLE, but only in the configuration of this member`,
      remedy:
        'remove the variable and list each member with its id, as in zk-0:2888:3888::1, or set ZK_OBSERVER_OF for observers in a separate StatefulSet',
    });
}

function* checkDuplicateAddresses(members: readonly Member[]): Generator<Finding> {
  const idsByEndpoint = new Map<string, number>();
  for (const { id, host, serverPort, electionPort } of members) {
    const address = bracketIPv6(normalizeHost(host));
    const endpoints = new Set([`${address}:${serverPort}`, `${address}:${electionPort}`]);
    for (const endpoint of endpoints) {
      const conflictingId = idsByEndpoint.get(endpoint);
      if (conflictingId !== undefined)
        yield createFinding('ZK-IDENTITY-004', {
          subject: 'ZK_ENSEMBLE',
          problem: `members ${conflictingId} and ${id} both use the address ${endpoint}`,
          remedy: 'list every member once, and use different ports for members on the same host',
        });
      idsByEndpoint.set(endpoint, id);
    }
    if (endpoints.size === 1)
      yield createFinding('ZK-SETTING-012', {
        subject: 'ZK_ELECTION_PORT',
        problem: `member ${id} (${host}) would use port ${serverPort} both as server port and as election port`,
        remedy: 'use two different ports',
      });
  }
}

/** Compares two hosts of server lists. A short name and its fully qualified form count as the same host. */
export function isSameHost(one: string, other: string): boolean {
  const [first, second] = [one, other].map(
    (host) => `${host.toLowerCase().replace(/^\[|\]$|\.$/g, '')}.`,
  ) as [string, string];
  return first.startsWith(second) || second.startsWith(first);
}
