/** Decides whether a member can load the data of an archive, and in which epoch the restored data starts. */

import { type EnsembleName, formatEnsembleName, isOtherEnsemble } from '../config/ensemble/ensemble-name.ts';
import { formatSize, MIB } from '../util/units.ts';
import { hasFeature } from '../zookeeper/features.ts';
import { canReadDataOf, parseZooKeeperVersion } from '../zookeeper/version.ts';
import { EPOCH_SAFETY_MARGIN } from '../zookeeper/zxid.ts';
import type { Manifest } from './archive.ts';
import type { ArchiveContents } from './archive-contents.ts';

export interface VolumeSpace {
  readonly freeBytes: number;
  readonly sizeBytes: number;
}

/** The version and the resource limits of one member, which determine the archives that it can load. */
export interface MemberCapacity {
  readonly pod: string;
  /** The member's ZooKeeper version. */
  readonly zookeeper: string;
  readonly heapBytes: number;
  /** The size of the largest znode or transaction that the member's ZooKeeper can read from disk. */
  readonly maxRecordBytes: number;
  readonly hasExtendedTypes: boolean;
  readonly dataVolume: VolumeSpace;
  /** Absent if the transaction logs are on the data volume. */
  readonly logVolume?: VolumeSpace | undefined;
  /** The size of the member's newest snapshot. */
  readonly snapshotBytes: number;
}

/** The disk space that ZooKeeper preallocates for a transaction log by default (preAllocSize). */
const LOG_PREALLOCATION_BYTES = 64 * MIB;

/**
 * Returns an error message if the archive comes from a different ensemble, unless the --of flag names that
 * ensemble.
 */
export function checkArchiveEnsemble(
  { ensemble }: Manifest,
  localEnsemble: EnsembleName,
  confirmedEnsembleName: string | undefined,
): string[] {
  if (!isOtherEnsemble(localEnsemble, ensemble) || confirmedEnsembleName === ensemble.name) return [];
  return [
    `the archive is from the ensemble ${formatEnsembleName(ensemble)}, but this ensemble is ${formatEnsembleName(localEnsemble)}; to restore it anyway, add --of ${ensemble.name}`,
  ];
}

/**
 * Returns every reason why the member cannot load the archive, each with its fix. Without `contents`, only
 * the manifest is checked.
 */
export function checkMemberCanLoadArchive(
  manifest: Manifest,
  contents: ArchiveContents | undefined,
  member: MemberCapacity,
): string[] {
  const problems = [
    ...checkVersion(manifest, member),
    ...checkSpace(manifest, contents?.snapshotBytes ?? 0, member),
  ];
  if (contents === undefined) return problems;
  const { pod } = member;
  if (contents.hasTtlZnodes && !member.hasExtendedTypes)
    problems.push(
      `the archive has TTL znodes, which ${pod} would delete; add extendedTypesEnabled=true to ZK_EXTRA_CONFIG`,
    );
  if (contents.largestRecordBytes > member.maxRecordBytes)
    problems.push(
      `the archive has a znode or transaction of ${formatSize(contents.largestRecordBytes)}, which ${pod} cannot read; add -Djute.maxbuffer=${Math.ceil(contents.largestRecordBytes / MIB) * MIB} to JVMFLAGS`,
    );
  if (contents.snapshotBytes > member.heapBytes)
    problems.push(
      `the archive has ${formatSize(contents.snapshotBytes)} of data, which does not fit into the heap of ${pod} (${formatSize(member.heapBytes)}); raise the memory limit or ZK_HEAP_SIZE`,
    );
  return problems;
}

function* checkVersion({ zookeeper, files }: Manifest, member: MemberCapacity): Generator<string> {
  const archiveVersion = parseZooKeeperVersion(zookeeper);
  const targetVersion = parseZooKeeperVersion(member.zookeeper);
  if (targetVersion === undefined) return;
  const memberVersionText = `${member.pod} runs ZooKeeper ${member.zookeeper}`;
  if (archiveVersion !== undefined && !canReadDataOf(targetVersion, archiveVersion))
    yield `the archive is from ZooKeeper ${zookeeper}, but ${memberVersionText}, which may be unable to read the data; upgrade ZooKeeper first`;
  else if (
    files.some(({ name }) => /\.(gz|snappy)$/.test(name)) &&
    !hasFeature(targetVersion, 'readsPackedSnapshots')
  )
    yield `the archive has a compressed snapshot, but ${memberVersionText}, which cannot read compressed snapshots; upgrade ZooKeeper first`;
}

/**
 * Checks that the member has enough free disk space for the restore. The old data is kept, so it frees no
 * space. Room must also remain for one more snapshot and transaction log, before and after the server
 * switches to the restored data. The estimate of that snapshot ignores the logs, because they may only
 * overwrite znodes, and counting them would refuse restores that fit.
 */
function* checkSpace(
  { files }: Manifest,
  restoredSnapshotBytes: number,
  member: MemberCapacity,
): Generator<string> {
  const sumFileBytes = (prefix: string) =>
    files.reduce((total, { name, bytes }) => total + (name.startsWith(prefix) ? bytes : 0), 0);
  const { dataVolume, logVolume } = member;
  const requiredDataBytes =
    sumFileBytes('snapshot.') +
    Math.max(sumFileBytes('snapshot.'), restoredSnapshotBytes, member.snapshotBytes);
  // Also count the space that ZooKeeper preallocates for its next transaction log, up to a tenth of the
  // volume.
  const requiredLogBytes =
    sumFileBytes('log.') + Math.min(LOG_PREALLOCATION_BYTES, (logVolume ?? dataVolume).sizeBytes / 10);
  const requirements =
    logVolume === undefined
      ? [{ name: 'data volume', bytes: requiredDataBytes + requiredLogBytes, space: dataVolume }]
      : [
          { name: 'data volume', bytes: requiredDataBytes, space: dataVolume },
          { name: 'transaction log volume', bytes: requiredLogBytes, space: logVolume },
        ];
  for (const { name, bytes, space } of requirements)
    if (bytes > space.freeBytes)
      yield `the ${name} of ${member.pod} has ${formatSize(space.freeBytes)} free, but the restore needs ${formatSize(bytes)}; expand the volume, or delete the data of earlier restores with restore --delete-quarantine`;
}

/**
 * From this epoch on, zxids exceed 2^53. Clients that store a zxid as a floating-point number would then lose
 * precision.
 */
const FIRST_UNSAFE_EPOCH = 2 ** 21;
const HOUR_MS = 3_600_000;

/**
 * Chooses the epoch in which the restored data starts. It must exceed every epoch that the ensemble has used,
 * for two reasons. Clients cannot connect to a server whose zxid is lower than one they have seen. A member
 * with old data and a higher epoch would also win the leader election.
 *
 * If the volumes were lost, the last epoch is unknown. The result is therefore at least the number of hours
 * since 1970, which an ordinary ensemble's epoch never reaches.
 */
export function chooseRestoreEpoch(highestKnownEpoch: number, nowMs: number): number {
  const hoursSince1970 = Math.floor(nowMs / HOUR_MS);
  // Ignore the clock if it is many decades ahead. An epoch derived from it would be close to
  // FIRST_UNSAFE_EPOCH, where some clients lose zxid precision.
  const epoch = Math.max(
    highestKnownEpoch + EPOCH_SAFETY_MARGIN,
    hoursSince1970 < FIRST_UNSAFE_EPOCH / 2 ? hoursSince1970 : 0,
  );
  const wouldReachUnsafeEpoch = highestKnownEpoch < FIRST_UNSAFE_EPOCH && epoch >= FIRST_UNSAFE_EPOCH;
  return wouldReachUnsafeEpoch ? highestKnownEpoch + 1 : epoch;
}
