/** Finds a name that takes much room only because many parents have it, such as `block_numbers` in every table. */

interface Size {
  readonly znodes: number;
  readonly dataBytes: number;
  readonly pathBytes: number;
}

/** The sum of the subtrees whose paths differ only in the segments that `path` shows as `*`. */
export interface PathPattern extends Size {
  readonly path: string;
  readonly matches: number;
}

interface Group extends Size {
  segments: string[];
  matches: number;
  znodes: number;
  dataBytes: number;
  pathBytes: number;
  heapBytes: number;
  largestHeapBytes: number;
}

const MAX_GROUPS = 4_096;
const MAX_DEPTH = 32;
/** Decoding the path of every small leaf would take longer than all the rest of the scan. */
const MIN_LEAF_BYTES = 4_096;
/** The tree of the largest subtrees already shows fewer matches. */
const MIN_MATCHES = 5;
const MIN_SHARE = 0.1;

/** Adds up subtrees by their depth and their name, in bounded memory. */
export class PatternCounter {
  #groups = new Map<string, Group>();

  add(path: Buffer, pathBytes: number, depth: number, size: Size, heapBytes: number): void {
    if (depth < 2 || depth > MAX_DEPTH || (size.znodes === 1 && size.dataBytes < MIN_LEAF_BYTES)) return;
    const segments = path.toString('utf8', 0, pathBytes).split('/');
    const key = `${depth}/${segments.at(-1)}`;
    let group = this.#groups.get(key);
    if (group === undefined) {
      if (this.#groups.size === MAX_GROUPS) this.#dropSmallerHalf();
      group = {
        segments,
        matches: 0,
        znodes: 0,
        dataBytes: 0,
        pathBytes: 0,
        heapBytes: 0,
        largestHeapBytes: 0,
      };
      this.#groups.set(key, group);
    }
    group.segments = group.segments.map((segment, index) => (segment === segments[index] ? segment : '*'));
    group.matches += 1;
    group.znodes += size.znodes;
    group.dataBytes += size.dataBytes;
    group.pathBytes += size.pathBytes;
    group.heapBytes += heapBytes;
    group.largestHeapBytes = Math.max(group.largestHeapBytes, heapBytes);
  }

  /** Returns the large patterns that no single match dominates, the largest first. */
  list(totalHeapBytes: number, limit: number): PathPattern[] {
    return [...this.#groups.values()]
      .filter(
        ({ matches, heapBytes, largestHeapBytes }) =>
          matches >= MIN_MATCHES && heapBytes >= Math.max(MIN_SHARE * totalHeapBytes, 2 * largestHeapBytes),
      )
      .sort((a, b) => b.heapBytes - a.heapBytes)
      .slice(0, limit)
      .map(({ segments, heapBytes, largestHeapBytes, ...counts }) => ({
        path: segments.join('/'),
        ...counts,
      }));
  }

  #dropSmallerHalf(): void {
    const entries = [...this.#groups].sort(([, a], [, b]) => b.heapBytes - a.heapBytes);
    this.#groups = new Map(entries.slice(0, MAX_GROUPS / 2));
  }
}
