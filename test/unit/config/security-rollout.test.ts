import { describe, expect, it } from 'vitest';
import { createEntries } from '../../../src/config/render/entry.ts';
import {
  areStepsCompatible,
  type ConfiguredSteps,
  readSecuritySteps,
  SECURITY_ROLLOUTS,
  validateSecuritySteps,
} from '../../../src/config/security-rollout.ts';

/** Maps each value of ZK_QUORUM_TLS and ZK_QUORUM_LOGIN to the kind of connection that a member opens to its peers. */
const SENDS: Readonly<Record<string, string>> = {
  plain: 'plain',
  accept: 'plain',
  both: 'secure',
  tls: 'secure',
  off: 'plain',
  require: 'secure',
};
/**
 * Maps each value of ZK_QUORUM_TLS and ZK_QUORUM_LOGIN to the kinds of connection that a member accepts from
 * its peers.
 */
const ACCEPTS: Readonly<Record<string, readonly string[]>> = {
  plain: ['plain'],
  accept: ['plain', 'secure'],
  both: ['plain', 'secure'],
  tls: ['secure'],
  off: ['plain'],
  require: ['secure'],
};

describe.each(['quorumTls', 'quorumLogin'] as const)(
  'enabling quorum TLS or SASL in a running ensemble, one rollout step at a time (%s)',
  (rollout) => {
    const { steps, code, variable } = SECURITY_ROLLOUTS[rollout];
    const [none, accept, both, last] = steps as [string, string, string, string];
    /**
     * Returns the validation errors for a member that restarts at the rollout step `current` after it ran at
     * the step `previous`. `others` lists the steps of the other members.
     */
    const findingsFor = (current: string, previous: string, others: readonly string[], voters = 3) => {
      const step = (name: string) => ({ [rollout]: name });
      const configured = {
        quorumTls: 'plain',
        quorumLogin: 'off',
        ...step(current),
      } as ConfiguredSteps;
      return [...validateSecuritySteps(configured, step(previous), others.map(step), voters)];
    };

    it('two members are compatible only if each accepts the kind of connection (plain or secure) that the other opens', () => {
      for (const one of steps)
        for (const other of steps) {
          const isCompatible =
            ACCEPTS[one]?.includes(SENDS[other] ?? '') && ACCEPTS[other]?.includes(SENDS[one] ?? '');
          expect(areStepsCompatible(rollout, one, other), `${one} ${other}`).toBe(isCompatible);
        }
    });

    it('a member may restart with the next or the previous rollout step', () => {
      for (const [from, to] of [
        [none, accept],
        [accept, both],
        [both, last],
      ] as const)
        for (const [previous, current] of [
          [from, to],
          [to, from],
        ] as const) {
          expect(findingsFor(current, previous, [previous, previous])).toEqual([]);
          expect(areStepsCompatible(rollout, previous, current)).toBe(true);
        }
    });

    it('skipping a rollout step is an error, and the message names the step to roll out first', () => {
      const [skipped] = findingsFor(last, none, []);
      expect(skipped).toMatchObject({ code, subject: variable, severity: 'error' });
      expect(skipped?.remedy).toMatch(/^roll out accept to all members first/);
      expect(findingsFor(none, last, [])[0]?.remedy).toMatch(/^roll out both /);
    });

    it('the step on the volume does not count if a quorum of running voters agrees with the new value', () => {
      const countErrors = (running: readonly string[], isQuorum: boolean) => {
        const steps = running.map((step) => ({ [rollout]: step }));
        const configured = { quorumTls: 'plain', quorumLogin: 'off', [rollout]: last } as ConfiguredSteps;
        return [...validateSecuritySteps(configured, { [rollout]: accept }, steps, 3, { steps, isQuorum })]
          .length;
      };
      expect(countErrors([last, both], true)).toBe(0);
      expect(countErrors([last, accept], true)).toBe(1);
      expect(countErrors([last], false)).toBe(1);
    });

    it('in a three-member ensemble, a member may not start if both peers are two rollout steps behind, but may if only one is', () => {
      expect(findingsFor(both, accept, [none, accept])).toEqual([]);
      expect(findingsFor(both, accept, [none, none])).toHaveLength(1);
      expect(findingsFor(both, accept, [none, none], 1)).toEqual([]);
    });
  },
);

describe('reading the quorum TLS and SASL modes from zoo.cfg', () => {
  const toConfigLines = (values: Readonly<Record<string, string>>) =>
    createEntries('ZK_EXTRA_CONFIG', values);

  it.each([
    ['plain', {}],
    ['plain', { sslQuorum: 'false' }],
    ['accept', { portUnification: 'TRUE' }],
    ['both', { sslQuorum: 'true', portUnification: 'true' }],
    ['tls', { sslQuorum: 'true' }],
  ])(
    'the ZK_QUORUM_TLS mode is inferred from the sslQuorum and portUnification keys (expected mode %s, keys %j)',
    (step, lines) => {
      expect(readSecuritySteps(toConfigLines(lines)).quorumTls).toBe(step);
    },
  );

  const [enabled, learner, server] = ['enableSasl', 'learnerRequireSasl', 'serverRequireSasl'].map(
    (name) => `quorum.auth.${name}`,
  ) as [string, string, string];
  it.each([
    ['off', {}],
    ['off', { [server]: 'true' }],
    ['accept', { [enabled]: 'True', [learner]: 'false', [server]: 'false' }],
    ['both', { [enabled]: 'True', [learner]: 'true', [server]: 'false' }],
    ['require', { [enabled]: 'True', [learner]: 'true', [server]: 'true' }],
  ])(
    'the SASL mode (ZK_QUORUM_LOGIN) is inferred from the quorum.auth.* keys (expected mode %s, keys %j)',
    (step, lines) => {
      expect(readSecuritySteps(toConfigLines(lines)).quorumLogin).toBe(step);
    },
  );
});
