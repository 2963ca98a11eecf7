/**
 * The steps that the backup and restore jobs (job.sh) run in a member. The job moves the files, and these steps decide.
 * A step prints one instruction per line, and then "end", because `kubectl exec` can truncate the output.
 */
import { text } from 'node:stream/consumers';
import type { Manifest } from '../../backup/archive.ts';
import { BackupRefusedError, findZxidAt, openBackupSource } from '../../backup/io/backup-source.ts';
import { hasRecordedLoss, isConfirmed, requestConfirmation } from '../../backup/io/confirmation.ts';
import { verifyArchive } from '../../backup/io/verify.ts';
import {
  type Catalog,
  parseCatalog,
  type StoredArchive,
  selectIdentified,
} from '../../backup/job/catalog.ts';
import { findDiscontinuityOnMember, isRestoredSince, provesLoss } from '../../backup/job/lineage.ts';
import {
  chooseFinalName,
  listAbandonedUploads,
  listExpired,
  listOwnUploads,
  parseStartTime,
  selectLatest,
  traceCurrentArchives,
} from '../../backup/job/retention.ts';
import type { ResolvedConfig } from '../../config/resolve.ts';
import { computeShortDigest } from '../../platform/crypto.ts';
import { recordBackupTime } from '../../storage/io/backup-timestamp.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { readRestoreInput } from '../archive-input.ts';
import type { FlagsOf } from '../definitions.ts';
import { loadLocalConfig, requireValidConfig } from '../load-config.ts';
import { printLines, printToStderr } from '../output.ts';
import { buildManifest, describeOrigin, describeVolume, formatArchiveSummary } from './backup.ts';

type Flags = FlagsOf<'backup-step'>;

const loadConfig = async () => requireValidConfig((await loadLocalConfig({})).resolution, 'valid');

const STEPS = {
  /** Does nothing. An earlier version of zk-entrypoint fails, because it lacks the command. */
  ping: async () => [],
  check: checkBeforeUpload,
  verify: () =>
    readRestoreInput({ path: '-' }, undefined, async ({ chunks }) => {
      const archive = await verifyArchive(chunks);
      printToStderr(formatArchiveSummary(archive));
      return [`taken ${archive.manifest.takenAt}`];
    }),
  publish: planPublication,
  async record({ taken = '' }: Flags) {
    const takenAt = new Date(taken);
    if (Number.isNaN(takenAt.getTime()))
      throw new CliError(ExitCode.wrongFlags, '--taken needs an RFC 3339 time');
    recordBackupTime((await loadConfig()).settings, takenAt);
    return [];
  },
  async latest() {
    const { name, skipped } = selectLatest(await readCatalog(), describeOrigin(await loadConfig()));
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
  const config = await loadConfig();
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
  const verdict = await judge(catalog, archive.manifest, await loadConfig());
  if ('refusal' in verdict) return verdict.refusal;
  const partials = verdict.isConfirmed ? listOwnUploads(catalog, archive.manifest) : [];
  return [
    ...[...verdict.kept.map(({ name }) => name), ...partials.filter((name) => name !== upload)].map(
      (name) => `keep ${name}`,
    ),
    `name ${chooseFinalName(catalog, upload)}`,
    ...(verdict.isConfirmed ? [] : listExpired(catalog, verdict.line, keep)).map((name) => `delete ${name}`),
  ];
}

type Verdict =
  | { readonly refusal: string[] }
  | {
      readonly isConfirmed: boolean;
      /** True if this member's logs are purged or have a gap, so that they would not reveal a rollback. */
      readonly isUnproven?: boolean;
      /** The archives that the new one continues, which may expire. */
      readonly line: readonly StoredArchive[];
      /** The archives that it does not continue, which must stay. */
      readonly kept: readonly StoredArchive[];
    };

async function judge(catalog: Catalog, manifest: Manifest, config: ResolvedConfig): Promise<Verdict> {
  const { line, strays, hasEnded } = traceCurrentArchives(catalog, manifest);
  const previous = line.at(-1);
  const accepted = { isConfirmed: false, line, kept: strays };
  if (previous === undefined) return accepted;
  // The token changes with the next stored archive, so a confirmation does not cover a later loss.
  const token = computeShortDigest(`${previous.name} ${previous.manifest.takenAt}`);
  const { dataDir } = config.settings;
  // A loss stays known after the zxid has caught up and the logs that showed it have been purged.
  const isLossKnown =
    (hasEnded || hasRecordedLoss(dataDir, token)) && !isRestoredSince(previous.manifest, manifest);
  let isUnproven = false;
  const discontinuity =
    (await findDiscontinuityOnMember(previous.manifest, manifest, async (timeMs, beforeZxid) => {
      const zxid = await findZxidAt(describeVolume(config), timeMs, beforeZxid);
      isUnproven = zxid === undefined;
      return zxid;
    })) ??
    (isLossKnown
      ? { mayBeLagging: false, reason: 'an earlier run found that the ensemble had lost data since then' }
      : undefined);
  if (discontinuity === undefined) return { ...accepted, isUnproven };
  if (isConfirmed(dataDir, token)) return { isConfirmed: true, line: [], kept: [...line, ...strays] };
  requestConfirmation(dataDir, token, isLossKnown || provesLoss(previous.manifest, manifest, discontinuity));
  return {
    refusal: [
      `refuse the data does not continue the history in ${previous.name}: ${discontinuity.reason}`,
      `token ${token}`,
      ...(discontinuity.mayBeLagging ? ['retry on another member'] : []),
    ],
  };
}
