/**
 * Plans the restore of a whole ensemble. `kubectl zk restore` collects a report from each member, has one member make the plan, and
 * passes the plan to every member.
 */

import { isOtherEnsemble } from '../config/ensemble/ensemble-name.ts';
import { type Member, quorumSize } from '../config/ensemble/member.ts';
import { formatVoterIds, sameVoters } from '../quorum/voter-sets.ts';
import type { RestoreRecord } from '../storage/restore-record.ts';
import { parseZxid } from '../zookeeper/zxid.ts';
import { listVerifiedEpochs } from './archive.ts';
import type { VerifiedArchive } from './io/verify.ts';
import type { MemberReport, RestorePlan } from './restore-protocol.ts';
import {
  checkArchiveEnsemble,
  checkMemberCanLoadArchive,
  chooseRestoreEpoch,
} from './restore-requirements.ts';

export interface RestorePlanInput {
  readonly archive: VerifiedArchive;
  readonly reports: readonly MemberReport[];
  /** The pods that the operator has excluded from the restore with --without. */
  readonly without: readonly string[];
  /**
   * The value of --of, with which the operator confirms that the archive comes from another ensemble of that
   * name.
   */
  readonly of: string | undefined;
  readonly atMs: number | undefined;
  readonly source: string | undefined;
  /** True for `kubectl zk recover`. */
  readonly isRecovery?: boolean | undefined;
  readonly nowMs: number;
}

export interface RestorePlanResult {
  readonly plan: RestorePlan;
  /**
   * The pods that still need the restored data. When an interrupted restore is resumed, the other pods
   * already have it.
   */
  readonly pending: readonly string[];
  readonly isResumed: boolean;
  /** True if the data of the resumed restore has already served. */
  readonly hasServed: boolean;
  /** The reasons why the restore must not proceed. Empty if it can. */
  readonly problems: readonly string[];
}

/** Returns the name of a member's pod, or its IP address if it has no host name. */
export function getMemberPodName({ host }: Pick<Member, 'host'>): string {
  return /^[\d.]+$|:/.test(host) ? host : (host.split('.', 1)[0] as string);
}

/** Names a member in --without if its host name would be ambiguous. */
export function formatServerKey({ id }: Pick<Member, 'id'>): string {
  return `server.${id}`;
}

export function planRestore(input: RestorePlanInput): RestorePlanResult {
  const { archive, atMs, source, nowMs } = input;
  const reports = selectParticipants(input.reports, input.without);
  const latest = findLatestRestore(reports);
  const resumed = latest?.id === archive.id && !latest.isConfirmed ? latest : undefined;
  // Quarantines count too, so that the epoch of a canceled restore is not used again.
  const knownEpochs = input.reports
    .flatMap((report) => [report, ...report.quarantines])
    .map(({ epoch }) => epoch);
  const epoch = resumed?.epoch ?? chooseRestoreEpoch(Math.max(archive.manifest.epoch, ...knownEpochs), nowMs);
  const pendingReports = reports.filter((report) => report.epoch < epoch);
  const recoveredZxid = input.isRecovery ? archive.manifest.last.zxid : undefined;
  return {
    plan: {
      id: archive.id,
      epoch,
      atMs,
      ...identifyParticipants(reports),
      source,
      recoveredZxid,
      verifiedEpochs: listVerifiedEpochs(archive.manifest),
    },
    pending: pendingReports.map(({ pod }) => pod),
    isResumed: resumed !== undefined,
    hasServed: resumed?.hasServed === true,
    problems: [
      ...reports
        .slice(0, 1)
        .flatMap(({ ensemble }) => checkArchiveEnsemble(archive.manifest, ensemble, input.of)),
      ...pendingReports.flatMap((report) =>
        checkMemberCanLoadArchive(archive.manifest, archive.contents, report),
      ),
    ],
  };
}

/** Plans the cancellation of the restore with the given epoch, to whose data the given pods have switched. */
export function planCancellation(
  participants: readonly MemberReport[],
  { epoch, pods: switchedPods }: { readonly epoch: number; readonly pods: readonly string[] },
): RestorePlan {
  const canceledIds = participants.filter(({ pod }) => switchedPods.includes(pod)).map(({ id }) => id);
  return { id: '', epoch, canceledIds, ...identifyParticipants(participants) };
}

/** Returns the part of a plan that says for whom it is made. */
export function identifyParticipants(
  participants: readonly MemberReport[],
): Pick<RestorePlan, 'ensemble' | 'members' | 'configuration' | 'pods'> {
  return {
    ensemble: participants[0]?.ensemble,
    ...findMembership(participants),
    pods: participants.map(({ pod, id, fingerprint }) => ({ pod, id, fingerprint })),
  };
}

/**
 * Checks that a plan was made for this member. Each step is a separate `kubectl exec`, which reaches the pod of the
 * same name in another cluster if the current context has changed.
 */
export function isPlanForMember(
  plan: Pick<RestorePlan, 'ensemble' | 'pods'>,
  member: Pick<MemberReport, 'id' | 'ensemble' | 'fingerprint'>,
): boolean {
  const planned = plan.pods.find(({ id }) => id === member.id);
  if (planned === undefined || isOtherEnsemble(plan.ensemble ?? member.ensemble, member.ensemble))
    return false;
  return planned.fingerprint === member.fingerprint;
}

/** Returns every reason why these members cannot be restored together, regardless of the archive. */
export function checkParticipants(
  allReports: readonly MemberReport[],
  excludedPods: readonly string[],
): string[] {
  const reports = selectParticipants(allReports, excludedPods);
  const [firstReport] = reports;
  if (firstReport === undefined) return ['--without excludes every member that can be reached'];
  const { members, configuration } = findMembership(reports);
  const problems: string[] = [];
  const knownPods = [
    ...members.map(getMemberPodName),
    ...members.map(formatServerKey),
    ...allReports.map(({ pod }) => pod),
  ];
  for (const pod of excludedPods.filter((name) => !knownPods.includes(name)))
    problems.push(
      `--without names ${pod}, which is not a member; the members are ${members.map(getMemberPodName).join(', ')}`,
    );
  const isExcluded = (member: Member) =>
    excludedPods.includes(getMemberPodName(member)) ||
    excludedPods.includes(formatServerKey(member)) ||
    allReports.some(({ id, pod }) => id === member.id && excludedPods.includes(pod));
  const missingMembers = members.filter(({ id }) => !reports.some((report) => report.id === id));
  const voterIds = listVoterIds(members);
  const presentVoterIds = voterIds.filter((id) => !missingMembers.some((member) => member.id === id));
  const missingPods = missingMembers.filter((member) => !isExcluded(member)).map(getMemberPodName);
  if (missingPods.length > 0)
    problems.push(
      `${missingPods.join(', ')} did not report; repair ${missingPods.length === 1 ? 'that pod' : 'those pods'}, wait for any rollout to finish, or add ${missingPods.map((pod) => `--without ${pod}`).join(' ')}`,
    );
  if (presentVoterIds.length < quorumSize(voterIds.length))
    problems.push(
      `only ${presentVoterIds.length} of ${voterIds.length} voters can take part in the restore, which is not a quorum; bring more members back, and put those that keep exiting on hold (see docs/recovery.md)`,
    );
  for (const report of reports) {
    const { pod } = report;
    if (
      isOtherEnsemble(firstReport.ensemble, report.ensemble) ||
      reports.some((other) => other.id === report.id && other !== report)
    )
      problems.push(
        `${pod} and ${firstReport.pod} do not belong to one ensemble, or two members have the same server id`,
      );
    if (!report.hasHealthPort && members.length > 1)
      problems.push(
        `${pod} has ZK_HEALTH_PORT=0, so the members cannot coordinate the restore; set a health port`,
      );
    const reportedVoterIds = listVoterIds(report.members);
    if (configuration === undefined && report.hasData && !sameVoters(reportedVoterIds, voterIds))
      problems.push(
        `${pod} has the voters ${formatVoterIds(reportedVoterIds)}, but other members have ${formatVoterIds(voterIds)}; finish or undo the rollout first`,
      );
  }
  return problems;
}

/**
 * Returns the reports of the members that take part in the restore, which are those that --without does not
 * exclude.
 */
export function selectParticipants(
  reports: readonly MemberReport[],
  excludedPods: readonly string[],
): MemberReport[] {
  const listPodNames = ({ pod, id, members }: MemberReport) => [
    pod,
    formatServerKey({ id }),
    ...members.filter((member) => member.id === id).map(getMemberPodName),
  ];
  return reports.filter((report) => !listPodNames(report).some((name) => excludedPods.includes(name)));
}

/**
 * Determines the ensemble's members from the report with the newest dynamic configuration. Without a dynamic
 * configuration, the server list of a member that has data is preferred.
 */
export function findMembership(
  reports: readonly MemberReport[],
): Pick<RestorePlan, 'members' | 'configuration'> {
  const rankReport = ({ configuration, hasData }: MemberReport) =>
    2n * parseZxid(configuration?.version ?? '0') + (hasData ? 1n : 0n);
  const [bestReport] = reports.toSorted((a, b) => Number(rankReport(b) - rankReport(a)));
  return { members: bestReport?.members ?? [], configuration: bestReport?.configuration };
}

/**
 * Combines the members' records of the latest restore. It has served if it has on any member, and it is confirmed once
 * any member has recorded that.
 */
export function findLatestRestore(reports: readonly MemberReport[]): RestoreRecord | undefined {
  const epoch = Math.max(0, ...reports.map(({ restore }) => restore?.epoch ?? 0));
  const allRecords = reports.flatMap(({ restore }) => (restore?.epoch === epoch ? [restore] : []));
  // A member that has synced the data from the leader knows only the epoch.
  const records = allRecords.filter(({ id }) => id !== undefined);
  const [record = allRecords[0]] = records;
  if (record === undefined) return undefined;
  const isConfirmed = records.length === 0 || records.some((other) => other.isConfirmed);
  return { ...record, isConfirmed, hasServed: findServedEpoch(reports) >= epoch };
}

/** Returns the highest epoch of any data that has served, on a volume or in a quarantine. */
export function findServedEpoch(reports: readonly MemberReport[]): number {
  const copies = reports.flatMap(({ epoch, restore, quarantines }) => [
    { epoch, hasServed: restore?.hasServed !== false },
    ...quarantines,
  ]);
  return Math.max(0, ...copies.filter(({ hasServed }) => hasServed).map(({ epoch }) => epoch));
}

export function listVoterIds(members: readonly Member[]): number[] {
  return members.filter(({ role }) => role === 'participant').map(({ id }) => id);
}

/** Every acknowledged write is on a majority of the voters, so members that overlap every majority have all of them. */
export function overlapsEveryQuorum(
  voterIds: readonly number[],
  members: readonly { readonly id: number }[],
): boolean {
  const otherVoters = voterIds.filter((id) => !members.some((member) => member.id === id));
  return otherVoters.length < quorumSize(voterIds.length);
}
