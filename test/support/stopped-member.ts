import { join } from 'node:path';
import { execa } from 'execa';
import { writeVolume } from './data-files.ts';
import { buildStandaloneEnv, createTempDirectory, LAUNCHER_PATH, runEntrypoint } from './run-program.ts';
import { findFreePortString } from './supervised-process.ts';

export const getDataDirectories = (directory: string) => ({
  dataDir: join(directory, 'data'),
  dataLogDir: join(directory, 'datalog'),
});

/** Creates the volume of a stopped member with these data files, and returns functions that run commands on it. */
export async function createStoppedMember(
  files: Record<string, Buffer | string>,
  overrides: Record<string, string> = {},
) {
  const directory = createTempDirectory();
  writeVolume(getDataDirectories(directory), files);
  const env = buildStandaloneEnv(directory, { ZK_CLIENT_PORT: await findFreePortString(), ...overrides });
  const command = `'${process.execPath}' -- '${LAUNCHER_PATH}'`;
  return {
    directory,
    archive: join(directory, 'zk.tar'),
    run: (...args: string[]) => runEntrypoint(args, env),
    /** Runs a shell command. `$ZK` in the command is replaced with the command line of zk-entrypoint. */
    shell: (script: string) =>
      execa('bash', ['--norc', '-o', 'pipefail', '-c', script.replaceAll('$ZK', command)], {
        env,
        extendEnv: false,
        cwd: directory,
        reject: false,
      }),
  };
}
