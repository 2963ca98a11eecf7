import { hasSoundPeer } from '../../health/replicas/readiness.ts';
import { StallDetector } from '../../health/stall-detector.ts';
import { monotonicMs } from '../../platform/clock.ts';
import { queryLocalServer, queryLocalSrvr } from '../../quorum/io/local-server.ts';
import { queryEnsembleMembers } from '../../quorum/io/query-peers.ts';
import { describeStalledVolumes, isLogStalled, type StallReport } from '../../quorum/stall-report.ts';
import { readLogVersion, VolumeProbe } from '../../storage/io/volume-probe.ts';
import { createVolumeReader } from '../../storage/io/volume-queue.ts';
import { hasFeature } from '../../zookeeper/features.ts';
import { parseMntr } from '../../zookeeper/four-letter/mntr.ts';
import type { MemberContext } from '../context.ts';
import { StepDown } from './step-down.ts';

const PEER_TIMEOUT_MS = 1_000;
/** The response to `mntr` grows with the number of top-level znodes. A large one is requested less often. */
const LARGE_MNTR = { length: 100_000, intervalMs: 30_000 } as const;

/** Watches whether the volumes complete writes and the server commits them, and makes a stalled leader give way. */
export class StallMonitor {
  readonly #context: MemberContext;
  readonly #detector: StallDetector;
  readonly #probes: readonly VolumeProbe[];
  readonly #readLogVersion: () => Promise<string | undefined>;
  readonly #stepDown: StepDown;
  #nextMntrMs = 0;

  constructor(context: MemberContext) {
    const { dataDir, dataLogDir } = context.lockedVolume;
    this.#context = context;
    this.#stepDown = new StepDown(context);
    this.#detector = new StallDetector({ dataDir, dataLogDir });
    this.#probes = [...new Set([dataDir, dataLogDir])].map((directory) => new VolumeProbe(directory));
    this.#readLogVersion = createVolumeReader(() => readLogVersion(dataLogDir));
    context.signal.addEventListener('abort', () => {
      for (const probe of this.#probes) void probe.close();
    });
  }

  async check(): Promise<void> {
    const { state, signal } = this.#context;
    const { settings } = state.member.config;
    const detector = this.#detector;
    const pendingChecks = new Map(this.#probes.map((probe) => [probe.directory, probe.check()]));
    const [logVersion, srvr] = await Promise.all([this.#readLogVersion(), queryLocalSrvr(settings)]);
    detector.observe({ pendingChecks, logVersion, srvr });
    if (detector.needsMntr) await this.#sampleMntr();
    if (signal.aborted) return;
    const { report } = detector;
    this.#logChanges(state.stall, report);
    state.stall = report;
    const { member } = state;
    const peers = isLogStalled(report)
      ? await queryEnsembleMembers(member, member.peers, settings, PEER_TIMEOUT_MS)
      : [];
    state.hasSoundPeer = hasSoundPeer(peers);
    if (detector.isBypassedLeader)
      this.#stepDown.requestIfSafe(
        peers,
        'the writes that it cannot log would fill its heap; the other voters elect a new leader, and this member rejoins when its volume recovers',
      );
  }

  async #sampleMntr(): Promise<void> {
    const { settings, distribution } = this.#context.state.member.config;
    // The counters came with ZooKeeper 3.6, like the digests.
    if (!hasFeature(distribution.version, 'digestsInFiles') || monotonicMs() < this.#nextMntrMs) return;
    const result = await queryLocalServer(settings, 'mntr');
    if (result.kind !== 'answer') return;
    const mntr = parseMntr(result.text);
    if (mntr.size > 0) this.#detector.observeMntr(mntr);
    const isLarge = result.shortened === true || result.text.length > LARGE_MNTR.length;
    if (isLarge && !this.#detector.needsMntr) this.#nextMntrMs = monotonicMs() + LARGE_MNTR.intervalMs;
  }

  #logChanges(previous: StallReport | undefined, current: StallReport | undefined): void {
    const { log } = this.#context;
    const [oldProblem, problem] = [previous, current].map(describeStalledVolumes);
    if (problem !== undefined && oldProblem === undefined)
      log.write('warn', `${problem}; this member does not count toward the quorum until it recovers`);
    if (problem === undefined && oldProblem !== undefined)
      log.write('info', 'the volume completes writes again');
    if (current?.commitSeconds !== undefined && previous?.commitSeconds === undefined)
      log.write(
        'warn',
        `writes are pending, and none has committed for ${current.commitSeconds} s; run \`zk-entrypoint status\` to see which voters are missing`,
      );
  }
}
