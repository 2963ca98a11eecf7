import * as fc from 'fast-check';
import { quorumSize } from '../../../src/config/ensemble/member.ts';
import type { Peer } from '../../../src/quorum/peer.ts';
import { decideBootstrap } from '../../../src/quorum/startup/bootstrap.ts';
import {
  decideVoterChange,
  isVoterSetUnchanged,
  type VoterChangeInput,
} from '../../../src/quorum/startup/static-list-change.ts';
import { classifyVoterChange, sameVoters, type VoterSet } from '../../../src/quorum/voter-sets.ts';
import { createPeer } from './peer.ts';
import { deposeLeaders, runElections } from './rolling-election.ts';
import type { RollingMember } from './rolling-member.ts';

/**
 * The safety rules that the simulated members follow. Tests disable the rules one at a time to show that each
 * is needed.
 */
export interface RollingRules {
  readonly decideList: (input: VoterChangeInput) => { readonly kind: 'start' | 'wait' | 'refuse' };
  /** Whether a member stores a voter set on its volume before it reports that set to peers. */
  readonly storesAnnouncedVoters: boolean;
  /**
   * Whether a starting member also queries the voters that were removed from its server list since its last
   * start.
   */
  readonly queriesRemovedVoters: boolean;
  /**
   * Whether the decision to start takes into account which voters each member had when it last served
   * clients.
   */
  readonly usesLastServedVoters: boolean;
}

const PRODUCTION_RULES: RollingRules = {
  decideList: decideVoterChange,
  storesAnnouncedVoters: true,
  queriesRemovedVoters: true,
  usesLastServedVoters: true,
};

/**
 * The server lists that an operator may roll out: one to six members, and some lists in which an id is
 * replaced.
 */
export const TARGET_LISTS: readonly VoterSet[] = [
  [1],
  [1, 2],
  [1, 2, 3],
  [1, 2, 3, 4],
  [1, 2, 3, 4, 5],
  [1, 2, 3, 4, 5, 6],
  [1, 2, 4],
  [1, 2, 3, 5],
  [1, 3, 4],
];
const IDS = [1, 2, 3, 4, 5, 6];

/**
 * The argument of a `roll` (restart) event also sets how far the restart gets. Below this threshold, the
 * member performs only one startup step. Otherwise, it performs all of them.
 */
const FULL_START_FROM = 12;
/** A `roll` (restart) event is followed by a leader election if its argument is at least this number. */
const ELECTION_FROM = 30;
/** A full startup has three steps: query the peers, announce the voters, and start the server. */
const FULL_START_STEPS = 3;

/**
 * One event in the simulation. For most event types, the argument selects a member.
 * - `roll`: restart the member with the server list that is being rolled out.
 * - `crash`: stop the member.
 * - `part`: split the network in two. Each bit of the argument gives the side of one member.
 * - `heal`: reconnect the network.
 * - `elect`: run leader elections.
 * - `write`, `write-few`: run elections, then replicate a write to all followers or to the smallest majority.
 * - `target`: begin to roll out the server list that has this index in TARGET_LISTS.
 * - `more`, `less`: begin to roll out a server list with one more or one fewer member.
 * - `forget`: replace the member's state file with one from an older zk-entrypoint version.
 * - `deafen`: block or unblock the member's health endpoint.
 */
export interface RollingStep {
  readonly type: string;
  readonly argument: number;
}

/**
 * The event types for the random test. Repeating a type in this list makes the generator pick it more often.
 */
const EVENT_TYPES = [
  ...Array<string>(6).fill('roll'),
  'crash',
  'part',
  'heal',
  'elect',
  'write',
  'write-few',
  'target',
  'more',
  'less',
  'forget',
];

export const rollingSteps = fc.array(
  fc.record({ type: fc.constantFrom(...EVENT_TYPES), argument: fc.nat({ max: 63 }) }),
  { minLength: 20, maxLength: 80 },
);

/** What went wrong in a simulation: two leaders at once, a lost write, or nothing (undefined). */
export type Violation = 'two leaders' | 'lost' | undefined;

const EMPTY_VOLUME = {
  lastStartVoters: undefined,
  announcedVoterSets: [],
  lastServedVoters: [],
  hasData: false,
  history: [],
  epoch: 0,
};

/**
 * Simulates six members in a network that can be partitioned. Each member keeps the server list that it was
 * started with, so the members can have different lists during a rollout.
 */
class RollingModel {
  readonly #rules: RollingRules;
  readonly #members: readonly RollingMember[] = IDS.map((id) => ({
    id,
    state: 'down',
    voters: [],
    ...EMPTY_VOLUME,
    leader: undefined,
    partition: 0,
    isHealthBlocked: false,
    verdict: undefined,
  }));
  readonly #acknowledged: number[] = [];
  #desiredVoters: VoterSet;
  #violation: Violation;

  constructor(rules: RollingRules, size: number) {
    this.#rules = rules;
    this.#desiredVoters = IDS.slice(0, size);
    for (let round = 0; round < 5; round += 1)
      for (const id of this.#desiredVoters) this.#apply({ type: 'roll', argument: id - 1 + ELECTION_FROM });
    this.#apply({ type: 'write', argument: 0 });
  }

  /**
   * Applies an event. Returns the first safety violation (two leaders or a lost write) that has occurred so
   * far, if any.
   */
  apply(step: RollingStep): Violation {
    this.#apply(step);
    return this.#violation;
  }

  /** Whether all members in the server list that is being rolled out follow the same leader. */
  get isServing(): boolean {
    const leaders = this.#desiredVoters.map((id) => this.#member(id).leader);
    return leaders.every((leader) => leader !== undefined && leader === leaders[0]);
  }

  #apply({ type, argument }: RollingStep): void {
    const member = this.#members[argument % IDS.length] as RollingMember;
    if (type === 'roll') this.#roll(member, argument < FULL_START_FROM ? 1 : FULL_START_STEPS);
    if (type === 'crash') stop(member);
    if (type === 'part') for (const each of this.#members) each.partition = (argument >> (each.id - 1)) & 1;
    if (type === 'heal') for (const each of this.#members) each.partition = 0;
    if (type === 'target') this.#setDesiredVoters(TARGET_LISTS[argument % TARGET_LISTS.length] as VoterSet);
    if (type === 'more') this.#setDesiredVoters(IDS.slice(0, this.#desiredVoters.length + 1));
    if (type === 'less') this.#setDesiredVoters(IDS.slice(0, Math.max(1, this.#desiredVoters.length - 1)));
    if (type === 'forget') downgradeStateFile(member);
    if (type === 'deafen') member.isHealthBlocked = !member.isHealthBlocked;
    deposeLeaders(this.#members);
    // Elections run only on some events, so that other events can happen while there is no leader.
    if (['elect', 'write', 'write-few'].includes(type) || (type === 'roll' && argument >= ELECTION_FROM))
      this.#violation ??= runElections(this.#members, this.#acknowledged);
    if (type === 'write' || type === 'write-few') this.#write(type === 'write', argument);
  }

  #member(id: number): RollingMember {
    return this.#members[id - 1] as RollingMember;
  }

  /**
   * Begins the rollout of a new server list. The documentation allows replacing one server id with another
   * only after the previous rollout has finished, so an earlier attempt is ignored.
   */
  #setDesiredVoters(voters: VoterSet): void {
    const replacesAnId = [voters, this.#desiredVoters].some((each) => Math.max(...each) > each.length);
    if (!replacesAnId || this.#isRolledOut) this.#desiredVoters = voters;
  }

  get #isRolledOut(): boolean {
    return (
      this.isServing &&
      this.#members.every(({ state, voters }) => state === 'down' || sameVoters(voters, this.#desiredVoters))
    );
  }

  #roll(member: RollingMember, times: number): void {
    if (member.state !== 'down' && !sameVoters(member.voters, this.#desiredVoters)) stop(member);
    for (let step = 0; step < times; step += 1) this.#start(member);
  }

  /**
   * Advances the startup of a member by one step. The first step queries the peers, and the second opens the
   * health endpoint. The third starts the server, or queries the peers again if the member has to wait.
   */
  #start(member: RollingMember): void {
    if (!this.#desiredVoters.includes(member.id) || member.state === 'running') return;
    if (member.state !== 'down' && !sameVoters(member.voters, this.#desiredVoters)) stop(member);
    if (member.state === 'looking') return this.#announce(member);
    if (member.state === 'waiting' && member.verdict === 'start') return this.#run(member);
    if (member.state === 'down' && this.#isScaleDownBlocked(member)) return;
    const voters = this.#desiredVoters;
    const verdict = this.#decide(member, voters);
    if (verdict === 'refuse') return stop(member);
    Object.assign(member, { verdict, voters, state: member.state === 'down' ? 'looking' : 'waiting' });
    if (
      isVoterSetUnchanged({
        voters,
        lastStartVoters: member.lastStartVoters,
        announcedVoterSets: member.announcedVoterSets,
      })
    )
      this.#run(member);
  }

  /**
   * Checks whether a member stays down because a scale-down could lose writes. If too many voters were
   * removed at once, the member refuses to start (ZK-VOLUME-025). If the remaining members lack the latest
   * writes, the simulated operator heeds the warning (ZK-VOLUME-026) and does not start the member.
   */
  #isScaleDownBlocked(member: RollingMember): boolean {
    const verdict = classifyVoterChange(this.#desiredVoters, new Set(member.lastServedVoters));
    if (verdict === 'safe') return false;
    const hasAllWrites = (id: number) =>
      this.#acknowledged.every((write) => this.#member(id).history.includes(write));
    return (
      verdict === 'unsafe' ||
      !this.#desiredVoters.every((id) => !member.lastServedVoters.includes(id) || hasAllWrites(id))
    );
  }

  /**
   * Opens the member's health endpoint. Peers may rely on the voters that the endpoint reports, so the member
   * stores those voters on its volume first.
   */
  #announce(member: RollingMember): void {
    const { voters } = member;
    member.state = 'waiting';
    const isKnown =
      member.announcedVoterSets.some((each) => sameVoters(each, voters)) ||
      sameVoters(member.lastStartVoters ?? [], voters);
    if (
      !this.#rules.storesAnnouncedVoters ||
      isKnown ||
      (!member.hasData && member.lastStartVoters === undefined)
    )
      return;
    member.announcedVoterSets = [...member.announcedVoterSets, voters];
  }

  #run(member: RollingMember): void {
    const { voters } = member;
    const mayProceed = () => this.#decide(member, voters) === 'start' && this.#mayVote(member, voters);
    if (isFresh(member) && !mayProceed()) {
      member.state = 'waiting';
      return;
    }
    Object.assign(member, {
      state: 'running',
      lastStartVoters: voters,
      announcedVoterSets: [],
      leader: undefined,
      verdict: undefined,
    });
  }

  /** Decides whether a member without data may start and vote. Returns false if the member must wait. */
  #mayVote(member: RollingMember, voters: VoterSet): boolean {
    const peers = voters.filter((id) => id !== member.id).map((id) => this.#peer(member, id));
    const decision = decideBootstrap({
      myid: member.id,
      voters,
      lastServedVoters: member.lastServedVoters,
      peers,
    });
    if (decision.kind === 'create') Object.assign(member, { hasData: true, history: [], epoch: 0 });
    return decision.kind !== 'wait';
  }

  /** Returns the response that `member` receives from the peer with this id. */
  #peer(member: RollingMember, id: number, known = this.#member(id).lastServedVoters): Peer {
    const { voters, leader } = this.#member(id);
    if (!this.#isReachable(member, id)) return createPeer(id);
    const serving = voters.length > 1 ? 'follower' : 'standalone';
    const mode = leader === undefined ? undefined : serving;
    return createPeer(id, { known, voters, volume: isFresh(this.#member(id)) ? 'empty' : 'data' }, { mode });
  }

  #isReachable({ partition }: RollingMember, id: number): boolean {
    const peer = this.#member(id);
    return (
      !peer.isHealthBlocked &&
      (peer.state === 'waiting' || peer.state === 'running') &&
      peer.partition === partition
    );
  }

  #decide(member: RollingMember, voters: VoterSet) {
    const { decideList: rule, queriesRemovedVoters, usesLastServedVoters } = this.#rules;
    const { id: myid, announcedVoterSets } = member;
    // An older state file does not record the voters of the last startup. In that case, use the voters that
    // the member last served clients with, as the real supervisor does.
    const lastStartVoters =
      member.lastStartVoters ?? (member.lastServedVoters.length > 0 ? member.lastServedVoters : undefined);
    const queriedIds = IDS.filter(
      (id) => voters.includes(id) || (queriesRemovedVoters && lastStartVoters?.includes(id)),
    );
    const peers = queriedIds
      .filter((id) => id !== member.id)
      .map((id) => this.#peer(member, id, usesLastServedVoters ? undefined : []));
    return rule({
      myid,
      voters,
      lastStartVoters: lastStartVoters,
      announcedVoterSets: announcedVoterSets,
      lastServedVoters: usesLastServedVoters ? member.lastServedVoters : [],
      peers,
    }).kind;
  }

  /**
   * Replicates one write. If `toAll` is true, all followers receive it. Otherwise, just enough followers for
   * a quorum do.
   */
  #write(toAll: boolean, argument: number): void {
    const leader = this.#members.filter(({ id, leader }) => leader === id).at(argument % 2 === 0 ? 0 : -1);
    if (leader === undefined) return;
    const write = this.#acknowledged.length + 1;
    const followers = this.#members.filter((each) => each.leader === leader.id && each !== leader);
    const voting = followers.filter(({ id }) => leader.voters.includes(id));
    const bareMajority = (argument & 2 ? voting : voting.toReversed()).slice(
      0,
      quorumSize(leader.voters.length) - 1,
    );
    const history = [...leader.history, write];
    for (const each of [leader, ...(toAll ? followers : bareMajority)]) each.history = history;
    this.#acknowledged.push(write);
  }
}

/**
 * Checks whether a member counts as having no data. That includes a member that began to create a new
 * ensemble but never served clients.
 */
function isFresh({ hasData, lastServedVoters }: RollingMember): boolean {
  return !hasData || lastServedVoters.length === 0;
}

function stop(member: RollingMember): void {
  Object.assign(member, { state: 'down', leader: undefined, verdict: undefined });
}

/**
 * Replaces the member's state file with one from an older zk-entrypoint version. That version did not record
 * which voters the server was started with, or which voters it had reported to its peers.
 */
function downgradeStateFile(member: RollingMember): void {
  const { state, lastStartVoters = [], announcedVoterSets, lastServedVoters } = member;
  if (state === 'down' && announcedVoterSets.length === 0 && sameVoters(lastStartVoters, lastServedVoters))
    member.lastStartVoters = undefined;
}

/** Runs the events, and returns the first violation: two leaders at once, or a lost write. */
export function findViolation(
  events: readonly RollingStep[],
  size: number,
  rules: Partial<RollingRules> = {},
): Violation {
  const model = new RollingModel({ ...PRODUCTION_RULES, ...rules }, size);
  for (const event of events) {
    const violation = model.apply(event);
    if (violation !== undefined) return violation;
  }
  return undefined;
}

/** Runs the events, and returns whether all members in the final server list are serving at the end. */
export function endsServing(events: readonly RollingStep[], size: number): boolean {
  const model = new RollingModel(PRODUCTION_RULES, size);
  for (const event of events) model.apply(event);
  return model.isServing;
}
