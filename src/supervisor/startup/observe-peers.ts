import type { Member } from '../../config/ensemble/member.ts';
import type { Peer } from '../../quorum/peer.ts';
import { findRemovedVoters } from '../../storage/state-file.ts';
import type { MemberState } from '../member-state.ts';
import { getValidatedPeers, type Observation } from '../observation.ts';
import type { PeerQuery, StartupServices } from './services.ts';

/** The timeout of the first query of the peers. It is short, because every startup waits for this query. */
const FIRST_QUERY_TIMEOUT_MS = 300;
/**
 * The timeout of every query of the peers after the first. It is longer than the first timeout, so that a busy peer has
 * time to respond.
 */
const LATER_QUERY_TIMEOUT_MS = 2_000;

/**
 * Returns the members to query. While a member with dynamic membership is still deciding how to start, it queries all
 * members in the settings and in the committed configurations of itself and its peers. After scaling, the settings alone
 * may not list a quorum. Otherwise it queries the current server list, and any voters that were removed from the list
 * since its previous start.
 */
export function selectPeersToQuery(observation: Observation): readonly Member[] {
  const { member, volume, desiredEnsemble } = observation;
  if (desiredEnsemble === undefined)
    return [...member.peers, ...findRemovedVoters(volume.stateData, member.config.ensemble)];
  const committedMembers = volume.membership.configuration?.members ?? [];
  const reportedMembers = [member, ...getValidatedPeers(observation)].flatMap(
    ({ committed }) => committed?.members ?? [],
  );
  // The data of a standalone server may have been copied to the voters of its last start, who may have served without it.
  const formerVoters =
    volume.standaloneId === undefined ? [] : findRemovedVoters(volume.stateData, desiredEnsemble);
  const membersById = new Map(
    [...formerVoters, ...reportedMembers, ...desiredEnsemble.members, ...committedMembers].map((peer) => [
      peer.id,
      peer,
    ]),
  );
  membersById.delete(desiredEnsemble.myid);
  return [...membersById.values()];
}

/**
 * Queries the peers for the first startup checks. A peer that times out is queried once more with a longer timeout, so
 * that a conflict with a busy peer is not missed. A peer that refuses the connection is not queried again.
 */
export async function queryPeersWithRetry(
  peers: readonly Member[],
  queryPeers: PeerQuery,
): Promise<readonly Peer[]> {
  const responses = await queryPeers(peers, FIRST_QUERY_TIMEOUT_MS);
  const slowPeers = responses.filter((response) => response.isTimedOut).map(({ member }) => member);
  if (slowPeers.length === 0) return responses;
  const retryResponses = await queryPeers(slowPeers, LATER_QUERY_TIMEOUT_MS);
  return responses.map(
    (response) => retryResponses.find(({ member }) => member.id === response.member.id) ?? response,
  );
}

/**
 * Queries the peers again and then reads the volume again, so that the startup checks can be repeated with current
 * information.
 */
export async function refreshObservation(
  state: MemberState,
  services: Pick<StartupServices, 'queryPeers' | 'readVolume' | 'waiting'>,
  requestsReconfig?: boolean,
): Promise<void> {
  const { dataDir, dataLogDir } = state.member.config.settings;
  // If waiting for a hanging volume caused a delay, query the peers again. During the delay, a peer may have received
  // data or a new server list.
  do {
    const peers = selectPeersToQuery(state.observation);
    const responses = await services.queryPeers(peers, LATER_QUERY_TIMEOUT_MS, requestsReconfig);
    const wasOnClientPort = ({ member }: Peer) =>
      state.observation.responses.some(
        (earlier) => earlier.member.id === member.id && earlier.isOnClientPort,
      );
    const remember = (peer: Peer) =>
      !peer.status && wasOnClientPort(peer) ? { ...peer, isOnClientPort: true } : peer;
    state.updateObservation({ responses: responses.map(remember) });
  } while (await services.waiting.waitForVolumes([dataDir, dataLogDir]));
  state.updateObservation({ volume: services.readVolume() });
}
