import { escapeAndJoinLines, stringifyEscapedJson } from '../util/escape.ts';
import { parseQueryString } from '../util/query-string.ts';
import type { FourLetterCommand } from '../zookeeper/four-letter/query-result.ts';
import { evaluateRuok, interpretSrvrResult } from '../zookeeper/four-letter/responses.ts';
import { formatMetricsResponse } from './metrics/metrics.ts';
import type { HealthRequest } from './parse-request.ts';
import {
  evaluateLiveness,
  evaluateReadiness,
  evaluateStartup,
  isStopping,
  listFailedChecks,
  type ProbeEvaluation,
} from './probes.ts';
import { buildStatusJson } from './status-json.ts';
import type { ProbeInput, RouteInput, SupervisorSnapshot } from './supervisor-state.ts';

/** An HTTP response. It never echoes any part of the request. For HEAD, the server omits the body. */
export interface HealthResponse {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

interface Route {
  /** Returns the minimal set of four-letter commands that the route needs while the JVM is running. */
  commands(state: SupervisorSnapshot, verbose: boolean): readonly FourLetterCommand[];
  respond(state: RouteInput, verbose: boolean): HealthResponse;
}

const ROUTES = {
  // Used by the kubelet's livenessProbe, `zk-entrypoint live` and zk-live.
  '/livez': {
    commands: ({ phase }) => (phase === 'serving' ? ['ruok', 'srvr'] : []),
    respond: (state, verbose) => formatProbeResponse('livez', evaluateLiveness(toProbeInput(state)), verbose),
  },
  // Used by the kubelet's readinessProbe, `zk-entrypoint ready` and zk-ready. A ready pod is added to the client
  // Service.
  '/readyz': {
    commands: (state) => (isStopping(state) ? [] : [state.readiness === 'serving' ? 'srvr' : 'ruok']),
    respond: (state, verbose) =>
      formatProbeResponse('readyz', evaluateReadiness(toProbeInput(state)), verbose),
  },
  // Used by zkOk.sh and zookeeper-ready, which the Kubernetes tutorials run as both liveness and readiness probe.
  // This route passes if ZooKeeper responds with `imok`, with or without a quorum.
  '/ruok': {
    commands: (state) => (isStopping(state) ? [] : ['ruok', 'srvr']),
    respond: (state, verbose) => formatProbeResponse('ruok', evaluateCombinedProbe(state), verbose),
  },
  // Used by the kubelet's startupProbe. The kubelet starts the liveness and readiness probes only after this probe
  // has passed once.
  '/startupz': {
    commands: ({ hasSeenImok }) => (hasSeenImok ? [] : ['ruok']),
    respond: (state, verbose) =>
      formatProbeResponse('startupz', evaluateStartup(toProbeInput(state)), verbose),
  },
  // Scraped by Prometheus.
  '/metrics': {
    commands: () => ['mntr', 'srvr'],
    respond: (state) => ({
      status: 200,
      contentType: PROMETHEUS_CONTENT_TYPE,
      body: formatMetricsResponse(state),
    }),
  },
  // Used by peers, by `zk-entrypoint status`, and by operators and their scripts.
  '/status': {
    // Send `mntr` only for `?verbose` requests, because ZooKeeper 3.4 walks the whole data tree to answer it. Other
    // members poll this route without `?verbose` during their startup and shutdown.
    commands: (_, verbose) => (verbose ? ['ruok', 'srvr', 'mntr'] : ['ruok', 'srvr']),
    respond: (state) => {
      const body = `${stringifyEscapedJson(buildStatusJson(state, toProbeInput(state)))}\n`;
      return { status: 200, contentType: JSON_CONTENT_TYPE, body };
    },
  },
  // This route is used only if the web page is disabled. Otherwise `createHealthHandler` serves the page itself.
  '/': {
    commands: () => [],
    respond: () =>
      createTextResponse(
        404,
        'the web page is disabled because ZK_HEALTH_PAGE is false; use /status instead\n',
      ),
  },
} as const satisfies Record<string, Route>;

export type RoutePath = keyof typeof ROUTES;

/**
 * Evaluates /ruok, which acts as both liveness and readiness probe. The probe normally fails until ZooKeeper first
 * responds with `imok`, so that a rolling update does not stop the next pod too early.
 *
 * In three cases a failure would only cause a useless restart, so the more lenient liveness rules apply:
 * - The member is in maintenance mode (the `hold` command) and has no JVM.
 * - The member is starting and bootstraps a new ensemble.
 * - The member is starting and has already passed this probe while it waited for its peers.
 *
 * In the last two cases, a slow JVM can take longer to start than the probe's failure threshold allows.
 */
function evaluateCombinedProbe(state: RouteInput): ProbeEvaluation {
  const { phase, waiting, isBootstrapping } = state.supervisor;
  const isStartingUp = phase === 'starting' || (phase === 'preparing' && waiting === undefined);
  const hasPassedBefore = state.counters.requests.some(
    ({ labels }) => labels['probe'] === 'ruok' && labels['result'] === 'ok',
  );
  const usesLivenessRules =
    waiting?.kind === 'held' || (isStartingUp && (isBootstrapping === true || hasPassedBefore));
  const input = toProbeInput(state);
  return usesLivenessRules
    ? evaluateLiveness(input)
    : evaluateReadiness({
        ...input,
        readiness: 'ruok',
        turnsClientsAway: false,
        firstJoinProblem: undefined,
        findUnopenedTlsPort: undefined,
        unusableStore: undefined,
      });
}

const PROMETHEUS_CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8';
const JSON_CONTENT_TYPE = 'application/json; charset=utf-8';

export function createTextResponse(status: number, body: string): HealthResponse {
  return { status, contentType: 'text/plain; charset=utf-8', body };
}

/** Returns the route for a request URL, ignoring its query string, or undefined if there is none. */
export function matchRoute(url: string): RoutePath | undefined {
  const path = url.split('?', 1)[0] ?? '';
  return Object.hasOwn(ROUTES, path) ? (path as RoutePath) : undefined;
}

/**
 * Returns the four-letter commands that are needed to respond to a request, or none if the request will be rejected.
 * /livez sends `srvr` only to add a note about a lost quorum to its response, and a lost quorum does not make /livez
 * fail.
 */
export function listRequiredCommands(
  { method, url }: HealthRequest,
  state: SupervisorSnapshot,
): readonly FourLetterCommand[] {
  const path = matchRoute(url);
  if (path === undefined || !isReadMethod(method) || !state.jvmRunning) return [];
  return (ROUTES[path] as Route).commands(state, parseQueryString(url).has('verbose'));
}

export function respondToRequest({ method, url }: HealthRequest, state: RouteInput): HealthResponse {
  const path = matchRoute(url);
  if (path === undefined) return createTextResponse(404, 'not found\n');
  if (!isReadMethod(method))
    return { ...createTextResponse(405, 'only GET and HEAD are allowed\n'), headers: { Allow: 'GET, HEAD' } };
  return (ROUTES[path] as Route).respond(state, parseQueryString(url).has('verbose'));
}

/** Checks for GET or HEAD. HEAD gets the same headers as GET, without the body (RFC 9110). */
export function isReadMethod(method: string): boolean {
  return method === 'GET' || method === 'HEAD';
}

/**
 * Formats a probe result in the style of the health endpoints of the Kubernetes API server:
 * https://kubernetes.io/docs/reference/using-api/health-checks/
 */
function formatProbeResponse(
  route: string,
  { ok, checks, notes }: ProbeEvaluation,
  verbose: boolean,
): HealthResponse {
  const checkLines = checks.map(({ name, problem }) =>
    problem === undefined ? `[+]${name} ok` : `[-]${name} failed: ${problem}`,
  );
  const nonVerboseLines = ok ? ['ok', ...notes] : listFailedChecks(checks);
  const lines = verbose
    ? [...checkLines, ...notes, `${route} check ${ok ? 'passed' : 'failed'}`]
    : nonVerboseLines;
  return createTextResponse(ok ? 200 : 503, `${escapeAndJoinLines(lines)}\n`);
}

function toProbeInput({ supervisor, commandResults: { ruok, srvr } }: RouteInput): ProbeInput {
  return { ...supervisor, ruok: ruok && evaluateRuok(ruok), srvr: srvr && interpretSrvrResult(srvr) };
}
