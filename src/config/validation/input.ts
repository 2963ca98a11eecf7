import type { Finding } from '../../findings/finding.ts';
import type { FileText } from '../../util/input.ts';
import type { Platform } from '../../util/mounts.ts';
import type { MemoryLimits } from '../../util/resources.ts';
import type { Distribution } from '../../zookeeper/distribution.ts';
import type { TranslatedImage } from '../compat/image-profile.ts';
import type { Ensemble } from '../ensemble/member.ts';
import type { ZooCfgEntry } from '../render/entry.ts';
import type { Settings } from '../settings/table.ts';
import type { TlsStore } from './tls/store-contents.ts';
import type { UnknownSettings } from './unknown-values.ts';

/** The input of the configuration checks. The checks do no I/O of their own. */
export interface ValidationInput {
  readonly settings: Settings;
  /** The settings whose values are invalid or not visible. Checks that depend on them are skipped. */
  readonly unknown: UnknownSettings;
  /** Every zoo.cfg entry, with the variable that produced it. */
  readonly entries: readonly ZooCfgEntry[];
  /** The members, and which of them this server is. Undefined if the settings do not identify this server. */
  readonly ensemble: Ensemble | undefined;
  /** The ZooKeeper installation. Undefined if none was found. */
  readonly distribution: Distribution | undefined;
  readonly image?: TranslatedImage | undefined;
  readonly platform?: Platform | undefined;
  readonly heapBytes: number;
  readonly memory: MemoryLimits;
  readonly jvm: {
    /** The environment, from which the JVM itself reads variables such as JAVA_TOOL_OPTIONS. */
    readonly variables: Readonly<Record<string, string | undefined>>;
    /** The major Java version, such as 17. */
    readonly java: number | undefined;
  };
  /** Reads a file of the pod. When a manifest is checked, the content comes from the mounted ConfigMap or Secret. */
  readText?(path: string): FileText;
  /** The files of this pod. Undefined if `--hostname` selects another pod, whose files cannot be read from here. */
  readonly podFiles?: PodFiles | undefined;
  /**
   * The machine that this member runs on. Undefined if `--hostname` selects another pod, or if ZooKeeper is not
   * installed here.
   */
  readonly machine?:
    | {
        /** The total memory of the machine. Undefined if the container has a lower memory limit. */
        readonly memoryBytes: number | undefined;
        /** The IP addresses of the machine, without loopback. */
        readonly addresses: readonly string[] | undefined;
        /** The secret files that every user of the container can read, each with the variable that refers to it. */
        readonly worldReadableSecretFiles: readonly { readonly variable: string; readonly path: string }[];
        /** The number of voters in the dynamic configuration on the volume, if the ensemble has committed one. */
        readonly committedVoterCount?: number | undefined;
      }
    | undefined;
}

export interface PodFiles {
  readText(path: string): FileText;
  /** Every key store and trust store, indexed by its property prefix, such as `ssl.keyStore`. */
  readonly stores: ReadonlyMap<string, TlsStore>;
  /** The problems found in the mounted certificate directories. */
  readonly directoryFindings?: readonly Finding[] | undefined;
  /** Whether ZK_TLS_WORK_DIR is in memory or on disk. Undefined if that is unknown or the directory is not used. */
  readonly workDirStorage?: 'memory' | 'disk' | undefined;
  /** Maps the path of each generated key store or trust store to the mounted PEM file that it was generated from. */
  readonly sourceFiles?: ReadonlyMap<string, string> | undefined;
}
