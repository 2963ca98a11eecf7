import * as v from 'valibot';

const SessionLoadSchema = v.object({
  session: v.string(),
  address: v.string(),
  /** Includes pings. A multi is one request. */
  requestsPerSecond: v.number(),
  outstanding: v.number(),
  /** Null if the server does not count watches by connection. */
  watches: v.nullable(v.number()),
  lastOperation: v.string(),
  /** True if the connection was opened during the measurement. */
  isNew: v.boolean(),
  /** Present if flow control held back its requests during the measurement. */
  isSlowed: v.optional(v.boolean()),
  /** Null if the client has shown none, and absent if the server does not tell. */
  certificate: v.optional(v.nullable(v.object({ subject: v.string(), issuer: v.string() }))),
});

const MemberLoadSchema = v.object({
  member: v.string(),
  /** Why the clients of this member are missing. */
  problem: v.nullable(v.string()),
  requestsPerSecond: v.number(),
  sessions: v.array(SessionLoadSchema),
  /** Includes sessions that have ended again, and those that have moved here. */
  newSessions: v.optional(v.array(v.object({ address: v.string(), perSecond: v.number() }))),
});

const WRITE_RATES = { writesPerSecond: v.number(), bytesPerSecond: v.number() };

/** The writes of the whole ensemble, which every member logs. Each changed znode counts as one write. */
const WriteLoadSchema = v.object({
  ...WRITE_RATES,
  newSessionsPerSecond: v.number(),
  /** A path that ends in `/*` stands for the descendants that are not listed separately. */
  paths: v.array(v.object({ path: v.string(), ...WRITE_RATES })),
  sessions: v.array(v.object({ session: v.string(), ...WRITE_RATES })),
});

/** What `top` measures. The plugin reads it from the JSON output of each member. */
export const MeasurementSchema = v.object({
  time: v.string(),
  intervalMs: v.number(),
  members: v.array(MemberLoadSchema),
  writes: WriteLoadSchema,
});

type SessionLoad = v.InferOutput<typeof SessionLoadSchema>;
export type MemberLoad = v.InferOutput<typeof MemberLoadSchema>;
export type WriteLoad = v.InferOutput<typeof WriteLoadSchema>;
export type Measurement = v.InferOutput<typeof MeasurementSchema>;

/** The sum of the sessions from one address. */
interface ClientLoad {
  readonly address: string;
  readonly pod: string | null;
  readonly requestsPerSecond: number;
  readonly connections: number;
  readonly newConnections: number;
  readonly newSessionsPerSecond: number;
  readonly outstanding: number;
  readonly watches: number | null;
  /** Present if one of its sessions was slowed down. */
  readonly isSlowed?: true;
}

/** The JSON output of `top`. */
export interface LoadReport extends Measurement {
  readonly isPartial: boolean;
  /** The busiest client is first. */
  readonly clients: readonly ClientLoad[];
}

export function describeMissingMember(member: string, problem: string): MemberLoad {
  return { member, problem, requestsPerSecond: 0, sessions: [] };
}

export function buildLoadReport(
  measurement: Measurement,
  podsByAddress: ReadonlyMap<string, string> = new Map(),
): LoadReport {
  const { time, intervalMs, members, writes } = measurement;
  const sessionsByAddress = Map.groupBy(
    members.flatMap(({ sessions }) => sessions),
    ({ address }) => address,
  );
  const newSessionRates = new Map<string, number>();
  for (const { address, perSecond } of members.flatMap(({ newSessions = [] }) => newSessions)) {
    newSessionRates.set(address, (newSessionRates.get(address) ?? 0) + perSecond);
    if (!sessionsByAddress.has(address)) sessionsByAddress.set(address, []);
  }
  const clients = [...sessionsByAddress].map(([address, sessions]): ClientLoad => {
    const sum = (read: (session: SessionLoad) => number | null) =>
      Math.round(10 * sessions.reduce((total, session) => total + (read(session) ?? 0), 0)) / 10;
    return {
      address,
      pod: podsByAddress.get(address) ?? null,
      requestsPerSecond: sum((session) => session.requestsPerSecond),
      connections: sessions.length,
      newConnections: sum((session) => Number(session.isNew)),
      newSessionsPerSecond: Math.round(10 * (newSessionRates.get(address) ?? 0)) / 10,
      outstanding: sum((session) => session.outstanding),
      watches: sessions.some(({ watches }) => watches === null) ? null : sum((session) => session.watches),
      ...(sessions.some(({ isSlowed }) => isSlowed) && { isSlowed: true }),
    };
  });
  const measure = (client: ClientLoad) => client.requestsPerSecond + client.newSessionsPerSecond;
  clients.sort((a, b) => measure(b) - measure(a) || b.connections - a.connections);
  return {
    time,
    intervalMs,
    isPartial: members.some(({ problem }) => problem !== null),
    clients,
    writes,
    members,
  };
}
