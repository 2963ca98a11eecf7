/** Decides how a member starts whose volume has transaction logs but no snapshot (see storage/logs-only.ts). */

import { quorumSize } from '../../config/ensemble/member.ts';
import type { LogsOnly } from '../../storage/logs-only.ts';
import { epochOfZxid, parseZxid } from '../../zookeeper/zxid.ts';
import { countQuorum, formatQuorum } from '../count-quorum.ts';
import type { Peer } from '../peer.ts';
import { explainUnfitLeader } from './repair.ts';

export interface MissingSnapshotInput {
  readonly myid: number;
  readonly voters: readonly number[];
  readonly peers: readonly Peer[];
  readonly logs: LogsOnly;
  /** The epoch in which this member last took part in a quorum. */
  readonly epoch: number;
  /** True if ZooKeeper does not let a member without data vote (db.autocreate). */
  readonly maySync: boolean;
}

/**
 * - `replay`: the logs have all the data, so the server replays them from an empty snapshot.
 * - `sync`: the logs are moved to a quarantine directory, and the server gets the data from the leader.
 * - `wait`: neither is safe yet.
 */
export interface MissingSnapshotDecision {
  readonly kind: 'replay' | 'sync' | 'wait';
  readonly reason: string;
}

export function decideMissingSnapshot(input: MissingSnapshotInput): MissingSnapshotDecision {
  const { myid, voters, peers, logs, epoch } = input;
  if (logs.isComplete) return { kind: 'replay', reason: 'they begin with the first write, and have no gap' };
  if (isConfirmedByVoters(input))
    return { kind: 'replay', reason: 'the logs of the other voters confirm that no write is missing' };
  // A server of another image counts, because during a migration the others still run that image.
  const quorum = countQuorum(voters, [{ member: { id: myid, host: 'this member' } }, ...peers]);
  if (quorum.margin < 0) return { kind: 'wait', reason: formatQuorum(quorum, ', ') };
  const servingVoters = peers.filter(({ member }) => quorum.available.includes(member.id));
  const obstacle = input.maySync
    ? explainUnfitLeader(servingVoters, epoch)
    : 'this ZooKeeper version would let a member without data vote';
  return obstacle === undefined
    ? { kind: 'sync', reason: 'the other members form a quorum that has all the data' }
    : { kind: 'wait', reason: obstacle };
}

/**
 * A majority of the voters has logged each acknowledged write. If some majority has logged nothing in the earlier epochs
 * that this member lacks, it has all of their writes. In its last epoch it can only be behind, which elections allow for.
 *
 * That does not hold for data from before the logs, so they must show that the database was empty.
 */
function isConfirmedByVoters({ myid, voters, peers, logs, epoch }: MissingSnapshotInput): boolean {
  const isMissingHere = (zxid: bigint) =>
    epochOfZxid(zxid) < epoch &&
    !logs.epochEnds.some((end) => epochOfZxid(end) === epochOfZxid(zxid) && end >= zxid);
  const reports = peers.flatMap(({ member, status }) =>
    voters.includes(member.id) && status?.loggedEpochEnds ? [status.loggedEpochEnds.map(parseZxid)] : [],
  );
  // A voter that has gone on to a later epoch has kept the earlier ones, so those were committed, if only by a sync.
  const isContradicted = reports.some((ends) => ends.slice(0, -1).some(isMissingHere));
  const confirmingCount = reports.filter((ends) => !ends.some(isMissingHere)).length;
  const isMajority = confirmingCount + Number(voters.includes(myid)) >= quorumSize(voters.length);
  return logs.startsEmpty && !isContradicted && confirmingCount > 0 && isMajority;
}
