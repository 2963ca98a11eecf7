import type { Variables } from '../../util/input.ts';
import type { RenderedFile } from '../../util/rendered-file.ts';
import type { Distribution } from '../../zookeeper/distribution.ts';
import type { Ensemble } from '../ensemble/member.ts';
import type { StartMode } from '../ensemble/start-mode.ts';
import type { Settings } from '../settings/table.ts';

/** The jar of the Java extension, or the `problem` that keeps it from being used. Neither is set if it is turned off. */
export interface ExtensionChoice {
  readonly jar?: string;
  readonly problem?: string;
}

/** What replaces the sources of JVM flags that Java reads by itself, if they contain a removed flag. */
export interface FlagReplacements {
  /** The new values of variables such as JAVA_TOOL_OPTIONS. */
  readonly variables: Variables;
  /** The copies of argument files. They may contain passwords. */
  readonly files: readonly RenderedFile[];
}

/** The input from which the configuration files and the Java command are rendered. Rendering itself does no I/O. */
export interface PlanInput {
  readonly settings: Settings;
  readonly ensemble: Ensemble;
  readonly distribution: Distribution;
  /** The heap size in bytes. If the user specified a percentage, it has already been converted. */
  readonly heapBytes: number;
  /** The container's memory limit, if it has one. */
  readonly memoryLimitBytes?: number | undefined;
  /** All JVM arguments, including those from @argument files and from variables such as JAVA_TOOL_OPTIONS. */
  readonly flags?: readonly string[];
  readonly flagReplacements?: FlagReplacements;
  /** True if the JAAS file has passwords that this ZooKeeper would refuse in FIPS mode. */
  readonly hasPasswordLogins?: boolean;
  /** True if the JVM should request transparent huge pages for its heap. */
  readonly requestsHugePages?: boolean;
  /** The size of the transaction log volume, if known. */
  readonly logVolumeBytes?: number | undefined;
  /**
   * The estimated size of the snapshot that a leader sends to a follower. A large snapshot raises initLimit. Undefined
   * if the user has set ZK_INIT_LIMIT.
   */
  readonly snapshotBytes?: number | undefined;
  /** The path of the `java` executable. */
  readonly java: string;
  /** The path of Java's ahead-of-time cache, if there is one. */
  readonly aotCache?: string | undefined;
  readonly extension?: ExtensionChoice | undefined;
  /** The extension's jar, for a standalone server that uses it only for its client connections. */
  readonly standaloneExtensionJar?: string | undefined;
  /**
   * Says whether the server bootstraps, joins or resumes an ensemble with dynamic membership. If this field is
   * undefined, as in the `render` command, the files are rendered for a new ensemble.
   */
  readonly membership?:
    | {
        readonly startMode: StartMode;
        /**
         * The value of DigestAuthenticationProvider.superDigest: `super:` followed by a password digest. A new password
         * is generated at each startup.
         */
        readonly superDigest: string;
      }
    | undefined;
  /**
   * Sets snapshot.trust.empty, which lets ZooKeeper load transaction logs without a snapshot (ZOOKEEPER-3056). This can
   * lose data, so the operator must confirm it for one startup by setting ZK_CONSENT.
   */
  readonly trustEmptySnapshots?: boolean;
  /**
   * True if the member resyncs from the leader after its corrupt data was moved aside. The error log severe.log then
   * also records a failed sync.
   */
  readonly isResyncing?: boolean;
  /** True for the files of `start`, which turn ZooKeeper's own purge off. Those of `render` may be used without the supervisor. */
  readonly isSupervised?: boolean;
}

export function createTextFile(path: string, lines: readonly string[], mode = 0o644): RenderedFile {
  return { path, mode, content: `${lines.join('\n')}\n`, onlyIfAbsent: false };
}
