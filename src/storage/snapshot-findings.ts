import { createFinding, type Finding } from '../findings/finding.ts';
import { pluralize } from '../util/units.ts';
import { hasFeature } from '../zookeeper/features.ts';
import {
  formatZooKeeperVersion,
  parseZooKeeperVersion,
  type ZooKeeperVersion,
} from '../zookeeper/version.ts';
import { epochOfZxid } from '../zookeeper/zxid.ts';
import type { DataFile, VolumeListing } from './data-files.ts';
import type { EpochFiles } from './epochs.ts';
import type { IgnoredTransactions } from './ignored-transactions.ts';
import { adviseResyncOrRestore } from './load-errors.ts';
import { type ChainGap, describeGap } from './log-gaps.ts';
import type { LogsOnly } from './logs-only.ts';
import type { OverridableError } from './overridable-errors.ts';

/** The result of inspecting the snapshots, transaction logs and epoch files of a volume. */
export interface VolumeContents {
  readonly listing: VolumeListing;
  /**
   * The error for the first data file that the current user cannot access, if any. If it is set, the other
   * volume checks are skipped.
   */
  readonly accessError: Finding | undefined;
  readonly epochs: EpochFiles;
  /** The value that startup must write to currentEpoch to complete an interrupted sync, if any. */
  readonly unrecordedEpoch?: string | undefined;
  /** True if at least one snapshot looks complete enough for ZooKeeper to try loading it. */
  readonly hasSnapshot: boolean;
  /** Set if transactions are missing from the logs. ZooKeeper would replay the logs without noticing that. */
  readonly gap: ChainGap | undefined;
  /** Set if the volume has no snapshot although ZooKeeper needs one, and its logs may be the whole history. */
  readonly logsOnly?: LogsOnly | undefined;
  /** Set if the newest transaction log is corrupt in the middle. */
  readonly ignoredTransactions?: IgnoredTransactions | undefined;
  /**
   * The file names of the snapshots that ZooKeeper must not load. Startup renames these files, and `listing`
   * omits them.
   */
  readonly unusableSnapshots: readonly string[];
}

/** Checks whether a volume has transaction logs but no snapshot, and the given ZooKeeper version refuses that. */
export function lacksNeededSnapshot({ data, log }: VolumeListing, version: ZooKeeperVersion): boolean {
  return data.snapshots.length === 0 && log.logs.length > 0 && hasFeature(version, 'needsSnapshot');
}

/**
 * Checks whether a volume may be intact without a snapshot, because ZooKeeper 3.4 may have written it. `lastVersion` is
 * the ZooKeeper version in its state file.
 */
export function mayNeverHaveHadSnapshot(lastVersion: string | undefined): boolean {
  const version = parseZooKeeperVersion(lastVersion ?? '');
  return version === undefined || !hasFeature(version, 'snapshotAtStart');
}

/**
 * Reports a volume that has lost its snapshots, or for which nothing can show that it never had one. If other members
 * may show that, quorum/startup/missing-snapshot.ts decides.
 */
export function checkLogsWithoutSnapshot(
  { listing, logsOnly }: VolumeContents,
  version: ZooKeeperVersion,
  { lastVersion, hasPeers }: { readonly lastVersion: string | undefined; readonly hasPeers: boolean },
): OverridableError[] {
  const { data, log } = listing;
  if (!lacksNeededSnapshot(listing, version)) return [];
  const mayBeIntact = logsOnly !== undefined && mayNeverHaveHadSnapshot(lastVersion);
  if (mayBeIntact && (logsOnly.isComplete || hasPeers)) return [];
  const verdict = mayBeIntact
    ? 'nothing shows that they have all the data'
    : 'a snapshot or a log has been lost';
  return [
    {
      kind: 'trust-empty-snapshots',
      code: 'ZK-VOLUME-004',
      subject: data.path,
      problem: `the directory has no snapshot, but ${log.path} has ${pluralize(log.logs.length, 'transaction log')}, so ZooKeeper ${formatZooKeeperVersion(version)} would exit with code 1; ${verdict}`,
      remedy: adviseResyncOrRestore(
        (advice) =>
          `${advice} (a ZK_CONSENT token overrides this error by enabling snapshot.trust.empty for one startup; use it only if the volume never had a snapshot with data)`,
      ),
    },
  ];
}

/**
 * Reports a volume on which every snapshot is truncated. ZooKeeper skips such snapshots
 * (FileSnap.findNValidSnapshots), so it would exit or start without their data.
 */
export function* checkTruncatedSnapshots(
  contents: VolumeContents,
  version: ZooKeeperVersion,
): Generator<Finding> {
  const { data } = contents.listing;
  if (contents.hasSnapshot || data.snapshots.length === 0 || hasOnlyDiscardableSnapshots(contents, version))
    return;
  yield createFinding('ZK-VOLUME-005', {
    subject: data.path,
    problem: `the directory has no complete snapshot (found ${data.snapshots.map(({ name }) => name).join(', ')}), so ZooKeeper would exit or start without its data`,
    // snapshot.0 contains no transactions, so if it is the only snapshot, it can be moved away without losing
    // data.
    remedy: data.snapshots.every(({ zxid }) => zxid === 0n)
      ? 'move snapshot.0 out of the directory, because it has no transactions (if there are transaction logs, the next startup may ask you to confirm with ZK_CONSENT)'
      : adviseResyncOrRestore(),
  });
}

/**
 * Reports corruption in the middle of the newest transaction log. An operator can override this error,
 * because it does not always mean data loss. A power failure can cause the same symptom if the disk reordered
 * writes that were never acknowledged.
 */
export function checkNewestLog({ listing, ignoredTransactions }: VolumeContents): OverridableError[] {
  if (ignoredTransactions === undefined) return [];
  const { file, offset } = ignoredTransactions;
  return [
    {
      kind: 'empty-volume',
      code: 'ZK-VOLUME-051',
      subject: `${listing.log.path}/${file.name}`,
      problem: `the transaction log is corrupt at offset ${offset}, and ZooKeeper would silently ignore the valid transactions after that point`,
      remedy: adviseResyncOrRestore(),
    },
  ];
}

/**
 * Checks whether the data is intact but ends earlier than it once did. An operator can accept that loss, unlike a gap in
 * the middle, which would leave a state that the ensemble never had.
 */
export function isLostEnd(gap: ChainGap): boolean {
  return gap.kind === 'lost-transactions' && gap.isAtEnd;
}

/** Creates the startup error for transactions that are missing from the logs or cannot be read. */
export function createGapFinding({ data, log }: VolumeListing, gap: ChainGap): Finding {
  const subject = 'file' in gap ? `${log.path}/${gap.file.name}` : log.path;
  switch (gap.kind) {
    case 'unreached-snapshot':
      return createDamagedSnapshotFinding({ data, log }, gap.file, gap);
    case 'bad-header':
      return createFinding('ZK-VOLUME-007', {
        subject,
        problem: 'the header of the transaction log is corrupt',
        remedy: adviseResyncOrRestore(),
      });
    default:
      return createFinding(
        gap.kind === 'missing-transactions' && isWithinEpoch(gap) ? 'ZK-VOLUME-051' : 'ZK-VOLUME-054',
        {
          subject,
          problem: `the transaction history is incomplete: ${describeGap(gap)}`,
          remedy: adviseResyncOrRestore(),
        },
      );
  }
}

/** Creates the startup error for a snapshot that cannot be read. `gap` follows the snapshot before it. */
export function createDamagedSnapshotFinding(
  { data }: VolumeListing,
  snapshot: DataFile,
  gap: ChainGap,
): Finding {
  return createFinding('ZK-VOLUME-005', {
    subject: `${data.path}/${snapshot.name}`,
    problem: `the snapshot cannot be read, and an older snapshot cannot safely replace it: ${describeGap(gap)}`,
    remedy: adviseResyncOrRestore(),
  });
}

function isWithinEpoch({ after, next }: { after: bigint; next: bigint }): boolean {
  return epochOfZxid(after) === epochOfZxid(next);
}

/**
 * Checks whether all snapshots are unreadable but can be discarded without losing data. That applies only to
 * snapshot.0, which has no transactions. A standalone server rewrites that file at every startup, and a
 * leader at every election. If there are transaction logs, snapshot.0 is still needed, because only ZooKeeper
 * 3.4 reads logs without a snapshot.
 */
export function hasOnlyDiscardableSnapshots(
  { listing, hasSnapshot }: VolumeContents,
  version: ZooKeeperVersion,
): boolean {
  const { data, log } = listing;
  if (hasSnapshot || data.snapshots.length === 0) return false;
  const doLogsNeedSnapshot = log.logs.length > 0 && hasFeature(version, 'needsSnapshot');
  return !doLogsNeedSnapshot && data.snapshots.every(({ zxid }) => zxid === 0n);
}
