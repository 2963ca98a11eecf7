import type { Settings } from '../../config/settings/table.ts';
import type { DataVerdict } from '../../health/replicas/compare.ts';
import { readReplica, type TrackedReplica, trackReplica } from '../../health/replicas/sample.ts';
import { monotonicMs } from '../../platform/clock.ts';
import { queryLocalServer } from '../../quorum/io/local-server.ts';
import type { ReplicaSample } from '../../quorum/replica-sample.ts';
import type { RequestResult } from '../../util/request-result.ts';
import type { MemberContext } from '../context.ts';

/** A comparison slows writes for about 0.4 s on busy cores. At this interval, that affects under 1% of the writes. */
const INTERVAL_MS = 60_000;
/** `mntr` is expensive with thousands of top-level znodes, and on 3.4 with a large tree. It is then sent less often. */
const SLOW_MNTR = { thresholdMs: 250, intervalMs: 300_000 } as const;

/** Samples the local server's data for /status, and compares it with the other members' for the metrics and the log. */
export class ReplicaMonitor {
  #tracked: TrackedReplica | undefined;
  #verdict: DataVerdict | undefined;
  #isDifferenceLogged = false;
  #slowMntrCount = 0;

  /** The result of the latest comparison. */
  get verdict(): DataVerdict | undefined {
    return this.#verdict;
  }

  /** All members compare at the same time of day, so that each can answer its peers from one cached sample. */
  getDelayMs(): number {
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
    this.#tracked = trackReplica(this.#tracked, reading);
    return this.#tracked.sample;
  }

  async compare(member: MemberContext): Promise<void> {
    const { compareWithPeers } = await import('./compare-replicas.ts');
    const verdict = await compareWithPeers(member);
    this.#verdict = verdict;
    if (verdict?.result === 'same') this.#isDifferenceLogged = false;
    if (verdict?.result !== 'different' || this.#isDifferenceLogged) return;
    this.#isDifferenceLogged = true;
    member.log.write(
      'warn',
      `this member's data differs from ${verdict.isOdd ? "the majority's" : "another member's"} (${verdict.detail}); run \`zk-entrypoint status\` to see what to do`,
    );
  }
}
