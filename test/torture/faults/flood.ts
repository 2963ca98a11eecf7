import { connect, type Socket } from 'node:net';
import { HEALTH_PORT } from '../kubelet/pod.ts';

const ACTIVE_CONNECTION_COUNT = 40;
const IDLE_CONNECTION_COUNT = 20;
const METRICS_REQUEST = 'GET /metrics HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n';

/** More pipelined requests than fit in a socket buffer. The responses are never read. */
const PIPELINED_REQUESTS = 'GET /livez HTTP/1.1\r\nHost: x\r\n\r\n'.repeat(14_000);

/**
 * Starts clients that send many pipelined requests to a member's health port and never read the responses.
 * Each client reconnects when its connection is closed. Returns a function that stops the clients.
 */
export function startPipeliningClients(host: string): () => void {
  return startClients(host, {
    payloads: Array.from({ length: 10 }, () => PIPELINED_REQUESTS),
    readsResponses: false,
  });
}

/**
 * Floods a member's health port with clients that repeatedly request /metrics, plus some idle connections.
 * Returns a function that stops the clients.
 */
export function startFloodingClients(host: string): () => void {
  const emptyPayloads = Array.from({ length: IDLE_CONNECTION_COUNT }, () => '');
  return startClients(host, {
    payloads: [...Array.from({ length: ACTIVE_CONNECTION_COUNT }, () => METRICS_REQUEST), ...emptyPayloads],
    readsResponses: true,
  });
}

function startClients(
  host: string,
  { payloads, readsResponses }: { payloads: readonly string[]; readsResponses: boolean },
) {
  const sockets = new Set<Socket>();
  let isStopped = false;
  const connectClient = (payload: string) => {
    if (isStopped) return;
    const socket = connect({ host, port: HEALTH_PORT });
    sockets.add(socket);
    socket.on('connect', () => socket.write(payload));
    socket.on('error', () => {});
    if (readsResponses) socket.resume();
    else socket.pause();
    socket.on('close', () => {
      sockets.delete(socket);
      setTimeout(connectClient, 10, payload);
    });
  };
  for (const payload of payloads) connectClient(payload);
  return () => {
    isStopped = true;
    for (const socket of sockets) socket.destroy();
  };
}
