/**
 * Plans the restore of a whole ensemble. `kubectl zk restore` collects a report from each member, has one member make the plan, and
 * passes the plan to every member. Reports and plans travel as command-line arguments.
 */

import type { SerializedDynamicConfig } from '../config/ensemble/dynamic-config.ts';
import { type EnsembleName, isOtherEnsemble } from '../config/ensemble/ensemble-name.ts';
import { type Member, quorumSize } from '../config/ensemble/member.ts';
import { formatVoterIds, sameVoters } from '../quorum/voter-sets.ts';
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
  /**
   * The highest epoch on the member's volume. If restored data is about to replace the member's data, the
   * epoch of the restored data counts too.
   */
  readonly epoch: number;
  /** True if the `hold` command has stopped the member's ZooKeeper server for maintenance. */
  readonly isOnHold: boolean;
  readonly hasHealthPort: boolean;
  /**
   * The plan of an unfinished restore, if any. That restore has replaced this member's data, but no quorum
   * has been seen serving the restored data yet.
   */
  readonly unfinished?: RestorePlan | undefined;
  /**
   * Describes the old data that the last restore moved to this member's quarantine directory. It is reported
   * only for `restore --undo`.
   */
  readonly quarantine?: QuarantineReport | undefined;
}

/** Describes the old data that one restore moved to a member's quarantine directory. */
export interface QuarantineReport {
  readonly name: string;
  readonly epoch: number;
  /** The last zxid of the old data, in hexadecimal. Absent if the data cannot be restored. */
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
  readonly plannedAtMs: number;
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
  /** The reasons why the restore must not proceed. Empty if it can. */
  readonly problems: readonly string[];
}

/**
 * If an interrupted restore is run again within this time, it is resumed even though the ensemble already
 * serves the restored data. After this time, the same command starts a new restore.
 */
const RESTORE_RESUME_WINDOW_MS = 3_600_000;

/** Returns the name of a member's pod, or its IP address if it has no host name. */
export function getMemberPodName({ host }: Pick<Member, 'host'>): string {
  return /^[\d.]+$|:/.test(host) ? host : (host.split('.', 1)[0] as string);
}

export function planRestore(input: RestorePlanInput): RestorePlanResult {
  const { archive, atMs, source, nowMs } = input;
  const reports = selectParticipants(input.reports, input.without);
  const { members, configuration } = findMembership(reports);
  const unfinishedPlan = findUnfinishedRestore(reports, nowMs);
  const resumedPlan = unfinishedPlan?.id === archive.id ? unfinishedPlan : undefined;
  const highestEpoch = Math.max(archive.manifest.epoch, ...input.reports.map(({ epoch }) => epoch));
  const epoch = resumedPlan?.epoch ?? chooseRestoreEpoch(highestEpoch, nowMs);
  const pendingReports = reports.filter((report) => report.epoch < epoch);
  const pods = reports.map(({ pod, id }) => ({ pod, id }));
  const plannedAtMs = resumedPlan?.plannedAtMs ?? nowMs;
  return {
    plan: { id: archive.id, epoch, atMs, plannedAtMs, members, configuration, pods, source },
    pending: pendingReports.map(({ pod }) => pod),
    isResumed: resumedPlan !== undefined,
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
      `${pod} cannot be reached, or runs an earlier version of zk-entrypoint; repair that pod, or add --without ${pod} to exclude it`,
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
 * Returns the plan of an interrupted restore that should be resumed, if any. A restore is no longer resumed
 * if the ensemble has served the restored data and the plan is more than an hour old.
 */
function findUnfinishedRestore(reports: readonly MemberReport[], nowMs: number): RestorePlan | undefined {
  const [plan] = reports.flatMap(({ unfinished }) => unfinished ?? []).toSorted((a, b) => b.epoch - a.epoch);
  if (plan === undefined) return undefined;
  const hasServedRestoredData = reports.some(({ epoch }) => epoch > plan.epoch);
  return !hasServedRestoredData || nowMs - plan.plannedAtMs < RESTORE_RESUME_WINDOW_MS ? plan : undefined;
}

export function listVoterIds(members: readonly Member[]): number[] {
  return members.filter(({ role }) => role === 'participant').map(({ id }) => id);
}

/**
 * Chooses which member's old data `restore --undo` brings back, and returns its location as POD/NAME. Each
 * member keeps its data from before the last restore in a quarantine directory. As in a leader election, the
 * highest epoch wins, and then the highest zxid. The chosen data therefore has every write that was
 * acknowledged before the restore.
 */
export function chooseUndoSource(
  reports: readonly MemberReport[],
  nowMs: number,
): { source: string } | { problem: string } {
  // If an earlier `restore --undo` was interrupted, reuse the data that it chose. Choosing again could be
  // wrong: on members where the undo has completed, the newest quarantine directory holds the data that the
  // undo replaced.
  const source = findUnfinishedRestore(reports, nowMs)?.source;
  if (source !== undefined) return { source };
  const [newestData] = reports
    .flatMap(({ pod, quarantine }) => (quarantine === undefined ? [] : [{ pod, ...quarantine }]))
    .toSorted((a, b) => b.epoch - a.epoch || Number(BigInt(`0x${b.zxid ?? 0}`) - BigInt(`0x${a.zxid ?? 0}`)));
  if (newestData === undefined)
    return { problem: 'no member still has its data from before a restore, so there is nothing to undo' };
  if (newestData.problem !== undefined)
    return {
      problem: `the newest copy of the data from before the restore, in ${newestData.pod}, cannot be used: ${newestData.problem}`,
    };
  return { source: `${newestData.pod}/${newestData.name}` };
}
