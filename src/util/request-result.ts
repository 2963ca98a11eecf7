/** The outcome of a single TCP request. */
export type RequestOutcome =
  /**
   * The server responded. `shortened` is set if the per-namespace lines were removed from a large `mntr`
   * response.
   */
  | { readonly kind: 'answer'; readonly text: string; readonly shortened?: true }
  /** Nothing listens on the port (ECONNREFUSED). */
  | { readonly kind: 'refused' }
  /** The host is unreachable: EHOSTUNREACH, ENETUNREACH, ENOTFOUND or a similar error. */
  | { readonly kind: 'unreachable'; readonly code: string }
  /** This machine has run out of sockets or local ports: EMFILE, ENFILE, EADDRNOTAVAIL or ENOBUFS. */
  | { readonly kind: 'no-socket'; readonly code: string }
  /**
   * The request timed out while connecting or reading. `received` is the part of the response that had
   * arrived.
   */
  | {
      readonly kind: 'timeout';
      readonly stage: 'connect' | 'answer';
      readonly timeoutMs: number;
      readonly received: string;
    }
  /** The server reset the connection. */
  | { readonly kind: 'reset'; readonly received: string }
  /** The server closed the connection without sending anything. */
  | { readonly kind: 'empty' }
  /**
   * The response was larger than the size limit, which is given in `bytes`. `received` is the start of the
   * response.
   */
  | { readonly kind: 'too-long'; readonly bytes: number; readonly received: string };

/** The outcome of a TCP request with its duration. */
export type RequestResult = RequestOutcome & { readonly tookMs: number };
