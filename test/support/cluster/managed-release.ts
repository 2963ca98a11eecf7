import { expect } from 'vitest';
import { eventually } from '../../../scripts/lib/cluster-ensemble/cluster.ts';
import { CHART_IMAGE_FLAGS, Ensemble } from '../../../scripts/lib/cluster-ensemble/ensemble.ts';
import type { Namespace } from '../../../scripts/lib/cluster-ensemble/namespace.ts';
import { useNamespace } from './fixtures.ts';

/** The members may share a node, so that five of them fit. */
export const MANAGED_FLAGS = [
  ...CHART_IMAGE_FLAGS,
  '--set=fullnameOverride=zk,managedUpgrades.enabled=true,podAntiAffinityPreset=soft,resources.requests.cpu=100m',
];

/** The release `zk` of the chart, with `managedUpgrades.enabled`. */
export class ManagedRelease extends Ensemble {
  constructor(namespace: Namespace, service = 'zk') {
    super(namespace, { service });
  }

  static async create(prefix: string, replicas = 3, ...flags: readonly string[]): Promise<ManagedRelease> {
    const release = new ManagedRelease(await useNamespace(prefix));
    await release.namespace.helm(
      'install',
      'zk',
      'chart',
      ...MANAGED_FLAGS,
      `--set=replicaCount=${replicas}`,
      ...flags,
    );
    await release.waitUntilHealthy(replicas);
    return release;
  }

  /** Returns what Helm prints, which includes the log of a failed Job. */
  async tryUpgrade(...flags: readonly string[]): Promise<{ isDone: boolean; output: string }> {
    const args = ['upgrade', 'zk', 'chart', '--reuse-values', '--timeout=7m', ...flags];
    const { exitCode, stdout, stderr } = await this.namespace.tryRun('helm', ...args);
    return { isDone: exitCode === 0, output: `${stdout}\n${stderr}` };
  }

  async upgrade(...flags: readonly string[]): Promise<void> {
    const { isDone, output } = await this.tryUpgrade(...flags);
    expect(isDone, output).toBe(true);
  }

  /** Asserts, without waiting, what a successful upgrade guarantees. */
  async expectComplete(replicas = 3): Promise<void> {
    const set = await this.namespace.get<{ status: object }>('statefulset', this.name);
    const pods = await this.pods();
    expect(pods.map(({ isReady }) => isReady)).toEqual(Array(replicas).fill(true));
    expect(set.status).toMatchObject({ updatedReplicas: replicas });
    expect((await this.status()).quorum).toMatchObject({ voters: replicas, serving: replicas });
  }

  async uids(): Promise<string[]> {
    return (await this.pods()).map(({ uid }) => uid);
  }

  /** Returns the pods that are not among `uids`. */
  async listReplaced(uids: readonly string[]): Promise<string[]> {
    return (await this.pods()).filter(({ uid }) => !uids.includes(uid)).map(({ name }) => name);
  }

  /** Returns a follower other than the first pod, in which the tests run `status`. */
  async follower(): Promise<string> {
    return (await this.leader()).name === 'zk-2' ? 'zk-1' : 'zk-2';
  }

  async hold(pod: string): Promise<void> {
    await this.namespace.kubectl('zk', 'hold', pod);
    await eventually(async () =>
      expect(await this.namespace.exec(pod, 'zk-entrypoint', 'live')).toContain('held'),
    );
  }
}
