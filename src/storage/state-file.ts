import * as v from 'valibot';
import { EnsembleNameSchema } from '../config/ensemble/ensemble-name.ts';
import type { Member } from '../config/ensemble/member.ts';
import { SECURITY_STEP_FIELDS } from '../config/security-rollout.ts';
import { isObject, parseJson } from '../util/json.ts';
import { listOf, ServerIdSchema } from '../util/schema.ts';
import type { VolumeDataState } from './data-files.ts';
import { HistorySchema } from './history.ts';
import { StoredRestoreSchema } from './restore-record.ts';
import { HexZxidSchema, TimelineSchema } from './timeline.ts';

/** The name of the state file in the data directory. */
export const STATE_FILE_NAME = 'zk-entrypoint.json';

const IntegerSchema = v.pipe(v.number(), v.safeInteger());

/** The voters and the epoch at the time of a member's last startup. */
const StartupVotersSchema = v.object({
  voters: listOf(ServerIdSchema),
  /** The epoch on the volume before the server was started. */
  epoch: IntegerSchema,
  /** The host of each voter, by id. Absent in state files of earlier versions. */
  hosts: v.optional(v.record(v.string(), v.string())),
  /**
   * The last zxid in the transaction log when that server exited. It is stored here because every version of
   * zk-entrypoint replaces this object at the next start, after which a leader may truncate the log.
   */
  ended: v.optional(HexZxidSchema),
  /**
   * The newest snapshot before a possible sync. It is set from the time that the server accepts a snapshot until that
   * is recorded, and after an exit, because another image may then run on the volume.
   */
  syncedAfter: v.optional(HexZxidSchema),
  /** The snapshot from which `reached` has been recorded without a break. Absent in state files of earlier versions. */
  recordedFrom: v.optional(HexZxidSchema),
  /** True if the member decided to bootstrap the ensemble after all these voters had reported their volumes. */
  isBootstrap: v.optional(v.boolean()),
  /** The identity of the marker file on the volume that made that decision (io/bootstrap-marker.ts). */
  bootstrapMarker: v.optional(v.string()),
  /** The peer with other data that this member has waited for since that start (quorum/second-quorum.ts). */
  rivalId: v.optional(ServerIdSchema),
});

/**
 * The error with which ZooKeeper failed to load its data. It is saved so that the next startup and the
 * `check` command can report it.
 */
const SavedLoadErrorSchema = v.object({
  code: v.string(),
  subject: v.string(),
  problem: v.string(),
  remedy: v.string(),
  /**
   * A fingerprint of the data files and of the server that failed to load them. The saved error applies only
   * while the fingerprint is unchanged.
   */
  state: v.string(),
});

export type SavedLoadError = Readonly<v.InferOutput<typeof SavedLoadErrorSchema>>;

/**
 * The content of the state file (zk-entrypoint.json). The key names are stored on the volume and must not
 * change. Times are ISO 8601.
 */
const StateFileSchema = v.object({
  format: v.literal(1),
  ensemble: EnsembleNameSchema,
  id: ServerIdSchema,
  role: v.picklist(['participant', 'observer']),
  /**
   * The server ids of the ensemble's voters when this member last served clients. Empty until it has served.
   */
  members: listOf(ServerIdSchema),
  /**
   * The voters and the epoch at this member's last startup. Absent in state files from earlier versions of
   * zk-entrypoint.
   */
  begun: v.optional(StartupVotersSchema),
  /**
   * The lists of voter ids that this member has announced to its peers since ZooKeeper was last started. They
   * are saved because the peers may have relied on them when deciding to start.
   */
  promised: v.optional(listOf(listOf(ServerIdSchema))),
  /** True if a peer had data too when this member started with that of a standalone server. They may have served without it. */
  hasOtherCopies: v.optional(v.boolean()),
  /** The time of the first startup with this data. */
  firstStart: v.string(),
  /**
   * The time of the last clean shutdown. ZK_CONSENT tokens are derived from the content of the state file, so
   * each clean shutdown also invalidates the earlier tokens.
   */
  lastCleanStop: v.nullable(v.string()),
  /**
   * How far the volume has reached (see reach.ts), and the length of the list `consents` at that time. The timeline is
   * part of this object, because earlier versions replace or delete it whenever the timeline could become untrue.
   */
  reached: v.optional(
    v.object({ zxids: listOf(HexZxidSchema), consents: IntegerSchema, timeline: v.optional(TimelineSchema) }),
  ),
  /**
   * The error with which ZooKeeper last failed to load this data. Removed once the server has served again.
   */
  refused: v.optional(SavedLoadErrorSchema),
  /**
   * The node's OOM kill count when the server started. The supervisor removes this field when it sees the
   * server exit. If the next startup still finds the field, the whole container was killed, and the count
   * shows whether an OOM kill was the likely cause.
   */
  running: v.optional(
    v.object({ boot: v.string(), oomKills: IntegerSchema, limitBytes: v.optional(IntegerSchema) }),
  ),
  /**
   * True until the server has logged its first transaction. ZooKeeper 3.4 writes no data file before then, so
   * an empty data directory does not mean that data was lost.
   */
  isUnwritten: v.optional(v.boolean()),
  /**
   * The uid of the pod in which this member last ran as part of the ensemble's committed dynamic
   * configuration, if any.
   */
  memberIn: v.optional(v.string()),
  /**
   * The epoch in which the data of the last restore started. A member with data from an earlier epoch must
   * not rejoin.
   */
  restored: v.optional(IntegerSchema),
  /**
   * The id of the archive that was last restored. Absent after a manual restore, in which only one member
   * gets the archive.
   */
  restoreId: v.optional(v.string()),
  /** The state of that restore. Earlier versions did not write it, so read it with `getRestoreRecord`. */
  restore: v.optional(StoredRestoreSchema),
  /** True if this member has not started because the others serve different data. Removed at the next start. */
  hasDiverged: v.optional(v.boolean()),
  /** The history to which the data belongs. Absent until it has an identity. */
  history: v.optional(HistorySchema),
  /** True once a majority of the voters is known to have recorded `history`. Absent in files of earlier versions. */
  isHistoryConfirmed: v.optional(v.boolean()),
  /** The ZooKeeper version of the last startup. */
  zookeeper: v.string(),
  dataLogDir: v.string(),
  ...SECURITY_STEP_FIELDS,
  /**
   * The ZK_CONSENT tokens with which operators have overridden startup errors. Recording a token here makes
   * it invalid, because tokens are derived from the content of the state file.
   */
  consents: listOf(
    v.object({ kind: v.optional(v.string()), token: v.optional(v.string()), at: v.optional(v.string()) }),
  ),
});

export type StateFileData = Readonly<v.InferOutput<typeof StateFileSchema>>;

export type StateFileReadResult =
  | { readonly kind: 'absent' }
  | { readonly kind: 'valid'; readonly stateData: StateFileData }
  | { readonly kind: 'unreadable'; readonly problem: string; readonly remedy?: string };

/**
 * Parses the state file. If any field is invalid, the whole file is reported as unreadable, because guessing
 * a value could lead to data loss.
 */
export function parseStateFile(text: string): StateFileReadResult {
  const json = parseJson(text);
  if (!isObject(json))
    return createUnreadableResult(
      text.trim() === '' ? 'the state file is empty' : 'the state file is not a JSON object',
    );
  const { format } = json;
  if (typeof format === 'number' && format > 1)
    return {
      kind: 'unreadable',
      problem: `the state file has format ${format}, but this version of zk-entrypoint reads only format 1`,
      remedy: 'use the image that last ran on this volume, or a later one',
    };
  const { issues } = v.safeParse(StateFileSchema, json, { abortEarly: true });
  if (issues !== undefined)
    return createUnreadableResult(`the state file has no valid "${issues[0].path?.[0].key}"`);
  // Return the input, because the schema's output omits the keys that later versions add, and those must be kept.
  return { kind: 'valid', stateData: json as StateFileData };
}

function createUnreadableResult(problem: string): StateFileReadResult {
  return { kind: 'unreadable', problem };
}

export function formatStateFile(stateData: StateFileData): string {
  return `${JSON.stringify(stateData, null, 2)}\n`;
}

/** Whether a volume has data, and the epoch of that data. */
export interface VolumeHistory {
  readonly data: VolumeDataState;
  /**
   * The epoch of the last quorum that the member belonged to, or 0 if it has never been in a quorum. Each
   * leader election increases the epoch.
   */
  readonly epoch: number;
  /**
   * The member's own id, if a standalone server wrote all its data and it has never been in a quorum. Undefined once
   * its server has been started.
   */
  readonly standaloneId?: number | undefined;
}

/**
 * Returns the ids of the voters that hold the ensemble's data, according to this member's volume.
 * - Normally, these are the voters that the state file recorded while the member served clients.
 * - The data of a standalone server has no other voter, whatever server lists it has been started with since.
 * - If the member joined a quorum but stopped before recording it, these are the voters at its last startup.
 *   The current settings could be wrong: a voter that was added since then cannot have the data, and a
 *   removed one may.
 * - If the volume has data but no state file, all currently configured voters are returned, to be safe.
 */
export function findLastServedVoters(
  stateData: StateFileData | undefined,
  { data, epoch, standaloneId }: VolumeHistory,
  configuredVoters: readonly number[],
): readonly number[] {
  if (standaloneId !== undefined) return [standaloneId];
  const lastStartup = stateData?.begun;
  if (lastStartup !== undefined && epoch > lastStartup.epoch) return lastStartup.voters;
  if (stateData !== undefined && stateData.members.length > 0) return stateData.members;
  return data === 'served' ? (lastStartup?.voters ?? configuredVoters) : [];
}

/**
 * Returns the former voters that are no longer in the server list but may still be running. Earlier versions
 * of zk-entrypoint saved only the voters' ids. For such a state file, the host names are inferred from the
 * StatefulSet naming pattern.
 */
export function findRemovedVoters(
  stateData: Pick<StateFileData, 'begun' | 'members'> | undefined,
  { self, members }: { readonly self: Member; readonly members: readonly Member[] },
): Member[] {
  const { begun: lastStartup, members: servedVoters = [] } = stateData ?? {};
  const removedIds = (lastStartup?.voters ?? servedVoters).filter(
    (id) => !members.some((member) => member.id === id),
  );
  return removedIds.flatMap((id): Member[] => {
    const host = lastStartup?.hosts?.[id] ?? inferHost(id, members);
    return host === undefined ? [] : [{ ...self, id, host, role: 'participant' }];
  });
}

/**
 * Infers the host name of a server id from the host names of the other members. This works only if those
 * names follow the StatefulSet pattern (zk-0, zk-1 and so on), with an ordinal that increases with the id.
 */
function inferHost(id: number, members: readonly Member[]): string | undefined {
  const [firstMember] = members;
  const [, namePrefix, ordinal, domainSuffix] = /^(.*-)(\d+)((?:\..*)?)$/.exec(firstMember?.host ?? '') ?? [];
  if (firstMember === undefined || ordinal === undefined) return undefined;
  const buildHostName = (memberId: number) =>
    `${namePrefix}${Number(ordinal) + memberId - firstMember.id}${domainSuffix}`;
  return members.every((member) => member.host === buildHostName(member.id)) ? buildHostName(id) : undefined;
}
