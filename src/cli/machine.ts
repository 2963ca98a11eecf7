import { constants, existsSync } from 'node:fs';
import { hostname, networkInterfaces } from 'node:os';
import { dirname, join } from 'node:path';
import { is } from 'valibot';
import { listConfigVoterIds } from '../config/ensemble/dynamic-config.ts';
import { parseMyid } from '../config/ensemble/myid-file.ts';
import { detectDefaultDirectories } from '../config/io/default-directories.ts';
import {
  findDistribution,
  findExtension,
  findFile,
  findJava,
  readJavaRelease,
} from '../config/io/installation.ts';
import type { Machine } from '../config/machine.ts';
import { readMemoryLimits } from '../platform/cgroup.ts';
import { detectPlatform } from '../platform/detect-platform.ts';
import {
  getAccessError,
  isOnMountedVolume,
  isSameDirectory,
  nearestExistingPath,
  readFileSystemSpace,
  readMountTable,
  resolveRealPath,
} from '../platform/fs/paths.ts';
import { isReadableByAll, readTextWithReason, tryReadText } from '../platform/fs/read.ts';
import { findDomain } from '../platform/network/hostname.ts';
import { isRoot } from '../platform/process/accounts.ts';
import { readStoredDynamicConfig } from '../quorum/io/dynamic-config-files.ts';
import { findSeparateLogDirs, listDataDir } from '../storage/io/list-data-files.ts';
import { readStateFile } from '../storage/io/read-state-file.ts';
import { estimateSnapshotBytes } from '../storage/io/snapshot-sizes.ts';
import { isUserMount } from '../storage/mounts.ts';
import type { Variables } from '../util/input.ts';
import { findMountForPath } from '../util/mounts.ts';
import { ServerIdSchema } from '../util/schema.ts';

/**
 * The directory with the scripts that imitate other ZooKeeper images. It exists in the default image, but not in the
 * plain variant (image/Dockerfile).
 */
const DROP_IN_SCRIPTS_DIR = '/usr/local/lib/zk-entrypoint/other-images';

/**
 * Creates the `Machine` object through which the configuration code inspects this host's files, memory and
 * network. `variables` may be the environment of another process.
 */
export function createLocalMachine(variables: Variables = process.env): Machine {
  const platform = detectPlatform(variables);
  return {
    variables,
    platform,
    isDropIn: platform === 'container' && existsSync(DROP_IN_SCRIPTS_DIR),
    hostName: hostname(),
    memory: readMemoryLimits(),
    readText: readTextWithReason,
    listLocalAddresses,
    otherImageDirectoryInspector: {
      findData,
      hasTransactionLogs: (directory) => listDataDir(directory).logs.length > 0,
      findSeparateLogDirs: (directory) => findSeparateLogDirs(directory).map(({ path }) => dirname(path)),
      readLastLogDir,
      ...(platform !== 'machine' && { isWritable }),
      // Look up the mount that contains the path, because the directory itself may not exist yet. The volume
      // may be mounted at a parent directory, such as /bitnami/zookeeper.
      isMounted: (directory) => isUserMount(findMountForPath(readMountTable(), resolveRealPath(directory))),
      mountPoints: () =>
        readMountTable()
          .filter(isUserMount)
          .map(({ mountPoint }) => mountPoint),
    },
    getDefaultDirectories: () =>
      detectDefaultDirectories(variables, () => !isRoot() && platform === 'machine'),
    readServerId: readServerIdFromVolume,
    countCommittedVoters,
    findDomain,
    findDistribution,
    findExtension,
    findFile,
    // The TLS module is loaded on demand, because few configurations use TLS and node:tls is slow to load.
    inspectTlsStore: async (options) => (await loadTlsKeyStores()).inspectTlsStore(options),
    convertTlsDirectory: async (options) => (await loadTlsKeyStores()).convertTlsDirectory(options),
    sourceScripts: async (request) => (await import('../config/io/source-scripts.ts')).sourceScripts(request),
    isInMemory,
    isReadableByAll,
    isSameDirectory,
    // Report the size only if the directory is on a mounted volume. The size of the root file system is not
    // meaningful, because unrelated files share it.
    readVolumeBytes: (directory) =>
      isOnMountedVolume(directory) ? readFileSystemSpace(directory).sizeBytes : undefined,
    estimateSnapshotBytes,
    readJavaRelease,
    findJava: (javaHome) => findJava({ javaHome, path: variables['PATH'] ?? '' }),
  };
}

const loadTlsKeyStores = () => import('../config/io/tls-key-stores.ts');

/**
 * Reads the server id from the myid file. If the file is missing or malformed, returns the id from the state file
 * instead. The volume checks report an invalid myid file later.
 */
function readServerIdFromVolume(directory: string): number | undefined {
  const path = join(directory, 'myid');
  const text = tryReadText(path, 'latin1');
  const id = parseMyid(text ?? '');
  if (id !== undefined) return is(ServerIdSchema, id) ? id : undefined;
  const { stateFileResult } = readStateFile(directory);
  return stateFileResult.kind === 'valid' ? stateFileResult.stateData.id : undefined;
}

function isWritable(directory: string): boolean {
  return getAccessError(nearestExistingPath(directory), constants.W_OK | constants.X_OK) === undefined;
}

function readLastLogDir(dataDir: string): string | undefined {
  const { stateFileResult } = readStateFile(dataDir);
  return stateFileResult.kind === 'valid' ? stateFileResult.stateData.dataLogDir : undefined;
}

function countCommittedVoters(dataDir: string): number | undefined {
  const { configuration } = readStoredDynamicConfig({ dataDir });
  return configuration && listConfigVoterIds(configuration).length;
}

function findData(directory: string): 'absent' | 'empty' | 'data' {
  if (!existsSync(directory)) return 'absent';
  const { snapshots, logs, problem } = listDataDir(directory);
  // An unreadable directory is treated as if it had data, because it might.
  const hasData =
    snapshots.length + logs.length > 0 || problem !== undefined || existsSync(join(directory, 'myid'));
  return hasData ? 'data' : 'empty';
}

/** Checks whether a path is on tmpfs or ramfs. The path need not exist yet. Returns undefined if its mount is unknown. */
function isInMemory(path: string): boolean | undefined {
  const fileSystemType = findMountForPath(readMountTable(), resolveRealPath(path))?.type;
  return fileSystemType === undefined ? undefined : ['tmpfs', 'ramfs'].includes(fileSystemType);
}

function listLocalAddresses(): string[] {
  const addresses = Object.values(networkInterfaces()).flatMap((interfaces) => interfaces ?? []);
  return addresses.filter(({ internal }) => !internal).map(({ address }) => address);
}
