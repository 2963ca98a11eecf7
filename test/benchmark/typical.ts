/** Compares the throughput of a typical load with zkServer.sh: 48 sessions, each with one request at a time, 10% writes. */
import { randomUUID } from 'node:crypto';
import type { Endpoint } from '../support/pipelining-client.ts';
import { PacketConnection } from '../support/session-swarm.ts';
import { int, OPEN_ACL, text } from '../support/transactions.ts';
import { type ClientEnsemble, startClientEnsemble } from './client-ensemble.ts';
import type { BenchFlags } from './flags.ts';
import type { Setup } from './measure.ts';
import { type Contender, listContenders } from './reconnect-servers.ts';
import { compareSamples, type Row, ratioAtLeast } from './report.ts';
import { percentile } from './statistics.ts';
import type { TlsSetup } from './tls.ts';

const SESSIONS = 48;
const WRITE_SHARE = 0.1;
const DATA = 'x'.repeat(200);
/** After half as many turns, the JVM's compiler still takes almost half of the CPU time. */
const WARM_UP_TURNS = 160;
/** The speed of a virtual machine drifts within seconds. Many short turns expose both sides to the same drift. */
const TURN_MS = 500;
const OP = { create: 1, getData: 4, setData: 5 };

/** Sends requests until `endMs`, and adds their latencies to the list. */
type Session = (endMs: number, latenciesMs: number[]) => Promise<void>;

interface Turn {
  readonly perSecond: number;
  readonly p99Ms: number;
}

export async function measureTypicalLoad(setup: Setup, flags: BenchFlags): Promise<Row[]> {
  const rows: Row[] = [];
  const pairs = { plaintext: ['plaintext', 'plainPlaintext'], TLS: ['ours', 'plain'] } as const;
  for (const [title, names] of Object.entries(pairs)) {
    const contenders = names.map(
      (name) => (tls: TlsSetup) => listContenders(setup, tls, flags.variables)[name],
    );
    const [ours = [], plain = []] = await measureInTurns(contenders, flags.rounds ?? setup.scaleRounds(99));
    const compare = (key: keyof Turn) =>
      compareSamples(
        ours.map((turn) => turn[key]),
        plain.map((turn) => turn[key]),
      );
    rows.push(
      {
        what: `typical load, ${title}: requests`,
        unit: 'per s',
        ...compare('perSecond'),
        target: ratioAtLeast(1.2),
      },
      { what: `typical load, ${title}: p99 latency`, unit: 'ms', ...compare('p99Ms') },
    );
  }
  return rows;
}

/** Returns the turns of each contender. Their ensembles run side by side, but only one is under load at a time. */
async function measureInTurns(
  contenders: readonly ((tls: TlsSetup) => Contender)[],
  rounds: number,
): Promise<Turn[][]> {
  const ensembles: ClientEnsemble[] = [];
  try {
    for (const contender of contenders) ensembles.push(await startClientEnsemble(contender));
    const loads = await Promise.all(ensembles.map(openSessions));
    const turns = loads.map((): Turn[] => []);
    for (let round = 0; round < WARM_UP_TURNS + rounds; round += 1)
      for (const [index, sessions] of loads.entries()) turns[index]?.push(await runTurn(sessions));
    return turns.map((all) => all.slice(WARM_UP_TURNS));
  } finally {
    for (const ensemble of ensembles) await ensemble.close();
  }
}

function openSessions({ endpoints }: ClientEnsemble): Promise<Session[]> {
  const openAt = (endpoint: Endpoint) =>
    Array.from({ length: SESSIONS / endpoints.length }, () => openSession(endpoint));
  return Promise.all(endpoints.flatMap(openAt));
}

async function runTurn(sessions: readonly Session[]): Promise<Turn> {
  const latenciesMs: number[] = [];
  const startMs = performance.now();
  await Promise.all(sessions.map((run) => run(startMs + TURN_MS, latenciesMs)));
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
  const read = frame(int(OP.getData), path, Buffer.of(0));
  const write = frame(int(OP.setData), path, text(DATA), int(-1));
  await connection.openSession(40_000);
  await connection.exchange(int(1), int(OP.create), path, text(DATA), OPEN_ACL, int(1));
  return (endMs, latenciesMs) =>
    new Promise<void>((resolve, reject) => {
      let sentMs = performance.now();
      void connection.closed.then(() => reject(new Error('the server has closed a connection')));
      connection.onPacket = (reply) => {
        if (reply.readInt32BE(12) !== 0)
          return reject(new Error(`a request failed with ${reply.readInt32BE(12)}`));
        const nowMs = performance.now();
        latenciesMs.push(nowMs - sentMs);
        sentMs = nowMs;
        if (nowMs < endMs) connection.socket.write(Math.random() < WRITE_SHARE ? write : read);
        else resolve();
      };
      connection.socket.write(read);
    });
}
