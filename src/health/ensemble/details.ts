import {
  arrayValidator,
  getAtPath,
  isBoolean,
  isNonNegativeInteger,
  isObject,
  isString,
  type JsonValidator,
  objectValidator,
  optional,
  parseJson,
  validOrUndefined,
} from '../../util/json.ts';
import type { ReportedFinding, ResourceUsageReport, VolumeUsage } from '../supervisor-state.ts';

/**
 * The probe results, findings (errors, warnings and notes) and resource usage that a member's supervisor reports. A
 * missing or invalid value is undefined. The field names are part of `status --output json`.
 */
export type MemberDetails = NonNullable<ReturnType<typeof parseMemberDetails>>;

const MAX_FINDINGS_PER_MEMBER = 50;

/**
 * Extracts the member details from the body of a /status response. Returns undefined if the body is not a JSON
 * object.
 */
export function parseMemberDetails(body: string) {
  const status = parseJson(body);
  if (!isObject(status)) return undefined;
  const findings = getAtPath(status, 'findings');
  return {
    alive: validOrUndefined(getAtPath(status, 'probes', 'live', 'ok'), isBoolean),
    ready: validOrUndefined(getAtPath(status, 'probes', 'ready', 'ok'), isBoolean),
    findings: (Array.isArray(findings) ? findings : [])
      .slice(0, MAX_FINDINGS_PER_MEMBER)
      .filter(isReportedFinding),
    resources: validOrUndefined(getAtPath(status, 'resources'), isResourceUsageReport),
    /** What the member's ZooKeeper server is doing while it loads or syncs its data. */
    activity: validOrUndefined(getAtPath(status, 'zookeeper', 'activity'), isSyncActivity),
    /** How many client connections the member's ZooKeeper server has rejected since it started. */
    rejectedConnections: validOrUndefined(
      getAtPath(status, 'survey', 'rejectedConnections'),
      isNonNegativeInteger,
    ),
    /**
     * The ids of the voters that this member knows to have stored the ensemble's data, now or in the past. The member
     * records these ids in its state file (zk-entrypoint.json).
     */
    known: validOrUndefined(getAtPath(status, 'member', 'known'), isServerIdList),
  };
}

const isServerIdList = (value: unknown): value is number[] =>
  arrayValidator(isNonNegativeInteger, 255)(value);

/** Accepts a string of at most 2,000 characters, so that a response from another member cannot flood the screen. */
const isDisplayableText: JsonValidator = (value) => isString(value) && value.length <= 2_000;

const isSyncActivity = objectValidator<{ readonly phase: string; readonly description: string }>({
  phase: isDisplayableText,
  description: isDisplayableText,
});

const isReportedFinding = objectValidator<ReportedFinding>({
  code: isDisplayableText,
  severity: (value) => value === 'error' || value === 'warning' || value === 'note',
  subject: isDisplayableText,
  problem: isDisplayableText,
  remedy: isDisplayableText,
});

const isNonNegativeNumber: JsonValidator = (value) => Number.isFinite(value) && (value as number) >= 0;
const isVolumeUsage = objectValidator<VolumeUsage>({
  name: (value) => value === 'data' || value === 'log',
  freeBytes: isNonNegativeNumber,
  sizeBytes: isNonNegativeNumber,
  fullInMs: optional(isNonNegativeNumber),
});
const isFileUsage = objectValidator<ResourceUsageReport['logs']>({
  count: isNonNegativeNumber,
  bytes: isNonNegativeNumber,
});

const isResourceUsageReport = objectValidator<ResourceUsageReport>({
  volumes: arrayValidator(isVolumeUsage, 2),
  snapshots: isFileUsage,
  logs: isFileUsage,
  lastPurgeMs: optional(isNonNegativeNumber),
  setAside: optional(isNonNegativeNumber),
  memory: objectValidator<ResourceUsageReport['memory']>({
    usedBytes: optional(isNonNegativeNumber),
    limitBytes: optional(isNonNegativeNumber),
    heapLimitBytes: isNonNegativeNumber,
  }),
});
