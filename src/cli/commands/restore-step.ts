/**
 * Implements the steps of a restore. The `kubectl zk restore` script runs each step in a pod. The script
 * parses standard output, whose lines have the form `KEY VALUE`. Standard error has the messages for the
 * operator.
 */
import { rmSync } from 'node:fs';
import { setPriority } from 'node:os';
import { join } from 'node:path';
import { readMemberReport } from '../../backup/io/member-report.ts';
import { openQuarantine, reportNewestQuarantine } from '../../backup/io/quarantine.ts';
import { commitReplacement } from '../../backup/io/replace-data.ts';
import { discardStagedData } from '../../backup/io/stage.ts';
import {
  assertNoReplacementPending,
  assertNoRestoreProblems,
  lockStaging,
  stageMember,
} from '../../backup/io/stage-member.ts';
import { type VerifiedArchive, verifyArchive } from '../../backup/io/verify.ts';
import { createRestoredStateFile, type LocalMember } from '../../backup/local-member.ts';
import {
  checkParticipants,
  chooseUndoSource,
  findMembership,
  getMemberPodName,
  listVoterIds,
  type MemberReport,
  planRestore,
  type RestorePlan,
  type RestorePlanResult,
  selectParticipants,
} from '../../backup/restore-plan.ts';
import { parseReportedConfig } from '../../config/ensemble/dynamic-config.ts';
import { applyPlan } from '../../config/io/write-files.ts';
import { renderCommittedConfig } from '../../config/render/zoo-cfg.ts';
import { tryReadText } from '../../platform/fs/read.ts';
import { replaceFileSync } from '../../platform/fs/write.ts';
import { queryPeers } from '../../quorum/io/query-peers.ts';
import { deleteHoldFile, STAGED_PLAN_FILE, UNFINISHED_RESTORE_FILE } from '../../storage/io/marker-files.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { parseJson } from '../../util/json.ts';
import { formatSize, pluralize } from '../../util/units.ts';
import { describeRestorePoint, formatCaveats, loadLocalMember, readRestoreInput } from '../archive-input.ts';
import type { FlagsOf } from '../definitions.ts';
import { print, printToStderr } from '../output.ts';
import { readTimeFlag } from '../time-flag.ts';
import { waitUntilRestored } from '../wait-for-restore.ts';
import { writeArchive } from './backup.ts';
import { assertUploadWanted, upload } from './restore-upload.ts';

type StepFlags = FlagsOf<'restore-step'>;
type StepHandler = (localMember: LocalMember, flags: StepFlags) => Promise<void>;

const PEER_TIMEOUT_MS = 3_000;

const STEPS = {
  report: printReport,
  'choose-undo': printUndoSource,
  export: exportQuarantine,
  plan: printPlan,
  stage: stageArchive,
  confirm: async ({ config }, flags) => assertStaged(config.settings.dataDir, readPlan(flags)),
  abort: abortRestore,
  switch: switchToStagedData,
  verify: (localMember, flags) => waitUntilRestored(localMember, readPlan(flags), flags.timeout),
  finish: async ({ config }) =>
    rmSync(join(config.settings.dataDir, UNFINISHED_RESTORE_FILE), { force: true }),
  'wants-upload': assertUploadWanted,
  upload,
} satisfies Record<string, StepHandler>;

export async function restoreStep(step: keyof typeof STEPS, flags: StepFlags): Promise<number> {
  await STEPS[step](await loadLocalMember({}), flags);
  return 0;
}

async function printReport(
  localMember: LocalMember,
  { undo, pod = localMember.config.ensemble.name }: StepFlags,
): Promise<void> {
  const quarantine = undo
    ? await reportNewestQuarantine(localMember.config.settings, localMember.members.length === 1)
    : undefined;
  const report: MemberReport = { ...readMemberReport(localMember), pod, quarantine };
  print(`report ${encodeStepData(report)}`);
  print(`id ${report.id}`);
  for (const member of localMember.members) print(`member ${member.id}:${getMemberPodName(member)}`);
}

async function printUndoSource(_local: LocalMember, flags: StepFlags): Promise<void> {
  const undoChoice = chooseUndoSource(readReports(flags), Date.now());
  if ('problem' in undoChoice) throw new CliError(ExitCode.noAnswer, undoChoice.problem);
  print(`source ${undoChoice.source}`);
}

/**
 * Writes the data that an earlier restore replaced to standard output as an archive, for `restore --undo`.
 */
async function exportQuarantine({ config, members }: LocalMember, { source = '' }: StepFlags): Promise<void> {
  const quarantineName = source.slice(source.lastIndexOf('/') + 1);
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
  const excludedPods = (flags.without ?? []).flatMap((names) => names.split(','));
  const reports = readReports(flags);
  assertNoRestoreProblems(checkParticipants(reports, excludedPods));
  await assertExcludedAreDown(localMember, selectParticipants(reports, excludedPods));
  await lockStaging(localMember.config.settings);
  setPriority(19);
  await readRestoreInput('-', localMember, async ({ chunks, caveats }) => {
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
    for (const line of [...describePlan(planResult, archive, reports), ...formatCaveats(caveats)])
      printToStderr(line);
    print(`plan ${encodeStepData(planResult.plan)}`);
    if (planResult.isResumed) print('resumed true');
    for (const { pod } of planResult.plan.pods) print(`pod ${pod}`);
    for (const pod of planResult.pending) print(`stage ${pod}`);
  });
}

/**
 * Checks that the members that --without excludes from the restore are down. A running member would sync from
 * the new leader, and would lose its old data without a copy being kept.
 */
async function assertExcludedAreDown(
  { config }: LocalMember,
  participants: readonly MemberReport[],
): Promise<void> {
  const excluded = findMembership(participants).members.filter(
    ({ id }) => !participants.some((report) => report.id === id),
  );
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

function describePlan(
  { plan, pending, isResumed }: RestorePlanResult,
  archive: VerifiedArchive,
  reports: readonly MemberReport[],
): string[] {
  const { files, member } = archive.manifest;
  const formattedSize = formatSize(files.reduce((sum, { bytes }) => sum + bytes, 0));
  const pods = plan.pods.map(({ pod }) => pod);
  const excluded = plan.members
    .filter(({ id }) => !plan.pods.some((pod) => pod.id === id))
    .map(getMemberPodName);
  const podsOnHold = reports
    .filter(({ pod, isOnHold }) => isOnHold && pods.includes(pod))
    .map(({ pod }) => pod);
  const formatListIfAny = (label: string, names: readonly string[], note = '') =>
    names.length === 0 ? [] : [`  ${label}${names.join(', ')}${note}`];
  return [
    isResumed ? 'Plan: complete an interrupted restore' : 'Plan: replace all data of the ensemble',
    `  Source:    ${plan.source === undefined ? `backup of ${member}` : `quarantined data ${plan.source}`}, ${formattedSize}`,
    `  State:     ${describeRestorePoint(archive, plan.atMs)}`,
    `  Members:   ${pods.join(', ')}`,
    ...formatListIfAny(
      'Switched:  ',
      pods.filter((pod) => !pending.includes(pod)),
    ),
    ...formatListIfAny('Excluded:  ', excluded, ' (will sync from the others when it returns)'),
    ...formatListIfAny('On hold:   ', podsOnHold, ' (will be released)'),
    `  Sessions:  all expire (${pluralize(archive.contents.sessions.size, 'session')} in the source)`,
    '  Old data:  stays in quarantine on each volume',
  ];
}

/** Unpacks the archive on this member's volume without replacing the current data yet. */
async function stageArchive(localMember: LocalMember, flags: StepFlags): Promise<void> {
  const plan = readPlan(flags);
  const { settings } = localMember.config;
  await lockStaging(settings);
  assertNoReplacementPending(settings);
  setPriority(19);
  await readRestoreInput('-', localMember, ({ chunks }) =>
    stageMember(chunks, localMember, { atMs: plan.atMs, members: plan.members, expected: plan }),
  );
  replaceFileSync(join(settings.dataDir, STAGED_PLAN_FILE), formatPlanId(plan), 0o600);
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
  if (readMemberReport(localMember).epoch < plan.epoch) {
    await lockStaging(settings);
    assertStaged(settings.dataDir, plan);
    keepNewestConfiguration(localMember, plan);
    replaceFileSync(join(settings.dataDir, UNFINISHED_RESTORE_FILE), JSON.stringify(plan), 0o600);
    const { epoch, members, id: restoreId } = plan;
    commitReplacement(
      settings,
      createRestoredStateFile(localMember, {
        epoch,
        members,
        restoreId,
        votersWithData: listVoterIds(members),
      }),
    );
  }
  deleteHoldFile(settings.dataDir);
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
  if (!isStaged(dataDir, plan))
    throw new CliError(
      ExitCode.noAnswer,
      'the staged data is gone, probably because this member restarted after it unpacked the archive; try again',
    );
}

function isStaged(dataDir: string, plan: RestorePlan): boolean {
  return tryReadText(join(dataDir, STAGED_PLAN_FILE)) === formatPlanId(plan);
}

function formatPlanId({ id, epoch }: RestorePlan): string {
  return JSON.stringify({ id, epoch });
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
const PROTOCOL_VERSION = 1;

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
      `${flag} is missing or was written by another version of zk-entrypoint; run the same image in every member`,
    );
  return value;
}
