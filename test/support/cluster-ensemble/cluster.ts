import { join } from 'node:path';
import { execa } from 'execa';
import { retryAssertions } from '../poll.ts';

export const REPOSITORY = join(import.meta.dirname, '../../..');

/** The name under which scripts/lib/cluster/suite.sh loads the image under test on every node. */
export const IMAGE = { registry: 'registry.example', repository: 'zk-entrypoint', tag: '3.9' } as const;
export const IMAGE_NAME = `${IMAGE.registry}/${IMAGE.repository}:${IMAGE.tag}`;

/** The timeout for one step of a cluster test. It is long, so that a busy machine does not fail the test. */
export const STEP_TIMEOUT_MS = 480_000;

/**
 * Returns the name and kubeconfig of the test cluster, which `scripts/cluster exec` puts in the environment.
 * KUBECONFIG is ignored, so that running vitest by hand can never touch the user's own cluster.
 */
export function getSelectedCluster(): { readonly name: string; readonly kubeconfig: string } {
  const { ZK_ENTRYPOINT_CLUSTER: name, ZK_ENTRYPOINT_CLUSTER_KUBECONFIG: kubeconfig } = process.env;
  if (!name || !kubeconfig) throw new Error('no test cluster is selected: run scripts/test --cluster');
  return { name, kubeconfig };
}

/**
 * Cuts the power of a node or boots it again. Only tests in `test/e2e/cluster/exclusive` may call this
 * function, because it affects every pod on the node.
 */
export async function setNodePower(node: string, state: 'on' | 'off'): Promise<void> {
  await execa(join(REPOSITORY, 'scripts/cluster'), [
    '--name',
    getSelectedCluster().name,
    'node',
    state,
    node,
  ]);
}

/**
 * Retries `check` until it no longer throws, and returns its result. After STEP_TIMEOUT_MS, throws the last
 * error.
 */
export function eventually<T>(check: () => T | Promise<T>, intervalMs = 2_000): Promise<T> {
  return retryAssertions(check, { timeoutMs: STEP_TIMEOUT_MS, intervalMs });
}
