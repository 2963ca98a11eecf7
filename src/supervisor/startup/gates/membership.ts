import { includesMember } from '../../../config/ensemble/dynamic-config.ts';
import { type Ensemble, listVotingMembers } from '../../../config/ensemble/member.ts';
import type { StartMode } from '../../../config/ensemble/start-mode.ts';
import { getUserValue } from '../../../config/render/entry.ts';
import { getQuorumAuthMode } from '../../../config/settings/sasl.ts';
import type { Peer } from '../../../quorum/peer.ts';
import {
  createMembershipWaitFinding,
  decideStartMode,
  findSurvivorsConfig,
  getEnsembleForStartMode,
  type StartModeDecision,
} from '../../../quorum/reconfig/decide-start-mode.ts';
import { awaitsSingleServer, decideGrowth } from '../../../quorum/reconfig/grow-single-server.ts';
import { decideStaticListStart } from '../../../quorum/reconfig/leave-static-list.ts';
import { awaitsPromotion } from '../../../quorum/reconfig/next-change.ts';
import {
  getValidatedPeers,
  hasNoEnsembleData,
  isNewToEntrypoint,
  type Observation,
} from '../../observation.ts';
import { formatMemberIds, type MemberResolver } from '../initial-observation.ts';
import { type Gate, PASS } from '../run-gates.ts';
import type { StartupServices } from '../services.ts';
import { getCompatiblePeers } from './history.ts';

const SERVICE_QUERY_TIMEOUT_MS = 2_000;

type StartModeOrWait = StartModeDecision | StartMode;

/**
 * Creates the startup check that chooses how a member with dynamic membership starts. The member bootstraps a new
 * ensemble, resumes its committed configuration, joins a running ensemble, or keeps using a static server list.
 */
export function createStartModeGate(resolveMember: MemberResolver, services: StartupServices): Gate {
  return async (observation) => {
    const { desiredEnsemble } = observation;
    if (desiredEnsemble === undefined) return PASS;
    const { startMode, peers } = await chooseConfirmedStartMode(observation, desiredEnsemble, services);
    if (startMode.kind === 'wait') {
      const { volume } = observation;
      const isVolumeLost = hasNoEnsembleData(volume) && startMode.reason !== 'static-list';
      const configuration = isVolumeLost ? findSurvivorsConfig(desiredEnsemble.myid, peers) : undefined;
      // The vote gate now waits for an operator's consent. `desiredEnsemble` stays set, so that the next round chooses
      // the start mode again: a single peer's configuration may be outdated.
      if (configuration !== undefined)
        return { kind: 'pass', observed: { member: resolveMember({ kind: 'resume', configuration }) } };
      const reason = startMode.reason;
      const { problem, remedy } = createMembershipWaitFinding(reason, getValidatedPeers(observation));
      // The pod reports ready while it waits for an unreachable peer. Otherwise a new ensemble with
      // podManagementPolicy: OrderedReady would deadlock, because the next pod is created only after this pod is ready.
      // But while a server of another image leads, a rolling update must not go on to stop it.
      const hasOldLeader = peers.some(({ report, mode }) => report === undefined && mode === 'leader');
      const isReady =
        !hasOldLeader && ['peer-unreachable', 'single-server-data', 'single-server-peer'].includes(reason);
      const isRoutine = reason !== 'static-list';
      const requestsReconfig = reason === 'static-list';
      return {
        kind: 'wait',
        wait: { reason, message: problem, remedy, isReady, isRoutine, requestsReconfig },
      };
    }
    services.waiting.info(describeStartMode(startMode));
    const observed = { desiredEnsemble: undefined, member: resolveMember(startMode) };
    const updatedObservation = { ...observation, ...observed };
    const { ensemble, settings } = observed.member.config;
    const isOvertaken = listVotingMembers(ensemble).some(({ id }) => id > ensemble.myid);
    if (startMode.kind === 'join' && isOvertaken && getQuorumAuthMode(settings) === 'require')
      services.waiting.info(
        'the voters with a higher id log in to this member only after a voter has added it as an observer; if that does not happen, add this member to ZK_ENSEMBLE of one voter, and restart that voter',
      );
    // A server can pass on a joining member's startup file, in which it is an observer, as the committed configuration.
    const hasYetToJoin =
      startMode.kind === 'resume' && !includesMember(startMode.configuration, ensemble.myid);
    // The role can change between two containers of one pod, so having joined as an observer does not count either.
    // A removed member's startup file lists it as an observer too, but the peers' configuration does not.
    const isToBePromoted =
      'configuration' in startMode &&
      awaitsPromotion(startMode.configuration, ensemble) &&
      !getCompatiblePeers(updatedObservation).some(
        ({ committed }) =>
          committed !== undefined &&
          committed.version >= startMode.configuration.version &&
          !includesMember(committed, ensemble.myid),
      );
    const wasMember =
      !isToBePromoted &&
      ((!hasYetToJoin && isMembershipConfirmed(startMode, getCompatiblePeers(updatedObservation))) ||
        wasMemberInThisPod(updatedObservation));
    const reconfigAvailability = startMode.kind === 'bootstrap' ? 'now' : undefined;
    return { kind: 'pass', observed, decided: { wasMember, reconfigAvailability } };
  };
}

/**
 * Decides from the volume and the responses of the peers whether the member bootstraps, resumes, joins, uses a static
 * server list, or waits.
 */
export function chooseStartMode(observation: Observation, desiredEnsemble: Ensemble): StartModeOrWait {
  const { volume } = observation;
  const { configuration } = volume.membership;
  const input = {
    myid: desiredEnsemble.myid,
    localConfig: configuration,
    hasNeverServed: hasNoEnsembleData(volume),
    peers: getCompatiblePeers(observation),
  };
  const initialIds = listVotingMembers(desiredEnsemble).map(({ id }) => id);
  if (volume.standaloneId !== undefined) {
    const growth = decideGrowth({ ...input, voters: initialIds });
    if (growth === 'wait') return { kind: 'wait', reason: 'single-server-data' };
    if (growth === 'alone') return { kind: 'bootstrap', ...(initialIds.length > 1 && { isAlone: true }) };
  }
  if (input.hasNeverServed && configuration === undefined && awaitsSingleServer(input.peers))
    return { kind: 'wait', reason: 'single-server-peer' };
  const ensemble = configuration
    ? getEnsembleForStartMode({ kind: 'resume', configuration }, desiredEnsemble)
    : desiredEnsemble;
  const staticListDecision = decideStaticListStart({
    ...input,
    members: ensemble.members.map(({ id }) => id),
    hadReconfig:
      isNewToEntrypoint(volume) &&
      getUserValue('reconfigEnabled', observation.member.config.input)?.toLowerCase() === 'true',
  });
  if (staticListDecision === 'static-list') return { kind: 'static-list', ensemble };
  if (staticListDecision === 'wait') return { kind: 'wait', reason: 'static-list' };
  return decideStartMode({ ...input, epoch: volume.epoch, initialIds });
}

/**
 * Chooses how the member starts. Before it allows a new ensemble to be bootstrapped, it queries all pods of the
 * headless Service. An ensemble may already be running on pods that the settings do not list.
 */
async function chooseConfirmedStartMode(
  observation: Observation,
  desiredEnsemble: Ensemble,
  services: StartupServices,
): Promise<{ readonly startMode: StartModeOrWait; readonly peers: readonly Peer[] }> {
  const startMode = chooseStartMode(observation, desiredEnsemble);
  if (startMode.kind !== 'bootstrap' || !(startMode.isAlone || hasNoEnsembleData(observation.volume)))
    return { startMode, peers: getValidatedPeers(observation) };
  const endpoints = await services.queryServiceEndpoints(SERVICE_QUERY_TIMEOUT_MS);
  // Exclude this member from the endpoints of the Service. It is recognized by the random process id in /status
  // (`instance`), because the Service may list it under an address that is not local.
  const otherEndpoints = endpoints.filter((peer) => peer.status?.instance !== observation.member.instance);
  const widened = { ...observation, responses: [...observation.responses, ...otherEndpoints] };
  return { startMode: chooseStartMode(widened, desiredEnsemble), peers: getValidatedPeers(widened) };
}

function describeStartMode(startMode: StartMode): string {
  if (startMode.kind === 'bootstrap' && startMode.isAlone)
    return 'this member has the data of a single server and the others have none, so it starts as the only voter, and they join it';
  if (startMode.kind === 'bootstrap')
    return 'no conflicting committed configuration was found, so this member starts with the server list from its settings';
  if (startMode.kind === 'static-list')
    return `this member starts with the static server list of the ensemble (members ${formatMemberIds(startMode.ensemble.members)}); all members switch to dynamic configuration when one is added or removed`;
  const { version, members } = startMode.configuration;
  const action = startMode.kind === 'join' ? 'joins' : 'is part of';
  return `this member ${action} the committed configuration ${version.toString(16)} with the members ${formatMemberIds(members)}`;
}

/**
 * Checks whether the peers confirm that this member is in the current configuration. At least one peer must have the
 * same configuration version, and no peer may have a newer one. If a confirmed member is removed later, the removal
 * applies to this pod, and not to an earlier pod with the same name.
 */
export function isMembershipConfirmed(startMode: StartMode, peers: readonly Peer[]): boolean {
  if (startMode.kind !== 'resume') return false;
  const { version } = startMode.configuration;
  const peerVersions = peers.flatMap(({ committed }) => committed?.version ?? []);
  return peerVersions.includes(version) && peerVersions.every((peerVersion) => peerVersion <= version);
}

/** Checks whether the state file shows that an earlier container of this pod was in the committed configuration. */
function wasMemberInThisPod({ member, volume }: Observation): boolean {
  const { podUid } = member.config.settings;
  return podUid !== undefined && volume.stateData?.memberIn === podUid;
}
