import { expandVolumes } from '../../controller/expand-volumes.ts';
import { runInPod } from '../../controller/io/pod-session.ts';
import { runController } from '../../controller/run.ts';
import { getControllerName } from '../../operations/upgrade-status/release.ts';
import { formatRecordPatch } from '../../operations/upgrade-status/roll-out-record.ts';
import { replaceFileSync } from '../../platform/fs/write.ts';
import type { FlagsOf } from '../definitions.ts';
import { printLines } from '../output.ts';

/** The startup probe of the controller looks for this file. */
const READY_FILE = '/dev/shm/ready';

/** Runs `zk-entrypoint controller`. */
export function controller(name: string, { observers = 0, timeout }: FlagsOf<'controller'>): Promise<number> {
  return runInPod(name, printLines, (session) =>
    Promise.race([
      expandVolumes(session, name, timeout),
      runController(session, {
        name,
        checksum: process.env['UPGRADE_CHECKSUM'] ?? '',
        hasObservers: observers > 0,
        timeoutMs: timeout,
        writeRecord: (record) =>
          session.cluster.mergePatch('configmaps', getControllerName(name), formatRecordPatch(record)),
        markReady: () => replaceFileSync(READY_FILE, '', 0o644),
      }),
    ]),
  );
}
