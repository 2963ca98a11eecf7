import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type CommittedConfiguration, parseDynamicConfig } from '../../config/ensemble/dynamic-config.ts';
import { getDynamicConfigDir } from '../../config/render/zoo-cfg.ts';
import { describeErrno, errorCode } from '../../platform/errors.ts';
import { listDirectory, readText, tryReadText } from '../../platform/fs/read.ts';
import { listNamesAsync, readTextAsync } from '../../platform/fs/read-async.ts';
import { wrapWriteErrors } from '../../platform/fs/write.ts';
import type { DataDirs } from '../../storage/data-files.ts';
import { createAccessFinding } from '../../storage/io/check-volume.ts';
import type { LockedVolume } from '../../storage/io/volume-lock.ts';
import { enqueueVolumeTask } from '../../storage/io/volume-queue.ts';
import { parseZxid } from '../../zookeeper/zxid.ts';

/** The result of reading the committed dynamic configuration from the volume. */
export type StoredDynamicConfig =
  | { readonly kind: 'none'; readonly configuration?: undefined }
  | { readonly kind: 'committed'; readonly configuration: CommittedConfiguration }
  /** The file at `path` is unreadable or has unsupported content. */
  | {
      readonly kind: 'invalid';
      readonly path: string;
      readonly problem: string;
      readonly remedy?: string;
      readonly configuration?: undefined;
    };

/**
 * Matches the names of the files that contain one version of the dynamic configuration. ZooKeeper writes
 * `zoo.cfg.dynamic.VERSION` (QuorumPeer.makeDynamicConfigFilename). zk-entrypoint writes `heard.VERSION` for
 * a configuration that a joining member has received from its peers.
 */
const VERSIONED_FILE_PATTERN = /^(?:zoo\.cfg\.dynamic|heard)\.([0-9a-f]{1,16})$/;
/** The file in which ZooKeeper stores a configuration that was proposed but is not committed yet. */
const PROPOSED_CONFIG_FILE = 'zoo.cfg.dynamic.next';

/**
 * Reads the newest committed configuration on the volume. ZooKeeper writes the versioned file before it
 * updates the reference in zoo.cfg, so the newest file is never older than the one that zoo.cfg refers to.
 */
export function readStoredDynamicConfig({ dataDir }: Pick<DataDirs, 'dataDir'>): StoredDynamicConfig {
  const dynamicConfigDir = getDynamicConfigDir(dataDir);
  let path = dynamicConfigDir;
  try {
    const [newestFile] = listVersionedFiles(dynamicConfigDir);
    if (newestFile === undefined) return { kind: 'none' };
    path = newestFile.path;
    return parseConfigFile(newestFile, readText(path));
  } catch (error) {
    const accessFinding = errorCode(error) === 'EACCES' ? createAccessFinding(path, 'EACCES') : undefined;
    return { problem: describeErrno(error), ...accessFinding, kind: 'invalid', path };
  }
}

/**
 * Reads the newest committed configuration without blocking, for use while ZooKeeper is running. `proposed`
 * is the version of a reconfig that the server has seen but not applied yet.
 */
export function readStoredDynamicConfigAsync({ dataDir }: Pick<DataDirs, 'dataDir'>) {
  const dynamicConfigDir = getDynamicConfigDir(dataDir);
  return enqueueVolumeTask('read', async () => {
    const [newestFile] = listVersionedFiles(dynamicConfigDir, await listNamesAsync(dynamicConfigDir));
    const committed =
      newestFile && parseConfigFile(newestFile, await readTextAsync(newestFile.path)).configuration;
    return {
      committed,
      proposed: parseProposedVersion(await readTextAsync(join(dynamicConfigDir, PROPOSED_CONFIG_FILE))),
    };
  });
}

function parseConfigFile({ path, version, isOnVolume }: VersionedFile, text: string): StoredDynamicConfig {
  const parsed = parseDynamicConfig(text, version);
  return parsed.kind === 'invalid'
    ? { kind: 'invalid', path, problem: `the file has an unsupported line: "${parsed.line}"` }
    : { kind: 'committed', configuration: { ...parsed.configuration, isOnVolume } };
}

type VersionedFile = ReturnType<typeof listVersionedFiles>[number];

/**
 * Lists the versioned configuration files, newest first. Version 0 is skipped, because it is only the initial
 * server list.
 */
function listVersionedFiles(
  dynamicConfigDir: string,
  names = listDirectory(dynamicConfigDir).map(({ name }) => name),
) {
  return names
    .map((name) => {
      const version = parseZxid(VERSIONED_FILE_PATTERN.exec(name)?.[1] ?? '0');
      return { name, path: join(dynamicConfigDir, name), version, isOnVolume: name.startsWith('zoo.cfg') };
    })
    .filter(({ version }) => version > 0n)
    .sort((a, b) => Number(b.version - a.version) || (a.isOnVolume ? -1 : 1));
}

/**
 * How many dynamic configuration files are kept for troubleshooting. zk-entrypoint deletes the older files,
 * because ZooKeeper never does.
 */
const VERSIONS_TO_KEEP = 5;

/**
 * Deletes old versions of the dynamic configuration, and the temporary files left from joining the ensemble.
 *
 * It also deletes zoo.cfg.dynamic.next unless that proposed configuration is newer than `committed`.
 * ZooKeeper would otherwise also require a quorum of the voters in the outdated proposal.
 *
 * @throws WriteFailure
 */
export function pruneDynamicConfigFiles(
  { dataDir }: DataDirs,
  committed: CommittedConfiguration | undefined,
): void {
  const dynamicConfigDir = getDynamicConfigDir(dataDir);
  const proposedVersion = parseProposedVersion(tryReadText(join(dynamicConfigDir, PROPOSED_CONFIG_FILE)));
  const isProposalObsolete =
    committed !== undefined && proposedVersion !== undefined && proposedVersion <= committed.version;
  const joinFiles = listDirectory(dynamicConfigDir, (name) => name.startsWith('joining.'));
  removeFiles(dynamicConfigDir, [
    ...listVersionedFiles(dynamicConfigDir).slice(VERSIONS_TO_KEEP),
    ...joinFiles,
    ...(isProposalObsolete ? [{ name: PROPOSED_CONFIG_FILE }] : []),
  ]);
}

/**
 * Deletes all dynamic configuration files, so that the server list from the settings applies again.
 *
 * @throws WriteFailure
 */
export function deleteDynamicConfigFiles({ dataDir }: LockedVolume): void {
  const dynamicConfigDir = getDynamicConfigDir(dataDir);
  removeFiles(
    dynamicConfigDir,
    listDirectory(
      dynamicConfigDir,
      (name) => VERSIONED_FILE_PATTERN.test(name) || name === PROPOSED_CONFIG_FILE,
    ),
  );
}

function removeFiles(dynamicConfigDir: string, files: readonly { readonly name: string }[]): void {
  for (const path of files.map(({ name }) => join(dynamicConfigDir, name)))
    wrapWriteErrors(path, () => rmSync(path, { force: true }));
}

/**
 * Parses the version of a proposed configuration, which is in the file's content rather than its name
 * (QuorumPeerConfig.writeDynamicConfig).
 */
function parseProposedVersion(text = ''): bigint | undefined {
  return parseDynamicConfig(text).configuration?.version;
}
