/**
 * The schema of /status, as other members and the `status` command read it. The response may come from another version
 * or from an unrelated host, so an invalid field reads as undefined. `member` is valid only as a whole, because safety
 * decisions depend on it.
 */

import * as v from 'valibot';
import { DataMarkSchema } from '../storage/data-mark.ts';
import { TimelineSchema } from '../storage/timeline.ts';
import { hasControlChars } from '../util/escape.ts';
import { parseJson } from '../util/json.ts';
import {
  CountSchema,
  lenient,
  listOf,
  ServerIdSchema,
  TimestampSchema,
  textMatching,
  textOfLength,
} from '../util/schema.ts';
import { MemberStatusSchema } from './member-status.ts';
import { ReplicaSampleSchema } from './replica-sample.ts';
import { StallReportSchema } from './stall-report.ts';
import { StatusInfoSchema } from './status-info.ts';

const MAX_FINDINGS = 50;

const KeywordSchema = textMatching(/^[a-z-]{1,32}$/);
const AmountSchema = v.pipe(v.number(), v.finite(), v.minValue(0));
const LatencySchema = v.pipe(v.number(), v.finite());

/** A message that is safe to print as it is. A real supervisor escapes control characters before it sends one. */
const PrintableLineSchema = v.pipe(
  textOfLength(3_999),
  v.check((text) => !hasControlChars(text)),
);

/** Text that is escaped when it is displayed. The limit keeps a response from flooding the screen. */
const DisplayTextSchema = textOfLength(2_000);

/** Why a supervisor has not started ZooKeeper yet. */
const WaitingSchema = v.object({
  /** Text for people. The wording may change, so code must check `kind` instead. */
  for: PrintableLineSchema,
  since: PrintableLineSchema,
  remedy: PrintableLineSchema,
  kind: v.optional(PrintableLineSchema),
  hasData: v.optional(v.boolean()),
  data: v.optional(
    v.object({
      restored: v.number(),
      history: v.optional(v.string()),
      isHistoryConfirmed: v.optional(v.boolean()),
      unservedSince: v.optional(v.string()),
      isDifferent: v.boolean(),
      timeline: lenient(TimelineSchema),
    }),
  ),
});

const FindingSchema = v.object({
  code: DisplayTextSchema,
  severity: v.picklist(['error', 'warning', 'note']),
  subject: DisplayTextSchema,
  problem: DisplayTextSchema,
  remedy: DisplayTextSchema,
});

const FindingsSchema = v.pipe(
  v.array(v.unknown()),
  v.transform((items) => items.slice(0, MAX_FINDINGS).filter((item) => v.is(FindingSchema, item))),
);

const FileUsageSchema = v.object({ count: AmountSchema, bytes: AmountSchema });

const ResourcesSchema = v.object({
  volumes: listOf(
    v.object({
      name: v.picklist(['data', 'log']),
      freeBytes: AmountSchema,
      sizeBytes: AmountSchema,
      fullInMs: v.optional(AmountSchema),
    }),
    2,
  ),
  snapshots: FileUsageSchema,
  logs: FileUsageSchema,
  lastPurgeMs: v.optional(AmountSchema),
  setAside: v.optional(AmountSchema),
  memory: v.object({
    usedBytes: v.optional(AmountSchema),
    limitBytes: v.optional(AmountSchema),
    heapLimitBytes: AmountSchema,
  }),
});

/**
 * Validates a value without changing it. `status --output json` prints these values, including the keys that this
 * version does not read.
 */
function unchanged<Value>(schema: v.GenericSchema<unknown, Value>): v.GenericSchema<unknown, Value> {
  return v.custom<Value>((value) => v.is(schema, value));
}

const ProbeSchema = lenient(v.object({ ok: v.boolean() }));

export const StatusSchema = v.object({
  entrypoint: v.object({
    /** Reported from the start, whereas `member` is reported only after the volume has been read. */
    myid: lenient(ServerIdSchema),
    state: lenient(KeywordSchema),
    startedAt: lenient(TimestampSchema),
    uptimeSeconds: lenient(CountSchema),
    pendingStop: lenient(v.picklist(['hold', 'shutdown'])),
    waiting: lenient(WaitingSchema),
  }),
  /** Missing until the supervisor has read its volume, or if it has refused to start ZooKeeper. */
  member: lenient(MemberStatusSchema),
  zookeeper: lenient(
    v.object({
      /** The mode that `srvr` reports. Missing while the server is not serving. */
      mode: lenient(KeywordSchema),
      version: lenient(textMatching(/^[0-9A-Za-z.+-]{1,32}$/)),
      zxid: lenient(textMatching(/^0x[0-9a-f]{1,16}$/)),
      nodeCount: lenient(CountSchema),
      connections: lenient(CountSchema),
      latencyMs: lenient(v.object({ min: LatencySchema, avg: LatencySchema, max: LatencySchema })),
      jvmUptimeSeconds: lenient(CountSchema),
      /** Present only while the server is running and waiting for a leader election. */
      withoutQuorumSeconds: lenient(CountSchema),
      /** What the server is doing while it loads or syncs its data. */
      activity: lenient(unchanged(v.object({ phase: DisplayTextSchema, description: DisplayTextSchema }))),
    }),
  ),
  survey: lenient(
    v.object({
      clientPort: lenient(CountSchema),
      problem: lenient(PrintableLineSchema),
      /** A machine-readable code for `problem`. */
      cause: lenient(KeywordSchema),
      synced: lenient(v.boolean()),
      uptimeSeconds: lenient(CountSchema),
      /** How many client connections the server has rejected since it started. */
      rejectedConnections: lenient(CountSchema),
    }),
  ),
  /** Present only in the verbose status of a member that is part of a quorum. */
  replica: lenient(ReplicaSampleSchema),
  dataMark: lenient(DataMarkSchema),
  stall: lenient(StallReportSchema),
  info: lenient(StatusInfoSchema),
  probes: lenient(v.object({ live: ProbeSchema, ready: ProbeSchema })),
  findings: lenient(FindingsSchema),
  contents: lenient(
    v.object({
      znodes: AmountSchema,
      dataBytes: AmountSchema,
      watches: AmountSchema,
      heapUsedBytes: v.optional(AmountSchema),
      heapMaxBytes: v.optional(AmountSchema),
      heapAfterFullGcBytes: v.optional(AmountSchema),
      /** The data leaves the extension's flow control only its minimum. */
      isHeapFull: v.optional(v.boolean()),
    }),
  ),
  resources: lenient(unchanged(ResourcesSchema)),
});

export type Status = v.InferOutput<typeof StatusSchema>;
export type Waiting = v.InferOutput<typeof WaitingSchema>;

/** Parses the body of a /status response. Returns undefined if it does not come from zk-entrypoint. */
export function parseStatus(body: string): Status | undefined {
  const result = v.safeParse(StatusSchema, parseJson(body), { abortEarly: true });
  return result.success ? result.output : undefined;
}

/** Returns the server id of the member that has sent a status. */
export function getReportedId(status: Status | undefined): number | undefined {
  return status?.member?.id ?? status?.entrypoint.myid;
}

/** Checks whether a member is stopping, or has announced that it wants to stop. */
export function isAboutToStop({ entrypoint: { state, pendingStop } }: Status): boolean {
  return state === 'stopping' || state === 'stopped' || pendingStop !== undefined;
}
