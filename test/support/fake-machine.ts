import type { Machine } from '../../src/config/machine.ts';
import type { TlsStore } from '../../src/config/validation/tls/store-contents.ts';
import { decodeFile, type Variables } from '../../src/util/input.ts';
import type { Distribution, LoggingBackend } from '../../src/zookeeper/distribution.ts';
import { parseZooKeeperVersion, type ZooKeeperVersion } from '../../src/zookeeper/version.ts';

/**
 * The environment, files and installed software that a test wants zk-entrypoint to see. The defaults describe
 * a pod of a three-member StatefulSet.
 */
export interface MachineDescription {
  readonly variables?: Variables;
  readonly hostName?: string;
  readonly domain?: string;
  readonly memoryMiB?: number;
  readonly release?: string;
  readonly logging?: LoggingBackend;
  readonly files?: Readonly<Record<string, string>>;
  /** Files that exist but cannot be read, mapped to the reason. */
  readonly unreadable?: Readonly<Record<string, string>>;
  /** The jars in lib/ in addition to the slf4j and ZooKeeper jars. */
  readonly jars?: readonly string[];
  /** The content of the JDK's `release` file. */
  readonly javaRelease?: string;
  /** Key stores by path. Any other path is reported as missing. */
  readonly stores?: Readonly<Record<string, TlsStore>>;
}

const MISSING_STORE = {
  certificates: [],
  readAtMs: 0,
  problem: { problem: 'does not exist', remedy: 'mount it' },
};

/**
 * Creates an in-memory `Machine`, through which the configuration code reads variables and files without
 * touching the real system.
 */
export function createFakeMachine(description: MachineDescription = {}): Machine {
  const { variables = {}, hostName = 'zk-0', files = {}, stores = {}, memoryMiB = 2_048 } = description;
  return {
    variables,
    hostName,
    memory: { memoryBytes: memoryMiB * 1_048_576, memorySource: 'limit' },
    readText: (path) => {
      const [text, problem] = [files[path], description.unreadable?.[path]];
      if (problem !== undefined) return { ok: false, problem, exists: true };
      return text === undefined ? { ok: false, problem: 'does not exist' } : decodeFile(Buffer.from(text));
    },
    findDomain: async () =>
      'domain' in description ? description.domain : 'zk-headless.default.svc.cluster.local',
    findDistribution: (home) =>
      description.release === undefined
        ? { kind: 'absent' }
        : { kind: 'found', distribution: createDistribution(home, description) },
    inspectTlsStore: async ({ path }) => stores[path] ?? MISSING_STORE,
    findJava: () => '/usr/bin/java',
    readJavaRelease: () => description.javaRelease,
    findFile: () => undefined,
  };
}

function createDistribution(
  home: string,
  { release = '', logging = 'logback', jars: extraJars = [] }: MachineDescription,
): Distribution {
  const names = ['slf4j-api.jar', `zookeeper-${release}.jar`, ...extraJars];
  const jars = names.map((name) => `${home}/lib/${name}`);
  return { home, version: parseZooKeeperVersion(release) as ZooKeeperVersion, jars, logging, assumed: false };
}
