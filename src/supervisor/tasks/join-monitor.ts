import { watch } from 'node:fs';
import { getQuorumLogPath } from '../../config/render/logging.ts';
import type { Finding } from '../../findings/finding.ts';
import type { FindingStore } from '../../findings/store.ts';
import { monotonicMs } from '../../platform/clock.ts';
import { queryLocalSrvr } from '../../quorum/io/local-server.ts';
import { readTimeline } from '../../storage/reach.ts';
import { isInQuorum } from '../../zookeeper/four-letter/responses.ts';
import type { MemberContext } from '../context.ts';
import { addJoinFailures, describeJoinFailures, NO_JOIN_FAILURES } from '../diagnosis/join-failures.ts';
import { RecentElections } from '../diagnosis/repeated-elections.ts';
import { ErrorLog } from '../jvm/error-log.ts';
import { createFirstJoinCheck } from './first-join.ts';

export const JOIN_CHECK_INTERVAL_MS = 3_000;
/** A finding is logged whenever its text changes, so a rising count is updated only this often. */
const UPDATE_INTERVAL_MS = 15_000;

/** Reports why the server cannot join its peers, for as long as it is without a quorum, and repeated elections. */
export class JoinMonitor {
  readonly #context: MemberContext;
  readonly #findingStore: FindingStore;
  readonly #log: ErrorLog | undefined;
  readonly #checkFirstJoin: () => Promise<void>;
  readonly #elections = new RecentElections();
  #hasNewEntries = false;
  #failures = NO_JOIN_FAILURES;
  #findings: readonly Finding[] = [];
  #updatedAtMs = 0;

  /**
   * Empties quorum.log, so create the monitor before the JVM opens that file.
   * @throws the error of the failed system call
   */
  constructor(context: MemberContext, findingStore: FindingStore) {
    this.#context = context;
    this.#findingStore = findingStore;
    this.#checkFirstJoin = createFirstJoinCheck(context);
    const path = getQuorumLogPath(context.state.member.config.settings);
    if (path === undefined) return;
    this.#log = new ErrorLog(path);
    const noteChange = () => {
      this.#hasNewEntries = true;
    };
    watch(path, { persistent: false, signal: context.signal }, noteChange).on('error', noteChange);
  }

  async check(): Promise<void> {
    await this.#checkFirstJoin();
    const { member, volume, observation } = this.#context.state;
    const epoch = readTimeline(volume.stateData).epochs.at(-1)?.epoch ?? 0;
    // The timeline lags behind until the member has recorded the epoch in which it first served.
    if (observation.hasServed && epoch >= volume.epoch) this.#elections.noteEpoch(epoch, monotonicMs());
    if (this.#hasNewEntries || this.#failures !== NO_JOIN_FAILURES) await this.#updateFailures();
    const findings = [
      ...describeJoinFailures(this.#failures, member.peers),
      ...this.#elections.describe(member.voters.length, monotonicMs()),
    ];
    if (findings.length + this.#findings.length === 0) return;
    if (findings.length === this.#findings.length && monotonicMs() - this.#updatedAtMs < UPDATE_INTERVAL_MS)
      return;
    this.#findingStore.replace(this.#findings, findings);
    this.#findings = findings;
    this.#updatedAtMs = monotonicMs();
  }

  async #updateFailures(): Promise<void> {
    this.#hasNewEntries = false;
    const logText = this.#log?.read().added ?? '';
    const failures = addJoinFailures(this.#failures, logText, monotonicMs());
    const srvr = await queryLocalSrvr(this.#context.state.member.config.settings);
    const hasJoined = srvr.serving && (isInQuorum(srvr.mode) || srvr.mode === 'standalone');
    this.#elections.noteLog(logText, hasJoined, monotonicMs());
    this.#failures = hasJoined ? NO_JOIN_FAILURES : failures;
  }
}
