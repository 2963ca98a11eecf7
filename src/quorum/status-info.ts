import * as v from 'valibot';
import { CountSchema, lenient, listOf, TimestampSchema, textMatching } from '../util/schema.ts';

const MAX_STORES = 8;

/** The section `info` of /status: what `status` displays, and no decision depends on. */
export const StatusInfoSchema = v.object({
  /** The restore that gave this member its data. */
  restore: lenient(
    v.object({
      epoch: CountSchema,
      since: TimestampSchema,
      hasServed: v.boolean(),
      isConfirmed: v.boolean(),
    }),
  ),
  /** The time of the newest archive that this member has verified. */
  lastBackup: lenient(TimestampSchema),
  /** For how long no quorum has confirmed this leader in time. Present only with `?verbose`, while that lasts. */
  leaseLapseSeconds: lenient(CountSchema),
  /** When each key store and trust store expires. `name` is its ZooKeeper property. */
  certificates: lenient(
    listOf(v.object({ name: textMatching(/^[\w.]{1,64}$/), expiresAt: TimestampSchema }), MAX_STORES),
  ),
});

export type StatusInfo = v.InferOutput<typeof StatusInfoSchema>;
