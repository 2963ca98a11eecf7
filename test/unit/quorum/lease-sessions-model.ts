/**
 * The part of the lease's model in which the leader keeps its quorum (LearnerSessions.java). It has
 * one learner, which may be a follower or an observer, and one session. At every step, each direction of the link may
 * work or fail, the leader and the client may each send a ping, and the client may die. Packets wait while a direction
 * fails, and then arrive together. The model assumes that the newest ping among them is no older than MAX_DELAY.
 */

/** The parts of the rule. The negative controls turn off one at a time. */
const SESSION_RULE = {
  /** The leader renews the sessions of a learner that has fallen silent. */
  renewsSessions: true,
  /** Creating or resuming a session counts as a report of it. */
  countsArrivalAsReport: true,
  /** A renewal allows for the delay of the last ping. */
  allowsForDelay: true,
  /** One renewal for each report is not enough, because the link can fail again before an idle client pings. */
  renewsAgain: true,
  /** The leader does not renew a session whose client had already been quiet for two thirds of its timeout. */
  skipsQuietSessions: true,
  /** That is judged by the ping that the learner has answered, because the answer may arrive much later. */
  judgesByAnsweredPing: true,
  /** Nor does it renew a session that this learner has never reported, and that may be in its grace period. */
  skipsOtherSessions: true,
  /** Pings tell a learner that the leader does not hear it. */
  marksPings: true,
  /** The first ping after an answer is never marked, because on a slow link each can be sent after a silence. */
  sparesPingAfterAnswer: true,
  /** If that ping is sent during a silence, the leader renews the sessions once more. */
  renewsForSparedPing: true,
  /** A learner dates an unmarked ping back by the time between it and a marked one that it reads later. */
  datesPingsBack: true,
  /** A learner disconnects a client when its last unmarked ping is as old as the session timeout. */
  disconnectsClients: true,
};

export type SessionRule = typeof SESSION_RULE;
type Violation = 'two holders' | 'endless session' | 'shortened grace';

/** Durations, in steps. */
const TIMEOUT = 6;
const LEASE = 2;
const MAX_DELAY = 1;
const GRACE = 6;
/** No session outlasts the last report of it by more than this. */
const MAX_LIFE = 6 * TIMEOUT;
const NONE = -1;

/** The numbers are ages, unless they say otherwise. */
interface State {
  client: 'connected' | 'gone' | 'elsewhere';
  clientIdle: number;
  /** Whether the learner has yet to put the client's activity into an answer. */
  isActive: boolean;
  learnerSilence: number;
  /** The newest ping whose answer is on its way, and whether any answer on its way reports the session. */
  sentAnswer: number;
  sentReport: boolean;
  leaderSilence: number;
  hasNewAnswer: boolean;
  /** The newest ping that is on its way, and the newest unmarked one. */
  sentPing: number;
  unmarkedPing: number;
  answered: number;
  reported: number;
  isRenewed: boolean;
  /** The number of steps until the session expires. */
  remaining: number;
}

interface Choice {
  readonly client: 'waits' | 'pings' | 'dies';
  readonly leaderPings: boolean;
  readonly pingsArrive: boolean;
  readonly answersArrive: boolean;
}

const BOTH = [true, false];
const CHOICES: readonly Choice[] = (['waits', 'pings', 'dies'] as const).flatMap((client) =>
  BOTH.flatMap((leaderPings) =>
    BOTH.flatMap((pingsArrive) =>
      BOTH.map((answersArrive) => ({ client, leaderPings, pingsArrive, answersArrive })),
    ),
  ),
);

/** Explores every reachable state, and returns the first guarantee that is broken. */
export function findSessionViolation(changes: Partial<SessionRule> = {}): Violation | undefined {
  const rule = { ...SESSION_RULE, ...changes };
  const seen = new Set<string>();
  const pending = listFirstStates(rule);
  for (let from = pending.pop(); from; from = pending.pop())
    for (const choice of CHOICES) {
      if (from.client !== 'connected' && choice.client !== 'waits') continue;
      const state = step(from, choice, rule);
      if (state === undefined) continue;
      const violation = findViolation(from, state);
      if (violation) return violation;
      const key = encode(state);
      if (state.remaining === 0 || seen.has(key)) continue;
      seen.add(key);
      pending.push(state);
    }
  return undefined;
}

/** Checks whether a client keeps its connection if a large proposal, which takes longer than the lease, precedes each ping. */
export function keepsClientOnSlowLink(changes: Partial<SessionRule> = {}): boolean {
  const rule = { ...SESSION_RULE, ...changes };
  let [state] = listFirstStates(rule);
  for (let count = 1; count < MAX_LIFE && state; count += 1) {
    const leaderPings = count % (LEASE + 1) === 0;
    state = step(state, { client: 'waits', leaderPings, pingsArrive: true, answersArrive: true }, rule);
  }
  return state?.client === 'connected';
}

/** The session has just arrived on the learner, or it has yet to find the ensemble after an early election. */
function listFirstStates({ countsArrivalAsReport }: SessionRule): State[] {
  const learner = { clientIdle: 0, isActive: false, learnerSilence: 0, sentAnswer: NONE, sentReport: false };
  const pings = { hasNewAnswer: false, sentPing: NONE, unmarkedPing: NONE };
  const healthy = { ...learner, ...pings, leaderSilence: 0, answered: 0, isRenewed: false };
  return [
    { client: 'connected', ...healthy, reported: countsArrivalAsReport ? 0 : NONE, remaining: TIMEOUT },
    { client: 'elsewhere', ...healthy, reported: NONE, remaining: TIMEOUT + GRACE },
  ];
}

/** What the learner has heard matters only while its client is connected. */
function encode(state: State): string {
  const irrelevant = state.client !== 'connected' && { learnerSilence: 0, unmarkedPing: NONE };
  return Object.values({ ...state, ...irrelevant }).join();
}

const grow = (age: number, limit = MAX_LIFE + 1) => (age === NONE ? NONE : Math.min(limit, age + 1));
const isSilent = ({ leaderSilence }: State) => leaderSilence >= LEASE;

/** Returns undefined if the step breaks the assumption about the delay. */
function step(from: State, choice: Choice, rule: SessionRule): State | undefined {
  const state = {
    ...from,
    sentPing: grow(from.sentPing, MAX_DELAY + 1),
    unmarkedPing: grow(from.unmarkedPing, TIMEOUT + MAX_DELAY),
  };
  if (choice.leaderPings) sendPing(state, rule);
  if (choice.pingsArrive && state.sentPing > MAX_DELAY) return undefined;
  stepLearner(state, choice, rule);
  stepLeader(state, choice, rule);
  return state;
}

function sendPing(state: State, rule: SessionRule): void {
  const isSpared = state.hasNewAnswer && rule.sparesPingAfterAnswer;
  state.hasNewAnswer = false;
  state.sentPing = 0;
  if (isSpared || !rule.marksPings || !isSilent(state)) state.unmarkedPing = 0;
  if (isSpared && isSilent(state) && rule.renewsForSparedPing) state.leaderSilence = LEASE - 1;
}

function stepLearner(state: State, { client, pingsArrive }: Choice, rule: SessionRule): void {
  if (state.client === 'connected' && client === 'dies') state.client = 'gone';
  const isConnected = state.client === 'connected';
  const pings = isConnected && (client === 'pings' || state.clientIdle + 1 >= TIMEOUT / 3);
  state.clientIdle = isConnected && !pings ? state.clientIdle + 1 : 0;
  state.isActive ||= pings;
  state.learnerSilence = grow(state.learnerSilence, TIMEOUT);
  state.sentAnswer = grow(state.sentAnswer);
  if (pingsArrive && state.sentPing !== NONE) {
    if (state.unmarkedPing !== NONE)
      state.learnerSilence = rule.datesPingsBack ? state.unmarkedPing - state.sentPing : 0;
    state.sentAnswer = state.sentPing;
    state.sentPing = state.unmarkedPing = NONE;
    state.sentReport ||= state.isActive;
    state.isActive = false;
  }
  if (isConnected && rule.disconnectsClients && state.learnerSilence >= TIMEOUT) state.client = 'gone';
}

function stepLeader(state: State, { answersArrive }: Choice, rule: SessionRule): void {
  const wasSilent = isSilent(state);
  state.leaderSilence = grow(state.leaderSilence, LEASE);
  state.answered = grow(state.answered);
  state.reported = grow(state.reported);
  state.remaining -= 1;
  if (state.remaining === 0) return;
  if (answersArrive && state.sentAnswer !== NONE) {
    state.leaderSilence = 0;
    state.hasNewAnswer = true;
    state.answered = rule.judgesByAnsweredPing ? state.sentAnswer : 0;
    if (state.sentReport) Object.assign(state, { reported: 0, isRenewed: false, remaining: TIMEOUT });
    state.sentAnswer = NONE;
    state.sentReport = false;
  }
  if (wasSilent || !isSilent(state) || !deservesRenewal(state, rule)) return;
  state.remaining = TIMEOUT + (rule.allowsForDelay ? MAX_DELAY : 0);
  state.isRenewed = !rule.renewsAgain;
}

function deservesRenewal({ reported, answered, isRenewed }: State, rule: SessionRule): boolean {
  if (!rule.renewsSessions || isRenewed) return false;
  if (reported === NONE) return !rule.skipsOtherSessions;
  return !rule.skipsQuietSessions || reported - answered <= (2 * TIMEOUT) / 3;
}

function findViolation(before: State, { client, remaining, reported }: State): Violation | undefined {
  if (client === 'connected' && remaining === 0) return 'two holders';
  if (client === 'elsewhere' && remaining < before.remaining - 1) return 'shortened grace';
  return reported > MAX_LIFE ? 'endless session' : undefined;
}
