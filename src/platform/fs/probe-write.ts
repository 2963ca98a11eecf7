/** Creates an empty file in a directory and deletes it again, to find out what access(2) does not show. */
import { chmodSync, promises, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorCode, tryOrUndefined } from '../errors.ts';

const getProbePath = (directory: string) => join(directory, `zk-entrypoint.probe.${process.pid}.tmp`);

/**
 * Returns the permissions of a file that should have got 0600. An SMB share takes them from its mount options instead.
 * Returns undefined if no file can be created.
 */
export function probeFileMode(directory: string): { mode: number; refusesChmod: boolean } | undefined {
  const path = getProbePath(directory);
  const result = tryOrUndefined(() => {
    rmSync(path, { force: true });
    writeFileSync(path, '', { flag: 'wx', mode: 0o600 });
    const refusesChmod = tryOrUndefined(() => chmodSync(path, 0o600) ?? true) === undefined;
    return { mode: statSync(path).mode & 0o777, refusesChmod };
  });
  tryOrUndefined(() => rmSync(path, { force: true }));
  return result;
}

/** Returns the error code with which a write fails, if it does. It does not block the supervisor. */
export async function probeWriteError(directory: string): Promise<string | undefined> {
  const path = getProbePath(directory);
  const code = await promises
    .writeFile(path, '', { flag: 'wx', flush: true })
    .then(() => undefined, errorCode);
  await promises.rm(path, { force: true }).catch(() => undefined);
  return code;
}
