import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { CliError } from '../../util/exit-codes.ts';
import { parseJson } from '../../util/json.ts';
import { withTimeout } from '../clock.ts';
import { errorCode } from '../errors.ts';
import type { Log } from '../logging/logger.ts';

/**
 * The file name of the Unix socket in ZK_CONF_DIR. CLI commands use this socket to send requests to the
 * supervisor in the same container.
 */
export const CONTROL_SOCKET = 'zk-entrypoint.sock';

/** One JSON line of the supervisor's response. The field names are part of the control socket protocol. */
export interface ControlResponseLine {
  /** A progress message for the command to print. */
  readonly say: string;
  /** The exit code for the CLI command. Only the last line of a response has this field. */
  readonly status?: number;
  /**
   * True if the command should retry, because the supervisor has to restart before it can handle the request.
   */
  readonly again?: true;
  /** True if the supervisor cannot handle the request in its current phase. It counts as a refused connection. */
  readonly isUnavailable?: true;
}

/** Handles one request. The signal is aborted when the client disconnects. */
export type RequestHandler = (
  request: unknown,
  send: (line: ControlResponseLine) => void,
  disconnected: AbortSignal,
) => Promise<void>;

/**
 * Listens on the control socket until the signal is aborted. Each connection carries one request, as a line
 * of JSON. The file mode restricts the socket to the supervisor's user and root.
 */
export function listenOnControlSocket(
  confDir: string,
  handleRequest: RequestHandler,
  { log, signal }: { readonly log: Pick<Log, 'write'>; readonly signal: AbortSignal },
): void {
  const path = join(confDir, CONTROL_SOCKET);
  rmSync(path, { force: true });
  const server = createServer((socket) => {
    const disconnected = new AbortController();
    socket.on('close', () => disconnected.abort()).on('error', () => undefined);
    const send = (line: ControlResponseLine) => {
      if (socket.writable) socket.write(`${JSON.stringify(line)}\n`);
    };
    const lines = createInterface(socket).on('error', () => undefined);
    once(lines, 'line', { signal: disconnected.signal })
      .then(([line]) => handleRequest(parseJson(line), send, disconnected.signal))
      .then(
        () => socket.end(),
        () => socket.destroy(),
      );
  });
  server.on('error', (error) =>
    log.write(
      'warn',
      `cannot listen on ${path} (${errorCode(error)}), so the consent, scale and restore commands will not work in this container`,
    ),
  );
  // Set the umask instead of calling chmod afterwards, so that other users cannot access the socket even
  // briefly. bind(2) applies the umask when it creates the socket file.
  const previousUmask = process.umask(0o177);
  try {
    server.listen({ path, signal });
  } finally {
    process.umask(previousUmask);
  }
}

/**
 * Sends one request to the supervisor, and passes each progress message to `onLine`. The result is one of:
 * - `status`: the request has finished with this exit code.
 * - `again`: the caller should send the request again.
 * - `failed`: the connection failed with this errno code.
 */
export async function sendControlRequest(path: string, request: unknown, onLine: (line: string) => void) {
  const socket = connect(path);
  socket.write(`${JSON.stringify(request)}\n`);
  let lastLine: ControlResponseLine | undefined;
  try {
    for await (const line of createInterface(socket)) {
      lastLine = parseJson(line) as ControlResponseLine;
      if (lastLine.isUnavailable) return { kind: 'failed', code: 'ECONNREFUSED' } as const;
      onLine(lastLine.say);
    }
  } catch (error) {
    return { kind: 'failed', code: errorCode(error) ?? 'EIO' } as const;
  }
  if (lastLine?.status !== undefined) return { kind: 'status', status: lastLine.status } as const;
  return lastLine?.again ? ({ kind: 'again' } as const) : ({ kind: 'failed', code: 'ECONNRESET' } as const);
}

/**
 * Sends a request that has a single reply. Returns true if the supervisor has carried it out, false if no
 * supervisor takes requests, and undefined after the timeout.
 * @throws CliError if the supervisor refuses
 */
export async function askSupervisor(
  confDir: string,
  request: object,
  timeoutMs: number,
): Promise<boolean | undefined> {
  let message = '';
  const exchange = sendControlRequest(join(confDir, CONTROL_SOCKET), request, (line) => {
    message = line;
  });
  const response = await withTimeout(timeoutMs, exchange, undefined);
  if (response === undefined) return undefined;
  if (response.kind !== 'status') return false;
  if (response.status !== 0) throw new CliError(response.status, message);
  return true;
}
