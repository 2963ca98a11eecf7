/**
 * Recognizes the earlier version of the backup job, so that its backups still update the metric after an upgrade of
 * the image alone. It runs the same commands as a manual backup, except for the readiness probe that it sends first.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { tryOrUndefined } from '../../platform/errors.ts';
import { replaceFileSync } from '../../platform/fs/write.ts';

/** How long after the probe the job's backup may read the last zxid. It first reads a whole snapshot. */
const MAX_DELAY_MS = 600_000;

const getPath = (confDir: string) => join(confDir, 'zk-entrypoint.backup-probe');

/** Records the time if a readiness probe has the environment that the earlier job gives it. */
export function noteEarlierJobProbe(
  confDir: string,
  env: Readonly<Record<string, string | undefined>>,
): void {
  const { ZK_HEALTH_PORT, ZK_READINESS, ZK_BACKUP_SCHEDULED } = env;
  if (ZK_HEALTH_PORT === '0' && ZK_READINESS === 'serving' && ZK_BACKUP_SCHEDULED === 'true')
    tryOrUndefined(() => replaceFileSync(getPath(confDir), '\n', 0o644));
}

export function isFromEarlierJob(confDir: string, takenAt: Date): boolean {
  const delayMs = takenAt.getTime() - (tryOrUndefined(() => statSync(getPath(confDir)).mtimeMs) ?? 0);
  return delayMs >= 0 && delayMs <= MAX_DELAY_MS;
}
