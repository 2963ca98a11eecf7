import { join } from 'node:path';
import { parseReportedConfig } from '../../config/ensemble/dynamic-config.ts';
import { applyPlan } from '../../config/io/write-files.ts';
import { renderCommittedConfig } from '../../config/render/zoo-cfg.ts';
import { tryReadText } from '../../platform/fs/read.ts';
import { replaceFileSync } from '../../platform/fs/write.ts';
import { askSupervisor } from '../../platform/process/control-socket.ts';
import { queryPeers } from '../../quorum/io/query-peers.ts';
import { deleteHoldFile, STAGED_PLAN_FILE } from '../../storage/io/marker-files.ts';
import { QUARANTINE_DIR } from '../../storage/io/quarantine.ts';
import { readStateData } from '../../storage/io/read-state-file.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { createRestoredStateFile, type LocalMember } from '../local-member.ts';
import { getMemberPodName, isPlanForMember, listVoterIds } from '../restore-plan.ts';
import type { MemberReport, RestorePlan } from '../restore-protocol.ts';
import { identifyMember, readMemberReport } from './member-report.ts';
import { createStagedDataGoneError } from './replace-data.ts';
import { requestReplacement } from './request-replacement.ts';
import { discardStagedData, stageEmptyData } from './stage.ts';
import { assertNoRestoreProblems, lockStaging } from './stage-member.ts';
import { assertRecoveryIsCurrent, type OpenData } from './surviving-data.ts';

const PEER_TIMEOUT_MS = 3_000;
const CONFIRMATION_TIMEOUT_MS = 60_000;

/** @throws CliError */
export function assertPlanIsForMember(
  localMember: LocalMember,
  plan: Pick<RestorePlan, 'ensemble' | 'pods'>,
): void {
  if (!isPlanForMember(plan, identifyMember(localMember)))
    throw new CliError(
      ExitCode.refused,
      `the restore was planned for another pod or volume than this ${localMember.config.ensemble.name}; check that the context and namespace of kubectl have not changed, and that no pod was replaced, and try again`,
    );
}

/**
 * Checks that the members that --without excludes from the restore are down. A running member would sync from
 * the new leader, and would lose its old data without a copy being kept.
 */
export async function assertExcludedAreDown(
  { config }: LocalMember,
  { members, pods }: Pick<RestorePlan, 'members' | 'pods'>,
): Promise<void> {
  const excluded = members.filter(({ id }) => !pods.some((pod) => pod.id === id));
  const peers = await queryPeers(excluded, config.settings, PEER_TIMEOUT_MS);
  assertNoRestoreProblems(
    peers
      .filter(({ mode, isElecting }) => mode !== undefined || isElecting)
      .map(
        ({ member }) =>
          `${getMemberPodName(member)} is excluded, but its ZooKeeper is running; remove it from --without, or stop it with kubectl zk hold`,
      ),
  );
}

/** Records that the staging directory has the complete data of this plan. */
export function markStaged(dataDir: string, plan: RestorePlan): void {
  replaceFileSync(join(dataDir, STAGED_PLAN_FILE), formatPlanId(plan), 0o600);
}

/** Repeats the checks whose result can change during the minutes that staging may take. */
export async function confirmStaged(
  localMember: LocalMember,
  plan: RestorePlan,
  openData: OpenData,
): Promise<void> {
  assertStaged(localMember.config.settings.dataDir, plan);
  await assertExcludedAreDown(localMember, plan);
  await assertRecoveryIsCurrent(localMember, plan, openData);
}

/** Deletes the data that the `stage` step has unpacked for this restore. */
export async function abortRestore({ config: { settings } }: LocalMember, plan: RestorePlan): Promise<void> {
  if (isStaged(settings.dataDir, plan)) discardStagedData(settings);
}

export function createServedBeforeCancellationError(): CliError {
  return new CliError(
    ExitCode.noAnswer,
    'the restored data began to serve before the restore could be canceled; to replace it, run kubectl zk restore --undo again',
  );
}

/**
 * Tells the supervisor to replace this member's data with the data that the `stage` step has unpacked. After
 * this step, the restore cannot be aborted. The supervisor stops the server and swaps the directories. If it
 * is interrupted, it completes the swap at its next startup.
 */
export async function switchToStagedData(
  localMember: LocalMember,
  plan: RestorePlan,
  openData: OpenData,
): Promise<void> {
  const { settings } = localMember.config;
  const report = readMemberReport(localMember);
  if (plan.canceledIds !== undefined) await returnToPreviousData(localMember, report, plan);
  else if (report.epoch < plan.epoch) {
    await lockStaging(settings);
    assertStaged(settings.dataDir, plan);
    await assertRecoveryIsCurrent(localMember, plan, openData);
    keepNewestConfiguration(localMember, plan);
    const { epoch, members, id: restoreId, verifiedEpochs } = plan;
    const votersWithData = listVoterIds(members);
    const record = createRestoredStateFile(localMember, {
      epoch,
      members,
      restoreId,
      votersWithData,
      plan,
      verifiedEpochs,
    });
    await requestReplacement(settings, { record, keepsMembership: true });
  }
  deleteHoldFile(settings.dataDir);
}

/** Cancels a restore on this member, if it has switched. It gets back its own data and state file, as if it had only been down. */
async function returnToPreviousData(
  localMember: LocalMember,
  { id, restore }: MemberReport,
  { members, canceledIds }: RestorePlan,
): Promise<void> {
  const { settings } = localMember.config;
  if (restore?.previous === undefined || !canceledIds?.includes(id)) return;
  const { epoch, previous, hasServed } = restore;
  if (hasServed) throw createServedBeforeCancellationError();
  await lockStaging(settings);
  stageEmptyData(settings);
  const record =
    readStateData(join(settings.dataDir, QUARANTINE_DIR, previous)) ??
    createRestoredStateFile(localMember, { epoch: 0, members, votersWithData: [] });
  await requestReplacement(settings, { record, keepsMembership: true, cancels: { epoch, previous } });
}

/** Has the supervisor record that the restore is complete, so that the same command begins a new one. */
export async function finishRestore({ config, stateData }: LocalMember, plan: RestorePlan): Promise<void> {
  if (plan.canceledIds !== undefined) return;
  const hasRecord = stateData?.restoreId === plan.id && stateData.restored === plan.epoch;
  if (
    !hasRecord ||
    !(await askSupervisor(config.settings.confDir, { confirmRestore: true }, CONFIRMATION_TIMEOUT_MS))
  )
    throw new CliError(
      ExitCode.noAnswer,
      'this member is not running with its own copy of the restored data',
    );
}

/**
 * Writes the newest dynamic configuration of the ensemble to this member's volume. Otherwise a member that lost its
 * volume or missed a reconfig would start with a different server list than the others.
 */
function keepNewestConfiguration({ config: { settings }, committed }: LocalMember, plan: RestorePlan): void {
  const newestConfig = plan.configuration && parseReportedConfig(plan.configuration);
  if (
    settings.membership !== 'dynamic' ||
    newestConfig === undefined ||
    newestConfig.version <= (committed?.version ?? 0n)
  )
    return;
  const file = renderCommittedConfig(settings, newestConfig);
  applyPlan({ directories: [join(file.path, '..')], files: [file] });
}

function assertStaged(dataDir: string, plan: RestorePlan): void {
  if (!isStaged(dataDir, plan)) throw createStagedDataGoneError();
}

function isStaged(dataDir: string, plan: RestorePlan): boolean {
  return tryReadText(join(dataDir, STAGED_PLAN_FILE)) === formatPlanId(plan);
}

function formatPlanId({ id, epoch }: RestorePlan): string {
  return JSON.stringify({ id, epoch });
}
