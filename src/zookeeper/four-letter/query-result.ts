import { escapeControlChars } from '../../util/escape.ts';
import type { RequestResult } from '../../util/request-result.ts';

/**
 * The four-letter commands that zk-entrypoint sends. They are always whitelisted, whatever `ZK_4LW_WHITELIST` says.
 */
export type FourLetterCommand = 'ruok' | 'srvr' | 'mntr';

/**
 * Checks whether a response is ZooKeeper's refusal of a command that is not in `4lw.commands.whitelist`
 * (NIOServerCnxn).
 */
export function isWhitelistRefusal(text: string): boolean {
  return /^\S{1,16} is not executed because it is not in the whitelist\.\s*$/.test(text);
}

const TLS_ONLY_MESSAGE =
  'the port accepts only TLS; set ZK_CLIENT_PORT to a plaintext port for probes, which may be bound to loopback';

/** Explains why a four-letter command got no response, and suggests a remedy. */
export function explainFourLetterFailure(
  result: Exclude<RequestResult, { kind: 'answer' }>,
  command: FourLetterCommand,
): string {
  const protocolProblem = explainTlsOrHttpResponse('received' in result ? result.received : '');
  if (protocolProblem !== undefined) return protocolProblem;
  switch (result.kind) {
    case 'refused':
      return 'nothing listens on the client port; ZooKeeper has not opened it yet, or ZK_CLIENT_PORT is set to the wrong port';
    case 'unreachable':
      return `the server cannot be reached (${result.code}); check its address and the network`;
    case 'no-socket':
      return `this host cannot open another socket (${result.code}); raise its limit of open files or local ports`;
    case 'timeout': {
      const timeoutText = `${Math.round(result.timeoutMs)} ms`;
      if (result.stage === 'connect')
        return `no connection within ${timeoutText}; the JVM is frozen with a full accept backlog, or a network policy drops the packets`;
      return `connected, but got no complete response within ${timeoutText}; the JVM is paused or frozen (garbage collection, memory, CPU limit), or the port requires TLS`;
    }
    case 'reset':
    case 'empty':
      return 'the connection was closed without a complete response; ZooKeeper is shutting down or is down behind a proxy, the port requires TLS, or there are too many connections (raise ZK_MAX_CLIENT_CNXNS, or maxCnxns if set)';
    case 'too-long':
      return `the response to ${command} was longer than ${result.bytes} bytes; check which program listens on ZK_CLIENT_PORT`;
  }
}

/**
 * Checks for a TLS alert record, which a TLS-only port sends in response to plaintext (RFC 8446, section
 * 5.1).
 */
export function isTlsAlert(text: string): boolean {
  return text.startsWith('\x15\x03');
}

/**
 * Explains a response that came from a TLS port or an HTTP server instead of ZooKeeper's plaintext client
 * port.
 */
export function explainTlsOrHttpResponse(text: string): string | undefined {
  if (isTlsAlert(text)) return TLS_ONLY_MESSAGE;
  return text.startsWith('HTTP/1.')
    ? 'an HTTP server responded, perhaps the AdminServer; ZK_CLIENT_PORT must be the client port, not ZK_ADMIN_PORT'
    : undefined;
}

/** Quotes the beginning of an unexpected response for a message. */
export function quoteResponse(text: string): string {
  return `"${escapeControlChars(text, 40)}"`;
}

/**
 * All four-letter commands that exist in any ZooKeeper version. ZooKeeper defines them in its FourLetterCommands
 * class, or in ServerCnxn in 3.4.
 */
export const FOUR_LETTER_WORDS: readonly string[] = [
  'conf',
  'cons',
  'crst',
  'dirs',
  'dump',
  'envi',
  'gtmk',
  'hash',
  'isro',
  'mntr',
  'ruok',
  'srst',
  'srvr',
  'stat',
  'stmk',
  'wchc',
  'wchp',
  'wchs',
];

/** The commands that probes, metrics and the checks between members need. They are always whitelisted. */
const REQUIRED_COMMANDS: readonly string[] = ['ruok', 'srvr', 'mntr', 'conf', 'hash'];

/**
 * Returns the value of 4lw.commands.whitelist: the required commands plus the requested ones, or `*` for all.
 */
export function buildFourLetterWhitelist(requested: readonly string[]): string {
  return requested.includes('*') ? '*' : [...new Set([...REQUIRED_COMMANDS, ...requested])].join(',');
}
