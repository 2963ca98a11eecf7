import { connect, isIP, type Socket } from 'node:net';
import { type checkServerIdentity, connect as connectTls } from 'node:tls';
import jute from 'node-zookeeper-client/lib/jute/index.js';
import { withTimeout } from '../../platform/clock.ts';
import type { ClientAddress, RequestFailure, SaslUser } from '../client-types.ts';
import {
  buildJuteRecord,
  createFailureFromErrorCode,
  createRequestFailure,
  INVALID_RESPONSE_FAILURE,
  type RequestReply,
  readJuteString,
  splitFrames,
} from './protocol.ts';
import { authenticateWithSasl } from './sasl.ts';

/** The client's private key, its certificate and the trusted CAs, each in PEM format. */
export interface TlsCredentials {
  readonly key: string;
  readonly cert: string;
  readonly ca: string;
  readonly checkServerIdentity?: typeof checkServerIdentity;
}

/** The credentials that a client needs for a member to accept its requests. */
export interface ClientCredentials {
  readonly tls?: TlsCredentials | undefined;
  readonly user?: SaslUser | undefined;
}

/** The member to connect to, the credentials, and the timeout for connecting and for each request. */
export interface SessionOptions extends ClientAddress {
  readonly credentials?: ClientCredentials | undefined;
  readonly timeoutMs: number;
}

/**
 * The session timeout to request. It is short, so that the session's ephemeral znodes are deleted soon if
 * zk-entrypoint is killed. A server with a higher minSessionTimeout grants that minimum instead.
 */
const SESSION_TIMEOUT_MS = 10_000;

/** How long to wait for the response to a close request before dropping the connection. */
const CLOSE_TIMEOUT_MS = 1_000;

const CONNECTION_CLOSED_FAILURE = createRequestFailure('lost', 'closed the connection before it responded');

/**
 * The failure for a connection that the server closes during the handshake. ZooKeeper's NIOServerCnxn closes every
 * client connection while the server is not part of a quorum.
 */
const NOT_SERVING_FAILURE = createRequestFailure(
  'lost',
  'closed the connection immediately: it is not serving (possibly no quorum), accepts no more clients, or requires TLS',
);

/**
 * A ZooKeeper session with a single member over one connection. Responses arrive in request order. A failed request
 * does not reject, but resolves with a RequestFailure. Its message has no subject, because callers put the member's
 * name in front of it.
 */
export class Session {
  readonly #socket: Socket;
  readonly #timeoutMs: number;
  /** One callback for each request that has no response yet, oldest first. */
  readonly #pendingRequests: ((frame: Buffer | RequestFailure) => void)[] = [];
  #receivedBytes: Buffer = Buffer.alloc(0);
  #lastXid = 0;
  #pingTimer: NodeJS.Timeout | undefined;
  #failure: RequestFailure | undefined;

  static async open(options: SessionOptions): Promise<Session | RequestFailure> {
    const session = new Session(options);
    const user = options.credentials?.user;
    const sendToken = (token: string) =>
      session.request(jute.OP_CODES.SASL, buildJuteRecord(['ustring', token]), readJuteString);
    const failure = (await session.#handshake()) ?? (user && (await authenticateWithSasl(user, sendToken)));
    if (failure === undefined) return session;
    session.#socket.destroy();
    return failure;
  }

  private constructor({ host, port, timeoutMs, credentials: { tls } = {} }: SessionOptions) {
    this.#timeoutMs = timeoutMs;
    // The server's certificate must match the host. `allowPartialTrustChain` accepts an intermediate CA as a trust
    // anchor, as Java does.
    const tlsOptions = { allowPartialTrustChain: true, ...(isIP(host) === 0 ? { servername: host } : {}) };
    this.#socket =
      tls === undefined ? connect({ host, port }) : connectTls({ host, port, ...tlsOptions, ...tls });
    this.#socket
      .setNoDelay(true)
      .on('data', (chunk: Buffer) => this.#receive(chunk))
      .on('error', (error) => this.#failPendingRequests(describeSocketError(error)))
      .on('close', () => this.#failPendingRequests(CONNECTION_CLOSED_FAILURE));
  }

  /** Sends a request. `parseResponse` parses the response body after the header, and throws if it is malformed. */
  request<T>(
    operation: number,
    payload: jute.Row | undefined,
    parseResponse: (body: Buffer) => T,
    xid = ++this.#lastXid,
  ): Promise<RequestReply<T>> {
    const request = new jute.Request(new jute.protocol.RequestHeader(xid, operation), payload);
    return this.#send(request, (frame) => {
      // The frame starts with a 16-byte ReplyHeader: the request id (xid, 4 bytes), the zxid (8 bytes) and the error
      // code (4 bytes).
      if (frame.readInt32BE(0) !== xid)
        throw new RangeError(`the response does not belong to request ${xid}`);
      const code = frame.readInt32BE(12);
      return code === 0
        ? { kind: 'done', value: parseResponse(frame.subarray(16)) }
        : createFailureFromErrorCode(code);
    });
  }

  async close(): Promise<void> {
    const pendingClose = this.request(jute.OP_CODES.CLOSE_SESSION, undefined, () => undefined);
    await withTimeout(CLOSE_TIMEOUT_MS, pendingClose, undefined);
    this.#socket.destroy();
  }

  async #handshake(): Promise<RequestFailure | undefined> {
    const timeoutMs = Math.max(SESSION_TIMEOUT_MS, this.#timeoutMs);
    const emptySessionPassword = Buffer.alloc(16);
    const request = new jute.protocol.ConnectRequest(
      0,
      undefined,
      timeoutMs,
      undefined,
      emptySessionPassword,
    );
    // Add the readOnly field, which node-zookeeper-client omits. Servers log a warning for each client that
    // does not send it.
    request.specification = [...request.specification, { name: 'readOnly', type: 'boolean' }];
    // A ConnectResponse starts with the protocol version and the session timeout. A timeout of 0 means that the
    // server did not grant a session.
    const negotiatedTimeout = await this.#send(new jute.Request(undefined, request), (frame) =>
      frame.readInt32BE(4),
    );
    if (negotiatedTimeout === CONNECTION_CLOSED_FAILURE) return NOT_SERVING_FAILURE;
    if (this.#socket.connecting)
      return createRequestFailure('timeout', `did not accept the connection within ${this.#timeoutMs} ms`);
    if (typeof negotiatedTimeout !== 'number') return negotiatedTimeout;
    if (negotiatedTimeout <= 0) return createRequestFailure('lost', 'did not grant a session');
    const pingRequest = new jute.Request(new jute.protocol.RequestHeader(jute.XID_PING, jute.OP_CODES.PING));
    this.#pingTimer = setInterval(() => this.#socket.write(pingRequest.toBuffer()), negotiatedTimeout / 3);
    return undefined;
  }

  async #send<T>(
    request: { toBuffer(): Buffer },
    parseResponse: (frame: Buffer) => T,
  ): Promise<T | RequestFailure> {
    if (this.#failure !== undefined) return this.#failure;
    const { promise, resolve } = Promise.withResolvers<T | RequestFailure>();
    this.#pendingRequests.push((response) =>
      resolve('kind' in response ? response : parseResponse(response)),
    );
    this.#socket.write(request.toBuffer());
    return withTimeout(
      this.#timeoutMs,
      promise,
      createRequestFailure('timeout', `did not respond within ${this.#timeoutMs} ms`),
    );
  }

  #receive(chunk: Buffer): void {
    try {
      const { frames, rest } = splitFrames(Buffer.concat([this.#receivedBytes, chunk]));
      this.#receivedBytes = rest;
      for (const frame of frames.filter((frame) => frame.readInt32BE(0) !== jute.XID_PING)) {
        this.#pendingRequests[0]?.(frame);
        this.#pendingRequests.shift();
      }
    } catch {
      this.#failPendingRequests(INVALID_RESPONSE_FAILURE);
      this.#socket.destroy();
    }
  }

  #failPendingRequests(failure: RequestFailure): void {
    clearInterval(this.#pingTimer);
    this.#failure ??= failure;
    for (const respond of this.#pendingRequests.splice(0)) respond(this.#failure);
  }
}

const CERTIFICATE_ERROR_CODE =
  /ALTNAME_INVALID|^UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|SELF_SIGNED|INVALID_PURPOSE/;
/** An alert that arrives during a write has the code EPROTO, so only the message identifies it. */
const CERTIFICATE_ALERT = / alert (unknown ca|(?:bad|unsupported) certificate|certificate unknown):/;

function describeSocketError({
  message,
  code = '',
  reason,
}: NodeJS.ErrnoException & { reason?: string }): RequestFailure {
  // The message is empty if Node has tried several addresses.
  const failure = createRequestFailure('lost', `cannot be reached: ${message || code}`);
  const alert = CERTIFICATE_ALERT.exec(message)?.[1];
  if (alert !== undefined) return { ...failure, certificateError: `TLS alert: ${alert}` };
  if (!CERTIFICATE_ERROR_CODE.test(code)) return failure;
  // Node goes on to list every name in the certificate.
  return { ...failure, certificateError: (reason ?? message).replace(/(altnames|list):.*/s, '$1') };
}
