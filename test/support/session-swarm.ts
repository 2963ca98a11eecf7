/**
 * Many idle sessions that reconnect with the timing of ZooKeeper's Java client (ClientCnxn, StaticHostProvider), but need
 * far less CPU time. Each has its own loopback address, an ephemeral znode and a watch.
 */
import { connect as connectTcp, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect as connectTls, createSecureContext, type SecureContext } from 'node:tls';
import { poll } from './poll.ts';
import { int, long, OPEN_ACL, text } from './transactions.ts';

interface Server {
  readonly host: string;
  readonly port: number;
}

export interface SwarmOptions {
  readonly servers: readonly Server[];
  readonly tls?: { readonly key: string; readonly cert: string } | undefined;
  readonly timeoutMs?: number;
}

const OP = { create: 1, exists: 3, getData: 4, setData: 5, ping: 11, setWatches: 101 };
const XID = { notification: -1, ping: -2, setWatches: -8 };
const EPHEMERAL = 1;
const OPENING_WAIT = { timeoutMs: 120_000, intervalMs: 10, describe: () => 'the new sessions to connect' };
const WATCHED_PATH = '/swarm-signal';

/** One connection, on which ZooKeeper's length-prefixed packets are exchanged. */
export class PacketConnection {
  readonly socket: Socket;
  readonly closed: Promise<void>;
  onPacket: (packet: Buffer) => void = () => {};

  constructor(server: Server, secureContext: SecureContext | undefined, localAddress?: string) {
    const socket = connectTcp({ ...server, ...(localAddress && { localAddress }), noDelay: true });
    // The clients share the machine with the servers, so they save the CPU time of verifying them.
    this.socket = secureContext ? connectTls({ socket, secureContext, rejectUnauthorized: false }) : socket;
    this.closed = new Promise((resolve) => this.socket.on('error', () => {}).once('close', () => resolve()));
    let chunks: Buffer[] = [];
    let missingBytes = 0;
    this.socket.on('data', (chunk: Buffer) => {
      chunks.push(chunk);
      missingBytes -= chunk.length;
      // Joining the chunks of a large packet each time would take quadratic time.
      if (missingBytes > 0) return;
      let rest = chunks.length === 1 ? chunk : Buffer.concat(chunks);
      while (rest.length >= 4 && rest.length >= 4 + rest.readInt32BE(0)) {
        const end = 4 + rest.readInt32BE(0);
        const packet = rest.subarray(4, end);
        rest = rest.subarray(end);
        this.onPacket(packet);
      }
      chunks = rest.length === 0 ? [] : [rest];
      missingBytes = rest.length < 4 ? 0 : 4 + rest.readInt32BE(0) - rest.length;
    });
  }

  send(...fields: Buffer[]): void {
    const body = Buffer.concat(fields);
    this.socket.write(Buffer.concat([int(body.length), body]));
  }

  /** Returns the next packet, or undefined if the connection closes first. */
  exchange(...fields: Buffer[]): Promise<Buffer | undefined> {
    return new Promise((resolve) => {
      const giveUp = () => resolve(undefined);
      if (this.socket.destroyed) return giveUp();
      this.socket.once('close', giveUp);
      this.onPacket = (packet) => {
        this.socket.off('close', giveUp);
        resolve(packet);
      };
      this.send(...fields);
    });
  }

  /** Opens or renews a session. `credentials` is the session id and the password, as in the server's response. */
  openSession(timeoutMs: number, credentials = NO_SESSION, lastZxid = long(0)): Promise<Buffer | undefined> {
    return this.exchange(int(0), lastZxid, int(timeoutMs), credentials, Buffer.of(0));
  }

  read(path: string): Promise<Buffer | undefined> {
    return this.exchange(...buildRead(path));
  }

  write(path: string, data: string): Promise<Buffer | undefined> {
    return this.exchange(int(1), int(OP.setData), text(path), text(data), int(-1));
  }
}

const NO_SESSION: Buffer = Buffer.concat([long(0), int(16), Buffer.alloc(16)]);

const buildRead = (path: string): Buffer[] => [int(1), int(OP.getData), text(path), Buffer.of(0)];

/** Returns a loopback address of its own for each index, so that maxClientCnxns does not apply. */
export const getClientAddress = (index: number): string =>
  `127.1.${Math.floor(index / 250)}.${1 + (index % 250)}`;

/** Offers the key exchanges of Java 21. */
export const createClientContext = (tls: SwarmOptions['tls']): SecureContext | undefined =>
  tls && createSecureContext({ key: tls.key, cert: tls.cert, ca: [], ecdhCurve: 'X25519:P-256' });

class SwarmSession {
  connection: PacketConnection | undefined;
  isConnected = false;
  hasWatch = false;
  wasNotified = false;
  hasExpired = false;
  /** The longest time without a connection since the last measurement began. */
  pauseMs = 0;
  lostAtMs: number | undefined;
  #credentials = NO_SESSION;
  #lastZxid = long(0);
  #isStopped = false;

  async run(index: number, options: SwarmOptions, context: SecureContext | undefined): Promise<void> {
    const { timeoutMs = 20_000 } = options;
    const servers = options.servers
      .map((server) => ({ server, order: Math.random() }))
      .sort((left, right) => left.order - right.order)
      .map(({ server }) => server);
    for (let attempt = 0, failures = 0; ; attempt += 1) {
      if (attempt > 0) await sleep(Math.random() * 1_000);
      if (failures > 0 && failures % servers.length === 0) await sleep(1_000);
      if (this.#isStopped) return;
      const connection = new PacketConnection(
        servers[attempt % servers.length] as Server,
        context,
        getClientAddress(index),
      );
      this.connection = connection;
      const timer = setTimeout(() => connection.socket.destroy(), timeoutMs / servers.length);
      const response = await connection.openSession(timeoutMs, this.#credentials, this.#lastZxid);
      clearTimeout(timer);
      failures = response === undefined ? failures + 1 : 0;
      if (response?.readInt32BE(4) === 0) this.#expire();
      else if (response !== undefined) await this.#hold(connection, index, response, timeoutMs);
      connection.socket.destroy();
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.connection?.socket.destroy();
  }

  /** Like an application, the client goes on with a new session. */
  #expire(): void {
    this.hasExpired = true;
    this.hasWatch = false;
    this.#credentials = NO_SESSION;
  }

  /** Pings after a third of the timeout, and gives up after two thirds without an answer. */
  async #hold(
    connection: PacketConnection,
    index: number,
    response: Buffer,
    timeoutMs: number,
  ): Promise<void> {
    this.#credentials = response.subarray(8, 36);
    if (this.lostAtMs !== undefined) this.pauseMs = Math.max(this.pauseMs, performance.now() - this.lostAtMs);
    this.lostAtMs = undefined;
    const pinger = setInterval(() => connection.send(int(XID.ping), int(OP.ping)), timeoutMs / 3);
    const readTimer = setTimeout(() => connection.socket.destroy(), (timeoutMs * 2) / 3);
    connection.onPacket = (packet) => {
      readTimer.refresh();
      const xid = packet.readInt32BE(0);
      if (xid === XID.notification) this.wasNotified = true;
      if (xid > 0) this.#lastZxid = packet.subarray(4, 12);
      if (xid === 2) this.hasWatch = true;
      this.isConnected = this.hasWatch;
    };
    if (this.hasWatch) {
      connection.send(
        int(XID.setWatches),
        int(OP.setWatches),
        this.#lastZxid,
        int(0),
        int(1),
        text(WATCHED_PATH),
        int(0),
      );
    } else {
      connection.send(int(1), int(OP.create), text(`/swarm-${index}`), text(''), OPEN_ACL, int(EPHEMERAL));
      connection.send(int(2), int(OP.exists), text(WATCHED_PATH), Buffer.of(1));
    }
    await connection.closed;
    clearInterval(pinger);
    clearTimeout(readTimer);
    this.isConnected = false;
    this.lostAtMs = performance.now();
  }
}

export interface SwarmReport {
  /** The sessions that a server has declared expired. */
  readonly expired: number;
  /** The other sessions that still have no connection. */
  readonly disconnected: number;
  /** The longest pause of each session that was interrupted, including those that still last. */
  readonly pausesMs: readonly number[];
}

export class SessionSwarm {
  readonly #sessions: SwarmSession[] = [];
  readonly #options: SwarmOptions;
  readonly #context: SecureContext | undefined;

  constructor(options: SwarmOptions) {
    this.#options = options;
    this.#context = createClientContext(options.tls);
  }

  /** Opens the sessions slowly enough for any server, with at most 20 at a time waiting for a connection. */
  async open(count: number): Promise<void> {
    while (this.#sessions.length < count) {
      await poll(() => this.#countDisconnected() < 20, OPENING_WAIT);
      const session = new SwarmSession();
      void session.run(this.#sessions.push(session) - 1, this.#options, this.#context);
    }
    await poll(() => this.#countDisconnected() === 0, OPENING_WAIT);
    this.takeReport();
  }

  /** Waits until every session has lost its connection since the last report, and has a new one. */
  waitUntilReconnected(timeoutMs: number): Promise<boolean> {
    const isBack = ({ isConnected, pauseMs }: SwarmSession) => isConnected && pauseMs > 0;
    return poll(() => this.#sessions.every(isBack), { timeoutMs, intervalMs: 50, otherwise: () => false });
  }

  dropConnections(): void {
    for (const { connection } of this.#sessions) connection?.socket.destroy();
  }

  /** Reports what has happened since the last report. */
  takeReport(): SwarmReport {
    const nowMs = performance.now();
    const report = {
      expired: this.#sessions.filter(({ hasExpired }) => hasExpired).length,
      disconnected: this.#sessions.filter(({ hasExpired, isConnected }) => !hasExpired && !isConnected)
        .length,
      pausesMs: this.#sessions
        .map(({ pauseMs, lostAtMs = nowMs }) => Math.max(pauseMs, nowMs - lostAtMs))
        .filter(Boolean),
    };
    for (const session of this.#sessions) Object.assign(session, { hasExpired: false, pauseMs: 0 });
    return report;
  }

  /** Creates the watched znode, and returns how many sessions are not notified. This works only once. */
  async countMissedWatches(timeoutMs = 20_000): Promise<number> {
    const { connection } = this.#sessions.find(({ isConnected }) => isConnected) ?? {};
    connection?.send(int(3), int(OP.create), text(WATCHED_PATH), text(''), OPEN_ACL, int(0));
    const count = () => this.#sessions.filter(({ wasNotified }) => !wasNotified).length;
    await poll(() => count() === 0, { timeoutMs, intervalMs: 50, otherwise: () => false });
    return count();
  }

  stop(): void {
    for (const session of this.#sessions) session.stop();
  }

  #countDisconnected(): number {
    return this.#sessions.filter(({ isConnected }) => !isConnected).length;
  }
}
