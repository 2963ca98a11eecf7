/** The client address of a member. An IPv6 address has no brackets. */
export interface ClientAddress {
  readonly host: string;
  readonly port: number;
}

/**
 * Why a ZooKeeper client request failed. `lost` means that the connection or the session was lost or never
 * established.
 */
export type FailureReason =
  'no-node' | 'node-exists' | 'not-empty' | 'not-allowed' | 'timeout' | 'lost' | 'other';

/** A failed request. */
export interface RequestFailure {
  readonly kind: 'failed';
  readonly reason: FailureReason;
  /**
   * The error message, without a subject. Callers put the member's name in front of it. Example: `did not respond
   * within 3000 ms`.
   */
  readonly message: string;
  /** Set if the TLS handshake failed because one side did not accept the name, the CA or the purpose of a certificate. */
  readonly certificateError?: string;
}

export type ClientResult<T> = { readonly kind: 'done'; readonly value: T } | RequestFailure;

/** A session with a single member. Every request has its own timeout and never rejects. */
export interface ClientConnection {
  readonly kind: 'connected';
  /**
   * Creates a znode. An ephemeral znode is deleted when its session expires, even if this program is killed.
   */
  create(node: {
    readonly path: string;
    readonly value: string;
    readonly ephemeral: boolean;
  }): Promise<ClientResult<void>>;
  get(path: string): Promise<ClientResult<string>>;
  set(path: string, value: string): Promise<ClientResult<void>>;
  remove(path: string): Promise<ClientResult<void>>;
  /** Resolves once this member has applied every write that was acknowledged before the call. */
  sync(path: string): Promise<ClientResult<void>>;
  /** Closes the session and releases its socket and timers. */
  close(): Promise<void>;
}

/** The credentials for SASL authentication. */
export interface SaslUser {
  readonly name: string;
  readonly password: string;
}
