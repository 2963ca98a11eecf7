import { formatSessionId } from '../transactions.ts';
import { type PathPattern, PatternCounter } from './path-patterns.ts';
import type { TreeListener } from './tree-walker.ts';

/** A znode with all its descendants. */
export interface Subtree {
  readonly path: string;
  readonly znodes: number;
  readonly dataBytes: number;
  readonly pathBytes: number;
  /** The largest subtrees inside this one. Znodes that only lead to a single large subtree are skipped. */
  readonly subtrees: readonly Subtree[];
}

export interface RankedZnode {
  readonly path: string;
  readonly dataBytes: number;
  readonly children: number;
  /** The size of the names in a response to getChildren. */
  readonly childListBytes: number;
}

interface EphemeralOwner {
  readonly session: string;
  ephemerals: number;
  /** The size of their paths in the transaction that closes the session (CloseSessionTxn). */
  pathListBytes: number;
  readonly example: string;
}

interface SequenceCounter {
  readonly path: string;
  readonly sequence: number;
}

export interface TreeSummary extends Subtree {
  readonly ephemerals: number;
  readonly patterns: readonly PathPattern[];
  readonly mostChildren: readonly RankedZnode[];
  readonly largestZnodes: readonly RankedZnode[];
  readonly mostEphemerals: readonly EphemeralOwner[];
  /** The znodes whose value or child list is near jute.maxbuffer, or above it. */
  readonly nearMaxBuffer: readonly RankedZnode[];
  /** The sessions whose ephemeral paths are near the size limit of a transaction, or above it. */
  readonly nearMaxRecord: readonly EphemeralOwner[];
  /** The parents that have used most of their sequence numbers, according to the snapshot. */
  readonly nearMaxSequence: readonly SequenceCounter[];
}

export interface SummaryOptions {
  readonly path: string;
  /** The length of each ranking. */
  readonly limit: number;
  readonly maxBufferBytes: number;
  /** The largest transaction that the server can read. Undefined if a session of any size can end. */
  readonly maxRecordBytes?: number | undefined;
}

export const NEAR_LIMIT = 0.8;
/** The counter is a signed 32-bit integer (PrepRequestProcessor). */
export const MAX_SEQUENCE = 2 ** 31 - 1;
/** Roughly what the objects of one znode take in a 64-bit JVM: a DataNode, its Stat, two strings and two map entries. */
const ZNODE_OVERHEAD_BYTES = 300;
/** Smaller subtrees are reported only at the top level. */
export const MIN_SHARE = 0.02;
/** A subtree with this share of its parent is reported in place of that parent. */
const DOMINANT_SHARE = 0.9;
const SUBTREES_PER_LIMIT = 3;

/** Estimates the heap that a subtree needs. By size alone, a million empty znodes would look harmless. */
export function estimateHeapBytes({
  znodes,
  dataBytes,
  pathBytes,
}: Omit<Subtree, 'path' | 'subtrees'>): number {
  return dataBytes + pathBytes + ZNODE_OVERHEAD_BYTES * znodes;
}

/** The running totals of a znode whose descendants are being walked. */
class Level {
  ownPathBytes = 0;
  ownDataBytes = 0;
  children = 0;
  childListBytes = 0;
  znodes = 0;
  dataBytes = 0;
  pathBytes = 0;
  subtrees: Subtree[] | undefined;
}

/** Keeps the items with the highest scores. */
class Ranking<Item> {
  /** The score that an item must exceed. */
  threshold: number;
  readonly #limit: number;
  readonly #entries: { readonly score: number; readonly item: Item }[] = [];

  constructor(limit: number, threshold: number) {
    this.#limit = limit;
    this.threshold = threshold;
  }

  add(score: number, item: Item): void {
    if (score <= this.threshold) return;
    const entries = this.#entries;
    entries.splice(entries.findLastIndex((entry) => entry.score >= score) + 1, 0, { score, item });
    if (entries.length > this.#limit) entries.pop();
    this.threshold = entries[this.#limit - 1]?.score ?? this.threshold;
  }

  list(): Item[] {
    return this.#entries.map(({ item }) => item);
  }
}

/** Summarizes the znodes below a path. Its memory grows only with their depth and with the number of sessions. */
export class TreeSummarizer implements TreeListener {
  readonly #scope: Buffer;
  readonly #limit: number;
  readonly #levels: Level[] = [];
  /** The depth below the summarized path, or -1 outside it. */
  #depth = -1;
  #heapBytesSoFar = 0;
  #tree: Subtree | undefined;
  #ephemerals = 0;
  readonly #owners = new Map<bigint, EphemeralOwner>();
  readonly #patterns = new PatternCounter();
  readonly #topLevel: Ranking<Subtree>;
  readonly #mostChildren: Ranking<RankedZnode>;
  readonly #largest: Ranking<RankedZnode>;
  readonly #nearMaxBuffer: Ranking<RankedZnode>;
  readonly #nearMaxRecord: Ranking<EphemeralOwner>;
  readonly #nearMaxSequence: Ranking<SequenceCounter>;

  constructor({ path, limit, maxBufferBytes, maxRecordBytes = Number.POSITIVE_INFINITY }: SummaryOptions) {
    this.#scope = Buffer.from(path === '/' ? '' : path);
    this.#limit = limit;
    this.#topLevel = new Ranking(limit, 0);
    this.#mostChildren = new Ranking(limit, 0);
    this.#largest = new Ranking(limit, 0);
    this.#nearMaxBuffer = new Ranking(limit, NEAR_LIMIT * maxBufferBytes);
    this.#nearMaxRecord = new Ranking(limit, NEAR_LIMIT * maxRecordBytes);
    this.#nearMaxSequence = new Ranking(limit, NEAR_LIMIT * MAX_SEQUENCE);
  }

  enter(
    path: Buffer,
    pathBytes: number,
    dataBytes: number,
    owner: bigint | undefined,
    sequence: number,
  ): void {
    if (
      this.#depth < 0 &&
      (pathBytes !== this.#scope.length || this.#scope.compare(path, 0, pathBytes) !== 0)
    )
      return;
    this.#depth += 1;
    this.#levels[this.#depth] ??= new Level();
    const level = this.#levels[this.#depth] as Level;
    level.ownPathBytes = level.pathBytes = pathBytes;
    level.ownDataBytes = level.dataBytes = dataBytes;
    level.children = level.childListBytes = 0;
    level.znodes = 1;
    level.subtrees = undefined;
    this.#heapBytesSoFar += estimateHeapBytes(level);
    if (sequence > this.#nearMaxSequence.threshold)
      this.#nearMaxSequence.add(sequence, { path: decodePath(path, level), sequence });
    if (owner === undefined) return;
    this.#ephemerals += 1;
    const totals = this.#owners.get(owner) ?? {
      session: formatSessionId(owner),
      ephemerals: 0,
      pathListBytes: 0,
      example: decodePath(path, level),
    };
    this.#owners.set(owner, totals);
    totals.ephemerals += 1;
    // Each path has a length field of four bytes.
    totals.pathListBytes += pathBytes + 4;
  }

  leave(path: Buffer): void {
    if (this.#depth < 0) return;
    const level = this.#levels[this.#depth] as Level;
    this.#depth -= 1;
    this.#rank(path, level);
    if (this.#depth < 0) {
      this.#tree = toSubtree(path, level);
      return;
    }
    const parent = this.#levels[this.#depth] as Level;
    parent.children += 1;
    // A name has a length field of four bytes, and no slash.
    parent.childListBytes += level.ownPathBytes - parent.ownPathBytes + 3;
    parent.znodes += level.znodes;
    parent.dataBytes += level.dataBytes;
    parent.pathBytes += level.pathBytes;
    const heapBytes = estimateHeapBytes(level);
    this.#patterns.add(path, level.ownPathBytes, this.#depth + 1, level, heapBytes);
    // The total only grows, so a subtree that is too small now can be forgotten.
    const isLarge = heapBytes >= MIN_SHARE * this.#heapBytesSoFar;
    if (this.#depth > 0 && isLarge) {
      parent.subtrees ??= [];
      parent.subtrees.push(findDominantSubtree(level) ?? toSubtree(path, level));
    } else if (this.#depth === 0 && heapBytes > this.#topLevel.threshold)
      this.#topLevel.add(heapBytes, toSubtree(path, level));
  }

  /** Returns undefined if the path does not exist. */
  summarize(): TreeSummary | undefined {
    if (this.#tree === undefined) return undefined;
    const limit = this.#limit;
    const minHeapBytes = MIN_SHARE * this.#heapBytesSoFar;
    const topLevel = this.#topLevel
      .list()
      .filter((tree) => tree.znodes > 1 || estimateHeapBytes(tree) >= minHeapBytes);
    const candidates = { ...this.#tree, subtrees: prune(topLevel, minHeapBytes, limit) };
    const shown = new Set(
      flatten(candidates)
        .sort(compareByHeap)
        .slice(0, SUBTREES_PER_LIMIT * limit),
    );
    for (const owner of this.#owners.values()) this.#nearMaxRecord.add(owner.pathListBytes, owner);
    return {
      ...keepOnly(candidates, shown),
      ephemerals: this.#ephemerals,
      patterns: this.#patterns.list(this.#heapBytesSoFar, limit),
      mostChildren: this.#mostChildren.list(),
      largestZnodes: this.#largest.list(),
      mostEphemerals: [...this.#owners.values()].sort((a, b) => b.ephemerals - a.ephemerals).slice(0, limit),
      nearMaxBuffer: this.#nearMaxBuffer.list(),
      nearMaxRecord: this.#nearMaxRecord.list(),
      nearMaxSequence: this.#nearMaxSequence.list(),
    };
  }

  #rank(path: Buffer, level: Level): void {
    const { ownDataBytes: dataBytes, children, childListBytes } = level;
    const responseBytes = Math.max(dataBytes, childListBytes);
    const isRanked =
      children > this.#mostChildren.threshold ||
      dataBytes > this.#largest.threshold ||
      responseBytes > this.#nearMaxBuffer.threshold;
    if (!isRanked) return;
    const znode = { path: decodePath(path, level), dataBytes, children, childListBytes };
    this.#mostChildren.add(children, znode);
    this.#largest.add(dataBytes, znode);
    this.#nearMaxBuffer.add(responseBytes, znode);
  }
}

function decodePath(path: Buffer, { ownPathBytes }: Level): string {
  return path.toString('utf8', 0, ownPathBytes) || '/';
}

function toSubtree(path: Buffer, level: Level): Subtree {
  const { znodes, dataBytes, pathBytes, subtrees = [] } = level;
  return { path: decodePath(path, level), znodes, dataBytes, pathBytes, subtrees };
}

function findDominantSubtree(tree: Level | Subtree): Subtree | undefined {
  const [only, second] = tree.subtrees ?? [];
  const isDominant = only && !second && estimateHeapBytes(only) >= DOMINANT_SHARE * estimateHeapBytes(tree);
  return isDominant ? only : undefined;
}

function compareByHeap(a: Subtree, b: Subtree): number {
  return estimateHeapBytes(b) - estimateHeapBytes(a) || (a.path < b.path ? -1 : 1);
}

/** Keeps the largest of these subtrees, and removes the small ones inside them. */
function prune(trees: readonly Subtree[], minHeapBytes: number, limit: number): Subtree[] {
  const isLarge = (tree: Subtree) => estimateHeapBytes(tree) >= minHeapBytes;
  return trees
    .toSorted(compareByHeap)
    .slice(0, limit)
    .map((tree) => ({ ...tree, subtrees: prune(tree.subtrees.filter(isLarge), minHeapBytes, limit) }))
    .map((tree) => findDominantSubtree(tree) ?? tree)
    .sort(compareByHeap);
}

function flatten({ subtrees }: Subtree): Subtree[] {
  return subtrees.flatMap((subtree) => [subtree, ...flatten(subtree)]);
}

function keepOnly(tree: Subtree, kept: ReadonlySet<Subtree>): Subtree {
  const subtrees = tree.subtrees.filter((subtree) => kept.has(subtree));
  return { ...tree, subtrees: subtrees.map((subtree) => keepOnly(subtree, kept)) };
}
