import { setPriority } from 'node:os';
import { InvalidArchiveError, type Manifest, packArchive } from '../../backup/archive.ts';
import {
  BackupRefusedError,
  type BackupSource,
  type BackupSourceOptions,
  openBackupSource,
} from '../../backup/io/backup-source.ts';
import { confirmRequest } from '../../backup/io/confirmation.ts';
import { type VerifiedArchive, verifyArchive } from '../../backup/io/verify.ts';
import { formatPeriods, listRestorablePeriods } from '../../backup/periods.ts';
import { deriveEnsembleName, isOtherEnsemble } from '../../config/ensemble/ensemble-name.ts';
import { formatQuorumAddress } from '../../config/ensemble/member.ts';
import type { ResolvedConfig } from '../../config/resolve.ts';
import { readStoredDynamicConfig } from '../../quorum/io/dynamic-config-files.ts';
import { queryLocalSrvrPatiently } from '../../quorum/io/local-server.ts';
import type { History } from '../../storage/history.ts';
import { recordBackupTime } from '../../storage/io/backup-timestamp.ts';
import { listVolume } from '../../storage/io/list-data-files.ts';
import { readStateFile } from '../../storage/io/marker-files.ts';
import { readReach } from '../../storage/reach.ts';
import { getRecordedLoadFailure } from '../../supervisor/startup/load-failure.ts';
import { describeConfiguredMember, isSoleMember } from '../../supervisor/startup/observation.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { formatSize, MIB } from '../../util/units.ts';
import { formatZooKeeperVersion } from '../../zookeeper/version.ts';
import { formatCaveats, readRestoreInput, showProgress } from '../archive-input.ts';
import { type ArchiveOutput, openArchiveOutput } from '../archive-output.ts';
import type { FlagsOf } from '../definitions.ts';
import { type ConfigFlags, loadLocalConfig, requireValidConfig } from '../load-config.ts';
import { queryLocalSupervisor } from '../local-supervisor.ts';
import { printLines, printToStderr } from '../output.ts';
import { readTimeFlag } from '../time-flag.ts';

const SRVR_PATIENCE_MS = 30_000;
/** The defaults of jute.maxbuffer and jute.maxbuffer.extrasize together (BinaryInputArchive). */
const DEFAULT_MAX_RECORD_BYTES = 2 * 0xfffff;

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
  scheduled: _,
  ...flags
}: FlagsOf<'backup'>): Promise<number> {
  if (confirm !== undefined) return confirmNewHistory(confirm, flags);
  const pathToVerify = verify ?? list;
  if (pathToVerify !== undefined) {
    await readRestoreInput({ path: pathToVerify }, undefined, async ({ chunks, caveats }) => {
      const archive = await verifyArchive(chunks);
      const lines = list === undefined ? [formatArchiveSummary(archive)] : formatArchiveDetails(archive);
      if (caveats.length > 0)
        lines[0] = `the data up to zxid ${archive.manifest.last.zxid} is readable and can be restored${formatMaxBufferNote(archive.contents)}`;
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
  const config = requireValidConfig((await loadLocalConfig(flags)).resolution, 'valid');
  printToStderr(
    formatArchiveSummary(
      await writeArchive(config, to, () => openBackupSource({ ...describeVolume(config), sinceMs, until })),
    ),
  );
  return 0;
}

/** Packs the data files that `openSource` provides into an archive, and writes it to `path`; "-" is standard output. */
export async function writeArchive(
  config: ResolvedConfig,
  path: string,
  openSource: () => Promise<BackupSource>,
): Promise<VerifiedArchive> {
  // Run at the lowest CPU priority, so that the backup does not slow down the server.
  setPriority(19);
  const output = await openArchiveOutput(path);
  try {
    const archive = await writeAndVerify(config, await openSource(), output);
    await output.commit();
    return archive;
  } catch (error) {
    await output.discard();
    if (error instanceof BackupRefusedError)
      throw new CliError(ExitCode.noAnswer, `cannot back up this member: ${error.message}`);
    if (error instanceof InvalidArchiveError)
      throw new CliError(
        ExitCode.noAnswer,
        `the data changed during the backup, and the archive ${error.message}; try again`,
      );
    throw error;
  }
}

export function describeVolume(config: ResolvedConfig): BackupSourceOptions {
  const { settings, distribution } = config;
  const readStateData = () => {
    const { stateFileResult } = readStateFile(settings.dataDir);
    return stateFileResult.kind === 'valid' ? stateFileResult.stateData : undefined;
  };
  // A gap that only ZooKeeper's digests have revealed would not show in the archive.
  const gap = getRecordedLoadFailure(config, readStateData()).find(
    ({ code }) => code === 'ZK-VOLUME-054' || code === 'ZK-VOLUME-072',
  );
  if (gap !== undefined) throw new BackupRefusedError(gap.problem);
  return {
    readReach: () => readReach(readStateData()),
    listFiles: () => listVolume(settings, distribution.version),
    isSoleMember: isSoleMember(
      describeConfiguredMember(config, ''),
      readStateFile(settings.dataDir).stateFileResult,
      readStoredDynamicConfig(settings),
    ),
    async queryCommittedZxid() {
      const srvr = await queryLocalSrvrPatiently(settings, SRVR_PATIENCE_MS);
      if (srvr === undefined)
        throw new BackupRefusedError(
          `ZooKeeper did not respond within ${SRVR_PATIENCE_MS / 1_000} s, so its last committed transaction is unknown; try again, or take the backup on another member`,
        );
      // The zxid of a server in read-only mode is not used. Such a server is cut off from the quorum, and may
      // have applied proposals that were never committed.
      const isInQuorum = srvr.serving && srvr.mode !== 'read-only';
      return isInQuorum && srvr.zxid !== undefined ? BigInt(srvr.zxid) : undefined;
    },
  };
}

function readHistory(dataDir: string): History | undefined {
  const { stateFileResult } = readStateFile(dataDir);
  return stateFileResult.kind === 'valid' ? stateFileResult.stateData.history : undefined;
}

/** Returns the part of a manifest that identifies this member's ensemble. */
export function describeOrigin({
  settings,
  ensemble,
}: ResolvedConfig): Pick<Manifest, 'ensemble' | 'members'> {
  return {
    ensemble: deriveEnsembleName(settings, ensemble),
    members: ensemble.members.map((member) => `${member.id}=${formatQuorumAddress(member)}`),
  };
}

export function buildManifest(config: ResolvedConfig, source: BackupSource): Manifest {
  return {
    format: 1,
    ...describeOrigin(config),
    history: readHistory(config.settings.dataDir),
    member: config.ensemble.name,
    zookeeper: formatZooKeeperVersion(config.distribution.version),
    ...source.contents,
  };
}

function writeAndVerify(
  config: ResolvedConfig,
  source: BackupSource,
  output: ArchiveOutput,
): Promise<VerifiedArchive> {
  const manifest = buildManifest(config, source);
  async function* writeChunks() {
    for (const chunk of packArchive(manifest, ({ name }) => source.read(name))) {
      await output.write(chunk);
      yield chunk;
    }
  }
  // Verify the archive while it is being written, because a data file can change during the backup. For
  // example, a newly elected leader rewrites its latest snapshot in place (ZooKeeperServer.loadData).
  return verifyArchive(showProgress(writeChunks(), 'written')).finally(source.close);
}

/**
 * Records the time of a verified backup, which the member in this container exports as a metric. Does nothing
 * if the archive is from another ensemble, or if no supervisor is running here. A manual backup would hide a failing
 * schedule, so `kubectl zk backup` sets ZK_BACKUP_SCHEDULED=false, which records it where that member does not look.
 */
async function recordVerifiedBackup(manifest: Manifest, flags: ConfigFlags): Promise<void> {
  const { settings, config } = (await loadLocalConfig(flags)).resolution;
  if (
    config === undefined ||
    isOtherEnsemble(deriveEnsembleName(settings, config.ensemble), manifest.ensemble)
  )
    return;
  if ((await queryLocalSupervisor(settings)) === undefined) return;
  recordBackupTime(settings, new Date(manifest.takenAt));
}

async function confirmNewHistory(token: string, flags: ConfigFlags): Promise<number> {
  const { settings } = requireValidConfig((await loadLocalConfig(flags)).resolution, 'valid');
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

export function formatArchiveSummary({ manifest, contents }: VerifiedArchive): string {
  return `${describeVerifiedArchive(manifest)}${formatMaxBufferNote(contents)}`;
}

/**
 * Names the jute.maxbuffer that the data needs, if the default is too small. That can happen although the limit was never
 * raised, because the transaction that closes a session lists all of its ephemeral znodes (CloseSessionTxn).
 */
function formatMaxBufferNote({ largestRecordBytes }: VerifiedArchive['contents']): string {
  if (largestRecordBytes <= DEFAULT_MAX_RECORD_BYTES) return '';
  return `; it has a znode or transaction of ${formatSize(largestRecordBytes)}, so a server can load this data only with -Djute.maxbuffer=${Math.ceil(largestRecordBytes / MIB) * MIB} in JVMFLAGS`;
}

function describeVerifiedArchive({ member, last, files, isCommitted, isPartial, takenAt }: Manifest): string {
  const formattedSize = formatSize(files.reduce((sum, file) => sum + file.bytes, 0));
  if (isPartial)
    return `verified: the backup of ${member} (zxid ${last.zxid}), ${formattedSize}, can be restored, but it ends at ${takenAt} and lacks all later writes${isCommitted ? '' : ' (its last transactions may be uncommitted)'}`;
  const notServingNote = isCommitted
    ? ''
    : ' (the member was not serving, so it may be behind, and its last transactions may be uncommitted)';
  return `verified: the backup of ${member} up to ${last.time} (zxid ${last.zxid}), ${formattedSize}, is complete and can be restored${notServingNote}`;
}

function formatArchiveDetails(archive: VerifiedArchive): string[] {
  const { ensemble, members, zookeeper, takenAt, files } = archive.manifest;
  return [
    formatArchiveSummary(archive),
    `ensemble    ${ensemble.name ?? 'unknown'}, ZooKeeper ${zookeeper}, members ${members.join(' ')}`,
    `taken       ${takenAt}`,
    `restorable  ${formatPeriods(listRestorablePeriods({ fromMs: archive.earliestMs, toMs: archive.latestMs }, archive.chain))}`,
    ...files.map(({ name, bytes }) => `${name}  ${formatSize(bytes)}`),
  ];
}
