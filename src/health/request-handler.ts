import type { ReplicaSample } from '../quorum/replica-sample.ts';
import { parseQueryString } from '../util/query-string.ts';
import type { RequestResult } from '../util/request-result.ts';
import type { FourLetterCommand } from '../zookeeper/four-letter/query-result.ts';
import type { HealthRequest } from './parse-request.ts';
import {
  createTextResponse,
  type HealthResponse,
  isReadMethod,
  listRequiredCommands,
  matchRoute,
  respondToRequest,
} from './routes.ts';
import { incrementCounter, type RequestCounters, type SupervisorSnapshot } from './supervisor-state.ts';

export interface HealthHandlerDeps {
  /**
   * Returns the current state of the supervisor. The handler calls this function several times per request, so it
   * must be fast.
   */
  getSupervisorState(): SupervisorSnapshot;
  /** Sends a four-letter command to ZooKeeper. This function applies its own cache and timeout, and never rejects. */
  queryZooKeeper(command: FourLetterCommand): Promise<RequestResult>;
  /** Samples the local server's data. This function applies its own cache and timeout, and never rejects. */
  sampleReplica?(): Promise<ReplicaSample | undefined>;
  /** Refreshes the metrics that come from the volume. This function applies its own timeout, and never rejects. */
  refreshMetrics?(): Promise<void>;
  readonly counters: RequestCounters;
  /**
   * Renders the status web page from the body of this member's /status response. Undefined if the page is disabled.
   */
  readonly renderPage?:
    | ((localStatus: string, disableRefresh: boolean) => Promise<HealthResponse>)
    | undefined;
  /**
   * Signs a response body and the requesting member's nonce with the secret key that all members share (the peer
   * key). Absent if no peer key is configured.
   */
  sign?(nonce: string, body: string): string;
  /** Returns the current time in milliseconds. */
  clock(): number;
}

/**
 * The response header that carries the signatures made with the members' shared key. Earlier versions of
 * zk-entrypoint look for this exact header name, so it must not change.
 */
export const SIGNATURES_HEADER = 'Zk-Entrypoint-Marks';

/**
 * How long the /metrics and /status responses are cached, so that a flood of requests does not keep the supervisor
 * busy.
 */
const RESPONSE_CACHE_MS = 100;

/** Creates the request handler of the health port. */
export function createHealthHandler(
  deps: HealthHandlerDeps,
): (request: HealthRequest) => Promise<HealthResponse> {
  const { getSupervisorState, queryZooKeeper, sampleReplica, counters, renderPage, sign, clock } = deps;

  const computeResponse = async (request: HealthRequest): Promise<HealthResponse> => {
    const initialState = getSupervisorState();
    const pendingQueries = listRequiredCommands(request, initialState).map(
      async (command) => [command, await queryZooKeeper(command)] as const,
    );
    const needsSample = request.url === '/status?verbose' && pendingQueries.length > 0;
    const [replica] = await Promise.all([
      needsSample ? sampleReplica?.() : undefined,
      (needsSample || matchRoute(request.url) === '/metrics') && deps.refreshMetrics?.(),
    ]);
    const commandResults = Object.fromEntries(await Promise.all(pendingQueries));
    // Read the supervisor's state again, because a shutdown may have begun while ZooKeeper was being queried.
    const supervisor = getSupervisorState();
    // A result from before ZooKeeper's first response would make the running server look dead.
    if (supervisor.hasSeenImok && !initialState.hasSeenImok) return computeResponse(request);
    return respondToRequest(request, { supervisor, commandResults, counters, replica });
  };
  const getCachedResponse = cacheWithTtl(
    (url: string) => computeResponse({ method: 'GET', url }),
    RESPONSE_CACHE_MS,
    clock,
    () => getSupervisorState().hasSeenImok,
  );

  return async (request) => {
    const startedAtMs = clock();
    const { method, url } = request;
    const path = matchRoute(url);
    const query = parseQueryString(url);
    const isPageRequest = path === '/' && renderPage !== undefined && isReadMethod(method);
    const isCacheable = isReadMethod(method) && (path === '/metrics' || path === '/status');
    const verboseSuffix = isPageRequest || query.has('verbose') ? '?verbose' : '';
    const routeResponse = await (isPageRequest || isCacheable
      ? getCachedResponse(`${isPageRequest ? '/status' : path}${verboseSuffix}`)
      : computeResponse(request));
    const response = isPageRequest ? await renderPage(routeResponse.body, query.has('still')) : routeResponse;
    const probe = path === '/' ? 'page' : (path?.slice(1) ?? 'other');
    const result = response.status === 200 ? 'ok' : 'failed';
    incrementCounter(counters.requests, { probe, result }, clock() - startedAtMs);
    // Sign only /status responses. Other members rely on no other route, and no other program can choose the content
    // of /status to get it signed.
    const nonce = path === '/status' ? query.get('nonce') : null;
    if (nonce === null || sign === undefined) return response;
    return { ...response, headers: { [SIGNATURES_HEADER]: sign(nonce, response.body) } };
  };
}

/**
 * Wraps an async function with a cache. Concurrent calls with the same key share one result, and that result is
 * reused for `ttlMs` after its promise settles. A change in the value of `getVersion` invalidates all results.
 */
export function cacheWithTtl<Key, Result>(
  load: (key: Key) => Promise<Result>,
  ttlMs: number,
  clock: () => number,
  getVersion?: () => unknown,
): (key: Key) => Promise<Result> {
  const cache = new Map<Key, { readonly result: Promise<Result>; expiresAtMs: number }>();
  let cachedVersion: unknown;
  return (key) => {
    const version = getVersion?.();
    if (version !== cachedVersion) cache.clear();
    cachedVersion = version;
    const cachedEntry = cache.get(key);
    if (cachedEntry !== undefined && clock() < cachedEntry.expiresAtMs) return cachedEntry.result;
    const entry = { result: load(key), expiresAtMs: Number.POSITIVE_INFINITY };
    cache.set(key, entry);
    const startExpiryCountdown = () => {
      entry.expiresAtMs = clock() + ttlMs;
    };
    entry.result.then(startExpiryCountdown, startExpiryCountdown);
    return entry.result;
  };
}

/** Restricts a request handler to /metrics. Every other path returns 404. */
export function restrictToMetrics(
  handler: (request: HealthRequest) => Promise<HealthResponse>,
): typeof handler {
  return async (request) =>
    matchRoute(request.url) === '/metrics'
      ? handler(request)
      : createTextResponse(404, 'this port serves only /metrics\n');
}
