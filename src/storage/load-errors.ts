import type { FindingCode } from '../findings/catalog.ts';
import { createFinding, type Finding } from '../findings/finding.ts';
import { escapeControlChars } from '../util/escape.ts';
import type { PlatformAdvice } from '../util/platform-advice.ts';
import { MIB } from '../util/units.ts';
import { epochOfZxid } from '../zookeeper/zxid.ts';

/** Describes the data that ZooKeeper failed to load, so that its error can be diagnosed. */
export interface LoadErrorContext {
  /** The path of the `version-2` directory with the snapshots. */
  readonly data: string;
  /** The path of the `version-2` directory with the transaction logs. */
  readonly log: string;
  /** Checks whether a transaction log has a record of this length with a correct checksum. */
  hasIntactRecord(bytes: number): boolean;
  /** The newest snapshot, if it has a correct checksum. */
  readonly intactSnapshot?: { readonly largestZnodeBytes: number } | undefined;
  /** The size of the largest znode or transaction that the server can read. */
  readonly maxRecordBytes: number;
}

/** The advice for a member with corrupt data. It begins with the way that loses the least. */
export function adviseResyncOrRestore(extend = (advice: string) => advice, repair?: string): PlatformAdvice {
  const otherwise = repair === undefined ? 'otherwise' : `otherwise, ${repair}; failing that,`;
  const advise = (resync: string, program: string) =>
    extend(
      `if the other members have quorum, let this member join with an empty volume (${resync}); ${otherwise} keep every volume, put the members on hold (see docs/recovery.md), and look for intact data with ${program} recover --dry-run; only if there is none, restore a backup`,
    );
  const withoutKubectl = advise(
    'stop it, and rename version-2 in its data and log directories',
    'zk-entrypoint',
  );
  return {
    kubernetes: advise('kubectl zk replace-volume POD', 'kubectl zk'),
    docker: withoutKubectl,
    machine: withoutKubectl,
  };
}

/** Correcting an epoch file loses no write, so it comes before a recovery. */
const adviseEpochRepair = (repair: string) => adviseResyncOrRestore(undefined, repair);

/** The message that ZooKeeper logs when it cannot read any snapshot (FileSnap.deserialize). */
export const NO_VALID_SNAPSHOT_MESSAGE = 'Not able to find valid snapshots';

interface LoadErrorPattern {
  readonly pattern: RegExp;
  readonly code: FindingCode;
  readonly directory: 'data' | 'log';
  /** Builds the remedy from the regular expression match. The default is to resync or restore the member. */
  remedy?(match: readonly string[]): string | PlatformAdvice;
}

/** The errors with which ZooKeeper 3.4 to 3.9 rejects its data at startup. */
const LOAD_ERRORS: readonly LoadErrorPattern[] = [
  // The acceptedEpoch file does not contain a number (QuorumPeer.readLongFromFile). The highest acceptedEpoch
  // of all members is a safe replacement, because a leader saves a new epoch before it proposes it
  // (Leader.getEpochToPropose). A lower value could let this member follow an outdated leader.
  {
    pattern: /Found .* in \/.*\/acceptedEpoch(\.tmp)?$/m,
    code: 'ZK-VOLUME-010',
    directory: 'data',
    remedy: () =>
      adviseEpochRepair('write the highest acceptedEpoch of all members into the acceptedEpoch file'),
  },
  // The currentEpoch file does not contain a number. Leader election compares currentEpoch before the zxid
  // (FastLeaderElection), so a value that is too high would let stale data win.
  {
    pattern: /Found .* in \/.*\/\w+Epoch(\.tmp)?$/m,
    code: 'ZK-VOLUME-010',
    directory: 'data',
    remedy: () => adviseEpochRepair('write the epoch of its newest transaction into the currentEpoch file'),
  },
  // currentEpoch is lower than the epoch of the last zxid, which QuorumPeer.loadDataBase prints in decimal.
  // The remedy must not lower acceptedEpoch, because that could let this member follow an outdated leader.
  {
    pattern: /The current epoch, [\da-f]+, is older than the last zxid, (\d+)/,
    code: 'ZK-VOLUME-010',
    directory: 'data',
    remedy: ([, zxid = '']) =>
      adviseEpochRepair(
        `if you are sure that the data belongs to this member, write ${epochOfZxid(BigInt(zxid))} into currentEpoch, and into acceptedEpoch only if that is lower`,
      ),
  },
  // Either file may be the corrupt one. Copying a currentEpoch that is too high would let stale data win an election.
  {
    pattern: /The accepted epoch, [\da-f]+ is less than the current epoch, [\da-f]+/,
    code: 'ZK-VOLUME-010',
    directory: 'data',
    remedy: () =>
      adviseEpochRepair(
        'write the epoch of its newest transaction into currentEpoch, and the highest acceptedEpoch of all members (at least that epoch) into acceptedEpoch',
      ),
  },
  // The header of a transaction log is corrupt (FileTxnLog).
  { pattern: /Transaction log: .* has invalid magic number/, code: 'ZK-VOLUME-007', directory: 'log' },
  {
    pattern: /EOFException.*\n(?:\tat .*\n)*?\tat .*\.FileTxnLog/,
    code: 'ZK-VOLUME-007',
    directory: 'log',
    remedy: () =>
      'find the transaction log that is shorter than 16 bytes and move only that file away (it contains no transactions)',
  },
  { pattern: /CRC check failed/, code: 'ZK-VOLUME-051', directory: 'log' },
  // Transactions are missing or out of order (ZKDatabase.addCommittedProposal, since 3.9.4).
  { pattern: /Committed proposal cached out of order: .*/, code: 'ZK-VOLUME-051', directory: 'log' },
  // A record's length is negative or exceeds jute.maxbuffer (BinaryInputArchive.checkLength).
  { pattern: /Unreasonable length = -?\d+/, code: 'ZK-VOLUME-051', directory: 'log' },
  // A znode refers to an ACL that the snapshot lacks, and neither the extension nor the startup has made up for it.
  {
    pattern: /Failed to fetch acls for -?\d+/,
    code: 'ZK-VOLUME-079',
    directory: 'data',
    remedy: () =>
      'the snapshot lacks an ACL (ZOOKEEPER-4689); make room for a copy of the snapshot on the volume, and restart this member, so that zk-entrypoint adds the ACL from the transaction log',
  },
  // ZooKeeper has tried every snapshot and could load none (FileSnap.deserialize).
  { pattern: /Not able to find valid snapshots in .*/, code: 'ZK-VOLUME-005', directory: 'data' },
  // There are transaction logs but no snapshot (FileTxnSnapLog.restore).
  { pattern: /No snapshot found, but there are log entries/, code: 'ZK-VOLUME-005', directory: 'data' },
];

const MAX_QUOTED_ERROR_LENGTH = 200;

/**
 * Explains why ZooKeeper could not load its data, based on the error in its severe.log file
 * (config/render/logging.ts). Returns undefined if ZooKeeper exited for another reason. A server that fails
 * to load its data has not voted, because it opens the quorum ports only afterwards (QuorumPeer.start).
 */
export function diagnoseLoadError(severeLog: string, volume: LoadErrorContext): Finding | undefined {
  // Look only at the text after "exiting abnormally", which standalone and quorum servers both log before a
  // fatal exception. Errors earlier in the log were not fatal.
  const fatalOffset = severeLog.lastIndexOf('exiting abnormally');
  const fatalError = fatalOffset === -1 ? '' : severeLog.slice(fatalOffset);
  for (const { pattern, code, directory, remedy = () => adviseResyncOrRestore() } of LOAD_ERRORS) {
    const match = pattern.exec(fatalError);
    if (match === null) continue;
    const [message = ''] = match[0].split('\n');
    const problem = `ZooKeeper cannot load the data: "${escapeControlChars(message, MAX_QUOTED_ERROR_LENGTH)}"`;
    return (
      explainIntactData(message, volume) ??
      createFinding(code, { subject: volume[directory], problem, remedy: remedy(match) })
    );
  }
  return undefined;
}

/** Detects data that is intact, but that the server's settings keep it from reading. The error looks like corruption. */
function explainIntactData(message: string, volume: LoadErrorContext): Finding | undefined {
  const { data, log, hasIntactRecord, intactSnapshot, maxRecordBytes } = volume;
  const [, recordLength] = /^Unreasonable length = (\d+)/.exec(message) ?? [];
  if (recordLength !== undefined && hasIntactRecord(Number(recordLength)))
    return createMaxBufferFinding(log, 'transaction', Number(recordLength));
  if (!message.startsWith(NO_VALID_SNAPSHOT_MESSAGE) || intactSnapshot === undefined) return undefined;
  return explainIntactSnapshot(data, intactSnapshot, maxRecordBytes);
}

/** Explains why ZooKeeper rejects the newest snapshot in the directory `data`, although its checksum is correct. */
export function explainIntactSnapshot(
  data: string,
  { largestZnodeBytes }: { readonly largestZnodeBytes: number },
  maxRecordBytes: number,
): Finding {
  if (largestZnodeBytes > maxRecordBytes) return createMaxBufferFinding(data, 'znode', largestZnodeBytes);
  return createFinding('ZK-VOLUME-076', {
    subject: data,
    problem:
      'the newest snapshot is intact, but ZooKeeper cannot read it, which usually means that it was written with another value of digest.enabled',
    remedy:
      'start with digest.enabled=false and serializeLastProcessedZxid.enabled=false in ZK_EXTRA_CONFIG until the server has written a new snapshot; if that fails too, see "problem reading snap file" in the log',
  });
}

function createMaxBufferFinding(subject: string, record: 'transaction' | 'znode', bytes: number): Finding {
  return createFinding('ZK-VOLUME-057', {
    subject,
    problem: `the data is healthy but contains a ${record} that is larger than jute.maxbuffer allows`,
    remedy: `raise jute.maxbuffer on all members, at least to its previous value (JVMFLAGS=-Djute.maxbuffer=${Math.ceil(bytes / MIB) * MIB} is large enough for that ${record})`,
  });
}
