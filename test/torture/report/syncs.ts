import { existsSync, readFileSync } from 'node:fs';
import type { LocalMember } from '../../support/local-ensemble/member.ts';

/** How the members caught up with their leaders, and how often a leader served without writing a snapshot. */
export interface SyncCounts {
  readonly fromLog: number;
  readonly snapshots: number;
  readonly leadersWithoutSnapshot: number;
  readonly snapshotsPutOff: number;
}

/** Counts the kinds of sync in the logs of the leaders (LearnerHandler.syncFollower and the Java extension). */
export function countSyncs(members: readonly Pick<LocalMember, 'logFile'>[]): SyncCounts {
  const logs = members.map(({ logFile }) => (existsSync(logFile) ? readFileSync(logFile, 'latin1') : ''));
  const count = (text: string) => logs.reduce((sum, log) => sum + log.split(text).length - 1, 0);
  return {
    // A leader that finds a gap abandons the sync from its log, and sends a snapshot.
    fromLog: count('Use txnlog and committedLog') - count('Detected gap between end of txnlog'),
    snapshots: count('Sending snapshot last zxid of peer'),
    leadersWithoutSnapshot: count('Leading without a new snapshot'),
    snapshotsPutOff: count('Putting off the snapshot'),
  };
}

export function formatSyncCounts({
  fromLog,
  snapshots,
  leadersWithoutSnapshot,
  snapshotsPutOff,
}: SyncCounts): string {
  return `Syncs: ${fromLog} DIFF from the log, ${snapshots} SNAP. Leaders that wrote no snapshot: ${leadersWithoutSnapshot}. Snapshots put off: ${snapshotsPutOff}.`;
}
