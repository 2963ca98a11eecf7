/** The side of a data replacement that runs in the restore commands. See replace-data.ts for the other side. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicMs } from '../../platform/clock.ts';
import { askSupervisor } from '../../platform/process/control-socket.ts';
import type { DataDirs } from '../../storage/data-files.ts';
import { RESTORE_COMMIT_FILE } from '../../storage/io/marker-files.ts';
import { readStateData } from '../../storage/io/read-state-file.ts';
import { runIfUnlocked } from '../../storage/io/volume-lock.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import {
  acceptReplacement,
  assertNoReplacementPending,
  chooseQuarantineName,
  type ReplacementRequest,
  recoverReplacement,
} from './replace-data.ts';

const POLL_INTERVAL_MS = 100;
/** How long to wait for a supervisor that is starting or restarting. */
const ACCEPT_TIMEOUT_MS = 20_000;
/** How long the supervisor may take to stop its server, restart and replace the data. */
const REPLACEMENT_TIMEOUT_MS = 120_000;

/**
 * Asks the supervisor to replace the member's data with the staged data, or does so itself if no process holds the
 * volume lock. Returns the name of the quarantine once the replacement is committed.
 * @throws CliError, WriteFailure
 */
export async function requestReplacement(
  settings: DataDirs & { readonly confDir: string },
  replacement: Omit<ReplacementRequest, 'aside'>,
  timeoutMs = ACCEPT_TIMEOUT_MS,
): Promise<string> {
  const { dataDir, confDir } = settings;
  const request = { ...replacement, aside: chooseQuarantineName(settings) };
  const isCommitted = () =>
    existsSync(join(dataDir, RESTORE_COMMIT_FILE)) ||
    readStateData(dataDir)?.firstStart === request.record.firstStart;
  const deadlineMs = monotonicMs() + timeoutMs;
  for (;;) {
    if (await askSupervisor(confDir, { replace: request }, REPLACEMENT_TIMEOUT_MS)) return request.aside;
    // The supervisor may have been killed between the commit and its reply.
    if (!isCommitted())
      await runIfUnlocked(settings, (volume) => {
        acceptReplacement(volume, request, false);
        recoverReplacement(volume);
      });
    if (isCommitted()) return request.aside;
    if (monotonicMs() >= deadlineMs) throw createVolumeInUseError();
    await sleep(POLL_INTERVAL_MS);
  }
}

/**
 * Waits until a committed replacement is complete, if there is one.
 * @throws CliError, WriteFailure
 */
export async function waitForReplacement(directories: DataDirs): Promise<void> {
  const isPending = () => existsSync(join(directories.dataDir, RESTORE_COMMIT_FILE));
  const deadlineMs = monotonicMs() + REPLACEMENT_TIMEOUT_MS;
  while (isPending() && monotonicMs() < deadlineMs) {
    await sleep(POLL_INTERVAL_MS);
    await runIfUnlocked(directories, (volume) => isPending() && recoverReplacement(volume));
  }
  assertNoReplacementPending(directories);
}

export function createVolumeInUseError(): CliError {
  return new CliError(
    ExitCode.noAnswer,
    'the data of this member was not replaced, because another server holds the lock on this volume or the lock cannot be checked: stop that server or run this command in its container, and try again',
  );
}
