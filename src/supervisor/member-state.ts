import type { SlowingSample } from '../health/recent-slowing.ts';
import type { ReconfigReadiness } from '../quorum/reconfig/leave-static-list.ts';
import type { StallReport } from '../quorum/stall-report.ts';
import type { Jvm } from './lifecycle/lifecycle.ts';
import type { MemberDescription, Observation, VolumeState } from './observation.ts';

/** How the server is to be started, as decided by the checks that run before the JVM starts (the startup gates). */
export interface StartupDecision {
  /** True if the server starts with an empty database and may vote, instead of syncing from a leader first. */
  readonly isBootstrapping: boolean;
  /** True if the committed configuration already included this member during the lifetime of this pod. */
  readonly wasMember: boolean;
  /**
   * When this member can take part in a reconfig (now, soon or later), as reported to its peers in /status. If this
   * field is undefined, status-for-peers.ts derives the value from how the member started.
   */
  readonly reconfigAvailability: ReconfigReadiness | undefined;
}

/**
 * Stores what is currently known about the local member, its volume and its peers, and how the server is to be started.
 * The health endpoint reports this state to the peers. An update creates a new object, so an object that a caller has
 * already read never changes.
 */
export class MemberState {
  /** What currently keeps the running server from committing writes, if anything. */
  stall: StallReport | undefined;
  /** While the log is stalled, whether clients have another member to go to. */
  hasSoundPeer = false;
  slowingSamples: readonly SlowingSample[] = [];
  /** Set when the extension announces a snapshot sync, until the data has been sampled after it. */
  hasAcceptedSnapshot = false;
  /** True if the data comes from a snapshot with a discarded write, as after a TRUNC sync without the extension. */
  hasDiscardedWrite = false;
  /** Why a migrated member is not ready. It applies only until the server first serves. */
  firstJoinProblem: string | undefined;
  /** Undefined until the JVM has been started. */
  jvm: Pick<Jvm, 'pid' | 'request'> | undefined;
  #observation: Observation;
  #decision: StartupDecision = { isBootstrapping: false, wasMember: false, reconfigAvailability: undefined };
  #isResyncing = false;

  constructor(observation: Observation) {
    this.#observation = observation;
  }

  get observation(): Observation {
    return this.#observation;
  }

  get member(): MemberDescription {
    return this.#observation.member;
  }

  get volume(): VolumeState {
    return this.#observation.volume;
  }

  get decision(): StartupDecision {
    return this.#decision;
  }

  /**
   * True while the server fetches all its data from the leader, because a repair or a restore has moved the local data
   * aside.
   */
  get isResyncing(): boolean {
    return this.#isResyncing;
  }

  updateObservation(changes: Partial<Observation>): void {
    this.#observation = { ...this.#observation, ...changes };
  }

  /** Updates some fields of the volume state, without reading the whole volume again. */
  updateVolume(changes: Partial<VolumeState>): void {
    this.updateObservation({ volume: { ...this.volume, ...changes } });
  }

  updateDecision(changes: Partial<StartupDecision>): void {
    this.#decision = { ...this.#decision, ...changes };
  }

  beginResync(): void {
    this.#isResyncing = true;
  }

  finishResync(): void {
    this.#isResyncing = false;
  }
}
