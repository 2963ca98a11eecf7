import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

/** Compiles the library that simulates a hung volume. Returns its path, or the reason that it cannot be built. */
export function buildHangingVolumeLibrary(
  outputDirectory: string,
): { readonly path: string } | { readonly problem: string } {
  const path = join(outputDirectory, 'hangs.so');
  const sourcePath = join(import.meta.dirname, 'hanging-volume.c');
  const { status, stderr } = spawnSync('cc', ['-shared', '-fPIC', '-o', path, sourcePath, '-ldl'], {
    encoding: 'utf8',
  });
  if (status === 0) return { path };
  return { problem: status === null ? 'there is no C compiler' : `cc failed: ${stderr}` };
}

/**
 * Returns the environment variables that simulate a hung volume in a process. File system calls below the
 * path `volume` block for as long as the trigger file exists.
 */
export function buildHangingVolumeEnv(
  libraryPath: string,
  { volume, triggerFile }: { volume: string; triggerFile: string },
) {
  return { LD_PRELOAD: libraryPath, HANGS_BELOW: volume, HANGS: triggerFile };
}
