/** Keeps the server from starting beside another quorum (quorum/second-quorum.ts). */

import { quorumSize } from '../../../config/ensemble/member.ts';
import type { Finding } from '../../../findings/finding.ts';
import { compareData, findConflict, type JoinInput } from '../../../quorum/join.ts';
import type { Peer } from '../../../quorum/peer.ts';
import { findRival, isReusedHost, type Rival } from '../../../quorum/second-quorum.ts';
import { hasNoEnsembleData, type Observation } from '../../observation.ts';
import { type Gate, PASS, RECHECK } from '../run-gates.ts';
import type { StartupServices } from '../services.ts';
import { findGivenConsent, formatConsentAdvice, recordConsent } from './consent.ts';
import { checkHistory, createJoinFinding, describeConflict, getStartupJoinInput } from './history.ts';

/** `rememberRival` stores the id of a peer that leads other data in the state file. */
export function createSecondQuorumGate(services: StartupServices, rememberRival: (id: number) => void): Gate {
  return (observation, refreshCount) => {
    const input = getSecondQuorumInput(observation);
    const rival = findCurrentRival(observation, input);
    if (rival === undefined) {
      // The other side cannot have seen this member before its health port was open, and may have started since.
      const hasOtherSide = input.peers.some((peer) => compareData(peer, input) !== undefined);
      return hasOtherSide && refreshCount === 0 ? RECHECK : PASS;
    }
    const { begun } = observation.volume.stateData ?? {};
    const { id } = rival.peer.member;
    // If most voters have the other data, this member cannot be part of a quorum while they are down.
    const isOutvoted = (findConflict(input)?.peers.length ?? 0) >= quorumSize(input.voters.length);
    if (rival.isLasting && !isOutvoted && begun !== undefined && begun.rivalId !== id) {
      rememberRival(id);
      return RECHECK;
    }
    // The next gate then waits, and records the conflict.
    if (checkHistory(observation) !== undefined) return PASS;
    if (findGivenConsent(['second-quorum'], observation, services) !== undefined) {
      const effect = `this member starts although ${rival.peer.member.host} has other data`;
      return { kind: 'pass', observed: recordConsent('second-quorum', effect, observation, services) };
    }
    const finding = describeRival(observation, input, rival);
    const remedy = `${finding.remedy}; only if ${rival.peer.member.host} is gone for good or serves other clients: ${formatConsentAdvice('second-quorum', observation, services)}`;
    services.consents.answer(remedy);
    // With OrderedReady, a rival that is down may be created only once this member is Ready.
    const isReady = rival.kind === undefined;
    return {
      kind: 'wait',
      wait: { reason: 'history', message: finding.problem, remedy, isReady, findings: [finding] },
    };
  };
}

/** Reports why this member would wait, if it could form a second quorum. */
export function checkSecondQuorum(observation: Observation): Finding | undefined {
  const input = getSecondQuorumInput(observation);
  const rival = findCurrentRival(observation, input);
  return rival && describeRival(observation, input, rival);
}

/** Only the configured peers count. A host that responds for another ensemble does not serve this one's clients. */
export function getSecondQuorumInput(observation: Observation): JoinInput {
  const { member, desiredEnsemble, responses } = observation;
  const configured = [...member.peers, ...(desiredEnsemble?.members ?? [])];
  const input = getStartupJoinInput(observation);
  const knownHosts = [member.self, ...configured].map(({ host }) => host);
  // A peer that reports the name of this ensemble belongs to it, whatever its server list.
  const belongsElsewhere = ({ status }: Peer) =>
    status !== undefined &&
    (status.ensemble === null || member.ensembleName.name === null) &&
    isReusedHost(status, knownHosts);
  const peers = input.peers.filter(
    (peer, index) =>
      configured.some(({ id }) => id === peer.member.id) &&
      peer.status === responses[index]?.status &&
      !belongsElsewhere(peer),
  );
  return { ...input, peers: hasNoEnsembleData(observation.volume) ? [] : peers };
}

function findCurrentRival({ volume, usedConsents }: Observation, input: JoinInput): Rival | undefined {
  if (usedConsents.some(({ kind }) => kind === 'second-quorum')) return undefined;
  return findRival(input, volume.stateData?.begun?.rivalId);
}

function describeRival({ member }: Observation, input: JoinInput, { peer, kind }: Rival): Finding {
  const { host } = peer.member;
  const problem =
    kind === undefined
      ? `${host} has served data that conflicts with this member's, and now does not respond`
      : describeConflict(input, { kind, peers: [peer] });
  const finding = createJoinFinding(member.config.settings.dataDir, problem, 'waiting');
  return kind === undefined ? { ...finding, remedy: `start ${host}` } : finding;
}
