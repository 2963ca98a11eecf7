import type { ClientAddress } from '../../zookeeper/client-types.ts';
import { defineValueType, type ValueType } from '../settings/setting.ts';
import { isHost, isIPv6 } from '../settings/types/hosts.ts';
import { portType } from '../settings/types/numbers.ts';
import { bracketIPv6 } from '../settings/types/server-list.ts';

const HOST_AND_PORT_PATTERN = /^(?:\[([^\]]+)\]|([^:]+))(?::(\d+))?$/;

/** Parses the connection string of the `--connect` option. A string that lists the same member twice is invalid. */
export const connectStringType: ValueType<readonly NamedClientAddress[]> = defineValueType(
  'host:port,host:port, such as zk-0.zk-headless:2181,zk-1.zk-headless:2181 or [fd00::1]:2181',
  (text) => {
    const members = text.split(',').flatMap((address) => parseAddress(address.trim()) ?? []);
    const names = new Set(members.map(({ name }) => name));
    return names.size === text.split(',').length ? members : undefined;
  },
);

function parseAddress(address: string): NamedClientAddress | undefined {
  // The default port is that of zkCli.sh (ConnectStringParser.DEFAULT_PORT).
  const [, ipv6Address, name = '', portText = '2181'] = HOST_AND_PORT_PATTERN.exec(address) ?? [];
  const parsedPort = portType.parse(portText);
  if (!parsedPort.ok || !(ipv6Address === undefined ? isHost(name) : isIPv6(ipv6Address))) return undefined;
  const host = ipv6Address ?? name;
  return { name: `${bracketIPv6(host)}:${parsedPort.value}`, host, port: parsedPort.value };
}

// The characters that ZooKeeper rejects in a znode path (PathUtils.validatePath): control characters, surrogates,
// private use characters, and U+FFF0 to U+FFFF.
const FORBIDDEN_CHARACTERS = /[\p{Cc}\p{Cs}\p{Co}\ufff0-\uffff]/u;

/**
 * Parses a znode path by the rules of PathUtils.validatePath. Paths in ZooKeeper's own /zookeeper subtree are
 * rejected.
 */
export const znodePathType: ValueType<string> = defineValueType(
  'znode path, such as /hello or /test/hello, outside /zookeeper',
  (text) => {
    const pathSegments = text.slice(1).split('/');
    const isUserZnode =
      pathSegments[0] !== 'zookeeper' && !pathSegments.some((segment) => ['', '.', '..'].includes(segment));
    const isValidPath =
      text.startsWith('/') && (isUserZnode || text === '/') && !FORBIDDEN_CHARACTERS.test(text);
    return isValidPath ? text : undefined;
  },
);

/** The client address of a member, with the name under which command output shows that member. */
export interface NamedClientAddress extends ClientAddress {
  readonly name: string;
  /** The TLS client port, if clients can connect only with TLS. */
  readonly securePort?: number;
}
