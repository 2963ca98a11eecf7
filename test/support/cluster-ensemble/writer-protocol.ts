import type { ClientCredentials } from '../../../src/zookeeper/io/session.ts';

/**
 * The messages between the `Writer` class in the test and writer-program.ts in the pod. Each message is one
 * line of JSON.
 */

/** A write that ZooKeeper acknowledged. The value of the znode is its own path. */
export interface AcknowledgedWrite {
  readonly path: string;
  /**
   * The client that sent the write. It is `service-N` if the client connects through the Service, or a pod
   * name if it connects directly to that pod.
   */
  readonly client: string;
  /** The time of the acknowledgement, in milliseconds since the epoch. */
  readonly time: number;
}

export interface ConnectionOptions extends ClientCredentials {
  readonly service: string;
  readonly port: number;
}

export type Request =
  | {
      readonly type: 'start';
      readonly connection: ConnectionOptions;
      readonly serviceClients: number;
      readonly pauseMs: number;
    }
  | { readonly type: 'member-address'; readonly pod: string; readonly address: string }
  | { readonly type: 'stop' }
  | { readonly type: 'try-write'; readonly address: string; readonly connection: ConnectionOptions }
  | { readonly type: 'verify'; readonly address: string; readonly paths: readonly string[] };

export type Message =
  | ({ readonly type: 'acknowledged' } & AcknowledgedWrite)
  | { readonly type: 'client-error'; readonly client: string; readonly time: number; readonly error: string }
  | Reply;

/** The reply to a `stop`, `try-write` or `verify` request. */
export interface Reply {
  readonly type: 'reply';
  readonly missing?: readonly string[];
  readonly error?: string;
}
