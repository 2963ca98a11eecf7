import type { RequestResult } from '../../util/request-result.ts';
import {
  explainFourLetterFailure,
  explainTlsOrHttpResponse,
  isTlsAlert,
  isWhitelistRefusal,
  quoteResponse,
} from './query-result.ts';

/** The result of a `ruok` check. */
export type RuokResult =
  | { readonly ok: true }
  | {
      readonly ok: false;
      /** True if the failure still proves that the server is running, as when it closes the connection. */
      readonly alive: boolean;
      /** The reason for the failure, with a remedy. */
      readonly message: string;
    };

/** Evaluates the result of `ruok`. Only the exact response `imok` is a success (RuokCommand). */
export function evaluateRuok(result: RequestResult): RuokResult {
  if (result.kind === 'answer' && result.text === 'imok') return { ok: true };
  const message =
    result.kind === 'answer'
      ? explainUnexpectedResponse(result.text)
      : explainFourLetterFailure(result, 'ruok');
  return { ok: false, alive: isProofOfRunningServer(result), message };
}

/** Checks whether the server is running, even if it did not respond with `imok`. */
export function isServerAlive(ruokResult: RuokResult): boolean {
  return ruokResult.ok || ruokResult.alive;
}

/**
 * Checks whether a failed `ruok` still proves that the server is running. The kernel accepts connections even
 * for a frozen process, but only a running process can close a connection or reject the command. ZooKeeper
 * closes connections when it has reached a connection limit (NIOServerCnxnFactory, NettyServerCnxnFactory) or
 * requires TLS. The client sees a reset if the server closes the connection without reading the request.
 */
function isProofOfRunningServer(result: RequestResult): boolean {
  if (result.kind !== 'answer') return ['empty', 'reset'].includes(result.kind);
  return isWhitelistRefusal(result.text) || 'imok'.startsWith(result.text) || isTlsAlert(result.text);
}

function explainUnexpectedResponse(text: string): string {
  if (isWhitelistRefusal(text))
    return 'ZooKeeper rejected ruok because it is not whitelisted; add ruok to ZK_4LW_WHITELIST';
  if ('imok'.startsWith(text)) return explainFourLetterFailure({ kind: 'empty', tookMs: 0 }, 'ruok');
  const unexpectedResponseMessage = `the response to ruok was ${quoteResponse(text)} instead of imok; check which program listens on ZK_CLIENT_PORT`;
  return explainTlsOrHttpResponse(text) ?? unexpectedResponseMessage;
}

/**
 * The `srvr` response of a server that serves clients. Any field except the mode may be missing from a
 * corrupt response.
 */
interface ServingSrvr extends Partial<ReturnType<typeof parseSrvrFields>> {
  readonly serving: true;
  /** The mode as ZooKeeper reports it: leader, follower, observer, standalone or read-only. */
  readonly mode: string;
}

/**
 * The result of `srvr` if the server does not serve clients, or if the response is missing or not from
 * ZooKeeper.
 */
interface NotServingSrvr {
  readonly serving: false;
  readonly cause: 'no-quorum' | 'whitelist' | 'unrecognised' | 'no-answer';
  readonly message: string;
}

export type SrvrResult = ServingSrvr | NotServingSrvr;

/**
 * The message for a server that is in a leader election. Other versions of zk-entrypoint compare this exact text when
 * they read /status, so do not change it.
 */
export const WITHOUT_QUORUM_MESSAGE = 'ZooKeeper is not serving: it is without a quorum';

/** Parses a `srvr` response (StatCommand of ZooKeeper 3.4 to 3.10). Never throws. */
export function parseSrvr(text: string): SrvrResult {
  const mode = /^Mode: ([a-z-]{1,32})\s*$/m.exec(text)?.[1];
  if (mode !== undefined) return { serving: true, mode, ...parseSrvrFields(text) };
  const createNotServingResult = (cause: NotServingSrvr['cause'], message: string): NotServingSrvr => ({
    serving: false,
    cause,
    message,
  });
  if (text.includes('not currently serving requests'))
    return createNotServingResult('no-quorum', WITHOUT_QUORUM_MESSAGE);
  if (isWhitelistRefusal(text))
    return createNotServingResult(
      'whitelist',
      'ZooKeeper rejected srvr because it is not whitelisted; add srvr to ZK_4LW_WHITELIST',
    );
  const unexpectedResponseMessage = `the response to srvr was ${quoteResponse(text)}, which has no Mode line; check which program listens on ZK_CLIENT_PORT`;
  return createNotServingResult('unrecognised', explainTlsOrHttpResponse(text) ?? unexpectedResponseMessage);
}

export function isVotingMode(mode: string | undefined): boolean {
  return mode === 'leader' || mode === 'follower';
}

/** Checks whether a server serves clients, and is not in read-only mode. */
export function isWritable(srvr: SrvrResult): boolean {
  return srvr.serving && srvr.mode !== 'read-only';
}

/**
 * Checks whether a server in this mode is connected to a working quorum. The result is false for a standalone server.
 */
export function isInQuorum(mode: string | undefined): boolean {
  return isVotingMode(mode) || mode === 'observer';
}

export function interpretSrvrResult(result: RequestResult): SrvrResult {
  if (result.kind === 'answer') return parseSrvr(result.text);
  return { serving: false, cause: 'no-answer', message: explainFourLetterFailure(result, 'srvr') };
}

function parseSrvrFields(text: string) {
  const readCount = (name: string) => {
    const digits = new RegExp(`^${name}: (\\d{1,15})\\s*$`, 'm').exec(text)?.[1];
    return digits === undefined ? undefined : Number(digits);
  };
  const [, min, avg, max] =
    /^Latency min\/avg\/max: (\d{1,15})\/(\d{1,15}(?:\.\d{1,15})?)\/(\d{1,15})\s*$/m.exec(text) ?? [];
  return {
    /**
     * The version as major.minor.patch. The build information after it is dropped, because Debian's builds print
     * unexpanded placeholders there.
     */
    version: /^Zookeeper version: (\d{1,9}\.\d{1,9}\.\d{1,9})/m.exec(text)?.[1],
    latencyMs: min === undefined ? undefined : { min: Number(min), avg: Number(avg), max: Number(max) },
    received: readCount('Received'),
    sent: readCount('Sent'),
    connections: readCount('Connections'),
    outstanding: readCount('Outstanding'),
    zxid: /^Zxid: (0x[0-9a-f]{1,16})\s*$/m.exec(text)?.[1],
    nodeCount: readCount('Node count'),
  };
}
