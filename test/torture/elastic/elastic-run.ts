import { setTimeout as sleep } from 'node:timers/promises';
import { fetchVerboseStatus } from '../../../src/quorum/io/supervisor-client.ts';
import { poll } from '../../support/poll.ts';
import type { Violation } from '../checker/violation.ts';
import { getFault } from '../faults/all.ts';
import { createSeededRandom, pickRandom, type RandomGenerator } from '../plan/random.ts';
import { countSyncs, type SyncCounts } from '../report/syncs.ts';
import { TestCluster, waitUntil } from '../runner/cluster.ts';
import type { ClusterMember, RunEnvironment } from '../runner/cluster-member.ts';
import { verifyMembers } from '../runner/verify-members.ts';
import { verifyNoDifferenceReported } from '../runner/verify-status.ts';
import type { WriteHistory } from '../workload/history.ts';
import { WORKLOAD_ROOT_PATH, type Workload } from '../workload/workload.ts';
import { watchLeaders } from './watch-leaders.ts';

/** The run scales the ensemble to each of these sizes in turn, and then repeats the sequence. */
const ENSEMBLE_SIZE_SEQUENCE = [3, 5, 3, 1, 3];
const START_DELAYS_MS = [0, 0, 3_000, 15_000];
const FAULTS_PER_RESIZE = 3;
/** The faults that are injected while members join or leave. */
const FAULT_KINDS = [
  'jvm KILL',
  'jvm TERM',
  'supervisor KILL',
  'supervisor TERM',
  'member KILL',
  'all members KILL',
  'network cut',
  'network cut inwards',
  'network cut outwards',
  'volume full',
];
const MEMBERSHIP_AGREEMENT_TIMEOUT_MS = 150_000;
const RESIZES_PER_WRITE_CHECK = 3;
/**
 * The network partition lasts long enough for a joining member to elect itself leader, if a bug allowed that.
 */
const PARTITION_DURATION_MS = 12_000;

interface ElasticRunOptions {
  readonly cluster: TestCluster;
  readonly workload: Workload;
  readonly history: WriteHistory;
  readonly faults: number;
  readonly seed: number;
  /** The time that the members may take to agree on the membership. */
  readonly convergeTimeoutMs?: number;
  /** The kinds of fault that this machine cannot inject, each with the reason. */
  readonly unsupported: ReadonlyMap<string, string>;
  print(line: string): void;
}

/**
 * The result of a torture run that scales the ensemble: the numbers of faults, resizes and acknowledged
 * writes, and the violations.
 */
interface ElasticRunResult {
  readonly faults: number;
  readonly changes: number;
  readonly acknowledged: number;
  readonly syncs: SyncCounts;
  readonly violations: readonly Violation[];
}

/** Creates a cluster with dynamic membership, in which no pod runs yet. */
export function createElasticCluster(
  environment: Omit<RunEnvironment, 'onExit'>,
  extraEnv: TestCluster['extraEnv'],
): TestCluster {
  return new TestCluster(environment, {
    initialPodCount: 0,
    extraEnv: { ...extraEnv, ZK_MEMBERSHIP: 'dynamic', ZK_STOP_WAIT: '2s' },
  });
}

/** Scales an ensemble up and down while clients write, and injects faults during every change. */
export class ElasticRun {
  readonly #options: ElasticRunOptions;
  readonly #violations: Violation[];
  readonly #random: RandomGenerator;
  readonly #convergeTimeoutMs: number;
  #faultCount = 0;
  #resizeCount = 0;

  constructor(options: ElasticRunOptions) {
    this.#options = options;
    this.#violations = options.cluster.violations;
    this.#random = createSeededRandom(options.seed);
    this.#convergeTimeoutMs = options.convergeTimeoutMs ?? MEMBERSHIP_AGREEMENT_TIMEOUT_MS;
  }

  async execute(): Promise<ElasticRunResult> {
    const { cluster, history } = this.#options;
    const abortController = new AbortController();
    const twoLeaderViolations = watchLeaders(cluster, abortController.signal);
    await this.#runResizes();
    abortController.abort();
    this.#violations.push(...(await twoLeaderViolations));
    await cluster.shutDown();
    const { acknowledgedCount } = history;
    return {
      faults: this.#faultCount,
      changes: this.#resizeCount,
      acknowledged: acknowledgedCount,
      syncs: countSyncs(cluster.members),
      violations: this.#violations,
    };
  }

  async #runResizes(): Promise<void> {
    const { cluster, history, workload, faults } = this.#options;
    const [firstMember] = cluster.members as [ClusterMember];
    // The first member bootstraps the ensemble, so its server list contains only itself.
    const { extraEnv } = firstMember;
    firstMember.extraEnv = { ...extraEnv, ZK_ENSEMBLE: firstMember.formatServerList(1) };
    firstMember.scaleUp();
    await this.#waitForVoters(1);
    // Use the full server list for later startups. If the first member ever loses its volume, it must contact
    // its peers and not bootstrap a new ensemble.
    firstMember.extraEnv = extraEnv;
    if (this.#violations.length > 0) return;
    await workload.startPhase();
    await cluster.expectProgress(history);
    await this.#testJoinDuringPartition();
    for (let step = 0; this.#faultCount < faults && this.#violations.length === 0; step += 1) {
      await this.#resize(ENSEMBLE_SIZE_SEQUENCE[step % ENSEMBLE_SIZE_SEQUENCE.length] as number);
      if (this.#resizeCount % RESIZES_PER_WRITE_CHECK === 0) await this.#verifyWrites({ isLast: false });
    }
    await this.#verifyWrites({ isLast: true });
  }

  /**
   * Checks that joining members never elect a leader among themselves. The only voter is partitioned while
   * two members join. The scenario runs twice. First the two members are empty, and so cannot vote anyway.
   * Then they are removed and join again with their old data.
   */
  async #testJoinDuringPartition(): Promise<void> {
    const { cluster, unsupported, print } = this.#options;
    if (unsupported.has('network cut'))
      return print('SKIPPED on this machine: joining during a partition needs network namespaces');
    await this.#joinWhilePartitioned();
    await this.#waitForVoters(3);
    if (this.#violations.length > 0) return;
    const [, ...otherMembers] = cluster.membersWithPods;
    await this.#shrink(1, new AbortController().signal);
    for (const member of otherMembers) await member.scaleDown();
    await this.#joinWhilePartitioned();
    if (this.#violations.length === 0) print('joining during a partition: no new member became the leader');
    await this.#waitForVoters(3);
  }

  async #joinWhilePartitioned(): Promise<void> {
    const { cluster } = this.#options;
    const [voter, ...joiningMembers] = cluster.members.slice(0, 3) as [
      ClusterMember,
      ClusterMember,
      ClusterMember,
    ];
    for (const member of joiningMembers) member.scaleUp();
    await waitUntil(
      () => joiningMembers.every((member) => member.jvmPid() !== undefined),
      this.#convergeTimeoutMs,
    );
    cluster.environment.network.disrupt(voter.id, 'both');
    const deadlineMs = Date.now() + PARTITION_DURATION_MS;
    while (Date.now() < deadlineMs && this.#violations.length === 0) {
      for (const member of joiningMembers) {
        const srvrResponse = await member.querySrvr();
        if (srvrResponse.serving && srvrResponse.mode === 'leader')
          this.#violations.push({
            guarantee: 'two leaders',
            text: `${member.name} became the leader while zk-0 was partitioned`,
          });
      }
      await sleep(200);
    }
    cluster.environment.network.heal(voter.id);
  }

  async #resize(size: number): Promise<void> {
    const { cluster, print, history } = this.#options;
    const previousSize = cluster.membersWithPods.length;
    const acknowledgedCountBefore = history.acknowledgedCount;
    const startedMs = Date.now();
    const abortController = new AbortController();
    // Pods start in any order, and some much later than others.
    const starts = cluster.members.slice(previousSize, size).map(async (member) => {
      await sleep(pickRandom(this.#random, START_DELAYS_MS));
      member.scaleUp();
    });
    const scaleDownInProgress = size < previousSize ? this.#shrink(size, abortController.signal) : undefined;
    const injectedFaultNames: string[] = [];
    for (let count = 0; count < FAULTS_PER_RESIZE; count += 1) {
      await sleep(this.#random() * 1_500);
      injectedFaultNames.push(await this.#injectRandomFault());
    }
    await Promise.all(starts);
    await Promise.race([scaleDownInProgress, sleep(this.#convergeTimeoutMs)]);
    abortController.abort();
    await this.#waitForVoters(size);
    await cluster.expectProgress(history);
    if (this.#violations.length === 0) this.#violations.push(...(await verifyNoDifferenceReported(cluster)));
    this.#resizeCount += 1;
    const elapsedSecondsText = ((Date.now() - startedMs) / 1_000).toFixed(1);
    print(
      `${String(this.#faultCount).padStart(4)} ${previousSize} to ${size} in ${elapsedSecondsText} s, ${history.acknowledgedCount - acknowledgedCountBefore} writes: ${injectedFaultNames.join(', ')}`,
    );
  }

  /**
   * Scales down as an administrator would. It retries the `scale` command on random members until the command
   * succeeds, and then deletes the surplus pods.
   */
  async #shrink(size: number, signal: AbortSignal): Promise<void> {
    const { cluster } = this.#options;
    const surplusMembers = cluster.membersWithPods.filter(({ id }) => id > size);
    // In 30% of cases, delete one surplus pod too early, while its member is still in the ensemble's
    // configuration.
    const lastSurplusMember = surplusMembers.at(-1);
    if (lastSurplusMember !== undefined && this.#random() < 0.3) await lastSurplusMember.scaleDown();
    while (!signal.aborted) {
      const member = pickRandom(this.#random, cluster.membersWithPods);
      const { exitCode } = await member.run(['scale', String(size), '--timeout', '20s']);
      if (exitCode === 0) break;
      await sleep(500);
    }
    await Promise.all(surplusMembers.map((member) => member.scaleDown()));
  }

  async #injectRandomFault(): Promise<string> {
    const { cluster, unsupported } = this.#options;
    const kind = pickRandom(
      this.#random,
      FAULT_KINDS.filter((name) => !unsupported.has(name)),
    );
    const fault = getFault(kind);
    const shouldTargetLeader = this.#random() < 0.5;
    const target = shouldTargetLeader
      ? await cluster.leader()
      : pickRandom(this.#random, cluster.membersWithPods);
    const affectedMembers = fault.scope === 'all' ? cluster.membersWithPods : [target];
    const undoFault = await fault.inject(cluster, affectedMembers);
    await sleep(Math.min(3_500, pickRandom(this.#random, fault.durationsMs)));
    await undoFault();
    this.#faultCount += 1;
    return `${kind} ${affectedMembers.map(({ name }) => name).join(' ')}`;
  }

  /**
   * Waits until all running members are ready and report the same committed configuration. Its voters must be
   * exactly the server ids 1 to `size`.
   */
  async #waitForVoters(size: number): Promise<void> {
    const { cluster } = this.#options;
    const expectedVoterIds = Array.from({ length: size }, (_, index) => index + 1).join();
    let reportedVoters: string[] = [];
    const haveConverged = async () => {
      reportedVoters = await Promise.all(cluster.membersWithPods.map(queryVoters));
      const configVersions = new Set(reportedVoters.map((voters) => voters.split(' ')[0]));
      return (
        configVersions.size === 1 && reportedVoters.every((voters) => voters.endsWith(` ${expectedVoterIds}`))
      );
    };
    if (
      await poll(haveConverged, {
        timeoutMs: this.#convergeTimeoutMs,
        intervalMs: 200,
        otherwise: () => false,
      })
    ) {
      await cluster.waitUntilAllReady(Date.now());
      return;
    }
    const text = cluster.membersWithPods
      .map(({ name }, index) => `${name}: ${reportedVoters[index]}`)
      .join('; ');
    this.#violations.push({
      guarantee: 'not converged',
      text: `expected the voters ${expectedVoterIds}, but found ${text}`,
    });
  }

  /**
   * Checks that every member has the writes made since the previous check. The last check of the run covers
   * all writes.
   */
  async #verifyWrites({ isLast }: { isLast: boolean }): Promise<void> {
    const { cluster, workload, history } = this.#options;
    const { phasePath } = workload;
    const phaseWrites = await workload.finishPhase();
    // If a difference was reported, the trees show whether the report is true.
    if (this.#violations.some(({ guarantee }) => guarantee !== 'difference reported')) return;
    const [roots, writes] = isLast
      ? [[WORKLOAD_ROOT_PATH], history.writes]
      : [[phasePath], phaseWrites.filter(({ kind }) => kind !== 'increment')];
    this.#violations.push(...(await verifyMembers(cluster, { roots, writes })));
    if (!isLast && this.#violations.length === 0) await workload.startPhase();
  }
}

/** Returns the configuration that a member has committed, formatted as "VERSION VOTER_IDS". */
async function queryVoters({ host, healthPort: port }: ClusterMember): Promise<string> {
  const status = await fetchVerboseStatus({ host, port, timeoutMs: 2_000 });
  const committedConfig = status?.member?.committed;
  if (!committedConfig) return 'unknown';
  const voterIds = committedConfig.servers
    .filter((line) => line.includes(':participant'))
    .map((line) => /^server\.(\d+)/.exec(line)?.[1]);
  return `${committedConfig.version} ${voterIds.toSorted().join()}`;
}
