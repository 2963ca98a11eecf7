import type { ClientAddress } from '../../../src/zookeeper/client-types.ts';
import { waitUntilServing } from '../../support/local-ensemble/ensemble.ts';
import { poll } from '../../support/poll.ts';
import { EXIT_REFUSED } from '../checker/check-exits.ts';
import type { Violation } from '../checker/violation.ts';
import type { ContainerExit } from '../kubelet/container-exit.ts';
import { createSeededRandom, type RandomGenerator } from '../plan/random.ts';
import type { WriteHistory } from '../workload/history.ts';
import { ClusterMember, formatServerList, type RunEnvironment } from './cluster-member.ts';
import {
  DirtySnapshotDetector,
  exitedDueToCorruptLog,
  exitedDueToLogGap,
  hasLogGap,
  type WipedVolume,
  type ZooKeeperDefect,
} from './defects.ts';
import { getSecureAddress } from './tls.ts';

/** These timeouts assume an otherwise idle machine with two cores. */
const STARTUP_REFUSAL_TIMEOUT_MS = 15_000;
const READY_TIMEOUT_MS = 60_000;
const WRITE_PROGRESS_TIMEOUT_MS = 30_000;
/**
 * Readiness probes are ignored for this long after a fault is undone. A member may notice a short fault late,
 * so an earlier probe could pass just before the member becomes unready.
 */
const SETTLE_DELAY_MS = 600;

interface TestClusterOptions {
  /** The number of members that get a pod immediately. The other members start scaled down. */
  readonly initialPodCount?: number;
  /** Additional environment variables for all members. */
  readonly extraEnv?: ClusterMember['extraEnv'];
  readonly seed?: number;
  readonly timeoutFactor?: number;
}

/** The simulated Kubernetes cluster: the members, their network, and the violations that were observed. */
export class TestCluster {
  readonly members: readonly ClusterMember[];
  readonly environment: Omit<RunEnvironment, 'onExit'>;
  /** The variables of this run, which a fault keeps when it changes those of a member. */
  readonly extraEnv: ClusterMember['extraEnv'];
  readonly exits: ContainerExit[] = [];
  readonly violations: Violation[] = [];
  readonly wipedVolumes: WipedVolume[] = [];
  /**
   * The random generator for choices that a fault makes while it is injected, such as which file to corrupt.
   * It is separate from the generator that plans the sequence of faults.
   */
  readonly random: RandomGenerator;
  /** The factor by which all timeouts are multiplied. */
  readonly timeoutFactor: number;
  readonly #dirtySnapshots = new DirtySnapshotDetector();
  #examinedExitCount = 0;

  constructor(
    environment: Omit<RunEnvironment, 'onExit'>,
    {
      initialPodCount = environment.members,
      extraEnv = {},
      seed = 0,
      timeoutFactor = 1,
    }: TestClusterOptions = {},
  ) {
    this.random = createSeededRandom(seed);
    this.timeoutFactor = timeoutFactor;
    this.environment = environment;
    this.extraEnv = extraEnv;
    const onExit = (exit: ContainerExit) => void this.exits.push(exit);
    // The initial server list contains only the members that start with a pod.
    const serverListEnv =
      initialPodCount === 0 ? {} : { ZK_ENSEMBLE: formatServerList(environment.network, initialPodCount) };
    this.members = Array.from(
      { length: environment.members },
      (_, index) =>
        new ClusterMember(
          index + 1,
          { ...environment, onExit },
          { isScaledDown: index >= initialPodCount, extraEnv: { ...extraEnv, ...serverListEnv } },
        ),
    );
  }

  /** The members that have a pod. */
  get membersWithPods(): readonly ClusterMember[] {
    return this.members.filter(({ isScaledDown }) => !isScaledDown);
  }

  /** The addresses for the clients of the workload. */
  get addresses(): ClientAddress[] {
    const { certificateDirectory } = this.environment;
    return this.members.map(({ host, port }) =>
      certificateDirectory ? getSecureAddress({ host, port }, certificateDirectory) : { host, port },
    );
  }

  /** The current leader, or the first member if there is none. */
  async leader(): Promise<ClusterMember> {
    const responses = await Promise.all(this.membersWithPods.map((member) => member.querySrvr()));
    const leaderIndex = responses.findIndex((response) => response.serving && response.mode === 'leader');
    const leader = this.membersWithPods[Math.max(0, leaderIndex)];
    if (leader === undefined) throw new Error('the cluster has no running member');
    return leader;
  }

  /**
   * Waits until every member passes a readiness probe that was sent after `sinceMs`, and returns the time at which the
   * last one became ready. After a timeout, records a violation and returns undefined.
   */
  async waitUntilAllReady(sinceMs: number): Promise<number | undefined> {
    const settledAtMs = sinceMs + SETTLE_DELAY_MS;
    const areAllReady = () =>
      this.membersWithPods.every(
        ({ pod: { readiness } }) => readiness.isReady && readiness.probedAtMs > settledAtMs,
      );
    let memberWithDefect: { member: ClusterMember; defect: ZooKeeperDefect } | undefined;
    const isReadyOrDefective = () => {
      memberWithDefect = this.#findExitDueToDefect();
      return memberWithDefect !== undefined || areAllReady();
    };
    if (await waitUntil(isReadyOrDefective, READY_TIMEOUT_MS * this.timeoutFactor)) {
      if (memberWithDefect !== undefined)
        return this.#replaceVolume(memberWithDefect.member, memberWithDefect.defect);
      // A known ZooKeeper bug can leave uncommitted writes in a snapshot. If a member's log shows that bug,
      // replace its volume. Replace only one volume at a time, and check the other members when that member
      // is ready again.
      const memberWithDirtySnapshot = this.membersWithPods.find(
        (member) => member.mayTruncateLog && this.#dirtySnapshots.hasLoggedDirtySnapshot(member),
      );
      if (memberWithDirtySnapshot !== undefined)
        return this.#replaceVolume(memberWithDirtySnapshot, 'dirty snapshot');
      return Math.max(sinceMs, ...this.membersWithPods.map(({ pod }) => pod.readiness.sinceMs));
    }
    const unreadyMemberNames = this.membersWithPods
      .filter(({ pod }) => !pod.readiness.isReady)
      .map(({ name }) => name);
    this.violations.push({
      guarantee: 'not ready',
      text: `${unreadyMemberNames.join(', ')} did not become ready within ${(READY_TIMEOUT_MS * this.timeoutFactor) / 1_000} s`,
    });
    return undefined;
  }

  /**
   * Looks through the container exits that have not been examined yet. Returns the first member that exited
   * because of a known ZooKeeper bug.
   */
  #findExitDueToDefect(): { member: ClusterMember; defect: ZooKeeperDefect } | undefined {
    while (this.#examinedExitCount < this.exits.length) {
      const exit = this.exits[this.#examinedExitCount++];
      const member = this.members.find(({ name }) => name === exit?.member);
      if (exit === undefined || member === undefined) continue;
      if (exitedDueToLogGap(member, exit)) return { member, defect: 'gap' };
      if (exitedDueToCorruptLog(member, exit)) return { member, defect: 'corrupt log' };
    }
    return undefined;
  }

  /** Rolls out a ZooKeeper version one member at a time, waiting for readiness after each. */
  async rollOutVersion(zkHome: string): Promise<void> {
    for (const member of this.membersWithPods) {
      await member.pod.delete();
      member.zkHome = zkHome;
      member.hasChangedVersion = true;
      if (hasLogGap(member)) this.#wipeVolume(member, 'gap');
      member.pod.create();
      await this.waitUntilAllReady(Date.now());
    }
  }

  /** Wipes a volume so that the member resynchronizes from the quorum, which is the documented recovery. */
  #wipeVolume(member: ClusterMember, defect: ZooKeeperDefect): void {
    member.volume.wipe();
    this.wipedVolumes.push({ member: member.name, atMs: Date.now(), defect });
  }

  async #replaceVolume(member: ClusterMember, defect: ZooKeeperDefect): Promise<number | undefined> {
    await member.pod.delete();
    this.#wipeVolume(member, defect);
    member.pod.create();
    return this.waitUntilAllReady(Date.now());
  }

  /**
   * Checks that a misconfigured member refuses to start. Records a violation unless its container soon exits
   * with code 78.
   */
  async expectRefusal(member: ClusterMember, misconfiguration: string): Promise<void> {
    const sinceMs = Date.now();
    const hasRefusedToStart = () =>
      this.exits.some(
        (exit) => exit.member === member.name && exit.exitCode === EXIT_REFUSED && exit.atMs >= sinceMs,
      );
    if (await waitUntil(hasRefusedToStart, STARTUP_REFUSAL_TIMEOUT_MS * this.timeoutFactor)) return;
    this.violations.push({
      guarantee: 'not refused',
      text: `${member.name} did not refuse ${misconfiguration}`,
    });
  }

  /**
   * Starts a second server on the member's volume. Records a violation unless that server exits with code 78
   * and reports that the volume is locked.
   */
  async expectVolumeLocked(member: ClusterMember): Promise<void> {
    const { exitCode, reason } = await member.startSecondServer();
    if (exitCode === EXIT_REFUSED && reason.includes('ZK-VOLUME-031')) return;
    const text = `a second server on the volume of ${member.name} exited with code ${exitCode}: ${reason.trim()}`;
    this.violations.push({ guarantee: 'not refused', text });
  }

  /** Records a violation for each path of the health endpoint that does not respond successfully. */
  async expectHealthResponses({ name, pod }: ClusterMember, paths: readonly string[]): Promise<void> {
    const responses = await Promise.all(paths.map((path) => pod.probe(path)));
    for (const [index, { ok, message }] of responses.entries())
      if (!ok)
        this.violations.push({
          guarantee: 'no response',
          text: `${name} failed the request for ${paths[index]}: ${message}`,
        });
  }

  /**
   * Records a violation unless all members serve clients. Readiness does not prove that, because by default a
   * member can be ready without quorum.
   */
  async expectServing(): Promise<void> {
    const recordViolation = (error: Error) =>
      this.violations.push({ guarantee: 'not ready', text: error.message });
    await waitUntilServing(this.membersWithPods, { timeoutMs: READY_TIMEOUT_MS * this.timeoutFactor }).catch(
      recordViolation,
    );
  }

  /** Records a violation unless `writeCount` more writes are acknowledged before the timeout. */
  async expectProgress(history: WriteHistory, writeCount = 1): Promise<void> {
    const targetAcknowledgedCount = history.acknowledgedCount + writeCount;
    const timeoutMs = WRITE_PROGRESS_TIMEOUT_MS * this.timeoutFactor;
    if (await waitUntil(() => history.acknowledgedCount >= targetAcknowledgedCount, timeoutMs)) return;
    const text = `all members are ready, but fewer than ${writeCount} writes were acknowledged in ${timeoutMs / 1_000} s`;
    this.violations.push({ guarantee: 'no progress', text });
  }

  /** Returns a message for each member whose network namespace still has listening ports. */
  describeOpenPorts(): string[] {
    return this.members.flatMap(({ id, name }) => {
      const ports = this.environment.network.listListeningPorts(id);
      return ports.length === 0 ? [] : [`${name} still listens on ${ports.join(', ')}`];
    });
  }

  async shutDown(): Promise<void> {
    await Promise.all(this.members.map(({ pod }) => pod.shutDown()));
  }
}

/** Polls until the condition is true. Returns false after the timeout. */
export function waitUntil(condition: () => boolean, timeoutMs: number): Promise<boolean> {
  return poll(condition, { timeoutMs, otherwise: () => false });
}
