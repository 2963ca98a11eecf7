import { type CommittedConfiguration, includesMember } from '../config/ensemble/dynamic-config.ts';
import { monotonicMs, withTimeout } from '../platform/clock.ts';
import type { Log } from '../platform/logging/logger.ts';
import { readStoredDynamicConfigAsync } from '../quorum/io/dynamic-config-files.ts';
import type { ReconfigReadiness } from '../quorum/reconfig/leave-static-list.ts';
import { awaitsPromotion } from '../quorum/reconfig/next-change.ts';
import type { ReconfigRequester } from '../quorum/reconfig/reconfig-request.ts';
import type { ScaleTarget } from '../quorum/reconfig/scaling.ts';
import type { MemberState } from './member-state.ts';
import { getStartModeFromVolume, type MemberResolver } from './startup/initial-observation.ts';

/** How long `refresh` waits for the volume, so that a volume that hangs does not block its callers. */
const REFRESH_TIMEOUT_MS = 1_000;

/** A `zk-entrypoint scale` command that is running on this member, or that has completed on it. */
export interface ScaleOperation extends ScaleTarget {
  /** The time of completion on the monotonic clock. Undefined while the command runs. */
  readonly completedAtMs: number | undefined;
}

/** The state of dynamic reconfiguration on this member, as reported to its peers in /status. */
export interface MembershipStatus {
  /**
   * True if the committed configuration has included this member at any time during the lifetime of this pod. If such a
   * member is missing from a later configuration, it was removed on purpose. It may then rejoin only after its pod is
   * recreated.
   */
  readonly wasMember: boolean;
  readonly reconfigAvailability: ReconfigReadiness | undefined;
  readonly lastScale: ScaleOperation | undefined;
}

interface TrackerOptions {
  readonly log: Log;
  /** Called each time the committed configuration has been read. */
  onCommitted(configuration: CommittedConfiguration): void;
  /**
   * Rebuilds the description of the local member after a reconfig. It is undefined with static membership, where the
   * configuration cannot change while the server runs.
   */
  readonly resolveMember: MemberResolver | undefined;
}

/** Tracks how dynamic reconfiguration affects the local member while its server runs. */
export class MembershipTracker implements MembershipStatus {
  /** The latest result of `isRemovedPodKept`. */
  isPodKept = false;
  readonly #state: MemberState;
  readonly #options: TrackerOptions;
  #hasJoined = false;
  #areJoinsStopped = false;
  #unconfirmedRequest: { readonly requester: ReconfigRequester | undefined } | undefined;
  #isReconfigRequested = false;
  #runningScale: ScaleOperation | undefined;
  #completedScale: ScaleOperation | undefined;

  constructor(state: MemberState, options: TrackerOptions) {
    this.#state = state;
    this.#options = options;
  }

  get wasMember(): boolean {
    return this.#hasJoined || this.#state.decision.wasMember;
  }

  get areJoinsStopped(): boolean {
    return this.#areJoinsStopped;
  }

  /** Keeps a member that is shutting down from adding itself, which would leave a voter that no longer runs. */
  stopJoins(): void {
    this.#areJoinsStopped = true;
  }

  get reconfigAvailability(): ReconfigReadiness | undefined {
    return this.#isReconfigRequested ? 'soon' : this.#state.decision.reconfigAvailability;
  }

  get isReconfigRequested(): boolean {
    return this.#isReconfigRequested;
  }

  get runningScale(): ScaleOperation | undefined {
    return this.#runningScale;
  }

  get lastScale(): ScaleOperation | undefined {
    return this.#runningScale ?? this.#completedScale;
  }

  markAsMember(): void {
    this.#hasJoined = true;
  }

  /** Notes that the health port has received a request for a membership change, which a member has yet to confirm. */
  noteReconfigRequest(requester: ReconfigRequester | undefined): void {
    this.#unconfirmedRequest = { requester: requester ?? this.#unconfirmedRequest?.requester };
  }

  /** Returns and forgets the latest such request. */
  takeUnconfirmedRequest() {
    const request = this.#unconfirmedRequest;
    this.#unconfirmedRequest = undefined;
    return request;
  }

  /**
   * Records that a peer or a command wants to change the membership. Before that is possible, this member must switch
   * from its static server list to dynamic configuration.
   */
  requestReconfig(): void {
    if (this.#isReconfigRequested) return;
    this.#options.log.write(
      'info',
      'a membership change was requested, so the members switch from the static server list to dynamic configuration, one at a time',
    );
    this.#isReconfigRequested = true;
  }

  beginScale(target: ScaleTarget): void {
    this.#runningScale = { ...target, completedAtMs: undefined };
  }

  /**
   * Records that the running `scale` command has ended. A failed command is forgotten, so /status again reports the
   * last successful one.
   */
  endScale(hasSucceeded: boolean): void {
    if (hasSucceeded && this.#runningScale !== undefined)
      this.#completedScale = { ...this.#runningScale, completedAtMs: monotonicMs() };
    this.#runningScale = undefined;
  }

  /** Reads the committed configuration from the volume, and updates the member state if the configuration has changed. */
  async refresh(): Promise<void> {
    const { resolveMember } = this.#options;
    if (resolveMember === undefined) return;
    await withTimeout(REFRESH_TIMEOUT_MS, this.#loadCommittedConfiguration(resolveMember), undefined);
  }

  async #loadCommittedConfiguration(resolveMember: MemberResolver): Promise<void> {
    const state = this.#state;
    const { settings, ensemble } = state.member.config;
    const { committed } = await readStoredDynamicConfigAsync(settings);
    if (committed === undefined) return;
    state.updateVolume({ membership: { kind: 'committed', configuration: committed } });
    this.#options.onCommitted(committed);
    if (committed.version === state.member.committed?.version) return;
    // Mark this member as joined as soon as the configuration on the volume includes it. The background task that joins
    // the ensemble may miss the join. The response to its reconfig request can be lost, and the member can be removed
    // again before the task retries.
    if (includesMember(committed, ensemble.myid) && !awaitsPromotion(committed, ensemble))
      this.markAsMember();
    state.updateObservation({ member: resolveMember(getStartModeFromVolume(state.volume, ensemble.myid)) });
  }
}
