import type { ConsentKind } from '../../../config/settings/types/consent-list.ts';
import { createFinding, type Finding } from '../../../findings/finding.ts';
import { type BootstrapDecision, decideBootstrap } from '../../../quorum/startup/bootstrap.ts';
import { decideVoterChange, type VoterChangeDecision } from '../../../quorum/startup/static-list-change.ts';
import { deriveConsent, formatConsentHint, includesConsent } from '../../../storage/consent-token.ts';
import { createConsentUsedFinding } from '../../../storage/overridable-errors.ts';
import { hasFeature } from '../../../zookeeper/features.ts';
import {
  excludeFormerMembers,
  getLastServedVoters,
  getRestoreEpoch,
  getValidatedPeers,
  getVoterSets,
  hasNoEnsembleData,
  hasVoterSetChanged,
  type MemberDescription,
  type Observation,
} from '../observation.ts';
import type { Gate, GateResult } from '../run-gates.ts';
import type { StartupServices } from '../services.ts';

const EMPTY_VOTE_WARNING =
  'read "Recover from quorum loss" in the manual first, because all data can be lost if a majority of the voters start empty';

/**
 * Creates the last startup check, which protects acknowledged writes. It passes only if this member's vote can neither
 * form a second quorum nor elect a leader that lacks data. It also decides whether the server bootstraps an empty
 * database.
 *
 * A bootstrap cannot be undone, so two consecutive queries of the peers must both allow it. The second query detects a
 * peer that has received data or a new server list in the meantime.
 */
export function createVoteGate(services: StartupServices): Gate {
  // Discard any token that `zk-entrypoint consent` wrote for an earlier startup. An operator's consent to override a
  // safety check applies only to the startup that asked for it.
  services.consumeConsentToken();
  let wasBootstrapAllowed = false;

  return (initialObservation, refreshCount) => {
    const isBootstrapConfirmed = wasBootstrapAllowed;
    wasBootstrapAllowed = false;
    let observation = initialObservation;

    const voterCheck = checkVoterSet(observation);
    if (voterCheck.kind === 'refuse') return { kind: 'refuse', findings: [voterCheck.finding] };
    if (voterCheck.kind === 'wait') {
      const consentResult = applyConsentIfGiven(
        'other-list',
        'this member votes with its own server list',
        observation,
        services,
      );
      observation = consentResult.observation;
      if (!consentResult.isAccepted) {
        const remedy = `${voterCheck.finding.remedy}; ${formatConsentAdvice('other-list', observation, services)}`;
        return {
          kind: 'wait',
          wait: { reason: 'lists', message: voterCheck.finding.problem, remedy, isReady: false },
        };
      }
    }
    // If this member's voter set has changed, query the peers again. Their first responses were collected before this
    // member published the new set in /status.
    if (refreshCount === 0 && hasVoterSetChanged(observation))
      return { kind: 'recheck', observed: observation };
    if (observation.member.peers.length === 0 || !hasNoEnsembleData(observation.volume))
      return allowStart(observation, { isBootstrapping: false });

    const decision = decideStartWithoutData(observation);
    if (decision.kind === 'join') {
      services.waiting.info(
        `this member has no data, so it joins without voting until it has synced (${decision.reason})`,
      );
      return allowStart(observation, { isBootstrapping: false });
    }
    if (decision.kind === 'create') {
      wasBootstrapAllowed = true;
      if (!isBootstrapConfirmed) return { kind: 'recheck', observed: observation };
      services.waiting.info(
        'this member has no data, and no quorum has any data to sync from, so this member bootstraps an empty database',
      );
      return allowStart(observation, { isBootstrapping: true });
    }

    const consentResult = applyConsentIfGiven(
      'empty-volume',
      'this member votes without data',
      observation,
      services,
    );
    observation = consentResult.observation;
    if (consentResult.isAccepted) return allowStart(observation, { isBootstrapping: true });
    const remedy = `${EMPTY_VOTE_WARNING}; ${formatConsentAdvice('empty-volume', observation, services)}`;
    const findings = decision.hasLostData ? [createDataLossFinding(observation.member, remedy)] : [];
    return {
      kind: 'wait',
      wait: { reason: 'data', message: decision.message, remedy, isReady: true, findings },
      observed: observation,
    };
  };
}

function allowStart(observation: Observation, decided: { isBootstrapping: boolean }): GateResult {
  return { kind: 'pass', observed: observation, decided };
}

/**
 * Checks whether an operator has overridden a safety check with a token in ZK_CONSENT or with `zk-entrypoint consent`.
 * If so, the volume is read again, because the override must apply to its current contents. The returned observation
 * includes that new read.
 */
function applyConsentIfGiven(
  kind: ConsentKind,
  effectDescription: string,
  observation: Observation,
  services: StartupServices,
): { readonly isAccepted: boolean; readonly observation: Observation } {
  const configuredConsents = observation.member.config.settings.consents;
  const consent = deriveConsent(kind, services.getConsentState(observation.volume));
  const hasConsent =
    services.consumeConsentToken() === consent.token || includesConsent(configuredConsents, consent);
  if (!hasConsent) return { isAccepted: false, observation };
  const volume = services.readVolume();
  if (kind === 'empty-volume' && !hasNoEnsembleData(volume))
    return { isAccepted: false, observation: { ...observation, volume } };
  const findings = [createConsentUsedFinding(kind, effectDescription)];
  // The notice that the token was used stays as long as ZK_CONSENT contains the token, to remind the user to remove it.
  // A token from the `consent` command needs no reminder, because its file is already deleted.
  services.findingStore.recordCheck(kind, findings, () =>
    includesConsent(configuredConsents, consent) ? findings : [],
  );
  const usedConsents = [...observation.usedConsents, consent];
  return { isAccepted: true, observation: { ...observation, volume, usedConsents } };
}

function formatConsentAdvice(kind: ConsentKind, { volume }: Observation, services: StartupServices): string {
  const consent = deriveConsent(kind, services.getConsentState(volume));
  return `${formatConsentHint(consent)}, or run in this container: zk-entrypoint consent ${consent.token}`;
}

/**
 * Checks whether it is safe for this member to start with its set of voters. With a consent token, an operator can skip
 * the wait for peers that do not respond. The token never overrides a conflict with a quorum that is serving.
 */
export function checkVoterSet(observation: Observation): VoterChangeDecision {
  const { member, usedConsents } = observation;
  // The voters of a committed dynamic configuration need no check, because the ensemble itself has agreed on them.
  if (member.committed !== undefined) return { kind: 'start' };
  const decision = decideVoterChange({
    ...getVoterSets(observation),
    lastServedVoters: getLastServedVoters(observation),
    peers: getValidatedPeers(observation),
    myid: member.config.ensemble.myid,
  });
  const hasConsent = usedConsents.some(({ kind }) => kind === 'shrink' || kind === 'other-list');
  return decision.kind === 'wait' && hasConsent ? { kind: 'start' } : decision;
}

/** Decides whether a member without data joins the ensemble, bootstraps it, or waits. */
function decideStartWithoutData(observation: Observation): BootstrapDecision {
  const { member, volume } = observation;
  return decideBootstrap({
    myid: member.config.ensemble.myid,
    voters: member.voters,
    lastServedVoters: getLastServedVoters(observation),
    peers: excludeFormerMembers(member, getValidatedPeers(observation)),
    isRestoring: getRestoreEpoch(observation) !== undefined,
    hasNoVote: volume.data === 'empty' && hasFeature(member.config.distribution.version, 'autocreate'),
  });
}

function createDataLossFinding(member: MemberDescription, remedy: string): Finding {
  return createFinding('ZK-VOLUME-028', {
    subject: member.config.settings.dataDir,
    problem: `the directory contains no data, but ${member.stateFilePath} shows that this member has served before`,
    remedy,
  });
}
