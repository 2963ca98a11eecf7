import { needsHealthPort, servesStatusOnClientPort } from '../../../config/health-port.ts';
import { createFinding, type Finding } from '../../../findings/finding.ts';
import type { Peer } from '../../../quorum/peer.ts';
import { mayHaveData } from '../../../quorum/reconfig/grow-single-server.ts';
import {
  type BootstrapDecision,
  decideBootstrap,
  isElectingWithoutStatus,
} from '../../../quorum/startup/bootstrap.ts';
import { decideEmptyVote } from '../../../quorum/startup/empty-majority.ts';
import { addServiceAdvice, checkPeerNames } from '../../../quorum/startup/headless-service.ts';
import { decideVoterChange, type VoterChangeDecision } from '../../../quorum/startup/static-list-change.ts';
import { deriveConsent, formatConsentHint } from '../../../storage/consent-token.ts';
import { getEnsembleProgram } from '../../../util/platform-advice.ts';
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
} from '../../observation.ts';
import type { Gate, GateResult } from '../run-gates.ts';
import type { StartupServices } from '../services.ts';
import type { StartupWait } from '../waiting.ts';
import { findGivenConsent, formatConsentAdvice, recordConsent } from './consent.ts';

const CONSENT_CHECK_WAIT: StartupWait = {
  reason: 'data',
  message: 'this member has received consent to vote without data, and checks how many others do',
  remedy: 'wait a moment',
  isReady: true,
  // Longer than a supervisor caches /status (RESPONSE_CACHE_MS), so that the peers see the announcement first.
  retryDelayMs: 500,
};

const BOOTSTRAP_WAIT: StartupWait = {
  reason: 'votes',
  message: 'this member has no data and waits until enough members are ready to bootstrap the ensemble',
  remedy: 'see the logs of the other members',
  isReady: true,
  isRoutine: true,
};

/**
 * Creates the last startup check, which protects acknowledged writes. It passes only if this member's vote can neither
 * form a second quorum nor elect a leader that lacks data. It also decides whether the server bootstraps an empty
 * database.
 *
 * A bootstrap cannot be undone, so two consecutive queries of the peers must both allow it. The second query detects a
 * peer that has received data or a new server list in the meantime.
 */
export function createVoteGate(services: StartupServices, recordBootstrap: () => void): Gate {
  let wasBootstrapAllowed = false;

  return (initialObservation, refreshCount) => {
    const isBootstrapConfirmed = wasBootstrapAllowed;
    wasBootstrapAllowed = false;
    let observation = initialObservation;

    const voterCheck = checkVoterSet(observation);
    if (voterCheck.kind === 'refuse') return { kind: 'refuse', findings: [voterCheck.finding] };
    if (voterCheck.kind === 'wait') {
      if (findGivenConsent(['other-list'], observation, services) === undefined) {
        const remedy = `${voterCheck.finding.remedy}; ${formatConsentAdvice('other-list', observation, services)}`;
        services.consents.answer(remedy);
        return {
          kind: 'wait',
          wait: { reason: 'lists', message: voterCheck.finding.problem, remedy, isReady: false },
        };
      }
      const effect = 'this member votes with its own server list';
      observation = {
        ...recordConsent('other-list', effect, observation, services),
        volume: services.readVolume(),
      };
    }
    // If this member's voter set has changed, query the peers again. Their first responses were collected before this
    // member published the new set in /status.
    if (refreshCount === 0 && hasVoterSetChanged(observation))
      return { kind: 'recheck', observed: observation };
    if (observation.member.peers.length === 0 || !hasNoEnsembleData(observation.volume))
      return allowStart(observation, false);

    const decision = decideStartWithoutData(observation);
    if (decision.kind === 'join') {
      services.waiting.info(
        `this member has no data, so it joins without voting until it has synced (${decision.reason})`,
      );
      return allowStart(observation, false);
    }
    if (decision.kind === 'create') {
      wasBootstrapAllowed = true;
      if (!isBootstrapConfirmed) return { kind: 'recheck', observed: observation };
      if (!isBootstrapRecorded(observation)) {
        recordBootstrap();
        observation = { ...observation, volume: services.readVolume() };
      }
      if (!decision.mayStart)
        return { kind: 'wait', wait: BOOTSTRAP_WAIT, observed: { ...observation, emptyVote: 'yes' } };
      services.waiting.info(
        'this member has no data, and no quorum has any data to sync from, so this member bootstraps an empty database',
      );
      return allowStart(observation, true);
    }

    return awaitConsentToVote(observation, decision, services);
  };
}

function allowStart(observation: Observation, isBootstrapping: boolean): GateResult {
  const emptyVote = isBootstrapping || !hasNoVote(observation) ? 'yes' : 'no';
  return { kind: 'pass', observed: { ...observation, emptyVote }, decided: { isBootstrapping } };
}

/**
 * Makes a member without data wait until an operator allows it to vote. The `empty-volume` token is enough as long as
 * the voters without data stay a minority. The `empty-majority` token always is.
 */
function awaitConsentToVote(
  observation: Observation,
  { message, hasLostData }: Extract<BootstrapDecision, { kind: 'wait' }>,
  services: StartupServices,
): GateResult {
  const { member, volume } = observation;
  const givenKind = findGivenConsent(['empty-majority', 'empty-volume'], observation, services);
  const wasAnnounced = observation.emptyVote === 'pending';
  const decision = decideEmptyVote({
    myid: member.config.ensemble.myid,
    voters: member.voters,
    peers: getValidatedPeers(observation),
    consentedPods: member.config.settings.consents
      .filter(({ kind }) => kind === 'empty-volume' || kind === 'empty-majority')
      .map(({ pod }) => pod),
  });
  if (givenKind === 'empty-majority' || (wasAnnounced && decision.kind === 'allow')) {
    // The volume is read again, because the consent must apply to its current contents.
    const current = { ...observation, volume: services.readVolume() };
    if (!hasNoEnsembleData(current.volume))
      return { kind: 'recheck', observed: { ...current, emptyVote: undefined } };
    const consented = recordConsent('empty-volume', 'this member votes without data', observation, services);
    return allowStart({ ...consented, volume: current.volume }, true);
  }
  if (decision.kind !== 'refuse' && (wasAnnounced || givenKind !== undefined))
    return { kind: 'wait', wait: CONSENT_CHECK_WAIT, observed: { ...observation, emptyVote: 'pending' } };

  const anyPeerHasData = observation.responses.some(({ status }) => status?.volume === 'data');
  const isRoutine = !hasLostData && !anyPeerHasData && givenKind === undefined && !wasAnnounced;
  // The override is the wrong fix for a new ensemble, so it is offered only after the ordinary consent was refused.
  const remedy =
    decision.kind === 'refuse' && !isRoutine
      ? formatEmptyMajorityAdvice(decision.reason, observation, services)
      : `${describeEmptyVoteRisk(observation, isRoutine)}; ${formatConsentAdvice('empty-volume', observation, services)}`;
  // `runGates` adds the advice about a missing Service to the wait, but not to the finding or to the consent's answer.
  const fullRemedy = addServiceAdvice(remedy, observation.responses);
  services.consents.answer(fullRemedy);
  const findings = hasLostData && volume.stateData ? [createDataLossFinding(member, fullRemedy)] : [];
  return {
    kind: 'wait',
    wait: { reason: 'data', message, remedy, isReady: true, isRoutine, findings },
    observed: { ...observation, emptyVote: undefined },
  };
}

function describeEmptyVoteRisk({ member, responses }: Observation, mayBeNew: boolean): string {
  const risk = 'all data can be lost if a majority of the voters start empty';
  // While no peer can be found, nothing suggests that volumes are lost.
  if (checkPeerNames(responses) !== undefined) return risk;
  const recovery = `if most volumes are lost, run ${getEnsembleProgram(member.config.platform)} recover; otherwise read "Recover from quorum loss" in the manual first, because ${risk}`;
  return mayBeNew ? `${describeFirstStart(member, responses)}; ${recovery}` : recovery;
}

function describeFirstStart({ config }: MemberDescription, peers: readonly Peer[]): string {
  if (config.platform !== 'kubernetes' && needsHealthPort(config.settings))
    return "with these settings, a new ensemble waits until all its members can reach each other's health port";
  const hosts = peers.filter(isElectingWithoutStatus).map(({ member }) => member.host);
  return hosts.length > 0
    ? `check that the members can reach each other's quorum and election ports; if they can and the ensemble is new, restart ${hosts.join(' and ')}, or open port ${config.settings.healthPort} there`
    : 'a new ensemble waits until all its members run and their names resolve, and then starts by itself';
}

function formatEmptyMajorityAdvice(
  reason: string,
  { volume }: Observation,
  services: StartupServices,
): string {
  const state = services.getConsentState(volume);
  const hint = formatConsentHint(deriveConsent('empty-majority', state));
  const command = `zk-entrypoint consent ${deriveConsent('empty-volume', state).token} --allow-empty-majority`;
  return `start a member that has data, because with this member a majority could vote without data, and all data can be lost (${reason}); ${hint}, or run in this container: ${command}`;
}

/**
 * Checks whether it is safe for this member to start with its set of voters. With a consent token, an operator can skip
 * the wait for peers that do not respond. The token never overrides a conflict with a quorum that is serving.
 */
export function checkVoterSet(observation: Observation): VoterChangeDecision {
  const { member, usedConsents } = observation;
  // The voters of a committed dynamic configuration need no check, because the ensemble itself has agreed on them.
  if (member.committed !== undefined) return { kind: 'start' };
  const peers = getValidatedPeers(observation);
  // The data of a standalone server has had no quorum with any other list, and empty members cannot form one.
  const staysAlone = observation.volume.standaloneId !== undefined && member.voters.length === 1;
  const hasOtherCopies = observation.volume.stateData?.hasOtherCopies || peers.some(mayHaveData);
  if (staysAlone && !hasOtherCopies) return { kind: 'start' };
  const decision = decideVoterChange({
    ...getVoterSets(observation),
    lastServedVoters: getLastServedVoters(observation),
    peers,
    myid: member.config.ensemble.myid,
  });
  const hasConsent = usedConsents.some(({ kind }) => kind === 'shrink' || kind === 'other-list');
  return decision.kind === 'wait' && hasConsent ? { kind: 'start' } : decision;
}

/** Decides whether a member without data joins the ensemble, bootstraps it, or waits. */
function decideStartWithoutData(observation: Observation): BootstrapDecision {
  const { member } = observation;
  return decideBootstrap({
    myid: member.config.ensemble.myid,
    voters: member.voters,
    lastServedVoters: getLastServedVoters(observation),
    peers: excludeFormerMembers(member, getValidatedPeers(observation)),
    isRestoring: getRestoreEpoch(observation) !== undefined,
    hasNoVote: hasNoVote(observation),
    isBootstrapRecorded: isBootstrapRecorded(observation),
    isStatusOnClientPort:
      member.config.platform !== 'kubernetes' && servesStatusOnClientPort(member.config.settings),
  });
}

function isBootstrapRecorded(observation: Observation): boolean {
  const { stateData, bootstrapMarker } = observation.volume;
  const isOriginal = bootstrapMarker !== undefined && stateData?.begun?.bootstrapMarker === bootstrapMarker;
  return isOriginal && stateData?.begun?.isBootstrap === true && !hasVoterSetChanged(observation);
}

function hasNoVote({ member, volume }: Observation): boolean {
  return volume.data === 'empty' && hasFeature(member.config.distribution.version, 'autocreate');
}

function createDataLossFinding(member: MemberDescription, remedy: string): Finding {
  return createFinding('ZK-VOLUME-028', {
    subject: member.config.settings.dataDir,
    problem: `the directory contains no data, but ${member.stateFilePath} shows that this member has served before`,
    remedy,
  });
}
