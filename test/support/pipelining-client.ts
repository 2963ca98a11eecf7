/** A client that sends any number of requests without waiting, and can read its replies slowly or not at all. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { SecureContext } from 'node:tls';
import { PacketConnection } from './session-swarm.ts';
import { int, type Operation } from './transactions.ts';

const XID = { event: -1, ping: -2 };
const PING = 11;
export const CLOSE_SESSION: Operation = { type: -11, body: Buffer.alloc(0) };
export const CONNECTION_LOSS = -4;

export interface Endpoint {
  readonly host: string;
  readonly port: number;
  readonly tls?: SecureContext | undefined;
}

export interface Reply {
  /** ZooKeeper's error code, or CONNECTION_LOSS if the connection has closed first. */
  readonly error: number;
  readonly bytes: number;
  /** How many watch events the client had received before this reply. */
  readonly eventsBefore: number;
  /** The same for the replies to pings. */
  readonly pingsBefore: number;
}

interface ClientOptions {
  readonly localAddress?: string;
  readonly timeoutMs?: number;
  /** The id and the password of a session to resume. */
  readonly credentials?: Buffer;
}

export class PipeliningClient {
  readonly connection: PacketConnection;
  readonly credentials: Buffer;
  /** The paths of the watch events, in the order of their arrival. */
  readonly events: string[] = [];
  #answeredPings = 0;
  readonly #waiting = new Map<number, (reply: Reply) => void>();
  #lastXid = 0;

  /** Throws if the server closes the connection, or says that the session has expired. */
  static async open({ tls, ...server }: Endpoint, options: ClientOptions = {}): Promise<PipeliningClient> {
    const connection = new PacketConnection(server, tls, options.localAddress);
    const response = await connection.openSession(options.timeoutMs ?? 120_000, options.credentials);
    if (response !== undefined && response.readInt32BE(4) > 0)
      return new PipeliningClient(connection, response);
    connection.socket.destroy();
    throw new Error(response === undefined ? 'the server closed the connection' : 'the session has expired');
  }

  private constructor(connection: PacketConnection, response: Buffer) {
    this.connection = connection;
    this.credentials = response.subarray(8, 36);
    connection.onPacket = (packet) => this.#receive(packet);
    const pinger = setInterval(() => connection.send(int(XID.ping), int(PING)), response.readInt32BE(4) / 3);
    void connection.closed.then(() => {
      clearInterval(pinger);
      for (const resolve of this.#waiting.values()) resolve(this.#describe(CONNECTION_LOSS));
    });
  }

  get isOpen(): boolean {
    return !this.connection.socket.destroyed;
  }

  send({ type, body }: Operation): Promise<Reply> {
    if (!this.isOpen) return Promise.resolve(this.#describe(CONNECTION_LOSS));
    this.#lastXid += 1;
    const { socket } = this.connection;
    // The body is not copied, so a thousand large requests can share it.
    socket.cork();
    socket.write(Buffer.concat([int(8 + body.length), int(this.#lastXid), int(type)]));
    socket.write(body);
    socket.uncork();
    return new Promise((resolve) => this.#waiting.set(this.#lastXid, resolve));
  }

  sendMany(count: number, operation: Operation): Promise<Reply[]> {
    return Promise.all(Array.from({ length: count }, () => this.send(operation)));
  }

  /** Reads only as fast as the link allows, until the returned function is called. */
  readThrough(link: SlowLink): () => void {
    const { socket } = this.connection;
    const wait = (chunk: Buffer) => {
      socket.pause();
      void link.carry(chunk.length).then(() => socket.resume());
    };
    socket.on('data', wait);
    return () => void socket.off('data', wait);
  }

  close(): void {
    this.connection.socket.destroy();
  }

  #receive(packet: Buffer): void {
    const xid = packet.readInt32BE(0);
    if (xid === XID.event) this.events.push(packet.toString('utf8', 28, 28 + packet.readInt32BE(24)));
    if (xid === XID.ping) this.#answeredPings += 1;
    if (xid < 0) return;
    const [[expectedXid, resolve] = []] = this.#waiting;
    if (xid !== expectedXid) throw new Error(`got the reply to request ${xid} before that to ${expectedXid}`);
    this.#waiting.delete(xid);
    resolve?.(this.#describe(packet.readInt32BE(12), packet.length));
  }

  #describe(error: number, bytes = 0): Reply {
    return { error, bytes, eventsBefore: this.events.length, pingsBefore: this.#answeredPings };
  }
}

/** A bandwidth that several readers share. */
export class SlowLink {
  readonly #bytesPerMs: number;
  #freeAtMs = 0;

  constructor(mbitPerSecond: number) {
    this.#bytesPerMs = mbitPerSecond * 125;
  }

  carry(bytes: number): Promise<void> {
    const nowMs = performance.now();
    this.#freeAtMs = Math.max(this.#freeAtMs, nowMs) + bytes / this.#bytesPerMs;
    return sleep(this.#freeAtMs - nowMs);
  }
}

export const countFailures = (replies: readonly Reply[]): number =>
  replies.filter(({ error }) => error !== 0).length;
