/**
 * The newest ZooKeeper version whose `mntr` keys were checked against the tables in this file. The check covered the
 * classes MonitorCommand, LeaderZooKeeperServer and ServerMetrics in the versions since 3.4.13.
 */
export const MNTR_REVIEWED_UP_TO = '3.10.0';

/**
 * Maps single-valued `mntr` keys (without `zk_`) to names that follow the Prometheus conventions, where a counter
 * ends in `_total`. Keys that end in `_per_namespace` exist once for each namespace (top-level znode) that has a
 * quota (QuotaMetricsUtils).
 */
const RENAMED_MNTR_KEYS: Readonly<Record<string, string>> = {
  num_alive_connections: 'connections',
  znode_count: 'znodes',
  watch_count: 'watches',
  ephemerals_count: 'ephemerals',
  approximate_data_size: 'approximate_data_bytes',
  open_file_descriptor_count: 'open_file_descriptors',
  max_file_descriptor_count: 'max_file_descriptors',
  followers: 'learners',
  uptime: 'uptime_seconds',
  leader_uptime: 'leader_uptime_seconds',
  // The Java extension adds these two keys.
  clients_slowed_ms: 'clients_slowed_seconds_total',
  lease_lapse_ms: 'lease_lapse_seconds',
  outstanding_tls_handshake: 'outstanding_tls_handshakes',
  quota_count_limit_per_namespace: 'namespace_quota_znodes',
  quota_count_usage_per_namespace: 'namespace_znodes',
  quota_bytes_limit_per_namespace: 'namespace_quota_bytes',
  quota_bytes_usage_per_namespace: 'namespace_data_bytes',
  watch_bytes: 'watch_events_bytes_total',
  fsync_threshold_exceed_count: 'fsync_threshold_exceeded_total',
  non_mtls_local_conn_count: 'non_mtls_local_connections_total',
  non_mtls_remote_conn_count: 'non_mtls_remote_connections_total',
  bytes_received_count: 'received_bytes_total',
  commit_count: 'commits_total',
  proposal_count: 'proposals_total',
  snap_count: 'snap_syncs_total',
  diff_count: 'diff_syncs_total',
  connection_request_count: 'connection_requests_total',
  add_dead_watcher_stall_time: 'add_dead_watcher_stall_seconds_total',
  quota_exceeded_error_per_namespace: 'namespace_quota_exceeded_total',
};

/** The `mntr` keys that already follow the Prometheus naming conventions, and are therefore not renamed. */
const UNCHANGED_MNTR_KEYS = [
  'outstanding_requests',
  'learners',
  'synced_followers',
  'synced_observers',
  'synced_non_voting_followers',
  'pending_syncs',
  'quorum_size',
  'observer_master_id',
  'global_sessions',
  'local_sessions',
  'connection_drop_probability',
];

/** The `mntr` keys of counters. The metric name is the key with any `_count` suffix removed and `_total` appended. */
const MNTR_COUNTER_KEYS = [
  'packets_received',
  'packets_sent',
  'auth_failed_count',
  'response_bytes',
  'looking_count',
  'cnxn_closed_without_zk_server_running',
  'connection_drop_count',
  'connection_rejected',
  'connection_revalidate_count',
  'dead_watchers_cleared',
  'dead_watchers_queued',
  'digest_mismatches_count',
  'ensemble_auth_fail',
  'ensemble_auth_skip',
  'ensemble_auth_success',
  'insecure_admin_count',
  'large_requests_rejected',
  'learner_commit_received_count',
  'learner_proposal_received_count',
  'outstanding_changes_queued',
  'outstanding_changes_removed',
  'prep_processor_request_queued',
  'quit_leading_due_to_disloyal_voter',
  'request_commit_queued',
  'request_throttle_wait_count',
  'requests_not_forwarded_to_commit_processor',
  'response_packet_cache_hits',
  'response_packet_cache_misses',
  'response_packet_get_children_cache_hits',
  'response_packet_get_children_cache_misses',
  'restore_error_count',
  'restore_rate_limited_count',
  'revalidate_count',
  'sessionless_connections_expired',
  'skip_learner_request_to_next_processor_count',
  // The Java extension adds this key.
  'slow_clients_disconnected',
  'snapshot_error_count',
  'snapshot_rate_limited_count',
  'stale_replies',
  'stale_requests',
  'stale_requests_dropped',
  'stale_sessions_expired',
  'sync_processor_request_queued',
  'throttled_ops',
  'tls_handshake_exceeded',
  // The Java extension adds this key.
  'tls_handshake_rejected',
  'unrecoverable_error_count',
  'unsuccessful_handshake',
];

/**
 * Maps every known single-valued `mntr` key (without `zk_`) to its Prometheus metric name. Newer ZooKeeper versions
 * may report keys that are missing here.
 */
export const MNTR_METRIC_NAMES: ReadonlyMap<string, string> = new Map([
  ...Object.entries(RENAMED_MNTR_KEYS),
  ...UNCHANGED_MNTR_KEYS.map((key) => [key, key] as const),
  ...MNTR_COUNTER_KEYS.map((key) => [key, `${key.replace(/_count$/, '')}_total`] as const),
]);

/** Clearer metric names for the `mntr` summaries whose keys are ambiguous or lack underscores between words. */
export const NORMALIZED_SUMMARY_NAMES: Readonly<Record<string, string>> = {
  latency: 'request_latency',
  readlatency: 'read_latency',
  updatelatency: 'update_latency',
  fsynctime: 'fsync_time',
  snapshottime: 'snapshot_time',
  dbinittime: 'db_init_time',
};

/**
 * The `mntr` summaries whose unit is bytes. All other keys that end in `_size` count items, such as queue entries.
 */
export const BYTE_SIZE_SUMMARIES: ReadonlySet<string> = new Set([
  'proposal_size',
  'client_response_size',
  'netty_queued_buffer_capacity',
]);

/**
 * The `mntr` keys that behave like counters, but that ZooKeeper registers with its metrics provider as gauges
 * (MonitorCommand, ZooKeeperServer.registerMetrics).
 */
const COUNTERS_REGISTERED_AS_GAUGES = [
  'packets_received',
  'packets_sent',
  'fsync_threshold_exceed_count',
  'auth_failed_count',
  'non_mtls_local_conn_count',
  'non_mtls_remote_conn_count',
];

/** Checks whether ZooKeeper registers a single-valued key (without `zk_`) as a counter. */
export function isRegisteredAsCounter(key: string): boolean {
  return (
    !COUNTERS_REGISTERED_AS_GAUGES.includes(key) && MNTR_METRIC_NAMES.get(key)?.endsWith('_total') === true
  );
}
