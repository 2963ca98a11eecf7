import type { Socket } from 'node:net';
import { sendTcpRequest, type TcpRequest } from '../../platform/network/tcp-request.ts';
import type { RequestResult } from '../../util/request-result.ts';
import { removePerNamespaceLines } from '../four-letter/mntr.ts';

type ServerTarget = Omit<TcpRequest, 'payload' | 'mayNotClose'>;

/**
 * The text that the supervisor sends on the client port while it has not started ZooKeeper yet. Other members
 * recognize this exact text, so do not change it.
 */
export const PLACEHOLDER_RESPONSE =
  'zk-entrypoint: ZooKeeper has not started yet; see the log of this member\n';

/**
 * Sends a four-letter command to a ZooKeeper server. If the supervisor answers on the client port because it has not
 * started ZooKeeper yet, the result is a refused connection with `isStandIn` set to true. Never rejects for a valid
 * port, and always closes its socket.
 */
export async function sendFourLetterCommand({
  command,
  waitForClose = false,
  ...server
}: ServerTarget & { readonly command: string; readonly waitForClose?: boolean }): Promise<
  RequestResult & { readonly isStandIn?: true }
> {
  const result = await sendTcpRequest({
    ...server,
    payload: command,
    ...(!waitForClose && { mayNotClose: true }),
  });
  const isStandIn = result.kind === 'answer' && result.text === PLACEHOLDER_RESPONSE;
  return isStandIn ? { kind: 'refused', tookMs: result.tookMs, isStandIn } : result;
}

/**
 * The size limit for a `mntr` response. It is high because a thousand namespaces (top-level znodes) produce
 * about 14,000 lines.
 */
const MAX_MNTR_BYTES = 16_777_216;
const MNTR_DRAIN_MS = 30_000;

/**
 * Discards a late response, without keeping the process running. If the connection were closed, ZooKeeper would log a stack
 * trace for each part that it cannot send. On a server that is short of CPU, that work makes the next request time out
 * too, and finally the liveness probe.
 */
function drainMntr(socket: Socket): void {
  const timer = setTimeout(() => socket.destroy(), MNTR_DRAIN_MS).unref();
  socket
    .removeAllListeners('data')
    .on('close', () => clearTimeout(timer))
    .resume()
    .unref();
}

/**
 * Sends `mntr`. If the response exceeds `maxBytes`, its per-namespace lines are removed and the result has
 * `shortened` set to true.
 */
export async function fetchMntr({ maxBytes, ...server }: ServerTarget): Promise<RequestResult> {
  // ZooKeeper sends this response in several writes and can pause between them, so the response is complete
  // only when the server closes the connection.
  const result = await sendFourLetterCommand({
    ...server,
    command: 'mntr',
    waitForClose: true,
    maxBytes: MAX_MNTR_BYTES,
    onOverdue: drainMntr,
  });
  if (result.kind !== 'answer' || result.text.length <= maxBytes) return result;
  return { ...result, text: removePerNamespaceLines(result.text), shortened: true };
}
