/** What the clients of Clients.java have seen. */

export interface ClientSpec {
  /**
   * A client that only reads never waits for the leader, so it stays connected for as long as its member answers. With
   * `reconnect`, it drops its connection after each read, and with `watch`, it is notified of every write.
   * A `burst` is a hundred writes at once.
   */
  readonly task: 'write' | 'burst' | 'sync' | 'read' | 'reconnect' | 'watch';
  readonly sessionTimeoutMs: number;
  /** The index of the member to which the client connects first. */
  readonly member: number;
  /** Whether it also tries the other members. Otherwise it shares the fate of its member, as in a zone that is cut off. */
  readonly roams: boolean;
}

export interface ClientEvent {
  readonly type:
    | 'connected'
    | 'disconnected'
    | 'expired'
    | 'locked'
    | 'write'
    | 'read'
    | 'synced-read'
    | 'notified'
    | 'locks';
  readonly client: ClientSpec;
  readonly session: string;
  /** When the request, or the `sync` before it, was sent. Both times are in milliseconds since the Unix epoch. */
  readonly startMs: number;
  readonly endMs: number;
  /** The version that was written or read, or the sessions that hold a lock, separated by commas. */
  readonly value: string;
}

export function parseClientEvent(line: string, clients: readonly ClientSpec[]): ClientEvent {
  const [type, index, session = '', startMs, endMs, value = ''] = line.split(' ');
  const client = clients[Number(index)];
  if (client === undefined) throw new Error(`the clients printed an unexpected line: ${line}`);
  const times = { startMs: Number(startMs), endMs: Number(endMs) };
  return { type: type as ClientEvent['type'], client, session, ...times, value };
}

export function describeClient({ member, roams, sessionTimeoutMs }: ClientSpec): string {
  return `a client ${roams ? 'that began on' : 'of'} zk-${member} with a session of ${sessionTimeoutMs / 1_000} s`;
}
