import jute from 'node-zookeeper-client/lib/jute/index.js';
import type { ClientResult, FailureReason, RequestFailure } from '../client-types.ts';

/** The outcome of a request. If the server rejected it, `code` is the KeeperException.Code. */
export type RequestReply<T> = ClientResult<T> & { readonly code?: number };

/**
 * Builds a record in Jute, ZooKeeper's serialization format, for a request that node-zookeeper-client does not
 * define. The library encodes any record by the field list in its `specification`, so this function takes an existing
 * record class and replaces that list.
 */
export function buildJuteRecord(...fields: readonly (readonly [type: string, value: unknown])[]): jute.Row {
  const record = new jute.protocol.RequestHeader();
  record.specification = fields.map(([type], index) => ({ name: `${index}`, type }));
  return Object.assign(
    record,
    fields.map(([, value]) => value),
  );
}

/**
 * Reads the length-prefixed string at the start of a response. A null string is returned as an empty string.
 * Throws a RangeError if the response is truncated.
 */
export function readJuteString(bytes: Buffer): string {
  const length = bytes.readInt32BE(0);
  if (length > bytes.length - 4) throw new RangeError(`a string of ${length} bytes exceeds the response`);
  return length < 0 ? '' : bytes.toString('utf8', 4, 4 + length);
}

/** The size limit for one response frame. It is four times ZooKeeper's default jute.maxbuffer. */
const MAX_FRAME_BYTES = 4_194_304;

/**
 * Splits received bytes into complete length-prefixed frames and the bytes that remain (`rest`). Throws a RangeError
 * for an invalid frame length.
 */
export function splitFrames(received: Buffer): { frames: Buffer[]; rest: Buffer } {
  const frames: Buffer[] = [];
  let rest = received;
  while (rest.length >= 4) {
    const length = rest.readInt32BE(0);
    if (length < 0 || length > MAX_FRAME_BYTES) throw new RangeError(`invalid frame length ${length}`);
    if (rest.length < 4 + length) break;
    frames.push(rest.subarray(4, 4 + length));
    rest = rest.subarray(4 + length);
  }
  return { frames, rest };
}

export function createRequestFailure(reason: FailureReason, message: string): RequestFailure {
  return { kind: 'failed', reason, message };
}

/**
 * Maps each ZooKeeper error code (KeeperException.Code) that this client can receive to a failure reason and a
 * message. Callers put the member's name in front of the message.
 */
const FAILURES_BY_ERROR_CODE: Readonly<Record<number, readonly [FailureReason, string]>> = {
  [-101]: ['no-node', 'has no such znode'],
  [-102]: ['not-allowed', 'rejected the request: the ACL of the znode does not allow it'],
  [-108]: ['other', 'rejected the request: an ephemeral znode cannot have children'],
  [-110]: ['node-exists', 'already has that znode'],
  [-111]: ['not-empty', 'rejected the request: the znode has children'],
  [-112]: ['lost', 'reported that the session has expired'],
  [-115]: ['not-allowed', 'rejected the request: authentication failed'],
  [-119]: ['other', 'is read-only because it has no quorum'],
  [-120]: ['other', 'allows only local sessions, which cannot own an ephemeral znode'],
  [-124]: ['not-allowed', 'rejects unauthenticated clients (enforce.auth.enabled)'],
  [-125]: ['other', 'rejected the request: a quota is exceeded'],
  [-127]: ['other', 'rejected the request: it is throttling requests'],
};

export function createFailureFromErrorCode(code: number): RequestFailure & { readonly code: number } {
  const [reason, message] = FAILURES_BY_ERROR_CODE[code] ?? ['other', `responded with error ${code}`];
  return { ...createRequestFailure(reason, message), code };
}

export const INVALID_RESPONSE_FAILURE = createRequestFailure(
  'other',
  'sent a response that is not valid in the ZooKeeper protocol',
);
