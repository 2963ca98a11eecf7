/**
 * A model of the leader's lease (Lease.java), with discrete time. It tries every sequence of a few
 * faults at every moment. All clocks run at the same rate, and syncLimit never passes, so every election is an early one.
 * lease-sessions-model.ts has the case in which the leader keeps its quorum.
 */

/** The parts of the rule. The negative controls turn off one at a time. */
export const RULE = {
  /** A follower leaves only when the lease that its last answer gave has ended. */
  outwaitsLease: true,
  /** The lease counts from the moment a ping was sent, not from the arrival of its answer. */
  countsFromPing: true,
  ignoresClosedConnections: true,
  followsReconfig: true,
  /** The leader answers a sync once it knows that it held the lease at some time after the sync arrived. */
  holdsSyncs: true,
  /** The same goes for a returning session, on any member. */
  holdsRevalidations: true,
  /** A member disconnects a client when the lease was last confirmed so long ago that a successor could expire it. */
  disconnectsClients: true,
  /** That includes a client which is still waiting to resume its session. */
  disconnectsReturningClients: true,
  /** It does so early enough for a client that notices only by its own timeout. */
  allowsForClientTimeout: true,
  /** A ping tells how long ago that was. */
  reportsLeaseAge: true,
  /** A follower leaves early only if the leader's pings permit it. */
  needsPermission: true,
  /** The leader permits it only if every learner keeps the rule. */
  checksLearners: true,
  /** A successor starts the session timers late. Without a follower that left early, the old leader ends as in plain ZooKeeper. */
  givesGrace: true,
};

export type Rule = typeof RULE;

export interface ModelEnsemble {
  /** Member 0 is the leader. The members that are not voters are observers. */
  readonly size: number;
  readonly voters: readonly number[];
  /** The members that leave as early as they may. The others stay, for example because their probes are answered. */
  readonly leavers: readonly number[];
  /** The voters after a reconfig, which can be committed at any time. */
  readonly nextVoters?: readonly number[];
  /** The members without the extension. */
  readonly plain?: readonly number[];
  /** The followers that have an observer behind them, which serves for as long as they follow. */
  readonly observerMasters?: readonly number[];
  readonly hasLongSessions?: boolean;
}

export interface ModelOptions {
  readonly faults: number;
  readonly rule?: Partial<Rule>;
  /** False to drop the assumption that the last ping which a learner reads is no later than the lease and 2/3 of a session timeout. */
  readonly boundsDelay?: boolean;
  /** False to leave out the restarts of learners. */
  readonly restarts?: boolean;
}

/** Durations, in steps. */
const LEASE = 2;
const SESSION_TIMEOUTS = { short: 3, long: 9 };
const GRACE = 3;
/** How long a packet takes on a late link, in each direction. Every answer then arrives after its lease has ended. */
const DELAY = 3;
const NONE = -1;

/** A learner and its connection. Of the packets in one queue, only the newest matters. The numbers are ages. */
interface Learner {
  /** Whether packets are held up on their way to the learner, and to the leader. */
  isCutIn: boolean;
  isCutOut: boolean;
  isLate: boolean;
  isPaused: boolean;
  hasLeft: boolean;
  /** Whether the leader has seen the connection close. */
  isClosed: boolean;
  /** The newest ping that the learner's kernel has received and its process has not read, and the age of the lease in it. */
  unreadPing: number;
  unreadLeaseAge: number;
  /** The newest ping whose answer the learner has sent, and the one whose answer the leader's kernel has received. */
  sentAnswer: number;
  unreadAnswer: number;
  /** What the leader counts for the lease. */
  answered: number;
  silence: number;
  leaseAge: number;
  /** The packets that a late link carries, oldest first. A ping has its own age and that of the lease in it. */
  latePings: readonly (readonly [number, number])[];
  lateAnswers: readonly number[];
}

interface State {
  learners: Learner[];
  isLeaderPaused: boolean;
  isReconfigured: boolean;
  leaseAge: number;
  successorAge: number;
  /** The first sync that the leader has read since the successor's election. Later ones wait at least as long. */
  syncAge: number;
}

type Fault = readonly [name: string, apply: (state: State) => void];

/** Returns the first violation with the faults that lead to it, or undefined if there is none. */
export function findViolation(ensemble: ModelEnsemble, options: ModelOptions): string | undefined {
  const model = new Model(ensemble, options);
  const faults = listFaults(ensemble).filter(
    ([name]) => options.restarts !== false || !name.startsWith('restart'),
  );
  /** The most faults with which each state has been explored. */
  const explored = new Map<string, number>();
  const explore = (from: State, faultsLeft: number, trace: string): string | undefined => {
    const key = encode(from);
    if ((explored.get(key) ?? NONE) >= faultsLeft) return undefined;
    explored.set(key, faultsLeft);
    const next = copy(from);
    const violation = model.step(next);
    if (violation) return violation === 'assumed away' ? undefined : `${violation} after ${trace}`;
    let found = explore(next, faultsLeft, `${trace}.`);
    for (const [name, apply] of faultsLeft > 0 ? faults : []) {
      if (found) break;
      const faulty = copy(from);
      apply(faulty);
      found = explore(faulty, faultsLeft - 1, `${trace}[${name}]`);
    }
    return found;
  };
  return explore(createHealthyState(ensemble.size), options.faults, '');
}

/** Returns for how many steps a sync waits if all links have long been late, or undefined if it is never answered. */
export function measureWaitOnLateLinks(ensemble: ModelEnsemble): number | undefined {
  const model = new Model({ ...ensemble, leavers: [], hasLongSessions: true }, { faults: 0 });
  const state = createHealthyState(ensemble.size);
  for (const learner of state.learners) learner.isLate = true;
  for (let step = 0; step < 4 * DELAY; step += 1) model.step(state);
  for (let waited = 0; waited < 4 * DELAY; waited += 1, model.step(state))
    if (model.wasLeaseHeld(state, waited)) return waited;
  return undefined;
}

function createHealthyState(size: number): State {
  const faults = { isCutIn: false, isCutOut: false, isLate: false, isPaused: false };
  const flags = { ...faults, hasLeft: false, isClosed: false };
  const queues = { unreadPing: NONE, unreadLeaseAge: NONE, sentAnswer: NONE, unreadAnswer: NONE };
  return {
    learners: Array.from({ length: size - 1 }, () => ({
      ...flags,
      ...queues,
      answered: 0,
      silence: 0,
      leaseAge: 0,
      latePings: [],
      lateAnswers: [],
    })),
    isLeaderPaused: false,
    isReconfigured: false,
    leaseAge: 0,
    successorAge: NONE,
    syncAge: NONE,
  };
}

const copy = (state: State): State => ({ ...state, learners: state.learners.map((it) => ({ ...it })) });

function encode({ learners, ...leader }: State): string {
  const codes: number[] = [];
  for (const part of [leader, ...learners])
    for (const value of Object.values(part))
      if (Array.isArray(value)) codes.push(value.length, ...value.flat().map((age) => age + 1));
      else codes.push(Number(value) + 1);
  return String.fromCharCode(...codes);
}

/** A network fault affects one learner, those that leave, those that stay, or all of them. */
function listFaults({ size, leavers, nextVoters }: ModelEnsemble): Fault[] {
  const ids = Array.from({ length: size - 1 }, (_, index) => index + 1);
  const stayers = ids.filter((id) => !leavers.includes(id));
  const groups = [leavers.slice(0, 1), leavers, stayers.slice(0, 1), stayers, ids];
  const changes: Record<string, (learner: Learner) => unknown> = {
    cut: (learner) => Object.assign(learner, { isCutIn: true, isCutOut: true }),
    'cut inbound': (learner) => Object.assign(learner, { isCutIn: true }),
    'cut outbound': (learner) => Object.assign(learner, { isCutOut: true }),
    delay: (learner) => Object.assign(learner, { isLate: true }),
    heal: (learner) => Object.assign(learner, { isCutIn: false, isCutOut: false, isLate: false }),
    'pause or resume': (learner) => Object.assign(learner, { isPaused: !learner.isPaused }),
    // The leader's kernel learns of it at once. A member that restarts behind a cut takes longer than the lease.
    restart: (learner) => learner.isCutOut || Object.assign(learner, { hasLeft: true, isClosed: true }),
  };
  const faults = [...new Map(groups.map((group) => [group.join(), group])).values()].flatMap((group) =>
    Object.entries(changes).map(
      ([name, change]): Fault => [
        `${name} ${group}`,
        ({ learners }) => learners.filter((_, index) => group.includes(index + 1)).forEach(change),
      ],
    ),
  );
  faults.push([
    'pause or resume 0',
    (state) => Object.assign(state, { isLeaderPaused: !state.isLeaderPaused }),
  ]);
  // Only a leader without a successor can commit it.
  if (nextVoters)
    faults.push([
      'reconfig',
      (state) => (state.isReconfigured ||= state.successorAge === NONE && !state.isLeaderPaused),
    ]);
  return faults;
}

const isQuorum = (voters: readonly number[], isMember: (id: number) => boolean) =>
  2 * voters.filter(isMember).length > voters.length;

/** Removes the packets that have crossed the link, and returns the newest of them. */
function takeArrived<T>(packets: T[], { isLate }: Learner, getTravelTime: (packet: T) => number) {
  return packets.splice(0, packets.filter((it) => !isLate || getTravelTime(it) >= DELAY).length).at(-1);
}

class Model {
  readonly #ensemble: ModelEnsemble;
  readonly #rule: Rule;
  readonly #boundsDelay: boolean;
  readonly #sessionTimeout: number;
  /** All longer ages are alike. */
  readonly #maxAge: number;

  constructor(ensemble: ModelEnsemble, { rule, boundsDelay = true }: ModelOptions) {
    this.#ensemble = ensemble;
    this.#rule = { ...RULE, ...rule };
    this.#boundsDelay = boundsDelay;
    this.#sessionTimeout = SESSION_TIMEOUTS[ensemble.hasLongSessions ? 'long' : 'short'];
    this.#maxAge = LEASE + GRACE + this.#sessionTimeout + 1;
  }

  /** Checks whether the leader knows that it held the lease at some time in the last `steps` steps. */
  wasLeaseHeld({ leaseAge }: State, steps: number): boolean {
    return leaseAge < Math.min(this.#maxAge, steps + LEASE);
  }

  /** Advances the state by one step, and returns the guarantee that it breaks. */
  step(state: State): 'stale read' | 'two holders' | 'assumed away' | undefined {
    const grow = (age: number) => (age === NONE ? NONE : Math.min(this.#maxAge, age + 1));
    state.leaseAge = grow(state.leaseAge);
    state.successorAge = grow(state.successorAge);
    state.syncAge = grow(state.syncAge);
    for (const [index, learner] of state.learners.entries()) {
      for (const age of [
        'unreadPing',
        'sentAnswer',
        'unreadAnswer',
        'answered',
        'silence',
        'leaseAge',
      ] as const)
        learner[age] = grow(learner[age]);
      learner.latePings = learner.latePings.map(([age, leaseAge]) => [grow(age), leaseAge]);
      learner.lateAnswers = learner.lateAnswers.map(grow);
      this.#deliverPing(state, learner);
      const isTooLate = !learner.isPaused && learner.unreadPing > LEASE + (2 * this.#sessionTimeout) / 3;
      if (this.#boundsDelay && isTooLate) return 'assumed away';
      this.#answerPing(state, learner, index + 1);
    }
    const ageBefore = state.leaseAge;
    if (!state.isLeaderPaused) this.#renewLease(state);
    const hasLeft = (id: number) => state.learners[id - 1]?.hasLeft === true;
    if (state.successorAge === NONE && isQuorum(this.#getVoters(state), hasLeft)) state.successorAge = 0;
    if (state.successorAge !== NONE && !state.isLeaderPaused) {
      state.syncAge = Math.max(0, state.syncAge);
      const waits = this.#rule.holdsSyncs && this.#keepsRule(0) && !this.wasLeaseHeld(state, state.syncAge);
      if (!waits) return 'stale read';
    }
    return this.#hasTwoHolders(state, state.leaseAge < ageBefore) ? 'two holders' : undefined;
  }

  #deliverPing(state: State, learner: Learner): void {
    const leaseAge = this.#rule.reportsLeaseAge ? state.leaseAge : 0;
    const pings = [...learner.latePings];
    if (!state.isLeaderPaused && !learner.isCutIn) pings.push([0, leaseAge]);
    const arrived = learner.hasLeft ? undefined : takeArrived(pings, learner, ([age]) => age);
    if (arrived && !learner.isCutIn) [learner.unreadPing, learner.unreadLeaseAge] = arrived;
    learner.latePings = learner.hasLeft ? [] : pings;
  }

  #answerPing(state: State, learner: Learner, id: number): void {
    if (!learner.isPaused && learner.unreadPing !== NONE) {
      learner.sentAnswer = learner.unreadPing;
      learner.leaseAge = learner.unreadLeaseAge;
      learner.silence = 0;
      learner.unreadPing = learner.unreadLeaseAge = NONE;
    }
    if (!learner.isCutOut) {
      const answers = [...learner.lateAnswers];
      if (learner.sentAnswer !== NONE) answers.push(learner.sentAnswer);
      learner.unreadAnswer = takeArrived(answers, learner, (age) => age - DELAY) ?? learner.unreadAnswer;
      learner.lateAnswers = answers;
      learner.sentAnswer = NONE;
    }
    if (!state.isLeaderPaused && learner.unreadAnswer !== NONE) {
      learner.answered = this.#rule.countsFromPing ? learner.unreadAnswer : 0;
      learner.unreadAnswer = NONE;
    }
    const patience = this.#rule.outwaitsLease ? LEASE : LEASE - 1;
    if (!learner.isPaused && learner.silence >= patience && this.#leavesEarly(id)) learner.hasLeft = true;
  }

  #leavesEarly(id: number): boolean {
    const { leavers, plain = [], observerMasters = [] } = this.#ensemble;
    const isPermitted =
      !plain.includes(0) && (!this.#rule.checksLearners || plain.length + observerMasters.length === 0);
    return leavers.includes(id) && !plain.includes(id) && (isPermitted || !this.#rule.needsPermission);
  }

  #getVoters({ isReconfigured }: State): readonly number[] {
    return (isReconfigured && this.#ensemble.nextVoters) || this.#ensemble.voters;
  }

  /** The lease is as old as the most recent time after which the voters that have not answered are no quorum. */
  #renewLease(state: State): void {
    const voters = this.#rule.followsReconfig ? this.#getVoters(state) : this.#ensemble.voters;
    const isSilent = (id: number, age: number) => {
      const learner = state.learners[id - 1];
      return (
        learner !== undefined &&
        (learner.answered > age || (learner.isClosed && this.#rule.ignoresClosedConnections))
      );
    };
    const limit = Math.max(LEASE, state.leaseAge);
    let age = 0;
    while (age < limit && isQuorum(voters, (id) => isSilent(id, age))) age += 1;
    state.leaseAge = age;
  }

  #keepsRule(id: number): boolean {
    return !this.#ensemble.plain?.includes(id);
  }

  /** Checks whether a client can believe that its session is alive after the successor has expired it. */
  #hasTwoHolders(state: State, isRenewed: boolean): boolean {
    const { holdsRevalidations, disconnectsReturningClients, allowsForClientTimeout } = this.#rule;
    const timeout = this.#sessionTimeout;
    const expiresIn = timeout + (this.#rule.givesGrace ? GRACE : 0) - state.successorAge;
    const limit = GRACE + (allowsForClientTimeout ? timeout / 3 : timeout);
    const keepsClient = (id: number, leaseAge: number) =>
      leaseAge < limit || !this.#rule.disconnectsClients || !this.#keepsRule(id);
    // The leader's node may vanish after any answer. Its clients then wait for two thirds of their timeout.
    if (state.successorAge === NONE || expiresIn > (2 * timeout) / 3) return false;
    if (!state.isLeaderPaused && keepsClient(0, state.leaseAge)) return true;
    if (expiresIn > 0) return false;
    // A late answer releases the sessions that have waited since its ping was sent.
    if (isRenewed && !disconnectsReturningClients) return true;
    const revalidates = !state.isLeaderPaused && !holdsRevalidations;
    return state.learners.some(({ hasLeft, isPaused, isCutIn, isCutOut, leaseAge }, index) => {
      if (hasLeft) return false;
      if (this.#ensemble.observerMasters?.includes(index + 1)) return true;
      return !isPaused && (keepsClient(index + 1, leaseAge) || (revalidates && !isCutIn && !isCutOut));
    });
  }
}
