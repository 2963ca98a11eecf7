import type { SerializedDynamicConfig } from '../config/ensemble/dynamic-config.ts';
import { createSecurityStepValidator } from '../config/security-rollout.ts';
import { isValidServerId } from '../storage/state-file.ts';
import { hasControlChars } from '../util/escape.ts';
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
  orNull,
  parseJson,
  patternValidator,
  validOrUndefined,
} from '../util/json.ts';
import { type MemberStatus, type PendingStop, RECONFIG_READINESS } from './member-status.ts';
import type { ScaleCommandStatus } from './reconfig/scaling.ts';

/** The `entrypoint.waiting` object of /status, which says why a supervisor has not started ZooKeeper yet. */
interface PeerWaiting {
  /**
   * What the supervisor is waiting for, as human-readable text. The wording may change, so code must check
   * `kind` instead.
   */
  readonly for: string;
  readonly since: string;
  readonly remedy: string;
  readonly kind?: string;
  readonly hasData?: boolean;
}

/** The parsed /status response of a peer: the status of the member, and the mode of its ZooKeeper server. */
export interface PeerStatus {
  /** Undefined if the supervisor is an older version, or if it has refused to start ZooKeeper. */
  readonly member: MemberStatus | undefined;
  /** The mode that `srvr` reports, or undefined while the server is not serving. */
  readonly mode: string | undefined;
  readonly waiting: PeerWaiting | undefined;
  /**
   * The peer's server id. The peer reports it from the start, whereas it reports `member` only after it has
   * read its volume.
   */
  readonly myid?: number | undefined;
  /** True if the peer is stopping or has announced that it wants to stop. */
  readonly isStopping?: boolean;
  readonly pendingStop?: PendingStop;
  readonly server?: ReturnType<typeof parseServerState>;
}

/**
 * Parses the body of a /status response, and omits fields that are invalid. Returns undefined if the response
 * does not come from zk-entrypoint.
 */
export function parsePeerStatus(body: string): PeerStatus | undefined {
  const status = parseJson(body);
  if (!isObject(getAtPath(status, 'entrypoint'))) return undefined;
  const myid = getAtPath(status, 'entrypoint', 'myid');
  const supervisorState = getAtPath(status, 'entrypoint', 'state');
  const reportedPendingStop = getAtPath(status, 'entrypoint', 'pendingStop');
  const pendingStop =
    reportedPendingStop === 'hold' || reportedPendingStop === 'shutdown' ? reportedPendingStop : undefined;
  return {
    mode: validOrUndefined(getAtPath(status, 'zookeeper', 'mode'), patternValidator(/^[a-z-]{1,32}$/)),
    member: validOrUndefined(getAtPath(status, 'member'), isMemberStatus),
    waiting: validOrUndefined(getAtPath(status, 'entrypoint', 'waiting'), isValidWaitingStatus),
    ...(isValidServerId(myid) ? { myid } : {}),
    isStopping: supervisorState === 'stopping' || supervisorState === 'stopped' || pendingStop !== undefined,
    ...(pendingStop && { pendingStop }),
    server: parseServerState(status),
  };
}

/**
 * Extracts the state of a peer's ZooKeeper server from its /status. A missing or invalid value is undefined.
 */
function parseServerState(status: unknown) {
  const getZooKeeperField = (name: string) => getAtPath(status, 'zookeeper', name);
  const getSurveyField = (name: string) => getAtPath(status, 'survey', name);
  const problem = validOrUndefined(getSurveyField('problem'), isPrintableLine);
  // This field is present only while the server is running and waiting for a leader election.
  const withoutQuorumSeconds = validOrUndefined(
    getZooKeeperField('withoutQuorumSeconds'),
    isNonNegativeInteger,
  );
  const hasServerState =
    isString(getZooKeeperField('mode')) || (problem ?? withoutQuorumSeconds) !== undefined;
  if (!hasServerState || !isObject(getAtPath(status, 'zookeeper'))) return undefined;
  return {
    problem,
    /** A machine-readable code for `problem`. Older versions of zk-entrypoint do not send it. */
    cause: validOrUndefined(getSurveyField('cause'), patternValidator(/^[a-z-]{1,32}$/)),
    clientPort: validOrUndefined(getSurveyField('clientPort'), isNonNegativeInteger),
    zxid: validOrUndefined(getZooKeeperField('zxid'), patternValidator(/^0x[0-9a-f]{1,16}$/)),
    connections: validOrUndefined(getZooKeeperField('connections'), isNonNegativeInteger),
    latencyMs: validOrUndefined(getZooKeeperField('latencyMs'), isLatencyStats),
    synced: validOrUndefined(getSurveyField('synced'), isBoolean),
    version: validOrUndefined(getZooKeeperField('version'), patternValidator(/^[0-9A-Za-z.+-]{1,32}$/)),
    uptimeSeconds: validOrUndefined(getSurveyField('uptimeSeconds'), isNonNegativeInteger),
    withoutQuorumSeconds,
  };
}

const isLatencyStats = objectValidator<{ readonly min: number; readonly avg: number; readonly max: number }>({
  min: Number.isFinite,
  avg: Number.isFinite,
  max: Number.isFinite,
});

/**
 * Checks that a message from a peer is short enough and has no control characters, so that it is safe to
 * print. A real supervisor escapes control characters before it sends a message.
 */
function isPrintableLine(value: unknown): value is string {
  return isString(value) && value.length < 4_000 && !hasControlChars(value);
}

const isValidWaitingStatus = objectValidator<PeerWaiting>({
  for: isPrintableLine,
  since: isPrintableLine,
  remedy: isPrintableLine,
  kind: optional(isPrintableLine),
  hasData: optional(isBoolean),
});

/** Accepts a string of limited length. It is used for the names and server entries that a peer reports. */
const isShortText: JsonValidator = (value) => isString(value) && value.length <= 1_024;
/** The longest list that is accepted from a peer. It allows one entry for each possible server id. */
const MAX_LIST_LENGTH = 256;

const isMemberStatus = objectValidator<MemberStatus>({
  id: isValidServerId,
  instance: isShortText,
  ensemble: orNull(isShortText),
  domain: orNull(isShortText),
  servers: arrayValidator(isShortText, MAX_LIST_LENGTH),
  restored: optional(isNonNegativeInteger),
  restoreId: optional(isShortText),
  isRestorePending: optional(isBoolean),
  voters: arrayValidator(isValidServerId, MAX_LIST_LENGTH),
  volume: (value) => value === 'empty' || value === 'data',
  known: arrayValidator(isValidServerId, MAX_LIST_LENGTH),
  isRemoved: optional(isBoolean),
  joinsAs: optional((value) => value === 'participant' || value === 'observer'),
  scale: optional(
    objectValidator<ScaleCommandStatus>({
      replicas: isValidServerId,
      endedMsAgo: orNull(isNonNegativeInteger),
    }),
  ),
  changes: optional((value) => RECONFIG_READINESS.some((readiness) => readiness === value)),
  quorumTls: optional(createSecurityStepValidator('quorumTls')),
  quorumLogin: optional(createSecurityStepValidator('quorumLogin')),
  committed: optional(
    orNull(
      objectValidator<SerializedDynamicConfig>({
        version: patternValidator(/^[0-9a-f]{1,16}$/),
        servers: arrayValidator(isShortText, MAX_LIST_LENGTH),
      }),
    ),
  ),
});
