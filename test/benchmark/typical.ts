/** Compares the throughput of a typical load, and of three variants, with zkServer.sh. Each has 48 sessions. */
import { randomUUID } from 'node:crypto';
import type { Endpoint } from '../support/pipelining-client.ts';
import { PacketConnection } from '../support/session-swarm.ts';
import { int, OPEN_ACL, text } from '../support/transactions.ts';
import { type ClientEnsemble, startClientEnsemble } from './client-ensemble.ts';
import type { BenchFlags } from './flags.ts';
import type { Setup } from './measure.ts';
import { listContenders } from './reconnect-servers.ts';
import { compareSamples, type Row, ratioAtLeast } from './report.ts';
import { percentile } from './statistics.ts';

const SESSIONS = 48;
const DATA = 'x'.repeat(200);
/** The speed of a virtual machine drifts within seconds. Many short turns expose both sides to the same drift. */
const TURN_MS = 500;
const EVENT_XID = -1;
const OP = { create: 1, getData: 4, setData: 5 };

interface Load {
  readonly title: string;
  readonly writeShare: number;
  /** The requests that each session has in flight. */
  readonly depth: number;
  readonly watches: boolean;
  readonly warmUpTurns: number;
}

/** After 80 turns, the JVM's compiler still takes almost half of the CPU time. The variants find most code compiled. */
const LOADS: readonly Load[] = [
  { title: 'typical load', writeShare: 0.1, depth: 1, watches: false, warmUpTurns: 160 },
  { title: 'only reads', writeShare: 0, depth: 1, watches: false, warmUpTurns: 5 },
  { title: 'pipelined reads', writeShare: 0, depth: 16, watches: false, warmUpTurns: 15 },
  { title: 'with watches', writeShare: 0.1, depth: 1, watches: true, warmUpTurns: 15 },
];

/** Sends requests until `endMs`, and adds their latencies to the list. */
type Session = (load: Load, endMs: number, latenciesMs: number[]) => Promise<void>;

interface Turn {
  readonly perSecond: number;
  readonly p99Ms: number;
}

export async function measureTypicalLoad(setup: Setup, flags: BenchFlags): Promise<Row[]> {
  const rows: Row[] = [];
  const pairs = { plaintext: ['plaintext', 'plainPlaintext'], TLS: ['ours', 'plain'] } as const;
  for (const [title, names] of Object.entries(pairs)) {
    const ensembles: ClientEnsemble[] = [];
    try {
      for (const name of names)
        ensembles.push(
          await startClientEnsemble((tls) => listContenders(setup, tls, flags.variables, flags.cores)[name]),
        );
      const sides = await Promise.all(ensembles.map(openSessions));
      const rounds = flags.rounds ?? setup.scaleRounds(99);
      for (const load of LOADS)
        rows.push(
          ...(await compareInTurns(
            `${load.title}, ${title}`,
            load,
            sides,
            load === LOADS[0] ? rounds : rounds / 4,
          )),
        );
    } finally {
      for (const ensemble of ensembles) await ensemble.close();
    }
  }
  return rows;
}

/** The ensembles run side by side, but only one is under load at a time. */
async function compareInTurns(
  title: string,
  load: Load,
  sides: readonly Session[][],
  rounds: number,
): Promise<Row[]> {
  const turns = sides.map((): Turn[] => []);
  for (let round = 0; round < load.warmUpTurns + rounds; round += 1)
    for (const [index, sessions] of sides.entries()) turns[index]?.push(await runTurn(load, sessions));
  const [ours = [], plain = []] = turns.map((all) => all.slice(load.warmUpTurns));
  const compare = (key: keyof Turn) =>
    compareSamples(
      ours.map((turn) => turn[key]),
      plain.map((turn) => turn[key]),
    );
  return [
    {
      what: `${title}: requests`,
      unit: 'per s',
      ...compare('perSecond'),
      target: ratioAtLeast(load === LOADS[0] ? 2 : 1),
    },
    { what: `${title}: p99 latency`, unit: 'ms', ...compare('p99Ms') },
  ];
}

function openSessions({ endpoints }: ClientEnsemble): Promise<Session[]> {
  const openAt = (endpoint: Endpoint) =>
    Array.from({ length: SESSIONS / endpoints.length }, () => openSession(endpoint));
  return Promise.all(endpoints.flatMap(openAt));
}

async function runTurn(load: Load, sessions: readonly Session[]): Promise<Turn> {
  const latenciesMs: number[] = [];
  const startMs = performance.now();
  await Promise.all(sessions.map((run) => run(load, startMs + TURN_MS, latenciesMs)));
  return {
    perSecond: (1_000 * latenciesMs.length) / (performance.now() - startMs),
    p99Ms: percentile(latenciesMs, 99),
  };
}

/** The client shares the cores with the servers, so it encodes each request only once, and uses no promises. */
async function openSession({ tls, ...server }: Endpoint): Promise<Session> {
  const connection = new PacketConnection(server, tls);
  const path = text(`/${randomUUID()}`);
  const frame = (...fields: Buffer[]) => text(Buffer.concat([int(1), ...fields]));
  const write = frame(int(OP.setData), path, text(DATA), int(-1));
  await connection.openSession(40_000);
  await connection.exchange(int(1), int(OP.create), path, text(DATA), OPEN_ACL, int(1));
  return ({ writeShare, depth, watches }, endMs, latenciesMs) =>
    new Promise<void>((resolve, reject) => {
      const read = frame(int(OP.getData), path, Buffer.of(Number(watches)));
      const reads = Buffer.concat(Array(depth).fill(read));
      let sentMs = performance.now();
      let awaited = depth;
      void connection.closed.then(() => reject(new Error('the server has closed a connection')));
      connection.onPacket = (reply) => {
        if (reply.readInt32BE(0) === EVENT_XID) return;
        if (reply.readInt32BE(12) !== 0)
          return reject(new Error(`a request failed with ${reply.readInt32BE(12)}`));
        const nowMs = performance.now();
        latenciesMs.push(nowMs - sentMs);
        awaited -= 1;
        if (awaited > 0) return;
        [sentMs, awaited] = [nowMs, depth];
        if (nowMs < endMs) connection.socket.write(Math.random() < writeShare ? write : reads);
        else resolve();
      };
      connection.socket.write(reads);
    });
}
