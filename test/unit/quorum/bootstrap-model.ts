import * as fc from 'fast-check';
import {
  type BootstrapDecision,
  type BootstrapInput,
  decideBootstrap,
} from '../../../src/quorum/startup/bootstrap.ts';
import { classifyVoterChange } from '../../../src/quorum/voter-sets.ts';
import type { StateFileData } from '../../../src/storage/state-file.ts';
import { findLastServedVoters, type VolumeHistory } from '../../../src/storage/state-file.ts';
import { createPeer } from './peer.ts';

/** The state of one simulated member: what its volume stores, and whether its server is running. */
interface Volume {
  /**
   * The sequence number of the newest acknowledged write on the volume. It is -1 if the volume has no data,
   * and in that case the member's vote does not count.
   */
  lastWrite: number;
  /**
   * The voters that the member had when it last served clients, according to its state file. The list is
   * empty if the member has never served clients.
   */
  lastServedVoters: readonly number[];
  /**
   * The values at the member's last startup: the voters that it had last served with, the voters in its
   * settings, and its epoch.
   */
  lastStart: {
    readonly lastServedVoters: readonly number[];
    readonly voters: readonly number[];
    readonly epoch: number;
  };
  /** The epoch of the last quorum that the member was in. */
  epoch: number;
  isRunning: boolean;
}

const EMPTY_VOLUME = {
  lastWrite: -1,
  lastServedVoters: [],
  lastStart: { lastServedVoters: [], voters: [], epoch: 0 },
  epoch: 0,
};

/**
 * The safety rules that the simulated members and operators follow. Tests disable the rules one at a time to
 * show that each is needed.
 */
export interface Rules {
  readonly decide: (input: BootstrapInput) => BootstrapDecision;
  /**
   * Whether a member counts as having no data if it began to create a new ensemble but never served clients.
   */
  readonly treatsUnservedAsEmpty: boolean;
  /**
   * Whether the epoch on the volume counts as proof that a member has served clients. This matters if the
   * member crashed before it could record that fact in its state file.
   */
  readonly readsEpoch: boolean;
  /**
   * Whether a member refuses to start if the new server list keeps too few of the voters that have data
   * (ZK-VOLUME-025).
   */
  readonly refusesUnsafe: boolean;
  /**
   * Whether the operator lets the remaining members catch up under the old server list before a scale-down,
   * as the warning ZK-VOLUME-026 advises.
   */
  readonly servesBeforeScaleDown: boolean;
  /** Whether operators delete the volumes of removed members before those members are added again. */
  readonly removesVolumes: boolean;
}

const PRODUCTION_RULES: Rules = {
  decide: decideBootstrap,
  treatsUnservedAsEmpty: true,
  readsEpoch: true,
  refusesUnsafe: true,
  servesBeforeScaleDown: true,
  removesVolumes: true,
};

/**
 * The event types for the random test. Repeating a type in this list makes the generator pick it more often.
 */
const EVENT_TYPES = [
  'start',
  'start',
  'start',
  'crash',
  'crash-early',
  'lose',
  'write',
  'power-cut',
  'resize',
];

/**
 * Generates random sequences of events. `target` is the index of the affected member. In a `resize` event,
 * `target` is instead the new ensemble size minus one.
 */
export const steps = fc.array(
  fc.record({
    type: fc.constantFrom(...EVENT_TYPES),
    target: fc.nat({ max: 4 }),
  }),
  { minLength: 10, maxLength: 80 },
);

export type Step = { readonly type: string; readonly target: number };

/**
 * Simulates five members, of which the first `size` form the ensemble. All running members have the same
 * server list.
 */
class Model {
  readonly #rules: Rules;
  readonly #volumes: Volume[] = Array.from({ length: 5 }, () => ({ ...EMPTY_VOLUME, isRunning: false }));
  #size: number;
  #acknowledged = 0;
  /**
   * The current epoch, which increases with each leader election. A standalone server does not store an epoch
   * on its volume.
   */
  #epoch = 0;
  #hasLeader = false;
  #lostVolumes = 0;

  constructor(rules: Rules, size: number) {
    this.#rules = rules;
    this.#size = size;
  }

  /** Applies an event. Returns false if a leader now lacks an acknowledged write. */
  apply({ type, target }: Step): boolean {
    if (this.#hasLostWrite()) return false;
    const member = this.#members[target % this.#size] as Volume;
    if (type === 'start') this.#start(target % this.#size);
    if (type === 'crash') member.isRunning = false;
    if (type === 'crash-early') this.#crashEarly(member);
    if (type === 'power-cut') this.#stop(this.#volumes);
    if (type === 'lose') this.#lose(member);
    if (type === 'resize') this.#resize(target + 1);
    if (this.#hasLostWrite()) return false;
    if (!this.#elect()) return true;
    if (type === 'write') this.#acknowledged += 1;
    this.#serve();
    return true;
  }

  get #members(): Volume[] {
    return this.#volumes.slice(0, this.#size);
  }

  /**
   * Returns the leader, which is the running member with the newest data. There is no leader unless a
   * majority of the members are running and have data.
   */
  get #leader(): Volume | undefined {
    const voting = this.#members.filter(({ isRunning, lastWrite }) => isRunning && lastWrite >= 0);
    return voting.length * 2 > this.#size
      ? voting.toSorted((a, b) => b.lastWrite - a.lastWrite)[0]
      : undefined;
  }

  /** Starts a new epoch if a leader has just been elected. Returns whether there is a leader. */
  #elect(): boolean {
    const hasLeader = this.#leader !== undefined;
    if (hasLeader && !this.#hasLeader) this.#epoch += 1;
    this.#hasLeader = hasLeader;
    return hasLeader;
  }

  #hasLostWrite(): boolean {
    const leader = this.#leader;
    return leader !== undefined && leader.lastWrite < this.#acknowledged;
  }

  /** Syncs all running members with the leader, and records the current voters on their volumes. */
  #serve(): void {
    const running = this.#members.filter(({ isRunning }) => isRunning);
    for (const volume of running) {
      Object.assign(volume, { lastWrite: this.#acknowledged, lastServedVoters: idsUpTo(this.#size) });
      if (this.#size > 1) volume.epoch = this.#epoch;
    }
    if (running.length === this.#size) this.#lostVolumes = 0;
  }

  /**
   * Simulates a member that crashes just after it has begun to serve clients, before it can record the
   * current voters in its state file.
   */
  #crashEarly(volume: Volume): void {
    if (volume.isRunning) volume.lastServedVoters = volume.lastStart.lastServedVoters;
    volume.isRunning = false;
  }

  #stop(volumes: readonly Volume[]): void {
    for (const volume of volumes) volume.isRunning = false;
  }

  /**
   * Simulates the loss of a volume. The event is ignored if an earlier loss has not been recovered yet. It is
   * also ignored if the volume has the only copy of the newest write, because nothing could recover that
   * write.
   */
  #lose(volume: Volume): void {
    const copies = this.#members.filter(({ lastWrite }) => lastWrite === this.#acknowledged).length;
    if (volume.isRunning || this.#lostVolumes > 0 || copies < 2) return;
    this.#lostVolumes += 1;
    Object.assign(volume, EMPTY_VOLUME);
  }

  /** Stops the removed members, and restarts the others with the new server list. */
  #resize(size: number): void {
    const voters = idsUpTo(size);
    const staying = this.#volumes.slice(0, Math.min(size, this.#size));
    // Skip a scale-down to one member if that member has lost its volume. A standalone server cannot detect
    // the loss, which is a documented limitation.
    if (size === 1 && staying[0]?.lastWrite === -1 && this.#acknowledged > 0) return;
    this.#stop(this.#volumes.slice(size));
    if (
      staying.some((volume) => this.#classifyChange(volume, voters) === 'after-serving') &&
      this.#rules.servesBeforeScaleDown
    ) {
      if (this.#leader === undefined) return;
      this.#serve();
    }
    if (this.#rules.removesVolumes)
      for (const volume of this.#volumes.slice(size)) Object.assign(volume, EMPTY_VOLUME);
    this.#stop(this.#volumes);
    this.#size = size;
  }

  #classifyChange(volume: Volume, voters: readonly number[]) {
    return classifyVoterChange(voters, new Set(this.#lastServedVoters(volume, voters)));
  }

  #start(index: number): void {
    const member = this.#volumes[index] as Volume;
    const voters = idsUpTo(this.#size);
    if (member.isRunning || (this.#rules.refusesUnsafe && this.#classifyChange(member, voters) === 'unsafe'))
      return;
    if (this.#isEmpty(member)) {
      const decision =
        this.#size === 1 ? decideStandalone(member) : this.#rules.decide(this.#bootstrapInput(index));
      if (decision.kind === 'wait') return;
      if (decision.kind === 'create') member.lastWrite = Math.max(0, member.lastWrite);
    }
    member.lastStart = {
      lastServedVoters: this.#lastServedVoters(member, voters),
      voters,
      epoch: member.epoch,
    };
    member.lastServedVoters = member.lastStart.lastServedVoters;
    member.isRunning = true;
  }

  #isEmpty(volume: Volume): boolean {
    return (
      volume.lastWrite < 0 ||
      (this.#rules.treatsUnservedAsEmpty &&
        this.#dataState(volume).data === 'created' &&
        volume.lastServedVoters.length === 0)
    );
  }

  #dataState({ lastWrite, epoch: storedEpoch }: Volume): VolumeHistory {
    const epoch = this.#rules.readsEpoch ? storedEpoch : 0;
    if (lastWrite < 0) return { data: 'empty', epoch };
    return { data: lastWrite > 0 || epoch > 0 ? 'served' : 'created', epoch };
  }

  #lastServedVoters(volume: Volume, voters: readonly number[]): readonly number[] {
    const stateFile = { members: volume.lastServedVoters, begun: volume.lastStart };
    return findLastServedVoters(stateFile as unknown as StateFileData, this.#dataState(volume), voters);
  }

  #bootstrapInput(index: number): BootstrapInput {
    const voters = idsUpTo(this.#size);
    const peerOf = (id: number) => {
      const volume = this.#volumes[id - 1] as Volume;
      const known = this.#lastServedVoters(volume, voters);
      const status = { known, volume: this.#isEmpty(volume) ? 'empty' : 'data', voters } as const;
      const isServing = volume.isRunning && this.#leader !== undefined;
      return createPeer(id, status, { mode: isServing ? 'follower' : undefined });
    };
    return {
      myid: index + 1,
      voters,
      lastServedVoters: (this.#volumes[index] as Volume).lastServedVoters,
      peers: voters.filter((id) => id !== index + 1).map(peerOf),
      hasNoVote: (this.#volumes[index] as Volume).lastWrite < 0,
    };
  }
}

/** Generates initial states: the size of the ensemble, and whether it has already served or is new. */
export const initialStates = fc.record({ size: fc.integer({ min: 1, max: 5 }), served: fc.boolean() });
type InitialState = { readonly size: number; readonly served: boolean };

/** The events that bring up a new ensemble. Each member is started twice, because some must wait for peers at first. */
const FIRST_START: readonly Step[] = [0, 1, 2, 3, 4, 0, 1, 2, 3, 4].map((target) => ({
  type: 'start',
  target,
}));

/** Runs the events, and returns false as soon as a leader lacks an acknowledged write. */
export function keepsAllWrites(
  events: readonly Step[],
  { size, served }: InitialState,
  rules: Partial<Rules> = {},
): boolean {
  const model = new Model({ ...PRODUCTION_RULES, ...rules }, size);
  return [...(served ? FIRST_START : []), ...events].every((event) => model.apply(event));
}

function idsUpTo(size: number): number[] {
  return Array.from({ length: size }, (_, index) => index + 1);
}

/**
 * Decides how a standalone server with an empty volume starts. It creates a new database, unless its state
 * file shows that it has served clients and has therefore lost its data (ZK-VOLUME-027).
 */
function decideStandalone({ lastServedVoters }: Volume): Pick<BootstrapDecision, 'kind'> {
  return { kind: lastServedVoters.length > 0 ? 'wait' : 'create' };
}
