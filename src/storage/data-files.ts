import type { Settings } from '../config/settings/table.ts';
import { hasFeature } from '../zookeeper/features.ts';
import type { ZooKeeperVersion } from '../zookeeper/version.ts';
import { parseZxid } from '../zookeeper/zxid.ts';

/** A snapshot or a transaction log, as described by its file name. */
export interface DataFile {
  readonly name: string;
  /**
   * The zxid in the file name. For a snapshot, it is the last zxid when writing began. For a log, it is the
   * first transaction.
   */
  readonly zxid: bigint;
  /** The compression format, which the file extension determines (ZooKeeper's SnapStream). */
  readonly compression: 'plain' | 'gz' | 'snappy';
}

/** The listing of one `version-2` directory. Snapshots and logs are sorted newest first. */
export interface DataDirListing {
  /** The path of the `version-2` directory. */
  readonly path: string;
  readonly snapshots: readonly DataFile[];
  readonly logs: readonly DataFile[];
  /** All file names that ZooKeeper recognizes, including the epoch files. */
  readonly names: readonly string[];
  /**
   * Set if the directory could not be listed. The text follows the path in a message, for example "is not a
   * directory".
   */
  readonly problem?: string;
}

/** The listings of dataDir and dataLogDir. They are the same object if both settings name one directory. */
export interface VolumeListing {
  readonly data: DataDirListing;
  readonly log: DataDirListing;
}

/**
 * What a volume contains: no data (`empty`), only the initial files of a server that has never served clients
 * (`created`), or real data (`served`).
 */
export type VolumeDataState = 'empty' | 'created' | 'served';

/**
 * Determines from the file names and currentEpoch whether a volume has real data. A server that has never
 * served clients has only snapshot.0, no transaction log, and an epoch of 0 or -1.
 */
export function classifyVolumeData(listing: VolumeListing, epoch: number): VolumeDataState {
  const { data, log } = listing;
  // If a directory cannot be listed, assume that it holds data, to be safe.
  if (data.problem !== undefined || log.problem !== undefined) return 'served';
  if (isVolumeEmpty(listing)) return 'empty';
  const hasOnlyInitialSnapshot = [...data.snapshots, ...log.snapshots].every(({ zxid }) => zxid === 0n);
  return hasOnlyInitialSnapshot && data.logs.length + log.logs.length === 0 && epoch <= 0
    ? 'created'
    : 'served';
}

/**
 * Checks whether the volume has neither snapshots nor transaction logs. Epoch files alone do not count as
 * data.
 */
export function isVolumeEmpty({ data, log }: VolumeListing): boolean {
  return [data, log].every(({ snapshots, logs }) => snapshots.length === 0 && logs.length === 0);
}

/** Marks a snapshot of an interrupted sync. ZooKeeper does not load it (Util.getZxidFromName). */
export const UNUSABLE_SNAPSHOT_PREFIX = 'snapshot.unusable.';
/** Precedes the name of a snapshot with writes that a leader has discarded. After a rollback, it can be their only copy. */
export const DISCARDED_PREFIX = 'discarded.';
/** How many copies of each kind of quarantined data are kept. Older ones are deleted. */
export const MAX_QUARANTINED_COPIES = 2;

/** Matches the non-negative hexadecimal numbers that Java's Long.parseLong accepts. */
const HEX_ZXID = /^\+?[0-9a-f]{1,40}$/i;
const FIRST_INVALID_ZXID = 2n ** 63n;

/** Matches the epoch files, and the temporary files that ZooKeeper creates while it updates them. */
const EPOCH_FILE_NAME = /^(acceptedEpoch|currentEpoch|updatingEpoch)(\.tmp)?$/;

/**
 * Checks whether a file name is that of a snapshot, a transaction log or an epoch file. ZooKeeper ignores all
 * other files in `version-2`.
 */
export function isZooKeeperFileName(name: string): boolean {
  return parseFileName(name) !== undefined || EPOCH_FILE_NAME.test(name);
}

/**
 * Classifies and sorts the file names in `version-2` as ZooKeeper does (Util.getZxidFromName). Since 3.6,
 * ZooKeeper ignores any suffix after the zxid, so it also reads `snapshot.5.tmp` and `log.5.bak`. Earlier
 * versions skip such files.
 */
export function parseDataDirListing(
  path: string,
  names: readonly string[],
  version?: ZooKeeperVersion,
): DataDirListing {
  const acceptsSuffix = version === undefined || hasFeature(version, 'allowsFileNameSuffix');
  const files = names
    .flatMap((name) => parseFileName(name) ?? [])
    .filter(({ suffix }) => acceptsSuffix || suffix === '')
    .sort((a, b) => Number(b.file.zxid - a.file.zxid));
  const selectFilesOfKind = (wantedKind: string) =>
    files.flatMap(({ kind, file }) => (kind === wantedKind ? [file] : []));
  return { path, names, snapshots: selectFilesOfKind('snapshot'), logs: selectFilesOfKind('log') };
}

/** Splits a file name into its kind, its zxid and the suffix after the zxid. */
function parseFileName(name: string): { kind: string; file: DataFile; suffix: string } | undefined {
  // Remove trailing dots first, to match Java's String.split, which drops empty parts at the end.
  const [kind = '', hexZxid = '', ...suffixParts] = name.replace(/\.+$/, '').split('.');
  if ((kind !== 'snapshot' && kind !== 'log') || !HEX_ZXID.test(hexZxid)) return undefined;
  const zxid = parseZxid(hexZxid.replace('+', ''));
  if (zxid >= FIRST_INVALID_ZXID) return undefined;
  // The last file extension determines a snapshot's compression (SnapStream.getStreamMode). Transaction logs
  // are never compressed.
  const extension = kind === 'snapshot' ? suffixParts.at(-1)?.toLowerCase() : undefined;
  const compression = extension === 'gz' || extension === 'snappy' ? extension : 'plain';
  return { kind, file: { name, zxid, compression }, suffix: suffixParts.join('.') };
}

export type DataDirs = Pick<Settings, 'dataDir' | 'dataLogDir'>;
