/** Decides whether the other members have every acknowledged write, so that one member's data may be deleted. */

import { compareCopies, type DataCopy } from '../../storage/data-copy.ts';
import { toDataCopy } from '../../storage/held-data.ts';
import { epochOfZxid } from '../../zookeeper/zxid.ts';
import { countQuorumWithout, formatQuorum } from '../count-quorum.ts';
import { isPeerServing, type Peer } from '../peer.ts';
import { UNCONFIRMED_DIFFERENCE } from '../replica-sample.ts';
import type { Waiting } from '../status-schema.ts';
import { hasNoServer, type RestartTarget } from './plan.ts';
import type { ListedClaim } from './volume-listing.ts';

/** How long after the creation of its volumes a new ensemble may take to form. */
const BOOTSTRAP_ALLOWANCE_MS = 300_000;

/** The part of a member's state in the `status` command that the decision needs. */
export interface MemberData {
  readonly waiting?: Waiting | undefined;
  readonly synced?: boolean | undefined;
  /** How the data compares with the others'. `isOdd` is true if a majority of the voters agree on other data. */
  readonly data?:
    | {
        readonly result: 'same' | 'different' | 'unknown';
        readonly isOdd?: boolean;
        readonly reason?: string;
      }
    | undefined;
}

interface DiscardInput {
  readonly voters: readonly number[];
  readonly peers: readonly Peer[];
  readonly memberData: ReadonlyMap<string, MemberData>;
}

/** Explains why the member's data must be kept, with the way out. Returns undefined if it may be deleted. */
export function explainDataAtRisk(
  input: DiscardInput,
  target: RestartTarget,
  claims: readonly ListedClaim[],
): string | undefined {
  return (
    explainRestore(input) ??
    explainMissingQuorum(input, target) ??
    explainOwnData(input, target) ??
    explainUnseenData(input, target, claims) ??
    explainDifference(input, target)
  );
}

function explainRestore({ peers }: DiscardInput): string | undefined {
  const leaderZxid = peers.find(({ mode }) => mode === 'leader')?.report?.zookeeper?.zxid;
  const isAheadOfLeader = (epoch = 0) => leaderZxid !== undefined && epoch > epochOfZxid(BigInt(leaderZxid));
  const restoring = peers.find(({ status }) => status?.isRestorePending || isAheadOfLeader(status?.restored));
  return (
    restoring &&
    `a restore is in progress on ${restoring.member.host}; complete it, or cancel it with kubectl zk restore --undo`
  );
}

function explainMissingQuorum(
  { voters, peers, memberData }: DiscardInput,
  target: RestartTarget,
): string | undefined {
  const { name, peer } = target;
  const id = peer?.member.id;
  if (id === undefined && !hasNoServer(target) && target.pod !== undefined)
    return `cannot tell which member ${name} is: it does not report its id; see kubectl logs ${name}`;
  const isVoter = id !== undefined && voters.includes(id);
  if (isVoter && voters.length <= 2)
    return `${name} ${voters.length === 1 ? 'is the only voter, so it has the only copy of the data' : 'is one of two voters, so there is no quorum without it'}; scale the ensemble to three voters first, or back it up and restore the archive (docs/recovery.md)`;
  // As for an automatic repair, a server counts only if its supervisor confirms that it has this ensemble's data.
  const withData = peers.map((other): Peer => {
    if (other.status?.volume === 'data' || other.mode === undefined) return other;
    return { ...other, mode: undefined, noStatusReason: other.noStatusReason || 'has no data yet' };
  });
  const quorum = countQuorumWithout(id ?? -1, voters, withData);
  if (quorum.margin < 0)
    return `the ensemble has no quorum without ${name} (${formatQuorum(quorum)}), so its volume may have the only copy of the latest writes; bring the other members back first (kubectl zk status), or see docs/recovery.md`;

  const catchingUp = peers.find(
    ({ member, status, isElecting, isOnHold }) =>
      quorum.unavailable.some((voter) => voter.id === member.id) &&
      !isOnHold &&
      (isElecting || status?.volume === 'empty' || status?.waiting === false),
  );
  if (catchingUp !== undefined)
    return `${catchingUp.member.host} is not serving with all data yet; wait until kubectl zk status shows that it is`;
  // A member that is down or has wrong data may be replaced while others are down. Otherwise two would block each other.
  const isSound = peer !== undefined && isPeerServing(peer) && !memberData.get(name)?.data?.isOdd;
  if (isVoter && isSound && quorum.unavailable.length > 0)
    return `another voter is down (${formatQuorum(quorum)}); bring it back first (kubectl zk status)`;
  const leaderCount = peers.filter(({ mode }) => mode === 'leader' || mode === 'standalone').length;
  return leaderCount === 1
    ? undefined
    : `${leaderCount} members report that they are the leader; check kubectl zk status, and try again`;
}

/** Explains why the member may have data that the serving members never had. */
function explainOwnData(
  { peers, memberData }: DiscardInput,
  { name, peer }: RestartTarget,
): string | undefined {
  const { waiting } = memberData.get(name) ?? {};
  // A member with data waits if the others have another history, or were rolled back. Its own message has the way out.
  if (peer?.status?.volume === 'data' && peer.status.waiting && !peer.isOnHold)
    return `${name} has data that the others may lack, and has not started ZooKeeper: ${waiting ? `${waiting.for}; ${waiting.remedy}` : `see kubectl logs ${name}`}`;
  const leader = peers.find(({ mode }) => mode === 'leader')?.status;
  const held = waiting?.hasData ? waiting.data : undefined;
  if (held === undefined && peer?.status === undefined) return undefined;
  const isServing = peer !== undefined && isPeerServing(peer);
  const copy: DataCopy = held
    ? toDataCopy(held)
    : peer?.status?.volume === 'data' && !isServing
      ? peer.status
      : {};
  // The data of a member on hold names only the id of its history, which does not show when that began.
  const history = [peer?.status?.history, copy.history].find((it) => it?.id === copy.history?.id);
  const { conflict, isReplaced } = compareCopies({ ...copy, history }, leader ?? {});
  if (isReplaced || (!held?.isDifferent && conflict === undefined)) return undefined;
  return held
    ? `${name} is on hold with data that the others lack; run kubectl zk release ${name}, and kubectl zk status then shows how to keep either`
    : `${name} has data that the others lack; kubectl zk status shows how to keep either`;
}

/** A member that is down cannot tell its history, but its volume's age shows whether it may have had an earlier one. */
function explainUnseenData(
  { peers }: DiscardInput,
  { name, peer }: RestartTarget,
  claims: readonly ListedClaim[],
): string | undefined {
  const history = peers.find(({ mode }) => mode === 'leader')?.status?.history;
  if (peer?.status !== undefined || peer?.isOnHold || history?.origin !== 'empty') return undefined;
  return claims.some(({ createdAtMs }) => createdAtMs + BOOTSTRAP_ALLOWANCE_MS < Date.parse(history.since))
    ? `the other members started empty at ${history.since}, and the volume of ${name} is older, so it may have the only copy of the earlier data; start that pod, or, if you do not need that data, replace the volume by hand as described in docs/recovery.md`
    : undefined;
}

function explainDifference({ peers, memberData }: DiscardInput, { name }: RestartTarget): string | undefined {
  if (memberData.get(name)?.data?.isOdd) return undefined;
  const servingPods = peers.filter(isPeerServing).map(({ member }) => member.host);
  const silentPod = servingPods.find((pod) => memberData.get(pod)?.data === undefined);
  if (silentPod !== undefined && servingPods.length > 1)
    return `${silentPod} did not report on its data; check kubectl zk status, and try again`;
  const members = [...memberData];
  const [oddPod] = members.find(([, { data }]) => data?.isOdd) ?? [];
  if (oddPod !== undefined)
    return `the data of ${oddPod} differs from the majority's, so replace that member first: kubectl zk replace-volume ${oddPod}`;
  return members.some(
    ([, { data }]) => data?.result === 'different' || data?.reason === UNCONFIRMED_DIFFERENCE,
  )
    ? `the members hold different data, and ${name} may have the right data; follow the advice of kubectl zk status`
    : undefined;
}
