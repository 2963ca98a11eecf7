import { quorumSize } from '../../../src/config/ensemble/member.ts';
import { sameVoters } from '../../../src/quorum/voter-sets.ts';
import type { RollingMember } from './rolling-member.ts';

/**
 * Simulates ZooKeeper's FastLeaderElection among servers that may have different server lists. A server
 * ignores a vote if the sender or the candidate is not in its own list. A leader remains the leader while a
 * majority of the voters in its list follow it. Returns `two leaders` or `lost` (an acknowledged write is
 * missing) if the election ends unsafely.
 */
export function runElections(
  members: readonly RollingMember[],
  acknowledged: readonly number[],
): 'two leaders' | 'lost' | undefined {
  const running = members.filter(({ state }) => state === 'running');
  let hasLostWrite = false;
  let previousRoles = '';
  while (previousRoles !== formatRoles(running)) {
    previousRoles = formatRoles(running);
    for (const member of running) join(member, running);
    for (const partition of [0, 1]) {
      const leader = elect(running.filter((each) => each.partition === partition));
      if (leader !== undefined && acknowledged.some((write) => !leader.history.includes(write)))
        hasLostWrite = true;
    }
  }
  if (hasLostWrite) return 'lost';
  return running.filter(({ id, leader }) => leader === id).length > 1 ? 'two leaders' : undefined;
}

function formatRoles(running: readonly RollingMember[]): string {
  return running.map(({ leader }) => leader ?? '-').join();
}

/**
 * Disconnects each follower that cannot reach its leader. A leader that is left without a majority then steps
 * down.
 */
export function deposeLeaders(members: readonly RollingMember[]): void {
  const running = members.filter(({ state }) => state === 'running');
  const reachesLeader = (one: RollingMember) => {
    const leader = running.find(({ id }) => id === one.leader);
    return leader?.leader === leader?.id && leader?.partition === one.partition;
  };
  for (const member of running) if (!reachesLeader(member)) member.leader = undefined;
  for (const leader of running.filter((each) => each.leader === each.id)) {
    const following = running.filter((each) => each.leader === leader.id);
    if (isMajority(following, leader)) continue;
    for (const each of following) each.leader = undefined;
  }
}

function isMajority(members: readonly RollingMember[], { voters }: RollingMember): boolean {
  return (
    members.filter(({ id, hasData }) => hasData && voters.includes(id)).length >= quorumSize(voters.length)
  );
}

/**
 * Lets a member without a leader follow an existing leader. The member does so only if that leader would then
 * have a majority of the voters in the member's own server list.
 */
function join(member: RollingMember, running: readonly RollingMember[]): void {
  if (member.leader !== undefined) return;
  const reachable = running.filter((each) => each.partition === member.partition);
  const leader = reachable.find((each) => {
    // A standalone server accepts no followers.
    if (each.leader !== each.id || each.voters.length === 1 || !member.voters.includes(each.id)) return false;
    const following = reachable.filter((other) => other.leader === each.id || other === member);
    return (
      following.filter(({ id }) => member.voters.includes(id)).length >= quorumSize(member.voters.length)
    );
  });
  if (leader !== undefined) follow(member, leader);
}

/**
 * Makes a member follow a leader and copy its data. The member updates `lastServedVoters` only if it has the
 * same voters as the leader. The reason is that the leader's server list, not the follower's, decides which
 * servers must acknowledge a write.
 */
function follow(member: RollingMember, { id, history, epoch, voters }: RollingMember): void {
  const lastServedVoters = sameVoters(member.voters, voters) ? member.voters : member.lastServedVoters;
  Object.assign(member, { leader: id, history, epoch, hasData: true, lastServedVoters });
}

/** Runs one election among the leaderless members of a partition, and returns the new leader. */
function elect(partition: readonly RollingMember[]): RollingMember | undefined {
  const looking = partition.filter(({ leader, hasData }) => leader === undefined && hasData);
  const votes = collectVotes(looking);
  for (const leader of looking) {
    const followers = looking.filter((each) => {
      const agreeing = looking.filter(({ id }) => votes.get(id) === leader.id && each.voters.includes(id));
      return votes.get(each.id) === leader.id && agreeing.length >= quorumSize(each.voters.length);
    });
    if (!followers.includes(leader) || !isMajority(followers, leader)) continue;
    const epoch = Math.max(...followers.map((each) => each.epoch)) + 1;
    Object.assign(leader, { epoch });
    for (const each of followers) follow(each, leader);
    return leader;
  }
  return undefined;
}

/**
 * Exchanges votes until no member changes its vote. Each member adopts the best vote that it receives. It
 * considers a vote only if both the sender and the candidate are in its own server list.
 */
function collectVotes(looking: readonly RollingMember[]): Map<number, number> {
  const findMember = (id: number) => looking.find((each) => each.id === id) as RollingMember;
  const votes = new Map(looking.map(({ id }) => [id, id]));
  let changed = true;
  while (changed) {
    changed = false;
    for (const { id, voters } of looking) {
      const receivedVotes = looking
        .filter((each) => voters.includes(each.id))
        .map((each) => votes.get(each.id) as number);
      for (const candidate of receivedVotes.filter((each) => voters.includes(each))) {
        if (!isBetter(findMember(candidate), findMember(votes.get(id) as number))) continue;
        votes.set(id, candidate);
        changed = true;
      }
    }
  }
  return votes;
}

/** Compares candidates by epoch, last transaction and id (FastLeaderElection.totalOrderPredicate). */
function isBetter(one: RollingMember, other: RollingMember): boolean {
  if (one.epoch !== other.epoch) return one.epoch > other.epoch;
  if (one.history.length !== other.history.length) return one.history.length > other.history.length;
  return one.id > other.id;
}
