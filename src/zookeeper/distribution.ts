import { parseZooKeeperVersion, type ZooKeeperVersion } from './version.ts';

export type LoggingBackend = 'log4j' | 'logback';

/** A ZooKeeper installation. If none was found on disk, the fields contain assumed values and `assumed` is true. */
export interface Distribution {
  readonly home: string;
  readonly version: ZooKeeperVersion;
  /** The absolute paths of the jars, in class path order. */
  readonly jars: readonly string[];
  readonly logging: LoggingBackend;
  /** True if no installation was found, so that the version is an assumption. */
  readonly assumed: boolean;
}

const SERVER_JAR_PATTERN = /^zookeeper(?:-(\d+\.\d+\.\d+)[^/]*)?\.jar$/;
const AUXILIARY_JAR_PATTERN = /(sources|javadoc|tests?)\.jar$/;

/**
 * Finds the ZooKeeper server jars and the versions in their names. An intact installation has exactly one server jar.
 */
export function findServerJars(paths: readonly string[]) {
  return paths
    .filter((path) => SERVER_JAR_PATTERN.test(baseName(path)) && !AUXILIARY_JAR_PATTERN.test(path))
    .map((path) => ({
      path,
      release: parseZooKeeperVersion(SERVER_JAR_PATTERN.exec(baseName(path))?.[1] ?? ''),
    }));
}

/** Sorts jars in a deterministic order: the SLF4J API, the server, and then the others by name. */
export function sortClassPath(paths: readonly string[]): string[] {
  const getSortKey = (path: string) => {
    const name = baseName(path);
    return `${/^slf4j-api/.test(name) ? 0 : SERVER_JAR_PATTERN.test(name) ? 1 : 2}${name}`;
  };
  return paths.toSorted((a, b) => (getSortKey(a) < getSortKey(b) ? -1 : 1));
}

/** Detects the logging backend. It depends on the installed jars, not on the ZooKeeper version. */
export function detectLoggingBackend(paths: readonly string[]): LoggingBackend {
  return paths.some((path) => baseName(path).startsWith('logback-classic')) ? 'logback' : 'log4j';
}

function baseName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}
