import { setImmediate } from 'node:timers/promises';
import type { VolumeSession } from '../../../src/controller/expand-volumes.ts';
import { parseResources } from '../../../src/operations/cluster/resources.ts';
import type { Cluster } from '../../../src/operations/session.ts';
import { planRestart } from '../../../src/quorum/restart/plan.ts';
import { type PodListing, parsePodListing } from '../../../src/quorum/restart/pod-listing.ts';
import { createPeer } from '../quorum/peer.ts';

const START_TIME = '2026-01-31T03:00:00Z';

/** A pod that is `crashing` has been Ready before, and one that is `misconfigured` has not. */
export type State =
  'serving' | 'stalled' | 'stopping' | 'held' | 'removed' | 'crashing' | 'misconfigured' | 'pending';

/** Voters whose pods come back at once. The real planner chooses each step. */
export class Voters {
  revision = 'new';
  strategy = 'OnDelete';
  isStatic = false;
  /** The state of a pod with the current template. */
  newState: State = 'serving';
  replicas: number;
  ids: number[];
  /** The voters outside the cluster, which are down. */
  externalIds: number[] = [];
  readonly pods: { state: State; revision: string; uid: number; downSince?: string }[];
  readonly otherPods: object[] = [];
  readonly changes: string[] = [];
  /** How many more times `status` gets no answer. */
  silentQueries = 0;
  /** The voters according to a `status` that has missed a scale-up. */
  countedIds: number[] | undefined;
  /** Serves with a static list that includes it, while the others' lists do not. */
  newVoter: number | undefined;
  /** Replaces the pods' own PVCs. */
  volumes: object[] | undefined;
  exitCode = 78;
  /** What `upgrade-step read-size` exits with in a member. */
  readSizeCode = 0;
  /** As the members report it. */
  reconfigState: string | undefined;
  isOrphaned = false;
  markedId: number | undefined;
  readonly output: string[] = [];
  /** The metadata of the StatefulSet. */
  generation = 1;
  checksum = 'a';
  annotations: Record<string, string> = {};
  restoringUntilMs = 0;
  execCount = 0;
  onDelete = () => {};
  onQuery = () => {};
  onSleep = () => {};
  nowMs = 0;
  readonly #timers = new Set<{ readonly dueMs: number }>();

  constructor(states: readonly State[]) {
    this.pods = states.map((state, uid) => ({ state, revision: 'old', uid }));
    this.replicas = states.length;
    this.ids = states.flatMap((state, id) => (state === 'removed' ? [] : [id]));
  }

  readonly session = {
    cluster: {
      context: '',
      namespace: 'db',
      get: async () => parseResources({ items: this.#list() }),
      exec: async (_, command, options) => ({
        exitCode: command.includes('read-size') ? this.readSizeCode : 0,
        stdout: this.#answer(command, String(options?.input)),
        stderr: '',
        isLost: false,
      }),
      delete: async (_, names, options) => {
        if (options?.isDryRun) return;
        for (const name of names) {
          const id = Number(name.slice(3));
          if (options?.uid !== undefined && options.uid !== String(this.pods[id]?.uid)) continue;
          this.changes.push(`delete ${name}`);
          this.pods[id] = { state: this.newState, revision: this.revision, uid: 100 + this.changes.length };
          this.ids = [...new Set([...this.ids, id])];
          this.onDelete();
        }
      },
    } satisfies Partial<Cluster>,
    targetFlags: '-n db',
    print: (text: string) => this.output.push(text),
    log() {},
    now: () => this.nowMs,
    sleep: (ms: number, signal?: AbortSignal) => this.#sleep(ms, signal),
  } as unknown as VolumeSession;

  /** Time passes only when everything waits, so several callers can sleep at once. */
  async #sleep(ms: number, signal: AbortSignal | undefined): Promise<void> {
    const timer = { dueMs: this.nowMs + ms };
    this.#timers.add(timer);
    try {
      do {
        await setImmediate();
        signal?.throwIfAborted();
      } while ([...this.#timers].some(({ dueMs }) => dueMs < timer.dueMs));
    } finally {
      this.#timers.delete(timer);
    }
    this.nowMs = timer.dueMs;
    this.onSleep();
  }

  #list(): object[] {
    const waiting = { waiting: { reason: 'CrashLoopBackOff' } };
    const lastState = { terminated: { exitCode: this.exitCode, message: 'error ZK-CONFIG-001' } };
    const pods = this.pods.map(({ state, revision, uid, downSince = '2026-01-31T03:00:20Z' }, id) => ({
      kind: 'Pod',
      metadata: {
        name: `zk-${id}`,
        uid: String(uid),
        creationTimestamp: START_TIME,
        labels: { 'controller-revision-hash': revision },
        ownerReferences: this.isOrphaned ? [] : [{ kind: 'StatefulSet', name: 'zk' }],
      },
      spec: {
        subdomain: 'zk',
        containers: [{ name: 'zookeeper' }],
        volumes: [
          { name: 'tmp', emptyDir: {} },
          ...(this.volumes ?? [{ name: 'data', persistentVolumeClaim: { claimName: `data-zk-${id}` } }]),
        ],
      },
      status: {
        phase: state === 'pending' ? 'Pending' : 'Running',
        startTime: START_TIME,
        conditions: [
          {
            type: 'Ready',
            status: state === 'serving' ? 'True' : 'False',
            lastTransitionTime: state === 'misconfigured' ? START_TIME : downSince,
          },
        ],
        containerStatuses:
          state === 'crashing' || state === 'misconfigured'
            ? [{ name: 'zookeeper', restartCount: 3, state: waiting, lastState }]
            : [],
      },
    }));
    const env = [{ name: 'ZK_MEMBERSHIP', value: this.isStatic ? 'static' : 'dynamic' }];
    const template = { spec: { containers: [{ name: 'zookeeper', env }] } };
    const spec = {
      template,
      serviceName: 'zk',
      replicas: this.replicas,
      updateStrategy: { type: this.strategy },
    };
    if (this.isOrphaned) return pods;
    const metadata = {
      name: 'zk',
      generation: this.generation,
      annotations: { 'zk-entrypoint/checksum': this.checksum, ...this.annotations },
    };
    return [
      ...pods,
      ...this.otherPods,
      {
        kind: 'StatefulSet',
        metadata,
        spec,
        status: { updateRevision: this.revision, observedGeneration: this.generation },
      },
    ];
  }

  #answer([program, command, ...args]: readonly string[], input: string): string {
    this.execCount += 1;
    if (command === 'status') this.onQuery();
    if (program === 'printenv') return this.isStatic ? 'static' : 'dynamic';
    const serving = this.ids.filter((id) => /^(serving|stalled|stopping)$/.test(this.pods[id]?.state ?? ''));
    if (command === 'upgrade-step') return 'the API server did not respond in time';
    if (command === 'scale') {
      this.changes.push(`scale ${args[0]}`);
      this.ids = this.ids.filter((id) => id < Number(args[0]));
      return '';
    }
    if (command === 'status') {
      if (this.silentQueries-- > 0) return '';
      const voterIds = this.countedIds ?? this.ids;
      const members = [...new Set([...this.ids, ...this.pods.keys()])].map((id) => ({
        id,
        name: this.externalIds.includes(id) ? `vm-${id}.example` : `zk-${id}.zk`,
        votes: voterIds.includes(id),
        serves: serving.includes(id),
        ...(serving.includes(id) && { mode: 'follower' }),
        stops: this.pods[id]?.state === 'stopping',
        ...(id === this.markedId && {
          dataMark: { zxid: '0x90', basis: 'digest', detail: 'another digest' },
        }),
        reported: { changes: this.reconfigState, voters: this.ids },
        ...(this.pods[id]?.state === 'stalled' && {
          stall: { volumes: [{ name: 'data', path: '/data', hasLog: true, seconds: 30 }] },
        }),
        removed: this.pods[id]?.state === 'removed',
        ...(this.pods[id]?.state === 'held' && { waiting: { kind: 'held' } }),
      }));
      return JSON.stringify({ quorum: { exists: serving.length > this.ids.length / 2 }, members });
    }
    const newVoters = this.newVoter === undefined ? [] : [this.newVoter];
    const peers = [...serving, ...newVoters].map((id) => {
      const voters = id === this.newVoter ? [...this.ids, id] : this.ids;
      const peer = createPeer(id, { voters }, { mode: id === serving[0] ? 'leader' : 'follower' });
      return { ...peer, member: { ...peer.member, host: `zk-${id}` } };
    });
    const step = planRestart({
      listing: parsePodListing(input) as PodListing,
      statefulSets: ['zk'],
      onlyPod: args.flatMap((arg) => /^--pod=(.*)/.exec(arg)?.[1] ?? [])[0],
      skippedPods: args.flatMap((arg) => /^--without=(.*)/.exec(arg)?.[1] ?? []),
      outdatedOnly: args.includes('--outdated'),
      withoutQuorum: args.includes('--without-quorum'),
      voters: this.ids,
      peers,
      foreignPods: [],
      isRestoring: this.nowMs < this.restoringUntilMs,
      nowMs: this.nowMs,
    });
    return `step|${step.kind}|${'pod' in step ? step.pod : ''}||600|${step.message}\n`;
  }
}

export const healthy = (count: number) => new Voters(Array(count).fill('serving'));
export const deletions = (...ordinals: number[]) => ordinals.map((ordinal) => `delete zk-${ordinal}`);
