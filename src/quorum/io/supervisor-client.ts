import type { Settings } from '../../config/settings/table.ts';
import { sendTcpRequest, type TcpRequest } from '../../platform/network/tcp-request.ts';
import { parseQueryString } from '../../util/query-string.ts';
import type { RequestResult } from '../../util/request-result.ts';
import { parseStatus } from '../status-schema.ts';

/**
 * A fixed prefix of all signed data. It ensures that an HMAC computed with the same key for another purpose
 * is not a valid signature. Never change it, because members that run other versions use the same prefix.
 */
const SIGNATURE_CONTEXT = 'zk-entrypoint status 1';

/**
 * The text that a member signs to request a membership change. It is a protocol constant, not a message for
 * users. Never change it, because members that run other versions would then ignore the request.
 */
const RECONFIG_REQUEST_PAYLOAD = 'the members are to change';

/** The address and the options of a /status request. */
export type StatusRequestOptions = Pick<TcpRequest, 'port' | 'timeoutMs'> &
  Partial<Pick<TcpRequest, 'host'>> & {
    /** Tells the peer that a membership change is needed, so that it switches to dynamic configuration. */
    readonly requestsReconfig?: boolean;
    /** Also requests the ZooKeeper details that `zk-entrypoint status` shows. */
    readonly verbose?: boolean;
  };

/**
 * The HTTP response of a supervisor, or the reason why there is none. `invalid` means that a different
 * program responded.
 */
type SupervisorResponse =
  | {
      readonly kind: 'answer';
      readonly status: number;
      readonly body: string;
      /** The comma-separated signatures of the response. Empty if it is not signed. */
      readonly signatures: string;
    }
  | { readonly kind: 'invalid' }
  | Exclude<RequestResult, { kind: 'answer' }>;

/** The size limit for a supervisor's response. It is high because /status includes all findings. */
const MAX_RESPONSE_BYTES = 512 * 1024;

/**
 * Sends a GET request to a supervisor's health endpoint. It uses a plain socket, because loading node:http
 * would take longer than the request.
 */
export async function querySupervisor(
  request: StatusRequestOptions & { readonly path: string },
): Promise<SupervisorResponse> {
  const { host = '127.0.0.1', port, path, timeoutMs } = request;
  const requestText = `GET ${path} HTTP/1.0\r\n\r\n`;
  const result = await sendTcpRequest({
    host,
    port,
    payload: requestText,
    timeoutMs,
    maxBytes: MAX_RESPONSE_BYTES,
  });
  return result.kind === 'answer' ? parseSupervisorResponse(result.text) : result;
}

/** Parses an HTTP response, and verifies that it is complete and comes from zk-entrypoint. */
export function parseSupervisorResponse(text: string): SupervisorResponse {
  const headerEnd = text.indexOf('\r\n\r\n');
  const headers = text.slice(0, Math.max(0, headerEnd + 2));
  const statusCode = /^HTTP\/1\.[01] (\d{3}) /.exec(headers)?.[1];
  const contentLength = /\r\ncontent-length: (\d{1,9})\r\n/i.exec(headers)?.[1];
  const body = text.slice(headerEnd + 4);
  const isComplete = Number(contentLength) === Buffer.byteLength(body);
  if (statusCode === undefined || !isComplete || !/\r\nserver: zk-entrypoint\r\n/i.test(headers))
    return { kind: 'invalid' };
  const signatures = /\r\nzk-entrypoint-marks: ([0-9a-f,]{1,200})\r\n/i.exec(headers)?.[1] ?? '';
  return { kind: 'answer', status: Number(statusCode), body, signatures };
}

/**
 * The settings for signing /status responses and verifying their signatures. Callers leave them out when they
 * query the supervisor in their own container, or when they have not loaded any settings.
 */
export type PeerKeySettings = Partial<Pick<Settings, 'peerKey' | 'peerAuth'>> & {
  /** The member that asks for a membership change, as ID@HOST, so that the peer can have it confirm the request. */
  readonly sender?: string;
};

/**
 * The result of verifying the signature of a response. `right`: it is valid. `wrong`: it was made with an
 * unknown key. `none`: the response is not signed. Undefined if ZK_PEER_KEY is not set.
 */
type SignatureCheck = 'right' | 'wrong' | 'none' | undefined;

export type StatusResult = Awaited<ReturnType<typeof fetchSignedStatus>>;

/**
 * Requests /status from a supervisor. Never rejects. If ZK_PEER_KEY is set, a response without a valid
 * signature is discarded. With ZK_PEER_AUTH=want, such a response is used anyway.
 */
export async function fetchSignedStatus(
  request: StatusRequestOptions,
  { peerKey, peerAuth, sender }: PeerKeySettings,
) {
  // A fresh nonce prevents the replay of an earlier signed response.
  const nonce = peerKey ? process.getBuiltinModule('node:crypto').randomBytes(16).toString('hex') : '';
  const query = new URLSearchParams({
    ...(request.verbose && { verbose: '' }),
    ...(peerKey && { nonce }),
    ...(request.requestsReconfig && {
      change: peerKey ? signWithPeerKeys(peerKey, nonce, RECONFIG_REQUEST_PAYLOAD) : '',
      ...(sender && { from: sender }),
    }),
  });
  const path = `/status?${query}`;
  const response = await querySupervisor({ ...request, path });
  if (response.kind !== 'answer' || response.status !== 200)
    return { answer: response, signature: undefined, report: undefined };
  const signature = peerKey && verifySignatures(peerKey, { ...response, nonce });
  const isTrusted = signature === undefined || signature === 'right' || peerAuth === 'want';
  return { answer: response, signature, report: isTrusted ? parseStatus(response.body) : undefined };
}

/** Requests the verbose /status. Returns undefined if there is no trusted response. */
export async function fetchVerboseStatus(request: StatusRequestOptions, settings: PeerKeySettings = {}) {
  return (await fetchSignedStatus({ ...request, verbose: true }, settings)).report;
}

/**
 * Signs a nonce and a body with HMAC-SHA256 (RFC 2104). Returns one signature per key, separated by commas.
 * During a key rotation, a member can then verify the response whether it has the old key or the new key.
 */
export function signWithPeerKeys(keys: readonly string[], nonce: string, body: string): string {
  const { createHmac } = process.getBuiltinModule('node:crypto');
  const sign = (key: string) =>
    createHmac('sha256', key).update(`${SIGNATURE_CONTEXT}\n${nonce}\n${body}`).digest('hex');
  return keys.map(sign).join(',');
}

/**
 * Checks whether a /status request asks for a membership change. If signatures are required, the request must
 * be signed with ZK_PEER_KEY.
 */
export function isReconfigRequest(url: string, { peerKey, peerAuth }: PeerKeySettings): boolean {
  const query = parseQueryString(url);
  const signatures = query.get('change');
  if (signatures === null || peerKey === undefined || peerAuth === 'want') return signatures !== null;
  return (
    verifySignatures(peerKey, {
      nonce: query.get('nonce') ?? '',
      body: RECONFIG_REQUEST_PAYLOAD,
      signatures,
    }) === 'right'
  );
}

/** Verifies in constant time that at least one of the signatures was made with one of `keys`. */
export function verifySignatures(
  keys: readonly string[],
  response: { nonce: string; body: string; signatures: string },
): SignatureCheck {
  if (response.signatures === '') return 'none';
  const { timingSafeEqual } = process.getBuiltinModule('node:crypto');
  const [receivedSignatures = [], expectedSignatures = []] = [
    response.signatures,
    signWithPeerKeys(keys, response.nonce, response.body),
  ].map((signatures) => signatures.split(',').map((signature) => Buffer.from(signature)));
  const isExpected = (signature: Buffer) =>
    expectedSignatures.some(
      (candidate) => candidate.length === signature.length && timingSafeEqual(candidate, signature),
    );
  return receivedSignatures.some(isExpected) ? 'right' : 'wrong';
}
