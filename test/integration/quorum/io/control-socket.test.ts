import { statSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  CONTROL_SOCKET,
  listenOnControlSocket,
  sendControlRequest,
} from '../../../../src/platform/process/control-socket.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

let dir = '';
let controller = new AbortController();
const warnings: string[] = [];

beforeEach(() => {
  dir = createTempDirectory();
  warnings.length = 0;
});
afterEach(() => controller.abort());

const socketPath = () => join(dir, CONTROL_SOCKET);

function listen(handleRequest: Parameters<typeof listenOnControlSocket>[1]): void {
  controller = new AbortController();
  const log = { write: (_: string, message: string) => void warnings.push(message) };
  listenOnControlSocket(dir, handleRequest, { log, signal: controller.signal });
}

describe('the Unix socket through which CLI commands send requests to the supervisor', () => {
  it('a client that sends a request receives the progress messages and the exit code', async () => {
    listen(async (request, send) => {
      send({ say: `asked: ${JSON.stringify(request)}` });
      send({ say: 'done', status: 3 });
    });
    const messages: string[] = [];
    expect(await sendControlRequest(socketPath(), { scale: 3 }, (line) => messages.push(line))).toEqual({
      kind: 'status',
      status: 3,
    });
    expect(messages).toEqual(['asked: {"scale":3}', 'done']);
  });

  it('only the owner can access the socket, and a restarted supervisor can listen on the same path again', async () => {
    listen(async (_, send) => send({ say: 'first', status: 0 }));
    expect(statSync(socketPath()).mode & 0o777).toBe(0o600);
    controller.abort();
    listen(async (_, send) => send({ say: 'second', status: 0 }));
    const messages: string[] = [];
    await sendControlRequest(socketPath(), {}, (line) => messages.push(line));
    expect(messages).toEqual(['second']);
  });

  it('the client returns a system error code if no supervisor is listening or the response is cut off', async () => {
    expect(await sendControlRequest(socketPath(), {}, () => {})).toEqual({ kind: 'failed', code: 'ENOENT' });
    listen(async () => {
      throw new Error('in the middle');
    });
    expect(await sendControlRequest(socketPath(), {}, () => {})).toEqual({
      kind: 'failed',
      code: 'ECONNRESET',
    });
  });

  it('the supervisor logs a warning if the socket cannot be created', async () => {
    dir = join(dir, 'x'.repeat(200));
    listen(async () => {});
    await expect.poll(() => warnings).toHaveLength(1);
  });
});
