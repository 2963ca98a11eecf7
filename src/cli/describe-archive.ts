/** The text with which `backup` describes an archive that it has verified. */

import type { Manifest } from '../backup/archive.ts';
import type { VerifiedArchive } from '../backup/io/verify.ts';
import { formatPeriods, listRestorablePeriods } from '../backup/periods.ts';
import { formatSize, MIB } from '../util/units.ts';

/** The defaults of jute.maxbuffer and jute.maxbuffer.extrasize together (BinaryInputArchive). */
const DEFAULT_MAX_RECORD_BYTES = 2 * 0xfffff;

export function formatArchiveSummary({ manifest, contents }: VerifiedArchive): string {
  const warning = manifest.mark
    ? `; however, the data of that member was known to be wrong (${manifest.mark.detail})`
    : '';
  return `${describeVerifiedArchive(manifest)}${formatContentNotes(contents)}${warning}`;
}

export function formatContentNotes(contents: VerifiedArchive['contents']): string {
  const aclLoss = contents.acls.describeLoss();
  return `${formatMaxBufferNote(contents)}${aclLoss === undefined ? '' : `; however, ${aclLoss}`}`;
}

/**
 * Names the jute.maxbuffer that the data needs, if the default is too small. That can happen although the limit was never
 * raised, because the transaction that closes a session lists all of its ephemeral znodes (CloseSessionTxn).
 */
function formatMaxBufferNote({ largestRecordBytes }: VerifiedArchive['contents']): string {
  if (largestRecordBytes <= DEFAULT_MAX_RECORD_BYTES) return '';
  return `; it has a znode or transaction of ${formatSize(largestRecordBytes)}, so a server can load this data only with -Djute.maxbuffer=${Math.ceil(largestRecordBytes / MIB) * MIB} in JVMFLAGS`;
}

function describeVerifiedArchive({ member, last, files, isCommitted, isPartial, takenAt }: Manifest): string {
  const formattedSize = formatSize(files.reduce((sum, file) => sum + file.bytes, 0));
  if (isPartial)
    return `verified: the backup of ${member} (zxid ${last.zxid}), ${formattedSize}, can be restored, but it ends at ${takenAt} and lacks all later writes${isCommitted ? '' : ' (its last transactions may be uncommitted)'}`;
  const notServingNote = isCommitted
    ? ''
    : ' (the member was not serving, so it may be behind, and its last transactions may be uncommitted)';
  return `verified: the backup of ${member} up to ${last.time} (zxid ${last.zxid}), ${formattedSize}, is complete and can be restored${notServingNote}`;
}

export function formatArchiveDetails(archive: VerifiedArchive): string[] {
  const { ensemble, members, zookeeper, takenAt, files } = archive.manifest;
  return [
    formatArchiveSummary(archive),
    `ensemble    ${ensemble.name ?? 'unknown'}, ZooKeeper ${zookeeper}, members ${members.join(' ')}`,
    `taken       ${takenAt}`,
    `restorable  ${formatPeriods(listRestorablePeriods({ fromMs: archive.earliestMs, toMs: archive.latestMs }, archive.chain))}`,
    ...files.map(({ name, bytes }) => `${name}  ${formatSize(bytes)}`),
  ];
}
