/** A client for every type of request, including those that node-zookeeper-client lacks. */
import type jute from 'node-zookeeper-client/lib/jute/index.js';
import { onTestFinished } from 'vitest';
import type { ClientAddress } from '../../src/zookeeper/client-types.ts';
import { type ClientCredentials, Session } from '../../src/zookeeper/io/session.ts';
import { int, long, OPEN_ACL, type Operation, text } from './transactions.ts';

const build = (type: number, ...fields: Buffer[]): Operation => ({ type, body: Buffer.concat(fields) });
const multiHeader = (type: number) => Buffer.concat([int(type), Buffer.of(Number(type === -1)), int(-1)]);

export const request = {
  /** `mode` is 0 for a persistent znode, plus 1 for an ephemeral and 2 for a sequential one. `type` 15 is create2. */
  create: (path: string, data = '', mode = 0, type = 1) =>
    build(type, text(path), text(data), OPEN_ACL, int(mode)),
  createContainer: (path: string, data: string) => build(19, text(path), text(data), OPEN_ACL, int(4)),
  createTtl: (path: string, data: string, ttlMs: number) =>
    build(21, text(path), text(data), OPEN_ACL, int(5), long(ttlMs)),
  delete: (path: string) => build(2, text(path), int(-1)),
  exists: (path: string, watches = false) => build(3, text(path), Buffer.of(Number(watches))),
  getData: (path: string, watches = false) => build(4, text(path), Buffer.of(Number(watches))),
  setData: (path: string, data: string, version = -1) => build(5, text(path), text(data), int(version)),
  setAcl: (path: string) => build(7, text(path), OPEN_ACL, int(-1)),
  sync: (path: string) => build(9, text(path)),
  getChildren: (path: string) => build(12, text(path), Buffer.of(0)),
  check: (path: string) => build(13, text(path), int(-1)),
  multi: (parts: readonly Operation[]) =>
    build(14, ...parts.flatMap(({ type, body }) => [multiHeader(type), body]), multiHeader(-1)),
};

export type RawClient = Awaited<ReturnType<typeof connectRawClient>>;

/** Opens a session, which is closed when the test ends. */
export async function connectRawClient({ host, port }: ClientAddress, credentials?: ClientCredentials) {
  const session = await Session.open({ host, port, credentials, timeoutMs: 120_000 });
  if ('kind' in session) throw new Error(session.message);
  onTestFinished(() => session.close());
  return {
    close: () => session.close(),
    /** Returns the body of the response, or undefined if the request fails. */
    async send({ type, body }: Operation): Promise<Buffer | undefined> {
      const payload = {
        byteLength: () => body.length,
        serialize: (to: Buffer, offset: number) => body.copy(to, offset),
      };
      const reply = await session.request(type, payload as unknown as jute.Row, (bytes) => bytes);
      return reply.kind === 'done' ? reply.value : undefined;
    },
  };
}

export interface ServedZnode {
  readonly path: string;
  readonly dataBytes: number;
  readonly children: number;
  readonly owner: bigint;
}

/** Reads a subtree from the server. */
export async function readServedTree(client: RawClient, path: string): Promise<ServedZnode[]> {
  const body = await client.send(request.getChildren(path));
  if (body === undefined) return [];
  const names: string[] = [];
  let offset = 4;
  for (; names.length < body.readInt32BE(0); offset += 4 + body.readInt32BE(offset))
    names.push(body.toString('utf8', offset + 4, offset + 4 + body.readInt32BE(offset)));
  const znode = {
    path,
    dataBytes: body.readInt32BE(offset + 52),
    children: names.length,
    owner: body.readBigUInt64BE(offset + 44),
  };
  return [
    znode,
    ...(await Promise.all(names.map((name) => readServedTree(client, `${path}/${name}`)))).flat(),
  ];
}
