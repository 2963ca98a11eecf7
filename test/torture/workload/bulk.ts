/** Writes that fill the heap (the `--full-heap` flag), or that leave a member far behind. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClientAddress } from '../../../src/zookeeper/client-types.ts';
import { type RawRequest, requests } from './requests.ts';
import { WorkloadSession } from './session.ts';

export const BALLAST_ROOT_PATH = '/ballast';

/** The values are small enough for the commit log of a member without the extension. */
const VALUE = Buffer.alloc(10_000, 'x');
/** The heap that a znode takes in addition to its value. */
const ZNODE_BYTES = 400;
const BATCH_SIZE = 50;
const REQUEST_TIMEOUT_MS = 20_000;
const MAX_ATTEMPTS = 60;
const RETRY_DELAY_MS = 500;
/** How a request fails that has already succeeded. */
const REPEATED_REASONS: readonly string[] = ['node-exists', 'no-node'];
/** Together, the filler znodes take 16 MB of the heap. */
const FILLER_VALUE = Buffer.alloc(40_000, 'x');
const FILLER_COUNT = 400;
const FILL_TIMEOUT_MS = 150_000;

/** Creates znodes that take about `bytes` of heap. */
export function writeBallast(addresses: readonly ClientAddress[], bytes: number): Promise<void> {
  return sendAll(addresses, bytes / (VALUE.length + ZNODE_BYTES), (index) =>
    requests.create(index === 0 ? BALLAST_ROOT_PATH : `${BALLAST_ROOT_PATH}/${index}`, VALUE),
  );
}

/** Adds about `bytes` to the transaction log, but not to the data. */
export function writeBurst(addresses: readonly ClientAddress[], bytes: number): Promise<void> {
  return sendAll(addresses, bytes / VALUE.length, (index) =>
    index === 0 ? requests.create('/burst') : requests.setData('/burst', VALUE),
  );
}

/**
 * Creates znodes, and then overwrites them, until `isFull` returns true. Returns how many znodes it may have created.
 * @throws if the volumes do not fill up
 */
export async function writeFiller(
  addresses: readonly ClientAddress[],
  isFull: () => boolean,
): Promise<number> {
  let index = 0;
  const deadlineMs = Date.now() + FILL_TIMEOUT_MS;
  for (let attempt = 0; !isFull(); attempt += 1) {
    if (Date.now() > deadlineMs) throw new Error(`the volumes are not full after ${index} writes`);
    const address = addresses[attempt % addresses.length] as ClientAddress;
    const session = await WorkloadSession.open(address, REQUEST_TIMEOUT_MS);
    for (; session !== undefined && !isFull() && Date.now() < deadlineMs; index += 1) {
      const send = index < FILLER_COUNT ? requests.create : requests.setData;
      const reply = await session.send(send(`/filler-${index % FILLER_COUNT}`, FILLER_VALUE));
      if (reply.kind === 'failed' && reply.reason !== 'node-exists') break;
    }
    await session?.close();
    await sleep(RETRY_DELAY_MS);
  }
  return Math.min(index + 1, FILLER_COUNT);
}

export function deleteFiller(addresses: readonly ClientAddress[], count: number): Promise<void> {
  return sendAll(addresses, count, (index) => requests.delete(`/filler-${index}`));
}

/** Sends each batch again until the server has answered all of it. @throws if no member serves */
async function sendAll(
  addresses: readonly ClientAddress[],
  count: number,
  buildRequest: (index: number) => RawRequest,
): Promise<void> {
  let sentCount = 0;
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    const session = await WorkloadSession.open(
      addresses[attempt % addresses.length] as ClientAddress,
      REQUEST_TIMEOUT_MS,
    );
    for (; session !== undefined && sentCount < count; sentCount += BATCH_SIZE) {
      const batch = Array.from({ length: BATCH_SIZE }, (_, index) => buildRequest(sentCount + index));
      const replies = await Promise.all(batch.map((request) => session.send(request)));
      if (replies.some((reply) => reply.kind === 'failed' && !REPEATED_REASONS.includes(reply.reason))) break;
    }
    await session?.close();
    if (sentCount >= count) return;
    await sleep(RETRY_DELAY_MS);
  }
  throw new Error(`only ${sentCount} of ${Math.ceil(count)} bulk writes were acknowledged`);
}
