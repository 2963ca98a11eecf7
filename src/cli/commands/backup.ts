import type { Manifest } from '../../backup/archive.ts';
import { confirmRequest } from '../../backup/io/confirmation.ts';
import { verifyArchive } from '../../backup/io/verify.ts';
import { deriveEnsembleName, isOtherEnsemble } from '../../config/ensemble/ensemble-name.ts';
import { settingDefinitions } from '../../config/settings/table.ts';
import { recordBackupTime } from '../../storage/io/backup-timestamp.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { formatCaveats, readRestoreInput } from '../archive-input.ts';
import type { FlagsOf } from '../definitions.ts';
import { formatArchiveDetails, formatArchiveSummary, formatContentNotes } from '../describe-archive.ts';
import { allowsBackup, type ConfigFlags, loadBackupConfig, loadLocalConfig } from '../load-config.ts';
import { queryLocalSupervisor } from '../local-supervisor.ts';
import { printLines, printToStderr } from '../output.ts';
import { readTimeFlag } from '../time-flag.ts';
import { openMemberBackup, writeArchive } from '../write-archive.ts';

/**
 * Runs `zk-entrypoint backup`, which writes or verifies an archive. Exits with code 69 if the archive would
 * not be restorable, and with code 73 if it cannot be written.
 */
export async function backup({
  to,
  since,
  until: untilText,
  verify,
  list,
  confirm,
  ...flags
}: FlagsOf<'backup'>): Promise<number> {
  if (confirm !== undefined) return confirmNewHistory(confirm, flags);
  const pathToVerify = verify ?? list;
  if (pathToVerify !== undefined) {
    await readRestoreInput({ path: pathToVerify }, undefined, async ({ chunks, caveats }) => {
      const archive = await verifyArchive(chunks);
      const lines = list === undefined ? [formatArchiveSummary(archive)] : formatArchiveDetails(archive);
      if (caveats.length > 0)
        lines[0] = `the data up to zxid ${archive.manifest.last.zxid} is readable and can be restored${formatContentNotes(archive.contents)}`;
      printLines([...lines, ...formatCaveats(caveats)]);
      if (caveats.length === 0) await recordVerifiedBackup(archive.manifest, flags);
    });
    return 0;
  }
  if (to === undefined)
    throw new CliError(
      ExitCode.wrongFlags,
      'specify --to FILE to write an archive, or --verify FILE to check one',
    );
  const sinceMs = since === undefined ? undefined : readTimeFlag('--since', since, { allowDate: true });
  const until =
    untilText === undefined || untilText === 'gap' ? untilText : readTimeFlag('--until', untilText);
  if (typeof until === 'number' && until < (sinceMs ?? until))
    throw new CliError(ExitCode.wrongFlags, '--until is earlier than --since');
  const config = await loadBackupConfig(flags);
  printToStderr(
    formatArchiveSummary(await writeArchive(config, to, () => openMemberBackup(config, { sinceMs, until }))),
  );
  return 0;
}

/**
 * Records the time of a verified backup, which the member in this container exports as a metric. Does nothing
 * if the archive is from another ensemble, or if no supervisor is running here. A manual backup would hide a failing
 * schedule, so `kubectl zk backup` sets ZK_BACKUP_SCHEDULED=false, which records it where that member does not look.
 */
async function recordVerifiedBackup(manifest: Manifest, flags: ConfigFlags): Promise<void> {
  const { resolution } = await loadLocalConfig(flags);
  const { settings, unvalidatedConfig: config } = resolution;
  if (
    config === undefined ||
    !allowsBackup(resolution) ||
    isOtherEnsemble(deriveEnsembleName(settings, config.ensemble), manifest.ensemble)
  )
    return;
  if ((await queryLocalSupervisor(settings)) === undefined) return;
  // `settings` are the supervisor's, and so lack what the caller has set for this command.
  const isManual = process.env[settingDefinitions.isBackupScheduled.variable] === 'false';
  recordBackupTime(
    isManual ? { ...settings, isBackupScheduled: false } : settings,
    new Date(manifest.takenAt),
  );
}

async function confirmNewHistory(token: string, flags: ConfigFlags): Promise<number> {
  const { settings } = await loadBackupConfig(flags);
  if (!confirmRequest(settings.dataDir, token.toLowerCase()))
    throw new CliError(
      ExitCode.refused,
      'the backup job has not asked this member for a confirmation with this token; run the job again, and copy the command from its log',
    );
  printLines([
    'confirmed: the next run of the backup job stores the present data, and keeps the existing archives',
  ]);
  return 0;
}
