import { formatZxid } from '../../zookeeper/zxid.ts';
import {
  formatSessionId,
  listChanges,
  OpCode,
  omitsEphemerals,
  readTxnHeader,
  SLASH,
  type ZnodeChange,
} from '../transactions.ts';
import type { LogRecord } from '../txn-log.ts';
import { DeletionTracker, MAX_PAUSE_IN_SERIES_MS } from './deletions.ts';
import type { HistoryEntry } from './history-entry.ts';

/** Changes that one session made in quick succession, with the same operation on different znodes. */
export interface Series {
  count: number;
  /** The first few changes. */
  readonly first: HistoryEntry[];
  last: HistoryEntry;
  lastTimeMs: number;
}

export interface HistoryOptions {
  readonly path: string;
  /** How many of the latest changes are kept. */
  readonly limit: number;
  readonly includesValues: boolean;
}

const FIRST_CHANGES_PER_SERIES = 3;
const KEPT_SERIES = 20;
const MAX_KEPT_BYTES = 16_777_216;

/** Collects the latest changes of a znode and its descendants, in bounded memory. */
export class ChangeHistory {
  total = 0;
  readonly entries: HistoryEntry[] = [];
  readonly series: Series[] = [];
  readonly deletions = new DeletionTracker();
  /** True if a session was closed by a transaction that does not name its ephemeral znodes. */
  needsOwners = false;
  readonly #options: HistoryOptions;
  readonly #scope: Buffer;
  readonly #owners: EphemeralOwners | undefined;
  #keptBytes = 0;

  constructor(options: HistoryOptions, owners?: EphemeralOwners) {
    this.#options = options;
    this.#scope = Buffer.from(options.path === '/' ? '' : options.path);
    this.#owners = owners;
  }

  /** Checks whether a path is that of the znode or of a descendant. */
  includes(bytes: Uint8Array, start: number, end: number): boolean {
    const scopeEnd = start + this.#scope.length;
    if (scopeEnd > end || (scopeEnd < end && bytes[scopeEnd] !== SLASH)) return false;
    return this.#scope.compare(bytes, start, scopeEnd) === 0;
  }

  /** Returns false if the transaction has an unknown format. */
  add({ bytes, zxid, timeMs }: LogRecord): boolean {
    const changes = listChanges(bytes);
    if (changes === undefined) return false;
    const { sessionId, type } = readTxnHeader(bytes);
    const included = changes.filter(({ pathStart, pathEnd }) => this.includes(bytes, pathStart, pathEnd));
    const isImplicit = changes.length === 0 && sessionId !== 0n && omitsEphemerals(bytes);
    this.needsOwners ||= isImplicit;
    const ownedPaths = isImplicit ? (this.#owners?.listPaths(sessionId) ?? []) : [];
    if (included.length + ownedPaths.length === 0) return true;
    const transaction = {
      time: new Date(timeMs).toISOString(),
      zxid: formatZxid(zxid),
      session: formatSessionId(sessionId),
    };
    const context = {
      ...(type === OpCode.multi && { partOf: 'multi' as const }),
      ...(type === OpCode.closeSession && { partOf: 'closeSession' as const }),
      restoreAt: new Date(timeMs - 1).toISOString(),
    };
    const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    for (const details of [
      ...included.map((change) => this.#describe(buffer, change)),
      ...ownedPaths.map((path) => ({ operation: 'delete' as const, path, isEphemeral: undefined })),
    ]) {
      const { isEphemeral, ...rest } = details;
      if (isEphemeral) this.#owners?.add(details.path, sessionId);
      else if (details.operation === 'delete') this.#owners?.delete(details.path);
      this.#record({ ...transaction, ...rest, ...(isEphemeral && { isEphemeral }), ...context }, timeMs);
    }
    return true;
  }

  #describe(
    buffer: Buffer,
    { operation, pathStart, pathEnd, dataStart, dataBytes, isEphemeral }: ZnodeChange,
  ) {
    const details = { operation, path: buffer.toString('utf8', pathStart, pathEnd), isEphemeral };
    if (operation === 'delete' || operation === 'setACL') return details;
    if (!this.#options.includesValues) return { ...details, dataBytes };
    const data = buffer.subarray(dataStart, dataStart + dataBytes);
    const value = data.toString();
    return {
      ...details,
      dataBytes,
      ...(data.equals(Buffer.from(value)) ? { value } : { valueBase64: data.toString('base64') }),
    };
  }

  #record(entry: HistoryEntry, timeMs: number): void {
    const { entries, series } = this;
    this.total += 1;
    entries.push(entry);
    this.#keptBytes += measure(entry);
    while (entries.length > this.#options.limit || (entries.length > 1 && this.#keptBytes > MAX_KEPT_BYTES))
      this.#keptBytes -= measure(entries.shift() as HistoryEntry);
    const { value, valueBase64, ...withoutValue } = entry;
    const current = extendSeries(series.at(-1), withoutValue, timeMs);
    if (current !== series.at(-1) && series.push(current) > KEPT_SERIES) series.shift();
    this.deletions.add(withoutValue, timeMs);
  }
}

function measure({ path, value, valueBase64 }: HistoryEntry): number {
  return path.length + (value ?? valueBase64 ?? '').length;
}

/** Adds a change to a series, or starts a new series if it does not belong to that one. */
function extendSeries(series: Series | undefined, entry: HistoryEntry, timeMs: number): Series {
  const belongs =
    series?.last.session === entry.session &&
    series.last.operation === entry.operation &&
    series.last.path !== entry.path &&
    timeMs - series.lastTimeMs <= MAX_PAUSE_IN_SERIES_MS;
  if (!belongs) return { count: 1, first: [entry], last: entry, lastTimeMs: timeMs };
  series.count += 1;
  if (series.first.length < FIRST_CHANGES_PER_SERIES) series.first.push(entry);
  series.last = entry;
  series.lastTimeMs = timeMs;
  return series;
}

/** The sessions that own the ephemeral znodes. */
export class EphemeralOwners {
  readonly #ownerByPath = new Map<string, bigint>();
  readonly #pathsByOwner = new Map<bigint, Set<string>>();

  add(path: string, owner: bigint): void {
    this.delete(path);
    this.#ownerByPath.set(path, owner);
    this.#pathsByOwner.set(owner, (this.#pathsByOwner.get(owner) ?? new Set<string>()).add(path));
  }

  delete(path: string): void {
    const owner = this.#ownerByPath.get(path);
    if (owner === undefined) return;
    this.#ownerByPath.delete(path);
    const paths = this.#pathsByOwner.get(owner);
    if (paths?.delete(path) && paths.size === 0) this.#pathsByOwner.delete(owner);
  }

  listPaths(owner: bigint): string[] {
    return [...(this.#pathsByOwner.get(owner) ?? [])];
  }
}
