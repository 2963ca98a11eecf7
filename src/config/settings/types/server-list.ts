import { formatShortList } from '../../../util/escape.ts';
import { acceptValue, rejectValue, type ValueType } from '../setting.ts';
import { isHost, isIPv6 } from './hosts.ts';

export type Role = 'participant' | 'observer';

/** One entry of ZK_ENSEMBLE. Missing fields are filled in later from other settings. */
export interface EnsembleEntry {
  /** A DNS name or an IP address. An IPv6 address has no brackets. */
  readonly host: string;
  readonly serverPort?: number;
  readonly electionPort?: number;
  readonly role: Role;
  readonly clientPort?: number;
  /** The server id, if the entry specifies one. ZK_DOMAIN is not appended to the host of an entry with an id. */
  readonly id?: number;
}

/** Matches one member, in the form `[server.ID=]HOST[:QUORUM_PORT:ELECTION_PORT][:ROLE][::ID][;CLIENT_PORT]`. */
const MEMBER_PATTERN =
  /^(?:server\.(\d{1,9})=)?(?:\[([0-9a-f:.%a-z]+)\]|([^:[\]\s]+))(?::(\d+):(\d+))?(?::(participant|observer))?(?:::(\d{1,9}))?(?:;(\d{1,5}))?$/i;

/**
 * Finds the members in ZK_ENSEMBLE. A semicolon normally separates two members. The exception is `server.N=…;2181`,
 * where the number after the semicolon is the client port, as in zoo.cfg.
 */
const LIST_ITEM_PATTERN = /server\.\d+=[^;,\s]+;\d+(?![^;,\s])|[^;,\s]+/gi;

export const ensembleList: ValueType<readonly EnsembleEntry[]> = {
  description:
    'a semicolon-separated list of members, each as host, host:2888:3888 or host:2888:3888:observer, or with an id as server.1=host:2888:3888, server.1=host:2888:3888;2181 or host:2888:3888::1',
  format: (entries) => entries.map(formatEntry).join(';'),
  parse(text) {
    const items: readonly string[] = text.match(LIST_ITEM_PATTERN) ?? [];
    const entries = items.flatMap((item) => parseEntry(item) ?? []);
    const invalidItems = items.filter((item) => parseEntry(item) === undefined);
    if (invalidItems.length > 0 || items.length === 0)
      return rejectValue(
        invalidItems.length === 0
          ? 'lists no members'
          : `has an invalid entry (${formatShortList(invalidItems)})`,
        'write each member as zk-0, zk-0.zk-headless:2888:3888 or [fd00::1]:2888:3888:observer, and set the client port in ZK_CLIENT_PORT',
      );
    // Require a unique id for every member, or no ids at all. An id that had to be guessed could collide with the
    // explicit id of another member.
    const ids = entries.flatMap(({ id }) => id ?? []);
    return ids.length === 0 || new Set(ids).size === entries.length
      ? acceptValue(entries)
      : rejectValue(
          'has ids for only some members, or has a duplicate id',
          'specify a unique id for every member, or no ids at all',
        );
  },
};

function parseEntry(text: string): EnsembleEntry | undefined {
  const [
    ,
    prefixId,
    ipv6Address,
    hostName,
    serverPortText,
    electionPortText,
    role = 'participant',
    suffixId,
    clientPortText,
  ] = MEMBER_PATTERN.exec(text) ?? [];
  const host = ipv6Address ?? hostName?.replace(/\.$/, '');
  if (host === undefined) return undefined;
  const isValidHost = ipv6Address === undefined ? isHost(host) : isIPv6(ipv6Address);
  const hasTwoIds = prefixId !== undefined && suffixId !== undefined;
  // An IPv6 address without brackets, such as `fd00::1`, must not be read as the host fd00 with the id 1.
  if (!isValidHost || isIPv6(text) || hasTwoIds) return undefined;
  const ports = [serverPortText, electionPortText, clientPortText].map((digits) =>
    digits === undefined ? undefined : Number(digits),
  );
  if (ports.some((port) => port !== undefined && (port < 1 || port > 65_535))) return undefined;
  const [serverPort, electionPort, clientPort] = ports;
  const id = prefixId ?? suffixId;
  return {
    host,
    // ZooKeeper ignores the case of the role (QuorumServer.getType).
    role: role.toLowerCase() as Role,
    ...(serverPort && electionPort ? { serverPort, electionPort } : {}),
    ...(id === undefined ? {} : { id: Number(id) }),
    ...(clientPort && { clientPort }),
  };
}

function formatEntry({ host, serverPort, electionPort, role, id, clientPort }: EnsembleEntry): string {
  const address = `${id === undefined ? '' : `server.${id}=`}${bracketIPv6(host)}`;
  const ports = serverPort === undefined ? '' : `:${serverPort}:${electionPort}`;
  return `${address}${ports}${role === 'observer' ? ':observer' : ''}${clientPort ? `;${clientPort}` : ''}`;
}

/** Puts an IPv6 address in brackets so that a port can follow it. Other hosts are returned unchanged. */
export function bracketIPv6(host: string): string {
  return host.includes(':') ? `[${host}]` : host;
}
