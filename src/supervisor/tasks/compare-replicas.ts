import { collectEnsembleStatus } from '../../health/ensemble/ensemble-status.ts';
import type { MemberSummary } from '../../health/ensemble/member-summary.ts';
import { listMemberTargets } from '../../health/ensemble/members.ts';
import { discoverMemberPorts } from '../../health/io/locate-members.ts';
import { queryMemberStatus, waitForFreshStatus } from '../../health/io/query-member.ts';
import type { MemberContext } from '../context.ts';

const PEER_TIMEOUT_MS = 5_000;

/** Compares the members' data as the `status` command does. Returns no member if there is only one. */
export async function compareWithPeers({ state }: MemberContext): Promise<readonly MemberSummary[]> {
  // With dynamic membership, this configuration has the members that were last committed.
  const { config } = state.member;
  const targets = listMemberTargets(config, undefined);
  if (targets.members.length < 2) return [];
  const members = await discoverMemberPorts(targets.members, config, PEER_TIMEOUT_MS);
  const status = await collectEnsembleStatus(
    { ...targets, members },
    (member) => queryMemberStatus(member, config.settings, PEER_TIMEOUT_MS),
    waitForFreshStatus,
  );
  return status.members;
}
