import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { getPlaintextAddress } from '../config/settings/tls.ts';
import { HealthConnection, type HealthConnectionOptions } from '../health/io/http-connection.ts';
import { createTextResponse, matchRoute } from '../health/routes.ts';
import { monotonicMs } from '../platform/clock.ts';
import { pollWithBackoff } from '../platform/poll.ts';
import { PEER_TIMEOUT_MS, queryEnsembleMembers } from '../quorum/io/query-peers.ts';
import { hasVotesForQuorum } from '../quorum/startup/bootstrap.ts';
import { PLACEHOLDER_RESPONSE } from '../zookeeper/io/four-letter-client.ts';
import type { MemberContext } from './context.ts';
import type { StartupWait, WaitReporter } from './startup/waiting.ts';

const MAX_CONNECTIONS = 256;
const REQUEST_TIMEOUT_MS = 3_000;
const POLL_DELAYS = { firstMs: 250, longestMs: 1_000 };
/** In a healthy start, the wait for votes takes about a second. */
const REPORT_AFTER_MS = 30_000;
const VOTES_WAIT: StartupWait = {
  reason: 'votes',
  message: 'this member has no data and waits until enough members are ready to bootstrap the ensemble',
  remedy: 'see the logs of the other members; to make this member repeat its startup checks, restart it',
  isReady: true,
};

type StandInContext = Pick<MemberContext, 'state' | 'signal'>;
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
  waiting: WaitReporter,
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
      if (shouldServeStatus && context.state.decision.isFirstQuorumPending)
        await waitForVotes(context, waiting);
      await listener.close();
    },
  };
}

/**
 * Waits until enough voters have passed their startup checks to form the first quorum. They may be able to read this
 * member's status only from the temporary listener, so there is no time limit: if it closed earlier, they would wait forever.
 */
async function waitForVotes({ state, signal }: StandInContext, waiting: WaitReporter): Promise<void> {
  const { member, decision } = state;
  const reportAtMs = monotonicMs() + REPORT_AFTER_MS;
  await pollWithBackoff(signal, POLL_DELAYS, async () => {
    const peers = await queryEnsembleMembers(member, member.peers, member.config.settings, PEER_TIMEOUT_MS);
    // The history id that this member proposes is derived from these responses (see `recordEmptyStart`).
    const responses = state.observation.responses.map(
      (earlier) => peers.find((peer) => peer.member.id === earlier.member.id && peer.status) ?? earlier,
    );
    state.updateObservation({ responses });
    if (hasVotesForQuorum(member.voters, peers, decision.isBootstrapping)) return true;
    if (monotonicMs() >= reportAtMs) waiting.report(VOTES_WAIT);
    return false;
  });
  waiting.clear();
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
