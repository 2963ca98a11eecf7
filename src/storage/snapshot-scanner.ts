import { ByteWindow, toDataView } from '../util/byte-window.ts';
import { makeZxid } from '../zookeeper/zxid.ts';
import { Adler32, FILE_HEADER_BYTES } from './snapshot-header.ts';
import { SLASH } from './transactions.ts';

/** Describes the transactions and znodes that a complete snapshot contains. */
export interface SnapshotSummary {
  /**
   * The zxid of the last transaction that the server had applied when it finished writing the snapshot.
   * Undefined before ZooKeeper 3.6, and for a snapshot written directly after a SNAP sync.
   */
  readonly lastApplied: bigint | undefined;
  /**
   * The server's lastProcessedZxid when it finished writing the snapshot. This may be the start of an epoch
   * instead of a real transaction. Undefined before ZooKeeper 3.9.
   */
  readonly lastProcessed: bigint | undefined;
  /**
   * For each epoch, the highest czxid, mzxid or pzxid of any znode. Empty if no transaction has ever changed
   * a znode.
   */
  readonly znodeZxids: readonly bigint[];
  /** The latest modification time of a znode, or 0. */
  readonly latestZnodeTimeMs: number;
  /** The uncompressed size of the snapshot. */
  readonly bytes: number;
  /** The ids of the open sessions and of the sessions that own ephemeral znodes. */
  readonly sessions: ReadonlySet<bigint>;
  readonly hasTtlZnodes: boolean;
  readonly largestZnodeBytes: number;
  readonly danglingAcls?: DanglingAcls | undefined;
}

/** A znode that refers to an ACL that the snapshot lacks. */
export interface DanglingAcl {
  readonly path: string;
  readonly czxid: bigint;
  readonly aversion: number;
  /** The position of the ACL id in the uncompressed snapshot. */
  readonly offset: number;
}

/** The znodes whose ACL is missing, and the other places that must change to add it (see dangling-acls.ts). */
export interface DanglingAcls {
  readonly znodes: readonly DanglingAcl[];
  /** The list of ACLs, which starts with their count. `highestId` also covers the missing ones. */
  readonly table: { readonly offset: number; readonly count: number; readonly highestId: number };
  readonly sealOffsets: readonly number[];
}

/** Receives each znode of a snapshot in two calls, parents first. */
export interface ZnodeVisitor {
  /** The path is the range from `start` to `end` of `bytes`, which the next chunk overwrites. It is empty for the root. */
  visitPath(bytes: Uint8Array, start: number, end: number, dataBytes: number): void;
  /** `owner` is the session of an ephemeral znode. `sequence` counts the children that were ever created (cversion). */
  visitOwner(owner: bigint | undefined, sequence: number): void;
}

/**
 * The length of a seal, which ends each section of a snapshot. A seal is a checksum of all preceding bytes,
 * followed by the string "/" (SnapStream.sealStream).
 */
const SEAL_BYTES = 13;
const SERIALIZED_SLASH = [0, 0, 0, 1, 0x2f];
/**
 * The sizes of the sections at the end of a snapshot (FileSnap.serialize). The data tree is followed by a
 * seal (a checksum and "/"). ZooKeeper 3.6 appends a digest section and another seal, and 3.9 also appends
 * the last zxid and a third seal.
 */
const DIGEST_SECTION_BYTES = 20;
const ZXID_SECTION_BYTES = 8;
const TRAILER_BYTES = 3 * SEAL_BYTES + DIGEST_SECTION_BYTES + ZXID_SECTION_BYTES;

/** How many of a snapshot's last bytes `showsEndOfTree` needs. */
export const TREE_END_BYTES = TRAILER_BYTES + SERIALIZED_SLASH.length;

/** Far more than the trailer needs, so that a later ZooKeeper version can add sections. */
const MAX_BYTES_AFTER_TREE = 1_048_576;

/** Verifies and summarizes an uncompressed snapshot that arrives in chunks, without keeping its znodes. */
export class SnapshotScanner {
  readonly #checksum = new Adler32();
  readonly #treeParser: DataTreeParser;
  /**
   * The most recently received bytes. They are not yet part of the computed checksum, because they may turn
   * out to be the end of the file, which holds the stored checksum.
   */
  #tail = new Uint8Array(0);
  #receivedBytes = 0;

  /**
   * Znode modification times after `ignoreTimesAfterMs` are ignored, because they must have come from a wrong
   * clock.
   */
  constructor(ignoreTimesAfterMs: number, visitor?: ZnodeVisitor) {
    this.#treeParser = new DataTreeParser(ignoreTimesAfterMs, visitor);
  }

  write(chunk: Uint8Array): void {
    this.#receivedBytes += chunk.length;
    this.#treeParser.write(chunk);
    const bytesKeptFromChunk = Math.min(chunk.length, TRAILER_BYTES);
    const bytesKeptFromOldTail = Math.min(this.#tail.length, TRAILER_BYTES - bytesKeptFromChunk);
    this.#checksum
      .add(this.#tail, 0, this.#tail.length - bytesKeptFromOldTail)
      .add(chunk, 0, chunk.length - bytesKeptFromChunk);
    const newTail = new Uint8Array(bytesKeptFromOldTail + bytesKeptFromChunk);
    newTail.set(this.#tail.subarray(this.#tail.length - bytesKeptFromOldTail));
    newTail.set(chunk.subarray(chunk.length - bytesKeptFromChunk), bytesKeptFromOldTail);
    this.#tail = newTail;
  }

  /** True if no further bytes can make this a valid snapshot. */
  get isCorrupt(): boolean {
    return this.#treeParser.bytesAfterEnd > MAX_BYTES_AFTER_TREE;
  }

  /** Returns undefined if the snapshot is incomplete or corrupt. */
  end(): SnapshotSummary | undefined {
    if (!this.#treeParser.isComplete || !this.#hasValidSeal()) return undefined;
    const bytes = this.#receivedBytes;
    return { bytes, ...parseTrailer(this.#tail), ...this.#treeParser.summarize(bytes) };
  }

  /** Call this instead of `end` to find out whether the file was sealed although its tree ends early. */
  endsEarly(): boolean {
    return !this.#treeParser.isComplete && this.#hasValidSeal();
  }

  /** Checks the seal at the end of the snapshot (SnapStream.checkSealIntegrity). */
  #hasValidSeal(): boolean {
    const tail = this.#tail;
    const sealOffset = tail.length - SEAL_BYTES;
    if (this.#receivedBytes < FILE_HEADER_BYTES + SEAL_BYTES) return false;
    return (
      endsWithSlash(tail, sealOffset + SEAL_BYTES) &&
      this.#checksum.add(tail, 0, sealOffset).value === toDataView(tail).getBigInt64(sealOffset)
    );
  }
}

/** Checks whether the last bytes of a snapshot show the end of the tree before the seal and the known sections. */
export function showsEndOfTree(tail: Uint8Array): boolean {
  const digestBytes = SEAL_BYTES + DIGEST_SECTION_BYTES;
  const zxidBytes = SEAL_BYTES + ZXID_SECTION_BYTES;
  return [0, digestBytes, zxidBytes, digestBytes + zxidBytes].some((sectionBytes) => {
    const sealEnd = tail.length - sectionBytes;
    return endsWithSlash(tail, sealEnd) && endsWithSlash(tail, sealEnd - SEAL_BYTES);
  });
}

function parseTrailer(tail: Uint8Array): Pick<SnapshotSummary, 'lastApplied' | 'lastProcessed'> {
  let sealOffset = tail.length - SEAL_BYTES;
  /**
   * Returns the zxid at the start of the trailer section that ends at `sealOffset`, and moves `sealOffset` to
   * the previous section. Returns undefined if no section of the given length ends there.
   */
  const readSectionZxid = (sectionBytes: number) => {
    const sectionStart = sealOffset - sectionBytes;
    // Each trailer section is preceded by the string "/" that ends the previous checksum. If "/" comes
    // directly before this checksum instead, it marks the end of the data tree, and no trailer section is
    // left.
    if (endsWithSlash(tail, sealOffset) || !endsWithSlash(tail, sectionStart)) return undefined;
    sealOffset = sectionStart - SEAL_BYTES;
    const zxid = toDataView(tail).getBigInt64(sectionStart);
    return zxid > 0n ? zxid : undefined;
  };
  const lastProcessed = readSectionZxid(ZXID_SECTION_BYTES);
  return { lastProcessed, lastApplied: readSectionZxid(DIGEST_SECTION_BYTES) };
}

function listSealOffsets(treeSealOffset: number, totalBytes: number): number[] {
  const hasBothSections = totalBytes - treeSealOffset === TRAILER_BYTES;
  const digestSeal = hasBothSections ? [treeSealOffset + SEAL_BYTES + DIGEST_SECTION_BYTES] : [];
  return [...new Set([treeSealOffset, ...digestSeal, totalBytes - SEAL_BYTES])];
}

function endsWithSlash(bytes: Uint8Array, end: number): boolean {
  return SERIALIZED_SLASH.every((byte, index) => bytes[end - SERIALIZED_SLASH.length + index] === byte);
}

const SESSION_ENTRY_BYTES = 12;
/**
 * In a snapshot, a znode's data is followed by its ACL id and its Stat fields (StatPersisted). The following
 * offsets are relative to the ACL id.
 */
const CZXID_OFFSET = 8;
const MZXID_OFFSET = 16;
const MTIME_OFFSET = 32;
const CVERSION_OFFSET = 44;
const AVERSION_OFFSET = 48;
const EPHEMERAL_OWNER_OFFSET = 52;
const PZXID_OFFSET = 60;
const ACL_ID_AND_STAT_BYTES = 68;
/**
 * ZooKeeper marks container and TTL znodes with these values in the upper 32 bits of ephemeralOwner
 * (EphemeralType).
 */
const CONTAINER_ZNODE_FLAG = 0x8000_0000;
const TTL_ZNODE_PREFIX = 0xff_0000;
/**
 * Parsing stops at a session count or path length above these limits, so that a corrupt length field cannot
 * exhaust the memory. The snapshot's checksum then reveals the corruption.
 */
const MAX_SESSIONS = 4_000_000;
const MAX_PATH_BYTES = 16_777_216;
const MAX_ACLS = 16_000_000;
/** One corrupt ACL id could make every znode dangle, so no more than these are listed. */
const MAX_DANGLING_ACLS = 250_000;
/** The id of the open ACL, which is not listed (ReferenceCountedACLCache). */
const OPEN_ACL_ID = -1;
/**
 * A higher session count is believed only while each session has a positive timeout. After a corrupt count, that ends
 * at the zeros of the first znodes.
 */
const MAX_UNCHECKED_SESSIONS = 65_536;
/**
 * The zxids and the modification time of /zookeeper/config are ignored. Each server rewrites that znode
 * outside any transaction, with its own clock (ZKDatabase.initConfigInZKDatabase).
 */
const CONFIG_ZNODE_PATH = new TextEncoder().encode('/zookeeper/config');
const PATH_DECODER = new TextDecoder();

/**
 * The parts of a snapshot file, in the order in which ZooKeeper writes them
 * (SerializeUtils.serializeSnapshot).
 */
type SnapshotPart =
  'header' | 'session' | 'acl-count' | 'acl-list' | 'acl' | 'acl-id' | 'path' | 'stat' | 'seal' | 'done';

/**
 * Parses the sessions and znodes of a snapshot and collects a summary, without keeping the znodes in memory.
 */
class DataTreeParser {
  readonly #inputBuffer = new ByteWindow();
  readonly #ignoreTimesAfterMs: number;
  readonly #visitor: ZnodeVisitor | undefined;
  /** The bytes that are being parsed. */
  #bytes: Uint8Array = new Uint8Array(0);
  readonly #highestZxidCounterByEpoch = new Map<number, number>();
  readonly #sessions = new Set<bigint>();
  readonly #aclIds = new Set([OPEN_ACL_ID]);
  readonly #aclTable = { offset: 0, count: 0, highestId: 0 };
  readonly #danglingAcls: DanglingAcl[] = [];
  /** The position of `#bytes` in the snapshot. */
  #windowOffset = 0;
  /** The path of the current znode is a range of `#bytes`, or a copy once those are gone. */
  #pathStart = 0;
  #pathEnd = 0;
  #savedPath: string | undefined;
  #latestTimeMs = 0;
  #largestZnodeBytes = 0;
  #hasTtlZnodes = false;
  #sessionsLeft = 0;
  #nextPart: SnapshotPart = 'header';
  #bytesToSkip = 0;
  #aclListsLeft = 0;
  #aclsLeft = 0;
  #isConfigZnode = false;
  #hasRootZnode = false;
  /** How many bytes have arrived since the tree ended, or turned out to be invalid. */
  bytesAfterEnd = 0;
  /** True once the tree has ended with its marker and a seal, as FileSnap.deserialize requires. */
  isComplete = false;
  /** The position of that seal in the snapshot. */
  sealOffset = 0;

  constructor(ignoreTimesAfterMs: number, visitor: ZnodeVisitor | undefined) {
    this.#ignoreTimesAfterMs = ignoreTimesAfterMs;
    this.#visitor = visitor;
  }

  write(chunk: Uint8Array): void {
    if (this.#nextPart === 'done') {
      this.bytesAfterEnd += chunk.length;
      return;
    }
    this.#inputBuffer.append(chunk);
    const { bytes } = this.#inputBuffer;
    this.#bytes = bytes;
    const view = toDataView(bytes);
    let position = 0;
    for (;;) {
      const skippedBytes = Math.min(this.#bytesToSkip, bytes.length - position);
      position += skippedBytes;
      this.#bytesToSkip -= skippedBytes;
      if (this.#bytesToSkip > 0) break;
      const partBytes = this.#parsePart(view, position, bytes.length - position);
      if (partBytes === undefined) break;
      this.#bytesToSkip = partBytes;
    }
    if (this.#nextPart === 'stat') this.#savedPath = this.#readPath();
    this.#inputBuffer.consume(position);
    this.#windowOffset += position;
  }

  summarize(totalBytes: number): Omit<SnapshotSummary, 'bytes' | 'lastApplied' | 'lastProcessed'> {
    const znodeZxids = [...this.#highestZxidCounterByEpoch].map(([epoch, counter]) =>
      makeZxid(epoch, counter),
    );
    return {
      znodeZxids,
      latestZnodeTimeMs: this.#latestTimeMs,
      sessions: this.#sessions,
      hasTtlZnodes: this.#hasTtlZnodes,
      largestZnodeBytes: this.#largestZnodeBytes,
      ...(this.#danglingAcls.length > 0 && {
        danglingAcls: {
          znodes: this.#danglingAcls,
          table: this.#aclTable,
          sealOffsets: listSealOffsets(this.sealOffset, totalBytes),
        },
      }),
    };
  }

  /**
   * Parses the next part of the snapshot and returns its length in bytes. Returns undefined if more input is
   * needed.
   */
  #parsePart(view: DataView, offset: number, availableBytes: number): number | undefined {
    switch (this.#nextPart) {
      case 'header':
        if (availableBytes < FILE_HEADER_BYTES + 4) return undefined;
        this.#sessionsLeft = readLength(view, offset + FILE_HEADER_BYTES);
        this.#selectPartAfterSession();
        return FILE_HEADER_BYTES + 4;
      case 'session':
        if (availableBytes < SESSION_ENTRY_BYTES) return undefined;
        this.#sessions.add(view.getBigInt64(offset));
        this.#sessionsLeft -= 1;
        this.#selectPartAfterSession();
        if (this.#sessionsLeft > MAX_UNCHECKED_SESSIONS && view.getInt32(offset + 8) <= 0)
          this.#nextPart = 'done';
        return SESSION_ENTRY_BYTES;
      case 'acl-count':
        if (availableBytes < 4) return undefined;
        this.#aclListsLeft = readLength(view, offset);
        this.#aclTable.offset = this.#windowOffset + offset;
        this.#aclTable.count = this.#aclListsLeft;
        this.#selectPartAfterAcl();
        if (this.#aclListsLeft > MAX_ACLS) this.#nextPart = 'done';
        return 4;
      case 'acl-list':
        if (availableBytes < 12) return undefined;
        this.#aclListsLeft -= 1;
        this.#aclIds.add(this.#readAclId(view, offset));
        this.#aclsLeft = readLength(view, offset + 8);
        this.#selectPartAfterAcl();
        return 12;
      case 'acl':
        // An ACL entry starts with its permissions and its length-prefixed scheme.
        if (availableBytes < 8) return undefined;
        this.#nextPart = 'acl-id';
        return 8 + readLength(view, offset + 4);
      case 'acl-id':
        if (availableBytes < 4) return undefined;
        this.#aclsLeft -= 1;
        this.#selectPartAfterAcl();
        return 4 + readLength(view, offset);
      case 'path':
        return this.#parsePathAndData(view, offset, availableBytes);
      case 'stat':
        if (availableBytes < ACL_ID_AND_STAT_BYTES) return undefined;
        this.#parseStat(view, offset);
        this.#nextPart = 'path';
        return ACL_ID_AND_STAT_BYTES;
      case 'seal':
        if (availableBytes < SEAL_BYTES) return undefined;
        this.sealOffset = this.#windowOffset + offset;
        this.isComplete = endsWithSlash(this.#bytes, offset + SEAL_BYTES);
        this.#nextPart = 'done';
        return undefined;
      case 'done':
        return undefined;
    }
  }

  #selectPartAfterSession(): void {
    if (this.#sessionsLeft > MAX_SESSIONS) this.#nextPart = 'done';
    else this.#nextPart = this.#sessionsLeft > 0 ? 'session' : 'acl-count';
  }

  #selectPartAfterAcl(): void {
    if (this.#aclsLeft > 0) this.#nextPart = 'acl';
    else this.#nextPart = this.#aclListsLeft > 0 ? 'acl-list' : 'path';
  }

  #parsePathAndData(view: DataView, offset: number, availableBytes: number): number | undefined {
    if (availableBytes < 5) return undefined;
    const pathBytes = readLength(view, offset);
    // A path of length 1 is "/", which marks the end of the data tree. The root znode itself is stored with
    // an empty path, and only once.
    const isPath = pathBytes === 0 ? !this.#hasRootZnode : view.getUint8(offset + 4) === SLASH;
    if (pathBytes === 1 && isPath) {
      this.#nextPart = 'seal';
      return SERIALIZED_SLASH.length;
    }
    if (!isPath || pathBytes > MAX_PATH_BYTES) {
      this.#nextPart = 'done';
      return undefined;
    }
    if (availableBytes < pathBytes + 8) {
      // A path cannot contain NUL (PathUtils.validatePath), whereas every Stat does.
      if (this.#bytes.subarray(offset + 4, offset + 4 + pathBytes).includes(0)) this.#nextPart = 'done';
      return undefined;
    }
    this.#hasRootZnode ||= pathBytes === 0;
    this.#isConfigZnode =
      pathBytes === CONFIG_ZNODE_PATH.length &&
      CONFIG_ZNODE_PATH.every((byte, index) => view.getUint8(offset + 4 + index) === byte);
    this.#nextPart = 'stat';
    this.#pathStart = offset + 4;
    this.#pathEnd = offset + 4 + pathBytes;
    this.#savedPath = undefined;
    const dataBytes = readLength(view, offset + 4 + pathBytes);
    this.#largestZnodeBytes = Math.max(this.#largestZnodeBytes, dataBytes);
    this.#visitor?.visitPath(this.#bytes, offset + 4, offset + 4 + pathBytes, dataBytes);
    return pathBytes + 8 + dataBytes;
  }

  #readPath(): string {
    return (
      this.#savedPath ?? (PATH_DECODER.decode(this.#bytes.subarray(this.#pathStart, this.#pathEnd)) || '/')
    );
  }

  #readAclId(view: DataView, offset: number): number {
    const id = view.getInt32(offset) * 2 ** 32 + view.getUint32(offset + 4);
    this.#aclTable.highestId = Math.max(this.#aclTable.highestId, id);
    return id;
  }

  #parseStat(view: DataView, offset: number): void {
    if (!this.#aclIds.has(this.#readAclId(view, offset)) && this.#danglingAcls.length < MAX_DANGLING_ACLS)
      this.#danglingAcls.push({
        path: this.#readPath(),
        czxid: view.getBigInt64(offset + CZXID_OFFSET),
        aversion: view.getInt32(offset + AVERSION_OFFSET),
        offset: this.#windowOffset + offset,
      });
    const owner = this.#trackEphemeralOwner(view, offset + EPHEMERAL_OWNER_OFFSET);
    this.#visitor?.visitOwner(owner, view.getUint32(offset + CVERSION_OFFSET));
    if (this.#isConfigZnode) return;
    this.#trackHighestZxid(view, offset + CZXID_OFFSET);
    this.#trackHighestZxid(view, offset + MZXID_OFFSET);
    this.#trackHighestZxid(view, offset + PZXID_OFFSET);
    const timeMs = view.getInt32(offset + MTIME_OFFSET) * 2 ** 32 + view.getUint32(offset + MTIME_OFFSET + 4);
    if (timeMs > this.#latestTimeMs && timeMs <= this.#ignoreTimesAfterMs) this.#latestTimeMs = timeMs;
  }

  /** Returns the session that owns the znode, if any. */
  #trackEphemeralOwner(view: DataView, offset: number): bigint | undefined {
    const ownerUpperHalf = view.getUint32(offset);
    if ((ownerUpperHalf === 0 || ownerUpperHalf === CONTAINER_ZNODE_FLAG) && view.getUint32(offset + 4) === 0)
      return undefined;
    const owner = view.getBigInt64(offset);
    if (ownerUpperHalf >>> 8 === TTL_ZNODE_PREFIX && !this.#sessions.has(owner)) {
      this.#hasTtlZnodes = true;
      return undefined;
    }
    if (this.#sessions.size < MAX_SESSIONS) this.#sessions.add(owner);
    return owner;
  }

  /**
   * Records the highest zxid of each epoch. The epoch and the counter are read as two numbers, because
   * creating a BigInt for each of millions of znodes is slow.
   */
  #trackHighestZxid(view: DataView, offset: number): void {
    const epoch = view.getInt32(offset);
    const counter = view.getUint32(offset + 4);
    if (epoch >= 0 && counter > (this.#highestZxidCounterByEpoch.get(epoch) ?? 0))
      this.#highestZxidCounterByEpoch.set(epoch, counter);
  }
}

/**
 * Reads a length field. ZooKeeper's serialization (Jute) writes -1 for a null string, buffer or vector, which
 * is returned as 0.
 */
function readLength(view: DataView, offset: number): number {
  return Math.max(0, view.getInt32(offset));
}
