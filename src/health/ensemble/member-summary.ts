import type { EnsembleName } from '../../config/ensemble/ensemble-name.ts';
import { explainMissingVote, toQuorumPeer } from '../../quorum/count-quorum.ts';
import type { MemberStatus } from '../../quorum/member-status.ts';
import { explainWrongIdentity } from '../../quorum/peer.ts';
import { describeStalledVolumes, type StallReport } from '../../quorum/stall-report.ts';
import { getReportedId, isAboutToStop, type Status, type Waiting } from '../../quorum/status-schema.ts';
import { classifyDiskPressure } from '../../storage/disk-space.ts';
import type { Platform } from '../../util/mounts.ts';
import { selectPlatformAdvice } from '../../util/platform-advice.ts';
import type { RequestResult } from '../../util/request-result.ts';
import { parseMntr } from '../../zookeeper/four-letter/mntr.ts';
import {
  interpretSrvrResult,
  isInQuorum,
  WITHOUT_QUORUM_MESSAGE,
} from '../../zookeeper/four-letter/responses.ts';
import type { DataVerdict } from '../replicas/compare.ts';
import type { ReplicaReading } from '../replicas/sample.ts';
import { isServerInSync, readQuorumUptimeSeconds } from '../status-json.ts';
import { type MemberDetails, selectDetails } from './member-details.ts';

/**
 * The identity and addresses of a member that the `status` command queries. The field names are part of `status
 * --output json`.
 */
export interface MemberTarget {
  readonly name: string;
  /** The server id (myid). It is undefined for a member that was specified only by its address, with --connect. */
  readonly id: number | undefined;
  readonly host: string;
  readonly port: number;
  /** True if the member is a voter, and false if it has no vote, like an observer. */
  readonly votes: boolean;
  /** The health port of the member's supervisor, or 0 if the supervisor cannot be queried. */
  readonly healthPort: number;
  /** The TLS client port. It is set only if clients must use TLS. */
  readonly securePort?: number;
  /** The address of the supervisor, if it differs from `host`. */
  readonly healthHost?: string | undefined;
}

/** The raw results of querying one member. */
export interface MemberResponses {
  /** The IP address of the member, or undefined if its host name did not resolve. */
  readonly address: string | undefined;
  /**
   * The result of the `srvr` command. It is undefined if ZooKeeper was not queried, because the supervisor had
   * already reported the state of the server.
   */
  readonly srvr?: RequestResult | undefined;
  readonly mntr?: RequestResult | undefined;
  /** The parsed /status response of the member's supervisor. */
  readonly report?: Status | undefined;
  /** The port on which the supervisor was last queried. */
  readonly supervisor?: { readonly port: number } | undefined;
  /** The state of the data, if it was read from ZooKeeper because no supervisor reported it. */
  readonly reading?: ReplicaReading | undefined;
}

/** What a ZooKeeper server reports about itself, directly or through its supervisor. */
type ServerStats = Pick<
  NonNullable<Status['zookeeper'] & Status['survey']>,
  'zxid' | 'connections' | 'latencyMs' | 'synced' | 'version' | 'uptimeSeconds'
>;

interface ObservedState extends Partial<ServerStats> {
  /** True if ZooKeeper or its supervisor returned a usable response. */
  readonly hasAnswered: boolean;
  /**
   * True if the connection attempt timed out or found no route. The member may still be serving clients on other hosts.
   */
  readonly outOfReach: boolean;
  /** True if the ZooKeeper server itself responded, whether or not it serves clients. */
  readonly answers: boolean;
  /** True if the member serves clients, as part of a quorum or as the only member. */
  readonly serves: boolean;
  readonly mode?: string | undefined;
  /** True if ZooKeeper is running and taking part in a leader election. */
  readonly elects: boolean;
  /** True if the JVM has just been started, and does not respond yet. */
  readonly starts?: true;
  /** What the supervisor is waiting for before it starts ZooKeeper, if anything. */
  readonly waiting?: Waiting | undefined;
  /** The reasons why the member is unhealthy. It is empty for a healthy member. */
  readonly problems: readonly string[];
}

/** The state of one member. An unknown value is undefined. The field names are part of `status --output json`. */
export interface MemberSummary extends MemberTarget, ObservedState, Pick<Status, 'dataMark' | 'stall'> {
  readonly address: string | undefined;
  /** How long the member has been without quorum, if its supervisor reports it. */
  readonly withoutQuorumSeconds?: number | undefined;
  /** True if the member was removed from the committed configuration but is still running. */
  readonly removed: boolean;
  /** True if the member is stopping, or has told its peers that it is about to stop. */
  readonly stops: boolean;
  /**
   * The member's id, voter list and membership state as its supervisor reports them. It is undefined without a
   * report.
   */
  readonly reported: Pick<MemberStatus, 'id' | 'voters' | 'isRemoved' | 'joinsAs' | 'changes'> | undefined;
  /** The version of the committed dynamic configuration on the member's volume, if it reports one. */
  readonly configuration: string | undefined;
  /**
   * How many transactions the member is behind the leader. It is undefined if the member and the leader are in
   * different epochs.
   */
  readonly lag?: number | undefined;
  /** How the member's data compares with the others'. Undefined if it is the only member or is not serving. */
  readonly data?: DataVerdict | undefined;
  readonly details: MemberDetails | undefined;
  /** Whether the server runs with the Java extension, if its supervisor reports that. */
  readonly extension?: boolean;
  /** True if a volume of the member is known to be full. */
  readonly isVolumeFull?: true;
  /** True if the supervisor has answered only on the client port, as it does until ZooKeeper starts. */
  readonly isHealthPortClosed?: true;
}

const USUAL_START_SECONDS = 60;

const DEFAULT_OBSERVED_STATE: ObservedState = {
  hasAnswered: true,
  outOfReach: false,
  answers: false,
  serves: false,
  elects: false,
  problems: [],
};

/**
 * Derives the state of one member from its responses. The caller adds the `lag` field afterwards, because the lag
 * also depends on the leader's response.
 */
export function summarizeMember(
  member: MemberTarget,
  responses: MemberResponses,
  ensembleSize: number,
  ensembleName?: EnsembleName,
  platform?: Platform,
): MemberSummary {
  const claimedIdentity = responses.report?.member;
  const identityMismatch =
    claimedIdentity && member.id !== undefined
      ? explainWrongIdentity(claimedIdentity, member.id, ensembleName)
      : undefined;
  const report = identityMismatch === undefined ? getMatchingReport(member, responses) : undefined;
  const memberStatus = report?.member;
  const observedState =
    identityMismatch === undefined
      ? (readSupervisorState(member, responses, ensembleSize) ??
        readZooKeeperState(responses, ensembleSize) ??
        buildNoResponseState(member, responses, platform))
      : { hasAnswered: false, problems: [`the server at this member's address ${identityMismatch}`] };
  const memberState: MemberSummary = {
    ...member,
    address: responses.address,
    removed: memberStatus?.isRemoved === true,
    stops: report !== undefined && isAboutToStop(report),
    reported: memberStatus && {
      id: memberStatus.id,
      voters: memberStatus.voters,
      ...(memberStatus.isRemoved && { isRemoved: true }),
      ...(memberStatus.joinsAs && { joinsAs: memberStatus.joinsAs }),
      ...(memberStatus.changes && { changes: memberStatus.changes }),
    },
    configuration: memberStatus?.committed?.version,
    ...(report?.dataMark && { dataMark: report.dataMark }),
    details: report && selectDetails(report),
    ...(report?.stall && { stall: report.stall }),
    ...(memberStatus?.extension !== undefined && { extension: memberStatus.extension }),
    ...(hasFullVolume(report) && { isVolumeFull: true }),
    ...(report && responses.supervisor?.port === member.port && { isHealthPortClosed: true }),
    withoutQuorumSeconds: report?.zookeeper?.withoutQuorumSeconds,
    ...DEFAULT_OBSERVED_STATE,
    ...observedState,
  };
  // While a server loads or syncs its data, it reports no quorum or its queries time out. Those are only symptoms, so
  // replace them with a description of the loading or syncing.
  const activity = memberState.mode === undefined ? memberState.details?.activity : undefined;
  const problems = activity === undefined ? memberState.problems : [activity.description];
  const state = addMissingVoteProblem({
    ...memberState,
    problems: [...problems, ...listJoinProblems(memberState)],
  });
  // A stalled member also drops out of the quorum, or stops in the middle of a sync. Those are symptoms too.
  return { ...state, problems: listStallProblems(state.stall) ?? state.problems };
}

/** Returns why a new member, although it serves, is not added to the ensemble. */
export function listJoinProblems({ details }: MemberSummary): string[] {
  return (details?.findings ?? [])
    .filter(({ code }) => code === 'ZK-LOGIN-014')
    .map(({ problem }) => problem);
}

function hasFullVolume(report: Status | undefined): boolean {
  if (report?.resources === undefined) return false;
  const { volumes, snapshots } = report.resources;
  const snapshotBytes = snapshots.bytes / Math.max(1, snapshots.count);
  return volumes.some((volume) => classifyDiskPressure({ ...volume, snapshotBytes }) === 'full');
}

export function reportsConflict(report: Pick<Status, 'findings'> | undefined): boolean {
  return (report?.findings ?? []).some(({ code }) => code === 'ZK-PEER-016');
}

/** Checks whether a member waits for the operator, because its data conflicts with that of another. */
export function hasConflictingData({ waiting, details }: MemberSummary): boolean {
  return waiting !== undefined && reportsConflict(details);
}

function listStallProblems(stall: StallReport | undefined): string[] | undefined {
  const volumeProblem = describeStalledVolumes(stall);
  if (volumeProblem !== undefined)
    return [
      `${volumeProblem}, so the member does not count toward the quorum`,
      'check the storage and the kernel log of its node; the member recovers by itself when the volume does',
    ];
  return stall?.commitSeconds === undefined
    ? undefined
    : [`the leader has pending writes, and has committed none for ${stall.commitSeconds} s`];
}

/** Adds a problem if a serving member is listed as a voter but does not actually vote. */
function addMissingVoteProblem(state: MemberSummary): MemberSummary {
  if (!state.serves || state.mode === 'standalone') return state;
  const peer = toQuorumPeer(state, state.id ?? state.reported?.id ?? 0);
  // For a member that was specified with --connect, the settings do not say whether it is a voter. Such a member
  // counts as a voter if it currently votes.
  const votes =
    state.id === undefined
      ? explainMissingVote({ ...peer, isStopping: false, report: undefined }) === undefined
      : state.votes;
  const missingVoteReason = votes ? explainMissingVote(peer) : undefined;
  const problems =
    missingVoteReason === undefined
      ? []
      : [`the member is listed as a voter, but ${missingVoteReason}, so it does not count toward the quorum`];
  return { ...state, votes, problems: [...state.problems, ...problems] };
}

/**
 * Checks whether the supervisor's /status response already says that ZooKeeper is serving, or why it is not. In that
 * case the caller does not have to query ZooKeeper directly.
 */
export function isSupervisorReportSufficient(
  member: MemberTarget,
  responses: Pick<MemberResponses, 'address' | 'report'>,
): boolean {
  return readSupervisorState(member, responses, 1) !== undefined;
}

/**
 * Returns the supervisor's /status response if it describes the requested member, and otherwise undefined. The member
 * is recognized by its server id. A member that was specified with --connect has no id, so it is recognized by its
 * client port.
 */
function getMatchingReport({ id, port }: MemberTarget, { report }: MemberResponses): Status | undefined {
  const isSameMember =
    getReportedId(report) === id || (id === undefined && report?.survey?.clientPort === port);
  return isSameMember ? report : undefined;
}

/**
 * Derives the member's state from its supervisor's report. Returns undefined if the report says neither that ZooKeeper
 * is serving nor why it is not.
 */
function readSupervisorState(
  member: MemberTarget,
  responses: MemberResponses,
  ensembleSize: number,
): Partial<ObservedState> | undefined {
  const srvr = responses.srvr && interpretSrvrResult(responses.srvr);
  // A direct response from ZooKeeper takes precedence over the report.
  if (srvr?.serving === true || srvr?.cause === 'no-quorum') return undefined;
  const { entrypoint, zookeeper, survey } = getMatchingReport(member, responses) ?? {};
  const waiting = entrypoint?.waiting;
  if (waiting !== undefined) {
    const { since, for: reason, remedy } = waiting;
    return { waiting, problems: [`waiting since ${since}: ${reason}; ${remedy}`] };
  }
  if (zookeeper === undefined) return undefined;
  const server = { ...survey, ...zookeeper };
  const { mode, version } = server;
  if (mode !== undefined) return buildRunningServerState(mode, server, ensembleSize);
  const isWithoutQuorum = server.withoutQuorumSeconds !== undefined;
  const problem = server.problem ?? (isWithoutQuorum ? WITHOUT_QUORUM_MESSAGE : undefined);
  if (problem === undefined) return undefined;
  // Use the `cause` field to decide whether the server is in a leader election. `withoutQuorumSeconds` does not prove
  // an election, because the JVM may have frozen after it lost quorum.
  const elects = server.cause === 'no-quorum';
  const starts =
    entrypoint?.state === 'starting' &&
    server.cause === 'no-answer' &&
    (server.jvmUptimeSeconds ?? USUAL_START_SECONDS) < USUAL_START_SECONDS;
  if (starts) return { starts, version, problems: ['ZooKeeper is starting'] };
  return { answers: isWithoutQuorum, elects, version, problems: [problem] };
}

/**
 * Derives the member's state from ZooKeeper's responses to `srvr` and `mntr`. Returns undefined if the responses do
 * not show a running server.
 */
function readZooKeeperState(
  { srvr: srvrResult, mntr }: MemberResponses,
  ensembleSize: number,
): Partial<ObservedState> | undefined {
  const srvr = srvrResult && interpretSrvrResult(srvrResult);
  if (srvr?.serving === true) {
    const metrics = parseMntr(mntr?.kind === 'answer' ? mntr.text : '');
    const synced = isServerInSync(srvr.mode, metrics);
    return buildRunningServerState(
      srvr.mode,
      { ...srvr, synced, uptimeSeconds: readQuorumUptimeSeconds(metrics) },
      ensembleSize,
    );
  }
  const elects = srvr?.cause === 'no-quorum';
  const isRunning = elects || srvr?.cause === 'whitelist';
  return isRunning ? { answers: true, elects, problems: [srvr.message] } : undefined;
}

/**
 * Builds the state of a member for which neither ZooKeeper nor the supervisor returned a usable response. The state
 * names the likely cause.
 */
function buildNoResponseState(
  { healthPort }: MemberTarget,
  responses: MemberResponses,
  platform: Platform | undefined,
): Partial<ObservedState> {
  const { address, srvr, report } = responses;
  const parsedSrvr = srvr && interpretSrvrResult(srvr);
  const isSupervisorDown = report === undefined && healthPort !== 0;
  const isConnectFailure =
    srvr?.kind === 'unreachable' || (srvr?.kind === 'timeout' && srvr.stage === 'connect');
  const outOfReach = isConnectFailure && report === undefined && address !== undefined;
  let problem = parsedSrvr?.serving === false ? parsedSrvr.message : 'the state of ZooKeeper is unknown';
  if (outOfReach) {
    const code = srvr.kind === 'unreachable' ? srvr.code : 'timeout';
    const causes =
      (platform ?? 'kubernetes') === 'kubernetes'
        ? 'the pod was just replaced and DNS still has its old address, the node is down or partitioned from this host, or a NetworkPolicy drops the packets'
        : 'the member is down or partitioned from this host, or a firewall drops the packets';
    problem = `cannot connect (${code}): ${causes}`;
  } else if (isSupervisorDown && srvr?.kind === 'unreachable')
    problem = `the host name does not resolve (${srvr.code}); ${suggestContainerCheck(platform)}`;
  else if (isSupervisorDown && srvr?.kind === 'refused')
    problem = `nothing listens on the client port, and the supervisor does not respond on port ${healthPort}; ${suggestContainerCheck(platform)}`;
  else if (isSupervisorDown && (srvr?.kind === 'empty' || srvr?.kind === 'reset'))
    problem = `the connection was closed without a response, and the supervisor does not respond on port ${healthPort}; the member may be down behind a proxy or a service mesh, so ${suggestContainerCheck(platform)}; otherwise the port requires TLS, or there are too many connections (ZK_MAX_CLIENT_CNXNS)`;
  else if (report !== undefined)
    problem += `; the supervisor on port ${healthPort} does not report on this member`;
  return { hasAnswered: false, outOfReach, problems: [problem] };
}

function suggestContainerCheck(platform: Platform | undefined): string {
  if (platform === 'machine') return 'check that zk-entrypoint runs on that host, and read its log';
  const command = selectPlatformAdvice(platform, {
    kubernetes: 'kubectl describe pod',
    docker: 'docker ps -a and docker logs',
  });
  return `check the container with ${command}`;
}

function buildRunningServerState(
  mode: string,
  server: Partial<ServerStats>,
  ensembleSize: number,
): Partial<ObservedState> {
  const { zxid, connections, latencyMs, synced, version, uptimeSeconds } = server;
  const stats = { mode, zxid, connections, latencyMs, synced, version, uptimeSeconds };
  // Two modes do not count as serving. A read-only server has no quorum. A standalone server is cut off from the
  // others if the ensemble should have more than one member.
  const serves = mode === 'standalone' ? ensembleSize === 1 : isInQuorum(mode);
  return { ...stats, answers: true, serves, problems: listServerProblems(mode, ensembleSize, synced) };
}

function listServerProblems(mode: string, ensembleSize: number, synced: boolean | undefined): string[] {
  if (mode === 'read-only') return ['the server is in read-only mode because it has no quorum'];
  if (mode === 'standalone' && ensembleSize > 1)
    return ['the server runs standalone, outside this ensemble; check ZK_REPLICAS on that member'];
  if (synced !== false) return [];
  return [
    mode === 'leader' ? 'not all followers are in sync yet' : 'the member is not in sync with the leader yet',
  ];
}
