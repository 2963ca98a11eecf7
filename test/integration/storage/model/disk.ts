/** The data files of a modeled server. They are real files, but the model knows what they contain without parsing them. */
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Compression,
  compressSnapshot,
  encodeLog,
  encodeRecord,
  encodeSnapshot,
  type Txn,
} from '../../../support/data-files.ts';

export interface ModelFile {
  name: string;
  readonly inode: number;
  readonly zxid: bigint;
  /** The transactions that can be read from the file. A damaged snapshot has none. */
  txns: readonly Txn[] | undefined;
  /** Whether ZooKeeper would try to load this snapshot (SnapStream.isValidSnapshot). */
  looksComplete: boolean;
  isFlushed: boolean;
}

export type Damage = 'emptied' | 'cut' | 'flipped bit' | 'removed';

export class Disk {
  readonly path: string;
  readonly #compression: Compression;
  /** Newest first. */
  #files: ModelFile[] = [];

  constructor(path: string, compression: Compression) {
    this.path = path;
    this.#compression = compression;
  }

  get snapshots(): ModelFile[] {
    return this.#files.filter(({ name }) => name.startsWith('snapshot.'));
  }

  get logs(): ModelFile[] {
    return this.#files.filter(({ name }) => name.startsWith('log.'));
  }

  /** Like ZooKeeper, this overwrites a snapshot of the same zxid in place, and does not flush it. */
  writeSnapshot(zxid: bigint, txns: readonly Txn[]): ModelFile {
    const bytes = compressSnapshot(encodeSnapshot(txns), this.#compression);
    return this.#write(`snapshot.${zxid.toString(16)}${this.#compression}`, zxid, txns, bytes);
  }

  /** Writes a whole log, which may end in half of the transaction `torn`. */
  writeLog(txns: readonly Txn[], torn?: Txn): void {
    const { zxid } = (txns[0] ?? torn) as Txn;
    const bytes = Buffer.concat([encodeLog(txns), ...(torn ? [encodeRecord(torn).subarray(0, 30)] : [])]);
    this.#write(`log.${zxid.toString(16)}`, zxid, txns, bytes).isFlushed = true;
  }

  #write(name: string, zxid: bigint, txns: readonly Txn[], bytes: Buffer): ModelFile {
    writeFileSync(join(this.path, name), bytes);
    const inode = statSync(join(this.path, name)).ino;
    const file = { name, inode, zxid, txns, looksComplete: true, isFlushed: false };
    this.#files = [file, ...this.#files.filter((other) => other.name !== name)];
    this.#files.sort((a, b) => Number(b.zxid - a.zxid));
    return file;
  }

  damage(file: ModelFile, damage: Damage): void {
    const path = join(this.path, file.name);
    const bytes = readFileSync(path);
    const middle = bytes.length >> 1;
    if (damage === 'removed') {
      rmSync(path);
      this.#files = this.#files.filter((other) => other !== file);
    } else if (file.txns !== undefined) {
      const flipped = bytes.map((byte, index) => (index === middle ? byte ^ 0x55 : byte));
      writeFileSync(path, { emptied: '', cut: bytes.subarray(0, middle), 'flipped bit': flipped }[damage]);
      file.txns = undefined;
      file.looksComplete = damage === 'flipped bit' || (damage === 'cut' && this.#compression !== '');
    }
  }

  /** Like the extension, removes the transactions after `zxid` from the logs. */
  cutLogs(zxid: bigint): void {
    for (const file of this.logs) {
      const kept = file.txns?.filter((txn) => txn.zxid <= zxid) ?? [];
      if (file.zxid > zxid) this.damage(file, 'removed');
      else if (kept.length !== file.txns?.length) this.writeLog(kept);
    }
  }

  flush(path?: string): void {
    for (const file of this.#files)
      file.isFlushed ||= path === undefined || path === join(this.path, file.name);
  }

  /** Follows what the supervisor has renamed, and returns what it or a purge has deleted. */
  refresh(): ModelFile[] {
    const names = new Map(readdirSync(this.path).map((name) => [statSync(join(this.path, name)).ino, name]));
    for (const file of this.#files.filter(({ name }) => !existsSync(join(this.path, name)))) {
      const newName = names.get(file.inode);
      if (newName?.startsWith('snapshot.unusable.'))
        this.#files = this.#files.filter((other) => other !== file);
      if (!newName?.includes(file.name)) continue;
      // This replaces an earlier corrupt snapshot of the same zxid.
      this.#files = this.#files.filter(({ name }) => name !== newName);
      Object.assign(file, { name: newName, looksComplete: false });
    }
    const deleted = this.#files.filter(({ name }) => !existsSync(join(this.path, name)));
    this.#files = this.#files.filter((file) => !deleted.includes(file));
    return deleted;
  }

  /** Returns what ZooKeeper would load: the newest readable snapshot, and whatever the logs have after it. */
  load(): { snapshot: ModelFile; txns: Txn[] } | undefined {
    const snapshot = this.snapshots.find(({ txns, looksComplete }) => txns !== undefined && looksComplete);
    if (snapshot?.txns === undefined) return undefined;
    const logged = this.logs.toReversed().flatMap(({ txns = [] }) => txns);
    return { snapshot, txns: [...snapshot.txns, ...logged.filter(({ zxid }) => zxid > snapshot.zxid)] };
  }
}
