import { join } from 'node:path';
import type { DataDirListing } from '../../storage/data-files.ts';
import { hideCorruptSnapshot } from '../../storage/io/corrupt-snapshots.ts';
import { flushRetainedSnapshots, verifyAndFlush } from '../../storage/io/purge.ts';
import { readTxnLog } from '../../storage/io/read-data-files.ts';
import type { VerifiedSnapshots } from '../../storage/io/scan-snapshot.ts';
import { hasValidChecksum } from '../../storage/txn-log.ts';
import type { MemberContext } from '../context.ts';

/**
 * ZooKeeper purges as soon as it starts, unless the extension loads. This flushes the snapshots that it keeps. Returns
 * false if no intact snapshot would remain, so that its purge has to be turned off.
 */
export async function makeZooKeeperPurgeSafe(
  { log, state }: Pick<MemberContext, 'log' | 'state'>,
  { intact }: VerifiedSnapshots,
): Promise<boolean> {
  const { listing } = state.volume.contents;
  const { data } = listing;
  if (data.snapshots.length === 0 || state.member.config.settings.purgeIntervalHours === 0) return true;
  const retained = await flushRetainedSnapshots(data);
  if (intact !== undefined && retained.includes(intact.file)) {
    // Without a later transaction, the server overwrites that snapshot in place, so it takes a second one.
    if (data.snapshots.length <= retained.length || hasLaterLog(listing.log, intact.file.zxid)) return true;
    for (const file of retained)
      if (file.zxid < intact.file.zxid && (await verifyAndFlush(data, file))) return true;
  }
  log.write(
    'info',
    'too few of the three newest snapshots are intact and on disk, so only the supervisor purges old files until the next start',
  );
  return false;
}

/** Checks for a log that begins after `zxid` and has a transaction. A crash can leave a new log without one. */
function hasLaterLog({ path, logs }: DataDirListing, zxid: bigint): boolean {
  const next = logs.findLast((file) => file.zxid > zxid);
  let hasTransaction = false;
  if (next !== undefined)
    readTxnLog(join(path, next.name), (record) => {
      hasTransaction ||= hasValidChecksum(record);
    });
  return hasTransaction;
}

/**
 * Hides the corrupt snapshots from ZooKeeper, and adds the ACLs that the intact one lacks. The logs after the intact
 * snapshot must have been checked.
 * @throws WriteFailure
 */
export async function prepareSnapshots(
  { lockedVolume, log, state }: Pick<MemberContext, 'lockedVolume' | 'log' | 'state'>,
  { intact, corrupt }: VerifiedSnapshots,
): Promise<void> {
  if (intact === undefined) return;
  for (const file of corrupt) {
    const path = hideCorruptSnapshot(lockedVolume, file, state.member.config.distribution.version);
    log.write(
      'warn',
      `${file.name} is corrupt or unfinished, and was renamed to ${path}; ZooKeeper loads ${intact.file.name} and the transaction logs instead`,
    );
  }
  const { repairDanglingAcls } = await import('../../storage/io/repair-acls.ts');
  // If the repair fails, the server may still be able to load the snapshot.
  const message = await repairDanglingAcls(state.volume.contents.listing, intact).catch(
    (error: Error) => `the snapshot lacks ACLs (ZOOKEEPER-4689), and they cannot be added: ${error.message}`,
  );
  if (message !== undefined) log.write('warn', message);
}
