import { existsSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { statRegularFile } from '../../platform/fs/paths.ts';
import { listPathCandidates } from '../../platform/process/executables.ts';
import type { Variables } from '../../util/input.ts';

/** The standard installation and data directories. They exist if an image or an administrator has set up ZooKeeper. */
const SYSTEM_DIRECTORIES = { home: '/opt/zookeeper', data: '/var/lib/zookeeper' } as const;

/**
 * Returns default paths for trying out a server on a workstation, indexed by variable name. ZK_HOME becomes the
 * ZooKeeper installation on PATH. The data, configuration and log directories move to the user's home directory.
 *
 * The directories move only if `isWorkstationUser` returns true, meaning a non-root user outside a container. In a
 * container, data outside the volume would be lost. They also do not move if /var/lib/zookeeper exists, because it may
 * hold data.
 */
export function detectDefaultDirectories(
  { HOME: home = '', PATH: path }: Variables,
  isWorkstationUser: () => boolean,
  systemDirectories: { home: string; data: string } = SYSTEM_DIRECTORIES,
) {
  const defaults = new Map<string, string>();
  const installationDir = existsSync(systemDirectories.home) ? undefined : findZooKeeperOnPath(path);
  if (installationDir !== undefined) defaults.set('ZK_HOME', installationDir);
  if (!existsSync(home) || existsSync(systemDirectories.data) || !isWorkstationUser()) return defaults;
  const userDirectory = join(home, '.local/share/zookeeper');
  for (const [variable, name] of USER_SUBDIRECTORIES) defaults.set(variable, join(userDirectory, name));
  return defaults;
}

const USER_SUBDIRECTORIES = [
  ['ZK_DATA_DIR', 'data'],
  ['ZK_DATA_LOG_DIR', 'log'],
  ['ZK_CONF_DIR', 'conf'],
  ['ZK_LOG_DIR', 'logs'],
] as const;

/**
 * Finds zkServer.sh on PATH, and returns the ZooKeeper installation directory that it belongs to. In Apache's release
 * archive, the script is in the bin/ subdirectory.
 */
function findZooKeeperOnPath(path: string | undefined): string | undefined {
  const script = listPathCandidates('zkServer.sh', path).find(
    (candidate) => statRegularFile(candidate) !== undefined,
  );
  return script === undefined ? undefined : dirname(dirname(realpathSync(script)));
}
