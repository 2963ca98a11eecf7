/**
 * Recognizes the earlier version of the backup job, so that its backups still update the metric after an upgrade of
 * the image alone. It runs the same commands as a manual backup, except for the readiness probe that it sends first.
 */
import { closeSync, constants, openSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { tryOrUndefined } from '../../platform/errors.ts';

/** How long after the probe the job's backup may read the last zxid. It first reads a whole snapshot. */
const MAX_DELAY_MS = 600_000;

const getPath = (confDir: string) => join(confDir, 'zk-entrypoint.backup-probe');

/** Records the time if a readiness probe has the environment that the earlier job gives it. */
export function noteEarlierJobProbe(
  confDir: string,
  env: Readonly<Record<string, string | undefined>>,
): void {
  const { ZK_HEALTH_PORT, ZK_READINESS, ZK_BACKUP_SCHEDULED } = env;
  if (ZK_HEALTH_PORT !== '0' || ZK_READINESS !== 'serving' || ZK_BACKUP_SCHEDULED !== 'true') return;
  // O_TRUNC updates the modification time. The file helpers would make the probe bundle larger.
  const { O_WRONLY, O_CREAT, O_TRUNC, O_NOFOLLOW, O_NONBLOCK } = constants;
  const flags = O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_NONBLOCK;
  tryOrUndefined(() => closeSync(openSync(getPath(confDir), flags, 0o644)));
}

export function isFromEarlierJob(confDir: string, takenAt: Date): boolean {
  const delayMs = takenAt.getTime() - (tryOrUndefined(() => statSync(getPath(confDir)).mtimeMs) ?? 0);
  return delayMs >= 0 && delayMs <= MAX_DELAY_MS;
}
