import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { RequestOptions } from 'node:https';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { PeerCertificate } from 'node:tls';
import type { Variables } from '../../util/input.ts';
import { monotonicMs } from '../clock.ts';
import { describeErrno, tryOrUndefined } from '../errors.ts';
import { readText, tryReadText } from '../fs/read.ts';

/** The kubelet mounts the service account token here (Kubernetes, "Configure Service Accounts for Pods"). */
const SERVICE_ACCOUNT_DIR = '/var/run/secrets/kubernetes.io/serviceaccount';

const REQUEST_TIMEOUT_MS = 2_000;
const RETRY_DELAY_MS = 200;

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
  return { namespace, options: { host, port, ca, headers, checkServerIdentity } };
}

/**
 * Reads `spec.replicas` and `spec.ordinals.start` of a StatefulSet in this pod's namespace. One that is
 * deleted, or being deleted, has 0 replicas. Returns undefined outside a pod or without a token. Retries until the timeout, because an API server can be overloaded (429,
 * 503) or one of several can be down. Never rejects.
 */
export async function readStatefulSetSize(
  name: string,
  variables: Variables,
  timeoutMs: number,
  serviceAccountDir = SERVICE_ACCOUNT_DIR,
): Promise<StatefulSetSize | undefined> {
  const access = readApiAccess(variables, serviceAccountDir);
  if (access === undefined) return undefined;
  const path = `/apis/apps/v1/namespaces/${access.namespace}/statefulsets/${name}`;
  const deadlineMs = monotonicMs() + timeoutMs;
  for (;;) {
    const signal = AbortSignal.timeout(Math.ceil(Math.min(REQUEST_TIMEOUT_MS, deadlineMs - monotonicMs())));
    const result = await fetchStatefulSetSize({ ...access.options, path, signal });
    if (!('problem' in result) || result.isFinal || monotonicMs() + 2 * RETRY_DELAY_MS > deadlineMs)
      return result;
    await sleep(RETRY_DELAY_MS);
  }
}

/**
 * Verifies that the API server's certificate matches the host. For an IP address, OpenSSL's check is tried
 * first. The default check in Node 22.23, 24.17, 24.18 and 26.4 never matches an IPv6 address
 * (nodejs/node#64144).
 */
function checkServerIdentity(host: string, certificate: PeerCertificate): Error | undefined {
  const { X509Certificate } = process.getBuiltinModule('node:crypto');
  const matchesIpAddress =
    isIP(host) !== 0 && new X509Certificate(certificate.raw).checkIP(host) !== undefined;
  return matchesIpAddress
    ? undefined
    : process.getBuiltinModule('node:tls').checkServerIdentity(host, certificate);
}

async function fetchStatefulSetSize(
  options: RequestOptions,
): Promise<StatefulSetSize & { readonly isFinal?: boolean }> {
  const request = process.getBuiltinModule('node:https').get(options);
  // If the connection fails in the middle of the response, Node emits the error on both the response and the
  // request. Ignore it on the request, where an unhandled error would crash the process.
  request.on('error', () => undefined);
  try {
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    const { statusCode: status = 0 } = response;
    const responseBody = (await response.setEncoding('utf8').toArray()).join('');
    if (status === 404) return DELETED;
    // Only 429 and 5xx responses are retried. Others, such as Forbidden, would not change on a retry.
    if (status !== 200)
      return { problem: `responded with HTTP ${status}`, isFinal: status < 500 && status !== 429 };
    const { metadata, spec } = JSON.parse(responseBody);
    if (metadata?.deletionTimestamp) return DELETED;
    // If a field is missing, use its default in the Kubernetes API.
    return {
      replicas: spec.replicas ?? 1,
      ordinalsStart: spec.ordinals?.start ?? 0,
    };
  } catch (error) {
    return { problem: options.signal?.aborted ? 'did not respond in time' : describeErrno(error) };
  }
}
