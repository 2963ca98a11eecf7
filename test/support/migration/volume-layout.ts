import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execaSync } from 'execa';
import type { Launcher } from '../local-ensemble/launch.ts';

export const RUN_WITH_MOUNTS = fileURLToPath(new URL('run-with-mounts', import.meta.url));

/** Each member needs its own mount namespace, because images use fixed absolute paths. */
export const canCreateMountNamespace =
  execaSync('unshare', ['--map-root-user', '--mount', 'true'], { reject: false }).exitCode === 0;

/**
 * Runs a member as `docker run -v data:/var/lib/zookeeper/data` does, with the image's default data directories.
 * /var/lib/zookeeper is an anonymous volume. Another `containerId` (a hex digit) gives the member a new, empty one.
 */
export function mountOnlyDataDir(launch: Launcher, containerId: string): Launcher {
  return (spec) => {
    const { file, args, env } = launch(spec);
    const root = join(spec.directory, 'root');
    const anonymousVolume = join(spec.directory, containerId.repeat(64), '_data');
    const dataVolume = join(spec.directory, 'data');
    for (const path of [root, anonymousVolume, dataVolume]) mkdirSync(path, { recursive: true });
    const mounts = [`${anonymousVolume}=/var/lib/zookeeper`, `${dataVolume}=/var/lib/zookeeper/data`];
    const imageVariables = {
      ZK_USER: 'root',
      ZK_DATA_DIR: '/var/lib/zookeeper/data',
      ZK_DATA_LOG_DIR: '/var/lib/zookeeper/log',
    };
    return {
      file: RUN_WITH_MOUNTS,
      args: [root, ...mounts, '--', file, ...args],
      env: { ...env, ...imageVariables },
    };
  };
}
