/** A TCP socket that accepts connections. */
export interface ListeningSocket {
  /** The IP address, which is 0.0.0.0 or :: for all addresses. */
  readonly address: string;
  readonly port: number;
}
