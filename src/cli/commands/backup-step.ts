/**
 * The steps that the backup and restore jobs (job.sh) run in a member. The job moves the files, and these steps decide.
 * A step prints one instruction per line, and then "end", because `kubectl exec` can truncate the output.
 */

import { text } from 'node:stream/consumers';
import type { Manifest } from '../../backup/archive.ts';
import { BackupRefusedError, openBackupSource } from '../../backup/io/backup-source.ts';
import { judgeArchive } from '../../backup/io/judge-archive.ts';
import { verifyArchive } from '../../backup/io/verify.ts';
import { type Catalog, parseCatalog, selectIdentified } from '../../backup/job/catalog.ts';
import {
  chooseFinalName,
  DAYS_KEPT_AFTER_RESTORE,
  listAbandonedUploads,
  listExpired,
  listKeptAfterRestore,
  listOwnArchives,
  listOwnUploads,
  parseStartTime,
  selectLatest,
} from '../../backup/job/retention.ts';
import { explainStaleSelection } from '../../backup/job/stale-selection.ts';
import type { ResolvedConfig } from '../../config/resolve.ts';
import { recordBackupTime } from '../../storage/io/backup-timestamp.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { pluralize } from '../../util/units.ts';
import { readRestoreInput } from '../archive-input.ts';
import type { FlagsOf } from '../definitions.ts';
import { formatArchiveSummary } from '../describe-archive.ts';
import { loadBackupConfig } from '../load-config.ts';
import { printLines, printToStderr } from '../output.ts';
import { buildManifest, describeOrigin, describeVolume } from '../write-archive.ts';

type Flags = FlagsOf<'backup-step'>;

const STEPS = {
  check: checkBeforeUpload,
  verify: () =>
    readRestoreInput({ path: '-' }, undefined, async ({ chunks }) => {
      const archive = await verifyArchive(chunks);
      refuseMarkedData(archive.manifest);
      printToStderr(formatArchiveSummary(archive));
      return [`taken ${archive.manifest.takenAt}`];
    }),
  publish: planPublication,
  async record({ taken = '' }: Flags) {
    const takenAt = new Date(taken);
    if (Number.isNaN(takenAt.getTime()))
      throw new CliError(ExitCode.wrongFlags, '--taken needs an RFC 3339 time');
    recordBackupTime((await loadBackupConfig()).settings, takenAt);
    return [];
  },
  /** With --upload, it checks that choice instead. */
  async latest({ upload }: Flags) {
    if (upload !== undefined) return checkSelection(upload);
    const { name, skipped } = selectLatest(await readCatalog(), describeOrigin(await loadBackupConfig()));
    if (skipped.length > 0)
      printToStderr(
        `warning: "latest" skips ${skipped.join(', ')}, taken after the ensemble had lost the data in ${name}`,
      );
    return [`restore ${name}`];
  },
} satisfies Record<string, (flags: Flags) => Promise<readonly string[]>>;

export async function backupStep(step: keyof typeof STEPS, flags: Flags): Promise<number> {
  printLines([...(await STEPS[step](flags)), 'end']);
  return 0;
}

async function readCatalog(): Promise<Catalog> {
  const catalog = parseCatalog(await text(process.stdin));
  if (catalog === undefined)
    throw new CliError(ExitCode.noAnswer, 'the list of the stored archives did not arrive completely');
  return catalog;
}

/** Saves the upload of an archive that would be refused, and frees the space that interrupted uploads take. */
async function checkBeforeUpload({ upload = '' }: Flags): Promise<string[]> {
  const catalog = await readCatalog();
  const config = await loadBackupConfig();
  const openSource = async () => openBackupSource(describeVolume(config));
  const source = await openSource().catch((error: unknown) => {
    if (!(error instanceof BackupRefusedError)) throw error;
    throw new CliError(ExitCode.noAnswer, `cannot back up this member: ${error.message}`);
  });
  source.close();
  const manifest = buildManifest(config, source);
  const verdict = await judge(catalog, manifest, config);
  if ('refusal' in verdict) return verdict.refusal;
  // After a loss of data, an interrupted upload may be the newest copy, so it is kept like the archives.
  const abandoned = verdict.isConfirmed
    ? []
    : listAbandonedUploads(catalog, manifest, parseStartTime(upload) ?? Date.now());
  return [
    ...(verdict.isConfirmed ? ['confirmed by an operator'] : []),
    ...(verdict.isUnproven ? ['prefer another member'] : []),
    ...abandoned.map((name) => `delete ${name}`),
  ];
}

/** Judges the uploaded archive itself, because the ensemble may have lost its data since the check. */
async function planPublication({ upload = '', keep = 1 }: Flags): Promise<string[]> {
  const catalog = await readCatalog();
  const archive = selectIdentified(catalog.partials).find(({ name }) => name === upload);
  if (archive === undefined)
    throw new CliError(ExitCode.noAnswer, `the storage does not have the archive ${upload}`);
  const verdict = await judge(catalog, archive.manifest, await loadBackupConfig());
  if ('refusal' in verdict) return verdict.refusal;
  const keptCount = listKeptAfterRestore(verdict.line, archive.manifest).length;
  if (keptCount > 0)
    printToStderr(
      `keeping ${pluralize(keptCount, 'archive')} because of a restore in the last ${DAYS_KEPT_AFTER_RESTORE} days`,
    );
  const partials = verdict.isConfirmed ? listOwnUploads(catalog, archive.manifest) : [];
  return [
    ...[...verdict.kept.map(({ name }) => name), ...partials.filter((name) => name !== upload)].map(
      (name) => `keep ${name}`,
    ),
    `name ${chooseFinalName(catalog, upload)}`,
    ...(verdict.isConfirmed ? [] : listExpired(catalog, verdict.line, keep, archive.manifest)).map(
      (name) => `delete ${name}`,
    ),
  ];
}

/** An error makes the job try the next member. */
function refuseMarkedData({ mark }: Manifest): void {
  if (mark !== undefined)
    throw new CliError(
      ExitCode.noAnswer,
      `cannot back up this member: its data is known to be wrong (${mark.detail}); see kubectl zk status`,
    );
}

function judge(catalog: Catalog, manifest: Manifest, config: ResolvedConfig) {
  refuseMarkedData(manifest);
  return judgeArchive(catalog, manifest, config.settings.dataDir, () => describeVolume(config));
}

/** Checks the archive that the restore job is about to upload, together with this member's ZK_RESTORE_AT. */
async function checkSelection(name: string): Promise<string[]> {
  const catalog = await readCatalog();
  const config = await loadBackupConfig();
  const problem = explainStaleSelection(
    listOwnArchives(catalog, describeOrigin(config)),
    selectIdentified(catalog.archives).find((archive) => archive.name === name),
    config.settings.restoreAtMs,
  );
  return problem === undefined ? [] : [`refuse ${problem}`];
}
