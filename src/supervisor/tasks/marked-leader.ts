import { PEER_TIMEOUT_MS, queryEnsembleMembers } from '../../quorum/io/query-peers.ts';
import { listUnmarkedElectors } from '../../quorum/marked-leader.ts';
import type { MemberContext } from '../context.ts';
import type { StepDown } from './step-down.ts';

export const MARKED_LEADER_CHECK_INTERVAL_MS = 2_000;

/** Makes a leader whose data is marked give way, if the other voters can elect one of their own. */
export async function giveWayToRightData({ state }: MemberContext, stepDown: StepDown): Promise<void> {
  const { member } = state;
  const peers = await queryEnsembleMembers(member, member.peers, member.config.settings, PEER_TIMEOUT_MS);
  stepDown.requestIfSafe(listUnmarkedElectors(peers), "its data differs from the majority's");
}
