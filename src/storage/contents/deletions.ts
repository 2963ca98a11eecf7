import type { HistoryEntry } from './history-entry.ts';

/** The znodes that one session deleted in quick succession. A recursive deletion starts with the descendants. */
export interface Deletion {
  znodes: number;
  /** The deepest path that includes them all. */
  path: string;
  readonly session: string;
  /** These describe the first of them. */
  readonly time: string;
  readonly zxid: string;
  readonly restoreAt: string;
}

export const MAX_PAUSE_IN_SERIES_MS = 10_000;
const MAX_SESSIONS = 1_000;
const MAX_EPHEMERALS = 10_000;
const KEPT_DELETIONS = 5;

/** Finds the largest deletions and the last one, in bounded memory. */
export class DeletionTracker {
  last: Deletion | undefined;
  /** Among deletions of the same size, the later one comes first. */
  readonly largest: Deletion[] = [];
  readonly #open = new Map<string, { readonly deletion: Deletion; readonly lastTimeMs: number }>();
  /** A longer deletion counts with its znodes per minute, or a queue's consumer would outrank every accident. */
  readonly #weights = new WeakMap<Deletion, number>();
  /** The sessions that have created the most recent ephemeral znodes, or others in the middle of a deletion, by path. */
  readonly #owners = new Map<string, string>();

  add(
    { operation, path, session, time, zxid, restoreAt, isEphemeral, partOf }: HistoryEntry,
    timeMs: number,
  ): void {
    const open = this.#open.get(session);
    const isDeleting = open !== undefined && timeMs - open.lastTimeMs <= MAX_PAUSE_IN_SERIES_MS;
    const isAside = operation === 'create' && isDeleting && !isRefill(open.deletion, path);
    if (isEphemeral || isAside) setNewest(this.#owners, path, session, MAX_EPHEMERALS);
    else if (operation === 'create') this.#open.delete(session);
    if (operation !== 'delete') return;
    const isRelease = this.#owners.get(path) === session;
    this.#owners.delete(path);
    if (partOf === 'closeSession') return;
    this.last = { znodes: 1, path, session, time, zxid, restoreAt };
    // A client that releases its own lock has destroyed nothing.
    if (isRelease) return;
    if (isDeleting) {
      this.last = open.deletion;
      this.last.znodes += 1;
      this.last.path = findCommonAncestor(this.last.path, path);
    }
    setNewest(this.#open, session, { deletion: this.last, lastTimeMs: timeMs }, MAX_SESSIONS);
    const minutes = (timeMs - Date.parse(this.last.time)) / 60_000;
    this.#weights.set(this.last, this.last.znodes / Math.max(1, minutes));
    if (!this.largest.includes(this.last)) this.largest.unshift(this.last);
    const weigh = (deletion: Deletion) => this.#weights.get(deletion) ?? 0;
    this.largest.sort((a, b) => weigh(b) - weigh(a)).splice(KEPT_DELETIONS);
  }
}

/** A session that creates znodes where it deletes them is at routine work. What it creates elsewhere says nothing. */
function isRefill({ path, znodes }: Deletion, createdPath: string): boolean {
  const scope = znodes === 1 ? path.slice(0, path.lastIndexOf('/')) || '/' : path;
  return findCommonAncestor(scope, createdPath) === scope;
}

/** Drops the entry that was set longest ago if the map gets too large. */
function setNewest<Value>(map: Map<string, Value>, key: string, value: Value, maxSize: number): void {
  map.delete(key);
  map.set(key, value);
  if (map.size > maxSize) map.delete(map.keys().next().value as string);
}

function findCommonAncestor(first: string, second: string): string {
  let path = first === '/' ? '' : first;
  while (path !== second && !second.startsWith(`${path}/`)) path = path.slice(0, path.lastIndexOf('/'));
  return path || '/';
}
