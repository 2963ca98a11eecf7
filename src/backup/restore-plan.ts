/**
 * Plans the restore of a whole ensemble. `kubectl zk restore` collects a report from each member, has one member make the plan, and
 * passes the plan to every member. Reports and plans travel as command-line arguments.
 */

import type { SerializedDynamicConfig } from '../config/ensemble/dynamic-config.ts';
import { type EnsembleName, isOtherEnsemble } from '../config/ensemble/ensemble-name.ts';
import { type Member, quorumSize } from '../config/ensemble/member.ts';
import { formatVoterIds, sameVoters } from '../quorum/voter-sets.ts';
import type { History } from '../storage/history.ts';
import type { RestoreRecord } from '../storage/restore-record.ts';
import type { VerifiedArchive } from './io/verify.ts';
import {
  checkArchiveEnsemble,
  checkMemberCanLoadArchive,
  chooseRestoreEpoch,
  type MemberCapacity,
} from './restore-requirements.ts';

/**
 * What one member reports about itself so that a restore can be planned. It is sent as JSON, so the key names
 * must not change.
 */
export interface MemberReport extends MemberCapacity {
  readonly id: number;
  readonly ensemble: EnsembleName;
  /** The voters and observers, as this member knows them. */
  readonly members: readonly Member[];
  /** The dynamic configuration that is stored on the member's volume, if any. */
  readonly configuration?: SerializedDynamicConfig | undefined;
  readonly hasData: boolean;
  /** The highest epoch on the member's volume. */
  readonly epoch: number;
  /** True if the `hold` command has stopped the member's ZooKeeper server for maintenance. */
  readonly isOnHold: boolean;
  readonly hasHealthPort: boolean;
  /** The restore from which the member's data descends, if any. */
  readonly restore?: RestoreRecord | undefined;
  /** The data that restores have replaced on this member, oldest first. */
  readonly quarantines: readonly QuarantineReport[];
  /** Reported only for `kubectl zk recover`. */
  readonly surviving?: SurvivingData;
}

/** The newest data on a member's volume that clients have seen. It is sent as JSON, so the key names must not change. */
export interface SurvivingData {
  readonly isServing: boolean;
  /** The last transaction. Absent if the member has no usable data. */
  readonly last?: { readonly zxid: string; readonly time: string };
  /** Why the member's data cannot be used. */
  readonly problem?: string;
  /** True if an interrupted restore or recovery has moved the data to a quarantine directory. */
  readonly isInQuarantine?: boolean | undefined;
  readonly history?: History | undefined;
}

/** Describes the old data that one restore moved to a member's quarantine directory. */
export interface QuarantineReport {
  readonly name: string;
  readonly epoch: number;
  /** False if it is restored data that was replaced before any client could see it. */
  readonly hasServed: boolean;
  /** False if an earlier version made the quarantine. */
  readonly hasStateFile: boolean;
  readonly history?: History;
  /** The last zxid of the old data, in hexadecimal. It is read only for `restore --undo`. */
  readonly zxid?: string;
  /** Why the old data cannot be restored. Absent if it can. */
  readonly problem?: string;
}

/**
 * The parameters of a restore, which are the same for all members. They are sent as JSON, so the key names
 * must not change.
 */
export interface RestorePlan {
  /** Identifies the restored data (see `VerifiedArchive.id`). */
  readonly id: string;
  readonly epoch: number;
  /** The time to restore to (`restore --at`), or undefined to restore all transactions in the archive. */
  readonly atMs?: number | undefined;
  /**
   * Set if the plan cancels the restore with this epoch instead, and has no data. It lists the server ids of the
   * members that return to their previous data.
   */
  readonly canceledIds?: readonly number[];
  /** The members of the ensemble. A restore does not change them or the dynamic configuration. */
  readonly members: readonly Member[];
  readonly configuration?: SerializedDynamicConfig | undefined;
  /** The pod name and the server id of each member that takes part in the restore. */
  readonly pods: readonly { readonly pod: string; readonly id: number }[];
  /**
   * Set only for `restore --undo`. It locates the old data to bring back as POD/NAME, where NAME is a
   * subdirectory of that pod's quarantine directory.
   */
  readonly source?: string | undefined;
}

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

export function planRestore(input: RestorePlanInput): RestorePlanResult {
  const { archive, atMs, source, nowMs } = input;
  const reports = selectParticipants(input.reports, input.without);
  const { members, configuration } = findMembership(reports);
  const latest = findLatestRestore(reports);
  const resumed = latest?.id === archive.id && !latest.isConfirmed ? latest : undefined;
  // Quarantines count too, so that the epoch of a canceled restore is not used again.
  const knownEpochs = input.reports
    .flatMap((report) => [report, ...report.quarantines])
    .map(({ epoch }) => epoch);
  const epoch = resumed?.epoch ?? chooseRestoreEpoch(Math.max(archive.manifest.epoch, ...knownEpochs), nowMs);
  const pendingReports = reports.filter((report) => report.epoch < epoch);
  const pods = reports.map(({ pod, id }) => ({ pod, id }));
  return {
    plan: { id: archive.id, epoch, atMs, members, configuration, pods, source },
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
  const pods = participants.map(({ pod, id }) => ({ pod, id }));
  const canceledIds = pods.filter(({ pod }) => switchedPods.includes(pod)).map(({ id }) => id);
  return { id: '', epoch, canceledIds, ...findMembership(participants), pods };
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
  const knownPods = [...members.map(getMemberPodName), ...allReports.map(({ pod }) => pod)];
  for (const pod of excludedPods.filter((name) => !knownPods.includes(name)))
    problems.push(
      `--without names ${pod}, which is not a member; the members are ${members.map(getMemberPodName).join(', ')}`,
    );
  const isExcluded = (member: Member) =>
    excludedPods.includes(getMemberPodName(member)) ||
    allReports.some(({ id, pod }) => id === member.id && excludedPods.includes(pod));
  const missingMembers = members.filter(({ id }) => !reports.some((report) => report.id === id));
  const voterIds = listVoterIds(members);
  const presentVoterIds = voterIds.filter((id) => !missingMembers.some((member) => member.id === id));
  for (const pod of missingMembers.filter((member) => !isExcluded(member)).map(getMemberPodName))
    problems.push(
      `${pod} cannot be reached, or runs an earlier version of zk-entrypoint; wait for any rollout to finish (kubectl rollout status), repair that pod, or add --without ${pod} to exclude it`,
    );
  if (presentVoterIds.length < quorumSize(voterIds.length))
    problems.push(
      `only ${presentVoterIds.length} of ${voterIds.length} voters can take part in the restore, which is not a quorum; bring more members back, or restore into new volumes with ZK_RESTORE_FROM`,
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
    2n * BigInt(`0x${configuration?.version ?? 0}`) + (hasData ? 1n : 0n);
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
