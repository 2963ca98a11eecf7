import type { FindingCode } from '../../../findings/catalog.ts';
import { isRetiredCode, resolveFindingCode } from '../../../findings/finding.ts';
import { severities } from '../../../findings/severities.ts';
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
      "The availability zone of this member's node, for /metrics. Set it from the pod label topology.kubernetes.io/zone, which Kubernetes copies from the node.",
    goesTo: '/metrics',
  }),
  healthPage: defineSetting('ZK_HEALTH_PAGE', booleanType, true, {
    description: 'Whether the health endpoint serves a status page at / that shows all members.',
  }),
  peerKey: defineOptionalSetting('ZK_PEER_KEY', peerKeysType, {
    whenUnset: 'responses from peers are not verified',
    description:
      'A key that all members share. They sign their responses on ZK_HEALTH_PORT with it, so that nobody can impersonate a member. Prefer ZK_PEER_KEY_FILE.',
    secret: 'password',
    rejectsEmptyFile: true,
  }),
  peerAuth: defineOptionalSetting('ZK_PEER_AUTH', oneOf(['want', 'need']), {
    whenUnset: 'need if ZK_PEER_KEY is set',
    description:
      'How to treat peer responses that are not signed with ZK_PEER_KEY. want: accept them with a warning, while you roll out the key. need: ignore them.',
  }),
};

export const lifecycleSettings = {
  stopDelayMs: defineSetting('ZK_STOP_DELAY', duration, 0, {
    description:
      'How long a graceful shutdown waits between failing readiness and sending SIGTERM to the JVM. Raise it if a load balancer needs more than 2 s to stop routing to a deleted pod.',
  }),
  stopWaitMs: defineSetting('ZK_STOP_WAIT', duration, 5_000, {
    description:
      'The maximum time that a graceful shutdown waits for the other members to have quorum without this one. In Kubernetes, it includes 2 s for Services to stop routing to the pod. 0 disables the wait.',
  }),
  stopTimeoutMs: defineSetting('ZK_STOP_TIMEOUT', duration, 20_000, {
    description: 'How long the JVM may take to exit after SIGTERM before it gets SIGKILL.',
  }),
  repair: defineSetting('ZK_REPAIR', oneOf(['off', 'quorum']), 'off', {
    description:
      'What to do if corrupt data prevents startup. off: nothing. quorum: move the data aside and sync from the other members, if they have quorum without this member.',
  }),
  terminationLog: defineSetting('ZK_TERMINATION_LOG', absolutePath, '/dev/termination-log', {
    description:
      "The file to which the reason for the container's exit is written, if the file exists. kubectl describe pod shows it as the termination message.",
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
      'Set this if a job takes regular backups. The ZooKeeperBackupOld alert then also fires if no backup has ever succeeded, and the time of the last backup is stored on the data volume.',
    goesTo: '/metrics',
  }),
  restoreFrom: defineOptionalSetting('ZK_RESTORE_FROM', restoreSourceType, {
    whenUnset: 'a new ensemble starts with no data',
    description:
      'The archive, data directory or snapshot from which a new ensemble bootstraps. With upload, the members wait until the restore job sends the archive. It has no effect once the ensemble exists: a member that loses its volume later syncs from the others.',
  }),
  restoreAtMs: defineOptionalSetting('ZK_RESTORE_AT', timestampType, {
    whenUnset: 'the whole archive is restored',
    description: 'The point in time to which ZK_RESTORE_FROM is restored.',
  }),
};

const METRIC_NAMING_SCHEMES = ['provider', 'prometheus', 'exporter'] as const;
const metricNamesType = defineListType(`naming schemes (${METRIC_NAMING_SCHEMES.join(', ')})`, (item) =>
  METRIC_NAMING_SCHEMES.find((name) => name === item.toLowerCase()),
);

export const metricsSettings = {
  metricNames: defineSetting('ZK_METRIC_NAMES', metricNamesType, ['provider', 'prometheus'], {
    description:
      "The naming schemes for ZooKeeper's metrics in /metrics. provider: the names of ZooKeeper's Prometheus provider, which existing dashboards use. prometheus: zookeeper_* names that follow Prometheus conventions, in seconds and bytes. exporter: the zk_* names of mntr-based exporters.",
    goesTo: '/metrics',
  }),
  metricsPorts: defineSetting('ZK_METRICS_PORTS', portListType, [], {
    description:
      "Additional ports that serve only /metrics, for scrape configurations written for other images: for example 9141 (an exporter sidecar) or 7000 (ZooKeeper's Prometheus provider).",
  }),
};

export const ignoredCodesType: ValueType<readonly FindingCode[]> = {
  description: 'a comma-separated list of warning and note codes',
  parse(text) {
    const codeTexts = splitList(text);
    // Accept the codes that only earlier versions reported, so that the setting stays valid after an upgrade. If an
    // error has replaced such a code, listing the code has no effect, because errors are never ignored.
    const currentCodes = codeTexts.filter((item) => !isRetiredCode(item));
    const unknownCodes = currentCodes.filter((item) => resolveFindingCode(item) === undefined);
    if (unknownCodes.length > 0)
      return rejectValue(
        `contains an unknown finding code (${formatShortList(unknownCodes)})`,
        'run `zk-entrypoint check --explain` to list all codes',
      );
    const errorCodes = resolveCodes(currentCodes).filter((code) => severities[code] === 'error');
    if (errorCodes.length > 0)
      return rejectValue(
        `contains ${formatShortList(errorCodes)}, but errors cannot be ignored`,
        'list only warning and note codes, and fix the cause of the error (if it can be overridden, its message has a token for ZK_CONSENT)',
      );
    return acceptValue(resolveCodes(codeTexts));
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
      'Turns warnings into errors that prevent startup. true covers a fixed set of warnings that does not grow with upgrades. all covers every configuration warning, including future ones. docs/errors.md shows which value applies to each warning.',
    goesTo: 'the severity of findings',
  }),
  ignoredFindings: defineSetting('ZK_IGNORE_FINDINGS', ignoredCodesType, [], {
    description:
      'The codes of warnings and notes to ignore. They are not reported, and ZK_STRICT does not turn them into errors.',
    goesTo: 'the findings that are reported',
  }),
};
