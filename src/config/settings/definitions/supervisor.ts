import type { FindingCode } from '../../../findings/catalog.ts';
import { resolveFindingCode } from '../../../findings/finding.ts';
import { codesBySeverity } from '../../../findings/severities.ts';
import type { StrictMode } from '../../../findings/store.ts';
import { formatShortList } from '../../../util/escape.ts';
import { parseTime } from '../../../util/parse-time.ts';
import {
  acceptValue,
  defineListType,
  defineOptionalSetting,
  defineSetting,
  defineValueType,
  rejectValue,
  splitList,
  type ValueType,
} from '../setting.ts';
import { peerKeysType } from '../types/credentials.ts';
import { duration, portListType } from '../types/numbers.ts';
import { absolutePath, booleanType, oneOf, singleLineText } from '../types/strings.ts';

export const healthSettings = {
  zone: defineOptionalSetting('ZK_ZONE', singleLineText, {
    whenUnset: 'no zone is reported',
    description:
      "The availability zone of this member's node, which is reported in /metrics. Set it from the pod label topology.kubernetes.io/zone, which Kubernetes copies from the node.",
    goesTo: '/metrics',
  }),
  healthPage: defineSetting('ZK_HEALTH_PAGE', booleanType, true, {
    description: 'Whether the health endpoint serves a status page at / that shows all members.',
  }),
  peerKey: defineOptionalSetting('ZK_PEER_KEY', peerKeysType, {
    whenUnset: 'responses from peers are not verified',
    description:
      'A secret key that all members share. Members query each other on ZK_HEALTH_PORT and sign their responses with this key, so that nobody can impersonate a member. Prefer ZK_PEER_KEY_FILE.',
    secret: 'password',
    rejectsEmptyFile: true,
  }),
  peerAuth: defineOptionalSetting('ZK_PEER_AUTH', oneOf(['want', 'need']), {
    whenUnset: 'need if ZK_PEER_KEY is set',
    description:
      'How to treat peer responses that are not signed with ZK_PEER_KEY. With `need`, they are ignored. With `want`, they are accepted with a warning. Use `want` while you roll out the key.',
  }),
};

export const lifecycleSettings = {
  stopDelayMs: defineSetting('ZK_STOP_DELAY', duration, 0, {
    description:
      'How long the server keeps running during a graceful shutdown, after the readiness probe starts to fail and before the JVM gets SIGTERM. Raise it if a load balancer needs more than 2 s to stop routing to a deleted pod.',
  }),
  stopWaitMs: defineSetting('ZK_STOP_WAIT', duration, 5_000, {
    description:
      'Before this member shuts down, it waits until the other members can keep quorum without it. This setting limits that wait. In Kubernetes, the wait also includes 2 s for Services to stop routing to the pod. 0 disables the wait.',
  }),
  stopTimeoutMs: defineSetting('ZK_STOP_TIMEOUT', duration, 20_000, {
    description: 'How long the JVM may take to exit after SIGTERM before it gets SIGKILL.',
  }),
  repair: defineSetting('ZK_REPAIR', oneOf(['off', 'quorum']), 'off', {
    description:
      'What to do if corrupt data prevents startup. With `off`, no repair is attempted. With `quorum`, this member moves its data aside and syncs from the other members, but only if they have quorum without it.',
  }),
  markDeadPods: defineSetting('ZK_MARK_DEAD_PODS', booleanType, false, {
    description:
      "Whether the leader marks a member's pod as not ready when its host stops answering, so that Services drop it after about 4 s instead of 50 s. The members need a ServiceAccount with `get` and `patch` on their `pods/status`.",
  }),
  terminationLog: defineSetting('ZK_TERMINATION_LOG', absolutePath, '/dev/termination-log', {
    description:
      'The file in which zk-entrypoint records why the container exited. The file must already exist. `kubectl describe pod` shows its content as the termination message.',
  }),
};

const timestampType: ValueType<number> = {
  description: 'an RFC 3339 time with a time zone',
  parse(text) {
    const time = parseTime(text, {});
    return time.ok
      ? acceptValue(time.timeMs)
      : rejectValue(`is not a valid time: ${time.problem}`, 'use RFC 3339, for example 2026-01-31T03:00:00Z');
  },
};

const restoreSourceType: ValueType<string> = {
  description: 'an absolute path, or upload',
  parse(text) {
    if (text.toLowerCase() === 'upload') return acceptValue('upload');
    const path = absolutePath.parse(text);
    return path.ok
      ? path
      : rejectValue('is not an absolute path', 'use the absolute path of an archive, or upload');
  },
};

export const backupSettings = {
  isBackupScheduled: defineSetting('ZK_BACKUP_SCHEDULED', booleanType, false, {
    description:
      'Set it to `true` if a job takes regular backups. The time of the job’s last backup is then stored on the data volume, and `kubectl zk backup` does not change it. The ZooKeeperBackupOld alert then also fires if no backup has ever succeeded.',
    goesTo: '/metrics',
  }),
  restoreFrom: defineOptionalSetting('ZK_RESTORE_FROM', restoreSourceType, {
    whenUnset: 'a new ensemble starts with no data',
    description:
      'The backup archive, data directory or snapshot that provides the initial data of a new ensemble. With the value `upload`, the members wait until the restore job sends an archive. The setting has no effect on an existing ensemble. A member that later loses its volume syncs from the other members instead.',
  }),
  restoreAtMs: defineOptionalSetting('ZK_RESTORE_AT', timestampType, {
    whenUnset: 'the whole archive is restored',
    description: 'Restores the data from ZK_RESTORE_FROM as it was at this time.',
  }),
};

const METRIC_NAMING_SCHEMES = ['provider', 'prometheus', 'exporter'] as const;
const metricNamesType = defineListType(`naming schemes (${METRIC_NAMING_SCHEMES.join(', ')})`, (item) =>
  METRIC_NAMING_SCHEMES.find((name) => name === item.toLowerCase()),
);

export const metricsSettings = {
  metricNames: defineSetting('ZK_METRIC_NAMES', metricNamesType, ['provider', 'prometheus'], {
    description:
      "The naming schemes for ZooKeeper's metrics in /metrics. `provider` uses the same names as ZooKeeper's Prometheus provider, so that existing dashboards work. `prometheus` uses zookeeper_* names that follow Prometheus conventions, with values in seconds and bytes. `exporter` uses the zk_* names of exporters that read the mntr command.",
    goesTo: '/metrics',
  }),
  hasNamespaceMetrics: defineSetting('ZK_NAMESPACE_METRICS', booleanType, false, {
    description:
      'Adds the metrics for each top-level znode to /metrics and mntr. They reveal its name to anyone who can reach the health port or a client port. Without the Java extension, mntr always has them.',
    goesTo: '/metrics, mntr',
  }),
  metricsPorts: defineSetting('ZK_METRICS_PORTS', portListType, [], {
    description:
      "Additional ports that serve only /metrics. Use them to keep a scrape configuration that was written for another image. For example, exporter sidecars use 9141, and ZooKeeper's Prometheus provider uses 7000.",
  }),
};

export const ignoredCodesType: ValueType<readonly string[]> = {
  description: 'a comma-separated list of warning and note codes',
  parse(text) {
    const codeTexts = splitList(text);
    const errorCodes = resolveCodes(codeTexts).filter((code) => codesBySeverity.error.includes(code));
    if (errorCodes.length > 0)
      return rejectValue(
        `contains ${formatShortList(errorCodes)}, but errors cannot be ignored`,
        'list only warning and note codes, and fix the cause of the error (if it can be overridden, its message has a token for ZK_CONSENT)',
      );
    return acceptValue([...new Set(codeTexts.map((item) => item.toUpperCase()))]);
  },
};

function resolveCodes(codeTexts: readonly string[]): FindingCode[] {
  return [...new Set(codeTexts.flatMap((item) => resolveFindingCode(item) ?? []))];
}

const strictModeType: ValueType<StrictMode> = defineValueType('true, false or all', (text) => {
  if (text.toLowerCase() === 'all') return 'all';
  const result = booleanType.parse(text);
  return result.ok ? result.value : undefined;
});

export const findingSettings = {
  strict: defineSetting('ZK_STRICT', strictModeType, false, {
    description:
      'Turns warnings into errors that prevent startup. The value `true` applies to a fixed set of warnings, which does not grow when you upgrade. The value `all` applies to every configuration warning, including those that future versions add. docs/errors.md shows which value turns each warning into an error.',
    goesTo: 'the severity of findings',
  }),
  ignoredFindings: defineSetting('ZK_IGNORE_FINDINGS', ignoredCodesType, [], {
    description:
      'The codes of warnings and notes to ignore. They are not reported, and ZK_STRICT does not turn them into errors.',
    goesTo: 'the findings that are reported',
  }),
};
