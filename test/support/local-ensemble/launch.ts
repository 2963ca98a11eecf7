import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The address of one member. As with pods, each member has its own IP address and all use the same ports. */
export interface LocalMemberAddress {
  readonly id: number;
  /** A loopback address. On Linux, all of 127.0.0.0/8 is loopback. */
  readonly host: string;
  readonly clientPort: number;
  readonly serverPort: number;
  readonly electionPort: number;
  readonly healthPort: number;
  readonly isObserver?: boolean;
}

/** Formats a member's entry in a server list. */
export function formatServerAddress({
  host,
  serverPort,
  electionPort,
  isObserver,
}: LocalMemberAddress): string {
  return `${host}:${serverPort}:${electionPort}${isObserver ? ':observer' : ''}`;
}

/** The information that is needed to build the command that starts one member. */
export interface MemberSpec {
  readonly id: number;
  /** The member's directory, which already exists. */
  readonly directory: string;
  /** The addresses of all members, ordered by id. */
  readonly memberAddresses: readonly LocalMemberAddress[];
}

/** A command with its complete environment. */
export interface Command {
  readonly file: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** A function that builds the command to start a member. It is called again for every restart. */
export type Launcher = (spec: MemberSpec) => Command;

/** A short tickTime makes elections fast. The small heap is enough for test data. */
const TICK_TIME_MS = 500;
const HEAP_SIZE = '128m';

export const QUORUM_PASSWORD = { ZK_QUORUM_USER: 'zk', ZK_QUORUM_PASSWORD: 'the password of the members' };
/** The settings in which a new Helm release differs from the image. */
export const CHART_DEFAULTS = { ZK_MEMBERSHIP: 'dynamic', ...QUORUM_PASSWORD };

/** The values of ZK_HOME and JAVA_HOME. */
export interface Installation {
  readonly zkHome: string;
  readonly javaHome: string;
}

/**
 * Returns a function that builds the command `<program> start` for a member, as its container would run it.
 * `env` adds or overrides environment variables.
 */
export function createEntrypointLauncher(
  { zkHome, javaHome, program }: Installation & { program: string },
  env: Readonly<Record<string, string>> = {},
): Launcher {
  return ({ id, directory, memberAddresses }) => {
    const ports = findMemberPorts(id, memberAddresses);
    const variables = {
      ZK_HOME: zkHome,
      ZK_ENSEMBLE: memberAddresses.map(formatServerAddress).join(';'),
      ZK_MYID: String(id),
      ZK_CLIENT_PORT: String(ports.clientPort),
      ZK_CLIENT_ADDRESS: ports.host,
      ZK_DATA_DIR: join(directory, 'data'),
      ZK_DATA_LOG_DIR: join(directory, 'datalog'),
      ZK_LOG_DIR: join(directory, 'log'),
      ZK_CONF_DIR: join(directory, 'conf'),
      ZK_HEAP_SIZE: HEAP_SIZE,
      ZK_TICK_TIME: String(TICK_TIME_MS),
      // Only root switches to ZK_USER. Any other user may have no name.
      ZK_USER: 'root',
      ZK_HEALTH_PORT: String(ports.healthPort),
      ZK_HEALTH_ADDRESS: ports.host,
      // Tests often stop all members at once, so a stopping member must not wait for the other members.
      ZK_STOP_WAIT: '0',
      ZK_TERMINATION_LOG: join(directory, 'termination-log'),
    };
    return { file: program, args: ['start'], env: { ...buildMinimalEnv(javaHome), ...variables, ...env } };
  };
}

/**
 * Returns a function that builds the command to run a member as plain ZooKeeper, without zk-entrypoint. Tests
 * and benchmarks use it for comparison.
 */
export function createPlainLauncher(installation: Installation): Launcher {
  return ({ id, directory, memberAddresses }) => {
    const dataDir = join(directory, 'data');
    mkdirSync(dataDir, { recursive: true });
    writeFileSync(join(dataDir, 'myid'), `${id}\n`);
    const zooCfgPath = join(directory, 'zoo.cfg');
    writeFileSync(zooCfgPath, renderZooCfg({ id, data: dataDir, memberAddresses }));
    return buildPlainServerCommand(installation, zooCfgPath);
  };
}

/** Returns the command that runs ZooKeeper without zk-entrypoint, with the given zoo.cfg. */
export function buildPlainServerCommand({ zkHome, javaHome }: Installation, zooCfgPath: string): Command {
  const classPath = [join(zkHome, 'conf'), join(zkHome, 'lib', '*')].join(':');
  const jvmFlags = [
    `-Xmx${HEAP_SIZE}`,
    '-XX:+UseSerialGC',
    '-XX:TieredStopAtLevel=1',
    `-Dzookeeper.log.dir=${dirname(zooCfgPath)}`,
  ];
  const mainClass = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
  const args = [...jvmFlags, '-cp', classPath, mainClass, zooCfgPath];
  return { file: join(javaHome, 'bin', 'java'), args, env: buildMinimalEnv(javaHome) };
}

function renderZooCfg({
  id,
  data,
  memberAddresses,
}: Pick<MemberSpec, 'id' | 'memberAddresses'> & { data: string }): string {
  const serverLines = memberAddresses.map((member) => `server.${member.id}=${formatServerAddress(member)}`);
  return [
    `dataDir=${data}`,
    `clientPort=${findMemberPorts(id, memberAddresses).clientPort}`,
    `clientPortAddress=${findMemberPorts(id, memberAddresses).host}`,
    `tickTime=${TICK_TIME_MS}`,
    'initLimit=20',
    'syncLimit=10',
    'admin.enableServer=false',
    '4lw.commands.whitelist=*',
    ...(serverLines.length > 1 ? serverLines : []),
    '',
  ].join('\n');
}

function findMemberPorts(id: number, memberAddresses: readonly LocalMemberAddress[]): LocalMemberAddress {
  const ports = memberAddresses.find((member) => member.id === id);
  if (ports === undefined) throw new RangeError(`there is no member with id ${id}`);
  return ports;
}

/** Returns a minimal environment, so that the caller's ZK_* variables do not leak into a member. */
export function buildMinimalEnv(javaHome: string): Record<string, string> {
  const { HOME = '/', LANG = 'C.UTF-8', PATH = '/usr/bin:/bin', TZ } = process.env;
  return {
    HOME,
    LANG,
    JAVA_HOME: javaHome,
    // Run zk-entrypoint with the current Node.js, even if an older version comes first on PATH.
    PATH: `${dirname(process.execPath)}:${PATH}`,
    ...(TZ === undefined ? {} : { TZ }),
  };
}
