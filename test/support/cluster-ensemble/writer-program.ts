import { randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClientConnection, RequestFailure } from '../../../src/zookeeper/client-types.ts';
import { connectToMember } from '../../../src/zookeeper/io/client.ts';
import type { ConnectionOptions, Message, Request } from './writer-protocol.ts';

/**
 * This program runs the ZooKeeper clients of a cluster test inside a pod. The `Writer` class in writer.ts
 * controls it through stdin and stdout.
 */

/**
 * Clients that connect through the Service wait several seconds before they give up on a connection, as real
 * clients do.
 */
const SERVICE_TIMEOUT_MS = 6_000;
/**
 * Clients that connect directly to one member measure how long the ensemble has no quorum. They use a short
 * timeout, so that waiting for a deleted pod does not inflate the result.
 */
const MEMBER_TIMEOUT_MS = 1_000;
const VERIFY_TIMEOUT_MS = 30_000;
const CONCURRENT_READS = 200;

let connection: ConnectionOptions;
let pauseMs: number;
let isWriting = false;
const memberAddresses = new Map<string, string>();

function send(message: Message): void {
  process.stdout.write(`${JSON.stringify(message)}\n`);
}

function connect(
  host: string,
  timeoutMs: number,
  options = connection,
): Promise<ClientConnection | RequestFailure> {
  const { service, port, tls, user } = options;
  // Verify the certificate against the Service name. Clients may connect by pod IP address, which is not in
  // the certificate.
  const tlsWithServerName = tls && { ...tls, servername: service };
  return connectToMember({ host, port, timeoutMs, credentials: { tls: tlsWithServerName, user } });
}

/**
 * Creates one znode after another until a `stop` request arrives. A write that fails or gets no response is
 * reported as a client error and is not retried.
 */
async function writeUntilStopped(
  client: string,
  getCurrentHost: () => string,
  timeoutMs: number,
): Promise<void> {
  const prefix = `/writer-${randomBytes(4).toString('hex')}`;
  let session: ClientConnection | RequestFailure | undefined;
  for (let count = 0; isWriting; count += 1) {
    session ??= await connect(getCurrentHost(), timeoutMs);
    const path = `${prefix}-${count}`;
    const reply =
      session.kind === 'failed' ? session : await session.create({ path, value: path, ephemeral: false });
    const time = Date.now();
    if (reply.kind === 'done') send({ type: 'acknowledged', client, time, path });
    else {
      send({ type: 'client-error', client, time, error: reply.message });
      if (session.kind === 'connected') void session.close();
      session = undefined;
    }
    await sleep(pauseMs);
  }
  if (session?.kind === 'connected') await session.close();
}

/**
 * Syncs one member with the leader, and returns the paths that are missing on that member or have the wrong
 * value.
 */
async function findMissing(address: string, paths: readonly string[]): Promise<string[]> {
  const session = await connect(address, VERIFY_TIMEOUT_MS);
  if (session.kind === 'failed') throw new Error(session.message);
  try {
    const synced = await session.sync('/');
    if (synced.kind === 'failed') throw new Error(synced.message);
    const missing: string[] = [];
    const check = async (path: string) => {
      const reply = await session.get(path);
      if (reply.kind === 'failed' && reply.reason !== 'no-node') throw new Error(reply.message);
      if (reply.kind === 'failed' || reply.value !== path) missing.push(path);
    };
    for (let start = 0; start < paths.length; start += CONCURRENT_READS)
      await Promise.all(paths.slice(start, start + CONCURRENT_READS).map(check));
    return missing;
  } finally {
    await session.close();
  }
}

/**
 * Tests whether a client with the given port and credentials can write, by creating an ephemeral znode.
 * Throws if the write fails.
 */
async function tryWrite(address: string, options: ConnectionOptions): Promise<void> {
  const session = await connect(address, VERIFY_TIMEOUT_MS, options);
  if (session.kind === 'failed') throw new Error(session.message);
  const reply = await session.create({
    path: `/try-${randomBytes(4).toString('hex')}`,
    value: '',
    ephemeral: true,
  });
  await session.close();
  if (reply.kind === 'failed') throw new Error(reply.message);
}

const clients: Promise<void>[] = [];

async function handleRequest(request: Request): Promise<void> {
  switch (request.type) {
    case 'start':
      ({ connection, pauseMs } = request);
      isWriting = true;
      for (let index = 0; index < request.serviceClients; index += 1)
        clients.push(writeUntilStopped(`service-${index}`, () => connection.service, SERVICE_TIMEOUT_MS));
      return;
    case 'member-address': {
      const { pod, address } = request;
      const isNew = !memberAddresses.has(pod);
      memberAddresses.set(pod, address);
      if (isNew)
        clients.push(writeUntilStopped(pod, () => memberAddresses.get(pod) ?? address, MEMBER_TIMEOUT_MS));
      return;
    }
    case 'stop':
      isWriting = false;
      await Promise.all(clients);
      return send({ type: 'reply' });
    case 'try-write':
      await tryWrite(request.address, request.connection);
      return send({ type: 'reply' });
    case 'verify':
      return send({ type: 'reply', missing: await findMissing(request.address, request.paths) });
  }
}

for await (const line of createInterface({ input: process.stdin }))
  await handleRequest(JSON.parse(line)).catch((error) => send({ type: 'reply', error: String(error) }));
process.exit(0);
