/** The valid values of a zoo.cfg key. ZooKeeper misreads other values, usually without a warning. */
interface ValueType {
  accepts(value: string): boolean;
  /** Describes a valid value in words, for the message that tells the user how to fix an invalid value. */
  readonly expected: string;
  /** True if an invalid value makes ZooKeeper exit at startup. */
  readonly isFatal?: true;
}

const isPlainInteger = (value: string) => /^-?(0|[1-9]\d{0,17})$/.test(value);
const PLAIN_INTEGER_DESCRIPTION = 'an integer without a unit or leading zeros';

/**
 * Creates the value type for a key that names a Java class. The type accepts the listed ZooKeeper classes, and any
 * class outside the `org.apache.zookeeper` package.
 */
function createClassNameType(...implementations: readonly string[]): ValueType {
  const qualifiedClassNames = implementations.map((name) => `org.apache.zookeeper.${name}`);
  return {
    accepts: (name) =>
      qualifiedClassNames.includes(name) || /^(?!org\.apache\.zookeeper\.)[\w$]+(\.[\w$]+)+$/.test(name),
    expected: `a fully qualified class name, such as ${qualifiedClassNames[0]}`,
    isFatal: true,
  };
}

export const VALUE_TYPES = {
  /**
   * Only `true` and `false` are accepted. Java's Boolean.getBoolean silently treats any other value as false, and so
   * does ZooKeeper's QuorumPeerConfig before 3.5.
   */
  boolean: { accepts: (value) => /^(true|false)$/i.test(value), expected: 'true or false' },
  /**
   * ZooKeeper compares these values with `yes` or `no` (for example in FileTxnLog). `forceSync=false` would therefore
   * leave forceSync enabled.
   */
  'yes or no': { accepts: (value) => /^(yes|no)$/.test(value), expected: 'yes or no' },
  /**
   * ZooKeeper reads these keys with Java's Integer.getInteger. That method silently uses the default for a value with
   * a unit, such as `1m`, and reads `010` as octal 8.
   */
  number: {
    accepts: (value) => isPlainInteger(value) && Math.abs(Number(value)) < 2 ** 31,
    expected: PLAIN_INTEGER_DESCRIPTION,
  },
  /**
   * ZooKeeper reads these keys with Java's Long.getLong. That method silently uses the default for a value with a
   * unit, such as `1m`, and reads `010` as octal 8.
   */
  'long number': { accepts: isPlainInteger, expected: PLAIN_INTEGER_DESCRIPTION },
  /**
   * The class name of an authentication provider. ZooKeeper's ProviderRegistry skips a class that does not
   * exist, so with a mistyped name no client could use that provider.
   */
  provider: {
    accepts: (name) =>
      /^(?!org\.apache\.zookeeper\.)[\w$]+(\.[\w$]+)+$/.test(name) ||
      /^org\.apache\.zookeeper\.server\.auth\.\w+AuthenticationProvider$/.test(name),
    expected:
      'a fully qualified class name, such as org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
  },
  /** ZooKeeper parses these values with Java's Integer.parseInt or Long.parseLong, which throw on invalid input. */
  integer: {
    accepts: (value) => /^[+-]?\d+$/.test(value),
    expected: 'an integer without a unit',
    isFatal: true,
  },
  /** ZooKeeper parses these values with Java's Double.parseDouble, which throws on invalid input. */
  decimal: {
    accepts: (value) => /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?[df]?$/i.test(value),
    expected: 'a number such as 0.5',
    isFatal: true,
  },
  /** The class that handles client connections. ZooKeeper loads it in ServerCnxnFactory.createFactory. */
  'connection factory': createClassNameType('server.NettyServerCnxnFactory', 'server.NIOServerCnxnFactory'),
  /** The class that manages watches. ZooKeeper loads it in WatchManagerFactory. */
  'watch manager': createClassNameType('server.watch.WatchManagerOptimized', 'server.watch.WatchManager'),
  /** Values of this type are not validated here. ZooKeeper either accepts any value or exits with a clear error. */
  text: { accepts: () => true, expected: 'a string' },
} as const satisfies Readonly<Record<string, ValueType>>;
