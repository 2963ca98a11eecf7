import { quorumSize } from '../../config/ensemble/member.ts';
import { buildZooCfgEntries } from '../../config/render/zoo-cfg-entries.ts';
import { monotonicMs } from '../../platform/clock.ts';
import { isListening } from '../../platform/network/is-listening.ts';
import { PEER_TIMEOUT_MS, queryPeers } from '../../quorum/io/query-peers.ts';
import { isPeerServing, NAME_DOES_NOT_RESOLVE, type Peer } from '../../quorum/peer.ts';
import type { MemberContext } from '../context.ts';
import { hasNoEnsembleData, isNewToEntrypoint, type Observation } from '../observation.ts';
import { PodDns } from '../startup/pod-dns.ts';

const WARNING_DELAY_MS = 30_000;

/**
 * Creates the periodic check that keeps a migrated member unready until it has joined the servers that still run the
 * old image. With ZK_READINESS=ruok, a rolling update would otherwise go on to stop them.
 */
export function createFirstJoinCheck(
  { log, state }: Pick<MemberContext, 'log' | 'state'>,
  dns: Pick<PodDns, 'isOwnNameMissing'> = new PodDns(state.member.self.host),
  query = queryPeers,
): () => Promise<void> {
  let warnAtMs = monotonicMs() + WARNING_DELAY_MS;
  // A new ensemble must not look up the names of pods that do not exist yet, because DNS caches the failure.
  const mayBeOld = (peer: Peer) =>
    peer.report === undefined && (isPeerServing(peer) || !hasNoEnsembleData(state.volume));
  let isNeeded = isNewToEntrypoint(state.volume) && state.observation.responses.some(mayBeOld);
  if (isNeeded) state.firstJoinProblem = 'this member is looking for the other servers';
  return async () => {
    const { member, hasServed } = state.observation;
    if (!isNeeded || hasServed) return;
    // An old server cannot sign its response, which here decides only about readiness.
    const peers = await query(member.peers, { ...member.config.settings, peerAuth: 'want' }, PEER_TIMEOUT_MS);
    // Without publishNotReadyAddresses, the others can connect to this pod only once it is ready.
    isNeeded = peers.some(({ report }) => report === undefined) && !(await dns.isOwnNameMissing());
    state.firstJoinProblem = isNeeded ? await findProblem(state.observation, peers) : undefined;
    if (state.firstJoinProblem === undefined || monotonicMs() < warnAtMs) return;
    log.write('warn', state.firstJoinProblem);
    warnAtMs = Number.POSITIVE_INFINITY;
  };
}

async function findProblem(observation: Observation, peers: readonly Peer[]): Promise<string | undefined> {
  const { member, volume } = observation;
  const runningVoters = await listRunningVoters(observation, peers);
  const oldHosts = runningVoters.filter(({ report }) => report === undefined).map((peer) => peer.member.host);
  // Without a possible quorum the member stays ready, because an OrderedReady StatefulSet may have pods to create.
  const hasOwnVote = member.voters.includes(member.self.id) && !hasNoEnsembleData(volume);
  const isQuorumPossible = runningVoters.length + Number(hasOwnVote) >= quorumSize(member.voters.length);
  return isQuorumPossible && oldHosts.length > 0 ? describeProblem(oldHosts) : undefined;
}

async function listRunningVoters({ member }: Observation, peers: readonly Peer[]): Promise<Peer[]> {
  const tlsPort = buildZooCfgEntries(member.config.input).find(
    ({ key }) => key === 'secureClientPort',
  )?.value;
  // A server that accepts only TLS does not answer `srvr`.
  const hasTlsPort = (peer: Peer) =>
    tlsPort !== undefined &&
    peer.report === undefined &&
    peer.noStatusReason !== NAME_DOES_NOT_RESOLVE &&
    isListening(peer.member.host, Number(tlsPort));
  const voters = peers.filter((peer) => member.voters.includes(peer.member.id));
  const isRunning = await Promise.all(
    voters.map((peer) => isPeerServing(peer) || peer.isElecting || hasTlsPort(peer)),
  );
  return voters.filter((_, index) => isRunning[index]);
}

function describeProblem(hosts: readonly string[]): string {
  return `this member has not joined ${hosts.join(', ')} yet; unless it is still loading or syncing its data, give it the same server list and quorum TLS and SASL settings; if they have reconfigEnabled=true, set that key here too, with ZK_MEMBERSHIP=dynamic`;
}
