import type { RequestResult } from '../../util/request-result.ts';
import { parseMntr, removePerNamespaceLines } from '../../zookeeper/four-letter/mntr.ts';
import { interpretSrvrResult } from '../../zookeeper/four-letter/responses.ts';
import { counterOfZxid } from '../../zookeeper/zxid.ts';
import type {
  LabeledCounter,
  ResourceUsageReport,
  RouteInput,
  SupervisorSnapshot,
  VolumeUsage,
} from '../supervisor-state.ts';
import { indicatesRepeatedElections, SUPERVISOR_PHASES } from '../supervisor-state.ts';
import {
  defineMetrics,
  formatExposition,
  type MetricFamily,
  type MetricSample,
  toInfoSamples,
  toSummarySamples,
} from './exposition.ts';
import { buildConventionalMetrics, buildExporterMetrics, buildProviderMetrics } from './mntr.ts';

/** Formats the /metrics response: the supervisor's metrics, followed by ZooKeeper's if it responded to `mntr`. */
export function formatMetricsResponse({
  supervisor,
  commandResults: { mntr, srvr },
  counters,
}: RouteInput): string {
  const hasResponded = mntr?.kind === 'answer';
  const { hidesZnodeNames = false } = supervisor;
  const mntrText = hasResponded ? mntr.text : '';
  const mntrValues = parseMntr(hidesZnodeNames ? removePerNamespaceLines(mntrText) : mntrText);
  return formatExposition([
    ...buildSupervisorMetrics(supervisor),
    ...buildProgressMetrics(supervisor, srvr),
    ...(supervisor.runtimeMetrics?.() ?? []),
    ...buildResourceMetrics(supervisor.resources?.()),
    ...defineMetrics({
      zk_entrypoint_request_duration_seconds: [
        toDurationSamples(counters.requests),
        'Number and duration of requests to the health port.',
      ],
      zk_entrypoint_exchange_duration_seconds: [
        toDurationSamples(counters.commands),
        'Number and duration of four-letter commands sent to ZooKeeper, by result.',
      ],
    }),
    ...buildServerMetrics(
      mntrValues,
      hasResponded && mntrValues.size > 0 ? (mntr.shortened ?? hidesZnodeNames) : undefined,
    ),
    ...supervisor.metricNames.flatMap((namingScheme) =>
      METRIC_BUILDERS_BY_NAMING_SCHEME[namingScheme](mntrValues, hasResponded),
    ),
  ]);
}

const METRIC_BUILDERS_BY_NAMING_SCHEME = {
  provider: buildProviderMetrics,
  prometheus: buildConventionalMetrics,
  exporter: buildExporterMetrics,
} as const;

function buildSupervisorMetrics(state: SupervisorSnapshot): MetricFamily[] {
  const { entrypointVersion: version, configFingerprint: config, zone, nowMs, waiting } = state;
  const member = state.member?.();
  // Use the committed configuration if there is one, and otherwise the server list from the settings.
  const serverLines = member?.committed?.servers ?? member?.servers ?? [];
  const observerCount = serverLines.filter((line) => /:observer(;|$)/.test(line)).length;
  const voterCount = serverLines.length - observerCount;
  const isLocalServerLine = (line: string) => line.startsWith(`server.${member?.id}=`);
  const timeWithoutQuorumMs = Math.max(0, nowMs - (state.withoutQuorumSinceMs ?? nowMs));
  const findingCountSamples = ['error', 'warning', 'note'].map((severity) => {
    const value = state.findings.filter((finding) => finding.severity === severity).length;
    return { labels: { severity }, value };
  });
  const certificateExpirySamples = state.certificates?.map(({ name: certificate, expiresAtMs }) => {
    return { labels: { certificate }, value: expiresAtMs / 1_000 };
  });
  const memberCountSamples = [
    { labels: { role: 'voter' }, value: voterCount },
    { labels: { role: 'observer' }, value: observerCount },
  ];
  // With dynamic membership, the desired number of voters comes from the committed configuration. The settings that the
  // pod was started with apply only until a configuration is committed.
  const desiredVoterCount = member?.committed ? voterCount : state.configuredVoters;
  const dataResult = state.dataMark ? 'different' : state.dataVerdict?.result;
  const isDataCompared = dataResult === 'same' || dataResult === 'different';
  return defineMetrics({
    zk_entrypoint_info: [
      toInfoSamples({ version, config }),
      'Version of zk-entrypoint and fingerprint of the configuration.',
    ],
    zk_entrypoint_zone: [toInfoSamples({ zone }), 'Zone of this member, from ZK_ZONE.'],
    zk_entrypoint_state: [
      toStateSetSamples('state', state.phase, SUPERVISOR_PHASES),
      'Lifecycle phase of the supervisor: 1 for the current phase.',
    ],
    zk_entrypoint_jvm_running: [state.jvmRunning, 'Whether the JVM is running.'],
    zk_entrypoint_held: [
      waiting?.kind === 'held',
      'Whether this member is on hold (maintenance mode, without a JVM).',
    ],
    zk_entrypoint_jvm_starts_total: [state.jvmStarts, 'JVMs started by this supervisor.'],
    zk_entrypoint_start_time_seconds: [
      toSeconds(state.startedAtMs),
      'Start time of the supervisor, in Unix time.',
    ],
    zk_entrypoint_jvm_start_time_seconds: [
      toSeconds(state.jvmStartedAtMs),
      'Start time of the JVM, in Unix time.',
    ],
    zk_entrypoint_time_to_imok_seconds: [
      toSeconds(state.timeToImokMs),
      'Time from the start of the JVM to its first imok response.',
    ],
    zk_entrypoint_without_quorum_seconds: [
      toSeconds(timeWithoutQuorumMs),
      'How long this member has been without quorum, or 0 if it has quorum.',
    ],
    zk_entrypoint_repeated_elections: [
      indicatesRepeatedElections(state.findings),
      'Whether this member has seen repeated leader elections in the last 10 minutes.',
    ],
    zk_entrypoint_members: [
      member && memberCountSamples,
      'Number of members in the server list of this member, by role.',
    ],
    zk_entrypoint_voters_wished: [
      member && desiredVoterCount,
      'Desired number of voters, from the committed configuration or the static server list.',
    ],
    zk_entrypoint_member_of_configuration: [
      member && (member.committed?.servers.some(isLocalServerLine) ?? true),
      'Whether this member is in the committed configuration. Always 1 with a static server list.',
    ],
    zk_entrypoint_data_compared: [
      isDataCompared,
      "Whether the latest attempt to compare this member's data with another member's succeeded.",
    ],
    zk_entrypoint_data_differs: [
      isDataCompared ? dataResult === 'different' : undefined,
      "Whether this member's data differs from the majority's, or from another member's if there is no majority.",
    ],
    zk_entrypoint_findings: [
      findingCountSamples,
      'Number of problems that the checks of zk-entrypoint currently report, by severity.',
    ],
    zk_entrypoint_certificate_expiry_timestamp_seconds: [
      certificateExpirySamples,
      'Expiry time of a certificate, in Unix time.',
    ],
    zk_entrypoint_certificate_lifetime_seconds: [
      state.certificates?.map(({ name, lifetimeMs }) => ({
        labels: { certificate: name },
        value: lifetimeMs / 1_000,
      })),
      'Length of the validity period of a certificate.',
    ],
  });
}

function buildProgressMetrics(
  { stall, jvmRunning }: SupervisorSnapshot,
  srvrResult: RequestResult | undefined,
): MetricFamily[] {
  const srvr = srvrResult && interpretSrvrResult(srvrResult);
  const { mode, zxid } = srvr?.serving ? srvr : {};
  const stalledSamples = ['data', 'log'].map((volume) => ({
    labels: { volume },
    value: stall?.volumes.find(({ name }) => name === volume)?.seconds ?? 0,
  }));
  const stalledLog = stall?.volumes.find(({ hasLog }) => hasLog);
  const blockedSeconds = mode === 'standalone' ? stalledLog?.seconds : stall?.commitSeconds;
  return defineMetrics({
    zk_entrypoint_volume_stalled_seconds: [
      jvmRunning ? stalledSamples : undefined,
      'How long a volume has completed no write, or 0 if it is not stalled.',
    ],
    zk_entrypoint_writes_blocked_seconds: [
      jvmRunning ? (blockedSeconds ?? 0) : undefined,
      'How long this leader or standalone server has been unable to commit a write, or 0.',
    ],
    // A standalone server carries over into the next epoch without an interruption.
    zk_entrypoint_zxid_used_ratio: [
      mode === 'leader' && zxid !== undefined ? counterOfZxid(BigInt(zxid)) / 2 ** 32 : undefined,
      "The fraction of this epoch's zxids that the leader has used. At 1, it starts an election.",
    ],
  });
}

/**
 * Returns one sample per possible state, with the value 1 for `currentState` and 0 for the others. A query can then
 * count the members in each state with a sum. All samples are 0 if `currentState` is empty.
 */
function toStateSetSamples(label: string, currentState: string, states: readonly string[]): MetricSample[] {
  const allStates = states.includes(currentState) || currentState === '' ? states : [...states, currentState];
  return allStates.map((value) => ({ labels: { [label]: value }, value: Number(value === currentState) }));
}

function toSeconds(ms: number | undefined): number | undefined {
  return ms === undefined ? undefined : ms / 1_000;
}

function buildResourceMetrics(usage: ResourceUsageReport | undefined): MetricFamily[] {
  if (usage === undefined) return [];
  const { volumes, snapshots, logs, memory } = usage;
  const buildVolumeSamples = (getValue: (volume: VolumeUsage) => number | undefined) =>
    volumes.map((volume) => ({ labels: { volume: volume.name }, value: getValue(volume) }));
  const lastPurgeSeconds = toSeconds(usage.lastPurgeMs);
  return defineMetrics({
    zk_entrypoint_volume_size_bytes: [buildVolumeSamples(({ sizeBytes }) => sizeBytes), 'Size of a volume.'],
    zk_entrypoint_volume_free_bytes: [
      buildVolumeSamples(({ freeBytes }) => freeBytes),
      'Free bytes of a volume.',
    ],
    zk_entrypoint_volume_full_seconds: [
      buildVolumeSamples(({ fullInMs }) => toSeconds(fullInMs)),
      'Estimated time until a volume is full at the recent growth rate.',
    ],
    zk_entrypoint_snapshots: [snapshots.count, 'Snapshots on the volume.'],
    zk_entrypoint_snapshots_bytes: [snapshots.bytes, 'Size of the snapshots.'],
    zk_entrypoint_logs: [logs.count, 'Transaction logs on the volume.'],
    zk_entrypoint_logs_bytes: [logs.bytes, 'Size of the transaction logs.'],
    zk_entrypoint_set_aside: [
      usage.setAside,
      'Number of copies of corrupt data that were moved aside (quarantined) on the volume.',
    ],
    zk_entrypoint_last_purge_timestamp_seconds: [
      lastPurgeSeconds,
      'When the supervisor last purged old files to free disk space, in Unix time.',
    ],
    zk_entrypoint_memory_used_bytes: [
      memory.usedBytes,
      'Memory usage of the container, excluding reclaimable memory.',
    ],
    zk_entrypoint_memory_limit_bytes: [memory.limitBytes, 'Memory limit of the container.'],
    zk_entrypoint_memory_high_bytes: [
      memory.highBytes,
      'The cgroup memory.high threshold, above which the container is throttled.',
    ],
    zk_entrypoint_memory_throttled_total: [
      memory.throttles,
      'Number of times that the container was throttled for exceeding memory.high.',
    ],
    zk_entrypoint_heap_limit_bytes: [memory.heapLimitBytes, 'Maximum size of the JVM heap.'],
  });
}

function toDurationSamples(entries: readonly LabeledCounter[]): MetricSample[] {
  return entries.flatMap(({ labels, count, totalMs }) => toSummarySamples(labels, totalMs / 1_000, count));
}

const SERVER_MODES = ['leader', 'follower', 'observer', 'standalone', 'read-only'];

/** Builds the metrics on the state of the server. A server without quorum returns no `mntr` values and has no mode. */
function buildServerMetrics(
  mntr: ReadonlyMap<string, string>,
  areNamespacesOmitted: boolean | undefined,
): MetricFamily[] {
  const build = mntr.get('zk_version');
  // Debian's builds have unexpanded placeholders after the three numbers.
  const [version] = /^\d+\.\d+\.\d+/.exec(build ?? '') ?? [];
  const modeSamples = toStateSetSamples('mode', mntr.get('zk_server_state') ?? '', SERVER_MODES);
  const state = mntr.get('zk_peer_state');
  return defineMetrics({
    zookeeper_up: [mntr.size > 0, 'Whether ZooKeeper is serving, based on its response to mntr.'],
    zookeeper_mode: [
      modeSamples,
      'Mode of ZooKeeper: 1 for the current mode, and 0 for all modes while it is not serving.',
    ],
    zookeeper_info: [toInfoSamples({ version, build }), 'Version and build of ZooKeeper.'],
    zookeeper_peer_state: [toInfoSamples({ state }), 'State of this member in the quorum.'],
    zk_entrypoint_namespaces_left_out: [
      areNamespacesOmitted,
      'Whether the metrics per top-level znode (namespace) were omitted, because there are too many or their names are private.',
    ],
  });
}
