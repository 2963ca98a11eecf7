import { chooseInitLimit } from '../../config/init-limit.ts';
import type { Finding } from '../../findings/finding.ts';
import type { FindingStore } from '../../findings/store.ts';
import { sampleJvm } from '../../health/io/sample-jvm.ts';
import { type SyncActivity, SyncProgress } from '../../health/sync-progress.ts';
import { monotonicMs } from '../../platform/clock.ts';
import { sleepUnlessAborted } from '../../platform/poll.ts';
import { queryLocalSrvr } from '../../quorum/io/local-server.ts';
import { listSnapshotSizes, refreshSnapshotBytes } from '../../storage/io/snapshot-sizes.ts';
import { isWritable } from '../../zookeeper/four-letter/responses.ts';
import type { MemberContext } from '../context.ts';

const SAMPLE_INTERVAL_MS = 1_000;

/**
 * Tracks the progress of a server that is loading its data or syncing it from the leader. It warns if initLimit allows
 * too little time for the sync. The monitor is idle while the server serves clients.
 */
export class SyncMonitor {
  readonly #memberContext: MemberContext;
  readonly #pid: number;
  readonly #findingStore: FindingStore;
  readonly #progress: SyncProgress;
  #initLimitFindings: readonly Finding[] = [];
  #isWatching = false;

  constructor(member: MemberContext, pid: number, findingStore: FindingStore) {
    const { input, settings } = member.state.member.config;
    this.#memberContext = member;
    this.#pid = pid;
    this.#findingStore = findingStore;
    this.#progress = new SyncProgress({
      initLimitTicks: chooseInitLimit(refreshSnapshotBytes(input)),
      tickTimeMs: settings.tickTimeMs,
      snapshots: listSnapshotSizes(settings.dataDir),
    });
  }

  get activity(): SyncActivity | undefined {
    return this.#progress.activity;
  }

  /**
   * Measures the progress of the JVM once per second until the server serves clients. Does nothing if an earlier call
   * is still measuring.
   */
  async watch(): Promise<void> {
    if (this.#isWatching) return;
    this.#isWatching = true;
    const { signal } = this.#memberContext;
    try {
      do await sleepUnlessAborted(SAMPLE_INTERVAL_MS, signal);
      while (!signal.aborted && (await this.#measureProgress()) !== 'serving');
    } finally {
      this.#progress.reset();
      this.#isWatching = false;
    }
  }

  async #measureProgress(): Promise<'serving' | 'not serving'> {
    const { self, peers, config } = this.#memberContext.state.member;
    const sample = sampleJvm(this.#pid, {
      localPort: self.serverPort,
      peerPorts: peers.map(({ serverPort }) => serverPort),
    });
    const nowMs = monotonicMs();
    // Do not send `srvr` while the JVM is only reading a data file, because ZooKeeper accepts no connections while it
    // loads its data at startup. In all other cases, only the `srvr` response can tell a sync from normal operation.
    if (sample.socket !== undefined || sample.file === undefined) {
      const srvr = await queryLocalSrvr(config.settings);
      if (isWritable(srvr)) return 'serving';
      const isWithoutQuorum = srvr.serving || srvr.cause === 'no-quorum';
      if (sample.socket !== undefined && !isWithoutQuorum) return 'not serving';
    }
    this.#progress.update(sample, nowMs);
    const findings = this.#progress.checkInitLimit();
    // The warning about initLimit is kept after the sync has ended, because the next sync will be just as slow.
    if (findings.length > 0) {
      this.#findingStore.replace(this.#initLimitFindings, findings);
      this.#initLimitFindings = findings;
    }
    return 'not serving';
  }
}
