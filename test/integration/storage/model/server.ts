/**
 * One server and its volume. ZooKeeper is a model, but every decision is made by the supervisor's own code: the startup
 * checks, the preparation of the snapshots, the record in the state file, and the purge.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Finding, hasErrors } from '../../../../src/findings/finding.ts';
import { Purge } from '../../../../src/storage/io/purge.ts';
import { updateTimeline } from '../../../../src/storage/reach.ts';
import { checkTruncatedSnapshots } from '../../../../src/storage/snapshot-findings.ts';
import { addEpochs, type EpochRecord } from '../../../../src/storage/timeline.ts';
import type { MemberContext } from '../../../../src/supervisor/context.ts';
import { writeStartupFiles } from '../../../../src/supervisor/jvm/launch.ts';
import { MemberState } from '../../../../src/supervisor/member-state.ts';
import { type MemberDescription, readVolumeState } from '../../../../src/supervisor/observation.ts';
import { checkFallback, predictFallback } from '../../../../src/supervisor/startup/snapshot-fallback.ts';
import { StateFileWriter } from '../../../../src/supervisor/state-file-writer.ts';
import { ReachRecorder } from '../../../../src/supervisor/tasks/record-reach.ts';
import { handleDiscardedSnapshots } from '../../../../src/supervisor/tasks/track-history.ts';
import { formatZxid, isEpochStart } from '../../../../src/zookeeper/zxid.ts';
import { buildTxns, type Compression, makeTestZxid, type Txn } from '../../../support/data-files.ts';
import { createMember, createObservation } from '../../../unit/supervisor/startup/member.ts';
import { type Damage, Disk } from './disk.ts';

export interface ServerKind {
  readonly mode: 'standalone' | 'member' | 'member with the extension';
  readonly compression: Compression;
}

/** The steps of a sync after a truncation, in their order (Truncation.java). */
export const SYNC_STEPS = [
  'question',
  'log',
  'snapshot',
  'newer snapshots',
  'epoch',
  'older snapshots',
] as const;

/** A leader saves an uncommitted write in a snapshot, and gets no quorum. The next leader discards the write. */
interface DiscardedWrite {
  readonly is: 'discarded write';
  /** False if this server only receives that snapshot. */
  readonly leads: boolean;
  readonly restarts: boolean;
  /** The zxid of the next leader. After a later write, it sends a snapshot without asking for a truncation. */
  readonly nextLeaderAt: 'the last write' | 'the start of its epoch' | 'a later write';
  readonly crashesAfter: (typeof SYNC_STEPS)[number] | undefined;
}

export type Step =
  | { readonly is: 'write' | 'snapshot' | 'SNAP sync' | 'restart' | 'writeback' }
  /** The supervisor looks at the volume, as it does once a second. */
  | { readonly is: 'poll' }
  /** A busy server has already written to the next log when it begins the snapshot. */
  | { readonly is: 'late snapshot' }
  /** An early purge relies on the last verification, however much has happened since. */
  | { readonly is: 'scheduled purge' | 'verification' | 'early purge' }
  | { readonly is: 'election'; readonly leads: boolean }
  /** This server is elected again and again, and nothing is written in between. */
  | { readonly is: 'idle elections' }
  | DiscardedWrite
  | { readonly is: 'kill'; readonly during: 'nothing' | 'a write' | 'a snapshot' }
  | { readonly is: 'power loss'; readonly leaves: 'emptied' | 'cut' }
  /** The server is stopped, and the files at these positions, counted from the newest, are damaged. */
  | { readonly is: 'damaged snapshots'; readonly positions: readonly number[]; readonly damage: Damage }
  | { readonly is: 'removed log'; readonly position: number };

/** Ends a history, because the server cannot start and is right not to. */
export class Refusal extends Error {}

export class ModelServer {
  readonly disk: Disk;
  /** How many purges have deleted a file. */
  purgeCount = 0;
  readonly #kind: ServerKind;
  readonly #member: MemberDescription;
  #run: { context: MemberContext; recorder: ReachRecorder; purge: Purge } | undefined;
  #epoch = 0;
  /** Every write that this server has acknowledged, to a client or to its leader. */
  #acknowledged: Txn[] = [];
  readonly #discarded = new Set<bigint>();
  #openLog: Txn[] = [];
  /** The epochs that the supervisor has yet to add to its timeline. */
  #newEpochs: EpochRecord[] = [];
  #isEpochRecorded = true;
  /** The snapshot at which the supervisor has begun a new record, because a crash had kept it from recording an epoch. */
  #recordStart = 0n;

  static async create(kind: ServerKind, directory: string, clientPort: number): Promise<ModelServer> {
    const member = await createMember({
      ZK_REPLICAS: kind.mode === 'standalone' ? '1' : '3',
      ZK_CLIENT_PORT: `${clientPort}`,
      ZK_DATA_DIR: join(directory, 'data'),
      ZK_DATA_LOG_DIR: join(directory, 'data'),
      ZK_CONF_DIR: join(directory, 'conf'),
      ZK_LOG_DIR: join(directory, 'logs'),
    });
    const extension = kind.mode === 'member with the extension' ? { jar: 'extension.jar' } : undefined;
    const input = { ...member.config.input, extension };
    return new ModelServer(kind, { ...member, config: { ...member.config, input } } as MemberDescription);
  }

  private constructor(kind: ServerKind, member: MemberDescription) {
    this.#kind = kind;
    this.#member = member;
    this.disk = new Disk(join(member.config.settings.dataDir, 'version-2'), kind.compression);
    mkdirSync(this.disk.path, { recursive: true });
  }

  /** Starts a new server, and lets it run until its first write is recorded. */
  async bootstrap(): Promise<void> {
    this.disk.writeSnapshot(0n, []);
    await this.#start();
    for (const is of ['write', 'poll', 'writeback'] as const) await this.apply({ is });
  }

  formatSrvr(): string {
    const mode = this.#isStandalone ? 'standalone' : 'follower';
    return `Zookeeper version: 3.9.6\nZxid: 0x${this.#zxid.toString(16)}\nMode: ${mode}\nNode count: 5\n`;
  }

  /** @throws Refusal, or another error if the supervisor has broken a rule */
  async apply(step: Step): Promise<void> {
    const { disk } = this;
    switch (step.is) {
      case 'write':
        return this.#write();
      case 'snapshot':
        return void this.#writeAndSnapshot();
      case 'late snapshot':
        this.#openLog = [];
        for (let count = 0; count < 2; count += 1) this.#write();
        return void this.#snapshot();
      case 'writeback':
        return disk.flush();
      case 'election':
        return this.#elect(step.leads);
      case 'idle elections':
        for (let count = 0; count < 3 && !this.#isStandalone; count += 1) {
          this.#elect(true);
          await this.#poll();
          disk.writeSnapshot(this.#zxid, [...this.#acknowledged]);
        }
        return;
      case 'discarded write':
        return this.#discardWrite(step);
      case 'SNAP sync':
        return this.#receiveSnapshot();
      case 'poll':
        return this.#poll();
      case 'verification':
        return this.#run?.purge.verify('for later');
      case 'scheduled purge':
        await this.#run?.purge.verify('for now');
        return this.apply({ is: 'early purge' });
      case 'early purge':
        if (await this.#run?.purge.deleteOldFiles()) this.purgeCount += 1;
        return this.#checkDeletions();
      case 'restart':
        await this.#stop();
        break;
      case 'kill':
        if (step.during === 'a write') disk.writeLog(this.#openLog, this.#createTxn());
        if (step.during === 'a snapshot') disk.damage(this.#writeAndSnapshot(), 'cut');
        break;
      case 'power loss':
        for (const file of disk.snapshots) if (!file.isFlushed) disk.damage(file, step.leaves);
        disk.flush();
        break;
      case 'damaged snapshots':
        await this.#stop();
        for (const file of disk.snapshots.filter((_, index) => step.positions.includes(index)))
          disk.damage(file, step.damage);
        break;
      case 'removed log':
        await this.#stop();
        for (const file of disk.logs.slice(step.position, step.position + 1)) disk.damage(file, 'removed');
    }
    await this.#start();
  }

  get #isStandalone(): boolean {
    return this.#kind.mode === 'standalone';
  }

  /** The last transaction, or the start of the epoch if that has none yet. */
  get #zxid(): bigint {
    const [last, start] = [this.#acknowledged.at(-1)?.zxid ?? 0n, makeTestZxid(this.#epoch, 0)];
    return last > start ? last : start;
  }

  #createTxn(): Txn {
    const counter = Number(this.#zxid & 0xffff_ffffn) + 1;
    return buildTxns(this.#epoch, counter, counter)[0] as Txn;
  }

  #write(): void {
    const txn = this.#createTxn();
    this.#acknowledged.push(txn);
    this.#openLog.push(txn);
    this.disk.writeLog([...this.#openLog]);
  }

  #writeAndSnapshot() {
    this.#write();
    this.#openLog = [];
    return this.#snapshot();
  }

  #snapshot() {
    return this.disk.writeSnapshot(this.#acknowledged.at(-1)?.zxid ?? 0n, [...this.#acknowledged]);
  }

  #elect(leads: boolean): void {
    if (this.#isStandalone) return;
    if (leads) this.#snapshot();
    this.#proposeEpoch();
    this.#writeEpoch('currentEpoch');
  }

  #proposeEpoch(): void {
    this.#epoch += 1;
    this.#isEpochRecorded = false;
    const parent = (this.#acknowledged.at(-1)?.zxid ?? 0n).toString(16);
    this.#newEpochs.push({ epoch: this.#epoch, id: '00000000', parent });
    this.#writeEpoch('acceptedEpoch');
  }

  #writeEpoch(name: 'acceptedEpoch' | 'currentEpoch'): void {
    writeFileSync(join(this.disk.path, name), `${this.#epoch}`);
  }

  async #discardWrite({ leads, restarts, nextLeaderAt, crashesAfter }: DiscardedWrite): Promise<void> {
    // Without the extension, a truncation keeps the write.
    const canTruncate = this.#kind.mode === 'member with the extension';
    if (this.#isStandalone || (!canTruncate && nextLeaderAt !== 'a later write')) return;
    if (leads) this.#write();
    else this.#acknowledged.push(this.#createTxn());
    const txn = this.#createTxn();
    this.#discarded.add(txn.zxid);
    if (leads) this.disk.writeLog([...this.#openLog, txn]);
    else if (canTruncate) await this.#run?.recorder.expectSnapshot();
    this.disk.writeSnapshot(txn.zxid, [...this.#acknowledged, txn]).isFlushed = !leads;
    this.#openLog = [];
    if (restarts) {
      await this.#stop();
      await this.#launch();
    }
    this.#proposeEpoch();
    if (nextLeaderAt === 'a later write') this.#acknowledged.push(this.#createTxn());
    await this.#syncAfterDiscarding(txn.zxid - 1n, nextLeaderAt, crashesAfter);
    if (crashesAfter !== undefined) {
      await this.#launch(txn.zxid - 1n);
      const hasNewEpoch = SYNC_STEPS.indexOf(crashesAfter) >= SYNC_STEPS.indexOf('epoch');
      if (!hasNewEpoch) await this.#syncAfterDiscarding(txn.zxid - 1n, nextLeaderAt, undefined);
    }
    this.#checkLoadedData();
    await this.#poll();
  }

  async #syncAfterDiscarding(
    keptZxid: bigint,
    leaderAt: DiscardedWrite['nextLeaderAt'],
    lastStep: DiscardedWrite['crashesAfter'],
  ): Promise<void> {
    const { disk } = this;
    const isTruncating = leaderAt !== 'a later write';
    const leaderZxid = leaderAt === 'the last write' ? keptZxid : this.#zxid;
    const setAside = (afterZxid: bigint) => {
      for (const file of isTruncating ? disk.snapshots : [])
        if (file.zxid > afterZxid && !isEpochStart(file.zxid)) disk.damage(file, 'removed');
    };
    const steps = {
      question: async () => {
        if (isTruncating) await this.#run?.recorder.expectTruncation(keptZxid);
        if (this.#kind.mode === 'member with the extension') await this.#run?.recorder.expectSnapshot();
      },
      log: () => isTruncating && disk.cutLogs(keptZxid),
      snapshot: () =>
        Object.assign(disk.writeSnapshot(leaderZxid, [...this.#acknowledged]), { isFlushed: true }),
      'newer snapshots': () => setAside(leaderZxid),
      epoch: () => this.#writeEpoch('currentEpoch'),
      'older snapshots': () => setAside(keptZxid),
    };
    for (const step of SYNC_STEPS) {
      await steps[step]();
      if (step === lastStep) return;
    }
  }

  /** The member gets writes that it never logs. ZooKeeper flushes this one snapshot itself. */
  async #receiveSnapshot(): Promise<void> {
    if (this.#isStandalone) return;
    if (this.#kind.mode === 'member with the extension') await this.#run?.recorder.expectSnapshot();
    for (let count = 0; count < 2; count += 1) this.#acknowledged.push(this.#createTxn());
    this.#snapshot().isFlushed = true;
    this.#openLog = [];
    this.#elect(false);
  }

  async #poll(): Promise<void> {
    if (this.#run === undefined) return;
    const { context, recorder } = this.#run;
    const records = this.#newEpochs.splice(0);
    if (records.length > 0)
      await context.stateFile.update((current) => updateTimeline(current, (it) => addEpochs(it, records)));
    await handleDiscardedSnapshots(context);
    this.#checkDeletions();
    await recorder.poll();
    // The start of an epoch is not recorded until the epoch has a write.
    this.#isEpochRecorded = !isEpochStart(this.#zxid);
  }

  async #stop(): Promise<void> {
    if (this.#run === undefined) return;
    const { context, recorder } = this.#run;
    await context.stateFile.recordExit({ isClean: true, reach: await recorder.measureAfterExit() });
    this.#isEpochRecorded = true;
  }

  async #start(): Promise<void> {
    await this.#launch();
    this.#checkLoadedData();
    this.#openLog = [];
    if (this.#isStandalone) this.#snapshot();
    else this.#elect(false);
  }

  /** In the middle of a sync, the server has to have only the writes up to `lastZxid`. */
  async #launch(lastZxid = this.#zxid): Promise<void> {
    const base = this.disk.load()?.snapshot.zxid;
    const isComplete =
      base !== undefined && this.#listMissing().length === 0 && this.#listDiscarded().length === 0;
    const refusal = (await this.#runSupervisor()) ?? (await this.#askAboutFallback());
    if (refusal !== undefined) {
      // As documented, a truncated log from before the record began counts as a gap.
      const isDocumented = (base ?? 0n) < this.#recordStart && /torn-log|truncated or corrupt/.test(refusal);
      if (isComplete && !isDocumented) throw new Error(`a complete volume was refused: ${refusal}`);
      throw new Refusal(refusal);
    }
    if (base === undefined) throw new Refusal('ZooKeeper finds no valid snapshot');
    const missing = this.#listMissing().filter((zxid) => zxid <= lastZxid);
    if (missing.length > 0) throw new Error(`the server has started without ${missing.map(formatZxid)}`);
    if (!this.#isEpochRecorded) this.#recordStart = base;
  }

  #checkLoadedData(): void {
    const wrong = [...this.#listMissing(), ...this.#listDiscarded()];
    if (wrong.length > 0) throw new Error(`the data differs from the leader's in ${wrong.map(formatZxid)}`);
  }

  #listDiscarded(): bigint[] {
    return (this.disk.load()?.txns ?? []).map(({ zxid }) => zxid).filter((zxid) => this.#discarded.has(zxid));
  }

  /** Runs the supervisor up to the launch of the JVM. Returns the reason if it refuses. */
  async #runSupervisor(): Promise<string | undefined> {
    const member = this.#member;
    const { settings, distribution } = member.config;
    const state = new MemberState(createObservation(member, readVolumeState(member)));
    const { contents } = state.volume;
    if (contents.gap !== undefined) return contents.gap.kind;
    const findings: Finding[] = [...checkTruncatedSnapshots(contents, distribution.version)];
    const fallbackFinding = await predictFallback(state.observation);
    if (fallbackFinding !== undefined) findings.push(fallbackFinding);
    const scope = { log: { write() {} }, signal: new AbortController().signal };
    const stateFile = new StateFileWriter(state, settings as never, scope as never);
    const context = { ...scope, state, stateFile, lockedVolume: settings } as unknown as MemberContext;
    const findingStore = { report: (reported: Finding[]) => findings.push(...reported) };
    if (!hasErrors(findings)) await writeStartupFiles(context, findingStore as never, {} as never);
    if (hasErrors(findings)) return findings[0]?.problem;
    this.#checkDeletions();
    if (!readFileSync(join(settings.confDir, 'zoo.cfg'), 'utf8').includes('\nautopurge.purgeInterval=0\n'))
      throw new Error("ZooKeeper's own purge is on");
    const purge = new Purge(context.lockedVolume, settings.snapRetainCount, distribution.version);
    this.#run = { context, recorder: new ReachRecorder(context), purge };
    return undefined;
  }

  /** The extension asks if ZooKeeper has not loaded the newest snapshot (TrackedDatabase.java). */
  async #askAboutFallback(): Promise<string | undefined> {
    const loaded = this.disk.load()?.snapshot;
    const newest = this.disk.snapshots.find((file) => file.looksComplete || file.name.includes('.corrupt'));
    if (this.#kind.mode !== 'member with the extension' || !loaded || loaded === newest) return undefined;
    const member = this.#member;
    return (await checkFallback({ member, volume: readVolumeState(member) }, loaded.zxid))?.problem;
  }

  #listMissing(): bigint[] {
    const loaded = new Set(this.disk.load()?.txns.map(({ zxid }) => zxid));
    return this.#acknowledged.map(({ zxid }) => zxid).filter((zxid) => !loaded.has(zxid));
  }

  /** A file is deleted only if a snapshot replaces it that is intact, flushed, and not the next to be overwritten. */
  #checkDeletions(): void {
    for (const { name, zxid, txns } of this.disk.refresh()) {
      const older = this.disk.snapshots.filter(({ looksComplete }) => looksComplete).slice(1);
      if (
        !older.some(
          (file) => file.zxid > zxid && file.isFlushed && file.txns && !this.#discarded.has(file.zxid),
        )
      )
        throw new Error(`${name} was deleted, but no newer snapshot is intact, flushed and final`);
      const lastZxid = txns?.at(-1)?.zxid ?? 0n;
      if (name.startsWith('log.') && older.some((file) => file.zxid < lastZxid))
        throw new Error(`${name} was deleted, but a remaining snapshot needs it`);
    }
  }
}
