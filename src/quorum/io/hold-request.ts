import { rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { tryOrUndefined } from '../../platform/errors.ts';
import { replaceFileSync } from '../../platform/fs/write.ts';

/**
 * The `hold` command creates this file in ZK_CONF_DIR to announce that it is about to stop this member. The
 * supervisor passes the announcement on to the other members in /status. The file is not on the data volume,
 * because /status must respond even if that volume is full or hangs.
 */
const HOLD_REQUEST_FILE = 'zk-entrypoint.hold-request';

/**
 * How long the `hold` command's announcement of a stop is valid. Without an expiry, a killed command would
 * leave the member marked as stopping.
 */
export const HOLD_REQUEST_TTL_MS = 10_000;

/**
 * Announces that the `hold` command is about to stop this member, or renews that announcement. Returns false
 * if the file cannot be written.
 */
export function announceHold(confDir: string): boolean {
  try {
    // The file is empty, so that it needs no space on a full file system.
    replaceFileSync(join(confDir, HOLD_REQUEST_FILE), '', 0o644);
    return true;
  } catch {
    return false;
  }
}

/** Withdraws the announcement that the `hold` command is about to stop this member. */
export function withdrawHoldAnnouncement(confDir: string): void {
  tryOrUndefined(() => rmSync(join(confDir, HOLD_REQUEST_FILE), { force: true }));
}

export function isHoldAnnounced(confDir: string): boolean {
  const fileStats = tryOrUndefined(() =>
    statSync(join(confDir, HOLD_REQUEST_FILE), { throwIfNoEntry: false }),
  );
  return fileStats !== undefined && Math.abs(Date.now() - fileStats.mtimeMs) < HOLD_REQUEST_TTL_MS;
}
