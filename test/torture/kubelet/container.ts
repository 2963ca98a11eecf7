import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { sendSignal } from '../../support/local-ensemble/processes.ts';
import { poll } from '../../support/poll.ts';
import type { ContainerExit } from './container-exit.ts';
import type { PipedMember } from './piped-member.ts';

/** The terminationGracePeriodSeconds of the pod. It is longer than ZK_STOP_TIMEOUT of the members. */
const GRACE_PERIOD_MS = 6_000;
/**
 * After the supervisor has exited, its child processes get this long to disappear. Any process that remains
 * is reported as leaked.
 */
const PROCESS_EXIT_WAIT_MS = 1_000;
const POLL_INTERVAL_MS = 50;

/** One run of a member's container, from its start until its last process has exited. */
export class Container {
  readonly #member: PipedMember;
  readonly #startedAtMs = Date.now();
  readonly #jvmPids = new Set<number>();
  readonly #earlierHoldCount: number;
  #stopReason: string | undefined;
  #wasKilledByKubelet = false;
  #hasExited = false;

  constructor(member: PipedMember) {
    this.#member = member;
    writeFileSync(join(member.directory, 'termination-log'), '');
    this.#earlierHoldCount = countHolds(member);
    member.start();
  }

  get isRunning(): boolean {
    return !this.#hasExited && this.#member.pid !== undefined;
  }

  /** Stops the container as a kubelet does: SIGTERM first, and SIGKILL to all processes after the grace period. */
  async stop(reason: string): Promise<void> {
    if (!this.isRunning) return;
    this.#stopReason ??= reason;
    this.#member.kill('SIGTERM');
    await Promise.race([this.#member.exited, sleep(GRACE_PERIOD_MS, undefined, { ref: false })]);
    if (!this.isRunning) return;
    this.#wasKilledByKubelet = true;
    this.#killAll();
    await this.#member.exited;
  }

  /**
   * Records the pid of the current JVM. The simulated kubelet calls this method after every startup or
   * liveness probe, to detect a container that runs more than one JVM in its lifetime.
   */
  recordJvm(): void {
    const pid = this.#member.jvmPid();
    if (pid !== undefined) this.#jvmPids.add(pid);
  }

  /** Waits until the container has exited, and returns the record of the exit. */
  async waitForExit(startNumber: number): Promise<ContainerExit> {
    const { directory, name: member, exited } = this.#member;
    const exit = await exited;
    this.#hasExited = true;
    const leakedProcesses = await this.#killLeakedProcesses();
    await this.#member.closeOutput();
    const atMs = Date.now();
    return {
      member,
      startNumber,
      atMs,
      uptimeMs: atMs - this.#startedAtMs,
      exitCode: exit.status,
      signal: exit.signal,
      reason: readFileSync(join(directory, 'termination-log'), 'utf8'),
      stopReason: this.#stopReason,
      killedByKubelet: this.#wasKilledByKubelet,
      leakedProcesses,
      jvmCount: this.#jvmPids.size,
      holdCount: countHolds(this.#member) - this.#earlierHoldCount,
    };
  }

  /** Kills the processes that outlive the supervisor, and returns their names. */
  async #killLeakedProcesses(): Promise<string[]> {
    await poll(() => this.#member.processes().length === 0, {
      timeoutMs: PROCESS_EXIT_WAIT_MS,
      intervalMs: POLL_INTERVAL_MS,
      otherwise: () => false,
    });
    const leakedProcesses = this.#member.processes().filter(({ pid }) => !isGoneOrWaitingForDisk(pid));
    while (this.#member.processes().length > 0) {
      this.#killAll();
      await sleep(POLL_INTERVAL_MS);
    }
    return leakedProcesses.map(({ pid, name }) => `${name} (${pid})`);
  }

  #killAll(): void {
    for (const { pid } of this.#member.processes()) sendSignal(pid, 'SIGKILL');
  }
}

function countHolds({ logFile }: PipedMember): number {
  return (
    (existsSync(logFile) ? readFileSync(logFile, 'latin1') : '').split(
      'ZooKeeper stopped as requested by zk-entrypoint hold',
    ).length - 1
  );
}

/**
 * Checks whether a process has exited or is in uninterruptible sleep (state D). A killed process in state D
 * exits as soon as the disk responds, so it is not reported as leaked.
 */
function isGoneOrWaitingForDisk(pid: number): boolean {
  try {
    return readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)?.startsWith('D') === true;
  } catch {
    return true;
  }
}
