import assert from 'node:assert/strict';
import { eventually, IMAGE } from './cluster.ts';
import type { Namespace, Overlay } from './namespace.ts';

/** The fields of `zk-entrypoint status --output json` that tests read. */
export interface EnsembleStatus {
  readonly quorum: { readonly exists: boolean; readonly voters: number; readonly serving: number };
  readonly members: readonly {
    readonly id: number;
    readonly host: string;
    readonly mode?: string;
    readonly zxid?: string;
  }[];
  readonly membership?: { readonly version: string; readonly voters: readonly number[] };
}

export interface MemberPod {
  readonly name: string;
  readonly uid: string;
  readonly node: string;
  readonly address: string;
  readonly image: string;
  readonly isReady: boolean;
  readonly restarts: number;
}

interface PodObject {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly deletionTimestamp?: string;
    readonly ownerReferences?: readonly { readonly name: string }[];
  };
  readonly spec: { readonly nodeName?: string; readonly containers: readonly { readonly image: string }[] };
  readonly status: {
    readonly podIP?: string;
    readonly containerStatuses?: readonly { readonly ready: boolean; readonly restartCount: number }[];
  };
}

/** The arguments that make the chart use the image under test. */
export const CHART_IMAGE_FLAGS = Object.entries(IMAGE).map(
  ([key, value]) => `--set-string=image.${key}=${value}`,
);

/** For tests in which Kubernetes or the plugin replaces the pods. */
export const UNMANAGED_FLAGS = [...CHART_IMAGE_FLAGS, '--set=managedUpgrades.enabled=false'];

/** A ZooKeeper StatefulSet in a test namespace. The default names are those of `image/kubernetes/base`. */
export class Ensemble {
  readonly namespace: Namespace;
  readonly name: string;
  /** The Service that clients connect to. */
  readonly service: string;

  /** Applies an overlay of `image/kubernetes/base` and waits for its three members. */
  static async install(namespace: Namespace, overlay: Overlay = {}): Promise<Ensemble> {
    await namespace.kubectl('apply', '-k', namespace.writeOverlay(overlay));
    const ensemble = new Ensemble(namespace);
    await ensemble.waitUntilHealthy();
    return ensemble;
  }

  constructor(namespace: Namespace, { name = 'zk', service = 'zk-client' } = {}) {
    this.namespace = namespace;
    this.name = name;
    this.service = service;
  }

  async pods(): Promise<MemberPod[]> {
    const { items } = await this.namespace.get<{ items: PodObject[] }>('pods');
    return items
      .filter(({ metadata }) => metadata.ownerReferences?.some(({ name }) => name === this.name))
      .map(({ metadata, spec, status }) => ({
        name: metadata.name,
        uid: metadata.uid,
        node: spec.nodeName ?? '',
        address: status.podIP ?? '',
        image: spec.containers[0]?.image ?? '',
        isReady: !metadata.deletionTimestamp && status.containerStatuses?.[0]?.ready === true,
        restarts: status.containerStatuses?.[0]?.restartCount ?? 0,
      }));
  }

  /**
   * Runs `zk-entrypoint status` in a pod and returns the parsed output. The exit code is ignored, so that
   * tests can also inspect a degraded ensemble.
   */
  async status(pod = `${this.name}-0`): Promise<EnsembleStatus> {
    const command = ['zk-entrypoint', 'status', '--output', 'json'];
    const { stdout, stderr } = await this.namespace.tryRun('kubectl', 'exec', pod, '--', ...command);
    assert(stdout.startsWith('{'), `status failed in ${pod}: ${stderr}`);
    return JSON.parse(stdout);
  }

  leader(): Promise<MemberPod> {
    return eventually(async () => {
      const { members } = await this.status();
      const name = members.find(({ mode }) => mode === 'leader')?.host.split('.')[0];
      const pod = (await this.pods()).find((candidate) => candidate.name === name);
      assert(pod, 'the ensemble has no leader');
      return pod;
    });
  }

  /** Returns the leader's epoch, the upper 32 bits of its zxid. Each election raises it, so it also reveals a lost quorum. */
  epoch(pod?: string): Promise<bigint> {
    return eventually(async () => {
      const zxid = (await this.status(pod)).members.find(({ mode }) => mode === 'leader')?.zxid;
      assert(zxid, 'the ensemble has no leader');
      return BigInt(zxid) >> 32n;
    });
  }

  /** Waits until the rollout is complete and exactly `replicas` pods exist, all of them ready. */
  async waitUntilReady(replicas = 3): Promise<void> {
    const strategy = await this.namespace.kubectl(
      ...['get', `statefulset/${this.name}`, '--output=jsonpath={.spec.updateStrategy.type}'],
    );
    if (strategy === 'RollingUpdate')
      await this.namespace.kubectl('rollout', 'status', `statefulset/${this.name}`);
    await eventually(async () => {
      const readiness = (await this.pods()).map(({ isReady }) => isReady);
      assert.deepEqual(readiness, Array(replicas).fill(true), `expected ${replicas} ready pods`);
    });
  }

  /**
   * Waits until the pods are ready and the `status` command reports that every member is a voter and serves
   * clients.
   */
  async waitUntilHealthy(replicas = 3): Promise<void> {
    await this.waitUntilReady(replicas);
    await eventually(async () => {
      const { voters, serving } = (await this.status()).quorum;
      assert.deepEqual({ voters, serving }, { voters: replicas, serving: replicas });
    });
  }

  /** Runs `kubectl rollout restart` and waits until the new pods are ready. */
  async rollingRestart(replicas = 3): Promise<void> {
    await this.namespace.kubectl('rollout', 'restart', `statefulset/${this.name}`);
    await this.waitUntilReady(replicas);
  }
}
