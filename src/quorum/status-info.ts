import * as v from 'valibot';
import { LOGGER_PATTERN, MAX_OVERRIDES } from '../config/render/log-overrides.ts';
import { CountSchema, lenient, listOf, TimestampSchema, textMatching, textOfLength } from '../util/schema.ts';

const MAX_STORES = 8;
const MAX_PORTS = 64;

const WordSchema = textMatching(/^[\w-]{1,32}$/);

/** A `PortAccess`, of this or a later version. */
const PortAccessSchema = v.object({
  name: WordSchema,
  port: CountSchema,
  address: textOfLength(255),
  encryption: WordSchema,
  admits: WordSchema,
  credentials: listOf(listOf(WordSchema, 8), 8),
  description: textOfLength(255),
});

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
  /** How many TLS clients have failed their handshake since the start. Present only with `?verbose` and the extension. */
  rejectedTlsClients: lenient(CountSchema),
  /** How many TLS clients were turned away since the start, because too many were waiting. Present only with `?verbose`. */
  turnedAwayTlsClients: lenient(CountSchema),
  /** How many clients were disconnected since the start, because they made no progress. Present only with `?verbose`. */
  disconnectedSlowClients: lenient(CountSchema),
  /** For how long clients were held back in the last five minutes, added up. Absent if that was brief. */
  recentlySlowedSeconds: lenient(CountSchema),
  /** The levels that `log-level` has set. */
  logLevels: lenient(
    listOf(
      v.object({ logger: textMatching(LOGGER_PATTERN), level: WordSchema, secondsLeft: CountSchema }),
      MAX_OVERRIDES,
    ),
  ),
  /** Whom each port admits. */
  access: lenient(listOf(PortAccessSchema, MAX_PORTS)),
  /** When each key store and trust store expires. `name` is its ZooKeeper property. */
  certificates: lenient(
    listOf(v.object({ name: textMatching(/^[\w.]{1,64}$/), expiresAt: TimestampSchema }), MAX_STORES),
  ),
});

export type StatusInfo = v.InferOutput<typeof StatusInfoSchema>;
