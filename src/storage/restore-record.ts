/**
 * The record of the restore that gave a volume its data. It is part of the state file, and only the process that holds
 * the volume lock writes it. A restore saves the state file with the data that it replaces, so a quarantine has one too.
 */
import * as v from 'valibot';
import { CountSchema, listOf, ServerIdSchema } from '../util/schema.ts';

/** The key `restore` of the state file. The key names are stored on the volume and must not change. */
export const StoredRestoreSchema = v.object({
  /** The epoch in which the restored data starts. */
  epoch: v.pipe(v.number(), v.safeInteger()),
  /** False as long as no client can have seen the restored data on this volume. */
  hasServed: v.boolean(),
  /** False until `kubectl zk restore` reports success. Until then, the same command resumes the restore. */
  isConfirmed: v.boolean(),
  /** The server ids of the members that take part. Absent unless `kubectl zk restore` planned the restore. */
  members: v.optional(listOf(ServerIdSchema)),
  /** For `restore --undo`, the quarantine that was restored, as POD/NAME. */
  source: v.optional(v.string()),
  /** The name of the quarantine with the data that this member last served. It does not exist if there was none. */
  previous: v.optional(v.string()),
  /** The epochs that the archive was verified to have up to their end (`listVerifiedEpochs`). */
  verifiedEpochs: v.optional(listOf(CountSchema)),
});

type StoredRestore = Readonly<v.InferOutput<typeof StoredRestoreSchema>>;

/** The keys of the state file that concern restores. */
interface RestoreKeys {
  readonly restored?: number | undefined;
  readonly restoreId?: string | undefined;
  readonly restore?: StoredRestore | undefined;
  readonly begun?: { readonly voters: readonly number[] } | undefined;
}

export interface RestoreRecord extends StoredRestore {
  /** Identifies the restored data. Absent after a manual restore, and on a member that synced the data from a leader. */
  readonly id?: string | undefined;
}

/**
 * Returns the record of the restore from which a volume's data descends, if there is one. `currentEpoch` is ZooKeeper's
 * epoch on that volume. Earlier versions wrote no record, and kept `legacyPlan` in a file until the restore was confirmed.
 */
export function getRestoreRecord(
  stateData: RestoreKeys | undefined,
  currentEpoch: number,
  legacyPlan?: Pick<StoredRestore, 'epoch' | 'source'>,
): RestoreRecord | undefined {
  const { restored: epoch, restoreId: id, restore, begun } = stateData ?? {};
  if (!epoch) return undefined;
  // ZooKeeper raises the epoch before it serves (Learner.syncWithLeader), so this also holds if the supervisor was
  // killed before it could update the record.
  const wasInQuorum = currentEpoch > epoch;
  if (restore?.epoch === epoch) return { ...restore, id, hasServed: restore.hasServed || wasInQuorum };
  // Earlier versions also saved a restore epoch that they had only heard from a peer.
  if (id === undefined && currentEpoch < epoch) return undefined;
  const plan = legacyPlan?.epoch === epoch ? legacyPlan : undefined;
  // A standalone server keeps its epoch, so its data is assumed to have served.
  const hasServed = wasInQuorum || begun?.voters.length === 1;
  return { epoch, id, hasServed, isConfirmed: plan === undefined, source: plan?.source };
}

/**
 * Returns the epoch of the restore from which a volume's data descends. It is 0 if the volume was only emptied to sync
 * from a restored member, and undefined if it has never taken part in a restore.
 */
export function getOwnRestoreEpoch(
  stateData: RestoreKeys | undefined,
  currentEpoch: number,
): number | undefined {
  return stateData?.restored === undefined
    ? undefined
    : (getRestoreRecord(stateData, currentEpoch)?.epoch ?? 0);
}

/** Returns the change to the state file that updates its restore record. It is empty if there is no record. */
export function updateRestoreRecord(
  { restore }: RestoreKeys,
  changes: Partial<StoredRestore>,
): Pick<RestoreKeys, 'restore'> {
  return restore === undefined ? {} : { restore: { ...restore, ...changes } };
}
