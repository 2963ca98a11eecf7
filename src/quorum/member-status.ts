import * as v from 'valibot';
import { SECURITY_STEP_FIELDS } from '../config/security-rollout.ts';
import { HistorySchema } from '../storage/history.ts';
import { HexZxidSchema, TimelineSchema } from '../storage/timeline.ts';
import { CountSchema, listOf, ServerIdSchema, textMatching, textOfLength } from '../util/schema.ts';
import { ApprovedStopSchema } from './announced-stops.ts';

/**
 * Why a member wants to stop: for maintenance (the `hold` command), or because its container is shutting
 * down. The member reports this reason to its peers while it checks whether they would have a quorum without
 * it.
 */
export type PendingStop = 'hold' | 'shutdown';

/**
 * The values with which a member reports whether it can take part in a reconfig. See `MemberStatus.changes`.
 */
const RECONFIG_READINESS = ['never', 'later', 'soon', 'now'] as const;

/** The longest list that is accepted from a peer. It allows one entry for each possible server id. */
export const MAX_LIST_LENGTH = 256;

const ShortTextSchema = textOfLength(1_024);
const ServerLinesSchema = listOf(ShortTextSchema, MAX_LIST_LENGTH);
const ServerIdsSchema = listOf(ServerIdSchema, MAX_LIST_LENGTH);

/**
 * The status that a member reports about itself in the `member` object of /status. Peers use it to find out
 * which volumes have the ensemble's data. Other versions read these fields, so their names and values must
 * not change.
 */
export const MemberStatusSchema = v.object({
  id: ServerIdSchema,
  /**
   * A random id of the supervisor process, generated at every startup. If a response contains a member's own
   * instance id, the member has accidentally queried itself instead of a peer.
   */
  instance: ShortTextSchema,
  /** The name of the ensemble, or null if it is unknown. */
  ensemble: v.nullable(ShortTextSchema),
  domain: v.nullable(ShortTextSchema),
  /** The member's server list, with entries such as `1=zk-0.zk:2888:3888`. */
  servers: ServerLinesSchema,
  voters: ServerIdsSchema,
  /**
   * Whether the member's volume has data. It is `empty` only if the volume has certainly never been used to
   * serve clients.
   */
  volume: v.picklist(['empty', 'data']),
  /**
   * The mount points of the data directories, with `/` for anything that belongs to the container. Absent outside
   * Kubernetes.
   */
  dataMounts: v.optional(listOf(textOfLength(4_096), 2)),
  /** The history to which the data on the volume belongs. Absent until it has an identity. */
  history: v.optional(HistorySchema),
  /** True once a majority of the voters is known to have recorded `history`. */
  isHistoryConfirmed: v.optional(v.boolean()),
  /** How the recent epochs of that data began. Absent without data. */
  timeline: v.optional(TimelineSchema),
  /**
   * The server ids of the voters at the time this member last served clients, as recorded on its volume.
   * Empty if it has never served.
   */
  known: ServerIdsSchema,
  /**
   * The last zxid that this member has logged in each epoch. Present only if it has started on a volume without a
   * snapshot, and until it serves.
   */
  loggedEpochEnds: v.optional(listOf(HexZxidSchema, MAX_LIST_LENGTH)),
  /** True if a standalone server wrote the data, and the member has not started its server yet. */
  hasStandaloneData: v.optional(v.boolean()),
  /** True while the supervisor waits and has not started ZooKeeper yet. */
  waiting: v.boolean(),
  /** True once the server has served since it was started. */
  hasServed: v.optional(v.boolean()),
  /** The peer with other data because of which this member does not start. */
  rivalId: v.optional(ServerIdSchema),
  /** Whether a member without data votes. It is `pending` while the member checks an operator's consent to do so. */
  emptyVote: v.optional(v.picklist(['pending', 'yes', 'no'])),
  /** The first epoch after the last restore of the ensemble. Absent if the ensemble was never restored. */
  restored: v.optional(CountSchema),
  /** An id of the data that `kubectl zk restore` or ZK_RESTORE_FROM restored on this member. */
  restoreId: v.optional(ShortTextSchema),
  /**
   * True if this member has restored the archive in ZK_RESTORE_FROM, but has not been part of a quorum since.
   */
  isRestorePending: v.optional(v.boolean()),
  /**
   * The committed dynamic configuration on this member's volume. Version 0 is the initial server list, before
   * any reconfig. Null with static membership.
   */
  committed: v.nullish(v.object({ version: textMatching(/^[0-9a-f]{1,16}$/), servers: ServerLinesSchema })),
  /**
   * Whether this member can take part in a reconfig. Absent with static membership.
   * - `never`: it is configured with ZK_MEMBERSHIP=static, although a committed configuration exists.
   * - `later`: it still runs with the initial static server list.
   * - `soon`: a reconfig was requested, and it is about to restart with a dynamic configuration.
   * - `now`: it runs with a dynamic configuration.
   */
  changes: v.optional(v.picklist(RECONFIG_READINESS)),
  /** True if this member was removed from the committed configuration but its pod is still running. */
  isRemoved: v.optional(v.boolean()),
  /** Whether the server runs with the Java extension. Absent for a standalone server. */
  extension: v.optional(v.boolean()),
  /** The role that this member requests while it is not a voter in the committed configuration. */
  joinsAs: v.optional(v.picklist(['participant', 'observer'])),
  /**
   * The last `zk-entrypoint scale` command that ran on this member: its replica count, and how long ago it
   * ended. `endedMsAgo` is null while the command is running.
   */
  scale: v.optional(
    v.object({
      replicas: ServerIdSchema,
      group: v.optional(v.pipe(v.string(), v.regex(/^[a-z0-9-]{1,63}$/))),
      endedMsAgo: v.nullable(CountSchema),
    }),
  ),
  /** The members whose pods `kubectl zk` is about to delete, with the approval of this member. */
  approvedStops: v.optional(listOf(ApprovedStopSchema, MAX_LIST_LENGTH)),
  ...SECURITY_STEP_FIELDS,
});

export type MemberStatus = Readonly<v.InferOutput<typeof MemberStatusSchema>>;
