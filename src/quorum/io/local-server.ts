import { setTimeout as sleep } from 'node:timers/promises';
import type { Settings } from '../../config/settings/table.ts';
import { getPlaintextAddress } from '../../config/settings/tls.ts';
import { monotonicMs } from '../../platform/clock.ts';
import { pollWithBackoff } from '../../platform/poll.ts';
import { getLocalConnectAddress } from '../../util/loopback.ts';
import type { RequestResult } from '../../util/request-result.ts';
import type { FourLetterCommand } from '../../zookeeper/four-letter/query-result.ts';
import {
  evaluateRuok,
  interpretSrvrResult,
  isServerAlive,
  type SrvrResult,
} from '../../zookeeper/four-letter/responses.ts';
import { fetchMntr, sendFourLetterCommand } from '../../zookeeper/io/four-letter-client.ts';

const DEFAULT_TIMEOUT_MS = 1_000;
/**
 * The size limit for the response to a four-letter command. For comparison, the response to `conf` is about
 * 20 kB in an ensemble of 255 members.
 */
const MAX_RESPONSE_BYTES = 262_144;

/** Sends a four-letter command to the ZooKeeper server in this container. */
export function queryLocalServer(
  settings: Pick<Settings, 'clientPort'> & Parameters<typeof getPlaintextAddress>[0],
  command: FourLetterCommand | 'conf' | 'hash',
  timeoutMs = DEFAULT_TIMEOUT_MS,
): Promise<RequestResult> {
  const host = getLocalConnectAddress(getPlaintextAddress(settings));
  const requestOptions = { host, port: settings.clientPort, timeoutMs, maxBytes: MAX_RESPONSE_BYTES };
  return command === 'mntr'
    ? fetchMntr(requestOptions)
    : sendFourLetterCommand({ ...requestOptions, command, waitForClose: command === 'hash' });
}

/** Asks the local server whether it is serving. The result is never cached, so safety checks can rely on it. */
export async function queryLocalSrvr(
  settings: Parameters<typeof queryLocalServer>[0],
  timeoutMs?: number,
): Promise<SrvrResult> {
  return interpretSrvrResult(await queryLocalServer(settings, 'srvr', timeoutMs));
}

/**
 * Sends `srvr` until the result shows whether the local server is serving. A timeout or a dropped connection shows
 * nothing, because a serving server causes them too when it is overloaded. Returns undefined after `patienceMs`.
 */
export async function queryLocalSrvrPatiently(
  settings: Parameters<typeof queryLocalServer>[0],
  patienceMs: number,
): Promise<SrvrResult | undefined> {
  const deadlineMs = monotonicMs() + patienceMs;
  for (let timeoutMs = DEFAULT_TIMEOUT_MS; monotonicMs() < deadlineMs; timeoutMs *= 2) {
    const result = await queryLocalServer(
      settings,
      'srvr',
      Math.min(timeoutMs, deadlineMs - monotonicMs() + 1),
    );
    if (!['timeout', 'reset', 'empty', 'no-socket'].includes(result.kind)) return interpretSrvrResult(result);
    await sleep(DEFAULT_TIMEOUT_MS / 4);
  }
  return undefined;
}

/**
 * Waits until the local server responds to `ruok`. Returns false if the signal is aborted first. A connection
 * reset does not count as a response, because a JVM that exits while loading its data resets the connections
 * in its backlog.
 */
export function waitForLocalServer(
  settings: Parameters<typeof queryLocalServer>[0],
  signal: AbortSignal,
): Promise<boolean> {
  return pollWithBackoff(signal, { firstMs: 50, longestMs: 250 }, async () => {
    const result = await queryLocalServer(settings, 'ruok');
    return result.kind !== 'reset' && isServerAlive(evaluateRuok(result));
  });
}
