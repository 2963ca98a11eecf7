/** Finds the data with which a member can contribute to `kubectl zk recover`. */
import { queryLocalSrvr } from '../../quorum/io/local-server.ts';
import { readCopyRecord } from '../../storage/io/read-copy.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { isWritable } from '../../zookeeper/four-letter/responses.ts';
import type { LocalMember } from '../local-member.ts';
import { explainOutdatedRecovery } from '../recovery-plan.ts';
import type { RestorePlan, SurvivingData } from '../restore-protocol.ts';
import { BackupRefusedError, type BackupSource } from './backup-source.ts';
import { readMemberReport } from './member-report.ts';
import { openQuarantine } from './quarantine.ts';

const QUERY_TIMEOUT_MS = 10_000;

/** Opens the data that the local member has now, outside any quarantine. */
export type OpenData = () => Promise<BackupSource>;

export async function inspectSurvivingData(
  localMember: LocalMember,
  openData: OpenData,
): Promise<SurvivingData> {
  const srvr = await queryLocalSrvr(localMember.config.settings, QUERY_TIMEOUT_MS);
  const isServing = isWritable(srvr);
  const data = locateServedData(localMember, openData);
  if (isServing || data === undefined) return { isServing };
  try {
    const source = await data.open();
    source.close();
    const { isInQuarantine, history } = data;
    const record = source.record ?? readCopyRecord(localMember.config.settings.dataDir);
    return { isServing, last: source.contents.last, isInQuarantine, history, ...record };
  } catch (error) {
    if (!(error instanceof BackupRefusedError)) throw error;
    return { isServing, problem: error.problem };
  }
}

/**
 * Repeats the checks of a recovery just before this member's data is replaced. A quorum can have formed in the
 * meantime, for example through a consent.
 * @throws CliError
 */
export async function assertRecoveryIsCurrent(
  localMember: LocalMember,
  { recoveredZxid, epoch }: RestorePlan,
  openData: OpenData,
): Promise<void> {
  if (recoveredZxid === undefined) return;
  const problem = explainOutdatedRecovery(await inspectSurvivingData(localMember, openData), recoveredZxid);
  // A member that has synced the recovered data from the others keeps it.
  if (problem !== undefined && readMemberReport(localMember).epoch < epoch)
    throw new CliError(
      ExitCode.noAnswer,
      `${problem}; see kubectl zk status, and if a member has already switched, run kubectl zk restore --undo`,
    );
}

/** Restored data that has never served does not count. The data that it replaced does. */
export function locateServedData(
  localMember: LocalMember,
  openData: OpenData,
): (Pick<SurvivingData, 'isInQuarantine' | 'history'> & { open: OpenData }) | undefined {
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
    open: openData,
  };
}
