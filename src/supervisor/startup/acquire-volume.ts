import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import type { ConfigResolution } from '../../config/resolve.ts';
import { hasErrors } from '../../findings/finding.ts';
import type { Log } from '../../platform/logging/logger.ts';
import { StopRequestSchema } from '../../quorum/announced-stops.ts';
import {
  RESTORE_COMMIT_FILE,
  RESTORE_STAGING_DIR,
  readHoldFile,
  waitForHoldFile,
} from '../../storage/io/marker-files.ts';
import { type LockedVolume, ONE_SERVER_PER_VOLUME_REMEDY } from '../../storage/io/volume-lock.ts';
import { createReplacementHandler, logQuarantinedPaths, type ReplacementPhase } from '../restore-requests.ts';
import { checkHold } from './gates/hold.ts';
import { repeatUntilPassed } from './run-gates.ts';
import type { StartupHost } from './startup-host.ts';

/**
 * The extra time to wait for the previous server to release the volume lock, in addition to its configured shutdown
 * time.
 */
const LOCK_GRACE_MS = 5_000;

/**
 * Locks the volume, completes an interrupted restore, and opens the control socket. If the `hold` command has stopped
 * this member, it then waits for the `release` command. Returns false if the startup cannot continue.
 */
export async function acquireVolume(resolution: ConfigResolution, host: StartupHost): Promise<boolean> {
  const { signal, waiting, lock } = host;
  const { settings } = resolution;
  const findingStore = resolution.findingStore;
  const isOnHold = readHoldFile(settings.dataDir) !== undefined;
  const acquireLock = () =>
    lock.acquire(settings, {
      signal,
      timeoutMs: settings.stopWaitMs + settings.stopDelayMs + settings.stopTimeoutMs + LOCK_GRACE_MS,
      onBusy(message) {
        waiting.report({
          reason: 'volume',
          kind: 'lock',
          message,
          remedy: ONE_SERVER_PER_VOLUME_REMEDY,
          isReady: false,
        });
        // The result is not reported if the health port is in use, because the server that has the volume lock may also
        // have that port.
        return host.endpoint.open();
      },
    });
  // A member that the `hold` command has stopped locks its volume even if its settings are invalid, so that no other
  // server can use the volume.
  const needsLock = (resolution.config !== undefined || isOnHold) && !signal.aborted;
  const lockFindings = needsLock ? await acquireLock() : [];
  findingStore.report(lockFindings);
  // If another server has locked the volume, give up without reading or checking the volume.
  if (hasErrors(lockFindings) || signal.aborted) return false;
  waiting.clear();

  const lockedVolume = lock.volume;
  if (lockedVolume === undefined) return true;
  if (existsSync(join(settings.dataDir, RESTORE_COMMIT_FILE))) await recoverRestore(lockedVolume, host.log);
  if (signal.aborted) return false;
  let isReleased = false;
  acceptReplacements(lockedVolume, host, () => isReleased);
  acceptStopAnnouncements(host);
  host.requests.listen(settings.confDir, host);
  if (isOnHold && !(await waitForRelease(resolution, host))) return false;
  isReleased = true;
  watchForHold(settings.dataDir, host);
  // Delete the files that an interrupted restore has unpacked.
  if (existsSync(join(settings.dataDir, RESTORE_STAGING_DIR))) await recoverRestore(lockedVolume, host.log);
  return true;
}

function acceptReplacements(volume: LockedVolume, host: StartupHost, isReleased: () => boolean): void {
  const { log, lifecycle } = host;
  const getPhase = (): ReplacementPhase => {
    if (lifecycle.phase === 'stopping' || lifecycle.phase === 'stopped') return 'stopping';
    if (lifecycle.jvm !== undefined) return 'running';
    return isReleased() ? 'starting' : 'held';
  };
  const restart = () => lifecycle.stop('restore');
  host.requests.handle('replace', createReplacementHandler(volume, { log, getPhase, restart }));
}

function acceptStopAnnouncements({ requests, endpoint }: StartupHost): void {
  requests.handle('announceStop', async (request, reply) => {
    const { command, stop } = v.parse(StopRequestSchema, request).announceStop;
    endpoint.announcedStops.set(command, stop);
    reply({ say: 'announced', status: 0 });
  });
}

async function waitForRelease(
  { settings, findingStore }: ConfigResolution,
  { endpoint, waiting }: StartupHost,
): Promise<boolean> {
  await endpoint.open();
  const isReleased = await repeatUntilPassed(
    [() => checkHold(settings.dataDir)],
    { findingStore, waiting },
    () => waiting.waitForVolumes([settings.dataDir]),
  );
  if (isReleased) waiting.info('this member is released from its maintenance hold, so the startup continues');
  return isReleased;
}

/** A hold stops the server and restarts the supervisor in place, which then waits for the `release` command. */
function watchForHold(dataDir: string, { requests, lifecycle, signal }: StartupHost): void {
  requests.handle('hold', async (_request, reply) => {
    // A command for another member, which has the same ZK_CONF_DIR but its own volume, must not stop this one.
    if (readHoldFile(dataDir) === undefined) return reply({ say: 'not on hold', isUnavailable: true });
    reply({ say: 'stopping', status: 0 });
    lifecycle.stop('hold');
  });
  void waitForHoldFile(dataDir, signal).then((isHeld) => isHeld && lifecycle.stop('hold'));
}

/** Completes a committed restore, and deletes the staging directories. */
async function recoverRestore(lockedVolume: LockedVolume, log: Log): Promise<void> {
  const { recoverReplacement } = await import('../../backup/io/replace-data.ts');
  logQuarantinedPaths(recoverReplacement(lockedVolume), log);
}
