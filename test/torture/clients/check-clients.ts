/** Checks a history against the guarantees that ZooKeeper gives its clients. */
import { type ClientEvent, type ClientSpec, describeClient } from './history.ts';

export interface Anomaly {
  readonly guarantee:
    | 'two lock holders'
    | 'stale read'
    | 'read out of order'
    | 'missed watch'
    | 'orphaned lock';
  readonly client: ClientSpec;
  /** The period in which the client was told something untrue. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly text: string;
}

const isRead = ({ type }: ClientEvent): boolean => type === 'read' || type === 'synced-read';

export function checkClients(history: readonly ClientEvent[]): Anomaly[] {
  const events = history.toSorted((a, b) => a.endMs - b.endMs);
  const sessions = [...Map.groupBy(events, ({ session }) => session).values()];
  const listings = events.filter(({ type }) => type === 'locks');
  const writes = events.filter(({ type }) => type === 'write');
  const endMs = events.at(-1)?.endMs ?? 0;
  return sessions.flatMap((session) => [
    ...checkLock(session, listings, endMs),
    ...checkFreshReads(session, writes),
    ...checkOrderAndWatches(session),
  ]);
}

function createAnomaly(
  guarantee: Anomaly['guarantee'],
  event: ClientEvent,
  fromMs: number,
  problem: string,
): Anomaly {
  const { client, endMs: toMs } = event;
  return { guarantee, client, fromMs, toMs, text: `${describeClient(client)} ${problem}` };
}

const formatSeconds = (ms: number): string => `${(ms / 1_000).toFixed(2)} s`;

/** Once a rival has seen that a lock is free, and so could take it, its holder must not be connected. */
function checkLock(
  session: readonly ClientEvent[],
  listings: readonly ClientEvent[],
  endMs: number,
): Anomaly[] {
  const locked = session.find(({ type }) => type === 'locked');
  if (locked === undefined) return [];
  // A member that answers `sync` too early may not have the lock yet. That is a stale read, and frees nothing.
  const witnesses = new Set<string>();
  const free = listings.find(({ value, session: rival }) => {
    const isListed = value.split(',').includes(locked.session);
    if (isListed) witnesses.add(rival);
    return !isListed && witnesses.has(rival);
  });
  const lastConnect = session.findLast(({ type }) => type === 'connected');
  if (free === undefined || lastConnect === undefined) return [];
  const isEnd = ({ type, endMs: atMs }: ClientEvent) =>
    (type === 'disconnected' || type === 'expired') && atMs > lastConnect.endMs;
  const end = session.find(isEnd) ?? { ...lastConnect, endMs };
  if (end.endMs <= free.endMs) return [];
  const problem = `was connected for ${formatSeconds(end.endMs - free.endMs)} after its lock was free`;
  return [createAnomaly('two lock holders', end, free.endMs, problem)];
}

/** Reports each run of stale reads once, from the acknowledgment of the first write that it misses. */
function checkFreshReads(session: readonly ClientEvent[], writes: readonly ClientEvent[]): Anomaly[] {
  const anomalies = new Map<ClientEvent, Anomaly>();
  let index = 0;
  for (const read of session.filter(({ type }) => type === 'synced-read')) {
    // A session whose versions decrease is reported by the check of the order.
    while (index < writes.length && Number(writes[index]?.value) <= Number(read.value)) index += 1;
    const missed = writes[index];
    if (missed === undefined || missed.endMs >= read.startMs) continue;
    const delay = formatSeconds(read.startMs - missed.endMs);
    const problem = `read version ${read.value} with a sync that began ${delay} after version ${missed.value} was acknowledged`;
    anomalies.set(
      missed,
      createAnomaly('stale read', { ...read, endMs: read.startMs }, missed.endMs, problem),
    );
  }
  return [...anomalies.values()];
}

/** Every read sets a watch, so a notification must lie between two reads of different versions. */
function checkOrderAndWatches(session: readonly ClientEvent[]): Anomaly[] {
  const anomalies: Anomaly[] = [];
  let previous: ClientEvent | undefined;
  let isNotified = false;
  for (const event of session) {
    if (event.type === 'notified') isNotified = true;
    if (!isRead(event)) continue;
    const change = previous === undefined ? 0 : Number(event.value) - Number(previous.value);
    const reads = `read version ${event.value} after version ${previous?.value}`;
    if (change < 0) anomalies.push(createAnomaly('read out of order', event, event.startMs, reads));
    else if (change > 0 && !isNotified)
      anomalies.push(createAnomaly('missed watch', event, event.startMs, `${reads} without a notification`));
    previous = event;
    isNotified = false;
  }
  return anomalies;
}

/** Returns the locks in the newest listing whose sessions have expired. */
export function findOrphanedLocks(history: readonly ClientEvent[]): Anomaly[] {
  const listing = history.findLast(({ type }) => type === 'locks');
  const locks = listing?.value.split(',') ?? [];
  return history
    .filter(({ type, session }) => type === 'expired' && locks.includes(session))
    .map((expiry) =>
      createAnomaly('orphaned lock', expiry, expiry.endMs, 'still has its lock after the session expired'),
    );
}
