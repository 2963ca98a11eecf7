import { isIP } from 'node:net';
import { parseReportedConfig } from '../../config/ensemble/dynamic-config.ts';
import type { Member } from '../../config/ensemble/member.ts';
import { isLocalClientPort } from '../../config/io/shared-host.ts';
import type { Settings } from '../../config/settings/table.ts';
import { withTimeout } from '../../platform/clock.ts';
import { detectPlatform } from '../../platform/detect-platform.ts';
import { hasLocalAddress, lookUpAddresses } from '../../platform/network/hostname.ts';
import { selectPlatformAdvice } from '../../util/platform-advice.ts';
import { interpretSrvrResult } from '../../zookeeper/four-letter/responses.ts';
import { NAME_DOES_NOT_RESOLVE, type Peer, verifyPeerIdentity } from '../peer.ts';
import { describeSignatureProblem } from '../startup/peer-findings.ts';
import { getReportedId, isAboutToStop, type Status } from '../status-schema.ts';
import { type MemberObservation, observeMember, requiresSignature } from './observe-member.ts';

/** How long a background task waits for a peer. */
export const PEER_TIMEOUT_MS = 2_000;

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

async function queryPeer(
  member: Member,
  settings: PeerQuerySettings,
  timeoutMs: number,
  requestsReconfig: boolean,
): Promise<Peer> {
  const { healthPort } = settings;
  const port = member.clientPort ?? settings.clientPort;
  const {
    report,
    supervisor,
    srvr: srvrResult,
  } = await observeMember(
    { ...member, port, healthPort },
    { kind: 'decide', requestsReconfig },
    settings,
    timeoutMs,
  );
  const isFromLocalServer =
    srvrResult?.kind === 'answer' && (await isLocalClientPort({ host: member.host, port }, settings));
  const srvr = srvrResult === undefined || isFromLocalServer ? undefined : interpretSrvrResult(srvrResult);
  const mode = srvr?.serving ? srvr.mode : undefined;
  const hasNoQuorum = srvr?.serving === false && srvr.cause === 'no-quorum';
  const { signature, answer } = supervisor ?? {};
  const signatureProblem: Partial<Peer> =
    signature === undefined || signature === 'right' ? {} : { signature };
  if (report !== undefined) {
    // A valid signature shows only that some member sent the response. If the response has a different server
    // id, it says nothing about the queried member, so its mode is ignored.
    const isFromOtherMember =
      requiresSignature(settings) && member.id >= 0 && (getReportedId(report) ?? member.id) !== member.id;
    // If `srvr` reports that there is no quorum, ignore the mode in /status. The supervisor caches /status
    // briefly, so that mode may be outdated.
    const currentMode = isFromOtherMember || hasNoQuorum ? undefined : (report.zookeeper?.mode ?? mode);
    const isElecting =
      currentMode === undefined && (hasNoQuorum || report.zookeeper?.withoutQuorumSeconds !== undefined);
    return {
      ...toPeer(member, report),
      mode: currentMode,
      isElecting: isElecting && !isFromOtherMember,
      ...signatureProblem,
      ...(supervisor?.port === port && port !== healthPort && { isOnClientPort: true }),
    };
  }
  return {
    member,
    noStatusReason: explainMissingStatus(supervisor, timeoutMs),
    ...signatureProblem,
    ...(mode !== undefined && { mode }),
    ...(srvr?.serving && mode === 'leader' && { leaderZxid: srvr.zxid }),
    ...(hasNoQuorum && { isElecting: true }),
    ...((answer?.kind === 'timeout' || srvrResult?.kind === 'timeout') && { isTimedOut: true }),
    ...(answer?.kind === 'timeout' &&
      answer.stage === 'connect' &&
      srvrResult?.kind === 'answer' && { isHealthPortBlocked: true }),
  };
}

/** Converts a /status response to a `Peer`. */
function toPeer(member: Member, report: Status): Peer {
  const { member: status, entrypoint } = report;
  const { waiting } = entrypoint;
  const { committed } = status ?? {};
  return {
    member,
    report,
    status,
    noStatusReason: status === undefined ? explainMissingMemberStatus(entrypoint) : '',
    // Version 0 does not count as a committed configuration, because it is only the initial server list.
    committed: committed && committed.version !== '0' ? parseReportedConfig(committed) : undefined,
    isStopping: isAboutToStop(report),
    isOnHold: waiting?.kind === 'held',
  };
}

function explainMissingMemberStatus({ waiting, state }: Status['entrypoint']): string {
  if (waiting !== undefined) return `has not started ZooKeeper (${waiting.for})`;
  if (state === 'preparing') return 'is starting, and has not read its volume yet';
  if (state === 'stopping' || state === 'stopped') return 'is stopping';
  return 'does not report the data on its volume';
}

/** Explains why a supervisor reported no status, as text that follows the host name of the peer. */
function explainMissingStatus(result: MemberObservation['supervisor'], timeoutMs: number): string {
  if (result === undefined) return 'cannot be queried because ZK_HEALTH_PORT is 0';
  const { answer: response, signature, port: healthPort } = result;
  if (response.kind === 'refused')
    return `does not listen on port ${healthPort} (${selectPlatformAdvice(detectPlatform(), { kubernetes: 'it has not started, or it uses a different ZK_HEALTH_PORT', docker: 'it has not started, the port is not published, or it uses a different ZK_HEALTH_PORT' })})`;
  if (signature === 'none' || signature === 'wrong') return describeSignatureProblem(signature);
  if (response.kind === 'answer') return `answers on port ${healthPort} with HTTP status ${response.status}`;
  if (response.kind === 'unreachable')
    return /^(ENOTFOUND|EAI_AGAIN)$/.test(response.code)
      ? NAME_DOES_NOT_RESOLVE
      : `cannot be reached (${response.code})`;
  if (response.kind === 'timeout') return `does not answer on port ${healthPort} within ${timeoutMs} ms`;
  if (response.kind === 'empty' || (response.kind === 'reset' && response.received === ''))
    return `closes the connection on port ${healthPort} without a response (it may be down behind a proxy or a service mesh)`;
  return `answers on port ${healthPort}, but is not zk-entrypoint`;
}

/**
 * Discovers peers by resolving this member's domain and querying every address. Never rejects.
 *
 * The domain is that of the headless Service, which resolves to all of its pods (Kubernetes, "DNS for
 * Services and Pods"). This finds even pods that are in no server list. A pod that does not report its server
 * id gets a negative placeholder id.
 */
export async function discoverPeersByDns(
  thisMember: Member,
  settings: PeerQuerySettings,
  timeoutMs: number,
  retryTimeoutMs?: number,
) {
  const domain = isIP(thisMember.host) === 0 ? thisMember.host.slice(thisMember.host.indexOf('.') + 1) : '';
  if (domain === '' || domain === thisMember.host) return [];
  const queryEndpoints = async (attemptTimeoutMs: number) => {
    const addressLookup = lookUpAddresses(domain).catch(() => []);
    const addresses = await withTimeout(attemptTimeoutMs, addressLookup, undefined);
    const members = addresses
      ?.filter((address) => !hasLocalAddress(address))
      .map((host, index): Member => ({ ...thisMember, host, id: -1 - index }));
    return members && queryPeers(members, settings, attemptTimeoutMs);
  };
  let peers = await queryEndpoints(timeoutMs);
  // A slow DNS server or pod must not hide a running ensemble.
  if (retryTimeoutMs !== undefined && (peers === undefined || peers.some(({ isTimedOut }) => isTimedOut)))
    peers = (await queryEndpoints(retryTimeoutMs)) ?? peers;
  return (peers ?? []).map((peer) => {
    const id = peer.status?.id;
    return id === undefined ? peer : { ...peer, member: { ...peer.member, id } };
  });
}
