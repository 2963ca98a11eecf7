/**
 * Writes restored data to the staging directory of the local member, next to its current data. The manual
 * `restore` command, `kubectl zk restore` and ZK_RESTORE_FROM all use this module.
 */
import { openSync } from 'node:fs';
import { formatServerLines } from '../../config/ensemble/dynamic-config.ts';
import type { Member } from '../../config/ensemble/member.ts';
import { readCommitLogCount } from '../../config/validation/extra-config.ts';
import { tryLockFiles } from '../../platform/fs/flock.ts';
import { makeDirectory, wrapWriteErrors } from '../../platform/fs/write.ts';
import type { DataDirs } from '../../storage/data-files.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import type { ArchiveBytes, Manifest } from '../archive.ts';
import type { LocalMember } from '../local-member.ts';
import { findServedEpoch } from '../restore-plan.ts';
import { checkMemberCanLoadArchive, chooseRestoreEpoch } from '../restore-requirements.ts';
import { readMemberReport } from './member-report.ts';
import { createRestoreInProgressError } from './replace-data.ts';
import { discardStagedData, stageArchive, stageNewEpoch } from './stage.ts';
import type { VerifiedArchive } from './verify.ts';

export interface StageMemberOptions {
  /** The time to restore to (`restore --at`), or undefined to restore all transactions in the archive. */
  readonly atMs: number | undefined;
  /** The members that the ensemble will have after the restore. */
  readonly members: readonly Member[];
  /**
   * Set if other members have already been restored. This member must then use the same archive id and epoch.
   */
  readonly expected?: { readonly id: string; readonly epoch: number } | undefined;
  /** Replaces the default choice of the epoch, which considers only the archive and this member. */
  chooseEpoch?(archiveId: string, highestKnownEpoch: number): Promise<number>;
  /** Returns additional reasons to reject the archive. */
  checkManifest?(manifest: Manifest): readonly string[];
}

/**
 * Verifies an archive and unpacks it into this member's staging directory. It then appends transactions that
 * start a new ZooKeeper epoch. If any step fails, the staging directory is deleted.
 * @throws InvalidArchiveError, CliError, WriteFailure
 */
export async function stageMember(
  source: ArchiveBytes,
  localMember: LocalMember,
  { atMs, members, expected, chooseEpoch, checkManifest }: StageMemberOptions,
): Promise<{ readonly archive: VerifiedArchive; readonly epoch: number }> {
  const { settings } = localMember.config;
  const memberReport = readMemberReport(localMember);
  try {
    const archive = await stageArchive(source, settings, {
      atMs,
      checkManifest: (manifest) =>
        assertNoRestoreProblems([
          ...(checkManifest?.(manifest) ?? []),
          ...checkMemberCanLoadArchive(manifest, undefined, memberReport),
        ]),
    });
    assertNoRestoreProblems(checkMemberCanLoadArchive(archive.manifest, archive.contents, memberReport));
    if (expected !== undefined && expected.id !== archive.id)
      assertNoRestoreProblems([
        'the other members were restored from a different archive; use the same archive for every member',
      ]);
    const highestKnownEpoch = Math.max(
      archive.manifest.epoch,
      memberReport.epoch,
      findServedEpoch([memberReport]),
    );
    const epoch =
      expected?.epoch ??
      (await chooseEpoch?.(archive.id, highestKnownEpoch)) ??
      chooseRestoreEpoch(highestKnownEpoch, Date.now());
    stageNewEpoch(settings, {
      epoch,
      timeMs: Date.now(),
      sessions: archive.contents.sessions,
      // A standalone server has an empty server list.
      serverList: members.length > 1 ? [...formatServerLines({ members }), 'version=0'].join('\n') : '',
      commitLogCount: readCommitLogCount(localMember.validationInput),
    });
    return { archive, epoch };
  } catch (error) {
    discardStagedData(settings);
    throw error;
  }
}

export function assertNoRestoreProblems(problems: readonly string[]): void {
  if (problems.length > 0) throw new CliError(ExitCode.refused, [...new Set(problems)].join('. Also, '));
}

/**
 * Locks the data directory, so that two restores cannot write to its staging directory at the same time. The
 * lock lasts until this process exits.
 * @throws CliError
 */
export async function lockStaging({ dataDir }: DataDirs): Promise<void> {
  wrapWriteErrors(dataDir, () => makeDirectory(dataDir));
  if ((await tryLockFiles([openSync(dataDir, 'r')])) === 'held') throw createRestoreInProgressError();
}
