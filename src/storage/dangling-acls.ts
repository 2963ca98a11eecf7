/**
 * A snapshot lists the ACLs before the znodes, so it lacks those that came into use while it was written
 * (ZOOKEEPER-4689). ZooKeeper then fails to replay the log, or gives znodes the ACL of others.
 */
import { toDataView } from '../util/byte-window.ts';
import { escapeControlChars } from '../util/escape.ts';
import { pluralize } from '../util/units.ts';
import { Adler32 } from './snapshot-header.ts';
import type { DanglingAcl, DanglingAcls } from './snapshot-scanner.ts';
import { listChanges } from './transactions.ts';
import type { LogRecord } from './txn-log.ts';

const decoder = new TextDecoder();
const MAX_NAMED_PATHS = 3;
const MAX_PATH_LENGTH = 100;

/** Grants nothing to world:anyone. An empty list would allow everything (ZooKeeperServer.checkACL). */
const NO_ACCESS = new TextEncoder().encode('\0\0\0\x01\0\0\0\0\0\0\0\x05world\0\0\0\x06anyone');

/** Finds the missing ACLs of a snapshot in the transactions that follow it. */
export class AclResolver {
  readonly #snapshotZxid: bigint;
  readonly #znodes: ReadonlyMap<string, DanglingAcl>;
  readonly #acls = new Map<string, Uint8Array>();
  /** The znodes whose ACL no transaction replaces. A server had lost it before it began the snapshot. */
  readonly #lostPaths: Set<string>;

  constructor(snapshotZxid: bigint, dangling: DanglingAcls | undefined) {
    this.#snapshotZxid = snapshotZxid;
    this.#znodes = new Map(dangling?.znodes.map((znode) => [znode.path, znode]));
    this.#lostPaths = new Set(this.#znodes.keys());
  }

  addTransaction({ zxid, bytes }: LogRecord): void {
    if (this.#znodes.size === 0 || zxid <= this.#snapshotZxid) return;
    for (const { operation, pathStart, pathEnd, aclStart, aclEnd } of listChanges(bytes) ?? []) {
      const znode = this.#znodes.get(decoder.decode(bytes.subarray(pathStart, pathEnd)));
      if (znode === undefined || operation === 'setData') continue;
      this.#lostPaths.delete(znode.path);
      // The path may have belonged to other znodes before and after. A SetACLTxn ends with the new version.
      const isOwnAcl =
        operation === 'create'
          ? zxid === znode.czxid && znode.aversion === 0
          : operation === 'setACL' &&
            zxid > znode.czxid &&
            !this.#acls.has(znode.path) &&
            aclEnd + 4 <= bytes.length &&
            toDataView(bytes).getInt32(aclEnd) === znode.aversion;
      if (isOwnAcl) this.#acls.set(znode.path, Uint8Array.from(bytes.subarray(aclStart, aclEnd)));
    }
  }

  /** Returns the serialized ACL that the znode had when the snapshot reached it, or else one that allows nothing. */
  getAcl(path: string): Uint8Array {
    return this.#acls.get(path) ?? NO_ACCESS;
  }

  /** Names the znodes that have no known ACL after the last transaction, if there are any. */
  describeLoss(): string | undefined {
    const paths = [...this.#lostPaths];
    if (paths.length === 0) return undefined;
    const names = paths.slice(0, MAX_NAMED_PATHS).map((path) => escapeControlChars(path, MAX_PATH_LENGTH));
    if (paths.length > names.length) names.push('...');
    return `the ACL of ${pluralize(paths.length, 'znode')} is lost (${names.join(', ')}), so only the superuser has access until you run setAcl`;
  }
}

/** Replaces the bytes at an offset of the original. Without `bytes`, they are a checksum. */
interface Edit {
  readonly offset: number;
  readonly length: number;
  readonly bytes?: Uint8Array;
}

/** Copies an uncompressed snapshot that arrives in chunks, adding the missing ACLs under new ids. */
export class AclPatcher {
  /** The last edit comes first. */
  readonly #edits: Edit[];
  readonly #checksum = new Adler32();
  #chunkOffset = 0;
  /** The offset of the first byte that has been neither copied nor replaced. */
  #position = 0;

  constructor({ znodes, table, sealOffsets }: DanglingAcls, resolver: AclResolver) {
    const ids = new Map<string, Uint8Array>();
    const entries: Uint8Array[] = [];
    const references = znodes.map(({ path, offset }) => {
      const acl = resolver.getAcl(path);
      const key = acl.join();
      const id = ids.get(key) ?? encodeLong(BigInt(table.highestId + ids.size + 1));
      if (!ids.has(key)) entries.push(id, acl);
      ids.set(key, id);
      return { offset, length: 8, bytes: id };
    });
    const count = encodeLong(BigInt(table.count + ids.size)).subarray(4);
    this.#edits = [
      { offset: table.offset, length: 4, bytes: concat([count, ...entries]) },
      ...references,
      ...sealOffsets.map((offset) => ({ offset, length: 8 })),
    ].reverse();
  }

  patch(chunk: Uint8Array): Uint8Array {
    const end = this.#chunkOffset + chunk.length;
    const parts: Uint8Array[] = [];
    const emit = (bytes: Uint8Array) => {
      this.#checksum.add(bytes);
      parts.push(bytes);
    };
    const copyUpTo = (offset: number) =>
      emit(chunk.subarray(this.#position - this.#chunkOffset, offset - this.#chunkOffset));
    for (let edit = this.#edits.at(-1); edit !== undefined && edit.offset < end; edit = this.#edits.at(-1)) {
      copyUpTo(edit.offset);
      emit(edit.bytes ?? encodeLong(this.#checksum.value));
      this.#position = edit.offset + edit.length;
      this.#edits.pop();
    }
    copyUpTo(end);
    this.#position = Math.max(this.#position, end);
    this.#chunkOffset = end;
    return concat(parts);
  }
}

function encodeLong(value: bigint): Uint8Array {
  const bytes = new Uint8Array(8);
  toDataView(bytes).setBigInt64(0, value);
  return bytes;
}

function concat(parts: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let offset = 0;
  for (const part of parts) {
    bytes.set(part, offset);
    offset += part.length;
  }
  return bytes;
}
