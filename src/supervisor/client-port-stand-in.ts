import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { getPlaintextAddress } from '../config/settings/tls.ts';
import { HealthConnection, type HealthConnectionOptions } from '../health/io/http-connection.ts';
import { createTextResponse, matchRoute } from '../health/routes.ts';
import { monotonicMs } from '../platform/clock.ts';
import { sleepUnlessAborted } from '../platform/poll.ts';
import { queryPeers } from '../quorum/io/query-peers.ts';
import { PLACEHOLDER_RESPONSE } from '../zookeeper/io/four-letter-client.ts';
import type { MemberContext } from './context.ts';
import type { MemberDescription } from './observation.ts';

const MAX_CONNECTIONS = 256;
const REQUEST_TIMEOUT_MS = 3_000;
const POLL_INTERVAL_MS = 1_000;
/**
 * How long the temporary listener on the client port stays open for peers that are still waiting to start. The time is
 * limited, because such a peer may itself be waiting for a quorum that needs this member.
 */
const MAX_WAIT_FOR_PEERS_MS = 20_000;

type RequestHandler = HealthConnectionOptions['handleRequest'];

/** A temporary listener that takes the place of ZooKeeper on the client port. */
export interface ClientPortStandIn {
  /** Frees the port for the JVM. */
  close(): Promise<void>;
}

/**
 * Opens a temporary listener on the client port while a member without data waits for its peers. The listener answers
 * `ruok`, so that Docker health checks pass. It also serves /status, because a peer that cannot reach the health port
 * needs that status to decide whether to bootstrap.
 */
export async function startClientPortStandIn(
  { state, signal }: Pick<MemberContext, 'state' | 'signal'>,
  handleRequest: RequestHandler,
): Promise<ClientPortStandIn | undefined> {
  const { settings } = state.member.config;
  let wasStatusRequested = false;
  const handleStatusRequest: RequestHandler = async (request) => {
    if (matchRoute(request.url) !== '/status')
      return createTextResponse(404, 'this port serves only /status\n');
    wasStatusRequested = true;
    return handleRequest(request);
  };
  // /status is not served on the client port if the user has disabled the health endpoint or restricted it to one
  // address.
  const shouldServeStatus = settings.healthPort > 0 && settings.healthAddress === undefined;
  const listener = await listenOnClientPort(
    getPlaintextAddress(settings),
    settings.clientPort,
    shouldServeStatus ? handleStatusRequest : undefined,
  );
  if (listener === undefined) return undefined;
  return {
    async close() {
      const doPeersUseClientPort =
        wasStatusRequested || state.observation.responses.some((peer) => peer.isOnClientPort);
      if (doPeersUseClientPort) await waitForPeersToDecide(state.member, signal);
      await listener.close();
    },
  };
}

/**
 * Delays closing the temporary listener until every peer has decided how to start. The peers read /status from that
 * listener, which is no longer possible once the JVM has the client port.
 */
async function waitForPeersToDecide(member: MemberDescription, signal: AbortSignal): Promise<void> {
  const deadlineMs = monotonicMs() + MAX_WAIT_FOR_PEERS_MS;
  let pollsWithoutWaitingPeer = 0;
  // Two polls in a row must find no waiting peer, because a peer that has just started does not report that it is
  // waiting yet.
  while (pollsWithoutWaitingPeer < 2 && monotonicMs() < deadlineMs && !signal.aborted) {
    await sleepUnlessAborted(POLL_INTERVAL_MS, signal);
    const peers = await queryPeers(member.peers, member.config.settings, POLL_INTERVAL_MS);
    pollsWithoutWaitingPeer = peers.some((peer) => peer.status?.waiting) ? 0 : pollsWithoutWaitingPeer + 1;
  }
}

/**
 * Opens the client port. Like a ZooKeeper server without quorum, the listener responds to `ruok` with `imok` and
 * disconnects clients. If `handleRequest` is given, the listener also serves HTTP. Returns undefined if the port cannot
 * be opened; ZooKeeper reports the cause later.
 */
async function listenOnClientPort(
  address: string | undefined,
  port: number,
  handleRequest: RequestHandler | undefined,
): Promise<ClientPortStandIn | undefined> {
  const sockets = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.add(socket);
    const requestTimer = setTimeout(() => socket.destroy(), REQUEST_TIMEOUT_MS);
    socket.on('error', () => undefined);
    socket.on('close', () => {
      sockets.delete(socket);
      clearTimeout(requestTimer);
    });
    const closeWithoutResponse = () => socket.end();
    socket.on('end', closeWithoutResponse);
    socket.once('data', (chunk: Buffer) => {
      const command = chunk.toString('latin1', 0, 4);
      if (command === 'GET ' && handleRequest !== undefined) {
        socket.off('end', closeWithoutResponse);
        new HealthConnection(socket, { handleRequest });
        socket.emit('data', chunk);
      } else if (/^[a-z]{4}$/.test(command)) {
        socket.end(command === 'ruok' ? 'imok' : PLACEHOLDER_RESPONSE);
      } else {
        socket.destroy();
      }
    });
  });
  server.maxConnections = MAX_CONNECTIONS;
  server.on('error', () => undefined);
  server.listen({ port, ...(address === undefined ? {} : { host: address }) });
  if (!(await once(server, 'listening').catch(() => false))) return undefined;
  return {
    async close() {
      server.close();
      for (const socket of sockets) socket.destroy();
      await once(server, 'close');
    },
  };
}
