import type { Status } from '../quorum/status-schema.ts';
import { parseMntr } from '../zookeeper/four-letter/mntr.ts';
import {
  evaluateLiveness,
  evaluateReadiness,
  evaluateStartup,
  listFailedChecks,
  type ProbeEvaluation,
} from './probes.ts';
import { measureRecentSlowing } from './recent-slowing.ts';
import type { ProbeInput, RouteInput, WaitingStatus } from './supervisor-state.ts';

/** The keys that the schema `Read` has, at any depth, but that `Sent` lacks or gives another type. */
type UnsentKeys<Read, Sent, Key = never> = Read extends readonly (infer Item)[]
  ? UnsentKeys<Item, Sent extends readonly (infer SentItem)[] ? SentItem : unknown, Key>
  : Read extends object
    ? {
        [K in keyof Read]-?: K extends keyof Sent
          ? UnsentKeys<NonNullable<Read[K]>, NonNullable<Sent[K]>, K>
          : K;
      }[keyof Read]
    : [Extract<Sent, Read> | Extract<Read, Sent>] extends [never]
      ? Key
      : never;

/** The extension logs a lapse of the leader's lease after this long (LeaseKeeper.java). */
const REPORTED_LAPSE_MS = 2_000;

/**
 * Builds the JSON object that `/status` returns. An unknown value is null. The `status` command and members that run
 * other versions of zk-entrypoint parse this object, so its field names must not change.
 */
export function buildStatusJson({ supervisor, commandResults, replica }: RouteInput, probeInput: ProbeInput) {
  const { nowMs, startedAtMs, timeToImokMs, waiting } = supervisor;
  const srvr = probeInput.srvr?.serving === true ? probeInput.srvr : undefined;
  const srvrFailure = probeInput.srvr?.serving === false ? probeInput.srvr : undefined;
  const mntr = parseMntr(commandResults.mntr?.kind === 'answer' ? commandResults.mntr.text : '');
  const leaseLapseMs = Number(mntr.get('zk_lease_lapse_ms'));
  const readCounter = (key: string) => (mntr.has(key) ? Number(mntr.get(key)) : undefined);
  const status = {
    entrypoint: {
      version: supervisor.entrypointVersion,
      myid: supervisor.myid ?? null,
      state: supervisor.phase,
      pendingStop: supervisor.pendingStop?.() ?? null,
      startedAt: new Date(startedAtMs).toISOString(),
      uptimeSeconds: secondsSince(startedAtMs, nowMs) ?? 0,
      jvmStarts: supervisor.jvmStarts,
      timeToImokSeconds: timeToImokMs === undefined ? null : timeToImokMs / 1_000,
      configFingerprint: supervisor.configFingerprint ?? null,
      waiting: waiting === undefined ? null : toWaitingJson(waiting),
    },
    /**
     * This member's identity and server list, for other members to read. Null until startup has determined the
     * identity.
     */
    member: supervisor.member?.() ?? null,
    zookeeper: {
      version: srvr?.version ?? supervisor.zookeeperVersion ?? null,
      /** One of leader, follower, observer, standalone and read-only, or null while the server is not serving. */
      mode: srvr?.mode ?? null,
      zxid: srvr?.zxid ?? null,
      connections: srvr?.connections ?? null,
      outstanding: srvr?.outstanding ?? null,
      latencyMs: srvr?.latencyMs ?? null,
      nodeCount: srvr?.nodeCount ?? null,
      jvmUptimeSeconds: supervisor.jvmRunning ? secondsSince(supervisor.jvmStartedAtMs, nowMs) : null,
      withoutQuorumSeconds: secondsSince(supervisor.withoutQuorumSinceMs, nowMs),
      /** What the server is doing while it loads or syncs its data. */
      activity: srvr === undefined ? (supervisor.activity ?? null) : null,
    },
    /** What is needed to compare this member's data with the others'. Present only with `?verbose`. */
    ...(replica && { replica }),
    /** What the server holds in memory. Present only with `?verbose`, while it is serving. */
    ...(mntr.has('zk_znode_count') && {
      contents: {
        znodes: Number(mntr.get('zk_znode_count')),
        dataBytes: Number(mntr.get('zk_approximate_data_size')),
        watches: Number(mntr.get('zk_watch_count')),
        ...(readCounter('zk_heap_full') === 1 && { isHeapFull: true }),
        ...supervisor.heapUsage?.(),
      },
    }),
    /** Present while this member's data is known to differ from the majority's. */
    ...(supervisor.dataMark && { dataMark: supervisor.dataMark }),
    /** What keeps the server from committing writes. Absent while nothing does. */
    ...(supervisor.stall && { stall: supervisor.stall }),
    info: {
      restore: supervisor.restore,
      access: supervisor.access?.(),
      logLevels: supervisor.logLevels,
      lastBackup:
        supervisor.lastBackupMs === undefined ? undefined : new Date(supervisor.lastBackupMs).toISOString(),
      leaseLapseSeconds: leaseLapseMs >= REPORTED_LAPSE_MS ? Math.floor(leaseLapseMs / 1_000) : undefined,
      rejectedTlsClients: readCounter('zk_tls_handshake_rejected') || undefined,
      turnedAwayTlsClients: readCounter('zk_tls_handshake_exceeded') || undefined,
      disconnectedSlowClients: readCounter('zk_slow_clients_disconnected') || undefined,
      recentlySlowedSeconds: measureRecentSlowing(supervisor.slowingSamples ?? [], mntr, nowMs),
      certificates: supervisor.certificates?.map(({ name, expiresAtMs }) => ({
        name,
        expiresAt: new Date(expiresAtMs).toJSON(),
      })),
    },
    /** Disk and memory usage. Null until the first measurement. */
    resources: supervisor.resources?.() ?? null,
    probes: {
      live: toProbeJson(evaluateLiveness(probeInput)),
      ready: toProbeJson(evaluateReadiness(probeInput)),
      startup: toProbeJson(evaluateStartup(probeInput)),
    },
    findings: supervisor.findings,
    /**
     * The state of the ZooKeeper server for the `status` command. That command may be unable to reach ZooKeeper's
     * client port and query the server itself.
     */
    survey: {
      clientPort: supervisor.clientPort ?? null,
      /** Why the server is not serving. */
      problem: supervisor.jvmRunning
        ? (srvrFailure?.message ?? null)
        : 'the JVM is not running; see the container log',
      /** Why the server is not serving, as a fixed identifier that programs can compare, such as `no-quorum`. */
      cause: supervisor.jvmRunning ? (srvrFailure?.cause ?? null) : 'no-jvm',
      synced: (srvr && isServerInSync(srvr.mode, mntr)) ?? null,
      /** How long the server has been part of its quorum. */
      uptimeSeconds: readQuorumUptimeSeconds(mntr) ?? null,
      rejectedConnections: readCounter('zk_connection_rejected') ?? null,
    },
  };
  // The readers take a missing key for an earlier version, so only the compiler can notice a renamed one.
  return status satisfies Record<UnsentKeys<Status, typeof status>, never>;
}

function toWaitingJson({ message, sinceMs, remedy, kind, hasData, data }: WaitingStatus) {
  const since = new Date(sinceMs).toISOString();
  return {
    for: message,
    since,
    remedy,
    ...(kind === undefined ? {} : { kind }),
    ...(hasData === undefined ? {} : { hasData }),
    ...(data && { data }),
  };
}

function secondsSince(sinceMs: number | undefined, nowMs: number): number | null {
  return sinceMs === undefined ? null : Math.max(0, Math.floor((nowMs - sinceMs) / 1_000));
}

function toProbeJson({ ok, checks, notes }: ProbeEvaluation) {
  return { ok, reasons: [...listFailedChecks(checks), ...notes] };
}

type MntrValues = ReturnType<typeof parseMntr>;

/**
 * For a follower, checks whether it is in sync with the leader. For a leader, checks whether all of its learners
 * (followers and observers) are in sync. Returns undefined if `mntr` does not say, as on a 3.4 follower. ZooKeeper 3.4
 * reports its learners as zk_followers, and later versions count synced observers separately from synced followers.
 */
export function isServerInSync(mode: string, mntr: MntrValues): boolean | undefined {
  if (mode !== 'leader') return mntr.get('zk_peer_state')?.endsWith('broadcast');
  const learnerCount = mntr.get('zk_learners') ?? mntr.get('zk_followers');
  const syncedFollowerCount = mntr.get('zk_synced_followers');
  if (learnerCount === undefined || syncedFollowerCount === undefined) return undefined;
  return Number(syncedFollowerCount) + Number(mntr.get('zk_synced_observers') ?? 0) >= Number(learnerCount);
}

/** Returns how many whole seconds the server has been part of its quorum. ZooKeeper reports this since 3.6. */
export function readQuorumUptimeSeconds(mntr: MntrValues): number | undefined {
  const uptimeMsText = mntr.get('zk_uptime');
  return uptimeMsText !== undefined && /^\d{1,15}$/.test(uptimeMsText)
    ? Math.floor(Number(uptimeMsText) / 1_000)
    : undefined;
}
