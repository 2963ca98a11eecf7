import { readdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { listOwnedProcesses } from '../../support/local-ensemble/processes.ts';
import { BackupCheck } from '../checker/backup-check.ts';
import { checkExits, checkNoRefusals, type InjectedFault } from '../checker/check-exits.ts';
import { readTree } from '../checker/read-tree.ts';
import type { Violation } from '../checker/violation.ts';
import { getFault } from '../faults/all.ts';
import type { Workspace } from '../machine/workspace.ts';
import type { FaultRound } from '../plan/plan.ts';
import { createSeededRandom } from '../plan/random.ts';
import type { TortureResult } from '../report/outcome.ts';
import { countSyncs } from '../report/syncs.ts';
import { COUNTER_PATH } from '../workload/client.ts';
import type { WriteHistory } from '../workload/history.ts';
import { WORKLOAD_ROOT_PATH, type Workload } from '../workload/workload.ts';
import type { TestCluster } from './cluster.ts';
import type { ClusterMember } from './cluster-member.ts';
import { runRound } from './round.ts';
import { type FinishClients, watchClients } from './verify-clients.ts';
import { verifyMembers } from './verify-members.ts';
import { verifyNoDifferenceReported, watchForUnreportedStalls } from './verify-status.ts';

interface FaultRunOptions {
  readonly cluster: TestCluster;
  readonly history: WriteHistory;
  readonly workload: Workload;
  readonly plan: readonly FaultRound[];
  /** True if the run performs only normal operations. A member that refuses to start then fails the test. */
  readonly isHealthy: boolean;
  readonly workspace: Workspace;
  readonly seed: number;
  print(line: string): void;
}

const FAULTS_PER_WRITE_CHECK = 25;
const ROUNDS_PER_BACKUP = 4;
/** The number of writes before the first fault, so that there is data to corrupt. */
const INITIAL_WRITE_COUNT = 50;
/**
 * The time limit of a run is `base` for startup and the final checks, plus `perFault` for each fault.
 */
const TIME_LIMIT_MS = { base: 180_000, perFault: 30_000 };

/**
 * Matches the names of zk-entrypoint's temporary files. Such a file remains only if zk-entrypoint is killed
 * while writing it.
 */
const TEMPORARY_FILE_PATTERN = /\.\d+\.tmp$/;
/**
 * The number of temporary files that a member may leave behind, because SIGKILL can arrive between writing
 * and renaming a file.
 */
const MAX_TEMPORARY_FILES = 1;

/**
 * Injects a planned sequence of faults while clients write. It checks the recent writes after every 25 or so
 * faults, and checks all writes again at the end.
 */
export class FaultRun {
  readonly #options: FaultRunOptions;
  readonly #injectedFaults: InjectedFault[] = [];
  readonly #violations: Violation[];
  readonly #startedAtMs = Date.now();
  readonly #backupCheck: BackupCheck;
  #faultCountInPhase = 0;
  #finishClients: FinishClients | undefined;

  constructor(options: FaultRunOptions) {
    this.#options = options;
    this.#violations = options.cluster.violations;
    this.#backupCheck = new BackupCheck(options.cluster, options.history, createSeededRandom(options.seed));
  }

  /** Executes the plan. Stops at the first violation, because later faults could hide its cause. */
  async execute(): Promise<Omit<TortureResult, 'directory'>> {
    const { cluster, history, plan, print } = this.#options;
    if ((await cluster.waitUntilAllReady(Date.now())) !== undefined) {
      print(`${cluster.membersWithPods.length} members are ready; starting ${plan.length} rounds of faults`);
      await this.#startPhase();
      await cluster.expectProgress(history, INITIAL_WRITE_COUNT);
      for (const [index, round] of plan.entries()) {
        await this.#runAndCheckRound(round);
        const isBackupDue = (index + 1) % ROUNDS_PER_BACKUP === 0 && this.#violations.length === 0;
        if (isBackupDue) this.#violations.push(...(await this.#backupCheck.run()));
        if (this.#violations.length > 0) break;
      }
      await this.#verifyPhase([WORKLOAD_ROOT_PATH]);
      if (this.#violations.length === 0) await this.#compareBackups();
    }
    await this.#shutDownAndCheckLeaks();
    return this.#buildOutcome();
  }

  async #runAndCheckRound(round: FaultRound): Promise<void> {
    const { cluster, history, isHealthy, print } = this.#options;
    const acknowledgedCountBefore = history.acknowledgedCount;
    const roundEnd = new AbortController();
    const statusWatch = watchForUnreportedStalls(cluster, history, roundEnd.signal);
    const injectedFaults = await runRound(cluster, round);
    this.#injectedFaults.push(...injectedFaults);
    this.#faultCountInPhase += injectedFaults.length;
    if (isHealthy) await cluster.expectServing();
    await cluster.expectProgress(history);
    roundEnd.abort();
    await statusWatch;
    this.#violations.push(...checkExits(cluster.exits, this.#injectedFaults).slice(0, 10));
    if (isHealthy) this.#violations.push(...checkNoRefusals(cluster.exits));
    if (this.#violations.length === 0) this.#violations.push(...(await verifyNoDifferenceReported(cluster)));
    this.#checkTimeLimit();
    const progressText = `${String(this.#injectedFaults.length).padStart(4)}/${this.#plannedFaultCount}`;
    print(
      `${progressText}  ${formatRound(injectedFaults, history.acknowledgedCount - acknowledgedCountBefore)}`,
    );
    if (this.#faultCountInPhase >= FAULTS_PER_WRITE_CHECK && this.#violations.length === 0)
      await this.#startNextPhase();
  }

  /** The total number of faults in the plan. */
  get #plannedFaultCount(): number {
    return this.#options.plan.flat().length;
  }

  #checkTimeLimit(): void {
    const { plan, cluster } = this.#options;
    const baseLimitMs = plan
      .flat()
      .reduce(
        (sum, { kind }) => sum + TIME_LIMIT_MS.perFault + (getFault(kind).extraTimeMs ?? 0),
        TIME_LIMIT_MS.base,
      );
    const limitMs = baseLimitMs * cluster.timeoutFactor;
    if (Date.now() - this.#startedAtMs - this.#backupCheck.elapsedMs < limitMs) return;
    const text = `only ${this.#injectedFaults.length} of ${this.#plannedFaultCount} faults were injected within ${limitMs / 60_000} min`;
    this.#violations.push({ guarantee: 'time limit exceeded', text });
  }

  async #startNextPhase(): Promise<void> {
    const { workload } = this.#options;
    await this.#verifyPhase([workload.phasePath, COUNTER_PATH]);
    this.#faultCountInPhase = 0;
    if (this.#violations.length === 0) await this.#startPhase();
  }

  async #startPhase(): Promise<void> {
    const { cluster, workload, isHealthy, print } = this.#options;
    await workload.startPhase();
    // A healthy run changes the set of members.
    if (!isHealthy) this.#finishClients = await watchClients(cluster, print);
  }

  /**
   * Stops the clients and checks the znodes below `rootPaths` on every member. If the paths include the
   * workload's root znode, all writes of the run are checked.
   */
  async #verifyPhase(rootPaths: readonly string[]): Promise<void> {
    const { cluster, history, workload, print } = this.#options;
    await this.#finishClients?.(this.#injectedFaults);
    this.#finishClients = undefined;
    const phaseWrites = await workload.finishPhase();
    const writes = rootPaths.includes(WORKLOAD_ROOT_PATH) ? history.writes : phaseWrites;
    try {
      const violations = await verifyMembers(cluster, { roots: rootPaths, writes });
      this.#violations.push(...violations);
      const resultText =
        violations.length === 0 ? 'present on every member, and the trees are identical' : 'VIOLATIONS FOUND';
      print(`         checked ${writes.length.toLocaleString('en')} writes: ${resultText}`);
    } catch (error) {
      this.#violations.push({ guarantee: 'not ready', text: (error as Error).message });
    }
  }

  async #compareBackups(): Promise<void> {
    const { cluster, print } = this.#options;
    const violations = this.#backupCheck.compareWith(
      await readTree(await cluster.leader(), [WORKLOAD_ROOT_PATH]),
    );
    this.#violations.push(...violations);
    const { restored, refused } = this.#backupCheck.backupCounts;
    print(
      `         backups: ${restored} restored, ${violations.length} of them not a prefix of the history; ${refused} with --since refused`,
    );
  }

  async #shutDownAndCheckLeaks(): Promise<void> {
    const { cluster, workspace } = this.#options;
    await cluster.shutDown();
    const reportedTexts = new Set(this.#violations.map(({ text }) => text));
    const newExitViolations = checkExits(cluster.exits, this.#injectedFaults).filter(
      ({ text }) => !reportedTexts.has(text),
    );
    this.#violations.push(...newExitViolations);
    const leakedProcesses = listOwnedProcesses(workspace.directory).map(
      ({ pid, name }) => `process ${name} (${pid})`,
    );
    for (const description of [
      ...leakedProcesses,
      ...cluster.describeOpenPorts(),
      ...findLeakedFiles(cluster.members),
    ]) {
      this.#violations.push({ guarantee: 'resource leak', text: description });
    }
  }

  #buildOutcome(): Omit<TortureResult, 'directory'> {
    const { cluster, history } = this.#options;
    const countWrites = (outcome: string) =>
      history.writes.filter((write) => write.outcome === outcome).length;
    const acknowledgedWrites = history.writes.filter(({ outcome }) => outcome === 'acknowledged');
    return {
      violations: this.#violations,
      faults: this.#injectedFaults,
      exits: cluster.exits,
      wipedVolumes: cluster.wipedVolumes,
      syncs: countSyncs(cluster.members),
      fromMs: this.#startedAtMs,
      toMs: Date.now(),
      writes: {
        acknowledged: acknowledgedWrites.length,
        refused: countWrites('refused'),
        unknown: countWrites('unknown') + countWrites('pending'),
      },
      acknowledgedAtMs: acknowledgedWrites.map(({ atMs = 0 }) => atMs),
    };
  }
}

/** Formats the progress line for a finished round. */
function formatRound(injectedFaults: readonly InjectedFault[], acknowledgedCount: number): string {
  const description = injectedFaults
    .map(({ kind, members }) => `${kind} (${members.join(', ')})`)
    .join(' + ');
  const [{ readyMs } = { readyMs: undefined }] = injectedFaults;
  const readinessText = readyMs === undefined ? 'NOT READY' : `ready after ${(readyMs / 1_000).toFixed(1)} s`;
  return `${description.padEnd(56)} ${readinessText}, ${acknowledgedCount} writes acknowledged`;
}

/** Returns a message for each member that has leaked temporary files. */
function findLeakedFiles(members: readonly ClusterMember[]): string[] {
  return members.flatMap(({ name, directory }) => {
    const temporaryFiles = readdirSync(directory, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile() && TEMPORARY_FILE_PATTERN.test(entry.name))
      .map((entry) => relative(directory, join(entry.parentPath, entry.name)));
    return temporaryFiles.length > MAX_TEMPORARY_FILES
      ? [`${name} has temporary files: ${temporaryFiles.join(', ')}`]
      : [];
  });
}
