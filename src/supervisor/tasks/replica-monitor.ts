import type { Settings } from '../../config/settings/table.ts';
import type { MemberSummary } from '../../health/ensemble/member-summary.ts';
import type { DataVerdict } from '../../health/replicas/compare.ts';
import { isSound, mayTurnClientsAway } from '../../health/replicas/readiness.ts';
import {
  mayBeReplaced,
  readReplica,
  type TrackedReplica,
  trackReplica,
} from '../../health/replicas/sample.ts';
import { monotonicMs } from '../../platform/clock.ts';
import { queryLocalServer } from '../../quorum/io/local-server.ts';
import type { ReplicaSample } from '../../quorum/replica-sample.ts';
import type { DataMark } from '../../storage/data-mark.ts';
import { isDataMarkDeleted, readDataMark, saveDataMark } from '../../storage/io/data-mark.ts';
import type { RequestResult } from '../../util/request-result.ts';
import type { MemberContext } from '../context.ts';
import type { MemberState } from '../member-state.ts';

/** A comparison slows writes for about 0.4 s on busy cores. At this interval, that affects under 1% of the writes. */
const INTERVAL_MS = 60_000;
/** A member with wrong data compares more often, so that it is soon ready again if the others fail. */
const MARKED_INTERVAL_MS = 10_000;
/** `mntr` is expensive with thousands of top-level znodes, and on 3.4 with a large tree. It is then sent less often. */
const SLOW_MNTR = { thresholdMs: 250, intervalMs: 300_000 } as const;

/**
 * Samples the local server's data for /status, and compares it with the other members' for the metrics and the log. It
 * marks data that is confirmed to differ from the majority's.
 */
export class ReplicaMonitor {
  #state: MemberState | undefined;
  #tracked: TrackedReplica | undefined;
  #verdict: DataVerdict | undefined;
  #isDifferenceLogged = false;
  #slowMntrCount = 0;
  #mark: DataMark | undefined;
  #isMarkSaved = true;
  #hasAlternative = false;
  #refusesClients = false;
  /** Where the data came from, if a snapshot sync may have brought it. The next comparison shows who leads. */
  #source: 'unknown-leader' | 'marked-leader' | undefined;

  get mark(): DataMark | undefined {
    return this.#mark;
  }

  /** True if the readiness probe must fail because the data is marked. */
  get turnsClientsAway(): boolean {
    return this.#mark !== undefined && this.#hasAlternative;
  }

  /** The result of the latest comparison. */
  get verdict(): DataVerdict | undefined {
    return this.#verdict;
  }

  /** All members compare at the same time of day, so that each can answer its peers from one cached sample. */
  getDelayMs(): number {
    if (this.#mark !== undefined) return MARKED_INTERVAL_MS;
    // One slow response may be due to a pause of the JVM.
    const intervalMs = this.#slowMntrCount > 1 ? SLOW_MNTR.intervalMs : INTERVAL_MS;
    return intervalMs - (Date.now() % intervalMs);
  }

  async sample(settings: Settings, pendingMntr: Promise<RequestResult>): Promise<ReplicaSample | undefined> {
    const reading = await readReplica(
      (command) => queryLocalServer(settings, command),
      pendingMntr,
      monotonicMs,
    );
    if (reading === undefined) return undefined;
    this.#slowMntrCount = (await pendingMntr).tookMs > SLOW_MNTR.thresholdMs ? this.#slowMntrCount + 1 : 0;
    const previous = this.#tracked;
    this.#tracked = trackReplica(previous, reading);
    if (this.#wasReplaced(previous, this.#tracked)) {
      if (this.#state) this.#state.hasAcceptedSnapshot = false;
      this.#source = 'unknown-leader';
      // A mark on data that has been replaced would condemn every member with the new data.
      if (this.#mark !== undefined) this.#setMark(undefined);
      this.#refuseClients(false);
    }
    return this.#tracked.sample;
  }

  /** Reads the mark from the volume, before the server serves. A mark without data is left over from deleted data. */
  async loadMark({ state }: MemberContext): Promise<void> {
    this.#state = state;
    const { dataDir, readiness } = state.member.config.settings;
    if (state.volume.data === 'empty') this.#source = 'unknown-leader';
    const mark = await readDataMark(dataDir);
    if (mark !== undefined && state.volume.data === 'empty') return saveDataMark(dataDir, undefined);
    this.#mark = mark;
    this.#hasAlternative = readiness === 'serving';
    // The first comparison follows as soon as the server serves.
    this.#refuseClients(mark !== undefined && state.member.peers.length > 0);
  }

  /** An operator can accept the data by deleting the file. */
  async dropDeletedMark(dataDir: string): Promise<void> {
    if (this.#mark && this.#isMarkSaved && (await isDataMarkDeleted(dataDir))) {
      this.#mark = undefined;
      this.#refuseClients(false);
    }
  }

  async compare(member: MemberContext): Promise<void> {
    const { settings, ensemble } = member.state.member.config;
    const { compareWithPeers } = await import('./compare-replicas.ts');
    await this.dropDeletedMark(settings.dataDir);
    const members = await compareWithPeers(member);
    const self = members.find(({ id }) => id === ensemble.myid);
    const verdict = self?.data;
    this.#verdict = verdict;
    const leader = members.find(({ mode }) => mode === 'leader');
    if (this.#source === 'unknown-leader' && leader !== undefined)
      this.#source = leader.dataMark && 'marked-leader';
    if (verdict?.result === 'same') this.#source = undefined;
    const others = members.filter((other) => other !== self);
    this.#hasAlternative = mayTurnClientsAway(others, settings.readiness);
    if (verdict?.result === 'same') this.#isDifferenceLogged = false;
    if (verdict?.result === 'different' && !this.#isDifferenceLogged) {
      this.#isDifferenceLogged = true;
      member.log.write(
        'warn',
        `this member's data differs from ${verdict.isOdd ? "the majority's" : "another member's"} (${verdict.detail}); run \`zk-entrypoint status\` to see what to do`,
      );
    }
    if (self !== undefined) this.#updateMark(member, self);
    this.#refuseClients(this.#mark !== undefined && others.some(isSound));
    await this.#saveMark(member);
  }

  /** A failing readiness probe keeps neither connected clients away, nor those that know the member's address. */
  #refuseClients(refuses: boolean): void {
    if (refuses || this.#refusesClients)
      this.#state?.jvm?.request?.(refuses ? 'refuse-clients' : 'admit-clients');
    this.#refusesClients = refuses;
  }

  /** The counters also show a server's own snapshots. Only the extension tells for certain whether the leader sent one. */
  #wasReplaced(previous: TrackedReplica | undefined, current: TrackedReplica): boolean {
    const { member, hasExtensionFailed } = this.#state?.observation ?? {};
    if (member?.config.input.extension?.jar !== undefined && !hasExtensionFailed)
      return this.#state?.hasAcceptedSnapshot === true && mayBeReplaced(previous, current);
    // Each new leader writes a snapshot (ZooKeeperServer.loadData).
    return mayBeReplaced(previous, current, Number(current.reading.isLeader));
  }

  #setMark(mark: DataMark | undefined): void {
    this.#mark = mark;
    this.#isMarkSaved = false;
  }

  #updateMark({ state, log }: MemberContext, { data, zxid, dataMark }: MemberSummary): void {
    // Without `dataMark`, the comparison has not seen the mark, so its result cannot refute it.
    if (this.#mark !== undefined && dataMark !== undefined && data?.result === 'same') {
      log.write('info', "this member's data matches the majority's again");
      this.#setMark(undefined);
    } else if (!this.#mark && !dataMark && data?.result === 'different' && zxid !== undefined) {
      // Matching a marked member is not enough, because its mark may be outdated. The data must have come from there.
      const isOdd = data.isOdd && (!data.isCopy || this.#source === 'marked-leader');
      // A discarded write shows which member is wrong, even if no majority agrees.
      if (isOdd || state.hasDiscardedWrite) this.#setMark({ zxid, basis: data.basis, detail: data.detail });
    }
  }

  async #saveMark({ state, signal }: MemberContext): Promise<void> {
    // The volume lock may already be released if the supervisor is exiting.
    if (this.#isMarkSaved || signal.aborted) return;
    const mark = this.#mark;
    await saveDataMark(state.member.config.settings.dataDir, mark);
    this.#isMarkSaved = this.#mark === mark;
  }
}
