import type { ZnodeVisitor } from '../snapshot-scanner.ts';
import { SLASH } from '../transactions.ts';
import { type ChangedZnodes, ChangeState, NONE, ROOT } from './changed-znodes.ts';

/** Receives the znodes depth first. The path is the first `pathBytes` of `path`, and is empty for the root. */
export interface TreeListener {
  enter(
    path: Buffer,
    pathBytes: number,
    dataBytes: number,
    owner: bigint | undefined,
    sequence: number,
  ): void;
  leave(path: Buffer): void;
}

/** A znode on the way from the root to the current one. */
interface Level {
  pathBytes: number;
  changeId: number;
  exists: boolean;
}

/**
 * Walks the tree that results from a snapshot and the changes in its logs. ZooKeeper writes a snapshot depth first
 * (DataTree.serializeNode), so only the ancestors of the current znode are kept.
 */
export class TreeWalker implements ZnodeVisitor {
  readonly #changes: ChangedZnodes;
  readonly #listener: TreeListener;
  readonly #levels: Level[] = [];
  #depth = -1;
  #path = Buffer.alloc(4_096);
  #pathBytes = 0;
  #dataBytes = 0;
  #changeId = ROOT;

  constructor(changes: ChangedZnodes, listener: TreeListener) {
    this.#changes = changes;
    this.#listener = listener;
  }

  visitPath(bytes: Uint8Array, start: number, end: number, dataBytes: number): void {
    this.#dataBytes = dataBytes;
    if (this.#depth < 0) return;
    let slash = end - 1;
    while (bytes[slash] !== SLASH) slash -= 1;
    while (this.#current.pathBytes > slash - start) this.#leave();
    const { changeId, pathBytes } = this.#current;
    this.#appendName(bytes, start + pathBytes + 1, end);
    this.#changeId = changeId === NONE ? NONE : this.#changes.takeChild(changeId, bytes, slash + 1, end);
  }

  visitOwner(owner: bigint | undefined, sequence: number): void {
    this.#enter(this.#changeId, this.#dataBytes, owner, true, sequence);
  }

  /** Call it after the last znode of the snapshot. */
  finish(): void {
    if (this.#depth < 0) this.#enter(ROOT, 0, undefined, true);
    while (this.#depth >= 0) this.#leave();
  }

  get #current(): Level {
    return this.#levels[this.#depth] as Level;
  }

  #enter(
    changeId: number,
    storedBytes: number,
    storedOwner: bigint | undefined,
    isInSnapshot: boolean,
    storedSequence = 0,
  ): void {
    const changes = this.#changes;
    const state = changeId === NONE ? ChangeState.ancestor : changes.getState(changeId);
    const owner = state === ChangeState.created ? changes.getOwner(changeId) : storedOwner;
    const exists =
      (this.#depth < 0 || this.#current.exists) &&
      state !== ChangeState.deleted &&
      (isInSnapshot || state !== ChangeState.updated) &&
      (owner === undefined || !changes.isClosed(owner));
    this.#depth += 1;
    this.#levels[this.#depth] ??= { pathBytes: 0, changeId, exists };
    const level = this.#current;
    level.pathBytes = this.#pathBytes;
    level.changeId = changeId;
    level.exists = exists;
    const dataBytes = state === ChangeState.ancestor ? storedBytes : changes.getDataBytes(changeId);
    // The creates since the snapshot are too few to matter.
    const sequence = state === ChangeState.created ? 0 : storedSequence;
    if (exists) this.#listener.enter(this.#path, this.#pathBytes, dataBytes, owner, sequence);
  }

  /** Leaves the current znode, after walking the descendants that only the logs have. */
  #leave(): void {
    for (const depth = this.#depth; this.#depth >= depth;) {
      const { changeId, exists } = this.#current;
      const child = changeId === NONE || !exists ? NONE : this.#changes.takeNextChild(changeId);
      if (child === NONE) {
        if (exists) this.#listener.leave(this.#path);
        this.#depth -= 1;
      } else {
        const name = this.#changes.getName(child);
        this.#appendName(name, 0, name.length);
        this.#enter(child, 0, undefined, false);
      }
    }
  }

  #appendName(bytes: Uint8Array, start: number, end: number): void {
    let length = this.#current.pathBytes;
    const neededBytes = length + 1 + end - start;
    if (neededBytes > this.#path.length) this.#path = Buffer.concat([this.#path], 2 * neededBytes);
    const path = this.#path;
    path[length++] = SLASH;
    for (let position = start; position < end; position += 1) path[length++] = bytes[position] as number;
    this.#pathBytes = length;
  }
}
