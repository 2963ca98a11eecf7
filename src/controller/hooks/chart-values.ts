/** Tells a Helm user which chart values stand for the variables in a finding. */
import { type Finding, formatFindingLine } from '../../findings/finding.ts';

export const CHART_VALUES: Readonly<Record<string, string>> = {
  JVMFLAGS: 'jvmFlags',
  ZK_4LW_WHITELIST: 'fourlwCommandsWhitelist',
  ZK_CLIENT_CERTIFICATES: 'tls.client.auth',
  ZK_CLIENT_LOGIN: 'auth.client.required',
  ZK_CLIENT_TLS: 'service.disableBaseClientPort',
  ZK_CLIENT_TLS_DIR: 'tls.client.existingSecret',
  ZK_CLIENT_USERS_FILE: 'auth.client.existingSecret',
  ZK_DATA_LOG_DIR: 'dataLogDir',
  ZK_EXTRA_CONFIG: 'extraConfig',
  ZK_HEAP_SIZE: 'heapSize',
  ZK_INIT_LIMIT: 'initLimit',
  ZK_LOG_LEVEL: 'logLevel',
  ZK_MAX_CLIENT_CNXNS: 'maxClientCnxns',
  ZK_MAX_SESSION_TIMEOUT: 'maxSessionTimeout',
  ZK_MEMBERSHIP: 'membership',
  ZK_MIN_SESSION_TIMEOUT: 'minSessionTimeout',
  ZK_MYID_OFFSET: 'minServerId',
  ZK_PEER_AUTH: 'auth.peers.mode',
  ZK_PEER_KEY_FILE: 'auth.peers.existingSecret',
  ZK_PURGE_INTERVAL: 'autopurge.purgeInterval',
  ZK_QUORUM_LOGIN: 'auth.quorum.mode',
  ZK_QUORUM_TLS: 'tls.quorum.mode',
  ZK_QUORUM_TLS_DIR: 'tls.quorum.existingSecret',
  ZK_QUORUM_USER: 'auth.quorum.user',
  ZK_READINESS: 'readiness',
  ZK_REPLICAS: 'replicaCount',
  ZK_RESTORE_AT: 'restore.at',
  ZK_SNAP_RETAIN_COUNT: 'autopurge.snapRetainCount',
  ZK_STOP_DELAY: 'stopDelay',
  ZK_SUPER_USER: 'auth.superUser',
  ZK_SYNC_LIMIT: 'syncLimit',
  ZK_TICK_TIME: 'tickTime',
};

/** Returns one line, or none if the errors name no variable that the chart sets. */
export function nameChartValues(findings: readonly Finding[]): string[] {
  const errors = findings.filter(({ severity }) => severity === 'error');
  const words = new Set(errors.flatMap((finding) => formatFindingLine(finding).split(/\W+/)));
  const pairs = Object.entries(CHART_VALUES)
    .filter(([variable]) => words.has(variable))
    .map(([variable, value]) => `${value} sets ${variable}`);
  return pairs.length === 0 ? [] : [`In the chart's values, ${pairs.join(', and ')}.`];
}
