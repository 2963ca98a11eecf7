/** The parts of an HTTP request that determine the response. Headers and the body are ignored. */
export interface HealthRequest {
  readonly method: string;
  /** The path and query string from the request line. */
  readonly url: string;
  readonly remoteAddress?: string | undefined;
}

/** The size limit for the request line and headers. It is far more than a kubelet or Prometheus sends. */
export const MAX_REQUEST_HEAD_BYTES = 8 * 1024;

const REQUEST_LINE_PATTERN = /^([A-Z]{1,20}) ([!-~]+) HTTP\/1\.[01]\r?\n/;
/**
 * Matches the `http://host` prefix of a request target in absolute form, which every HTTP server must accept (RFC
 * 9112, section 3.2.2).
 */
const URL_ORIGIN_PATTERN = /^https?:\/\/[^/?#]*/i;

/**
 * Parses the head of an HTTP request, which is the request line plus the headers. `text` must be decoded as Latin-1.
 * Returns undefined while the head is incomplete, the status 400 if it is not HTTP, and 431 if it is too large.
 *
 * The headers are not parsed, because no response depends on them and every response closes the connection (RFC
 * 9112).
 */
export function parseRequestHead(text: string): HealthRequest | 400 | 431 | undefined {
  const blankLineMatch = /\n\r?\n/.exec(text);
  if (Math.min(text.length, blankLineMatch?.index ?? text.length) > MAX_REQUEST_HEAD_BYTES) return 431;
  // Reject input that does not start like an HTTP method, such as a TLS handshake or a four-letter command. Such a
  // client never sends the blank line that ends the headers, so it would wait until the timeout.
  if (!/^[A-Z]*(?:$| )/.test(text.slice(0, 21))) return 400;
  if (blankLineMatch === null) return undefined;
  const [, method, target] = REQUEST_LINE_PATTERN.exec(text) ?? [];
  if (method === undefined || target === undefined) return 400;
  return { method, url: target.replace(URL_ORIGIN_PATTERN, '') || '/' };
}
