import { mkdirSync, rmSync } from 'node:fs';
import packageJson from '../../package.json' with { type: 'json' };
import { describeServerAccess } from '../config/access/describe-access.ts';
import { addOpenSockets } from '../config/access/open-sockets.ts';
import { formatAccessLogLine, type PortAccess } from '../config/access/port-access.ts';
import { listVotingMembers } from '../config/ensemble/member.ts';
import type { ServerSetup } from '../config/ensemble/restored-server.ts';
import { DEFAULT_HEALTH_PORT, getFallbackHealthPort } from '../config/health-port.ts';
import { computeConfigFingerprint } from '../config/io/fingerprint.ts';
import { getHealthPortFilePath } from '../config/io/health-port-file.ts';
import { mayUseFallbackHealthPort } from '../config/io/shared-host.ts';
import { buildMaskedPlan } from '../config/render/masked-plan.ts';
import type { ConfigResolution } from '../config/resolve.ts';
import { createFinding, type Finding } from '../findings/finding.ts';
import { type HealthServerOptions, startHealthServer } from '../health/io/http-server.ts';
import { collectRuntimeMetrics, readJvmStats } from '../health/io/runtime-metrics.ts';
import type { MetricFamily } from '../health/metrics/exposition.ts';
import { buildBackupMetrics, readHeapUsage } from '../health/metrics/jvm.ts';
import { cacheWithTtl, createHealthHandler, restrictToMetrics } from '../health/request-handler.ts';
import type { HealthResponse } from '../health/routes.ts';
import { incrementCounter, RequestCounters, type SupervisorSnapshot } from '../health/supervisor-state.ts';
import { monotonicMs } from '../platform/clock.ts';
import { detectPlatform } from '../platform/detect-platform.ts';
import { errorCode, getErrorMessage, tryOrUndefined } from '../platform/errors.ts';
import { replaceFileSync } from '../platform/fs/write.ts';
import type { Log } from '../platform/logging/logger.ts';
import { throttleLog } from '../platform/logging/throttle.ts';
import { createSocketLister } from '../platform/network/sockets.ts';
import { AnnouncedStops } from '../quorum/announced-stops.ts';
import { queryLocalServer } from '../quorum/io/local-server.ts';
import { isReconfigRequest, signWithPeerKeys } from '../quorum/io/supervisor-client.ts';
import type { PendingStop } from '../quorum/member-status.ts';
import { findReconfigRequester } from '../quorum/reconfig/reconfig-request.ts';
import { readLastBackupTimeAsync } from '../storage/io/backup-timestamp.ts';
import type { VolumeLock } from '../storage/io/volume-lock.ts';
import { createVolumeReader } from '../storage/io/volume-queue.ts';
import type { StateFileData } from '../storage/state-file.ts';
import type { RequestResult } from '../util/request-result.ts';
import type { FourLetterCommand } from '../zookeeper/four-letter/query-result.ts';
import { interpretSrvrResult, type SrvrResult } from '../zookeeper/four-letter/responses.ts';
import { formatZooKeeperVersion } from '../zookeeper/version.ts';
import { type ClientPortStandIn, startClientPortStandIn } from './client-port-stand-in.ts';
import type { MemberContext } from './context.ts';
import type { Lifecycle } from './lifecycle/lifecycle.ts';
import { hasNoEnsembleData } from './observation.ts';
import type { WaitReporter } from './startup/waiting.ts';
import { buildMemberStatus, isRemovedMember } from './status-for-peers.ts';
import type { BackgroundTasks } from './tasks/background-tasks.ts';
import type { WebPageHandler } from './web-page-handler.ts';

/**
 * How long a response from ZooKeeper is cached. The cache ensures that ZooKeeper is asked for each response, and for a
 * sample of its data, at most twice per second.
 */
const CACHE_TTL_MS = 500;
const QUERY_TIMEOUT_MS = 2_000;

type RequestHandler = ReturnType<typeof createHealthHandler>;

/** An HTTP port to open, with its request handler and the environment variable that configures the port. */
interface HttpListener {
  readonly port: number;
  readonly handleRequest: HealthServerOptions['handleRequest'];
  readonly variable: 'ZK_HEALTH_PORT' | 'ZK_METRICS_PORTS';
}

/** The parts of the supervisor whose state the health endpoint reports. */
interface StatusSources {
  readonly log: Log;
  readonly lifecycle: Lifecycle;
  readonly waiting: WaitReporter;
  readonly lock: VolumeLock;
  /** When the supervisor started, in milliseconds since the Unix epoch. */
  readonly startedAtMs: number;
  readonly monitors: Pick<
    BackgroundTasks,
    | 'certificates'
    | 'unusableStore'
    | 'startCertificateCheck'
    | 'getResourceUsage'
    | 'syncActivity'
    | 'resumeSyncMonitor'
    | 'replicaMonitor'
  >;
  getLogLevels(): SupervisorSnapshot['logLevels'];
  isWaitingToStop(): boolean;
}

/**
 * The HTTP server of the supervisor. It serves all routes on ZK_HEALTH_PORT, and only /metrics on ZK_METRICS_PORTS.
 * During startup, its responses contain only the state that is known so far.
 */
export class HealthEndpoint {
  readonly announcedStops = new AnnouncedStops(monotonicMs);
  readonly #resolution: ConfigResolution;
  readonly #sources: StatusSources;
  readonly #counters = new RequestCounters();
  readonly #listSockets = createSocketLister();
  readonly #handleRequest: RequestHandler;
  #unopenedListeners: readonly HttpListener[];
  #memberContext: MemberContext | undefined;
  #noQuorumSinceMs: number | undefined;
  #configFingerprint: string | undefined;
  #fallbackPort: number | undefined;
  #access: readonly PortAccess[] | undefined;
  #hasOpenedTlsPort = false;
  #lastBackupMs: number | undefined;
  /** The temporary listener that answers on the client port until the JVM starts. */
  #standIn: ClientPortStandIn | undefined;
  #mayStartStandIn = true;
  #webPageHandler: WebPageHandler | undefined;

  constructor(resolution: ConfigResolution, sources: StatusSources) {
    this.#resolution = resolution;
    this.#sources = sources;
    this.#handleRequest = this.#createRequestHandler();
    const { healthPort, metricsPorts } = resolution.settings;
    const handleMetricsRequest = restrictToMetrics(this.#handleRequest);
    const listeners: HttpListener[] = [
      { port: healthPort, handleRequest: this.#handleRequest, variable: 'ZK_HEALTH_PORT' },
      ...metricsPorts.map(
        (port): HttpListener => ({ port, handleRequest: handleMetricsRequest, variable: 'ZK_METRICS_PORTS' }),
      ),
    ];
    this.#unopenedListeners = listeners.filter(({ port }) => port > 0);
  }

  /**
   * Adds the member's state to /status. From this moment on, peers may use that state to decide whether they can start.
   */
  publishMember(member: MemberContext): void {
    this.#memberContext = member;
  }

  /** Logs whom each port admits, and adds that to /status. A file that changes later does not affect the server. */
  publishAccess({ settings, ensemble }: ServerSetup): void {
    const healthPort = this.#fallbackPort ?? settings.healthPort;
    this.#access = describeServerAccess(this.#resolution.validationInput, {
      ensemble,
      settings: { ...settings, healthPort },
    });
    this.#sources.log.write('info', formatAccessLogLine(this.#access));
  }

  /**
   * Opens every health and metrics port that is not open yet. Returns a finding for each port that cannot be opened.
   */
  async open(): Promise<readonly Finding[]> {
    // The responses say when the certificates expire.
    if (this.#unopenedListeners.length > 0) this.#sources.monitors.startCertificateCheck();
    const attempts = await Promise.all(
      this.#unopenedListeners.map(async (listener) => ({
        listener,
        findings: await this.#listenWithFallback(listener),
      })),
    );
    this.#unopenedListeners = attempts
      .filter(({ findings }) => findings.length > 0)
      .map(({ listener }) => listener);
    const member = this.#memberContext;
    if (this.#mayStartStandIn && member !== undefined) {
      this.#mayStartStandIn = false;
      const { state } = member;
      // The stand-in is a temporary listener that answers `ruok` and /status on the client port until the JVM starts.
      // It is not needed in Kubernetes, where peers and probes can always reach the health port.
      if (
        state.member.peers.length > 0 &&
        hasNoEnsembleData(state.volume) &&
        detectPlatform() !== 'kubernetes'
      )
        this.#standIn = await startClientPortStandIn(state.member.config.settings, this.#handleRequest);
    }
    return attempts.flatMap(({ findings }) => findings);
  }

  /** Frees the client port for the JVM, by closing the temporary listener (the stand-in) if one is open. */
  async releaseClientPort(): Promise<void> {
    this.#mayStartStandIn = false;
    await this.#standIn?.close();
    this.#standIn = undefined;
  }

  /** Opens one port. If the default health port is in use, the endpoint falls back to a port that is derived from the server id. */
  async #listenWithFallback(listener: HttpListener): Promise<Finding[]> {
    const { settings } = this.#resolution;
    const config = this.#resolution.unvalidatedConfig;
    const findings = await startHttpListener(settings.healthAddress, listener);
    const isHealthPort = listener.variable === 'ZK_HEALTH_PORT';
    if (!isHealthPort || !mayUseFallbackHealthPort(settings.healthPort) || config === undefined)
      return findings;
    const portFilePath = getHealthPortFilePath(settings.confDir);
    if (findings.length === 0) {
      tryOrUndefined(() => rmSync(portFilePath, { force: true }));
      return findings;
    }
    // Do not fall back to another port before this process has the volume lock. Until then, the default port may belong
    // to the previous supervisor of this member, which is about to release it.
    if (this.#sources.lock.volume === undefined) return findings;
    const fallbackPort = getFallbackHealthPort(config.ensemble.myid);
    if ((await startHttpListener(settings.healthAddress, { ...listener, port: fallbackPort })).length > 0)
      return findings;
    this.#fallbackPort = fallbackPort;
    this.#sources.log.write(
      'info',
      `port ${DEFAULT_HEALTH_PORT} is in use, so the health endpoint listens on port ${fallbackPort}`,
    );
    tryOrUndefined(() => {
      mkdirSync(settings.confDir, { recursive: true });
      replaceFileSync(portFilePath, `${fallbackPort}\n`, 0o644);
    });
    return [];
  }

  #createRequestHandler(): RequestHandler {
    const { settings } = this.#resolution;
    const { peerKey } = settings;
    const logFailure = throttleLog((problem) => this.#sources.log.write('warn', problem));
    const queryZooKeeper = cacheWithTtl(
      (command: FourLetterCommand) => this.#queryServer(command),
      CACHE_TTL_MS,
      monotonicMs,
      // The startup probe passes after ZooKeeper's first response, so no other probe may reuse an earlier failure.
      () => this.#sources.lifecycle.startedInMs,
    );
    const sampleReplica = cacheWithTtl(
      () => this.#sources.monitors.replicaMonitor.sample(settings, queryZooKeeper('mntr')),
      CACHE_TTL_MS,
      monotonicMs,
    );
    const readLastBackupTime = createVolumeReader(() => readLastBackupTimeAsync(settings));
    const routeRequest = createHealthHandler({
      getSupervisorState: () => this.#getSupervisorStatus(),
      queryZooKeeper,
      sampleReplica: () => sampleReplica(undefined),
      refreshMetrics: async () => {
        this.#lastBackupMs = await readLastBackupTime();
      },
      counters: this.#counters,
      clock: monotonicMs,
      renderPage: settings.healthPage
        ? (localStatus, disablesRefresh) => this.#renderWebPage(localStatus, disablesRefresh)
        : undefined,
      ...(peerKey && { sign: (nonce: string, body: string) => signWithPeerKeys(peerKey, nonce, body) }),
    });
    return async (request) => {
      try {
        if (isReconfigRequest(request.url, settings))
          this.#memberContext?.membership.noteReconfigRequest(
            findReconfigRequester(request.url, request.remoteAddress),
          );
        return await routeRequest(request);
      } catch (error) {
        logFailure(
          `the health endpoint could not handle a request for ${request.url}: ${getErrorMessage(error)}`,
        );
        throw error;
      }
    };
  }

  async #renderWebPage(localStatus: string, disablesRefresh: boolean): Promise<HealthResponse> {
    // The code of the status page is loaded on demand. If the import fails, for example for lack of memory, the next
    // request tries again.
    const { createWebPageHandler } = await import('./web-page-handler.ts');
    // The page handler needs only the members from the settings, because it looks up the committed dynamic
    // configuration itself.
    this.#webPageHandler ??= createWebPageHandler(this.#resolution.unvalidatedConfig);
    return this.#webPageHandler(localStatus, disablesRefresh);
  }

  async #queryServer(command: FourLetterCommand): Promise<RequestResult> {
    // ZooKeeper is not running while the temporary listener (the stand-in) has the client port. Report the connection
    // as refused, because a real query would be answered by that listener instead of ZooKeeper.
    if (this.#standIn !== undefined) return { kind: 'refused', tookMs: 0 };
    const result = await queryLocalServer(this.#resolution.settings, command, QUERY_TIMEOUT_MS);
    incrementCounter(this.#counters.commands, { word: command, ending: result.kind }, result.tookMs);
    if (command === 'srvr') {
      this.#noQuorumSinceMs = updateNoQuorumSince(
        this.#noQuorumSinceMs,
        interpretSrvrResult(result),
        Date.now(),
      );
      if (this.#noQuorumSinceMs !== undefined) this.#sources.monitors.resumeSyncMonitor();
    }
    return result;
  }

  #collectRuntimeMetrics(pid: number): MetricFamily[] {
    // Scheduled backups should have been running since the first start on this volume.
    const firstStart = this.#memberContext?.state.volume.stateData?.firstStart;
    const expectedSinceMs =
      this.#resolution.settings.isBackupScheduled && firstStart ? Date.parse(firstStart) : undefined;
    return [...collectRuntimeMetrics(pid), ...buildBackupMetrics(this.#lastBackupMs, expectedSinceMs)];
  }

  /** Reads the JVM's sockets, because ZooKeeper would count a test connection as a failed handshake. */
  #findUnopenedTlsPort(pid: number): number | undefined {
    const tlsPort = this.#access?.find(({ name }) => name === 'client-tls')?.port;
    if (tlsPort === undefined || this.#hasOpenedTlsPort) return undefined;
    const openPorts = this.#listSockets(pid).map(({ port }) => port);
    this.#hasOpenedTlsPort = openPorts.includes(tlsPort);
    // Without the plaintext port, either that fails the probe, or the sockets cannot be read.
    return !this.#hasOpenedTlsPort && openPorts.includes(this.#resolution.settings.clientPort)
      ? tlsPort
      : undefined;
  }

  #getPendingStop(): PendingStop | undefined {
    if (this.#sources.isWaitingToStop()) return 'shutdown';
    const { phase } = this.#sources.lifecycle;
    const isRunning = phase === 'starting' || phase === 'serving';
    return isRunning && this.announcedStops.isHoldPending ? 'hold' : undefined;
  }

  #getSupervisorStatus(): SupervisorSnapshot {
    const { settings } = this.#resolution;
    const config = this.#resolution.config;
    const { startedAtMs, lifecycle, monitors } = this.#sources;
    const { phase, jvm, startedInMs } = lifecycle;
    const member = this.#memberContext;
    const waiting = this.#sources.waiting.current;
    const pid = phase === 'stopped' ? undefined : jvm?.pid;
    // The hash of the configuration is computed on the first request, so that it does not delay the startup. The
    // snapshot size is left out of the hash, because it differs between members that have the same configuration.
    if (config !== undefined)
      this.#configFingerprint ??= computeConfigFingerprint(
        buildMaskedPlan({ ...config.input, snapshotBytes: undefined }),
      );
    return {
      phase,
      jvmRunning: pid !== undefined,
      hasSeenImok: startedInMs !== undefined,
      // A member that is fetching all its data from the leader is reported as ready only once it serves clients.
      // Otherwise a rolling update would stop the next member too early.
      readiness: member?.state.isResyncing ? 'serving' : settings.readiness,
      metricNames: settings.metricNames,
      hidesZnodeNames: !settings.hasNamespaceMetrics,
      zone: settings.zone,
      nowMs: Date.now(),
      startedAtMs,
      jvmStarts: jvm?.startedAtMs === undefined ? 0 : 1,
      jvmStartedAtMs: jvm?.startedAtMs,
      timeToImokMs: startedInMs,
      withoutQuorumSinceMs: this.#noQuorumSinceMs,
      activity: pid === undefined ? undefined : monitors.syncActivity,
      heapUsage: pid === undefined ? undefined : () => readHeapUsage(readJvmStats(pid).counters),
      runtimeMetrics: pid === undefined ? undefined : () => this.#collectRuntimeMetrics(pid),
      stall: pid === undefined ? undefined : member?.state.stall,
      hasSoundPeer: member?.state.hasSoundPeer,
      slowingSamples: member?.state.slowingSamples,
      waiting,
      pendingStop: () => this.#getPendingStop(),
      isBootstrapping: member?.state.decision.isBootstrapping === true,
      member:
        member &&
        (() => ({
          ...buildMemberStatus(member.state.observation, member.membership, waiting !== undefined),
          approvedStops: this.announcedStops.approved,
        })),
      access: () =>
        this.#access && addOpenSockets(this.#access, pid === undefined ? [] : this.#listSockets(pid)),
      certificates: monitors.certificates,
      unusableStore: monitors.unusableStore,
      restore: describeRestore(member?.state.volume.stateData),
      logLevels: this.#sources.getLogLevels(),
      lastBackupMs: this.#lastBackupMs,
      dataVerdict: monitors.replicaMonitor.verdict,
      dataMark: monitors.replicaMonitor.mark,
      turnsClientsAway: monitors.replicaMonitor.turnsClientsAway,
      isRemoved: member && isRemovedMember(member.state.observation, member.membership.wasMember),
      firstJoinProblem: member?.state.observation.hasServed ? undefined : member?.state.firstJoinProblem,
      findUnopenedTlsPort: pid === undefined ? undefined : () => this.#findUnopenedTlsPort(pid),
      isPodKept: member?.membership.isPodKept,
      findings: this.#resolution.findingStore.findings,
      configFingerprint: this.#configFingerprint,
      entrypointVersion: packageJson.version,
      myid: config?.ensemble.myid,
      zookeeperVersion: config && formatZooKeeperVersion(config.distribution.version),
      clientPort: config?.settings.clientPort,
      resources: () => monitors.getResourceUsage(),
      configuredVoters: config && listVotingMembers(config.ensemble).length,
    };
  }
}

/** A restore writes a new state file, so its first start is the time of the restore. */
function describeRestore(stateData: StateFileData | undefined): SupervisorSnapshot['restore'] {
  if (stateData?.restore === undefined || stateData.restore.epoch !== stateData.restored) return undefined;
  const { epoch, hasServed, isConfirmed } = stateData.restore;
  return { epoch, since: stateData.firstStart, hasServed, isConfirmed };
}

/**
 * Starts an HTTP server on one port. Returns no findings on success, or one finding that explains why the port cannot
 * be opened.
 */
async function startHttpListener(address: string | undefined, listener: HttpListener): Promise<Finding[]> {
  try {
    await startHealthServer({ address, port: listener.port, handleRequest: listener.handleRequest });
    return [];
  } catch (error) {
    const code = errorCode(error);
    if (code === undefined) throw error;
    return [createPortFinding(code, listener, address)];
  }
}

/** Creates the finding for a port that cannot be opened. `code` is the system error code, such as EADDRINUSE. */
export function createPortFinding(
  code: string,
  { port, variable }: Pick<HttpListener, 'port' | 'variable'>,
  address: string | undefined,
): Finding {
  const isHealthPort = variable === 'ZK_HEALTH_PORT';
  const alternativeRemedy = isHealthPort
    ? 'or 0 to disable the health endpoint'
    : 'or remove this port from the list';
  const createFindingForPort = (problem: string, remedy = `set another port, ${alternativeRemedy}`) =>
    createFinding(isHealthPort ? 'ZK-NETWORK-002' : 'ZK-NETWORK-003', { subject: variable, problem, remedy });
  switch (code) {
    case 'EADDRINUSE':
      return createFindingForPort(`port ${port} is in use by another process`);
    case 'EACCES':
      return createFindingForPort(
        `this user is not permitted to open port ${port}`,
        `set a port of 1024 or higher, ${alternativeRemedy}`,
      );
    case 'EADDRNOTAVAIL':
      return createFindingForPort(
        `port ${port} cannot be opened on ZK_HEALTH_ADDRESS ${address}, because this host has no such address`,
        'correct ZK_HEALTH_ADDRESS, or unset it to listen on all addresses',
      );
    default:
      return createFindingForPort(`port ${port} cannot be opened (${code})`);
  }
}

/**
 * Returns the time at which the server lost its quorum, or undefined if it has a quorum. If the `srvr` result says
 * nothing about the quorum, the previous time (`sinceMs`) is returned. For example, a paused JVM does not respond but
 * may still have its quorum.
 */
export function updateNoQuorumSince(
  sinceMs: number | undefined,
  srvr: SrvrResult,
  nowMs: number,
): number | undefined {
  if (srvr.serving) return srvr.mode === 'read-only' ? (sinceMs ?? nowMs) : undefined;
  return srvr.cause === 'no-quorum' ? (sinceMs ?? nowMs) : sinceMs;
}
