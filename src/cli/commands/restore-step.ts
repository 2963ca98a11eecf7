/**
 * Implements the steps of a restore. The `kubectl zk restore` script runs each step in a pod. The script
 * parses standard output, whose lines have the form `KEY VALUE`. Standard error has the messages for the
 * operator.
 */
import { setPriority } from 'node:os';
import { join } from 'node:path';
import { describeCancellation, describeRestore, type PlanDescription } from '../../backup/describe-plan.ts';
import { readMemberReport } from '../../backup/io/member-report.ts';
import { inspectQuarantines, openQuarantine } from '../../backup/io/quarantine.ts';
import { assertNoReplacementPending, createStagedDataGoneError } from '../../backup/io/replace-data.ts';
import { requestReplacement } from '../../backup/io/request-replacement.ts';
import { discardStagedData, stageEmptyData } from '../../backup/io/stage.ts';
import { assertNoRestoreProblems, lockStaging, stageMember } from '../../backup/io/stage-member.ts';
import { verifyArchive } from '../../backup/io/verify.ts';
import { createRestoredStateFile, type LocalMember } from '../../backup/local-member.ts';
import {
  checkParticipants,
  findLatestRestore,
  findMembership,
  getMemberPodName,
  listVoterIds,
  type MemberReport,
  planCancellation,
  planRestore,
  type RestorePlan,
  selectParticipants,
} from '../../backup/restore-plan.ts';
import { decideUndo } from '../../backup/undo-plan.ts';
import { parseReportedConfig } from '../../config/ensemble/dynamic-config.ts';
import { applyPlan } from '../../config/io/write-files.ts';
import { renderCommittedConfig } from '../../config/render/zoo-cfg.ts';
import { tryReadText } from '../../platform/fs/read.ts';
import { replaceFileSync } from '../../platform/fs/write.ts';
import { askSupervisor } from '../../quorum/io/control-socket.ts';
import { queryPeers } from '../../quorum/io/query-peers.ts';
import {
  deleteHoldFile,
  QUARANTINE_DIR,
  readStateData,
  STAGED_PLAN_FILE,
} from '../../storage/io/marker-files.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { parseJson } from '../../util/json.ts';
import { describeRestorePoint, formatCaveats, loadLocalMember, readRestoreInput } from '../archive-input.ts';
import type { FlagsOf } from '../definitions.ts';
import { print, printToStderr } from '../output.ts';
import { readTimeFlag } from '../time-flag.ts';
import { createServedBeforeCancellationError, waitUntilRestored } from '../wait-for-restore.ts';
import { writeArchive } from './backup.ts';
import { exportSurvivingData, inspectSurvivingData, printSurvivor } from './restore-recover.ts';
import { assertUploadWanted, upload } from './restore-upload.ts';

type StepFlags = FlagsOf<'restore-step'>;
type StepHandler = (localMember: LocalMember, flags: StepFlags) => Promise<void>;

const PEER_TIMEOUT_MS = 3_000;
const CONFIRMATION_TIMEOUT_MS = 60_000;
/**
 * The quarantine name with which `choose-undo` announces a cancellation. A cancellation needs no data, but it goes
 * through the same steps as any undo, so that it also works with saved copies of the plugin.
 */
const NO_QUARANTINE = 'none';

const STEPS = {
  report: printReport,
  'choose-undo': printUndoSource,
  'choose-survivor': async (_local, flags) => printSurvivor(readReports(flags), flags),
  'export-survivor': exportSurvivingData,
  export: exportQuarantine,
  plan: printPlan,
  stage: stageArchive,
  confirm: confirmStaged,
  abort: abortRestore,
  switch: switchToStagedData,
  verify: (localMember, flags) => waitUntilRestored(localMember, readPlan(flags), flags.timeout),
  finish: finishRestore,
  'wants-upload': assertUploadWanted,
  upload,
} satisfies Record<string, StepHandler>;

export async function restoreStep(step: keyof typeof STEPS, flags: StepFlags): Promise<number> {
  // These steps depend on which data the member has, and an interrupted restore may be replacing it right now.
  const localMember = await loadLocalMember(
    {},
    { waitsForReplacement: step === 'report' || step === 'switch' },
  );
  await STEPS[step](localMember, flags);
  return 0;
}

async function printReport(
  localMember: LocalMember,
  { undo, recover, pod = localMember.config.ensemble.name }: StepFlags,
): Promise<void> {
  const report = { ...readMemberReport(localMember), pod };
  if (undo)
    report.quarantines = await inspectQuarantines(
      localMember.config.settings,
      report.quarantines,
      localMember.members.length === 1,
    );
  if (recover) report.surviving = await inspectSurvivingData(localMember);
  print(`report ${encodeStepData(report)}`);
  print(`id ${report.id}`);
  if (report.restore?.hasServed === false) print(`unserved ${pod}`);
  for (const member of localMember.members) print(`member ${member.id}:${getMemberPodName(member)}`);
}

async function printUndoSource(_local: LocalMember, flags: StepFlags): Promise<void> {
  const reports = selectParticipants(readReports(flags), readExcludedPods(flags));
  const decision = decideUndo(reports, flags.source);
  if (decision.kind === 'refuse') throw new CliError(ExitCode.noAnswer, decision.problem);
  print(`source ${decision.kind === 'cancel' ? `${reports[0]?.pod}/${NO_QUARANTINE}` : decision.source}`);
}

/**
 * Writes the data that an earlier restore replaced to standard output as an archive, for `restore --undo`.
 */
async function exportQuarantine({ config, members }: LocalMember, { source = '' }: StepFlags): Promise<void> {
  const quarantineName = source.slice(source.lastIndexOf('/') + 1);
  if (quarantineName === NO_QUARANTINE) return;
  await writeArchive(config, '-', () =>
    openQuarantine(config.settings, quarantineName, members.length === 1),
  );
}

/**
 * Checks that the restore is possible, and prints what it would do. The fast checks run before the archive is
 * read. No data is changed.
 */
async function printPlan(localMember: LocalMember, flags: StepFlags): Promise<void> {
  const atMs = flags.at === undefined ? undefined : readTimeFlag('--at', flags.at);
  const excludedPods = readExcludedPods(flags);
  const reports = readReports(flags);
  const participants = selectParticipants(reports, excludedPods);
  if (findLatestRestore(reports)?.isConfirmed === false) print('unfinished true');
  assertNoRestoreProblems(checkParticipants(reports, excludedPods));
  if (flags.source !== undefined && !flags.undo)
    throw new CliError(ExitCode.wrongFlags, '--source can be used only with --undo');
  const undo = flags.source?.endsWith(`/${NO_QUARANTINE}`) ? decideUndo(participants) : undefined;
  if (undo?.kind === 'cancel') {
    if (atMs !== undefined)
      throw new CliError(
        ExitCode.wrongFlags,
        'the last restore has never served, so --undo cancels it and takes no --at',
      );
    const plan = planCancellation(participants, undo);
    return printPlanResult(plan, describeCancellation(plan, undo.pods, reports));
  }
  await assertExcludedAreDown(localMember, { ...findMembership(participants), pods: participants });
  await lockStaging(localMember.config.settings);
  setPriority(19);
  await readRestoreInput({ path: '-', atMs }, localMember, async ({ chunks, caveats }) => {
    const archive = await verifyArchive(chunks, { atMs });
    const planResult = planRestore({
      archive,
      reports,
      without: excludedPods,
      of: flags.of,
      atMs,
      source: flags.source,
      nowMs: Date.now(),
    });
    assertNoRestoreProblems(planResult.problems);
    const description = describeRestore(planResult, archive, describeRestorePoint(archive, atMs), reports);
    printPlanResult(planResult.plan, {
      ...description,
      lines: [...description.lines, ...formatCaveats(caveats)],
    });
    if (planResult.isResumed) print('resumed true');
    for (const pod of planResult.pending) print(`stage ${pod}`);
  });
}

function printPlanResult(plan: RestorePlan, { lines, switching, outcome }: PlanDescription): void {
  for (const line of lines) printToStderr(line);
  print(`plan ${encodeStepData(plan)}`);
  print(`switching ${switching}`);
  print(`outcome ${outcome}`);
  for (const { pod } of plan.pods) print(`pod ${pod}`);
}

/**
 * Checks that the members that --without excludes from the restore are down. A running member would sync from
 * the new leader, and would lose its old data without a copy being kept.
 */
async function assertExcludedAreDown(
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

/** Unpacks the archive on this member's volume without replacing the current data yet. */
async function stageArchive(localMember: LocalMember, flags: StepFlags): Promise<void> {
  const plan = readPlan(flags);
  const { settings } = localMember.config;
  await lockStaging(settings);
  assertNoReplacementPending(settings);
  setPriority(19);
  await readRestoreInput({ path: '-', atMs: plan.atMs }, localMember, ({ chunks }) =>
    stageMember(chunks, localMember, { atMs: plan.atMs, members: plan.members, expected: plan }),
  );
  replaceFileSync(join(settings.dataDir, STAGED_PLAN_FILE), formatPlanId(plan), 0o600);
}

/** Repeats the checks whose result can change during the minutes that staging may take. */
async function confirmStaged(localMember: LocalMember, flags: StepFlags): Promise<void> {
  const plan = readPlan(flags);
  assertStaged(localMember.config.settings.dataDir, plan);
  await assertExcludedAreDown(localMember, plan);
}

/** Deletes the data that the `stage` step has unpacked for this restore. */
async function abortRestore({ config: { settings } }: LocalMember, flags: StepFlags): Promise<void> {
  if (isStaged(settings.dataDir, readPlan(flags))) discardStagedData(settings);
}

/**
 * Tells the supervisor to replace this member's data with the data that the `stage` step has unpacked. After
 * this step, the restore cannot be aborted. The supervisor stops the server and swaps the directories. If it
 * is interrupted, it completes the swap at its next startup.
 */
async function switchToStagedData(localMember: LocalMember, flags: StepFlags): Promise<void> {
  const plan = readPlan(flags);
  const { settings } = localMember.config;
  const report = readMemberReport(localMember);
  if (plan.canceledIds !== undefined) await returnToPreviousData(localMember, report, plan);
  else if (report.epoch < plan.epoch) {
    await lockStaging(settings);
    assertStaged(settings.dataDir, plan);
    keepNewestConfiguration(localMember, plan);
    const { epoch, members, id: restoreId } = plan;
    const votersWithData = listVoterIds(members);
    const record = createRestoredStateFile(localMember, { epoch, members, restoreId, votersWithData, plan });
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
async function finishRestore({ config, stateData }: LocalMember, flags: StepFlags): Promise<void> {
  // Saved copies of the plugin pass no plan.
  const plan = flags.plan === undefined ? undefined : readPlan(flags);
  if (plan?.canceledIds !== undefined) return;
  const hasRecord =
    plan === undefined || (stateData?.restoreId === plan.id && stateData.restored === plan.epoch);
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

function readExcludedPods({ without = [] }: StepFlags): string[] {
  return without.flatMap((names) => names.split(','));
}

function readReports({ report = [] }: StepFlags): MemberReport[] {
  return report.map((token) => decodeStepData<MemberReport>('--report', token));
}

function readPlan({ plan }: StepFlags): RestorePlan {
  return decodeStepData<RestorePlan>('--plan', plan);
}

/**
 * The version of the format in which the restore steps exchange reports and plans. Increase it with every incompatible
 * change, so that members with different versions of zk-entrypoint do not misread each other.
 */
const PROTOCOL_VERSION = 2;

function encodeStepData(value: MemberReport | RestorePlan): string {
  return Buffer.from(JSON.stringify({ protocol: PROTOCOL_VERSION, value })).toString('base64url');
}

function decodeStepData<T>(flag: string, token = ''): T {
  const { protocol, value } = (parseJson(Buffer.from(token, 'base64url').toString()) ?? {}) as {
    protocol?: number;
    value?: T;
  };
  if (protocol !== PROTOCOL_VERSION || value === undefined)
    throw new CliError(
      ExitCode.wrongFlags,
      `${flag} is missing or was written by another version of zk-entrypoint; wait for any rollout to finish, so that every member runs the same image`,
    );
  return value;
}
