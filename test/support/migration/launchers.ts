import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  buildMinimalEnv,
  buildPlainServerCommand,
  type Command,
  type Launcher,
  type MemberSpec,
} from '../local-ensemble/launch.ts';
import type { SourceImage, SourceMember } from './source-images.ts';
import { RUN_WITH_MOUNTS } from './volume-layout.ts';

/** The paths of Java, zk-entrypoint and the two ZooKeeper distributions that a migration test uses. */
export interface Installations {
  readonly javaHome: string;
  readonly program: string;
  /** The ZooKeeper distribution of the source image. */
  readonly sourceZkHome: string;
  /** The ZooKeeper distribution that zk-entrypoint runs. */
  readonly targetZkHome: string;
}

/** The parts of a pod's DNS name, such as `zk-zookeeper-0.zk-zookeeper-headless.default.svc.cluster.local`. */
interface PodNaming {
  readonly statefulSet: string;
  readonly domain: string;
}

const OLD_NAMING: PodNaming = {
  statefulSet: 'zk-zookeeper',
  domain: 'zk-zookeeper-headless.default.svc.cluster.local',
};
const NEW_NAMING: PodNaming = { statefulSet: 'zk', domain: 'zk-headless.default.svc.cluster.local' };

const formatHostname = ({ statefulSet, domain }: PodNaming, id: number) =>
  `${statefulSet}-${id - 1}.${domain}`;

/** The subdirectories of a member's directory that act as its volumes. */
export const VOLUME_DIRECTORIES = ['volume', 'logs'];

/**
 * Simulates the image that the ensemble migrates from. It runs plain ZooKeeper with that image's zoo.cfg and
 * directory layout.
 */
export function launchSourceImage(
  source: SourceImage,
  { javaHome, sourceZkHome: zkHome }: Installations,
): Launcher {
  return (spec) => {
    const zooCfgPath = prepareDirectories(source, spec);
    return wrapWithMounts(source, spec, buildPlainServerCommand({ javaHome, zkHome }, zooCfgPath));
  };
}

/** Runs zk-entrypoint as a drop-in replacement, with the variables of the source image's manifest. */
export function launchInPlace(source: SourceImage, installations: Installations): Launcher {
  return (spec) => {
    prepareDirectories(source, spec);
    return wrapWithMounts(
      source,
      spec,
      buildEntrypointCommand(spec, installations, source.variables(describeSourceMember(spec, source))),
    );
  };
}

/** Runs zk-entrypoint in a new StatefulSet on the old PVCs, with the variables that chart/ and image/kubernetes set. */
export function launchInNewStatefulSet(
  { zooCfgPath: _, ...source }: SourceImage,
  installations: Installations,
): Launcher {
  return (spec) => {
    prepareDirectories(source, spec);
    const { address } = describeSourceMember(spec, source);
    const variables = {
      POD_NAME: `${NEW_NAMING.statefulSet}-${spec.id - 1}`,
      ZK_REPLICAS: '3',
      ZK_DOMAIN: NEW_NAMING.domain,
      ZK_MYID_OFFSET: String(source.firstId),
      ZK_CLIENT_PORT: String(address.clientPort),
      ZK_CLIENT_ADDRESS: formatHostname(NEW_NAMING, spec.id),
      ZK_SERVER_PORT: String(address.serverPort),
      ZK_ELECTION_PORT: String(address.electionPort),
      ZK_TICK_TIME: '500',
      ZK_INIT_LIMIT: '20',
      ZK_SYNC_LIMIT: '10',
      ZK_HEAP_SIZE: '128m',
    };
    return wrapWithMounts(source, spec, buildEntrypointCommand(spec, installations, variables));
  };
}

/**
 * Builds the zk-entrypoint command for a member. Each member gets its own directories and health address,
 * because all members run on one machine.
 */
function buildEntrypointCommand(
  { id, directory, memberAddresses }: MemberSpec,
  { javaHome, program, targetZkHome: zkHome }: Installations,
  variables: Readonly<Record<string, string>>,
): Command {
  const ownAddress = memberAddresses.find((ports) => ports.id === id);
  const env = {
    ...buildMinimalEnv(javaHome),
    ...variables,
    ZK_HOME: zkHome,
    ZK_USER: 'root',
    ZK_CONF_DIR: join(directory, 'conf'),
    ZK_LOG_DIR: join(directory, 'log'),
    ZK_TERMINATION_LOG: join(directory, 'termination-log'),
    ZK_HEALTH_PORT: String(ownAddress?.healthPort),
    ZK_HEALTH_ADDRESS: ownAddress?.host ?? '',
    ZK_STOP_WAIT: '0',
  };
  return { file: program, args: ['start'], env };
}

/** Describes a member with the ids of the source image and the host names of the old StatefulSet. */
function describeSourceMember({ id, memberAddresses }: MemberSpec, { firstId }: SourceImage): SourceMember {
  const membersWithSourceIds = memberAddresses.map((ports) => ({
    id: ports.id - 1 + firstId,
    ports: { ...ports, host: formatHostname(OLD_NAMING, ports.id) },
  }));
  const ownEntry = membersWithSourceIds.find(({ ports }) => ports.id === id);
  if (ownEntry === undefined) throw new RangeError(`there is no member ${id}`);
  return { id: ownEntry.id, address: ownEntry.ports, all: membersWithSourceIds };
}

/** Creates the volumes, myid, zoo.cfg and a hosts file that replaces cluster DNS. Returns the path of zoo.cfg. */
function prepareDirectories(source: SourceImage, spec: MemberSpec): string {
  const { directory, memberAddresses } = spec;
  for (const name of [...VOLUME_DIRECTORIES, 'root']) mkdirSync(join(directory, name), { recursive: true });
  const hostsLines = memberAddresses.map(
    ({ id, host }) => `${host} ${formatHostname(OLD_NAMING, id)} ${formatHostname(NEW_NAMING, id)}`,
  );
  writeFileSync(join(directory, 'hosts'), ['127.0.0.1 localhost', ...hostsLines, ''].join('\n'));
  const member = describeSourceMember(spec, source);
  const [volume = '', mount = ''] =
    Object.entries(source.mounts).find(([, mountPath]) => source.dataDir.startsWith(mountPath)) ?? [];
  const dataDir = join(directory, volume, source.dataDir.slice(mount.length));
  mkdirSync(dataDir, { recursive: true });
  // Write myid only if it is missing. Neither the source image nor zk-entrypoint overwrites an existing myid
  // file.
  const myid = join(dataDir, 'myid');
  if (!existsSync(myid)) writeFileSync(myid, `${member.id}\n`);
  const zooCfgPath = join(directory, 'zoo.cfg');
  writeFileSync(zooCfgPath, `${source.zooCfg(member).join('\n')}\n`);
  return zooCfgPath;
}

function wrapWithMounts(
  { mounts, zooCfgPath }: SourceImage,
  { directory }: MemberSpec,
  { file, args, env }: Command,
): Command {
  const mountPaths = {
    ...mounts,
    hosts: '/etc/hosts',
    ...(zooCfgPath === undefined ? {} : { 'zoo.cfg': zooCfgPath }),
  };
  const mountArgs = Object.entries(mountPaths).map(
    ([name, mountPath]) => `${join(directory, name)}=${mountPath}`,
  );
  return { file: RUN_WITH_MOUNTS, args: [join(directory, 'root'), ...mountArgs, '--', file, ...args], env };
}
