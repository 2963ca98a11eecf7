/** Stores an operator's confirmation that the backup job may begin a new series of archives. */
import { join } from 'node:path';
import { tryReadText } from '../../platform/fs/read.ts';
import { replaceFileSync } from '../../platform/fs/write.ts';

/** The file is on the data volume, because the pod may be replaced before the job runs again. */
const getPath = (dataDir: string) => join(dataDir, 'zk-entrypoint.backup-confirmation');
const readRecord = (dataDir: string) => tryReadText(getPath(dataDir));

/** `isLoss` is false if the member may only be behind the others. */
export function requestConfirmation(dataDir: string, token: string, isLoss: boolean): void {
  replaceFileSync(getPath(dataDir), `${isLoss ? 'lost' : 'requested'} ${token}\n`, 0o644);
}

/** Checks whether an earlier run found that data was lost after the archive with this token. */
export function hasRecordedLoss(dataDir: string, token: string): boolean {
  return readRecord(dataDir) === `lost ${token}\n` || isConfirmed(dataDir, token);
}

export function isConfirmed(dataDir: string, token: string): boolean {
  return readRecord(dataDir) === `confirmed ${token}\n`;
}

/** Returns false if the job has not asked this member for a confirmation with this token. */
export function confirmRequest(dataDir: string, token: string): boolean {
  if (readRecord(dataDir) === `requested ${token}\n` || hasRecordedLoss(dataDir, token))
    replaceFileSync(getPath(dataDir), `confirmed ${token}\n`, 0o644);
  return isConfirmed(dataDir, token);
}
