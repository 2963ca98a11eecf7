/** Finds the files that the `inspect` command reads. */
import { mkdtempSync, renameSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { InvalidArchiveError, MANIFEST_FILE, parseManifest } from '../backup/archive.ts';
import { findDataFiles } from '../backup/io/foreign-data.ts';
import { readFileChunks, unpackDataFiles } from '../backup/io/restore-input.ts';
import type { Settings } from '../config/settings/table.ts';
import { tryOrUndefined } from '../platform/errors.ts';
import { readBytes } from '../platform/fs/read.ts';
import { isVolumeEmpty, parseDataDirListing } from '../storage/data-files.ts';
import { listDataDir } from '../storage/io/list-data-files.ts';
import type { DataSource } from '../storage/io/read-contents.ts';
import { readStateFile } from '../storage/io/read-state-file.ts';
import { NO_REACH, readReach } from '../storage/reach.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';
import { parseZxid } from '../zookeeper/zxid.ts';
import { withStopHandler } from './stop-signals.ts';

export type FoundFiles = Omit<DataSource, 'onChunk'>;

export function findMemberFiles({
  dataDir,
  dataLogDir,
}: Pick<Settings, 'dataDir' | 'dataLogDir'>): FoundFiles {
  // Read the reach first, because a running server may move past the files that are listed.
  const { stateFileResult } = readStateFile(dataDir);
  const reach = readReach(stateFileResult.kind === 'valid' ? stateFileResult.stateData : undefined);
  const listing = { data: listDataDir(dataDir), log: listDataDir(dataLogDir) };
  const problems = [listing.data, listing.log].flatMap(({ path, problem }) =>
    problem ? `${path} ${problem}` : [],
  );
  if (isVolumeEmpty(listing))
    throw new CliError(
      ExitCode.noAnswer,
      `${problems[0] ?? `${dataDir} has no ZooKeeper data`}; use --from to read an archive or another directory`,
    );
  return { listing, reach, problems };
}

/** Opens the value of `--from`. A file is unpacked in the temporary directory, because the logs are read first. */
export async function withFilesFrom<T>(
  path: string,
  use: (find: () => FoundFiles) => Promise<T>,
): Promise<T> {
  const name = path === '-' ? 'standard input' : path;
  try {
    if (path !== '-' && statSync(path, { throwIfNoEntry: false })?.isDirectory())
      return await use(() => findCopiedFiles(path, []));
    const scratchDir = mkdtempSync(join(tmpdir(), 'zk-entrypoint-'));
    return await withStopHandler(
      () => rmSync(scratchDir, { recursive: true, force: true }),
      async () => {
        const problems = await unpack(path, name, scratchDir);
        return use(() => findCopiedFiles(scratchDir, problems));
      },
    );
  } catch (error) {
    if (!(error instanceof InvalidArchiveError)) throw error;
    throw new CliError(ExitCode.noAnswer, `${name} ${error.message}`);
  }
}

/** Returns the problem if only a part could be unpacked. */
async function unpack(path: string, name: string, scratchDir: string): Promise<string[]> {
  const chunks = path === '-' ? process.stdin.iterator({ destroyOnReturn: false }) : readFileChunks(path);
  try {
    const snapshotName = await unpackDataFiles(chunks, scratchDir);
    // Only its original name has the zxid of a single snapshot.
    const [original] = parseDataDirListing('', [basename(path)]).snapshots;
    if (snapshotName !== undefined && original !== undefined)
      renameSync(
        join(scratchDir, snapshotName),
        join(scratchDir, snapshotName.replace('0', original.zxid.toString(16))),
      );
    return [];
  } catch (error) {
    if (!(error instanceof InvalidArchiveError) || isVolumeEmpty(findDataFiles(scratchDir))) throw error;
    if (/exactly one server/.test(error.message)) throw error;
    return [`${name} ${error.message}`];
  }
}

function findCopiedFiles(directory: string, knownProblems: readonly string[]): FoundFiles {
  const listing = findDataFiles(directory);
  if (isVolumeEmpty(listing))
    throw new InvalidArchiveError('contains no ZooKeeper snapshot or transaction log');
  const manifest = tryOrUndefined(() => parseManifest(readBytes(join(directory, MANIFEST_FILE))));
  const lacksLogs = manifest === undefined && listing.log.logs.length === 0;
  const zxids = manifest && [...(manifest.epochEnds ?? []), manifest.last.zxid].map(parseZxid);
  return {
    listing,
    reach: zxids === undefined ? NO_REACH : { zxids },
    problems: [
      ...knownProblems,
      ...(lacksLogs ? ['there are no transaction logs, so the changes after the snapshot are missing'] : []),
    ],
  };
}
