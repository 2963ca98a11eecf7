import type { Socket } from 'node:net';
import { type HealthRequest, parseRequestHead } from '../parse-request.ts';
import { createTextResponse, type HealthResponse } from '../routes.ts';

export interface HealthConnectionOptions {
  handleRequest(request: HealthRequest): Promise<HealthResponse>;
  /** The time limit for receiving the request line and all headers. A slower client is disconnected. */
  readonly requestTimeoutMs?: number;
  /**
   * The time limit for the handler to produce a response. The client then gets the same amount of time to read it.
   */
  readonly responseTimeoutMs?: number;
}

/**
 * Handles one HTTP connection, which carries a single request and its response. Any bytes after the request headers
 * are discarded. Each step (reading, handling, closing) has a time limit, so that a client cannot hold on to
 * resources.
 */
export class HealthConnection {
  readonly #socket: Socket;
  readonly #handler: HealthConnectionOptions['handleRequest'];
  readonly #responseTimeoutMs: number;
  #step: 'reading' | 'handling' | 'closing' = 'reading';
  #receivedText = '';
  #deadlineTimer: NodeJS.Timeout | undefined;

  constructor(
    socket: Socket,
    { handleRequest, requestTimeoutMs = 3_000, responseTimeoutMs = 5_000 }: HealthConnectionOptions,
  ) {
    this.#socket = socket;
    this.#handler = handleRequest;
    this.#responseTimeoutMs = responseTimeoutMs;
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    // Drop the connection if the client stops sending (half-close) before its request is complete. A client that has
    // sent a complete request may half-close and still receive the response.
    socket.on('end', () => this.#step === 'reading' && this.drop());
    socket.on('error', () => undefined);
    socket.on('close', () => clearTimeout(this.#deadlineTimer));
    this.#setDeadline(requestTimeoutMs, () =>
      this.#respond(createTextResponse(408, 'timed out waiting for the request\n')),
    );
  }

  get isHandlingRequest(): boolean {
    return this.#step === 'handling';
  }

  /**
   * Closes the connection immediately with a TCP reset. After a normal close, the kernel would keep buffering the
   * response for a client that does not read it.
   *
   * A socket that is already shutting down is closed normally instead. libuv rejects a reset of such a socket
   * (uv_tcp_close_reset), and Node would then leak the file descriptor. The kernel already has the whole response at
   * that point.
   */
  drop(): void {
    const isShuttingDown = this.#socket.writableEnded && !this.#socket.writableFinished;
    if (isShuttingDown) this.#socket.destroy();
    else this.#socket.resetAndDestroy();
  }

  #receive(chunk: Buffer): void {
    if (this.#step !== 'reading') return;
    this.#receivedText += chunk.toString('latin1');
    const requestOrErrorStatus = parseRequestHead(this.#receivedText);
    if (requestOrErrorStatus === undefined) return;
    this.#receivedText = '';
    // Stop reading until the response is sent. Any further bytes from the client wait in the kernel's receive buffer,
    // whose size is limited.
    this.#socket.pause();
    if (typeof requestOrErrorStatus === 'number')
      this.#respond(
        createTextResponse(requestOrErrorStatus, 'the request is malformed or its headers are too large\n'),
      );
    else void this.#handle(requestOrErrorStatus);
  }

  async #handle({ method, url }: HealthRequest): Promise<void> {
    this.#step = 'handling';
    this.#setDeadline(this.#responseTimeoutMs, () => this.drop());
    // If the handler throws, the client gets a 500 response and the process keeps running.
    let response = createTextResponse(500, 'internal error\n');
    try {
      response = await this.#handler({ method, url, remoteAddress: this.#socket.remoteAddress });
    } catch {}
    this.#respond(response, method === 'HEAD');
  }

  /**
   * Sends the response and waits for the client to close. Closing immediately could discard the response if the client
   * is still sending.
   */
  #respond(response: HealthResponse, omitBody = false): void {
    if (this.#socket.destroyed) return;
    this.#step = 'closing';
    this.#setDeadline(this.#responseTimeoutMs, () => this.drop());
    // Call `end` only after the kernel has accepted the whole response. `end` starts the shutdown of the socket, and
    // from then on `drop` can no longer reset the connection of a client that does not read.
    this.#socket.write(
      omitBody ? formatResponseHead(response) : formatResponseHead(response) + response.body,
      () => this.#socket.end(),
    );
    this.#socket.resume();
  }

  #setDeadline(timeoutMs: number, onTimeout: () => void): void {
    clearTimeout(this.#deadlineTimer);
    this.#deadlineTimer = setTimeout(onTimeout, timeoutMs);
  }
}

function formatResponseHead({ status, contentType, body, headers = {} }: HealthResponse): string {
  return [
    `HTTP/1.1 ${status} `,
    'Server: zk-entrypoint',
    `Content-Type: ${contentType}`,
    `Content-Length: ${Buffer.byteLength(body)}`,
    'Cache-Control: no-store',
    ...Object.entries(headers).map(([name, value]) => `${name}: ${value}`),
    'Connection: close',
    '\r\n',
  ].join('\r\n');
}
