import { isReady } from '../operations/cluster/resources.ts';
import { findEnsemble } from '../operations/cluster/select-ensemble.ts';
import type { Session } from '../operations/session.ts';
import { describeDeclaration, QUERY_TIMEOUT_MS } from '../operations/upgrade-status/release.ts';

/**
 * Returns a text that changes whenever a rollout may have a different outcome: if a StatefulSet is changed, paused or
 * resumed, or if a pod is replaced or changes its readiness. It asks only the API server, and no member.
 */
export async function readFingerprint({ cluster }: Session, name: string): Promise<string> {
  const { pods, statefulsets } = await cluster.get(['statefulsets', 'pods'], { timeoutMs: QUERY_TIMEOUT_MS });
  const members = findEnsemble(name, pods, statefulsets)?.pods ?? [];
  return JSON.stringify([
    describeDeclaration(name, statefulsets),
    members.map((pod) => [pod.metadata.uid, isReady(pod)]),
  ]);
}
