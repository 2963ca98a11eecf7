import type { FileText, Variables } from '../util/input.ts';
import type { Platform } from '../util/mounts.ts';
import type { MemoryLimits } from '../util/resources.ts';
import type { Distribution } from '../zookeeper/distribution.ts';
import type { DirectoryInspector } from './compat/detect.ts';
import type { ExtensionChoice } from './render/plan-input.ts';
import type {
  ConvertedTlsDirectory,
  TlsDirectory,
  TlsStore,
  TlsStoreRequest,
} from './validation/tls/store-contents.ts';

/** The user's start scripts, with the environment and the system user that they get. */
export interface ScriptRequest {
  readonly paths: readonly string[];
  readonly variables: Variables;
  readonly user: string;
}

export type ScriptResult = { readonly changes: Variables } | { readonly problem: string };

/**
 * Gives the configuration code access to the host: its environment variables, files, memory and network addresses.
 * cli/machine.ts has the real implementation, and tests use a fake.
 */
export interface Machine {
  /** The environment variables of the process. */
  readonly variables: Variables;
  readonly hostName: string;
  readonly memory: MemoryLimits;
  /** The kind of environment that this process runs in. Undefined when `--hostname` selects another pod. */
  readonly platform?: Platform;
  /**
   * True if this is a Docker or Podman container that runs the drop-in image, which replaces other ZooKeeper images.
   */
  readonly isDropIn?: boolean;
  readText(path: string): FileText;
  /** Returns the DNS domain of the host, like `hostname -d`. */
  findDomain(hostName: string): Promise<string | undefined>;
  /** Looks for a ZooKeeper installation in the directory `home`. */
  findDistribution(
    home: string,
  ):
    | { readonly kind: 'found'; readonly distribution: Distribution }
    | { readonly kind: 'absent' }
    | { readonly kind: 'unclear'; readonly problem: string };
  /** Returns the path of the `java` executable, in JAVA_HOME if that is set and otherwise on PATH. */
  findJava(javaHome: string | undefined): string;
  /** Returns the first path in `paths` at which a file exists. */
  findFile(paths: readonly string[]): string | undefined;

  // The remaining members of this interface need access to the pod's files and volumes. They are absent if there is no
  // such access, for example when a Kubernetes manifest is checked.

  /** Lets bash source the user's scripts, and returns the variables that they have changed. */
  sourceScripts?(request: ScriptRequest): Promise<ScriptResult>;
  /** Reads the `release` file, which states the Java version, of the installation that contains this executable. */
  readJavaRelease?(javaPath: string): string | undefined;
  /** Looks for the Java extension that was compiled for this installation. */
  findExtension?(distribution: Distribution): ExtensionChoice;
  /** Inspects the directories in which other ZooKeeper images, such as Bitnami's, keep their data. */
  readonly otherImageDirectoryInspector?: DirectoryInspector;
  /** Returns directories that replace the built-in defaults on this machine, by variable name (such as ZK_DATA_DIR). */
  getDefaultDirectories?(): ReadonlyMap<string, string>;
  /** Returns the server id that is stored in a data directory, if any. */
  readServerId?(directory: string): number | undefined;
  /** Returns the number of voters in the committed dynamic configuration in a data directory, if there is one. */
  countCommittedVoters?(dataDir: string): number | undefined;
  /** Returns the IP addresses of the network interfaces, without loopback. */
  listLocalAddresses?(): readonly string[];
  inspectTlsStore?(request: TlsStoreRequest): Promise<TlsStore>;
  /** Converts the PEM files in a certificate directory to a key store and a trust store for ZooKeeper. */
  convertTlsDirectory?(directory: TlsDirectory): Promise<ConvertedTlsDirectory>;
  isSameDirectory?(one: string, other: string): boolean;
  isReadableByAll?(path: string): boolean;
  /** Checks whether a path is on an in-memory file system such as tmpfs. Returns undefined if that is unknown. */
  isInMemory?(path: string): boolean | undefined;
  /** Returns the size of the volume that holds a directory, or undefined if the directory is not on a volume. */
  readVolumeBytes?(directory: string): number | undefined;
  /** Estimates the size of the snapshot that a leader would send to a follower for the data in this directory. */
  estimateSnapshotBytes?(dataDir: string): number;
}
