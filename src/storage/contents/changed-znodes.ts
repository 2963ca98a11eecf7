import { listChanges, omitsEphemerals, readTxnHeader, SLASH, type ZnodeChange } from '../transactions.ts';

/** What the last transaction on a path has done. An `ancestor` has not changed, but a znode below it has. */
export const ChangeState = { ancestor: 0, updated: 1, created: 2, deleted: 3 } as const;

/** The ids of the root's entry, and of no entry. */
export const ROOT = 1;
export const NONE = 0;

/** The fields of an entry. Its name ends where that of the next entry starts. */
const PARENT = 0;
const NAME_START = 1;
const NEXT_IN_BUCKET = 2;
const FIRST_CHILD = 3;
const NEXT_SIBLING = 4;
const DATA_BYTES = 5;
const OWNER = 6;
const STATE = 7;
const FIELDS = 8;
const IS_TAKEN = 4;

const MAX_BUFFER_BYTES = 2 ** 31 - 1;
const CACHED_PATH_BYTES = 1_024;
const GROWTH_BYTES = 1_048_576;

/**
 * The last change of each path in the transaction logs, as a tree. It overrides what a snapshot has for that path,
 * because a snapshot is fuzzy and may or may not contain the change.
 *
 * The logs can hold millions of changes, so an entry takes only 36 bytes plus its name, in buffers that grow in place.
 * A Map of paths would need five times as much.
 */
export class ChangedZnodes {
  readonly #entries = new Int32Array(createBuffer());
  readonly #buckets = new Int32Array(createBuffer());
  readonly #names = new Uint8Array(createBuffer());
  #bucketMask = this.#buckets.length - 1;
  readonly #lastPath = new Uint8Array(CACHED_PATH_BYTES);
  readonly #lastIdsBySlash = new Int32Array(CACHED_PATH_BYTES);
  #lastPathBytes = 0;
  #nextId = ROOT + 1;
  readonly #owners: (bigint | undefined)[] = [undefined];
  readonly #closedSessions = new Set<bigint>();

  /** Returns false if the transaction has an unknown format. */
  apply(transaction: Uint8Array): boolean {
    const changes = listChanges(transaction);
    for (const change of changes ?? []) this.#applyChange(transaction, change);
    if (changes?.length === 0 && omitsEphemerals(transaction))
      this.#closedSessions.add(readTxnHeader(transaction).sessionId);
    return changes !== undefined;
  }

  /** Checks whether a session was closed by a transaction that does not name its ephemeral znodes. */
  isClosed(session: bigint): boolean {
    return this.#closedSessions.has(session);
  }

  /** Returns the entry of a child, or NONE. `takeNextChild` will skip it. */
  takeChild(parent: number, bytes: Uint8Array, start: number, end: number): number {
    if (this.#get(parent, FIRST_CHILD) === NONE) return NONE;
    const id = this.#find(parent, bytes, start, end);
    if (id !== NONE) this.#set(id, STATE, this.#get(id, STATE) | IS_TAKEN);
    return id;
  }

  /** Returns the entry of a child that has not been taken yet, or NONE. */
  takeNextChild(parent: number): number {
    let id = this.#get(parent, FIRST_CHILD);
    while (id !== NONE && this.#get(id, STATE) & IS_TAKEN) id = this.#get(id, NEXT_SIBLING);
    this.#set(parent, FIRST_CHILD, this.#get(id, NEXT_SIBLING));
    return id;
  }

  getState(id: number): number {
    return this.#get(id, STATE) & ~IS_TAKEN;
  }

  getDataBytes(id: number): number {
    return this.#get(id, DATA_BYTES);
  }

  getOwner(id: number): bigint | undefined {
    return this.#owners[this.#get(id, OWNER)];
  }

  getName(id: number): Uint8Array {
    return this.#names.subarray(this.#get(id, NAME_START), this.#get(id + 1, NAME_START));
  }

  /** Frees the memory now instead of at the next garbage collection. */
  release(): void {
    for (const { buffer } of [this.#entries, this.#buckets, this.#names]) buffer.resize(0);
  }

  #applyChange(
    bytes: Uint8Array,
    { operation, pathStart, pathEnd, dataBytes, isEphemeral }: ZnodeChange,
  ): void {
    if (operation === 'setACL') return;
    const id = this.#findOrAddPath(bytes, pathStart, pathEnd);
    this.#set(id, DATA_BYTES, dataBytes);
    if (operation === 'delete') this.#set(id, STATE, ChangeState.deleted);
    else if (operation === 'create') {
      this.#set(id, STATE, ChangeState.created);
      const owner = isEphemeral ? readTxnHeader(bytes).sessionId : undefined;
      if (owner !== undefined && owner !== this.#owners.at(-1)) this.#owners.push(owner);
      this.#set(id, OWNER, owner === undefined ? 0 : this.#owners.length - 1);
    } else if (this.getState(id) === ChangeState.ancestor) this.#set(id, STATE, ChangeState.updated);
  }

  /** Consecutive paths tend to start alike, so the search continues from the last ancestor that they share. */
  #findOrAddPath(bytes: Uint8Array, pathStart: number, pathEnd: number): number {
    const lastPath = this.#lastPath;
    const lastIds = this.#lastIdsBySlash;
    const cachedBytes = Math.min(pathEnd - pathStart, this.#lastPathBytes);
    let slash = 0;
    for (let index = 1; index < cachedBytes && bytes[pathStart + index] === lastPath[index]; index += 1)
      if (lastPath[index] === SLASH) slash = index;
    let id = slash === 0 ? ROOT : (lastIds[slash] as number);
    for (let start = pathStart + slash + 1, end = start; start < pathEnd; start = end + 1) {
      for (end = start; end < pathEnd && bytes[end] !== SLASH;) end += 1;
      id = this.#find(id, bytes, start, end) || this.#add(id, bytes, start, end);
      if (end - pathStart < CACHED_PATH_BYTES) lastIds[end - pathStart] = id;
    }
    this.#lastPathBytes = Math.min(pathEnd - pathStart, CACHED_PATH_BYTES);
    for (let index = slash; index < this.#lastPathBytes; index += 1)
      lastPath[index] = bytes[pathStart + index] as number;
    return id;
  }

  #find(parent: number, bytes: Uint8Array, start: number, end: number): number {
    const names = this.#names;
    let id = this.#buckets[hash(parent, bytes, start, end) & this.#bucketMask] as number;
    for (; id !== NONE; id = this.#get(id, NEXT_IN_BUCKET)) {
      const shift = this.#get(id, NAME_START) - start;
      if (this.#get(id, PARENT) !== parent || this.#get(id + 1, NAME_START) !== end + shift) continue;
      let position = start;
      while (position < end && bytes[position] === names[position + shift]) position += 1;
      if (position === end) break;
    }
    return id;
  }

  #add(parent: number, bytes: Uint8Array, start: number, end: number): number {
    const id = this.#nextId++;
    const shift = this.#get(id, NAME_START) - start;
    reserve(this.#entries.buffer, 4 * FIELDS * (id + 2));
    reserve(this.#names.buffer, end + shift);
    for (let position = start; position < end; position += 1)
      this.#names[position + shift] = bytes[position] as number;
    this.#set(id + 1, NAME_START, end + shift);
    this.#set(id, PARENT, parent);
    this.#set(id, NEXT_SIBLING, this.#get(parent, FIRST_CHILD));
    this.#set(parent, FIRST_CHILD, id);
    if (id <= this.#bucketMask) this.#addToBucket(id);
    else this.#doubleBuckets();
    return id;
  }

  #doubleBuckets(): void {
    this.#buckets.buffer.resize(2 * this.#buckets.byteLength);
    this.#bucketMask = this.#buckets.fill(NONE).length - 1;
    for (let id = ROOT + 1; id < this.#nextId; id += 1) this.#addToBucket(id);
  }

  #addToBucket(id: number): void {
    const nameEnd = this.#get(id + 1, NAME_START);
    const bucket =
      hash(this.#get(id, PARENT), this.#names, this.#get(id, NAME_START), nameEnd) & this.#bucketMask;
    this.#set(id, NEXT_IN_BUCKET, this.#buckets[bucket] as number);
    this.#buckets[bucket] = id;
  }

  #get(id: number, field: number): number {
    return this.#entries[FIELDS * id + field] as number;
  }

  #set(id: number, field: number, value: number): void {
    this.#entries[FIELDS * id + field] = value;
  }
}

function createBuffer(): ArrayBuffer {
  return new ArrayBuffer(GROWTH_BYTES, { maxByteLength: MAX_BUFFER_BYTES });
}

function reserve(buffer: ArrayBuffer, bytes: number): void {
  if (buffer.byteLength < bytes) buffer.resize(bytes + GROWTH_BYTES);
}

/** FNV-1a of a parent's id and a name. */
function hash(parent: number, bytes: Uint8Array, start: number, end: number): number {
  let value = Math.imul(parent, 0x9e3779b1);
  for (let position = start; position < end; position += 1)
    value = Math.imul(value ^ (bytes[position] as number), 0x01000193);
  return value ^ (value >>> 15);
}
