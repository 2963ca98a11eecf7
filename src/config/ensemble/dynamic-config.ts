import type { RequestResult } from '../../util/request-result.ts';
import { parseZxid } from '../../zookeeper/zxid.ts';
import type { Role } from '../settings/types/server-list.ts';
import { formatQuorumAddress, isSameHost, type Member } from './member.ts';

/** A dynamic configuration that the ensemble has committed: its members and their roles. */
export interface CommittedConfiguration {
  /** The zxid of the reconfig that created the configuration. A newer configuration has a higher version. */
  readonly version: bigint;
  readonly members: readonly Member[];
  /** True if the configuration was read from a zoo.cfg.dynamic file on the volume, and not learned from peers. */
  readonly isOnVolume?: boolean;
  /**
   * True if the `server.N` lines of this configuration include client ports. zk-entrypoint never passes such a file to
   * ZooKeeper unchanged, because it sets the client port in zoo.cfg.
   */
  readonly hasClientPorts?: true;
}

type MemberList = Pick<CommittedConfiguration, 'members'>;

export type DynamicConfigParseResult =
  | { readonly kind: 'read'; readonly configuration: CommittedConfiguration }
  | { readonly kind: 'invalid'; readonly line: string; readonly configuration?: undefined };

const SERVER_LINE_PATTERN = /^server\.(\d+)\s*=\s*(.+)$/;
const VERSION_LINE_PATTERN = /^version\s*=\s*([0-9a-f]+)$/i;

/**
 * Matches the value of a `server.N` line: `host:2888:3888[:role][;[address:]clientPort]`. When ZooKeeper writes such a
 * line, it always includes the role and puts IPv6 addresses in brackets (QuorumServer.toString). In 3.10, a secure
 * client address may follow after another semicolon.
 */
const SERVER_ADDRESS_PATTERN =
  /^(\[[0-9a-fA-F:.]+\]|[^:;|[\]]+):(\d+):(\d+)(?::(participant|observer))?(?:;\S+)?$/;

/**
 * Parses the `/zookeeper/config` znode or a dynamic configuration file. A file has its version only in its file name,
 * so the caller passes that as `fileVersion` (QuorumPeerConfig.getVersionFromFilename).
 *
 * Members with several addresses are not supported. Neither are groups and weights: ZooKeeper has no incremental
 * reconfig for them, and their quorums are not simple majorities (QuorumMaj).
 */
export function parseDynamicConfig(text: string, fileVersion?: bigint): DynamicConfigParseResult {
  const lines = text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'));
  let version = fileVersion;
  const members = new Map<number, Member>();
  for (const line of lines) {
    const versionText = VERSION_LINE_PATTERN.exec(line)?.[1];
    const member = parseServerLine(line);
    if (versionText !== undefined) version = parseZxid(versionText);
    else if (member !== undefined && !members.has(member.id)) members.set(member.id, member);
    else return { kind: 'invalid', line };
  }
  if (version === undefined || members.size === 0) return { kind: 'invalid', line: lines.at(-1) ?? '' };
  const sortedMembers = [...members.values()].sort((a, b) => a.id - b.id);
  const clientPortsField = text.includes(';') ? ({ hasClientPorts: true } as const) : {};
  return { kind: 'read', configuration: { version, members: sortedMembers, ...clientPortsField } };
}

/** Parses the dynamic configuration that a peer reports at its `/status` endpoint. */
export function parseReportedConfig({
  version,
  servers,
}: SerializedDynamicConfig): CommittedConfiguration | undefined {
  return parseDynamicConfig(servers.join('\n'), parseZxid(version)).configuration;
}

/**
 * Extracts the server's active dynamic configuration from its response to the four-letter command `conf` (ConfCommand,
 * QuorumZooKeeperServer).
 */
export function parseConfResponse(response: RequestResult): CommittedConfiguration | undefined {
  if (response.kind !== 'answer') return undefined;
  const lines = response.text.split('\n').filter((line) => /^(server\.\d+|version)\s*=/.test(line));
  return parseDynamicConfig(lines.join('\n')).configuration;
}

function parseServerLine(line: string): Member | undefined {
  const [, id, serverAddress] = SERVER_LINE_PATTERN.exec(line) ?? [];
  if (serverAddress === undefined) return undefined;
  const [, host, serverPort, electionPort, role] = SERVER_ADDRESS_PATTERN.exec(serverAddress) ?? [];
  if (host === undefined) return undefined;
  return {
    id: Number(id),
    host: host.replace(/^\[|\]$/g, ''),
    serverPort: Number(serverPort),
    electionPort: Number(electionPort),
    role: (role ?? 'participant') as Role,
  };
}

/**
 * Formats the `server.N` lines for a dynamic configuration file or a reconfig request. There is no `version` line,
 * because ZooKeeper rejects one in both places.
 *
 * The lines have no client port, which is set in zoo.cfg instead. If they had one, Apache Curator clients would rebuild
 * their connection string from the lines (EnsembleTracker). That string would bypass TLS and contain the current IP
 * addresses.
 */
export function formatServerLines({ members }: MemberList): string[] {
  return members.map((member) => `server.${member.id}=${formatQuorumAddress(member)}:${member.role}`);
}

export function listConfigVoterIds({ members }: MemberList): readonly number[] {
  return members.filter(({ role }) => role === 'participant').map(({ id }) => id);
}

export function hasExactMembers({ members }: MemberList, ids: readonly number[]): boolean {
  return members.length === ids.length && members.every(({ id }) => ids.includes(id));
}

/** Compares two server lists, in which a host name may be written with or without its domain. */
export function hasSameServers(first: MemberList, second: MemberList): boolean {
  const members = first.members.map((member) => {
    const { host } = second.members.find(({ id }) => id === member.id) ?? member;
    return isSameHost(host, member.host) ? { ...member, host } : member;
  });
  return formatServerLines({ members }).join() === formatServerLines(second).join();
}

export function includesMember({ members }: MemberList, id: number): boolean {
  return members.some((member) => member.id === id);
}

export function pickNewerConfig(
  first: CommittedConfiguration | undefined,
  second: CommittedConfiguration | undefined,
): CommittedConfiguration | undefined {
  if (first === undefined || second === undefined) return first ?? second;
  return second.version > first.version ? second : first;
}

export function isSameConfiguration(first: CommittedConfiguration, second: CommittedConfiguration): boolean {
  return (
    first.version === second.version &&
    formatServerLines(first).join('\n') === formatServerLines(second).join('\n')
  );
}

/** A committed configuration as it is serialized in `/status`. */
export interface SerializedDynamicConfig {
  /** The zxid of the reconfig, in hexadecimal. */
  readonly version: string;
  /** Server lines, such as `server.1=zk-0.zk:2888:3888:participant;2181`. */
  readonly servers: readonly string[];
}
