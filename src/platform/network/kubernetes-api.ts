import type { IncomingMessage } from 'node:http';
import type { RequestOptions } from 'node:https';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Variables } from '../../util/input.ts';
import { describeErrno, errorCode, tryOrUndefined } from '../errors.ts';
import { readText, tryReadText } from '../fs/read.ts';

/** The kubelet mounts the service account token here (Kubernetes, "Configure Service Accounts for Pods"). */
const SERVICE_ACCOUNT_DIR = '/var/run/secrets/kubernetes.io/serviceaccount';

const REQUEST_TIMEOUT_MS = 2_000;
const FIRST_RETRY_DELAY_MS = 200;
const MAX_RETRY_DELAY_MS = 1_000;

/**
 * The desired size of a StatefulSet, or why it could not be read. `problem` has no subject (for example "did
 * not respond in time"), because the caller puts "the API server" in front of it.
 */
type StatefulSetSize =
  | { readonly replicas: number; readonly ordinalsStart: number; readonly isDeleted?: true }
  | { readonly problem: string };

const DELETED: StatefulSetSize = { replicas: 0, ordinalsStart: 0, isDeleted: true };

export function hasServiceAccountToken({ KUBERNETES_SERVICE_HOST: host }: Variables): boolean {
  return host !== undefined && tryReadText(join(SERVICE_ACCOUNT_DIR, 'token')) !== undefined;
}

/** Returns this pod's namespace, and the options for a request to the API server. Undefined outside a pod or without a token. */
export function readApiAccess(
  { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port }: Variables,
  serviceAccountDir = SERVICE_ACCOUNT_DIR,
) {
  const credentials = tryOrUndefined(() =>
    ['token', 'namespace', 'ca.crt'].map((file) => readText(join(serviceAccountDir, file)).trim()),
  );
  if (host === undefined || credentials === undefined) return undefined;
  const [token, namespace = '', ca] = credentials;
  const headers = { authorization: `Bearer ${token}`, accept: 'application/json' };
  return { namespace, options: { host, port, ca, headers } };
}

export type ApiAccess = NonNullable<ReturnType<typeof readApiAccess>>;

export interface ApiRequest {
  readonly method: 'GET' | 'DELETE' | 'PATCH' | 'POST';
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** True if a change does no harm when it is applied twice. A GET always counts as repeatable. */
  readonly isRepeatable?: boolean;
  /** Ends the request and its retries. */
  readonly signal: AbortSignal;
  /** Limits each attempt, so that the next one can reach another API server. */
  readonly attemptTimeoutMs?: number;
}

export interface ApiResponse {
  readonly status: number;
  readonly body: string;
  readonly retryAfterMs?: number;
}

/** Sends a request to the API server, with the retries of `retryRequest`. */
export function requestApi(access: ApiAccess, request: ApiRequest): Promise<ApiResponse> {
  const { method, isRepeatable = method === 'GET', signal } = request;
  return retryRequest(() => sendRequest(access, request), isRepeatable, signal);
}

/**
 * Repeats a request that the server has not handled, which it reports with 429, or with a 5xx and Retry-After (client-go,
 * rest/with_retry.go). A repeatable request is also retried after any other 5xx or a failed connection. Once the signal is
 * aborted, the last outcome stands.
 */
export async function retryRequest<Response extends ApiResponse>(
  send: () => Promise<Response>,
  isRepeatable: boolean,
  signal: AbortSignal,
): Promise<Response> {
  let outcome: Response | Error | undefined;
  for (let delayMs = FIRST_RETRY_DELAY_MS; ; delayMs = Math.min(2 * delayMs, MAX_RETRY_DELAY_MS)) {
    const current = await send().catch((error: Error) => error);
    // The attempt that the signal cuts short does not tell the cause.
    if (!(current instanceof Error && signal.aborted && isRepeatable && outcome)) outcome = current;
    const retryAfterMs = outcome instanceof Error ? undefined : outcome.retryAfterMs;
    const isTemporary =
      outcome instanceof Error
        ? isRepeatable
        : outcome.status === 429 || (outcome.status >= 500 && (isRepeatable || retryAfterMs !== undefined));
    if (isTemporary) {
      await sleep(retryAfterMs || delayMs, undefined, { signal }).catch(() => undefined);
      if (!signal.aborted) continue;
    }
    if (outcome instanceof Error) throw outcome;
    return outcome;
  }
}

async function sendRequest(
  { options }: ApiAccess,
  { method, path, headers, body, signal: callerSignal, attemptTimeoutMs }: ApiRequest,
): Promise<ApiResponse> {
  const signal = attemptTimeoutMs
    ? AbortSignal.any([callerSignal, AbortSignal.timeout(attemptTimeoutMs)])
    : callerSignal;
  const requestOptions: RequestOptions = {
    ...options,
    method,
    path,
    signal,
    headers: { ...options.headers, ...headers },
  };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    process.getBuiltinModule('node:https').request(requestOptions, resolve).on('error', reject).end(body);
  });
  return readResponse(response);
}

export async function readResponse(response: IncomingMessage): Promise<ApiResponse> {
  const retryAfter = response.headers['retry-after'];
  return {
    status: response.statusCode ?? 0,
    body: (await response.setEncoding('utf8').toArray()).join(''),
    ...(retryAfter !== undefined && { retryAfterMs: Number(retryAfter) * 1_000 }),
  };
}

/**
 * Reads `spec.replicas` and `spec.ordinals.start` of a StatefulSet in this pod's namespace. One that is deleted, or being
 * deleted, has 0 replicas. Returns undefined outside a pod or without a token. Never rejects.
 */
export async function readStatefulSetSize(
  name: string,
  variables: Variables,
  timeoutMs: number,
  serviceAccountDir = SERVICE_ACCOUNT_DIR,
): Promise<StatefulSetSize | undefined> {
  const access = readApiAccess(variables, serviceAccountDir);
  if (access === undefined) return undefined;
  try {
    const { status, body } = await requestApi(access, {
      method: 'GET',
      path: `/apis/apps/v1/namespaces/${access.namespace}/statefulsets/${name}`,
      signal: AbortSignal.timeout(Math.ceil(timeoutMs)),
      attemptTimeoutMs: Math.ceil(Math.max(REQUEST_TIMEOUT_MS, timeoutMs / 2)),
    });
    if (status === 404) return DELETED;
    if (status !== 200) return { problem: `responded with HTTP ${status}` };
    const { metadata, spec } = JSON.parse(body);
    if (metadata?.deletionTimestamp) return DELETED;
    // If a field is missing, use its default in the Kubernetes API.
    return { replicas: spec.replicas ?? 1, ordinalsStart: spec.ordinals?.start ?? 0 };
  } catch (error) {
    return { problem: errorCode(error) === 'ABORT_ERR' ? 'did not respond in time' : describeErrno(error) };
  }
}
