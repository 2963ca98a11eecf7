import { connect, type Socket } from 'node:net';
import type { RequestOutcome, RequestResult } from '../../util/request-result.ts';
import { monotonicMs } from '../clock.ts';

/** The options of a single request and response over TCP. */
export interface TcpRequest {
  readonly host: string;
  readonly port: number;
  /** The text to send once the connection is open. */
  readonly payload: string;
  /** The timeout for the name lookup, the connection and the response together. */
  readonly timeoutMs: number;
  /** The size limit for the response. */
  readonly maxBytes: number;
  /**
   * If set, a response that looks complete is accepted without waiting for the server to close the
   * connection. ZooKeeper 3.8 and later can leave the connection open when it responds during its startup.
   */
  readonly mayNotClose?: true;
  /** If set, this function gets the open socket when the response times out, and must close it. */
  readonly onOverdue?: (socket: Socket) => void;
}

/** How long to wait for more data after the response `imok`, if the server does not close the connection. */
const WAIT_AFTER_IMOK_MS = 5;
/** How long to wait for more data after a complete line, if the server does not close the connection. */
const WAIT_AFTER_LINE_MS = 100;

/**
 * The error codes of a connection that the server has closed. EPIPE occurs if it closed before the request
 * was written.
 */
const CLOSED_BY_PEER_CODES: readonly string[] = ['ECONNRESET', 'EPIPE'];
const OUT_OF_SOCKETS_CODES: readonly string[] = ['EMFILE', 'ENFILE', 'EADDRNOTAVAIL', 'ENOBUFS'];

/**
 * Sends one request over TCP and reads the response. The promise never rejects, and the socket and timers are
 * always released.
 */
export function sendTcpRequest(request: TcpRequest): Promise<RequestResult> {
  const { host, port, payload, timeoutMs, maxBytes, mayNotClose, onOverdue } = request;
  const startedAtMs = monotonicMs();
  return new Promise((resolve) => {
    let stage: 'connect' | 'answer' = 'connect';
    const chunks: Buffer[] = [];
    let receivedBytes = 0;
    let endOfResponseTimer: NodeJS.Timeout | undefined;
    const getReceivedText = () => Buffer.concat(chunks).toString();
    /**
     * Closes the socket and resolves the request with the outcome. Only the first call determines the result.
     */
    const finishRequest = (outcome: RequestOutcome) => {
      for (const timer of [deadlineTimer, halfCloseTimer, endOfResponseTimer]) clearTimeout(timer);
      const isAnswerOverdue = outcome.kind === 'timeout' && stage === 'answer' && !socket.destroyed;
      if (isAnswerOverdue && onOverdue) onOverdue(socket);
      else socket.destroy();
      resolve({ ...outcome, tookMs: monotonicMs() - startedAtMs });
    };
    const finishWithResponse = () =>
      finishRequest(receivedBytes === 0 ? { kind: 'empty' } : { kind: 'answer', text: getReceivedText() });
    const handleSocketError = (code: string) => {
      if (code === 'ECONNREFUSED') finishRequest({ kind: 'refused' });
      else if (OUT_OF_SOCKETS_CODES.includes(code)) finishRequest({ kind: 'no-socket', code });
      else if (stage === 'answer' || CLOSED_BY_PEER_CODES.includes(code))
        finishRequest({ kind: 'reset', received: getReceivedText() });
      else finishRequest({ kind: 'unreachable', code });
    };
    const handleData = (chunk: Buffer) => {
      chunks.push(chunk);
      receivedBytes += chunk.length;
      if (receivedBytes > maxBytes)
        return finishRequest({
          kind: 'too-long',
          bytes: maxBytes,
          received: getReceivedText().slice(0, maxBytes),
        });
      clearTimeout(endOfResponseTimer);
      if (!mayNotClose) return;
      if (receivedBytes === 4 && getReceivedText() === 'imok')
        endOfResponseTimer = setTimeout(finishWithResponse, WAIT_AFTER_IMOK_MS);
      else if (chunk.at(-1) === 0x0a) endOfResponseTimer = setTimeout(finishWithResponse, WAIT_AFTER_LINE_MS);
    };
    const socket = connect({ host, port })
      .on('connect', () => {
        stage = 'answer';
        socket.write(payload);
      })
      .on('data', handleData)
      .on('end', finishWithResponse)
      .on('error', (error: NodeJS.ErrnoException) => handleSocketError(error.code ?? error.name))
      .on('close', finishWithResponse);
    // Before reporting a timeout, let Node deliver any data that has already arrived (setImmediate). This
    // process may have been too busy to read that data in time.
    const deadlineTimer = setTimeout(
      () =>
        setImmediate(() => finishRequest({ kind: 'timeout', stage, timeoutMs, received: getReceivedText() })),
      timeoutMs,
    );
    // After half of the timeout, close the sending side of the connection to find out why the server is
    // silent. A server that was waiting for more input now closes the connection or reports an error. A
    // frozen JVM stays silent.
    const halfCloseTimer = setTimeout(() => stage === 'answer' && socket.end(), timeoutMs / 2);
  });
}
