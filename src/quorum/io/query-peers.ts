import { isIP } from 'node:net';
import { parseReportedConfig } from '../../config/ensemble/dynamic-config.ts';
import type { Member } from '../../config/ensemble/member.ts';
import { isLocalClientPort } from '../../config/io/shared-host.ts';
import type { Settings } from '../../config/settings/table.ts';
import { withTimeout } from '../../platform/clock.ts';
import { hasLocalAddress, lookUpAddresses } from '../../platform/network/hostname.ts';
import { selectPlatformAdvice } from '../../util/platform-advice.ts';
import { interpretSrvrResult } from '../../zookeeper/four-letter/responses.ts';
import { sendFourLetterCommand } from '../../zookeeper/io/four-letter-client.ts';
import { type Peer, verifyPeerIdentity } from '../peer.ts';
import type { PeerStatus } from '../peer-status.ts';
import { describeSignatureProblem } from '../startup/peer-findings.ts';
import { findSupervisor, isResponseFrom } from './find-supervisor.ts';
import { fetchSignedStatus, type StatusRequestOptions, type StatusResult } from './supervisor-client.ts';

/**
 * The settings for querying peers and verifying their responses. A health port of 0 means that the health
 * endpoint is disabled.
 */
type PeerQuerySettings = Pick<Settings, 'healthPort' | 'clientPort' | 'peerKey' | 'peerAuth'> &
  Partial<Pick<Settings, 'clientAddress'>>;

/**
 * Queries all peers in parallel. Never rejects. The timeout covers the DNS lookup, the connection and the
 * response. `requestsReconfig` tells the peers that a membership change is needed, so that they switch from
 * their static server list to dynamic configuration.
 */
export function queryPeers(
  peers: readonly Member[],
  settings: PeerQuerySettings,
  timeoutMs: number,
  requestsReconfig = false,
) {
  return Promise.all(peers.map((member) => queryPeer(member, settings, timeoutMs, requestsReconfig)));
}

/**
 * Queries members of this ensemble, and discards responses with the wrong server id or from another ensemble.
 */
export async function queryEnsembleMembers(
  thisMember: Parameters<typeof verifyPeerIdentity>[1],
  ...query: Parameters<typeof queryPeers>
): Promise<Peer[]> {
  return (await queryPeers(...query)).map((peer) => verifyPeerIdentity(peer, thisMember));
}

/**
 * Queries a peer's supervisor, and also sends `srvr` to the peer's ZooKeeper server. `srvr` shows whether a
 * quorum is serving even if the peer runs without zk-entrypoint. It is skipped if responses must be signed
 * (ZK_PEER_KEY), because ZooKeeper cannot sign its response.
 */
async function queryPeer(
  member: Member,
  settings: PeerQuerySettings,
  timeoutMs: number,
  requestsReconfig: boolean,
): Promise<Peer> {
  const requiresSignature = settings.peerKey !== undefined && settings.peerAuth !== 'want';
  const { host } = member;
  const { healthPort: port } = settings;
  const request: StatusRequestOptions = { host, port, timeoutMs, requestsReconfig };
  const [healthPortResult, { mode, hasTimedOut, hasNoQuorum, isSupervisor }] = await Promise.all([
    port === 0 ? undefined : findSupervisor(member, request, settings),
    requiresSignature ? UNKNOWN_SERVER_STATE : queryServerState(member, settings, timeoutMs),
  ]);
  // If the health port gave no response, request /status on the client port, because some hosts publish only
  // ZooKeeper's own ports. A supervisor serves /status on the client port until it starts ZooKeeper.
  const clientPortResult =
    isSupervisor && !(healthPortResult !== undefined && isResponseFrom(member, healthPortResult))
      ? await fetchSignedStatus({ ...request, port: member.clientPort ?? settings.clientPort }, settings)
      : undefined;
  const isOnClientPort = clientPortResult !== undefined && isResponseFrom(member, clientPortResult);
  const result = isOnClientPort ? clientPortResult : healthPortResult;
  const { report, signature } = result ?? {};
  const signatureProblem: Partial<Peer> =
    signature === undefined || signature === 'right' ? {} : { signature };
  if (report !== undefined) {
    // A valid signature shows only that some member sent the response. If the response has a different server
    // id, it says nothing about the queried member, so its mode is ignored.
    const isFromOtherMember =
      requiresSignature && member.id >= 0 && (report.member?.id ?? report.myid ?? member.id) !== member.id;
    // If `srvr` reports that there is no quorum, ignore the mode in /status. The supervisor caches /status
    // briefly, so that mode may be outdated.
    const currentMode = isFromOtherMember || hasNoQuorum ? undefined : (report.mode ?? mode);
    const isElecting =
      currentMode === undefined && (hasNoQuorum || report.server?.withoutQuorumSeconds !== undefined);
    return {
      ...toPeer(member, report),
      mode: currentMode,
      isElecting: isElecting && !isFromOtherMember,
      ...signatureProblem,
      ...(isOnClientPort && { isOnClientPort }),
    };
  }
  const noStatusReason = explainMissingStatus(result, healthPortResult?.port ?? port, timeoutMs);
  const peer: Peer = { member, noStatusReason, ...signatureProblem };
  if (mode !== undefined) return { ...peer, mode };
  if (hasNoQuorum) return { ...peer, isElecting: true };
  const isTimedOut = hasTimedOut || (result?.answer.kind === 'timeout' && result.answer.stage === 'answer');
  return isTimedOut ? { ...peer, isTimedOut: true } : peer;
}

/**
 * Converts a /status response to a `Peer`. The response has no member status if the supervisor is an older
 * version, or if it has refused to start ZooKeeper.
 */
function toPeer(member: Member, report: PeerStatus): Peer {
  const { member: status, waiting, isStopping, pendingStop, server } = report;
  const reason =
    waiting === undefined
      ? 'runs an older zk-entrypoint version that does not report the data on its volume'
      : `has not started ZooKeeper (${waiting.for})`;
  const { committed } = status ?? {};
  return {
    member,
    status,
    noStatusReason: status === undefined ? reason : '',
    // Version 0 does not count as a committed configuration, because it is only the initial server list.
    committed: committed && committed.version !== '0' ? parseReportedConfig(committed) : undefined,
    isStopping,
    ...(pendingStop && { pendingStop }),
    isOnHold: waiting?.kind === 'held',
    isRepairing: waiting?.kind === 'repair',
    zxid: server?.zxid,
  };
}

/** What the response to `srvr` shows about a peer's ZooKeeper server. */
interface ServerState {
  readonly mode: string | undefined;
  readonly hasTimedOut: boolean;
  readonly hasNoQuorum: boolean;
  /** True if a waiting supervisor responded on the client port instead of ZooKeeper. */
  readonly isSupervisor: boolean;
}

const UNKNOWN_SERVER_STATE: ServerState = {
  mode: undefined,
  hasTimedOut: false,
  hasNoQuorum: false,
  isSupervisor: false,
};

async function queryServerState(
  { host, clientPort }: Member,
  settings: PeerQuerySettings,
  timeoutMs: number,
): Promise<ServerState> {
  const port = clientPort ?? settings.clientPort;
  const result = await sendFourLetterCommand({ host, port, command: 'srvr', timeoutMs, maxBytes: 65_536 });
  if (result.kind === 'answer' && (await isLocalClientPort({ host, port }, settings)))
    return UNKNOWN_SERVER_STATE;
  const srvr = interpretSrvrResult(result);
  return {
    mode: srvr.serving ? srvr.mode : undefined,
    hasTimedOut: result.kind === 'timeout' && result.stage === 'answer',
    hasNoQuorum: !srvr.serving && srvr.cause === 'no-quorum',
    isSupervisor: result.isStandIn === true,
  };
}

/** Explains why a supervisor reported no status, as text that follows the host name of the peer. */
function explainMissingStatus(
  result: StatusResult | undefined,
  healthPort: number,
  timeoutMs: number,
): string {
  if (result === undefined) return 'cannot be queried because ZK_HEALTH_PORT is 0';
  const { answer: response, signature } = result;
  if (response.kind === 'refused')
    return `does not listen on port ${healthPort} (${selectPlatformAdvice({ kubernetes: 'it has not started, or it uses a different ZK_HEALTH_PORT', docker: 'it has not started, the port is not published, or it uses a different ZK_HEALTH_PORT' })})`;
  if (signature === 'none' || signature === 'wrong') return describeSignatureProblem(signature);
  if (response.kind === 'answer') return `answers on port ${healthPort} with HTTP status ${response.status}`;
  if (response.kind === 'unreachable')
    return /^(ENOTFOUND|EAI_AGAIN)$/.test(response.code)
      ? 'does not resolve'
      : `cannot be reached (${response.code})`;
  if (response.kind === 'timeout') return `does not answer on port ${healthPort} within ${timeoutMs} ms`;
  return `answers on port ${healthPort}, but is not zk-entrypoint`;
}

/**
 * Discovers peers by resolving this member's domain and querying every address. Never rejects.
 *
 * The domain is that of the headless Service, which resolves to all of its pods (Kubernetes, "DNS for
 * Services and Pods"). This finds even pods that are in no server list. A pod that does not report its server
 * id gets a negative placeholder id.
 */
export async function discoverPeersByDns(thisMember: Member, settings: PeerQuerySettings, timeoutMs: number) {
  const domain = isIP(thisMember.host) === 0 ? thisMember.host.slice(thisMember.host.indexOf('.') + 1) : '';
  if (domain === '' || domain === thisMember.host) return [];
  const addressLookup = lookUpAddresses(domain).catch(() => []);
  const addresses = (await withTimeout(timeoutMs, addressLookup, [])).filter(
    (address) => !hasLocalAddress(address),
  );
  const members = addresses.map((host, index): Member => ({ ...thisMember, host, id: -1 - index }));
  const peers = await queryPeers(members, settings, timeoutMs);
  return peers.map((peer) => {
    const id = peer.status?.id;
    return id === undefined ? peer : { ...peer, member: { ...peer.member, id } };
  });
}
