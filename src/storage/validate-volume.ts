import { createFinding, type Finding } from '../findings/finding.ts';
import type { Platform } from '../util/mounts.ts';
import { pluralize } from '../util/units.ts';
import { hasFeature } from '../zookeeper/features.ts';
import {
  formatZooKeeperVersion,
  parseZooKeeperVersion,
  type ZooKeeperVersion,
} from '../zookeeper/version.ts';
import { formatZxid } from '../zookeeper/zxid.ts';
import type { DataDirListing, DataFile, VolumeListing } from './data-files.ts';
import { adviseResyncOrRestore } from './load-errors.ts';
import { checkMountPersistence, isAnonymousVolume, type MountedDirectory } from './mounts.ts';
import {
  applyConsents,
  type ConsentChecker,
  type OverridableError,
  type OverrideResult,
} from './overridable-errors.ts';
import {
  checkLogsWithoutSnapshot,
  checkNewestLog,
  checkTruncatedSnapshots,
  createGapFinding,
  isLostEnd,
  type VolumeContents,
} from './snapshot-findings.ts';

/** Everything that was read from the file system to validate a volume. */
export interface VolumeObservation {
  readonly contents: VolumeContents;
  /** Directories with snapshots or transaction logs that ZooKeeper would not read. */
  readonly misplaced: readonly DataDirListing[];
  /** The transaction log directory of the last startup, if it no longer exists. */
  readonly lostLogDir: string | undefined;
  readonly mounted: readonly MountedDirectory[];
  readonly platform: Platform;
}

/** Describes the server that is about to start on the volume. */
export interface VolumeValidationOptions {
  readonly version: ZooKeeperVersion;
  readonly lastStart: LastStart | undefined;
  readonly consents: ConsentChecker | undefined;
  /** True if a server without peers, from which it could get missing data, starts on a volume without a state file. */
  readonly isSoleMigration?: boolean;
  /** True if the ensemble has other members. */
  readonly hasPeers?: boolean;
  /** The zxid of a multi in the transaction log that this server would apply only in part. */
  readonly newerMulti?: bigint | undefined;
}

/** The ZooKeeper version and the transaction log directory of the last startup, from the state file. */
export interface LastStart {
  readonly zookeeper: string;
  readonly dataLogDir: string;
}

/**
 * Reports volume problems that ZooKeeper would not notice at startup, such as data in a directory that it
 * does not read, or a gap in the transaction logs. Problems that ZooKeeper detects itself are handled in
 * load-errors.ts.
 */
export function validateVolume(volume: VolumeObservation, options: VolumeValidationOptions): OverrideResult {
  const { contents, misplaced, mounted, platform } = volume;
  const { version, lastStart, consents } = options;
  const { listing, accessError } = contents;
  const accessErrors = accessError === undefined ? checkListingErrors(listing) : [accessError];
  // The other checks would be misleading if some files cannot be read.
  if (accessErrors.length > 0) return { findings: accessErrors, usedConsents: [] };
  const mountProblems = checkMountPersistence(mounted, platform);
  // If the user chose ephemeral storage such as an emptyDir, lost transaction logs are not an error, because
  // a warning already covers that risk. An anonymous volume does not count as such a choice, because the
  // container runtime creates it automatically.
  const isLogLossAccepted =
    mountProblems.length > 0 && !mounted.some(({ mount }) => isAnonymousVolume(mount));
  const { gap } = contents;
  // Logs that are missing or misplaced as a whole have their own errors, which say where to look for them.
  const hasLogsElsewhere = volume.lostLogDir !== undefined || misplaced.length > 0;
  const lostEnd = gap !== undefined && isLostEnd(gap) ? gap : undefined;
  const mayLackLogs = options.isSoleMigration === true && !hasLogsElsewhere && listing.log.logs.length === 0;
  const migratedSnapshot = mayLackLogs && contents.hasSnapshot ? listing.data.snapshots[0] : undefined;
  const overrideResult = applyConsents(
    [
      ...checkLogsWithoutSnapshot(contents, version, {
        lastVersion: lastStart?.zookeeper,
        hasPeers: options.hasPeers === true,
      }),
      ...checkNewestLog(contents),
      ...(isLogLossAccepted ? [] : reportLostLogs(listing, volume.lostLogDir)),
      ...(lostEnd === undefined || hasLogsElsewhere
        ? []
        : [{ ...createGapFinding(listing, lostEnd), kind: 'empty-volume' } as const]),
      ...(migratedSnapshot !== undefined && migratedSnapshot.zxid > 0n
        ? [
            {
              ...describeMissingLogs(listing, migratedSnapshot),
              kind: 'empty-volume',
              code: 'ZK-VOLUME-070',
            } as const,
          ]
        : []),
      ...checkDowngrade(lastStart, version, listing),
      ...checkNewerMulti(options, listing),
    ],
    consents,
  );
  const findings = [
    ...misplaced.map((directory) => createMisplacedFilesError(directory, listing)),
    ...checkTruncatedSnapshots(contents, version),
    ...(gap === undefined || lostEnd !== undefined ? [] : [createGapFinding(listing, gap)]),
    // A server that has never had a client has only snapshot.0, so that case is not refused.
    ...(migratedSnapshot?.zxid === 0n
      ? [createFinding('ZK-VOLUME-071', describeMissingLogs(listing, migratedSnapshot))]
      : []),
    ...overrideResult.findings,
    ...mountProblems,
  ];
  return { findings, usedConsents: overrideResult.usedConsents };
}

function checkListingErrors({ data, log }: VolumeListing): Finding[] {
  const remedy = adviseResyncOrRestore(
    (advice) => `check the mount and the disk; if the volume is corrupt: ${advice}`,
  );
  return [...new Set([data, log])].flatMap(({ path: subject, problem }) =>
    problem === undefined
      ? []
      : [createFinding('ZK-FILE-001', { subject, problem: `the directory ${problem}`, remedy })],
  );
}

function createMisplacedFilesError(
  { path, snapshots, logs }: DataDirListing,
  { data, log }: VolumeListing,
): Finding {
  const fileCountsText = `${pluralize(snapshots.length, 'snapshot')} and ${pluralize(logs.length, 'transaction log')}`;
  return createFinding('ZK-VOLUME-013', {
    subject: path,
    problem: `the directory contains ${fileCountsText} that ZooKeeper would ignore, because it reads snapshots from ${data.path} and transaction logs from ${log.path}`,
    remedy:
      'set ZK_DATA_DIR and ZK_DATA_LOG_DIR back to their previous values, or move the files while ZooKeeper is stopped; files of another server must be moved off this volume',
  });
}

/**
 * Reports that the transaction log directory of the last startup no longer exists. ZooKeeper always creates
 * that directory, so its absence means that the log volume was replaced or is not mounted.
 */
function reportLostLogs({ data }: VolumeListing, lostLogDir: string | undefined): OverridableError[] {
  if (lostLogDir === undefined || data.snapshots.length === 0) return [];
  return [
    {
      kind: 'empty-volume',
      code: 'ZK-VOLUME-054',
      subject: lostLogDir,
      problem: `the transaction log directory of the last startup no longer exists, so ZooKeeper would start without the transactions since ${data.snapshots[0]?.name}`,
      remedy: adviseResyncOrRestore(
        (advice) =>
          `reattach the transaction log volume and keep it for as long as the data volume exists; alternatively, ${advice}`,
      ),
    },
  ];
}

/** Describes a volume from another image that has a snapshot, but not the transaction logs that ZooKeeper keeps with it. */
function describeMissingLogs({ data, log }: VolumeListing, snapshot: DataFile) {
  return {
    subject: log.path,
    problem: `the directory has no transaction log, so ZooKeeper would start without any writes since ${data.path}/${snapshot.name}`,
    remedy:
      'mount the volume with the transaction logs of the previous server (in Docker, often an anonymous volume: see docker volume ls), and set ZK_DATA_LOG_DIR to its path',
  };
}

/**
 * Reports a downgrade from ZooKeeper 3.6 or later to an earlier version, which cannot read all of the newer
 * data format (ZOOKEEPER-3114).
 */
function checkDowngrade(
  lastStart: LastStart | undefined,
  version: ZooKeeperVersion,
  { data }: VolumeListing,
): OverridableError[] {
  const previousVersion = lastStart && parseZooKeeperVersion(lastStart.zookeeper);
  if (
    previousVersion === undefined ||
    !hasFeature(previousVersion, 'digestsInFiles') ||
    hasFeature(version, 'digestsInFiles')
  )
    return [];
  return [
    {
      kind: 'downgrade',
      code: 'ZK-VOLUME-014',
      subject: data.path,
      problem: `the data was last used by ZooKeeper ${formatZooKeeperVersion(previousVersion)}, but this image has the older version ${formatZooKeeperVersion(version)}`,
      remedy: `use ZooKeeper ${formatZooKeeperVersion(previousVersion)} or later`,
    },
  ];
}

function checkNewerMulti(
  { newerMulti, version }: VolumeValidationOptions,
  { log }: VolumeListing,
): OverridableError[] {
  if (newerMulti === undefined) return [];
  return [
    {
      kind: 'downgrade',
      code: 'ZK-VOLUME-014',
      subject: log.path,
      problem: `ZooKeeper ${formatZooKeeperVersion(version)} would apply only a part of the multi at zxid ${formatZxid(newerMulti)}, which a newer version has written`,
      remedy:
        'use ZooKeeper 3.8.2 or later; to downgrade a single server anyway, first stop its clients and restart it with the newer version, which writes a snapshot',
    },
  ];
}
