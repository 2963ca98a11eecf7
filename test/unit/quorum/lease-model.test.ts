import { describe, expect, it } from 'vitest';
import { isLongTestRun } from '../../support/long.ts';
import { findViolation, type ModelEnsemble, measureWaitOnLateLinks, RULE, type Rule } from './lease-model.ts';
import { findSessionViolation, keepsClientOnSlowLink, type SessionRule } from './lease-sessions-model.ts';

const THREE = { size: 3, voters: [0, 1, 2], leavers: [1, 2] };
const OBSERVED = { ...THREE, size: 4 };
const FIVE = { size: 5, voters: [0, 1, 2, 3, 4], leavers: [1, 2, 3] };
const LONG_SESSIONS = { ...THREE, hasLongSessions: true };
const SHRINKING = { ...FIVE, leavers: [1, 2], nextVoters: [0, 1, 2] };

const ENSEMBLES: Record<string, ModelEnsemble> = {
  'three voters': THREE,
  'three voters and long sessions': LONG_SESSIONS,
  'three voters and an observer': OBSERVED,
  'four voters': { size: 4, voters: [0, 1, 2, 3], leavers: [1, 2, 3] },
  'five voters': FIVE,
  'a reconfig from five voters to three': SHRINKING,
  'a reconfig from three voters to five': { ...FIVE, voters: THREE.voters, nextVoters: FIVE.voters },
};

/** No follower may leave these early. After a restart, they behave as plain ZooKeeper does, which the model leaves out. */
const MIXED_ENSEMBLES = {
  'a leader without the extension': { ...THREE, plain: [0] },
  'a follower without the extension': { ...FIVE, plain: [4] },
  'an observer without the extension': { ...OBSERVED, plain: [3] },
  'an observer behind a follower': { ...FIVE, observerMasters: [4] },
};

const faults = isLongTestRun ? 3 : 2;

describe("the leader's lease", () => {
  it.each(Object.entries(ENSEMBLES))(
    'allows no stale read and no second holder of a lock with %s',
    (_, ensemble) => {
      expect(findViolation(ensemble, { faults })).toBeUndefined();
    },
  );

  it.each(Object.entries(MIXED_ENSEMBLES))('opens no window of its own with %s', (_, ensemble) => {
    expect(findViolation(ensemble, { faults, restarts: false })).toBeUndefined();
  });

  it.each([THREE, FIVE])(
    'answers a sync if every packet is later than the lease ($size voters)',
    (ensemble) => {
      // A sync that does not wait would mean that the lease is held, and so that the links are not late enough.
      expect(measureWaitOnLateLinks(ensemble)).toBeGreaterThan(0);
    },
  );

  const controls: [keyof Rule, ModelEnsemble, string][] = [
    ['outwaitsLease', THREE, 'stale read'],
    ['countsFromPing', THREE, 'stale read'],
    ['ignoresClosedConnections', THREE, 'stale read'],
    ['followsReconfig', SHRINKING, 'stale read'],
    ['holdsSyncs', THREE, 'stale read'],
    ['holdsRevalidations', FIVE, 'two holders'],
    ['disconnectsClients', FIVE, 'two holders'],
    ['disconnectsReturningClients', THREE, 'two holders'],
    ['allowsForClientTimeout', LONG_SESSIONS, 'two holders'],
    ['reportsLeaseAge', OBSERVED, 'two holders'],
    ['needsPermission', MIXED_ENSEMBLES['a leader without the extension'], 'stale read'],
    ['checksLearners', MIXED_ENSEMBLES['a follower without the extension'], 'two holders'],
    ['checksLearners', MIXED_ENSEMBLES['an observer behind a follower'], 'two holders'],
    ['givesGrace', OBSERVED, 'two holders'],
  ];

  it.each(controls)('fails without the part %s', (part, ensemble, violation) => {
    const options = { faults: 3, rule: { [part]: false }, restarts: part === 'ignoresClosedConnections' };
    expect(findViolation(ensemble, options)).toContain(violation);
  });

  it('has a negative control for each part of the rule', () => {
    expect(new Set(controls.map(([part]) => part))).toEqual(new Set(Object.keys(RULE)));
  });

  if (isLongTestRun)
    it('relies on the last ping that a learner reads not being too old', () => {
      expect(findViolation(OBSERVED, { faults: 3, boundsDelay: false })).toContain('two holders');
    });
});

describe('the sessions on a learner that is cut off from a leader with a quorum', () => {
  it('have one holder of a lock, keep their grace period, and end after their clients', () => {
    expect(findSessionViolation()).toBeUndefined();
  });

  it('stay connected on a slow link, but not without the part sparesPingAfterAnswer', () => {
    expect(keepsClientOnSlowLink()).toBe(true);
    expect(keepsClientOnSlowLink({ sparesPingAfterAnswer: false })).toBe(false);
  });

  const controls: Record<Exclude<keyof SessionRule, 'sparesPingAfterAnswer'>, string> = {
    renewsSessions: 'two holders',
    countsArrivalAsReport: 'two holders',
    allowsForDelay: 'two holders',
    renewsAgain: 'two holders',
    skipsQuietSessions: 'endless session',
    judgesByAnsweredPing: 'two holders',
    skipsOtherSessions: 'shortened grace',
    marksPings: 'two holders',
    renewsForSparedPing: 'two holders',
    datesPingsBack: 'two holders',
    disconnectsClients: 'two holders',
  };

  it.each(Object.entries(controls))('fail without the part %s', (part, violation) => {
    expect(findSessionViolation({ [part]: false })).toBe(violation);
  });
});
