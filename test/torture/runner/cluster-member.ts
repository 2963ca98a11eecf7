import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sendFourLetterCommand } from '../../../src/zookeeper/io/four-letter-client.ts';
import { buildHangingVolumeEnv } from '../../support/local-ensemble/hanging-volume.ts';
import {
  type Command,
  createEntrypointLauncher,
  type LocalMemberAddress,
} from '../../support/local-ensemble/launch.ts';
import { buildProcessTags } from '../../support/local-ensemble/processes.ts';
import type { ContainerExit } from '../kubelet/container-exit.ts';
import { PipedMember } from '../kubelet/piped-member.ts';
import { HEALTH_PORT, Pod } from '../kubelet/pod.ts';
import type { Network } from '../machine/network.ts';
import { Volume } from '../machine/volume.ts';
import type { PreloadedData } from './preloaded-data.ts';
import { buildTlsEnv } from './tls.ts';

/** The resources and programs that all members of a torture run share. */
export interface RunEnvironment {
  readonly directory: string;
  readonly network: Network;
  /** The maximum number of members. */
  readonly members: number;
  /** Whether the volumes are loop-mounted ext4 images. Otherwise they are plain directories. */
  readonly hasMountedVolumes: boolean;
  /** The path of the zk-entrypoint executable under test. */
  readonly program: string;
  readonly javaHome: string;
  readonly zkHome: string;
  /** A second ZooKeeper version, for upgrade tests. */
  readonly otherZkHome: string | undefined;
  /** The previous version of zk-entrypoint, for upgrade tests. */
  readonly previousProgram?: string | undefined;
  /** The data that every volume has before the first startup. */
  readonly preloadedData?: PreloadedData | undefined;
  /** True if the members with an even id run without the Java extension. */
  readonly isMixed?: boolean;
  /** The directory with the certificate of the members and clients, if they use TLS. */
  readonly certificateDirectory?: string | undefined;
  onExit(exit: ContainerExit): void;
}

const MEMBER_PORTS = { clientPort: 2181, serverPort: 2888, electionPort: 3888, healthPort: HEALTH_PORT };

/** Short timeouts make elections fast. A small preAllocSize makes ZooKeeper notice a full volume immediately. */
const MEMBER_ENV = {
  ZK_READINESS: 'serving',
  ZK_INIT_LIMIT: '20',
  ZK_SYNC_LIMIT: '6',
  ZK_MAX_SESSION_TIMEOUT: '40000',
  ZK_HEAP_SIZE: '160m',
  ZK_STOP_TIMEOUT: '3s',
  ZK_MAX_CLIENT_CNXNS: '0',
  ZK_REPAIR: 'quorum',
  ZK_EXTRA_CONFIG: 'preAllocSize=64',
  JVMFLAGS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1',
};

/**
 * A member of the simulated cluster, with its pod and volume. Changes to `extraEnv`, `program` or `zkHome`
 * take effect at the member's next startup.
 */
export class ClusterMember extends PipedMember {
  readonly volume: Volume;
  readonly pod: Pod;
  /** Additional environment variables, which override all others. */
  extraEnv: Readonly<Record<string, string>>;
  program: string;
  zkHome: string;
  hasChangedVersion = false;
  hasRunEarlierBuild = false;
  /** True while the StatefulSet has too few replicas to include this member. */
  isScaledDown: boolean;
  /**
   * The number of times that the pod has been created. It is part of POD_UID, because a recreated pod gets a
   * new UID while a restarted container keeps the old UID.
   */
  #podGeneration = 1;
  readonly #environment: RunEnvironment;
  readonly #memberAddresses: readonly LocalMemberAddress[];

  constructor(
    id: number,
    environment: RunEnvironment,
    { isScaledDown, extraEnv }: { isScaledDown: boolean; extraEnv: ClusterMember['extraEnv'] },
  ) {
    const { directory, network, hasMountedVolumes, onExit } = environment;
    const memberAddresses = Array.from({ length: environment.members }, (_, index) =>
      getMemberPorts(network, index + 1),
    );
    super({
      ports: getMemberPorts(network, id),
      memberAddresses,
      ensembleDirectory: directory,
      launch: () => this.#buildCommand(),
    });
    this.#memberAddresses = memberAddresses;
    this.#environment = environment;
    this.extraEnv = extraEnv;
    this.program = environment.program;
    this.zkHome = environment.zkHome;
    this.isScaledDown = isScaledDown;
    this.volume = new Volume({ directory, name: this.name, isMounted: hasMountedVolumes });
    environment.preloadedData?.copyTo(this.volume.path, id);
    this.pod = new Pod({ member: this, kubeletAddress: network.kubeletAddress, isScaledDown, onExit });
  }

  get lacksExtension(): boolean {
    const { members, isMixed } = this.#environment;
    return members === 1 || (isMixed === true && this.id % 2 === 0);
  }

  /** True if the member may have used ZooKeeper's own TRUNC sync, which can keep uncommitted writes. */
  get mayTruncateLog(): boolean {
    return this.lacksExtension || this.hasRunEarlierBuild || this.extraEnv['ZK_EXTENSION'] === 'false';
  }

  /** Creates the pod, as scaling up the StatefulSet does. */
  scaleUp(): void {
    if (this.isScaledDown) this.#podGeneration += 1;
    this.isScaledDown = false;
    this.pod.create();
  }

  /** Deletes the pod and keeps the volume, as scaling down the StatefulSet does. */
  async scaleDown(): Promise<void> {
    this.isScaledDown = true;
    await this.pod.delete();
  }

  /** Blocks the member's file system calls on its volume. Returns a function that unblocks them. */
  hangVolume(): () => void {
    const { triggerFile } = this.#getHangPaths();
    writeFileSync(triggerFile, '');
    return () => rmSync(triggerFile, { force: true });
  }

  #getHangPaths() {
    return { volume: this.volume.path, triggerFile: join(this.directory, 'hangs') };
  }

  /**
   * Returns the value of ZK_ENSEMBLE for an ensemble of the given size. The size may exceed the number of
   * members that exist.
   */
  formatServerList(memberCount: number): string {
    return formatServerList(this.#environment.network, memberCount);
  }

  /** Returns the server id that the member reports to the four-letter command `conf`. */
  async queryServerId(): Promise<number | undefined> {
    const { host, port } = this;
    const confResponse = await sendFourLetterCommand({
      host,
      port,
      command: 'conf',
      timeoutMs: 2_000,
      maxBytes: 65_536,
    });
    const [, id] = confResponse.kind === 'answer' ? (/^serverId=(\d+)$/m.exec(confResponse.text) ?? []) : [];
    return id === undefined ? undefined : Number(id);
  }

  /** Starts a second server on this member's volume, and returns its exit code and termination message. */
  async startSecondServer(): Promise<{ readonly exitCode: number | null; readonly reason: string }> {
    const secondServerDir = join(this.directory, 'second');
    const terminationLogPath = join(secondServerDir, 'termination-log');
    mkdirSync(secondServerDir, { recursive: true });
    writeFileSync(terminationLogPath, '');
    const { file, args, env } = this.#buildCommand();
    // Tag the second server as part of the test run, but not as part of this member, because it does not run
    // in the member's pod.
    const envOverrides = {
      ...buildProcessTags(this.#environment.directory),
      ZK_CONF_DIR: join(secondServerDir, 'conf'),
      ...(this.#environment.certificateDirectory && { ZK_TLS_WORK_DIR: join(secondServerDir, 'tls') }),
      ZK_TERMINATION_LOG: terminationLogPath,
    };
    const child = spawn(file, args, { env: { ...env, ...envOverrides }, stdio: 'ignore', detached: true });
    const [exitCode] = await once(child, 'exit');
    return { exitCode, reason: readFileSync(terminationLogPath, 'utf8') };
  }

  #buildCommand(): Command {
    const { zkHome, program, id, directory } = this;
    const { network, javaHome } = this.#environment;
    const launch = createEntrypointLauncher({ zkHome, javaHome, program }, this.#buildEnv());
    const command = launch({ id, directory, memberAddresses: this.#memberAddresses });
    const [file = '', ...args] = network.wrapCommand(id, [command.file, ...command.args]);
    return { ...command, file, args };
  }

  #buildEnv(): Record<string, string> {
    const { network, directory, members, certificateDirectory } = this.#environment;
    // Members that share the loopback interface must each bind to their own address.
    const bindAddress = network.kubeletAddress === undefined ? this.host : '';
    const hangingVolumeLibraryPath = join(directory, 'hangs.so');
    return {
      ...MEMBER_ENV,
      // As the leader, member 3 always writes a snapshot, and the others omit it if they can, so that every run tests both.
      JVMFLAGS: `${MEMBER_ENV.JVMFLAGS} -Dzkentrypoint.smallDataBytes=${this.id === 3 ? 2 ** 40 : 0}`,
      ...(existsSync(hangingVolumeLibraryPath)
        ? buildHangingVolumeEnv(hangingVolumeLibraryPath, this.#getHangPaths())
        : {}),
      // A standalone server keeps the extension's part for TLS.
      ...(this.lacksExtension && this.#environment.members > 1 ? { ZK_EXTENSION: 'false' } : {}),
      ...(certificateDirectory && buildTlsEnv(certificateDirectory, this.directory)),
      POD_NAME: this.name,
      POD_UID: `${this.name} ${this.#podGeneration}`,
      ZK_CLIENT_ADDRESS: bindAddress,
      ZK_HEALTH_ADDRESS: bindAddress,
      ZK_ENSEMBLE: this.formatServerList(members),
      ZK_DATA_DIR: join(this.volume.path, 'data'),
      ZK_DATA_LOG_DIR: join(this.volume.path, 'log'),
      ...this.#environment.preloadedData?.env,
      ...this.extraEnv,
    };
  }
}

/** Returns ZK_ENSEMBLE for the members with the ids 1 to `members`. */
export function formatServerList(network: Network, memberCount: number): string {
  const memberIds = Array.from({ length: memberCount }, (_, index) => index + 1);
  return memberIds
    .map((id) => `${network.getMemberAddress(id)}:${MEMBER_PORTS.serverPort}:${MEMBER_PORTS.electionPort}`)
    .join(';');
}

function getMemberPorts(network: Network, id: number): LocalMemberAddress {
  return { id, host: network.getMemberAddress(id), ...MEMBER_PORTS };
}
