import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { getPlaintextAddress } from '../config/settings/tls.ts';
import { HealthConnection, type HealthConnectionOptions } from '../health/io/http-connection.ts';
import { createTextResponse, matchRoute } from '../health/routes.ts';
import { monotonicMs } from '../platform/clock.ts';
import { pollWithBackoff } from '../platform/poll.ts';
import { PEER_TIMEOUT_MS, queryEnsembleMembers } from '../quorum/io/query-peers.ts';
import { listUndecidedVoters } from '../quorum/startup/bootstrap.ts';
import { PLACEHOLDER_RESPONSE } from '../zookeeper/io/four-letter-client.ts';
import type { MemberContext } from './context.ts';

const MAX_CONNECTIONS = 256;
const REQUEST_TIMEOUT_MS = 3_000;
const POLL_DELAYS = { firstMs: 250, longestMs: 1_000 };
const LOG_INTERVAL_MS = 30_000;

type StandInContext = Pick<MemberContext, 'state' | 'signal' | 'log'>;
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
  context: StandInContext,
  handleRequest: RequestHandler,
): Promise<ClientPortStandIn | undefined> {
  const { settings } = context.state.member.config;
  const handleStatusRequest: RequestHandler = async (request) => {
    if (matchRoute(request.url) !== '/status')
      return createTextResponse(404, 'this port serves only /status\n');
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
      if (shouldServeStatus) await waitForBootstrapVoters(context);
      await listener.close();
    },
  };
}

/**
 * Waits until the members that form the first quorum have decided to start. They may be able to read this member's
 * status only from the temporary listener, so there is no time limit: if it closed earlier, they would wait forever.
 */
async function waitForBootstrapVoters({ state, signal, log }: StandInContext): Promise<void> {
  const {
    member,
    decision: { bootstrapVoters },
  } = state;
  if (bootstrapVoters === undefined) return;
  let nextLogMs = monotonicMs() + LOG_INTERVAL_MS;
  await pollWithBackoff(signal, POLL_DELAYS, async () => {
    const peers = await queryEnsembleMembers(member, member.peers, member.config.settings, PEER_TIMEOUT_MS);
    const hosts = listUndecidedVoters(bootstrapVoters, peers).map((peer) => peer.member.host);
    if (hosts.length > 0 && monotonicMs() >= nextLogMs) {
      nextLogMs = monotonicMs() + LOG_INTERVAL_MS;
      log.write(
        'info',
        `this member waits for ${hosts.join(' and ')} to be ready to bootstrap the ensemble; check that all members run and can reach each other, and restart this member if you have changed the server list`,
      );
    }
    return hosts.length === 0;
  });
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
