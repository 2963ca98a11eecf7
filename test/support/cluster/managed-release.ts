import { expect } from 'vitest';
import { eventually } from '../cluster-ensemble/cluster.ts';
import { CHART_IMAGE_FLAGS, Ensemble } from '../cluster-ensemble/ensemble.ts';
import type { Namespace } from '../cluster-ensemble/namespace.ts';
import { fetchToolOrSkip } from '../helm.ts';
import { useNamespace } from './fixtures.ts';

export const HELM_VERSIONS = [3, 4] as const;

/** Makes the commands of a test run the given major version of Helm. */
export function useHelm(namespace: Namespace, version: 3 | 4): void {
  const path = fetchToolOrSkip(version === 3 ? 'helm3' : 'helm');
  namespace.writeFile('bin/helm', `#!/bin/sh\nexec '${path}' "$@"\n`, 0o755);
}

/** The members may share a node, so that five of them fit. */
export const SMALL_FLAGS = [
  ...CHART_IMAGE_FLAGS,
  '--set=fullnameOverride=zk,podAntiAffinityPreset=soft,resources.requests.cpu=100m',
  // The optimizing compiler takes a third of the CPU time of a server that runs for only a few minutes.
  '--set=jvmFlags=-XX:TieredStopAtLevel=1',
];

/** In the previous chart, managed upgrades are off by default. */
export const MANAGED_FLAGS = [...SMALL_FLAGS, '--set=managedUpgrades.enabled=true'];

const CONTROLLER_PODS = '--selector=zk-upgrade-of=zk,app.kubernetes.io/component=rollout';

/** The release `zk` of the chart, with `managedUpgrades.enabled`. */
export class ManagedRelease extends Ensemble {
  constructor(namespace: Namespace, service = 'zk') {
    super(namespace, { service });
  }

  static async create(prefix: string, replicas = 3, ...flags: readonly string[]): Promise<ManagedRelease> {
    return ManagedRelease.installIn(await useNamespace(prefix), replicas, ...flags);
  }

  static async installIn(
    namespace: Namespace,
    replicas = 3,
    ...flags: readonly string[]
  ): Promise<ManagedRelease> {
    const release = new ManagedRelease(namespace);
    await namespace.helm(
      'install',
      'zk',
      'chart',
      '--timeout=7m',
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

  /** Returns once the members have the template of that revision. */
  async rollBack(revision: number): Promise<void> {
    await this.namespace.helm('rollback', 'zk', String(revision), '--wait', '--timeout=7m');
  }

  /** Returns Helm's status of the release, such as `deployed`. */
  async helmStatus(): Promise<string> {
    return JSON.parse(await this.namespace.helm('status', 'zk', '--output=json')).info.status;
  }

  /** Returns what `kubectl zk status` prints. */
  async describe(): Promise<string> {
    return (await this.namespace.tryRun('kubectl', 'zk', 'status')).stdout;
  }

  /** Waits for a roll-out that Helm has not waited for. */
  async waitUntilComplete(replicas = 3): Promise<void> {
    await this.namespace.kubectl('rollout', 'status', 'deployment/zk-rollout');
    await eventually(() => this.expectComplete(replicas));
  }

  /** Waits until the controller has deleted a member's pod, and returns the name of its own pod. */
  waitForFirstRestart(): Promise<string> {
    return eventually(async () => {
      const { items } = await this.namespace.get<{ items: { metadata: { name: string } }[] }>(
        'pods',
        CONTROLLER_PODS,
      );
      const pod = items[0]?.metadata.name ?? '';
      const log = await this.namespace.kubectl('logs', pod);
      expect(log.split('every member has').at(-1)).toContain('restarting zk-');
      return pod;
    }, 500);
  }

  /** Replaces the controller's pod, and waits until the new one has started. */
  async restartController(): Promise<void> {
    await this.namespace.kubectl('delete', 'pods', CONTROLLER_PODS);
    await eventually(async () => expect(await this.readControllerLog()).toContain('watching'));
  }

  readControllerLog(): Promise<string> {
    return this.namespace.kubectl('logs', 'deployment/zk-rollout');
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
