import type { VoterSet } from '../../../src/quorum/voter-sets.ts';

/**
 * The state of one member in the rollout simulation: what its volume stores and what its processes are doing.
 */
export interface RollingMember {
  readonly id: number;
  /**
   * How far the member's startup has progressed:
   * - `looking`: the member queries its peers, but does not answer their queries yet.
   * - `waiting`: the member reports its voters to its peers, but has not started ZooKeeper yet.
   */
  state: 'down' | 'looking' | 'waiting' | 'running';
  /** The voters that the member is currently configured with. */
  voters: VoterSet;
  /** Stored on the volume: the voters that the server was last started with. */
  lastStartVoters: VoterSet | undefined;
  /**
   * Stored on the volume: the voter sets that the member has reported to its peers since its server last
   * started.
   */
  announcedVoterSets: readonly VoterSet[];
  /** Stored on the volume: the voters that the member had when it last served clients as part of a quorum. */
  lastServedVoters: VoterSet;
  /** Whether the member has data. In an election, only the votes of members with data count. */
  hasData: boolean;
  /** The sequence numbers of the client writes that are stored on the member's volume. */
  history: readonly number[];
  /** The epoch of the last quorum that the member was in. */
  epoch: number;
  /** The id of the leader that this member follows. A leader has its own id here. */
  leader: number | undefined;
  /** The member's network partition. Members in different partitions cannot reach each other. */
  partition: number;
  /** True while the member's health endpoint is unreachable, even if its server is running. */
  isHealthBlocked: boolean;
  /**
   * Whether the member decided to start or to wait when it last queried its peers. The peers may have changed
   * by the time the member acts on this decision.
   */
  verdict: 'start' | 'wait' | undefined;
}
