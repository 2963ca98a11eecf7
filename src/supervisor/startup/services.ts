import { formatEnsembleName } from '../../config/ensemble/ensemble-name.ts';
import type { Member } from '../../config/ensemble/member.ts';
import type { FindingStore } from '../../findings/store.ts';
import { monotonicMs } from '../../platform/clock.ts';
import { computeShortDigest } from '../../platform/crypto.ts';
import { nearestExistingPath } from '../../platform/fs/paths.ts';
import { lookUpLocalName } from '../../platform/network/hostname.ts';
import { discoverPeersByDns, queryPeers } from '../../quorum/io/query-peers.ts';
import type { Peer } from '../../quorum/peer.ts';
import { NAME_DOES_NOT_RESOLVE } from '../../quorum/peer.ts';
import type { ConsentState } from '../../storage/consent-token.ts';
import { readVolumeId } from '../../storage/io/marker-files.ts';
import { type MemberDescription, readVolumeState, type VolumeState } from '../observation.ts';
import type { ConsentRequests } from './consent-requests.ts';
import type { PodDns } from './pod-dns.ts';
import type { WaitReporter } from './waiting.ts';

/**
 * Queries the status of peers. If `requestsReconfig` is true, the query also asks the peers to switch from a static
 * server list to dynamic configuration.
 */
export type PeerQuery = (
  members: readonly Member[],
  timeoutMs: number,
  requestsReconfig?: boolean,
) => Promise<readonly Peer[]>;

/** The I/O operations that the startup checks depend on. Tests replace them with fakes. */
export interface StartupServices {
  readonly waiting: Omit<WaitReporter, 'current'>;
  readonly findingStore: FindingStore;
  readonly queryPeers: PeerQuery;
  readonly resolveOwnHostname: typeof lookUpLocalName;
  nowMs(): number;
  readVolume(): VolumeState;
  /** Returns the values from which the token that overrides a safety check is derived. */
  getConsentState(volume: VolumeState): ConsentState;
  /** The requests of `zk-entrypoint consent`. */
  readonly consents: Pick<ConsentRequests, 'takeToken' | 'answer'>;
  /** Queries every address of the headless Service, including servers that are not in the server list. */
  queryServiceEndpoints(timeoutMs: number): Promise<readonly Peer[]>;
}

export function createStartupServices(
  member: MemberDescription,
  waiting: WaitReporter,
  findingStore: FindingStore,
  dns: Pick<PodDns, 'isUnpublishedPeer'>,
  consents: ConsentRequests,
): StartupServices {
  const settings = { ...member.config.settings, sender: `${member.self.id}@${member.self.host}` };
  const queryPeerIfInDns = async (
    peer: Member,
    timeoutMs: number,
    requestsReconfig: boolean,
  ): Promise<Peer[]> =>
    (await dns.isUnpublishedPeer(peer.host))
      ? [{ member: peer, noStatusReason: NAME_DOES_NOT_RESOLVE }]
      : queryPeers([peer], settings, timeoutMs, requestsReconfig);
  return {
    waiting,
    findingStore,
    queryPeers: async (members, timeoutMs, requestsReconfig = false) =>
      (await Promise.all(members.map((peer) => queryPeerIfInDns(peer, timeoutMs, requestsReconfig)))).flat(),
    resolveOwnHostname: lookUpLocalName,
    nowMs: monotonicMs,
    readVolume: () => readVolumeState(member),
    getConsentState: (volume) => collectConsentState(member, volume),
    consents,
    queryServiceEndpoints: (timeoutMs) => discoverPeersByDns(member.self, settings, timeoutMs, 5 * timeoutMs),
  };
}

/**
 * Collects the values from which a consent token is derived. An operator enters that token to override a safety check.
 * The values make the token valid only for this member and for the current state of its volume.
 */
export function collectConsentState(member: MemberDescription, volume: VolumeState): ConsentState {
  const { ensemble } = member.config;
  return {
    pod: ensemble.name,
    id: ensemble.myid,
    ensemble: formatEnsembleName(member.ensembleName),
    stateFileText: volume.stateFileText,
    volumeId: readVolumeId(nearestExistingPath(member.config.settings.dataDir)),
    digest: computeShortDigest,
  };
}
