/** A TCP proxy on loopback that can slow down, delay and cut the connections of its clients. */
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { listenForTest } from '../support/tcp-servers.ts';
import { matchReplies } from './replies.ts';

const STEP_MS = 20;

export interface LinkSettings {
  /** The bytes per second of each connection. 0 holds everything back. */
  upload: number;
  download: number;
  roundTripMs: number;
  /** Closes every new connection. */
  isDown: boolean;
}

export const FAST: LinkSettings = { upload: Infinity, download: Infinity, roundTripMs: 0, isDown: false };

export type Link = Awaited<ReturnType<typeof createLink>>;

export async function createLink(
  getServer: () => { readonly host: string; readonly port: number },
  initial: Partial<LinkSettings> = {},
  isPlaintext = false,
) {
  const settings = { ...FAST, ...initial };
  let limit = Infinity;
  const carriedBytes = { upload: 0, download: 0 };
  /** The xids of the replies that answer no request. They are visible only without TLS. */
  const unaskedReplies: number[] = [];
  const sockets = new Set<Socket>();

  async function forward(
    from: Socket,
    to: Socket,
    direction: 'upload' | 'download',
    scan?: (bytes: Buffer) => void,
  ): Promise<void> {
    let delivered: Promise<unknown> = Promise.resolve();
    for await (const chunk of from as AsyncIterable<Buffer>)
      for (let rest = chunk; rest.length > 0 && !to.destroyed;) {
        const rate = Math.min(settings[direction], limit);
        const part = rest.subarray(0, Math.ceil((rate * STEP_MS) / 1_000));
        rest = rest.subarray(part.length);
        scan?.(part);
        if (rate < Infinity) await sleep((1_000 * part.length) / rate || STEP_MS);
        const arrival = settings.roundTripMs > 0 && sleep(settings.roundTripMs / 2);
        delivered = Promise.all([delivered, arrival]).then(() => to.write(part));
        carriedBytes[direction] += part.length;
        if (!arrival) await delivered;
        if (to.writableNeedDrain) await waitForDrain(to);
      }
    await delivered;
  }

  const server = await listenForTest(
    createServer({ noDelay: true }, (client) => {
      if (settings.isDown) return void client.destroy();
      const member = connect({ ...getServer(), noDelay: true });
      const scanners = isPlaintext ? matchReplies((xid) => unaskedReplies.push(xid)) : undefined;
      for (const [from, to, direction] of [
        [client, member, 'upload'],
        [member, client, 'download'],
      ] as const) {
        sockets.add(from.on('error', () => {}).on('close', () => sockets.delete(from)));
        forward(from, to, direction, scanners?.[direction]).then(
          () => to.destroySoon(),
          () => to.destroy(),
        );
      }
    }),
  );
  const cut = () => {
    for (const socket of sockets) socket.destroy();
  };
  return {
    address: `127.0.0.1:${server.port}`,
    carriedBytes,
    unaskedReplies,
    set: (changes: Partial<LinkSettings>) => void Object.assign(settings, changes),
    /** Caps both directions, whatever the settings say. */
    limit(bytesPerSecond: number): void {
      limit = bytesPerSecond;
    },
    /** Closes the current connections. */
    cut,
    async close(): Promise<void> {
      cut();
      await server[Symbol.asyncDispose]();
    },
  };
}

function waitForDrain(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    const done = () => {
      socket.off('drain', done).off('close', done);
      resolve();
    };
    socket.on('drain', done).on('close', done);
  });
}
