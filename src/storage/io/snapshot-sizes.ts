import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { PlanInput } from '../../config/render/plan-input.ts';
import { tryOrUndefined } from '../../platform/errors.ts';
import { listDataDir } from './list-data-files.ts';

/** How many of the newest snapshots are measured. One is not enough, because the newest may be incomplete. */
const MEASURED_SNAPSHOT_COUNT = 3;
/**
 * A rough ratio of a snapshot's uncompressed size to its compressed size. It is used to estimate how much
 * data a sync transfers, because a leader always sends its snapshot uncompressed (LearnerHandler.run).
 */
const COMPRESSION_RATIO = 4;

/** Lists the newest snapshots in a data directory with their file sizes. A file that cannot be read has size 0. */
export function listSnapshotSizes(dataDir: string) {
  const { path, snapshots } = listDataDir(dataDir);
  // The extension of a hidden snapshot does not name its format (see corrupt-snapshots.ts).
  return snapshots
    .filter(({ name }) => !name.includes('.corrupt'))
    .slice(0, MEASURED_SNAPSHOT_COUNT)
    .map((file) => ({ ...file, bytes: tryOrUndefined(() => statSync(join(path, file.name)).size) ?? 0 }));
}

/** Estimates how many bytes a full sync of the data in this directory transfers. */
export function estimateSnapshotBytes(dataDir: string): number {
  const sizes = listSnapshotSizes(dataDir).map(({ bytes, compression }) =>
    compression === 'plain' ? bytes : bytes * COMPRESSION_RATIO,
  );
  return Math.max(0, ...sizes);
}

/**
 * Updates the snapshot size in the input for rendering the configuration. A restore or a repair may have
 * replaced the data since the size was first measured.
 */
export function refreshSnapshotBytes(input: PlanInput): PlanInput {
  if (input.snapshotBytes === undefined) return input;
  return { ...input, snapshotBytes: estimateSnapshotBytes(input.settings.dataDir) };
}
