import { poll } from '../../support/poll.ts';
import { Container } from './container.ts';
import type { ContainerExit } from './container-exit.ts';
import type { PipedMember } from './piped-member.ts';
import { type ProbeResult, sendHttpProbe } from './probe.ts';

interface PodOptions {
  readonly member: PipedMember;
  /** The source address of the probes. */
  readonly kubeletAddress: string | undefined;
  /** True if the pod does not exist until `create` is called. */
  readonly isScaledDown: boolean;
  onExit(exit: ContainerExit): void;
}

/** ZK_HEALTH_PORT of every member. */
export const HEALTH_PORT = 8090;
const PROBE_PERIOD_MS = 500;
/** The probe timeout is longer than the two seconds that the supervisor waits for ZooKeeper. */
const PROBE_TIMEOUT_MS = 3_000;
const PROBE_FAILURE_THRESHOLDS = { startup: 120, liveness: 3 };
const RESTART_BACK_OFF_MS = { initial: 250, max: 2_000, resetAfter: 5_000 };
const STOP_REASON_DELETED = 'deleted';

/**
 * Simulates the kubelet for one pod. It starts the container, restarts it with a back-off, and runs the three probes.
 * It stops the container only if the liveness or startup probe reaches its failure threshold.
 * https://kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle/
 */
export class Pod {
  /**
   * The state of the readiness probe. `probedAtMs` is when the last probe was sent, and `sinceMs` is when the
   * pod last became ready.
   */
  readiness = { isReady: false, probedAtMs: 0, sinceMs: 0 };
  readonly #options: PodOptions;
  #container: Container | undefined;
  #shouldRun: boolean;
  #isShutDown = false;
  #startCount = 0;
  #wakeRestartLoop = () => {};
  #containerExited: Promise<void> = Promise.resolve();
  readonly #restartLoop: Promise<void>;

  constructor(options: PodOptions) {
    this.#options = options;
    this.#shouldRun = !options.isScaledDown;
    this.#restartLoop = this.#runRestartLoop();
  }

  /** Stops the container and starts it again without a back-off, as a rolling update does. */
  async restart(): Promise<void> {
    const container = this.#container;
    await container?.stop(STOP_REASON_DELETED);
    await poll(() => container === undefined || this.#container !== container, { intervalMs: 20 });
  }

  /** Deletes the pod and waits until its processes have exited. Call `create` to start the pod again. */
  async delete(): Promise<void> {
    this.#shouldRun = false;
    this.#wakeRestartLoop();
    await this.#container?.stop(STOP_REASON_DELETED);
    await this.#containerExited;
  }

  create(): void {
    this.#shouldRun = true;
    this.#wakeRestartLoop();
  }

  async shutDown(): Promise<void> {
    this.#isShutDown = true;
    await this.delete();
    await this.#restartLoop;
  }

  async #runRestartLoop(): Promise<void> {
    let backOffMs = RESTART_BACK_OFF_MS.initial;
    while (!this.#isShutDown) {
      if (!this.#shouldRun) {
        await this.#sleepUntilWoken(60_000);
        continue;
      }
      const containerRun = this.#runContainerOnce();
      this.#containerExited = containerRun.then(() => {});
      const exit = await containerRun;
      if (exit.uptimeMs > RESTART_BACK_OFF_MS.resetAfter) backOffMs = RESTART_BACK_OFF_MS.initial;
      if (exit.stopReason !== STOP_REASON_DELETED) await this.#sleepUntilWoken(backOffMs);
      backOffMs = Math.min(2 * backOffMs, RESTART_BACK_OFF_MS.max);
    }
  }

  async #runContainerOnce(): Promise<ContainerExit> {
    this.#startCount += 1;
    const container = new Container(this.#options.member);
    this.#container = container;
    const [exit] = await Promise.all([container.waitForExit(this.#startCount), this.#runProbes(container)]);
    this.#container = undefined;
    this.#options.onExit(exit);
    return exit;
  }

  /** Runs the startup probe until it passes once, and then the liveness and readiness probes concurrently. */
  async #runProbes(container: Container): Promise<void> {
    await this.#runProbeLoop(container, {
      path: '/startupz',
      failureThreshold: PROBE_FAILURE_THRESHOLDS.startup,
      stopOnSuccess: true,
    });
    const livenessProbeLoop = this.#runProbeLoop(container, {
      path: '/livez',
      failureThreshold: PROBE_FAILURE_THRESHOLDS.liveness,
      stopOnSuccess: false,
    });
    await Promise.all([livenessProbeLoop, this.#watchReadiness(container)]);
  }

  async #runProbeLoop(
    container: Container,
    {
      path,
      failureThreshold,
      stopOnSuccess,
    }: { path: string; failureThreshold: number; stopOnSuccess: boolean },
  ): Promise<void> {
    let consecutiveFailures = 0;
    while (container.isRunning) {
      const result = await this.probe(path);
      container.recordJvm();
      if (result.ok && stopOnSuccess) return;
      consecutiveFailures = result.ok ? 0 : consecutiveFailures + 1;
      if (consecutiveFailures >= failureThreshold)
        return container.stop(`${path} failed ${consecutiveFailures} times: ${result.message}`);
      await this.#waitForNextProbe(container);
    }
  }

  async #watchReadiness(container: Container): Promise<void> {
    while (container.isRunning) {
      const probedAtMs = Date.now();
      const { ok } = await this.probe('/readyz');
      this.#recordReadiness(ok && container.isRunning, probedAtMs);
      await this.#waitForNextProbe(container);
    }
    this.#recordReadiness(false);
  }

  #recordReadiness(isReady: boolean, probedAtMs = this.readiness.probedAtMs): void {
    const readySinceMs = isReady && !this.readiness.isReady ? Date.now() : this.readiness.sinceMs;
    this.readiness = { isReady, probedAtMs, sinceMs: readySinceMs };
  }

  /** Sends one probe to the health endpoint. */
  probe(path: string): Promise<ProbeResult> {
    const { member, kubeletAddress } = this.#options;
    return sendHttpProbe({
      host: member.host,
      port: HEALTH_PORT,
      path,
      sourceAddress: kubeletAddress,
      timeoutMs: PROBE_TIMEOUT_MS,
    });
  }

  async #waitForNextProbe(container: Container): Promise<void> {
    await poll(() => !container.isRunning, { timeoutMs: PROBE_PERIOD_MS, otherwise: () => false });
  }

  #sleepUntilWoken(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, ms);
      this.#wakeRestartLoop = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}
