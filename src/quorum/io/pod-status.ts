/** Reads and patches the subresource `status` of the pods in this pod's namespace. */
import { describeErrno, errorCode } from '../../platform/errors.ts';
import {
  type ApiRequest,
  type ApiResponse,
  readApiAccess,
  requestApi,
} from '../../platform/network/kubernetes-api.ts';
import type { PodStatus } from '../dead-pods.ts';

const TIMEOUT_MS = 8_000;
/** The API server that a request reaches may have been on the node that has died. */
const ATTEMPT_TIMEOUT_MS = 2_000;

/** Returns undefined if the pod does not exist. */
export async function readPodStatus(name: string, signal: AbortSignal): Promise<PodStatus | undefined> {
  const response = await requestStatus(name, { method: 'GET', signal });
  if (response.status !== 200) return undefined;
  const { metadata, status = {} } = JSON.parse(response.body);
  const conditions: { type: string; status: string }[] = status.conditions ?? [];
  const podIPs: { ip: string }[] = status.podIPs ?? (status.podIP ? [{ ip: status.podIP }] : []);
  return {
    name,
    resourceVersion: metadata.resourceVersion,
    addresses: podIPs.map(({ ip }) => ip),
    isInService:
      !metadata.deletionTimestamp &&
      conditions.some((condition) => condition.type === 'Ready' && condition.status === 'True'),
  };
}

/** Sets the condition `Ready` to `False`. Returns false if the pod has changed since it was read. */
export async function markPodNotReady(
  pod: PodStatus,
  message: string,
  signal: AbortSignal,
): Promise<boolean> {
  const now = new Date().toISOString().replace(/\.\d+/, '');
  const ready = {
    type: 'Ready',
    status: 'False',
    reason: 'HostUnreachable',
    message,
    lastTransitionTime: now,
  };
  // `kubectl describe pod` does not show the message of a condition.
  const annotations = { 'zk-entrypoint/last-marked-not-ready': `${now}: ${message}` };
  const response = await requestStatus(pod.name, {
    method: 'PATCH',
    headers: { 'content-type': 'application/strategic-merge-patch+json' },
    body: JSON.stringify({
      metadata: { resourceVersion: pod.resourceVersion, annotations },
      status: { conditions: [ready] },
    }),
    isRepeatable: true,
    signal,
  });
  return response.status === 200;
}

/** Throws unless the request succeeds, or the pod is gone (404) or has changed (409). */
async function requestStatus(name: string, request: Omit<ApiRequest, 'path'>): Promise<ApiResponse> {
  const access = readApiAccess(process.env);
  if (access === undefined) throw new Error('this container has no ServiceAccount token');
  const response = await requestApi(access, {
    ...request,
    path: `/api/v1/namespaces/${access.namespace}/pods/${name}/status`,
    signal: AbortSignal.any([request.signal, AbortSignal.timeout(TIMEOUT_MS)]),
    attemptTimeoutMs: ATTEMPT_TIMEOUT_MS,
  }).catch((error) => {
    const cause = errorCode(error) === 'ABORT_ERR' ? 'timeout' : describeErrno(error);
    throw new Error(`the Kubernetes API server does not respond (${cause})`);
  });
  if ([200, 404, 409].includes(response.status)) return response;
  throw new Error(
    `the Kubernetes API server responded with HTTP ${response.status} to ${request.method} pods/${name}/status`,
  );
}
