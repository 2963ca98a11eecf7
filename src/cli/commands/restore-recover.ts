/** The steps that `kubectl zk recover` runs before it restores the data of a surviving member. */
import { BackupRefusedError, type BackupSource, openBackupSource } from '../../backup/io/backup-source.ts';
import { readMemberReport } from '../../backup/io/member-report.ts';
import { openQuarantine } from '../../backup/io/quarantine.ts';
import { assertNoRestoreProblems } from '../../backup/io/stage-member.ts';
import type { LocalMember } from '../../backup/local-member.ts';
import { decideRecovery } from '../../backup/recovery-plan.ts';
import {
  checkParticipants,
  type MemberReport,
  type SurvivingData,
  selectParticipants,
} from '../../backup/restore-plan.ts';
import { queryLocalServer } from '../../quorum/io/local-server.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { interpretSrvrResult } from '../../zookeeper/four-letter/responses.ts';
import type { FlagsOf } from '../definitions.ts';
import { print, printToStderr } from '../output.ts';
import { describeVolume, writeArchive } from './backup.ts';

const QUERY_TIMEOUT_MS = 10_000;

export async function inspectSurvivingData(localMember: LocalMember): Promise<SurvivingData> {
  const srvr = interpretSrvrResult(
    await queryLocalServer(localMember.config.settings, 'srvr', QUERY_TIMEOUT_MS),
  );
  const isServing = srvr.serving && srvr.mode !== 'read-only';
  const data = locateServedData(localMember);
  if (isServing || data === undefined) return { isServing };
  try {
    const source = await data.open();
    source.close();
    const { isInQuarantine, history } = data;
    return { isServing, last: source.contents.last, isInQuarantine, history };
  } catch (error) {
    if (!(error instanceof BackupRefusedError)) throw error;
    return { isServing, problem: error.problem };
  }
}

/** Prints the plan for the operator, and the pod with the newest data for the plugin. */
export function printSurvivor(reports: readonly MemberReport[], flags: FlagsOf<'restore-step'>): void {
  const otherFlag = (['at', 'of', 'undo', 'source'] as const).find((name) => flags[name] !== undefined);
  if (otherFlag !== undefined)
    throw new CliError(ExitCode.wrongFlags, `recover takes no --${otherFlag}; use kubectl zk restore`);
  const excludedPods = (flags.without ?? []).flatMap((names) => names.split(','));
  const decision = decideRecovery(selectParticipants(reports, excludedPods));
  if (decision.kind === 'refuse') throw new CliError(ExitCode.noAnswer, decision.problem);
  assertNoRestoreProblems(checkParticipants(reports, excludedPods));
  for (const line of decision.lines) printToStderr(line);
  print(`source ${decision.source}`);
}

/** Writes the data that `inspectSurvivingData` has described to standard output, as an archive. */
export async function exportSurvivingData(localMember: LocalMember): Promise<void> {
  const data = locateServedData(localMember);
  if (data === undefined) throw new CliError(ExitCode.noAnswer, 'this member no longer has data; try again');
  await writeArchive(localMember.config, '-', data.open);
}

/** Restored data that has never served does not count. The data that it replaced does. */
function locateServedData(
  localMember: LocalMember,
): (Pick<SurvivingData, 'isInQuarantine' | 'history'> & { open(): Promise<BackupSource> }) | undefined {
  const { config, members, hasData, stateData } = localMember;
  const isSoleMember = members.length === 1;
  const { restore, quarantines } = readMemberReport(localMember);
  if (restore?.hasServed === false) {
    const quarantine = quarantines.findLast(({ hasServed, epoch }) => hasServed && epoch > 0);
    if (quarantine === undefined) return undefined;
    const { name, history } = quarantine;
    return { isInQuarantine: true, history, open: () => openQuarantine(config.settings, name, isSoleMember) };
  }
  if (!hasData) return undefined;
  return {
    isInQuarantine: false,
    history: stateData?.history,
    open: async () => openBackupSource(describeVolume(config)),
  };
}
