import { listVotingMembers, type Member, quorumSize } from '../config/ensemble/member.ts';
import { getMemberPodName } from './restore-plan.ts';

const JOIN = 'zk-entrypoint restore --join in every other member';
const RELEASE = 'zk-entrypoint release in each member';

/** Tells the operator how to continue after one member has restored an archive. `without` names the excluded members. */
export function describeRemainingSteps(members: readonly Member[], without: readonly string[]): string {
  if (members.length === 1) return `run ${RELEASE}`;
  const voters = listVotingMembers({ members });
  const includedCount = voters.filter((voter) => !without.includes(getMemberPodName(voter))).length;
  const quorum = quorumSize(voters.length);
  // A member without data does not vote while a voter is missing, so the restored members must be a quorum by themselves.
  if (includedCount < voters.length && includedCount >= quorum)
    return `because a voter is excluded, make sure that ${quorum} voters have restored this archive; then run ${JOIN} that is up, and ${RELEASE}`;
  return `run ${JOIN}, then ${RELEASE}`;
}
