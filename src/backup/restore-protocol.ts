/**
 * The reports and plans that the steps of `kubectl zk restore` pass to each other as command-line arguments. Members of
 * different versions read them, so key names must not change, and new keys must be optional.
 */
import * as v from 'valibot';
import { EnsembleNameSchema } from '../config/ensemble/ensemble-name.ts';
import type { Member } from '../config/ensemble/member.ts';
import { DataMarkSchema } from '../storage/data-mark.ts';
import { HistorySchema } from '../storage/history.ts';
import { StoredRestoreSchema } from '../storage/restore-record.ts';
import { TimelineSchema } from '../storage/timeline.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';
import { isObject, parseJson } from '../util/json.ts';
import { CountSchema, listOf, ServerIdSchema, textMatching } from '../util/schema.ts';

/** Increase this with every incompatible change, so that different versions do not misread each other. */
const PROTOCOL_VERSION = 2;

const HexSchema = textMatching(/^[0-9a-f]{1,16}$/);

/** The name of a subdirectory of the quarantine directory. */
export const QuarantineNameSchema = textMatching(/^[^./][^/]*$/);

const MembersSchema: v.GenericSchema<unknown, readonly Member[]> = listOf(
  v.object({
    id: ServerIdSchema,
    host: v.string(),
    serverPort: CountSchema,
    electionPort: CountSchema,
    role: v.picklist(['participant', 'observer']),
    clientPort: v.exactOptional(CountSchema),
    wildcard: v.exactOptional(v.string()),
  }),
);

const ConfigurationSchema = v.object({ version: HexSchema, servers: listOf(v.string()) });

const VolumeSpaceSchema = v.object({ freeBytes: v.number(), sizeBytes: v.number() });

/** With the history and the last zxid, these keys describe a `DataCopy`. */
const COPY_RECORD_FIELDS = { timeline: v.optional(TimelineSchema), mark: v.optional(DataMarkSchema) };

/** The newest data on a member's volume that clients have seen. */
const SurvivingDataSchema = v.object({
  isServing: v.boolean(),
  /** The last transaction. Absent if the member has no usable data. */
  last: v.optional(v.object({ zxid: HexSchema, time: v.string() })),
  /** Why the member's data cannot be used. */
  problem: v.optional(v.string()),
  /** True if an interrupted restore or recovery has moved the data to a quarantine directory. */
  isInQuarantine: v.optional(v.boolean()),
  history: v.optional(HistorySchema),
  ...COPY_RECORD_FIELDS,
});

/** The old data that one restore moved to a member's quarantine directory. */
const QuarantineReportSchema = v.object({
  name: QuarantineNameSchema,
  epoch: CountSchema,
  /** False if it is restored data that was replaced before any client could see it. */
  hasServed: v.boolean(),
  /** False if an earlier version made the quarantine. */
  hasStateFile: v.boolean(),
  history: v.optional(HistorySchema),
  ...COPY_RECORD_FIELDS,
  /** The server ids of the voters when this data last served. */
  voters: v.optional(listOf(ServerIdSchema)),
  /** The last zxid of the old data. It is read only for `restore --undo`. */
  zxid: v.optional(HexSchema),
  /** Why the old data cannot be restored. Absent if it can. */
  problem: v.optional(v.string()),
});

/** What one member reports about itself so that a restore can be planned. It includes a `MemberCapacity`. */
const MemberReportSchema = v.object({
  pod: v.string(),
  id: ServerIdSchema,
  /** Tells this pod and its volume from those of the same name in another namespace or cluster. */
  fingerprint: v.string(),
  ensemble: EnsembleNameSchema,
  /** The voters and observers, as this member knows them. */
  members: MembersSchema,
  /** The dynamic configuration that is stored on the member's volume, if any. */
  configuration: v.optional(ConfigurationSchema),
  hasData: v.boolean(),
  /** The highest epoch on the member's volume. */
  epoch: CountSchema,
  isOnHold: v.boolean(),
  hasHealthPort: v.boolean(),
  /** The restore from which the member's data descends, if any. */
  restore: v.optional(v.object({ ...StoredRestoreSchema.entries, id: v.optional(v.string()) })),
  /** The data that restores have replaced on this member, oldest first. */
  quarantines: listOf(QuarantineReportSchema),
  /** Reported only for `kubectl zk recover`. */
  surviving: v.optional(SurvivingDataSchema),
  zookeeper: v.string(),
  heapBytes: v.number(),
  /** JSON has null in place of NaN, which results from a jute.maxbuffer that only Java can parse. */
  maxRecordBytes: v.nullable(v.number(), Number.POSITIVE_INFINITY),
  hasExtendedTypes: v.boolean(),
  dataVolume: VolumeSpaceSchema,
  logVolume: v.optional(VolumeSpaceSchema),
  snapshotBytes: v.number(),
});

/** The parameters of a restore, which are the same for all members. */
const RestorePlanSchema = v.object({
  /** Identifies the restored data (see `VerifiedArchive.id`). */
  id: v.string(),
  epoch: CountSchema,
  /** The time to restore to (`restore --at`). Without it, all transactions in the archive are restored. */
  atMs: v.optional(v.number()),
  /**
   * Set if the plan cancels the restore with this epoch instead, and has no data. It lists the server ids of the
   * members that return to their previous data.
   */
  canceledIds: v.optional(listOf(ServerIdSchema)),
  ensemble: v.optional(EnsembleNameSchema),
  /** The members of the ensemble. A restore does not change them or the dynamic configuration. */
  members: MembersSchema,
  configuration: v.optional(ConfigurationSchema),
  /** The members that take part in the restore, as they have reported themselves. */
  pods: listOf(v.pick(MemberReportSchema, ['pod', 'id', 'fingerprint'])),
  /** Set only for `restore --undo`. It locates the quarantine to bring back, as POD/NAME. */
  source: v.optional(v.string()),
  /** Set only for `kubectl zk recover`. It is the last zxid of the data that was chosen as the newest. */
  recoveredZxid: v.optional(HexSchema),
  verifiedEpochs: StoredRestoreSchema.entries.verifiedEpochs,
});

export type SurvivingData = Readonly<v.InferOutput<typeof SurvivingDataSchema>>;
export type QuarantineReport = Readonly<v.InferOutput<typeof QuarantineReportSchema>>;
export type MemberReport = Readonly<v.InferOutput<typeof MemberReportSchema>>;
export type RestorePlan = Readonly<v.InferOutput<typeof RestorePlanSchema>>;

export function encodeStepData(value: MemberReport | RestorePlan): string {
  return Buffer.from(JSON.stringify({ protocol: PROTOCOL_VERSION, value })).toString('base64url');
}

/** @throws CliError */
export function decodeReport(token: string): MemberReport {
  return decodeStepData(MemberReportSchema, '--report', token);
}

/** @throws CliError */
export function decodePlan(token = ''): RestorePlan {
  return decodeStepData(RestorePlanSchema, '--plan', token);
}

function decodeStepData<Value>(schema: v.GenericSchema<unknown, Value>, flag: string, token: string): Value {
  const json = parseJson(Buffer.from(token, 'base64url').toString());
  if (!isObject(json)) throw new CliError(ExitCode.wrongFlags, `${flag} is missing or truncated; try again`);
  const result = v.safeParse(schema, json['value'], { abortEarly: true });
  if (json['protocol'] === PROTOCOL_VERSION && result.success) return result.output;
  const key =
    json['protocol'] === PROTOCOL_VERSION ? result.issues && v.getDotPath(result.issues[0]) : undefined;
  throw new CliError(
    ExitCode.wrongFlags,
    `${flag} ${key ? `has no valid "${key}", or ` : ''}was written by another version of zk-entrypoint; wait for any rollout to finish, so that every member runs the same image`,
  );
}
