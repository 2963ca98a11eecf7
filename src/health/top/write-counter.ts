import { formatSessionId, listChanges, OpCode, readTxnHeader } from '../../storage/transactions.ts';
import type { WriteLoad } from './load-report.ts';

class Counts {
  writes = 0;
  bytes = 0;
}

/** The writes to a znode itself, and to the descendants that have no entry of their own. */
class PathCounts {
  readonly own = new Counts();
  readonly below = new Counts();
  children: Map<string, PathCounts> | undefined;
}

/** Beyond these limits, a write counts for the nearest ancestor that has an entry. */
const MAX_PATHS = 50_000;
const MAX_CHILDREN = 1_000;
const MAX_DEPTH = 32;
/** A path is listed if it has this share of the writes or of their bytes. Otherwise it counts for its parent. */
const MIN_SHARE = 0.05;

/** Counts writes by path and by session, in bounded memory. */
export class WriteCounter {
  readonly #root = new PathCounts();
  readonly #total = new Counts();
  readonly #sessions = new Map<bigint, Counts>();
  readonly #decoder = new TextDecoder();
  #pathCount = 0;
  #newSessions = 0;

  add(transaction: Uint8Array): void {
    const { sessionId, type } = readTxnHeader(transaction);
    if (type === OpCode.createSession) this.#newSessions += 1;
    for (const { pathStart, pathEnd, dataBytes } of listChanges(transaction) ?? []) {
      const session = this.#sessions.get(sessionId) ?? new Counts();
      this.#sessions.set(sessionId, session);
      const path = this.#findCounts(this.#decoder.decode(transaction.subarray(pathStart, pathEnd)));
      for (const counts of [this.#total, session, path]) addTo(counts, { writes: 1, bytes: dataBytes });
    }
  }

  summarize(intervalMs: number): WriteLoad {
    const toRates = ({ writes, bytes }: Counts) => ({
      writesPerSecond: Math.round((10_000 * writes) / intervalMs) / 10,
      bytesPerSecond: Math.round((1_000 * bytes) / intervalMs),
    });
    const total = this.#total;
    const isLarge = ({ writes, bytes }: Counts) =>
      writes > MIN_SHARE * total.writes || bytes > MIN_SHARE * total.bytes;
    const paths: WriteLoad['paths'] = [];
    /** Lists the large parts of a subtree, and returns the rest. */
    const collect = (path: string, { own, below, children }: PathCounts): Counts => {
      const descendants = addTo(new Counts(), below);
      for (const [name, child] of children ?? []) addTo(descendants, collect(`${path}/${name}`, child));
      const rest = new Counts();
      for (const [name, counts] of [
        [path || '/', own],
        [`${path}/*`, descendants],
      ] as const)
        if (isLarge(counts)) paths.push({ path: name, ...toRates(counts) });
        else addTo(rest, counts);
      return rest;
    };
    collect('', this.#root);
    const sessions = [...this.#sessions].map(([id, counts]) => ({
      session: formatSessionId(id),
      ...toRates(counts),
    }));
    for (const list of [paths, sessions]) list.sort((a, b) => b.writesPerSecond - a.writesPerSecond);
    const newSessionsPerSecond = Math.round((10_000 * this.#newSessions) / intervalMs) / 10;
    return { ...toRates(total), newSessionsPerSecond, paths, sessions };
  }

  #findCounts(path: string): Counts {
    let node = this.#root;
    for (const [depth, name] of (path === '/' ? [] : path.slice(1).split('/', MAX_DEPTH + 1)).entries()) {
      node.children ??= new Map();
      if (!node.children.has(name)) {
        if (depth === MAX_DEPTH || node.children.size === MAX_CHILDREN || this.#pathCount === MAX_PATHS)
          return node.below;
        this.#pathCount += 1;
        node.children.set(name, new PathCounts());
      }
      node = node.children.get(name) as PathCounts;
    }
    return node.own;
  }
}

function addTo(sum: Counts, { writes, bytes }: Counts): Counts {
  sum.writes += writes;
  sum.bytes += bytes;
  return sum;
}
