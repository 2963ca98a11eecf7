import { getMaxRecordBytes } from '../../config/max-record-size.ts';
import type { MemberContext } from '../context.ts';

/**
 * Prepares the snapshots for a server without the Java extension, which handles the same defects in memory
 * (TolerantTree.java). It hides the corrupt snapshots, and adds the ACLs that the intact one lacks.
 * @throws WriteFailure
 */
export async function prepareSnapshots({
  lockedVolume,
  log,
  signal,
  state,
}: Pick<MemberContext, 'lockedVolume' | 'log' | 'signal' | 'state'>): Promise<void> {
  const { listing } = state.volume.contents;
  if (listing.data.snapshots.length === 0) return;
  const { findIntactSnapshot } = await import('../../storage/io/scan-snapshot.ts');
  const { findCorruptSnapshots, hideCorruptSnapshot } = await import('../../storage/io/corrupt-snapshots.ts');
  const { repairDanglingAcls } = await import('../../storage/io/repair-acls.ts');
  const { input, distribution } = state.member.config;
  const intact = await findIntactSnapshot(listing.data, getMaxRecordBytes(input));
  state.updateObservation({ expectedSnapshotZxid: intact?.file.zxid });
  const corruptFiles = intact === undefined ? [] : await findCorruptSnapshots(listing.data, intact.file);
  // An exiting supervisor may have released the volume lock.
  if (signal.aborted) return;
  for (const file of corruptFiles) {
    const path = hideCorruptSnapshot(lockedVolume, file, distribution.version);
    log.write(
      'warn',
      `${file.name} is corrupt or unfinished, and was renamed to ${path}; ZooKeeper loads ${intact?.file.name} and the transaction logs instead`,
    );
  }
  // If the repair fails, the server may still be able to load the snapshot.
  const message = await repairDanglingAcls(listing, intact).catch(
    (error: Error) => `the snapshot lacks ACLs (ZOOKEEPER-4689), and they cannot be added: ${error.message}`,
  );
  if (message !== undefined) log.write('warn', message);
}
