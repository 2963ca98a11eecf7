/**
 * Implements the steps of a restore. The coordinator in operations/restore/ runs each step in a member, and
 * parses standard output, whose lines have the form `KEY VALUE`. Standard error has the messages for the
 * operator.
 */
import { setPriority } from 'node:os';
import { describeCancellation, describeRestore, type PlanDescription } from '../../backup/describe-plan.ts';
import { openBackupSource } from '../../backup/io/backup-source.ts';
import { readMemberReport } from '../../backup/io/member-report.ts';
import { inspectQuarantines, openQuarantine } from '../../backup/io/quarantine.ts';
import { assertNoReplacementPending } from '../../backup/io/replace-data.ts';
import { assertNoRestoreProblems, lockStaging, stageMember } from '../../backup/io/stage-member.ts';
import { inspectSurvivingData, locateServedData, type OpenData } from '../../backup/io/surviving-data.ts';
import {
  abortRestore,
  assertExcludedAreDown,
  assertPlanIsForMember,
  confirmStaged,
  finishRestore,
  markStaged,
  switchToStagedData,
} from '../../backup/io/switch-member.ts';
import { verifyArchive } from '../../backup/io/verify.ts';
import type { LocalMember } from '../../backup/local-member.ts';
import { decideRecovery } from '../../backup/recovery-plan.ts';
import {
  checkParticipants,
  findLatestRestore,
  getMemberPodName,
  identifyParticipants,
  planCancellation,
  planRestore,
  selectParticipants,
} from '../../backup/restore-plan.ts';
import {
  decodePlan,
  decodeReport,
  encodeStepData,
  type MemberReport,
  type RestorePlan,
} from '../../backup/restore-protocol.ts';
import { decideUndo } from '../../backup/undo-plan.ts';
import { queryLocalSrvr } from '../../quorum/io/local-server.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { isWritable } from '../../zookeeper/four-letter/responses.ts';
import { describeRestorePoint, formatRestoreNotes, readRestoreInput } from '../archive-input.ts';
import type { FlagsOf } from '../definitions.ts';
import { loadLocalMember } from '../load-local-member.ts';
import { print, printToStderr } from '../output.ts';
import { assertUploadWanted, upload } from '../restore-upload.ts';
import { readTimeFlag } from '../time-flag.ts';
import { waitUntilRestored } from '../wait-for-restore.ts';
import { describeVolume, writeArchive } from '../write-archive.ts';

type StepFlags = FlagsOf<'restore-step'>;
type StepHandler = (localMember: LocalMember, flags: StepFlags) => Promise<void>;

/**
 * The quarantine name with which `choose-undo` announces a cancellation. A cancellation needs no data, but it goes
 * through the same steps as any undo, so that it also works with saved copies of the plugin.
 */
const NO_QUARANTINE = 'none';

const STEPS = {
  report: printReport,
  'choose-undo': printUndoSource,
  'choose-survivor': printSurvivor,
  'export-survivor': exportSurvivingData,
  export: exportQuarantine,
  plan: printPlan,
  stage: stageArchive,
  confirm: (local, flags) => confirmStaged(local, readPlan(local, flags), createDataOpener(local)),
  abort: (local, flags) => abortRestore(local, decodePlan(flags.plan)),
  switch: (local, flags) => switchToStagedData(local, readPlan(local, flags), createDataOpener(local)),
  verify: (local, flags) => waitUntilRestored(local, readPlan(local, flags), flags.timeout),
  finish: (local, { plan }) => finishRestore(local, decodePlan(plan)),
  'wants-upload': assertUploadWanted,
  upload,
} satisfies Record<string, StepHandler>;

export async function restoreStep(step: keyof typeof STEPS, flags: StepFlags): Promise<number> {
  // These steps depend on which data the member has, and an interrupted restore may be replacing it right now.
  const localMember = await loadLocalMember(
    { ...(flags.envFile && { envFile: flags.envFile }) },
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
  if (recover) report.surviving = await inspectSurvivingData(localMember, createDataOpener(localMember));
  print(`report ${encodeStepData(report)}`);
  print(`id ${report.id}`);
  if (report.restore?.hasServed === false) print(`unserved ${pod}`);
  if (!isWritable(await queryLocalSrvr(localMember.config.settings))) print(`not-serving ${pod}`);
  for (const member of localMember.members) print(`member ${member.id}:${getMemberPodName(member)}`);
}

async function printUndoSource(_local: LocalMember, flags: StepFlags): Promise<void> {
  const reports = selectParticipants(readReports(flags), readExcludedPods(flags));
  const decision = decideUndo(reports, flags.source);
  if (decision.kind === 'refuse') throw new CliError(ExitCode.noAnswer, decision.problem);
  print(`source ${decision.kind === 'cancel' ? `${reports[0]?.pod}/${NO_QUARANTINE}` : decision.source}`);
}

/** Prints the plan of a recovery for the operator, and the pod with the newest data for the plugin. */
async function printSurvivor(_local: LocalMember, flags: StepFlags): Promise<void> {
  const otherFlag = (['at', 'of', 'undo', 'source'] as const).find((name) => flags[name] !== undefined);
  if (otherFlag !== undefined)
    throw new CliError(ExitCode.wrongFlags, `recover takes no --${otherFlag}; use kubectl zk restore`);
  const reports = readReports(flags);
  const excludedPods = readExcludedPods(flags);
  const decision = decideRecovery(selectParticipants(reports, excludedPods));
  if (decision.kind === 'refuse') throw new CliError(ExitCode.noAnswer, decision.problem);
  assertNoRestoreProblems(checkParticipants(reports, excludedPods));
  for (const line of decision.lines) printToStderr(line);
  print(`source ${decision.source}`);
}

/** Writes the data that the report for a recovery has described to standard output, as an archive. */
async function exportSurvivingData(localMember: LocalMember): Promise<void> {
  const data = locateServedData(localMember, createDataOpener(localMember));
  if (data === undefined) throw new CliError(ExitCode.noAnswer, 'this member no longer has data; try again');
  await writeArchive(localMember.config, '-', () => data.open());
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
  assertPlanIsForMember(localMember, identifyParticipants(reports));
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
  await assertExcludedAreDown(localMember, identifyParticipants(participants));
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
      isRecovery: flags.recover,
      nowMs: Date.now(),
    });
    assertNoRestoreProblems(planResult.problems);
    const description = describeRestore(planResult, archive, describeRestorePoint(archive, atMs), reports);
    printPlanResult(planResult.plan, {
      ...description,
      lines: [...description.lines, ...formatRestoreNotes(archive, caveats)],
    });
    if (planResult.isResumed) print('resumed true');
    for (const pod of planResult.pending) print(`stage ${pod}`);
  });
}

function printPlanResult(plan: RestorePlan, description: PlanDescription): void {
  const { lines, loss, switching, outcome, offers } = description;
  for (const line of lines) printToStderr(line);
  print(`plan ${encodeStepData(plan)}`);
  if (loss !== undefined) print(`loss ${loss}`);
  print(`switching ${switching}`);
  print(`outcome ${outcome}`);
  for (const offer of offers) print(`offer ${offer}`);
  for (const { pod } of plan.pods) print(`pod ${pod}`);
}

/** Unpacks the archive on this member's volume without replacing the current data yet. */
async function stageArchive(localMember: LocalMember, flags: StepFlags): Promise<void> {
  const plan = readPlan(localMember, flags);
  const { settings } = localMember.config;
  await lockStaging(settings);
  assertNoReplacementPending(settings);
  setPriority(19);
  await readRestoreInput({ path: '-', atMs: plan.atMs }, localMember, ({ chunks }) =>
    stageMember(chunks, localMember, { atMs: plan.atMs, members: plan.members, expected: plan }),
  );
  markStaged(settings.dataDir, plan);
}

function readExcludedPods({ without = [] }: StepFlags): string[] {
  return without.flatMap((names) => names.split(','));
}

function readReports({ report = [] }: StepFlags): MemberReport[] {
  return report.map(decodeReport);
}

/** Reads the plan, and refuses one that was made for another pod. */
function readPlan(localMember: LocalMember, flags: StepFlags): RestorePlan {
  const plan = decodePlan(flags.plan);
  assertPlanIsForMember(localMember, plan);
  return plan;
}

function createDataOpener({ config }: LocalMember): OpenData {
  return async () => openBackupSource(describeVolume(config));
}
