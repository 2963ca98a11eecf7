import { monotonicMs } from '../../../platform/clock.ts';
import { sleepUnlessAborted } from '../../../platform/poll.ts';
import { queryLocalSrvr } from '../../../quorum/io/local-server.ts';
import { discoverPeersByDns, PEER_TIMEOUT_MS, queryEnsembleMembers } from '../../../quorum/io/query-peers.ts';
import { isPeerServing, verifyPeerIdentity } from '../../../quorum/peer.ts';
import { maySwitchToDynamicConfig } from '../../../quorum/reconfig/leave-static-list.ts';
import { isWaitingToJoin, type ReconfigRequester } from '../../../quorum/reconfig/reconfig-request.ts';
import { isInQuorum } from '../../../zookeeper/four-letter/responses.ts';
import type { MemberContext } from '../../context.ts';
import type { MemberDescription } from '../../observation.ts';
import { listScaledAwayIds } from './remove-scaled-away.ts';
import { serveScaleRequests } from './scale-requests.ts';

/** How often the peers are polled once a reconfig has been requested. */
const ACTIVE_POLL_INTERVAL_MS = 500;
const IDLE_POLL_INTERVAL_MS = 10_000;
/** A peer that has not responded for this long is assumed to be gone, for example after a scale-down, and is no longer waited for. */
const PEER_GONE_AFTER_MS = 60_000;

/**
 * Switches a running member from its static server list to dynamic configuration once a membership change is requested.
 * The members switch one at a time, so this function waits for this member's turn and then restarts the server.
 */
export async function leaveStaticListOnRequest(
  context: MemberContext,
  restartServer: () => void,
): Promise<void> {
  const { signal, state, membership } = context;
  const { peers, voters } = state.member;
  const { settings, ensemble } = state.member.config;
  // A `scale` command cannot run while the static server list is in use. The reply tells the command to try again, and
  // the command repeats its request until all members have switched to dynamic configuration.
  serveScaleRequests(context, () => {
    membership.requestReconfig();
    return {
      say: 'the members first switch from the static server list to dynamic configuration, one at a time',
      again: true,
    };
  });
  let lastPollMs = monotonicMs();
  const lastResponseMsById = new Map(peers.map(({ id }) => [id, lastPollMs]));
  while (!signal.aborted) {
    await sleepUnlessAborted(ACTIVE_POLL_INTERVAL_MS, signal);
    const request = membership.takeUnconfirmedRequest();
    if (!membership.isReconfigRequested) {
      if (request === undefined && monotonicMs() - lastPollMs < IDLE_POLL_INTERVAL_MS) continue;
      if (request !== undefined && (await isNewMemberWaiting(state.member, request.requester)))
        membership.requestReconfig();
    }
    lastPollMs = monotonicMs();
    const [srvr, responses] = await Promise.all([
      queryLocalSrvr(settings),
      // If a membership change was requested, this query also asks the peers to switch to dynamic configuration.
      queryEnsembleMembers(state.member, peers, settings, PEER_TIMEOUT_MS, membership.isReconfigRequested),
    ]);
    const nowMs = monotonicMs();
    for (const peer of responses) {
      if (peer.status !== undefined || isPeerServing(peer)) lastResponseMsById.set(peer.member.id, nowMs);
    }
    const recentlySeenPeers = responses.filter(
      ({ member }) => nowMs - (lastResponseMsById.get(member.id) ?? 0) <= PEER_GONE_AFTER_MS,
    );
    if (recentlySeenPeers.some((peer) => peer.committed || peer.status?.changes === 'soon'))
      membership.requestReconfig();
    if (!membership.isReconfigRequested || signal.aborted) continue;
    const isLeader = srvr.serving && srvr.mode === 'leader';
    const isServing = srvr.serving && isInQuorum(srvr.mode);
    // If a scale-down has left a bare majority, each restart interrupts the quorum. But the deleted voters can be removed
    // in no other way, and until they are, the loss of any member ends the quorum.
    const goneIds = await listScaledAwayIds(state.member.self, responses);
    if (
      maySwitchToDynamicConfig({
        myid: ensemble.myid,
        isLeader,
        isServing,
        voters: voters.filter((id) => !goneIds.includes(id)),
        peers: recentlySeenPeers.filter(({ member }) => !goneIds.includes(member.id)),
      })
    )
      return restartServer();
  }
}

/** Looks for a member that waits to join. A proxy can hide the requester's address, so the Service is searched as well. */
async function isNewMemberWaiting(
  member: MemberDescription,
  requester: ReconfigRequester | undefined,
): Promise<boolean> {
  const { settings, ensemble } = member.config;
  const { clientPort: _, ...address } = member.self;
  const responses = await Promise.all([
    queryEnsembleMembers(member, requester ? [{ ...address, ...requester }] : [], settings, PEER_TIMEOUT_MS),
    discoverPeersByDns(member.self, settings, PEER_TIMEOUT_MS),
  ]);
  const memberIds = ensemble.members.map(({ id }) => id);
  return responses.flat().some((peer) => isWaitingToJoin(verifyPeerIdentity(peer, member).status, memberIds));
}
