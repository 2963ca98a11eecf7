/**
 * An empty file that ties the decision to bootstrap to one volume. A copy of the volume has that decision too, although
 * the original may have served since. The state file therefore holds the identity of this file, which no copy of the files has.
 */
import { promises, statSync } from 'node:fs';
import { join } from 'node:path';
import { tryOrUndefined } from '../../platform/errors.ts';
import { readText } from '../../platform/fs/read.ts';
import { replaceFileSync } from '../../platform/fs/write.ts';

const getPath = (dataDir: string) => join(dataDir, 'zk-entrypoint.bootstrap');

/** No program can copy a file's ctime. A snapshot of the block device has it, and is noticed only after a reboot. */
export function readBootstrapMarker(dataDir: string): string | undefined {
  const stats = tryOrUndefined(() => statSync(getPath(dataDir), { bigint: true }));
  if (stats === undefined) return undefined;
  const bootId = tryOrUndefined(() => readText('/proc/sys/kernel/random/boot_id').trim());
  return [stats.ino, stats.ctimeNs, bootId].join(':');
}

/** Returns the identity of the new file. @throws WriteFailure */
export function createBootstrapMarker(dataDir: string): string | undefined {
  replaceFileSync(getPath(dataDir), '', 0o644);
  return readBootstrapMarker(dataDir);
}

/** Call this once the member serves, so that not even a state file that is copied back in place finds its marker. */
export function deleteBootstrapMarker(dataDir: string): Promise<void> {
  return promises.rm(getPath(dataDir), { force: true });
}
