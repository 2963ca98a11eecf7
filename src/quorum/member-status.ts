import type { SerializedDynamicConfig } from '../config/ensemble/dynamic-config.ts';

/**
 * Why a member wants to stop: for maintenance (the `hold` command), or because its container is shutting
 * down. The member reports this reason to its peers while it checks whether they would have a quorum without
 * it.
 */
export type PendingStop = 'hold' | 'shutdown';

/**
 * The values with which a member reports whether it can take part in a reconfig. See `MemberStatus.changes`.
 */
export const RECONFIG_READINESS = ['never', 'later', 'soon', 'now'] as const;

/**
 * The status that a member reports about itself in the `member` object of /status. Peers use it to find out
 * which volumes have the ensemble's data. Other versions read these fields, so their names and values must
 * not change.
 */
export interface MemberStatus {
  readonly id: number;
  /**
   * A random id of the supervisor process, generated at every startup. If a response contains a member's own
   * instance id, the member has accidentally queried itself instead of a peer.
   */
  readonly instance: string;
  /** The name of the ensemble, or null if it is unknown. */
  readonly ensemble: string | null;
  readonly domain: string | null;
  /** The member's server list, with entries such as `1=zk-0.zk:2888:3888`. */
  readonly servers: readonly string[];
  readonly voters: readonly number[];
  /**
   * Whether the member's volume has data. It is `empty` only if the volume has certainly never been used to
   * serve clients.
   */
  readonly volume: 'empty' | 'data';
  /**
   * The server ids of the voters at the time this member last served clients, as recorded on its volume.
   * Empty if it has never served.
   */
  readonly known: readonly number[];
  /** True while the supervisor waits and has not started ZooKeeper yet. */
  readonly waiting: boolean;
  /** The first epoch after the last restore of the ensemble. Absent if the ensemble was never restored. */
  readonly restored?: number;
  /** An id of the data that `kubectl zk restore` or ZK_RESTORE_FROM restored on this member. */
  readonly restoreId?: string;
  /**
   * True if this member has restored the archive in ZK_RESTORE_FROM, but has not been part of a quorum since.
   */
  readonly isRestorePending?: boolean;
  /**
   * The committed dynamic configuration on this member's volume. Version 0 is the initial server list, before
   * any reconfig. Null with static membership.
   */
  readonly committed?: SerializedDynamicConfig | null;
  /**
   * Whether this member can take part in a reconfig. Absent with static membership, and in older versions.
   * - `never`: it is configured with ZK_MEMBERSHIP=static, although a committed configuration exists.
   * - `later`: it still runs with the initial static server list.
   * - `soon`: a reconfig was requested, and it is about to restart with a dynamic configuration.
   * - `now`: it runs with a dynamic configuration.
   */
  readonly changes?: (typeof RECONFIG_READINESS)[number];
  /** True if this member was removed from the committed configuration but its pod is still running. */
  readonly isRemoved?: boolean;
  /**
   * The role that this member requests while it is not a voter in the committed configuration. Older versions
   * do not report it.
   */
  readonly joinsAs?: 'participant' | 'observer';
  /**
   * The last `zk-entrypoint scale` command that ran on this member: its replica count, and how long ago it
   * ended. `endedMsAgo` is null while the command is running.
   */
  readonly scale?: { readonly replicas: number; readonly endedMsAgo: number | null };
  /**
   * This member's value of ZK_QUORUM_TLS. Quorum TLS is enabled in steps, with one rolling restart per value.
   */
  readonly quorumTls?: 'plain' | 'accept' | 'both' | 'tls';
  /**
   * This member's value of ZK_QUORUM_LOGIN. SASL authentication between members is enabled in steps, with one
   * rolling restart per value.
   */
  readonly quorumLogin?: 'off' | 'accept' | 'both' | 'require';
}
