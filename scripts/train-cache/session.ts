/** The little of ZooKeeper's protocol that the training needs. The image has no client library when it is built. */
import { once } from 'node:events';
import type { Socket } from 'node:net';

const SESSION_TIMEOUT_MS = 40_000;
const WATCH_EVENT_XID = -1;

function int(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

const withLength = (bytes: Buffer): Buffer => Buffer.concat([int(bytes.length), bytes]);
const text = (value: string): Buffer => withLength(Buffer.from(value));
const build = (type: number, ...fields: Buffer[]): Buffer => Buffer.concat([int(type), ...fields]);
const OPEN_ACL = [int(1), int(31), text('world'), text('anyone')];

export const request = {
  create: (path: string, data: string, { isEphemeral = false } = {}) =>
    build(1, text(path), text(data), ...OPEN_ACL, int(Number(isEphemeral))),
  delete: (path: string) => build(2, text(path), int(-1)),
  watch: (path: string) => build(3, text(path), Buffer.of(1)),
  getData: (path: string) => build(4, text(path), Buffer.of(0)),
  setData: (path: string, data: string) => build(5, text(path), text(data), int(-1)),
  getChildren: (path: string) => build(12, text(path), Buffer.of(0)),
  close: () => build(-11),
};

/** Sends a request, and waits for its reply. @throws if the connection is lost */
export type Send = (operation: Buffer) => Promise<void>;

export async function openSession(socket: Socket): Promise<Send> {
  const pending: (() => void)[] = [];
  const lost = once(socket, 'close').then(() => Promise.reject(new Error('ZooKeeper closed a connection')));
  let input = Buffer.alloc(0);
  socket.setNoDelay().on('data', (chunk: Buffer) => {
    input = Buffer.concat([input, chunk]);
    while (input.length >= 4 && input.length >= 4 + input.readInt32BE()) {
      if (input.readInt32BE(4) !== WATCH_EVENT_XID) pending.shift()?.();
      input = input.subarray(4 + input.readInt32BE());
    }
  });
  const exchange = (...fields: Buffer[]): Promise<void> => {
    socket.write(withLength(Buffer.concat(fields)));
    return Promise.race([lost, new Promise<void>((resolve) => pending.push(resolve))]);
  };
  // The fields are the protocol version, the last zxid, the timeout, the session id and its password.
  await exchange(
    int(0),
    Buffer.alloc(8),
    int(SESSION_TIMEOUT_MS),
    Buffer.alloc(8),
    withLength(Buffer.alloc(16)),
  );
  let xid = 0;
  return (operation) => {
    xid += 1;
    return exchange(int(xid), operation);
  };
}
