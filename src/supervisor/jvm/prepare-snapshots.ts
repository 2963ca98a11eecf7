import { hideCorruptSnapshot } from '../../storage/io/corrupt-snapshots.ts';
import { flushRetainedSnapshots } from '../../storage/io/purge.ts';
import type { VerifiedSnapshots } from '../../storage/io/scan-snapshot.ts';
import type { MemberContext } from '../context.ts';

/**
 * ZooKeeper purges as soon as it starts, unless the extension loads. This flushes the snapshots that it keeps. Returns
 * false if the intact snapshot is not among them, so that its purge has to be turned off.
 */
export async function makeZooKeeperPurgeSafe(
  { log, state }: Pick<MemberContext, 'log' | 'state'>,
  { intact }: VerifiedSnapshots,
): Promise<boolean> {
  const { data } = state.volume.contents.listing;
  if (data.snapshots.length === 0 || state.member.config.settings.purgeIntervalHours === 0) return true;
  if ((await flushRetainedSnapshots(data)).some((file) => file === intact?.file)) return true;
  log.write(
    'info',
    'none of the three newest snapshots is intact and on disk, so only the supervisor purges old files until the next start',
  );
  return false;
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
