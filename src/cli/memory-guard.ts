import { setFlagsFromString } from 'node:v8';
import { readFreeMemoryBytes } from '../platform/cgroup.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';
import { formatSize, MIB } from '../util/units.ts';

/** The memory that is left for the server. It is more than a command can allocate between two checks. */
const RESERVED_BYTES = 16 * MIB;
const CALLS_PER_CHECK = 4;

/**
 * Returns a function that stops a command before the container reaches its memory limit, where the kernel would kill
 * the server. Call it for each chunk that the command reads.
 */
export function createMemoryGuard(
  remedy: string,
  readFreeBytes = readFreeMemoryBytes,
  exitCode: number = ExitCode.noAnswer,
): () => void {
  // Short-lived objects would otherwise make V8 grow its young generation by tens of MiB.
  setFlagsFromString('--semi-space-growth-factor=1');
  let calls = 0;
  return () => {
    if (calls++ % CALLS_PER_CHECK !== 0) return;
    const freeBytes = readFreeBytes() ?? RESERVED_BYTES;
    if (freeBytes < RESERVED_BYTES)
      throw new CliError(
        exitCode,
        `stopped because the container has only ${formatSize(freeBytes)} of memory left; ${remedy}`,
      );
  };
}
