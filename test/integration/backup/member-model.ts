/** Simulates the files that one member writes while its ensemble commits transactions and holds elections. */

import {
  type Compression,
  compressSnapshot,
  encodeLog,
  encodeRecord,
  encodeSnapshot,
  makeTestZxid,
  START_MS,
  type Txn,
  writeDataFile,
} from '../../support/data-files.ts';
import type { RandomGenerator } from '../../torture/plan/random.ts';

interface ModelSnapshot {
  readonly bytes: Buffer;
  readonly writtenMs: number;
}

export class MemberModel {
  /** All transactions that the ensemble has committed, oldest first. */
  readonly history: Txn[] = [];
  readonly snapshots = new Map<bigint, ModelSnapshot>();
  /**
   * The latest zxid that the member reports. It is normally the zxid of a transaction. After the member becomes leader
   * or syncs with an idle leader, it is the first zxid of the new epoch (counter 0) instead.
   */
  zxid = 0n;
  nowMs = START_MS;
  readonly #logs: Txn[][] = [];
  readonly #random: RandomGenerator;
  #currentLog: Txn[] | undefined;
  #epoch = 1;
  #counter = 0;
  #skewMs = 0;
  #lastApplied = 0n;

  constructor(random: RandomGenerator) {
    this.#random = random;
    this.#snapshot(0n, 0);
  }

  #randomInt(limit: number): number {
    return Math.floor(this.#random() * limit);
  }

  step(): void {
    const steps = [
      () => this.#follow(1 + this.#randomInt(5)),
      () => this.#follow(1 + this.#randomInt(5)),
      () => this.#takeFuzzySnapshot(),
      () => this.#elect(),
      () => this.#becomeLeader(),
      () => this.#missAndSync(),
      () => this.#purge(),
    ];
    steps[this.#randomInt(steps.length)]?.();
  }

  /** Writes a proposal to the member's transaction log that the ensemble will never commit. */
  proposeOnly(): void {
    this.#log({ zxid: makeTestZxid(this.#epoch, this.#counter + 1), timeMs: this.nowMs + this.#skewMs });
  }

  #commit(count: number): Txn[] {
    return Array.from({ length: count }, () => {
      this.nowMs += 1_000;
      this.#counter += 1;
      const txn = { zxid: makeTestZxid(this.#epoch, this.#counter), timeMs: this.nowMs + this.#skewMs };
      this.history.push(txn);
      return txn;
    });
  }

  #log(txn: Txn): void {
    if (this.#currentLog === undefined) {
      this.#currentLog = [];
      this.#logs.push(this.#currentLog);
    }
    this.#currentLog.push(txn);
  }

  #apply(transactions: readonly Txn[]): void {
    for (const txn of transactions) {
      this.#log(txn);
      this.zxid = txn.zxid;
      this.#lastApplied = txn.zxid;
    }
  }

  #follow(count: number): void {
    this.#apply(this.#commit(count));
  }

  /**
   * Simulates the election of a new leader, whose clock may differ from the old leader's. In half of the elections, the
   * member also restarts and therefore begins a new transaction log.
   */
  #elect(): void {
    this.#epoch += 1;
    this.#counter = 0;
    this.#skewMs = [0, 0, 4_500, -4_500][this.#randomInt(4)] as number;
    if (this.#randomInt(2) === 0) this.#currentLog = undefined;
  }

  #becomeLeader(): void {
    this.#snapshot(this.zxid, this.history.length);
    this.#elect();
    this.zxid = makeTestZxid(this.#epoch, 0);
  }

  #takeFuzzySnapshot(): void {
    const name = this.zxid;
    this.#currentLog = undefined;
    this.#follow(this.#randomInt(4));
    this.#snapshot(name, this.history.length);
  }

  /** Simulates a member that is offline, possibly across elections, and then receives a snapshot from the leader. */
  #missAndSync(): void {
    if (this.#randomInt(3) === 0) {
      this.proposeOnly();
      this.#elect();
    }
    for (let elections = this.#randomInt(3); elections >= 0; elections -= 1) {
      this.#commit(this.#randomInt(4));
      if (elections > 0) this.#elect();
    }
    // A new leader that has not started its epoch yet labels the snapshot that it sends with the zxid of its last
    // transaction.
    const isEarly =
      this.#counter === 0 &&
      this.#randomInt(2) === 0 &&
      this.#lastLogged() <= (this.history.at(-1)?.zxid ?? 0n);
    const zxid = isEarly ? (this.history.at(-1)?.zxid ?? 0n) : makeTestZxid(this.#epoch, this.#counter);
    if (zxid <= this.zxid) return;
    this.zxid = zxid;
    this.#lastApplied = 0n;
    const during = this.#commit(this.#randomInt(3));
    this.#snapshot(zxid, this.history.length);
    this.#apply(during);
  }

  #lastLogged(): bigint {
    return this.#logs.at(-1)?.at(-1)?.zxid ?? 0n;
  }

  #snapshot(name: bigint, length: number): void {
    const trailer = { lastApplied: this.#lastApplied, lastProcessed: this.zxid };
    this.nowMs += 100;
    const bytes = encodeSnapshot(this.history.slice(0, length), trailer);
    this.snapshots.set(name, { bytes, writtenMs: this.nowMs });
  }

  #purge(): void {
    const names = [...this.snapshots.keys()].sort((one, other) => Number(other - one));
    const oldestKept = names[2];
    if (oldestKept === undefined) return;
    for (const name of names.slice(3)) this.snapshots.delete(name);
    const keepFrom = this.#logs.findLastIndex(([first]) => (first as Txn).zxid <= oldestKept);
    if (keepFrom > 0) this.#logs.splice(0, keepFrom);
  }

  /**
   * Writes the member's snapshots, transaction logs and epoch files to `directory`. If `damage` is true, randomly
   * chosen snapshots and logs are corrupted. Returns whether any file was corrupted.
   */
  writeTo(directory: string, compression: Compression, damage: boolean): boolean {
    let isDamaged = false;
    const shouldDamage = () => {
      const should = damage && this.#randomInt(4) === 0;
      isDamaged ||= should;
      return should;
    };
    const write = (name: string, bytes: Buffer | string, writtenMs?: number) =>
      writeDataFile(`${directory}/version-2/${name}`, bytes, writtenMs);
    for (const [zxid, { bytes, writtenMs }] of this.snapshots) {
      const stored = compressSnapshot(bytes, compression);
      const length = shouldDamage()
        ? this.#randomInt(Math.min(stored.length, bytes.length - 70))
        : stored.length;
      write(`snapshot.${zxid.toString(16)}${compression}`, stored.subarray(0, length), writtenMs);
    }
    for (const log of this.#logs) {
      const bytes = shouldDamage() ? this.#corruptLog(log) : encodeLog(log, 64);
      write(`log.${log[0]?.zxid.toString(16)}`, bytes);
    }
    for (const name of ['acceptedEpoch', 'currentEpoch']) write(name, String(this.#epoch));
    return isDamaged;
  }

  /**
   * Returns the bytes of a transaction log with one random defect: a truncated record, a zeroed record in the middle,
   * or a flipped bit.
   */
  #corruptLog(log: readonly Txn[]): Buffer {
    const index = this.#randomInt(log.length);
    const start = encodeLog(log.slice(0, index)).length;
    const length = encodeRecord(log[index] as Txn).length;
    const bytes = encodeLog(log, 64);
    const kind = this.#randomInt(3);
    if (kind === 0) return bytes.subarray(0, start + 12 + this.#randomInt(length - 12));
    if (kind === 1 && index < log.length - 1) return bytes.fill(0, start, start + length);
    const position = start + 12 + this.#randomInt(length - 13);
    return bytes.fill((bytes[position] as number) ^ 0x10, position, position + 1);
  }
}
