/** Decides what the backup job stores and deletes, and which archive `latest` means. */
import { formatEnsembleName } from '../../config/ensemble/ensemble-name.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import type { Manifest } from '../archive.ts';
import { type Catalog, type StoredArchive, selectIdentified } from './catalog.ts';
import { isRestoredSince, isSameOwner, type Lineage, type Owner, traceLineage } from './lineage.ts';

const toNames = (files: readonly { readonly name: string }[]) => files.map(({ name }) => name);

export function listOwnArchives({ archives }: Catalog, owner: Owner): StoredArchive[] {
  return selectIdentified(archives).filter(({ manifest }) => isSameOwner(manifest, owner));
}

/**
 * Traces the archives of an ensemble that are subject to retention.
 * @throws CliError if a file that might be its newest archive cannot be read.
 */
export function traceCurrentArchives(catalog: Catalog, owner: Owner): Lineage {
  const own = listOwnArchives(catalog, owner);
  const lineage = traceLineage(own.filter(({ name }) => !catalog.keptNames.has(name)));
  assertReadableAfter(catalog, lineage.line.at(-1) ?? own.at(-1));
  return lineage;
}

/** Older files may be unreadable, for example because a lifecycle rule has moved them to cold storage. */
function assertReadableAfter({ archives }: Catalog, archive: StoredArchive | undefined): void {
  const file = archives.findLast(
    ({ name, content }) => content === 'unreadable' && name > (archive?.name ?? ''),
  );
  if (file !== undefined)
    throw new CliError(
      ExitCode.noAnswer,
      `${file.name} cannot be read, and may be the newest archive; let the job read it, or move it out of the directory`,
    );
}

/** The `activeDeadlineSeconds` of the backup job. */
const JOB_DEADLINE_MS = 6 * 3_600_000;

/** Lists the unfinished uploads of this ensemble, and those that are too short to show their ensemble. */
export function listOwnUploads({ partials, keptNames }: Catalog, owner: Owner): string[] {
  const own = partials.filter(({ content }) =>
    typeof content === 'string' ? content === 'stub' : isSameOwner(content, owner),
  );
  return toNames(own).filter((name) => !keptNames.has(name));
}

/** Lists the uploads whose job has ended. A younger one may belong to a Job that is still running. */
export function listAbandonedUploads(catalog: Catalog, owner: Owner, nowMs: number): string[] {
  return listOwnUploads(catalog, owner).filter(
    (name) => nowMs - (parseStartTime(name) ?? nowMs) > JOB_DEADLINE_MS,
  );
}

/** Returns the time at which the job that named a file started. */
export function parseStartTime(name: string): number | undefined {
  const [, date, ...time] = /^zk-([\d-]{10})T(\d\d)(\d\d)(\d\d)Z/.exec(name) ?? [];
  const timeMs = Date.parse(`${date}T${time.join(':')}Z`);
  return date === undefined || Number.isNaN(timeMs) ? undefined : timeMs;
}

/**
 * Chooses the final name of the upload zk-TIME-TAG.tar.partial. The tag is dropped, so that earlier versions of the job
 * find the archive, unless another job has started in the same second. Each job looks after its own upload, so at
 * least one of the two sees the other.
 */
export function chooseFinalName({ archives, partials }: Catalog, upload: string): string {
  const stem = upload.replace(/-\w+\.tar\.partial$/, '');
  const isTaken = toNames([...archives, ...partials]).some(
    (name) => name !== upload && name.startsWith(stem),
  );
  return isTaken ? upload.replace(/\.partial$/, '') : `${stem}.tar`;
}

export const DAYS_KEPT_AFTER_RESTORE = 30;

/**
 * Lists the archives that a recent restore has superseded. They are needed if that restore was the wrong one. Only the
 * first restore after an archive counts, so that repeated restores cannot fill the storage. The first archive after a
 * restore is included, because it shows when that was.
 */
export function listKeptAfterRestore(line: readonly StoredArchive[], next: Manifest): string[] {
  const cutoffMs = Date.parse(next.takenAt) - DAYS_KEPT_AFTER_RESTORE * 86_400_000;
  const names = new Set<string>();
  let successor: { readonly name?: string; readonly manifest: Manifest } = { manifest: next };
  let isRecent = false;
  for (const archive of line.toReversed()) {
    if (isRestoredSince(archive.manifest, successor.manifest)) {
      // A member may not know its history, as just after a sync or a rollback.
      const { history, takenAt } = successor.manifest;
      isRecent = Date.parse(history?.origin === 'restore' ? history.since : takenAt) > cutoffMs;
      if (isRecent && successor.name !== undefined) names.add(successor.name);
    }
    if (isRecent) names.add(archive.name);
    successor = archive;
  }
  return [...names];
}

/** Lists the files to delete once the archive `next` continues `line`. It counts as one of `keep`. */
export function listExpired(
  { archives }: Catalog,
  line: readonly StoredArchive[],
  keep: number,
  next: Manifest,
): string[] {
  const dropNewest = (names: readonly string[]) => names.slice(0, Math.max(0, names.length - (keep - 1)));
  const stubs = toNames(archives.filter(({ content }) => content === 'stub'));
  // A stub expires like an archive, but never takes the place of one.
  const expiredStubs = dropNewest([...stubs, ...toNames(line)].toSorted()).filter((name) =>
    stubs.includes(name),
  );
  const keptNames = new Set(listKeptAfterRestore(line, next));
  return [...expiredStubs, ...dropNewest(toNames(line)).filter((name) => !keptNames.has(name))];
}

export interface LatestArchive {
  readonly name: string;
  /** The newer archives of the same ensemble that do not continue its history. */
  readonly skipped: readonly string[];
}

/**
 * Selects the archive that `latest` means for a new ensemble: the last one in its own history, or else in the history
 * of the only ensemble in the directory.
 * @throws CliError if there is no archive, or the choice would be a guess.
 */
export function selectLatest(catalog: Catalog, target: Owner): LatestArchive {
  const owners: Owner[] = [];
  for (const { manifest } of selectIdentified(catalog.archives).toReversed())
    if (!owners.some((owner) => isSameOwner(owner, manifest))) owners.push(manifest);
  const ownMatches = owners.filter((owner) => isSameOwner(owner, target));
  const candidates = (ownMatches.length > 0 ? ownMatches : owners).map((owner) => {
    const current = traceCurrentArchives(catalog, owner);
    // Only kept archives exist if a job was killed just after a confirmation.
    const { line, strays } =
      current.line.length > 0 ? current : traceLineage(listOwnArchives(catalog, owner));
    const { name } = line.at(-1) as StoredArchive;
    return { owner, name, skipped: toNames(strays).filter((stray) => stray > name) };
  });
  const [latest] = candidates;
  if (candidates.length > 1) {
    const choices = candidates.map(({ owner, name }) => `${name} of ${describeOwner(owner)}`).join(', ');
    throw new CliError(
      ExitCode.refused,
      `the directory has archives of several ensembles; instead of "latest", name one of these: ${choices}`,
    );
  }
  const unknown = catalog.archives.findLast(
    ({ name, content }) => (content === 'unknown' || content === 'unreadable') && name > (latest?.name ?? ''),
  );
  if (unknown !== undefined)
    throw new CliError(
      ExitCode.refused,
      `the origin of ${unknown.name} is unknown, because its manifest cannot be read; instead of "latest", name that archive${latest ? ` or ${latest.name}` : ''}`,
    );
  if (latest === undefined) throw new CliError(ExitCode.refused, 'there is no archive in the directory');
  return { name: latest.name, skipped: latest.skipped };
}

function describeOwner({ ensemble, members }: Owner): string {
  const name = `the ensemble ${formatEnsembleName(ensemble)}`;
  return ensemble.domain === null ? `${name} with the member ${members[0]}` : name;
}
