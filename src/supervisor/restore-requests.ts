/** Carries out the requests of the restore commands, which never change the data or the state file themselves. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { getErrorMessage } from '../platform/errors.ts';
import type { Log } from '../platform/logging/logger.ts';
import type { RequestHandler } from '../platform/process/control-socket.ts';
import { UNFINISHED_RESTORE_FILE } from '../storage/io/marker-files.ts';
import type { LockedVolume } from '../storage/io/volume-lock.ts';
import { updateRestoreRecord } from '../storage/restore-record.ts';
import { ExitCode } from '../util/exit-codes.ts';
import { isObject } from '../util/json.ts';
import type { MemberContext } from './context.ts';

/**
 * What the supervisor is doing:
 * - `held`: it is on hold and has not read the volume yet, so the data can be replaced at once.
 * - `starting`: it has not started the JVM. It must restart, because its checks have seen the old data.
 * - `running`: it must also stop the JVM.
 */
export type ReplacementPhase = 'held' | 'starting' | 'running' | 'stopping';

interface ReplacementHost {
  readonly log: Log;
  getPhase(): ReplacementPhase;
  restart(): void;
}

export function createReplacementHandler(volume: LockedVolume, host: ReplacementHost): RequestHandler {
  return async (message, reply) => {
    const { acceptReplacement, recoverReplacement } = await import('../backup/io/replace-data.ts');
    // Nothing below is asynchronous, so the phase cannot change.
    const phase = host.getPhase();
    if (phase === 'stopping') return reply({ say: 'the supervisor is stopping', isUnavailable: true });
    try {
      acceptReplacement(volume, isObject(message) && message['replace'], phase === 'running');
      if (phase === 'held') logQuarantinedPaths(recoverReplacement(volume), host.log);
    } catch (error) {
      return reply({ say: getErrorMessage(error), status: ExitCode.noAnswer });
    }
    reply({ say: 'accepted', status: 0 });
    if (phase !== 'held') host.restart();
  };
}

/** Handles the last step of `kubectl zk restore`, after which the same command begins a new restore. */
export function createConfirmationHandler({ state, stateFile, lockedVolume }: MemberContext): RequestHandler {
  return async (_request, reply) => {
    await stateFile.update((stateData) => updateRestoreRecord(stateData, { isConfirmed: true }));
    rmSync(join(lockedVolume.dataDir, UNFINISHED_RESTORE_FILE), { force: true });
    reply(
      state.volume.stateData?.restore?.isConfirmed === false
        ? { say: 'the state file cannot be written; see the log of this member', status: ExitCode.noAnswer }
        : { say: 'confirmed', status: 0 },
    );
  };
}

export function logQuarantinedPaths(paths: readonly string[], log: Log): void {
  for (const path of paths) log.write('info', `a restore replaced the data; the previous data is in ${path}`);
}
