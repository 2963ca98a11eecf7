import type { Peer } from '../../../quorum/peer.ts';
import {
  getLastServedVoters,
  getRestoreEpoch,
  getValidatedPeers,
  hasNoEnsembleData,
  type Observation,
} from '../../observation.ts';
import { type Gate, PASS } from '../run-gates.ts';
import type { StartupServices } from '../services.ts';
import { findGivenConsent, formatConsentAdvice, recordConsent } from './consent.ts';

const WAYS_OUT =
  'look for retained volumes (docs/recovery.md#reuse-retained-volumes), or else restore a backup with kubectl zk restore';
const PURPOSE = 'to start empty on purpose';

/**
 * Keeps an ensemble from starting empty although the controller has seen it serve. Only the first voter takes the
 * operator's consent, because it is part of every first quorum. The others follow once it has decided.
 */
export function createLostVolumesGate(services: StartupServices): Gate {
  return (observation) => {
    const hasConsent = observation.usedConsents.some(({ kind }) => kind === 'empty-volume');
    if (hasConsent || !wouldStartEmpty(observation)) return PASS;
    const { voters, peers } = observation.member;
    const first = peers.find(({ id }) => id === Math.min(...voters));
    if (first === undefined && findGivenConsent(['empty-volume', 'empty-majority'], observation, services))
      return {
        kind: 'pass',
        observed: recordConsent(
          'empty-volume',
          'the ensemble starts without its data',
          observation,
          services,
        ),
      };
    const consentAdvice =
      first === undefined
        ? formatConsentAdvice('empty-volume', observation, services, PURPOSE)
        : `${PURPOSE}, see the log of ${first.host}`;
    const remedy = `${WAYS_OUT}; ${consentAdvice}`;
    services.consents.answer(remedy);
    const message = 'the ensemble has served before, but the volumes of all voters are empty';
    return { kind: 'wait', wait: { reason: 'lost', kind: 'lost', message, remedy, isReady: true } };
  };
}

/** In every other case, the vote gate lets an empty member join, or makes it wait. */
function wouldStartEmpty(observation: Observation): boolean {
  const { member, volume } = observation;
  const peers = getValidatedPeers(observation);
  const hasAnswered = (id: number) =>
    peers.some((peer) => peer.member.id === id && peer.status !== undefined);
  return (
    member.voters.includes(member.self.id) &&
    hasNoEnsembleData(volume) &&
    getLastServedVoters(observation).length === 0 &&
    getRestoreEpoch(observation) === undefined &&
    member.voters.every((id) => id === member.self.id || hasAnswered(id)) &&
    !peers.some(hasDataOrVotes)
  );
}

function hasDataOrVotes({ status, mode }: Peer): boolean {
  return (
    mode !== undefined ||
    status?.volume === 'data' ||
    Boolean(status?.known.length) ||
    status?.emptyVote === 'yes'
  );
}
