import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readTxnLog } from '../../../src/storage/io/read-data-files.ts';
import { epochOfZxid } from '../../../src/zookeeper/zxid.ts';
import type { ContainerExit } from '../kubelet/container-exit.ts';
import type { ClusterMember } from './cluster-member.ts';

/** A known ZooKeeper bug that corrupts a volume, regardless of how the server was started. */
export type ZooKeeperDefect = 'gap' | 'corrupt log' | 'dirty snapshot';

/** The record of a volume that was wiped because of a known ZooKeeper bug. */
export interface WipedVolume {
  readonly member: string;
  readonly atMs: number;
  readonly defect: ZooKeeperDefect;
}

const LOG_TAIL_CHARS = 20_000;

/**
 * Checks whether transactions are missing from the transaction log of a stopped member. Before ZooKeeper
 * 3.9.3, a follower can skip transactions when its leader disappears or its disk is full (ZOOKEEPER-4712).
 * The follower later starts from that log without an error.
 */
export function hasLogGap({ volume }: ClusterMember): boolean {
  const listFilesByZxid = (subdirectory: string, filePrefix: string) => {
    const path = join(volume.path, subdirectory, 'version-2');
    const names = readdirSync(path).filter((name) => name.startsWith(`${filePrefix}.`));
    const files = names.map((name) => ({ path: join(path, name), zxid: BigInt(`0x${name.split('.')[1]}`) }));
    return files.toSorted((a, b) => (a.zxid < b.zxid ? -1 : 1));
  };
  let lastZxid = listFilesByZxid('data', 'snapshot').at(-1)?.zxid ?? -1n;
  let hasGap = false;
  for (const { path } of listFilesByZxid('log', 'log'))
    readTxnLog(path, ({ zxid }) => {
      // Within one epoch, zxids are consecutive.
      hasGap ||= epochOfZxid(zxid) === epochOfZxid(lastZxid) && zxid > lastZxid + 1n;
      if (zxid > lastZxid) lastZxid = zxid;
    });
  return hasGap;
}

/**
 * Checks whether a startup failed because of a gap in the transaction log. ZooKeeper before 3.9.3 can create
 * such a gap (ZOOKEEPER-4712), and 3.9.4 or later refuses to start from it. Returns true only for a member
 * that has run another ZooKeeper version. For any other member, a gap fails the test.
 */
export function exitedDueToLogGap(member: ClusterMember, { exitCode }: ContainerExit): boolean {
  if (exitCode !== 1 || !member.hasChangedVersion) return false;
  return reportsLogGap(readFileSync(join(member.directory, 'output.log'), 'utf8').slice(-LOG_TAIL_CHARS));
}

/**
 * Checks whether a startup failed because a full disk corrupted the transaction log. When the disk is full, a
 * follower can write half a record and keep running. After it rejoins, it appends the next record at the
 * wrong offset (seen on 3.9.6). Returns true only if the test has filled the member's volume.
 */
export function exitedDueToCorruptLog(member: ClusterMember, { exitCode }: ContainerExit): boolean {
  if (exitCode !== 1 || !member.volume.hasBeenFull) return false;
  return reportsCorruptLog(readFileSync(join(member.directory, 'output.log'), 'utf8').slice(-LOG_TAIL_CHARS));
}

/** Matches the error that `BinaryInputArchive.checkLength` throws for a transaction log record. */
export function reportsCorruptLog(output: string): boolean {
  return /Unreasonable length = \d+\n(?:\tat .*\n){1,3}\tat .*\bUtil\.readTxnBytes\(/.test(output);
}

/** Matches the error that `ZKDatabase.addCommittedProposal` logs in 3.9.4 and later. */
export function reportsLogGap(output: string): boolean {
  return /Committed proposal cached out of order: 0x[0-9a-f]+ is not the next proposal of 0x/.test(output);
}

/**
 * Detects in the server logs that a member has loaded a snapshot with uncommitted writes (ZOOKEEPER-1549). A
 * leader that has lost quorum can write such a snapshot. When that server rejoins, it truncates its
 * transaction log but reloads the snapshot. Its znodes then differ from those of the other members. The
 * extension prevents this, so its attempts do not count.
 */
export class DirtySnapshotDetector {
  #readOffsets = new Map<string, number>();

  /** Checks the output that the member has written since the previous call. */
  hasLoggedDirtySnapshot({ name, directory }: Pick<ClusterMember, 'name' | 'directory'>): boolean {
    const output = readFileSync(join(directory, 'output.log'));
    const readOffset = this.#readOffsets.get(name) ?? 0;
    this.#readOffsets.set(name, output.length);
    return reportsDirtySnapshot(output.subarray(readOffset).toString('latin1'));
  }
}

/**
 * Checks whether a server log shows that uncommitted writes were reloaded. The sign is that
 * `ZKDatabase.loadDataBase` loaded a higher zxid than `Learner.syncWithLeader` had just truncated the
 * transaction log to.
 */
export function reportsDirtySnapshot(output: string): boolean {
  const truncations = output.matchAll(
    /Truncating log to get in sync with the leader 0x([0-9a-f]+)$(?:(?!Exception when|Exception: ).)*?highest zxid is 0x([0-9a-f]+)/gms,
  );
  return [...truncations].some(
    ([, truncatedToZxid, loadedZxid]) => BigInt(`0x${loadedZxid}`) > BigInt(`0x${truncatedToZxid}`),
  );
}
