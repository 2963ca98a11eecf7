import { setImmediate as handlePendingSignals, setTimeout as sleep } from 'node:timers/promises';
import { recordJvmPid } from '../config/io/jvm-pid-file.ts';
import type { ConfigResolution } from '../config/resolve.ts';
import { settingDefinitions } from '../config/settings/table.ts';
import { formatFindingLine } from '../findings/finding.ts';
import { countOomKills } from '../platform/cgroup.ts';
import { monotonicMs } from '../platform/clock.ts';
import { getErrorMessage } from '../platform/errors.ts';
import { createLogger, type LogContext } from '../platform/logging/logger.ts';
import { OutputForwarder } from '../platform/logging/output-forwarder.ts';
import { tuneV8ForLowMemory } from '../platform/process/limit-memory.ts';
import { waitForLocalServer } from '../quorum/io/local-server.ts';
import { VolumeLock } from '../storage/io/volume-lock.ts';
import type { MemberContext } from './context.ts';
import { ControlRequests } from './control-requests.ts';
import { HealthEndpoint } from './health-endpoint.ts';
import { JsonLogConverter } from './jvm/json-log-converter.ts';
import { launchJvm } from './jvm/launch.ts';
import { createFailedJvm } from './jvm/spawn.ts';
import { createInternalErrorExitReason, type ExitReason, type StopCause } from './lifecycle/exit-reason.ts';
import { type Jvm, Lifecycle, type StopTimeouts } from './lifecycle/lifecycle.ts';
import { LogLevels } from './log-levels.ts';
import { createConfirmationHandler } from './restore-requests.ts';
import type { SupervisorScope } from './scope.ts';
import { exitContainer } from './shutdown/exit-container.ts';
import { forwardNodeWarnings, installSignalHandlers } from './signals.ts';
import { describeRefusal, describeStartupError } from './startup/refusal.ts';
import { runStartup } from './startup/run-startup.ts';
import { WaitReporter } from './startup/waiting.ts';
import { BackgroundTasks } from './tasks/background-tasks.ts';
import { FatalErrorMonitor } from './tasks/fatal-errors.ts';
import { JoinGuard } from './tasks/join-guard.ts';
import { mayWinTie } from './tasks/marked-leader.ts';
import { ReachRecorder } from './tasks/record-reach.ts';

/**
 * A function that loads and validates the configuration. If a volume hangs during loading, the function reports the
 * delay through `waiting`.
 */
export type ConfigLoader = (waiting: WaitReporter) => Promise<ConfigResolution>;

const LOG_LEVEL_BY_SEVERITY = { error: 'error', warning: 'warn', note: 'info' } as const;

/** The result of a successful startup: everything that is needed to run the server. */
interface StartedMember {
  readonly member: MemberContext;
  readonly resolution: ConfigResolution;
  readonly tasks: BackgroundTasks;
  readonly fatalErrorMonitor: FatalErrorMonitor;
  readonly reachRecorder: ReachRecorder;
  readonly joinGuard: JoinGuard;
}

/**
 * Starts ZooKeeper, supervises it until it exits, and returns the exit code of the container. `initWarning` is an
 * optional warning about the init process (PID 1), which is logged first.
 */
export function runSupervisor(loadConfig: ConfigLoader, initWarning: string | undefined): Promise<number> {
  return new Supervisor(loadConfig).run(initWarning);
}

/**
 * Runs one ZooKeeper server. The `Lifecycle` state machine decides when to prepare, start and stop the server, and this
 * class supplies the code for each of those steps.
 */
class Supervisor {
  readonly #abortController = new AbortController();
  readonly #startedAtMs = Date.now();
  readonly #oomKillsAtStart = countOomKills();
  readonly #volumeLock = new VolumeLock();
  readonly #requests = new ControlRequests();
  readonly #outputForwarder = new OutputForwarder();
  readonly #logContext: LogContext = { myid: () => this.#resolution?.config?.ensemble.myid, role: undefined };
  readonly #scope: SupervisorScope;
  readonly #waitReporter: WaitReporter;
  readonly #lifecycle: Lifecycle;
  /** Set once the configuration is resolved. */
  #resolution: ConfigResolution | undefined;
  /** Set once all startup checks have passed and the JVM may start. */
  #startedMember: StartedMember | undefined;
  /** Set once the JVM runs. */
  #logLevels: LogLevels | undefined;
  /**
   * True during the first phase of a shutdown, while this member waits until its peers and clients no longer depend on
   * it.
   */
  #isWaitingToStop = false;

  constructor(loadConfig: ConfigLoader) {
    // Until the settings are parsed, the log format comes straight from the environment variable.
    const initialLogFormat = /^json$/i.test(process.env[settingDefinitions.logFormat.variable]?.trim() ?? '')
      ? 'json'
      : 'text';
    const log = createLogger({
      context: this.#logContext,
      format: () => this.#resolution?.settings.logFormat ?? initialLogFormat,
    });
    this.#scope = { log, signal: this.#abortController.signal };
    this.#waitReporter = new WaitReporter(this.#scope);
    this.#lifecycle = new Lifecycle({
      nowMs: monotonicMs,
      sleep,
      log: log.write,
      prepare: () => this.#prepare(loadConfig).catch(describeStartupError),
      spawn: () => this.#spawn(),
      waitForPeers: (timeoutMs, cause) => this.#prepareShutdown(timeoutMs, cause),
      beforeSigterm: () => this.#startedMember?.reachRecorder.prepareStop(),
    });
  }

  async run(initWarning: string | undefined): Promise<number> {
    const { log } = this.#scope;
    installSignalHandlers(this.#lifecycle);
    forwardNodeWarnings((warning) => log.write('warn', warning));
    if (initWarning !== undefined) log.write('warn', initWarning);

    const lifecycleResult = await this.#lifecycle.run();
    this.#abortController.abort();
    const exitContext = {
      log,
      lifecycle: this.#lifecycle,
      lock: this.#volumeLock,
      outputForwarder: this.#outputForwarder,
      oomKillsAtStart: this.#oomKillsAtStart,
      resolution: this.#resolution,
      member: this.#startedMember?.member,
      fatalErrorMonitor: this.#startedMember?.fatalErrorMonitor,
      reachRecorder: this.#startedMember?.reachRecorder,
    };
    // The container must exit even if the cleanup fails.
    return exitContainer(exitContext, lifecycleResult).catch(() => lifecycleResult.reason.exitCode);
  }

  /**
   * Runs all startup steps that come before the JVM is started. Returns the shutdown timeouts on success, or the exit
   * reason if the startup is refused. After the startup is canceled, no more files are written.
   */
  async #prepare(loadConfig: ConfigLoader): Promise<StopTimeouts | ExitReason> {
    const { log, signal } = this.#scope;
    const lifecycle = this.#lifecycle;
    const resolution = await loadConfig(this.#waitReporter);
    this.#resolution = resolution;
    const { settings } = resolution;
    const findingStore = resolution.findingStore;
    // Node delivers signals between event loop iterations. Yield, so that a pending SIGTERM is seen before anything is logged or written.
    await handlePendingSignals();
    if (signal.aborted) return settings;
    findingStore.subscribe((finding) => {
      // This note describes a wait, which the startup logs itself.
      if (finding.code === 'ZK-MEMBERSHIP-007') return;
      log.write(LOG_LEVEL_BY_SEVERITY[finding.severity], formatFindingLine(finding));
    });

    const tasks = new BackgroundTasks(resolution, this.#scope);
    const endpoint = new HealthEndpoint(resolution, {
      log,
      lifecycle,
      waiting: this.#waitReporter,
      lock: this.#volumeLock,
      startedAtMs: this.#startedAtMs,
      monitors: tasks,
      getLogLevels: () => this.#logLevels?.current,
      isWaitingToStop: () => this.#isWaitingToStop,
    });
    const member = await runStartup(resolution, {
      ...this.#scope,
      waiting: this.#waitReporter,
      lock: this.#volumeLock,
      requests: this.#requests,
      lifecycle,
      endpoint,
      tasks,
    });
    if (member === undefined) return describeRefusal(findingStore.findings);
    const reachRecorder = new ReachRecorder(member);
    const joinGuard = new JoinGuard(member, findingStore, reachRecorder);
    joinGuard.mayWinTie = (formerLeaderId) => mayWinTie(member, tasks.replicaMonitor, formerLeaderId);
    this.#startedMember = {
      member,
      resolution,
      tasks,
      fatalErrorMonitor: new FatalErrorMonitor(member, lifecycle),
      reachRecorder,
      joinGuard,
    };
    await handlePendingSignals();
    // A single member has no peers to wait for when it stops.
    const isSingleMember = member.state.member.peers.length === 0 && settings.membership === 'static';
    return isSingleMember ? { ...settings, stopWaitMs: 0 } : settings;
  }

  #spawn(): Jvm {
    try {
      const startedMember = this.#requireStartedMember();
      const { member, resolution, fatalErrorMonitor } = startedMember;
      startedMember.tasks.startJoinMonitor(member);
      const jvm = launchJvm(member, {
        variables: resolution.validationInput.jvm.variables,
        lock: this.#volumeLock,
        outputForwarder: this.#outputForwarder,
        jsonConverter:
          resolution.settings.logFormat === 'json' ? new JsonLogConverter(this.#logContext) : undefined,
        fatalErrorMonitor,
        findingStore: resolution.findingStore,
        questionHandler: startedMember.joinGuard,
      });
      if (jvm.pid !== undefined) {
        recordJvmPid(resolution.settings.confDir, jvm.pid);
        this.#requests.handle('confirmRestore', createConfirmationHandler(member));
        const { input, plan } = member.state.member.config;
        const loggingInput = { ...input, isSupervised: true, isResyncing: member.state.isResyncing };
        this.#logLevels = new LogLevels(loggingInput, plan.java.args, this.#scope);
        this.#requests.handle('logLevel', this.#logLevels.handleRequest);
        startedMember.tasks.startSyncMonitor(member, jvm.pid);
        void this.#startTasksOnceResponding(startedMember);
      }
      return jvm;
    } catch (error) {
      // Return a placeholder JVM that has already exited. The lifecycle waits for a JVM exit, and would otherwise never
      // finish.
      return createFailedJvm(createInternalErrorExitReason(getErrorMessage(error)));
    }
  }

  async #startTasksOnceResponding({ member, tasks, reachRecorder, joinGuard }: StartedMember): Promise<void> {
    if (!(await waitForLocalServer(member.state.member.config.settings, member.signal))) return;
    this.#lifecycle.recordFirstResponse();
    void tasks.runServerTasks(member, { reachRecorder, joinGuard }, (cause) => this.#lifecycle.stop(cause));
    tuneV8ForLowMemory();
  }

  /**
   * Runs the first phase of a shutdown, which waits until the peers and clients no longer depend on this member. The
   * shutdown continues even if this phase fails.
   */
  async #prepareShutdown(timeoutMs: number, cause: StopCause): Promise<void> {
    const isCausedBySignal = cause !== 'hold' && cause !== 'members';
    this.#isWaitingToStop = true;
    const shutdownPreparation = import('./shutdown/prepare-shutdown.ts').then(({ prepareShutdown }) =>
      prepareShutdown(this.#requireStartedMember().member, timeoutMs, isCausedBySignal),
    );
    await shutdownPreparation.catch((error) =>
      this.#scope.log.write(
        'warn',
        `stopping without waiting for the other members: ${getErrorMessage(error)}`,
      ),
    );
    this.#isWaitingToStop = false;
  }

  #requireStartedMember(): StartedMember {
    if (this.#startedMember === undefined)
      throw new Error('the member state was accessed before the startup had completed');
    return this.#startedMember;
  }
}
