/** Keeps the restore job from applying the archive or the time of one disaster to the next. */
import type { StoredArchive } from './catalog.ts';

/**
 * Explains why the selection looks left over from an earlier restore: the ensemble was restored after the selected
 * point, and has been backed up since. `ownArchives` are the stored archives of the ensemble that is being restored.
 */
export function explainStaleSelection(
  ownArchives: readonly StoredArchive[],
  selected: StoredArchive | undefined,
  atMs: number | undefined,
): string | undefined {
  const pointMs = atMs ?? Date.parse(selected?.manifest.takenAt ?? '');
  const later = ownArchives.findLast(
    ({ manifest: { history } }) =>
      history?.origin === 'restore' &&
      Date.parse(history.since) > pointMs &&
      (atMs !== undefined || history.id !== selected?.manifest.history?.id),
  );
  if (later === undefined) return undefined;
  const point = atMs === undefined ? selected?.name : `the time ${new Date(atMs).toISOString()}`;
  return `${point} is from before the restore at ${later.manifest.history?.since}, so it is probably left over from that restore, and ${later.name} has newer data. Set restore.from (RESTORE_FROM) to "latest"${atMs === undefined ? '' : ', remove restore.at (ZK_RESTORE_AT) and delete the pods of the members'}, or run kubectl zk restore --from with the archive that you want`;
}
