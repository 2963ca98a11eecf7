import { statSync } from 'node:fs';
import { join } from 'node:path';
import { tryOrUndefined } from '../../platform/errors.ts';
import { RESTORE_STAGING_DIR } from '../../storage/io/marker-files.ts';
import { readStateData } from '../../storage/io/read-state-file.ts';

/** The time limit of a step of `kubectl zk restore`. Older traces are those of a command that was killed. */
const MAX_STEP_MS = 1_800_000;

/** Checks whether a restore is staging data on this member, or has switched to that data and is not confirmed yet. */
export function isRestoreUnderWay(dataDir: string, nowMs: number): boolean {
  const stagedMs = tryOrUndefined(() => statSync(join(dataDir, RESTORE_STAGING_DIR)))?.mtimeMs;
  const stateData = readStateData(dataDir);
  const switchedMs = stateData?.restore?.isConfirmed === false ? Date.parse(stateData.firstStart) : undefined;
  return [stagedMs, switchedMs].some((sinceMs) => sinceMs !== undefined && nowMs - sinceMs < MAX_STEP_MS);
}
