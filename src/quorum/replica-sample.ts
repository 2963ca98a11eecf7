import * as v from 'valibot';
import { CountSchema, listOf, textMatching } from '../util/schema.ts';

const ZxidSchema = textMatching(/^0x[0-9a-f]{1,16}$/);

/** What a serving member reports about its copy of the data, as `replica` in /status?verbose. */
export const ReplicaSampleSchema = v.object({
  zxid: ZxidSchema,
  /** The number of znodes at `zxid`. Missing if a transaction was applied while it was read. */
  nodeCount: v.optional(CountSchema),
  /** Some of the digests of the data tree that ZooKeeper keeps for every 128th zxid, oldest first. */
  digests: listOf(v.tuple([ZxidSchema, textMatching(/^-?\d{1,19}$/)]), 64),
  /** The digests up to this zxid may be wrong although the data is right, because they date from a snapshot sync. */
  doubtfulUpTo: v.optional(ZxidSchema),
  /**
   * ZooKeeper checks its tree against the digest that the leader attaches to each transaction. These checks have been
   * watched since the zxid `from`, and were last seen to fail at `failedAt`.
   */
  checks: v.optional(v.object({ from: ZxidSchema, failedAt: v.optional(ZxidSchema) })),
  /** ZooKeeper has counted a digest mismatch that no snapshot sync explains, at this zxid or before it. */
  mismatchUpTo: v.optional(ZxidSchema),
  /** The approximate size of the data at `zxid`, and whether ZooKeeper found a mismatch that no sync explains. */
  size: v.optional(v.object({ bytes: CountSchema, hasMismatch: v.boolean() })),
  /** On a leader, how many followers and observers are in sync with it. */
  learners: v.optional(v.object({ follower: CountSchema, observer: CountSchema })),
});

export type ReplicaSample = v.InferOutput<typeof ReplicaSampleSchema>;

/** The reason for an `unknown` comparison that another query may turn into `different`. */
export const UNCONFIRMED_DIFFERENCE = 'a difference was seen only once';
