/** A quarantine usually has its logs in another directory. Restored without them, it could lack any amount of data. */
import { basename, dirname } from 'node:path';
import { isRestoreQuarantine, QUARANTINE_DIR } from '../../storage/io/quarantine.ts';
import { STATE_FILE_NAME } from '../../storage/state-file.ts';

export const QUARANTINE_WITHOUT_LOGS = `is quarantined data without its transaction logs; use restore --undo, or add the logs from ${QUARANTINE_DIR} in the transaction log directory; if there are none, pass the snapshot file itself`;

/** Also recognizes a renamed copy, because no other directory has a state file beside its snapshots. */
export function isQuarantine(snapshotDir: string, fileNames: readonly string[]): boolean {
  return (
    fileNames.includes(STATE_FILE_NAME) ||
    isRestoreQuarantine(basename(snapshotDir)) ||
    basename(dirname(snapshotDir)) === QUARANTINE_DIR
  );
}
