/** The supervisor records the pid of its JVM, because the settings do not tell which command line that JVM was given. */
import { join } from 'node:path';
import { tryOrUndefined } from '../../platform/errors.ts';
import { tryReadText } from '../../platform/fs/read.ts';
import { replaceFileSync } from '../../platform/fs/write.ts';

const getPath = (confDir: string) => join(confDir, 'zk-entrypoint.jvm-pid');

export function recordJvmPid(confDir: string, pid: number): void {
  tryOrUndefined(() => replaceFileSync(getPath(confDir), `${pid}\n`, 0o644));
}

/** Returns undefined unless the JVM is running. The file outlives it, and another process can get its pid. */
export function findJvmPid(confDir: string): number | undefined {
  const pid = Number.parseInt(tryReadText(getPath(confDir)) ?? '', 10);
  return tryReadText(`/proc/${pid}/cmdline`)?.includes('.QuorumPeerMain\0') ? pid : undefined;
}
