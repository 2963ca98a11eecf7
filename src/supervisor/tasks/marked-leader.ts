import { queryLocalSrvr } from '../../quorum/io/local-server.ts';
import { PEER_TIMEOUT_MS, queryEnsembleMembers } from '../../quorum/io/query-peers.ts';
import { listUnmarkedElectors } from '../../quorum/marked-leader.ts';
import { isPeerServing } from '../../quorum/peer.ts';
import type { MemberContext } from '../context.ts';
import type { JoinGuard } from './join-guard.ts';
import type { ReplicaMonitor } from './replica-monitor.ts';
import { StepDown } from './step-down.ts';

export const MARKED_LEADER_CHECK_INTERVAL_MS = 2_000;
/** The extension waits 500 ms for the answer. */
const TIE_QUERY_TIMEOUT_MS = 250;

/**
 * Decides whether this member may win an election by its id. One whose data is marked understates its zxid instead, unless
 * a voter with a higher id may take part. If that voter won while it is one transaction behind, there would be no
 * leader until initLimit has passed. The former leader is not behind.
 */
export async function mayWinTie(
  { state }: MemberContext,
  replicaMonitor: ReplicaMonitor,
  formerLeaderId: number,
): Promise<boolean> {
  if (replicaMonitor.mark === undefined) return true;
  const { member } = state;
  const { ensemble, settings } = member.config;
  const rivals = member.peers.filter(
    ({ id }) => id > ensemble.myid && id !== formerLeaderId && member.voters.includes(id),
  );
  const peers = await queryEnsembleMembers(member, rivals, settings, TIE_QUERY_TIMEOUT_MS);
  return peers.some((peer) => peer.isTimedOut || peer.isElecting || isPeerServing(peer));
}

/**
 * Creates the check that makes a leader whose data is marked give way, if the other voters can elect one of their own.
 * They may fail to, for example if they cannot reach each other. Each attempt interrupts the service, so the pause
 * between attempts doubles until this server has followed another leader.
 */
export function createMarkedLeaderCheck(
  context: MemberContext,
  election: Pick<JoinGuard, 'isLeading'>,
  replicaMonitor: ReplicaMonitor,
): () => Promise<void> {
  let stepDown: StepDown | undefined;
  return async () => {
    const { member } = context.state;
    const { settings } = member.config;
    if (!election.isLeading) {
      const srvr = stepDown && (await queryLocalSrvr(settings));
      if (srvr?.serving && srvr.mode === 'follower') stepDown = undefined;
      return;
    }
    // A leader that every follower refuses never serves, so no comparison would notice that the file is gone.
    await replicaMonitor.dropDeletedMark(settings.dataDir);
    if (replicaMonitor.mark === undefined) return;
    const peers = await queryEnsembleMembers(member, member.peers, settings, PEER_TIMEOUT_MS);
    stepDown ??= new StepDown(context, { backOffFactor: 2 });
    stepDown.requestIfSafe(listUnmarkedElectors(peers), "its data differs from the majority's");
  };
}
