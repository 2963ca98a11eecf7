import { hideCorruptSnapshot } from '../../storage/io/corrupt-snapshots.ts';
import type { VerifiedSnapshots } from '../../storage/io/scan-snapshot.ts';
import type { MemberContext } from '../context.ts';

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
