/**
 * Transfers an archive over a Unix socket, from the `restore-step upload` command to a supervisor that was
 * started with ZK_RESTORE_FROM=upload. The socket exists only while a new member waits for its archive, so an
 * upload can never replace existing data.
 */
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { getErrorMessage } from '../../platform/errors.ts';
import { makeDirectory, wrapWriteErrors } from '../../platform/fs/write.ts';
import { parseJson } from '../../util/json.ts';
import { InvalidArchiveError } from '../archive.ts';

const SOCKET_FILE = 'zk-entrypoint.upload.sock';
/**
 * How long an upload may be idle before it is aborted. If the machine that runs `kubectl exec` dies, the
 * connection stays open. Without a timeout, that connection would block every later upload.
 */
const IDLE_TIMEOUT_MS = 120_000;

export interface UploadResult {
  readonly isRestored: boolean;
  readonly message: string;
}

export interface Upload {
  read(): AsyncGenerator<Uint8Array>;
  reply(result: UploadResult): void;
}

/** Accepts archive uploads on a Unix socket that only the supervisor's user and root can connect to. */
export class UploadListener {
  readonly #server: Server;
  readonly #pendingSockets: Socket[] = [];

  static async open(confDir: string): Promise<UploadListener> {
    const listener = new UploadListener();
    const path = join(confDir, SOCKET_FILE);
    // On the first startup, the configuration has not been written yet, so the directory may not exist.
    wrapWriteErrors(confDir, () => makeDirectory(confDir));
    rmSync(path, { force: true });
    // Restrict the socket to its owner with a temporary umask, which bind(2) applies when it creates the
    // socket file.
    const previousUmask = process.umask(0o177);
    listener.#server.listen(path);
    process.umask(previousUmask);
    await once(listener.#server, 'listening');
    return listener;
  }

  private constructor() {
    this.#server = createServer({ allowHalfOpen: true }, (socket) => {
      socket.on('error', () => undefined);
      // Queue a connection only if it sends data. A client that sends nothing is just checking whether the
      // supervisor is waiting for an upload.
      socket.once('readable', () =>
        socket.readableLength > 0 ? this.#pendingSockets.push(socket) : socket.destroy(),
      );
    }).unref();
  }

  /** Removes and returns the oldest pending upload, if any. */
  take(): Upload | undefined {
    const socket = this.#pendingSockets.shift();
    if (socket === undefined) return undefined;
    socket.setTimeout(IDLE_TIMEOUT_MS, () => socket.destroy(new Error('the sender stopped sending data')));
    return {
      async *read() {
        try {
          yield* socket.iterator({ destroyOnReturn: false });
        } catch (error) {
          throw new InvalidArchiveError(`was not received completely (${getErrorMessage(error)})`);
        }
      },
      // After replying, read and discard the rest of the upload. Closing a socket that has unread data would
      // reset the connection before the client has read the reply.
      reply: (result) => void socket.end(JSON.stringify(result)).on('readable', () => socket.read()),
    };
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#pendingSockets.splice(0)) socket.destroy();
  }
}

/** Connects to the supervisor in this container. Returns undefined if it is not waiting for an archive. */
export async function connectForUpload(confDir: string): Promise<Socket | undefined> {
  const socket = connect(join(confDir, SOCKET_FILE));
  return once(socket, 'connect').then(
    () => socket,
    () => undefined,
  );
}

/**
 * Sends the archive to the supervisor and returns its reply. Returns undefined if the supervisor closed the
 * connection without replying.
 */
export async function sendUpload(socket: Socket, archive: Readable): Promise<UploadResult | undefined> {
  let reply = '';
  archive.pipe(socket);
  await new Promise((resolve) => {
    socket.setEncoding('utf8').on('data', (text) => {
      reply += text;
    });
    socket.on('end', resolve).on('error', resolve);
  });
  archive.unpipe(socket);
  return parseJson(reply) as UploadResult | undefined;
}
