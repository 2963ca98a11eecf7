import { toDataView } from '../util/byte-window.ts';

/** The transaction types (ZooDefs.OpCode). */
export const OpCode = {
  create: 1,
  delete: 2,
  setData: 5,
  setAcl: 7,
  check: 13,
  multi: 14,
  create2: 15,
  reconfig: 16,
  createContainer: 19,
  deleteContainer: 20,
  createTtl: 21,
  error: -1,
  createSession: -10,
  closeSession: -11,
} as const;

/**
 * The size of ZooKeeper's TxnHeader, which holds the session id, the client's request counter, the zxid, the
 * time and the type.
 */
export const TXN_HEADER_BYTES = 32;
export const ZXID_OFFSET = 12;
export const TIME_OFFSET = 20;
export const TYPE_OFFSET = 28;

export const SLASH = 0x2f;

export function readTxnHeader(bytes: Uint8Array): { readonly sessionId: bigint; readonly type: number } {
  const view = toDataView(bytes);
  return { sessionId: view.getBigInt64(0), type: view.getInt32(TYPE_OFFSET) };
}

export function formatSessionId(sessionId: bigint): string {
  return `0x${BigInt.asUintN(64, sessionId).toString(16)}`;
}

/** A change of one znode. Its path and data are given as positions in the transaction, to avoid copies. */
export interface ZnodeChange {
  readonly operation: 'create' | 'delete' | 'setData' | 'setACL';
  readonly pathStart: number;
  readonly pathEnd: number;
  readonly dataStart: number;
  readonly dataBytes: number;
  /** The serialized ACL, which is empty unless the operation sets one. */
  readonly aclStart: number;
  readonly aclEnd: number;
  readonly isEphemeral: boolean;
  /** The position of the parent's new child version (parentCVersion). It applies only to a create. */
  readonly parentVersionStart: number;
}

/**
 * Lists the changes that a transaction makes. A failed multi makes none (DataTree.processTxn). Before ZooKeeper 3.6,
 * closeSession does not name the ephemeral znodes that it deletes. Returns undefined for an unknown format.
 */
export function listChanges(bytes: Uint8Array): readonly ZnodeChange[] | undefined {
  const reader = new TransactionReader(bytes, bytes.length);
  if (reader.read() === 'complete') return reader.hasFailed ? [] : reader.changes;
  return readTxnHeader(bytes).type === OpCode.closeSession ? [] : undefined;
}

/** Checks whether a transaction without changes is a closeSession that does not say which znodes it deletes. */
export function omitsEphemerals(bytes: Uint8Array): boolean {
  if (readTxnHeader(bytes).type !== OpCode.closeSession) return false;
  return bytes.length < TXN_HEADER_BYTES + 4 || toDataView(bytes).getInt32(TXN_HEADER_BYTES) > 0;
}

/** Checks whether a transaction is a successful multi that only ZooKeeper 3.8.2 or later applies completely. */
export function hasCreate2InMulti(bytes: Uint8Array): boolean {
  if (readTxnHeader(bytes).type !== OpCode.multi) return false;
  const reader = new TransactionReader(bytes, bytes.length);
  return reader.read() === 'complete' && reader.hasCreate2 && !reader.hasFailed;
}

/** What may follow the fields of a transaction: its digest, and room for fields of later versions. */
const MAX_TRAILING_BYTES = 65_536;

/**
 * Checks the length that a log declares for a transaction against the lengths of its fields. `bytes` starts with the
 * transaction, and may end inside it. The result is false as soon as the available bytes contradict the length.
 */
export function mayHaveLength(bytes: Uint8Array, length: number): boolean {
  const reader = new TransactionReader(bytes, length);
  const result = reader.read();
  return result === 'complete' ? length - reader.position <= MAX_TRAILING_BYTES : result === 'incomplete';
}

/** Reads the fields of a transaction, as zookeeper.jute defines them. */
class TransactionReader {
  readonly changes: ZnodeChange[] = [];
  hasFailed = false;
  hasCreate2 = false;
  position = TYPE_OFFSET;
  readonly #bytes: Uint8Array;
  readonly #length: number;
  #problem: 'incomplete' | 'invalid' | undefined;

  constructor(bytes: Uint8Array, length: number) {
    this.#bytes = bytes;
    this.#length = length;
  }

  read(): 'complete' | 'incomplete' | 'invalid' {
    const type = this.#readInt();
    if (type === OpCode.multi) this.#readMulti();
    else if (type === OpCode.closeSession)
      for (let left = this.#readInt(); left > 0 && !this.#problem; left -= 1)
        this.#readOperation(OpCode.delete);
    else this.#readOperation(type);
    return this.#problem ?? 'complete';
  }

  #readMulti(): void {
    for (let left = this.#readInt(); left > 0 && !this.#problem; left -= 1) {
      const type = this.#readInt();
      const end = this.#readLength() + this.position;
      this.hasCreate2 ||= type === OpCode.create2;
      this.#readOperation(type);
      this.position = end;
    }
  }

  #readOperation(type: number): void {
    if (type === OpCode.error || type === OpCode.createSession) {
      this.hasFailed ||= type === OpCode.error;
      this.#readInt();
      return;
    }
    const operation = OPERATIONS.get(type);
    if (operation === undefined && type !== OpCode.check) this.#problem ??= 'invalid';
    const pathBytes = this.#readLength();
    const pathStart = this.position;
    if ((this.#bytes[pathStart] ?? SLASH) !== SLASH) this.#problem ??= 'invalid';
    this.position += pathBytes;
    const dataBytes = operation === 'create' || operation === 'setData' ? this.#readLength() : 0;
    const dataStart = this.position;
    this.position += dataBytes;
    if (operation === 'create' || operation === 'setACL') this.#skipAcl();
    const hasEphemeralFlag = type === OpCode.create || type === OpCode.create2;
    const isEphemeral = hasEphemeralFlag && this.#bytes[this.position] === 1;
    if (operation !== undefined)
      this.changes.push({
        operation,
        pathStart,
        pathEnd: pathStart + pathBytes,
        dataStart,
        dataBytes,
        aclStart: dataStart + dataBytes,
        aclEnd: this.position,
        isEphemeral,
        parentVersionStart: this.position + Number(hasEphemeralFlag),
      });
  }

  /** Each entry has the permissions, a scheme and an id. */
  #skipAcl(): void {
    for (let left = this.#readInt(); left > 0 && !this.#problem; left -= 1) {
      this.#readInt();
      this.position = this.#readLength() + this.position;
      this.position = this.#readLength() + this.position;
    }
  }

  /** Jute writes -1 for a null string or buffer. */
  #readLength(): number {
    const length = Math.max(0, this.#readInt());
    if (this.position + length > this.#length) this.#problem ??= 'invalid';
    return length;
  }

  /** Returns 0 after a problem. */
  #readInt(): number {
    const bytes = this.#bytes;
    const start = this.position;
    this.position += 4;
    if (this.position > this.#length) this.#problem ??= 'invalid';
    else if (this.position > bytes.length) this.#problem ??= 'incomplete';
    if (this.#problem !== undefined) return 0;
    return (
      ((bytes[start] as number) << 24) |
      ((bytes[start + 1] as number) << 16) |
      ((bytes[start + 2] as number) << 8) |
      (bytes[start + 3] as number)
    );
  }
}

const OPERATIONS = new Map<number, ZnodeChange['operation']>([
  [OpCode.create, 'create'],
  [OpCode.create2, 'create'],
  [OpCode.createContainer, 'create'],
  [OpCode.createTtl, 'create'],
  [OpCode.delete, 'delete'],
  [OpCode.deleteContainer, 'delete'],
  [OpCode.setData, 'setData'],
  [OpCode.reconfig, 'setData'],
  [OpCode.setAcl, 'setACL'],
]);
