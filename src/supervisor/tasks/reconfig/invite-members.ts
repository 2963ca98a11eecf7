import { getFirstOrdinal, type Member } from '../../../config/ensemble/member.ts';
import { PEER_TIMEOUT_MS, queryEnsembleMembers } from '../../../quorum/io/query-peers.ts';
import type { Peer } from '../../../quorum/peer.ts';
import { listOvertakenMembers, needsInvitation } from '../../../quorum/reconfig/invitation.ts';
import { planPromotion } from '../../../quorum/reconfig/next-change.ts';
import type { MemberContext } from '../../context.ts';
import { commitReconfig, readEnsembleConfig } from './commit-change.ts';
import { checkJoinAllowed } from './join-ensemble.ts';

/**
 * Creates the periodic check that adds a member as an observer if it cannot join otherwise (see invitation.ts). It
 * queries nobody while the ids have no gap. `configured` is the server list in the settings.
 */
export function createInvitationCheck(
  context: MemberContext,
  configured: readonly Member[],
): () => Promise<void> {
  let previous: readonly string[] = [];
  return async () => {
    const { member } = context.state;
    const { self, committed, config } = member;
    if (committed === undefined) return;
    const ordinalsStart = getFirstOrdinal(config.settings);
    const overtaken = listOvertakenMembers({ self, configured, ordinalsStart, committed });
    const peers = await queryEnsembleMembers(member, overtaken, config.settings, PEER_TIMEOUT_MS);
    // A member that joins by itself is briefly without a leader too, so it must be found twice in the same state.
    const describe = (peer: Peer) => `${peer.status?.instance} ${committed.version}`;
    const waiting = peers.filter(needsInvitation);
    const stuck = waiting.find((peer) => previous.includes(describe(peer)));
    previous = waiting.map(describe);
    if (stuck !== undefined) await invite(context, stuck, committed.version);
  };
}

/** If this fails, as when another voter was faster, the next check decides again. */
async function invite(context: MemberContext, { member, report }: Peer, version: bigint): Promise<void> {
  const current = await readEnsembleConfig(context);
  if (current.kind !== 'done' || current.configuration.version !== version) return;
  const change = planPromotion(current.configuration, { ...member, role: 'observer' });
  const uptimeMs = ((report?.entrypoint.uptimeSeconds ?? 0) + 1) * 1_000;
  const isAllowed = (await checkJoinAllowed(context, member, current.configuration, uptimeMs)) === 'yes';
  if (change === undefined || !isAllowed || (await commitReconfig(context, change)).kind !== 'done') return;
  context.log.write(
    'info',
    `member ${member.id} (${member.host}) was added as an observer, so that the voters with a higher id log in to it and it can join`,
  );
}
