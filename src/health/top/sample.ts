import type { MemberLoad } from './load-report.ts';

interface ConnectionSample {
  readonly session: string;
  readonly address: string;
  readonly requests: number;
  readonly outstanding: number;
  readonly watches: number | null;
  readonly lastOperation: string;
  /** For how long flow control has held back its requests. */
  readonly slowedMs: number;
  readonly certificate?: { readonly subject: string; readonly issuer: string } | null;
}

/** The counters of a server at one moment. */
export interface ServerSample {
  readonly timeMs: number;
  readonly requests: number;
  /** The connections that have a session, by session and port. */
  readonly connections: ReadonlyMap<string, ConnectionSample>;
  /** How many connections have begun or resumed a session since the agent was loaded, by address. */
  readonly opened: ReadonlyMap<string, number>;
}

/** Parses the response of ClientSampler.java. Returns the problem if it has no counters. */
export function parseSample(text: string): ServerSample | string {
  const [, error] = /^error (.*)/m.exec(text) ?? [];
  if (error !== undefined) return `the server cannot report its clients: ${error}`;
  const [[kind, timeMs, requests] = [], ...rows] = text
    .trimEnd()
    .split('\n')
    .map((line) => line.split(' '));
  if (kind !== 'server') return 'ZooKeeper is not serving clients';
  const select = (wanted: string) => rows.filter(([rowKind]) => rowKind === wanted);
  const opened = select('opened').map(
    ([, address = '', count]) => [shortenAddress(address), Number(count)] as const,
  );
  const connections = select('connection').map(
    ([
      ,
      session,
      address = '',
      port,
      requests,
      outstanding,
      watches,
      operation = '',
      slowedMs = 0,
      names,
    ]) => {
      const connection: ConnectionSample = {
        session: `0x${session}`,
        address: shortenAddress(address),
        requests: Number(requests),
        outstanding: Math.max(0, Number(outstanding)),
        watches: Number(watches) < 0 ? null : Number(watches),
        lastOperation: OPERATION_NAMES[operation] ?? operation.toLowerCase(),
        slowedMs: Number(slowedMs),
        ...(names !== undefined && { certificate: parseNames(names) }),
      };
      return [`${session} ${port}`, connection] as const;
    },
  );
  return {
    timeMs: Number(timeMs),
    requests: Number(requests),
    connections: new Map(connections),
    opened: new Map(opened),
  };
}

/** Parses the names in a client's certificate, which are encoded like a query string. */
function parseNames(text: string) {
  const names = new URLSearchParams(text);
  const issuer = names.get('issuer');
  return issuer === null ? null : { subject: names.get('subject') ?? '', issuer };
}

/** The abbreviations that FinalRequestProcessor records. */
const OPERATION_NAMES: Readonly<Record<string, string>> = {
  ADDW: 'addWatch',
  CLOS: 'close',
  CREA: 'create',
  DELE: 'delete',
  EXIS: 'exists',
  GETA: 'getACL',
  GETC: 'getChildren',
  GETD: 'getData',
  MLTR: 'multiRead',
  MULT: 'multi',
  SESS: 'connect',
  SETA: 'setACL',
  SETD: 'setData',
  SETW: 'setWatches',
};

/** Java writes an IPv6 address in full and with its scope, whereas Kubernetes follows RFC 5952. */
function shortenAddress(address: string): string {
  return URL.parse(`http://[${address.split('%')[0]}]`)?.hostname.slice(1, -1) ?? address;
}

export function compareSamples(member: string, before: ServerSample, after: ServerSample): MemberLoad {
  const seconds = Math.max(1, after.timeMs - before.timeMs) / 1_000;
  // A counter starts again after an election, or a reset with `crst` or `srst`.
  const toRate = (now: number, earlier = 0) =>
    Math.round((10 * (now >= earlier ? now - earlier : now)) / seconds) / 10;
  const sessions = [...after.connections].map(([key, { requests, slowedMs, ...connection }]) => ({
    ...connection,
    requestsPerSecond: toRate(requests, before.connections.get(key)?.requests),
    isNew: !before.connections.has(key),
    ...(slowedMs > (before.connections.get(key)?.slowedMs ?? 0) && { isSlowed: true }),
  }));
  const newSessions = [...after.opened]
    .map(([address, count]) => ({ address, perSecond: toRate(count, before.opened.get(address)) }))
    .filter(({ perSecond }) => perSecond > 0);
  return {
    member,
    problem: null,
    requestsPerSecond: toRate(after.requests, before.requests),
    sessions,
    newSessions,
  };
}
