import {
  type CommittedConfiguration,
  formatServerLines,
  hasExactMembers,
  includesMember,
  isSameConfiguration,
  listConfigVoterIds,
  pickNewerConfig,
} from '../../config/ensemble/dynamic-config.ts';
import { type Ensemble, type Member, quorumSize } from '../../config/ensemble/member.ts';
import type { StartMode } from '../../config/ensemble/start-mode.ts';
import { createFinding, type Finding } from '../../findings/finding.ts';
import { isInQuorum } from '../../zookeeper/four-letter/responses.ts';
import { epochOfZxid } from '../../zookeeper/zxid.ts';
import { describeMissingStatus, type Peer } from '../peer.ts';

/**
 * Returns the server list to start ZooKeeper with in a given start mode. `desired` is the ensemble from the
 * settings. A joining member lists itself as an observer, so that it cannot vote before a reconfig has added
 * it.
 */
export function getEnsembleForStartMode(mode: StartMode, desired: Ensemble): Ensemble {
  if (mode.kind === 'bootstrap') return mode.isAlone ? { ...desired, members: [desired.self] } : desired;
  if (mode.kind === 'static-list') return mode.ensemble;
  const targetRole = desired.targetRole ?? desired.self.role;
  const { members } = mode.configuration;
  const committedEntry = members.find(({ id }) => id === desired.myid);
  if (mode.kind === 'resume' && committedEntry !== undefined)
    return { ...desired, targetRole, self: committedEntry, members };
  const self: Member = { ...desired.self, role: 'observer' };
  const otherMembers = members.filter(({ id }) => id !== desired.myid);
  return {
    ...desired,
    targetRole,
    self,
    members: [...otherMembers, self].toSorted((a, b) => a.id - b.id),
  };
}

export interface StartModeInput {
  readonly myid: number;
  /**
   * The ids of the initial members according to the settings. A new ensemble is bootstrapped with these
   * members.
   */
  readonly initialIds: readonly number[];
  /** The newest committed configuration on this member's volume, regardless of the settings. */
  readonly localConfig: CommittedConfiguration | undefined;
  /** True if this member's volume has never served clients. */
  readonly hasNeverServed: boolean;
  /** The newest epoch of the data on this member's volume. */
  readonly epoch: number;
  /**
   * All peers that were queried: those in the settings, those in the local configuration, and those
   * discovered through DNS.
   */
  readonly peers: readonly Peer[];
}

export type StartModeDecision =
  Exclude<StartMode, { kind: 'static-list' }> | { readonly kind: 'wait'; readonly reason: WaitReason };

/** Why a member must wait before it starts. `WAIT_MESSAGES` has the message for each reason. */
type WaitReason = keyof typeof WAIT_MESSAGES;

/**
 * Decides which configuration a member with ZK_MEMBERSHIP=dynamic starts with. The goal is to prevent a
 * second quorum with an outdated membership. Such a quorum could form from the server list in the settings,
 * or from removed members that come back together.
 *
 * 1. The member uses the newer of two configurations: the one on its volume, and the one that a quorum is
 *    serving with. The settings apply only if no configuration was ever committed.
 * 2. A member that is listed in the configuration on its volume starts even if its peers are unreachable. The
 *    leader election then brings it up to date (FastLeaderElection).
 * 3. A member that is not listed in the configuration joins without a vote, and only while a quorum is
 *    serving.
 *
 * Rule 3 has one exception. A crash or a full disk may have kept a member from storing the last reconfig, and
 * a voter may then be waiting for this member. This member then starts without a vote, so that the two
 * servers can exchange the newer configuration.
 */
export function decideStartMode(input: StartModeInput): StartModeDecision {
  const { myid, peers } = input;
  const localConfig = input.localConfig && adoptNewerVersion(input.localConfig, input);
  const servingConfig = findServingConfig(peers);
  if (localConfig === undefined && servingConfig === undefined) return decideInitialStart(input);
  if (
    servingConfig !== undefined &&
    (localConfig === undefined || servingConfig.version >= localConfig.version)
  ) {
    if (!includesMember(servingConfig, myid)) return { kind: 'join', configuration: servingConfig };
    // With equal versions, prefer the local configuration, because ZooKeeper itself wrote that file.
    return {
      kind: 'resume',
      configuration: localConfig?.version === servingConfig.version ? localConfig : servingConfig,
    };
  }
  if (localConfig !== undefined && includesMember(localConfig, myid))
    return { kind: 'resume', configuration: localConfig };
  if (localConfig !== undefined && isNeededByVoter(localConfig, input))
    return { kind: 'join', configuration: localConfig };
  return { kind: 'wait', reason: 'no-quorum' };
}

/**
 * Checks whether one of the voters in the local configuration reports a different configuration that includes
 * this member. That voter may be unable to elect a leader until this member starts.
 */
function isNeededByVoter(localConfig: CommittedConfiguration, { myid, peers }: StartModeInput): boolean {
  return peers.some(
    ({ member, committed }) =>
      listConfigVoterIds(localConfig).includes(member.id) &&
      committed !== undefined &&
      committed.version !== localConfig.version &&
      includesMember(committed, myid),
  );
}

/**
 * Brings the version number of the local configuration up to date if this member is the only voter. A newer
 * version is taken from a peer that reports exactly the same members, so the voters never change.
 *
 * The local version can be behind if the disk was full when ZooKeeper tried to store the newer one. A sole
 * voter becomes leader without an election, so it would never learn the newer version. It would then reject
 * every learner that has that version (LearnerHandler).
 *
 * A version whose epoch is later than that of the local data is ignored. Adopting it would make every future
 * reconfig look outdated.
 */
function adoptNewerVersion(
  localConfig: CommittedConfiguration,
  { myid, epoch, peers }: StartModeInput,
): CommittedConfiguration {
  if (listConfigVoterIds(localConfig).some((id) => id !== myid)) return localConfig;
  const localServerLines = formatServerLines(localConfig).join();
  return peers
    .flatMap(({ committed }) => committed ?? [])
    .filter(
      (reported) =>
        formatServerLines(reported).join() === localServerLines &&
        epochOfZxid(reported.version) <= BigInt(epoch),
    )
    .reduce((a, b) => (b.version > a.version ? b : a), localConfig);
}

/**
 * Returns the newest configuration that a quorum is serving with. A majority of the voters in that
 * configuration must report it, because the report of a single peer may be false.
 */
export function findServingConfig(peers: readonly Peer[]): CommittedConfiguration | undefined {
  const servingPeers = peers.filter(({ mode }) => isInQuorum(mode));
  return servingPeers
    .flatMap(({ committed }) => committed ?? [])
    .filter((configuration) => {
      const voters = listConfigVoterIds(configuration);
      const confirmingVoters = servingPeers.filter(
        ({ member, committed }) =>
          committed && voters.includes(member.id) && isSameConfiguration(committed, configuration),
      );
      return confirmingVoters.length >= quorumSize(voters.length);
    })
    .reduce<CommittedConfiguration | undefined>(pickNewerConfig, undefined);
}

/**
 * Decides whether to start with the server list from the settings. This applies if the volume has no
 * committed configuration, and no quorum is serving with one.
 * - A member that has data from a static server list starts with that list again.
 * - A member with an empty volume waits until all peers respond. It could otherwise bootstrap a second
 *   ensemble while the first is unreachable.
 * - If a peer reports a committed configuration with other members than the settings, this member waits for a
 *   quorum. A configuration with the same members is expected while the members switch from a static list one
 *   at a time.
 */
function decideInitialStart({ myid, initialIds, hasNeverServed, peers }: StartModeInput): StartModeDecision {
  const reportsDifferentMembers = ({ committed }: Peer) =>
    committed !== undefined && !hasExactMembers(committed, initialIds);
  if (peers.some(reportsDifferentMembers)) return { kind: 'wait', reason: 'no-quorum' };
  if (!initialIds.includes(myid)) return { kind: 'wait', reason: 'not-bootstrapped' };
  return hasNeverServed && peers.some(({ status }) => status === undefined)
    ? { kind: 'wait', reason: 'peer-unreachable' }
    : { kind: 'bootstrap' };
}

/**
 * Returns the configuration in which a member that has lost its volume is a voter, according to the members that still
 * have data. Without that voter they may never have a quorum again, so it must be able to ask for consent to vote.
 */
export function findSurvivorsConfig(
  myid: number,
  peers: readonly Peer[],
): CommittedConfiguration | undefined {
  if (peers.some(({ mode }) => isInQuorum(mode))) return undefined;
  const newestConfig = peers
    .flatMap(({ status, committed }) => (status?.volume === 'data' && committed) || [])
    .reduce<CommittedConfiguration | undefined>(pickNewerConfig, undefined);
  return newestConfig && listConfigVoterIds(newestConfig).includes(myid) ? newestConfig : undefined;
}

/**
 * Creates the log entry (finding) that explains why this member cannot start yet, and lists the unreachable
 * peers.
 */
export function createMembershipWaitFinding(reason: WaitReason, peers: readonly Peer[]): Finding {
  const unreachableReasons = peers.filter((peer) => peer.status === undefined).map(describeMissingStatus);
  const { problem, remedy: usualRemedy } = WAIT_MESSAGES[reason];
  // A rolling update does not replace that pod while this one is not Ready.
  const oldServer = peers.find(({ status, mode }) => status === undefined && mode === 'standalone');
  const remedy = oldServer
    ? `${oldServer.member.host} still runs as a single server from another image; restart it with the new image and settings, in Kubernetes by deleting its pod`
    : usualRemedy;
  const fullProblem =
    unreachableReasons.length === 0 ? problem : `${problem}: ${unreachableReasons.join(', ')}`;
  return createFinding('ZK-MEMBERSHIP-007', { subject: 'ZK_MEMBERSHIP', problem: fullProblem, remedy });
}

const WAIT_MESSAGES = {
  'no-quorum': {
    problem:
      'this member has no committed configuration that includes it, and waits until a quorum is serving so that it can join',
    remedy:
      'start the members of the ensemble (zk-entrypoint status lists them); if most have lost their volumes, see "Recover from quorum loss" in the manual',
  },
  'peer-unreachable': {
    problem:
      'this member has no data and waits until all members have responded, because one of them may have a committed configuration',
    remedy:
      "start all initial members (ZK_REPLICAS or ZK_ENSEMBLE), which must be able to reach each other's health port; if only other members are missing and they are gone for good, restart this member; if the others still run another image, set ZK_MEMBERSHIP=static (membership: static in the chart) until the rollout has finished",
  },
  'single-server-data': {
    problem:
      'this member has the data of a single server, and waits until all other voters have confirmed that they have none',
    remedy: 'start those members, or keep a single server with ZK_REPLICAS=1 (replicaCount: 1 in the chart)',
  },
  'single-server-peer': {
    problem:
      'this member has no data, and waits until the member that has the data of a single server is serving, so that it can join',
    remedy:
      'start all initial members, or keep a single server with ZK_REPLICAS=1 (replicaCount: 1 in the chart)',
  },
  'not-bootstrapped': {
    problem:
      'this member is not an initial member, and waits until the initial members are serving so that it can join',
    remedy: 'start the initial members (ZK_REPLICAS or ZK_ENSEMBLE)',
  },
  'static-list': {
    problem:
      'this member waits to join until the other members have switched, one at a time, from their static server list to dynamic membership',
    remedy:
      'run all other members with this zk-entrypoint version or later and ZK_MEMBERSHIP=dynamic; if the rollout is stuck on this pod, delete the other pods one at a time',
  },
};
