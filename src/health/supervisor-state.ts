import type { PortAccess } from '../config/access/port-access.ts';
import type { Finding } from '../findings/finding.ts';
import type { MemberStatus, PendingStop } from '../quorum/member-status.ts';
import type { ReplicaSample } from '../quorum/replica-sample.ts';
import type { StallReport } from '../quorum/stall-report.ts';
import type { StatusInfo } from '../quorum/status-info.ts';
import type { DataMark } from '../storage/data-mark.ts';
import type { HeldData } from '../storage/held-data.ts';
import type { CertificateExpiry } from '../util/certificate.ts';
import type { RequestResult } from '../util/request-result.ts';
import type { FourLetterCommand } from '../zookeeper/four-letter/query-result.ts';
import type { RuokResult, SrvrResult } from '../zookeeper/four-letter/responses.ts';
import type { MetricFamily } from './metrics/exposition.ts';
import type { HeapUsage } from './metrics/jvm.ts';
import type { SlowingSample } from './recent-slowing.ts';
import type { DataVerdict } from './replicas/compare.ts';
import type { SyncActivity } from './sync-progress.ts';

export const SUPERVISOR_PHASES = ['preparing', 'starting', 'serving', 'stopping', 'stopped'] as const;
export type SupervisorPhase = (typeof SUPERVISOR_PHASES)[number];

/**
 * The current state of the supervisor, which is available without querying ZooKeeper. All timestamps are Unix time in
 * milliseconds.
 */
export interface SupervisorSnapshot {
  readonly phase: SupervisorPhase;
  readonly jvmRunning: boolean;
  /** True once ZooKeeper has responded with `imok` since the supervisor started. */
  readonly hasSeenImok: boolean;
  /**
   * The value of ZK_READINESS, which selects when the member is ready: once ZooKeeper responds to `ruok`, or once it
   * serves clients.
   */
  readonly readiness: 'ruok' | 'serving';
  /** The naming schemes under which /metrics exports ZooKeeper's `mntr` values. */
  readonly metricNames: readonly ('provider' | 'prometheus' | 'exporter')[];
  /** True if /metrics must omit the metrics for each top-level znode. */
  readonly hidesZnodeNames?: boolean | undefined;
  /** Returns the most recent measurement of disk and memory usage. */
  readonly resources?: (() => ResourceUsageReport | undefined) | undefined;
  readonly nowMs: number;
  readonly startedAtMs: number;
  readonly withoutQuorumSinceMs?: number | undefined;
  /**
   * The latest progress of the server in loading or syncing its data. It is meaningful only while the server is not
   * serving.
   */
  readonly activity?: SyncActivity | undefined;
  readonly stall?: StallReport | undefined;
  /** While the log is stalled, whether clients have another member to go to. */
  readonly hasSoundPeer?: boolean | undefined;
  readonly slowingSamples?: readonly SlowingSample[] | undefined;
  readonly entrypointVersion: string;
  /** This member's server id, or undefined if the settings do not determine it. */
  readonly myid?: number | undefined;
  readonly zookeeperVersion?: string | undefined;
  readonly configFingerprint?: string | undefined;
  readonly jvmStarts: number;
  readonly jvmStartedAtMs?: number | undefined;
  /** The duration from the start of the JVM to its first `imok`. */
  readonly timeToImokMs?: number | undefined;
  /** The errors, warnings and notes that currently apply to this member. They contain no secrets. */
  readonly findings: readonly ReportedFinding[];
  /** A function, because it reads the JVM's sockets, which a probe does not need. */
  readonly access?: () => readonly PortAccess[] | undefined;
  readonly certificates?: readonly CertificateExpiry[] | undefined;
  readonly restore?: StatusInfo['restore'];
  readonly logLevels?: StatusInfo['logLevels'];
  readonly lastBackupMs?: number | undefined;
  /** What startup is waiting for before it launches the JVM, if anything. */
  readonly waiting?: WaitingStatus | undefined;
  /**
   * Returns this member's announcement to the other members that it is about to stop, or undefined if there is none.
   * This function reads a file, so only the /status route calls it.
   */
  readonly pendingStop?: (() => PendingStop | undefined) | undefined;
  /** True if this member is bootstrapping a new ensemble. */
  readonly isBootstrapping?: boolean;
  /** The number of voters in the local settings. */
  readonly configuredVoters?: number | undefined;
  readonly clientPort?: number | undefined;
  readonly zone?: string | undefined;
  /** Reads the figures of the heap from the JVM's counter file. */
  readonly heapUsage?: (() => HeapUsage) | undefined;
  /** Reads the JVM, CPU and backup metrics from files. Only the /metrics route calls this function. */
  readonly runtimeMetrics?: (() => readonly MetricFamily[]) | undefined;
  /** The result of the latest comparison of this member's data with the other members'. */
  readonly dataVerdict?: DataVerdict | undefined;
  /** Set while this member's data is known to differ from the majority's. */
  readonly dataMark?: DataMark | undefined;
  /** True if the readiness probe must fail for that reason. */
  readonly turnsClientsAway?: boolean;
  /** True if this member was removed from the ensemble. Its server goes on following the leader. */
  readonly isRemoved?: boolean | undefined;
  /** True if the Kubernetes API confirms that the StatefulSet still includes the pod of this removed member. */
  readonly isPodKept?: boolean | undefined;
  /** Set while a migrated member has yet to join the servers that still run another image. */
  readonly firstJoinProblem?: string | undefined;
  /** Returns the TLS port for clients if the server has opened its plaintext port, but not yet that one. */
  readonly findUnopenedTlsPort?: (() => number | undefined) | undefined;
  /** The path of a key store or trust store that was replaced, and now keeps all TLS clients out. */
  readonly unusableStore?: string | undefined;
  /** Returns the status that this member reports to its peers. */
  readonly member?: (() => MemberStatus) | undefined;
}

/**
 * The disk usage of one volume. If snapshots and transaction logs share a volume, that volume has the name `data`.
 */
export interface VolumeUsage {
  readonly name: 'data' | 'log';
  readonly freeBytes: number;
  readonly sizeBytes: number;
  /**
   * The time until the volume is full at the recent growth rate. Undefined if the volume is not filling up, or if
   * there are too few measurements.
   */
  readonly fullInMs?: number | undefined;
}

export interface ResourceUsageReport {
  readonly volumes: readonly VolumeUsage[];
  readonly snapshots: { readonly count: number; readonly bytes: number };
  readonly logs: { readonly count: number; readonly bytes: number };
  /** When the supervisor last purged old files to free disk space, in Unix milliseconds. */
  readonly lastPurgeMs: number | undefined;
  /** The number of copies of corrupt data that the automatic repair (ZK_REPAIR) has moved aside on the volume. */
  readonly setAside: number;
  readonly memory: {
    readonly usedBytes: number | undefined;
    readonly limitBytes: number | undefined;
    /**
     * The cgroup's memory.high threshold. `throttles` counts how often the kernel throttled the container for exceeding
     * it. Both fields are absent if memory.high is not set.
     */
    readonly highBytes?: number | undefined;
    readonly throttles?: number | undefined;
    readonly heapLimitBytes: number;
  };
}

/** Why the supervisor has not started the JVM yet. */
export interface WaitingStatus {
  readonly message: string;
  readonly sinceMs: number;
  readonly remedy: string;
  /**
   * False if the readiness probe must fail during this wait. That applies if another server has locked the data
   * volume. It also applies if the voter list has changed, so that a rolling update does not stop the next member
   * yet.
   */
  readonly isReady?: boolean;
  /**
   * The reason for the wait, as a value that programs can compare:
   * - `held`: an operator put the member in maintenance mode with the `hold` command.
   * - `repair`: the member waits until it is safe to move its corrupt data aside.
   * - `lock`: the member waits for the lock on its data volume.
   * - `diverged`: the member was restored, but the others serve the data from before that restore.
   * - `lost`: the ensemble has lost the volumes of all voters.
   */
  readonly kind?: 'held' | 'repair' | 'lock' | 'diverged' | 'lost';
  /**
   * Whether the volume has data. The field is set only for a member in maintenance mode (the `hold` command), because
   * such a member reports nothing else about its volume.
   */
  readonly hasData?: boolean | undefined;
  /** Which data such a member has. */
  readonly data?: HeldData | undefined;
}

/**
 * An error, warning or note as reported in /status. `code` can be any string, because a member that runs another
 * version of zk-entrypoint may report codes that this version does not know.
 */
export type ReportedFinding = Omit<Finding, 'code' | 'exemptFromStrict'> & { readonly code: string };

/** The input for evaluating a probe. `ruok` and `srvr` are present only if those commands were sent. */
export interface ProbeInput
  extends Pick<
    SupervisorSnapshot,
    | 'phase'
    | 'jvmRunning'
    | 'hasSeenImok'
    | 'readiness'
    | 'waiting'
    | 'withoutQuorumSinceMs'
    | 'activity'
    | 'stall'
    | 'hasSoundPeer'
    | 'turnsClientsAway'
    | 'isRemoved'
    | 'isPodKept'
    | 'firstJoinProblem'
    | 'findUnopenedTlsPort'
    | 'unusableStore'
    | 'nowMs'
  > {
  readonly ruok?: RuokResult | undefined;
  readonly srvr?: SrvrResult | undefined;
}

/** Everything that a route needs to build its response. */
export interface RouteInput {
  readonly supervisor: SupervisorSnapshot;
  readonly commandResults: Partial<Readonly<Record<FourLetterCommand, RequestResult>>>;
  readonly counters: RequestCounters;
  /** Sampled only for the verbose status. */
  readonly replica?: ReplicaSample | undefined;
}

/** The number and total duration of the events that have one combination of metric labels. */
export interface LabeledCounter {
  readonly labels: Readonly<Record<string, string>>;
  count: number;
  totalMs: number;
}

/**
 * Counts HTTP requests and four-letter commands. There is one counter per label combination, so memory usage does not
 * grow with traffic.
 */
export class RequestCounters {
  readonly requests: LabeledCounter[] = [];
  readonly commands: LabeledCounter[] = [];
}

/** Adds one event to the counter with these labels, and creates the counter if necessary. */
export function incrementCounter(
  counters: LabeledCounter[],
  labels: LabeledCounter['labels'],
  tookMs: number,
): void {
  const hasSameLabels = (candidate: LabeledCounter) =>
    Object.keys(labels).every((name) => candidate.labels[name] === labels[name]);
  const counter = counters.find(hasSameLabels) ?? { labels, count: 0, totalMs: 0 };
  if (counter.count === 0) counters.push(counter);
  counter.count += 1;
  counter.totalMs += tookMs;
}

/** Checks for the findings about repeated elections, and about a record that causes them. */
export function indicatesRepeatedElections(findings: readonly { readonly code: string }[]): boolean {
  return findings.some(({ code }) => code === 'ZK-PEER-021' || code === 'ZK-PEER-022');
}
