import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { quorumSize } from '../../../src/config/ensemble/member.ts';
import { hasErrors } from '../../../src/findings/finding.ts';
import { isLongTestRun } from '../../support/long.ts';
import {
  evaluateResponses,
  type PeerResponse,
  type Responses,
  type Scenario,
  scenarios,
  truthfulResponse,
} from './false-status.ts';

const THREE = [1, 2, 3];
const responsesOf = (...responses: readonly (readonly [id: number, responses: PeerResponse])[]): Responses =>
  new Map(responses);
const serving = { volume: 'data', known: THREE, mode: 'follower' } as const;
const withData = { volume: 'data', known: THREE } as const;

/** One test case: the false status that the address of member 3 returns, while member 2 tells the truth. */
type Lie = readonly [title: string, lie: Partial<PeerResponse>];
const LIES: readonly Lie[] = [
  ['it has the id of this member', { id: 1 }],
  ['it has the id of member 2', { id: 2 }],
  ['it belongs to another ensemble', { ensemble: 'payments' }],
  ['it is the same process as this member', { instance: 'instance of 1' }],
  ['it is serving in a quorum', serving],
  ['it is serving standalone', { ...withData, mode: 'standalone' }],
  ['it has no data', {}],
  ['it has no data and a different voter set', { voters: [1, 2, 3, 4] }],
  ['it has served with this member', withData],
  ['it has served without this member', { volume: 'data', known: [2, 3] }],
  ['it was started with a different server list', { servers: ['1=a:2888:3888'], voters: [1] }],
];

describe('startup decisions when a peer reports a false status', () => {
  const decisionsForEachLie = (second: Partial<PeerResponse>) =>
    LIES.map(([title, lie]) => {
      const responses = responsesOf([2, truthfulResponse(2, 3, second)], [3, truthfulResponse(3, 3, lie)]);
      return [title, evaluateResponses(responses, 3).decision.kind];
    });

  it('in a new ensemble, the worst that one lying peer can do is to make a member without data wait', () => {
    const notWaiting = decisionsForEachLie({}).filter(([, kind]) => kind !== 'wait');
    expect(notWaiting).toEqual([['it has no data', 'create']]);
  });

  it('one lying peer cannot make a member without data start while another member has data and no quorum is serving', () => {
    expect(decisionsForEachLie(withData).filter(([, kind]) => kind !== 'wait')).toEqual([]);
  });

  it('one lying peer cannot stop a member without data from joining a quorum that a majority of the members report', () => {
    const ensembleOfFive = (lie: Partial<PeerResponse>) =>
      responsesOf(
        ...[2, 3, 4].map(
          (id) => [id, truthfulResponse(id, 5, { ...serving, known: [1, 2, 3, 4, 5] })] as const,
        ),
        [5, truthfulResponse(5, 5, lie)],
      );
    for (const [, lie] of LIES) expect(evaluateResponses(ensembleOfFive(lie), 5).decision.kind).toBe('join');
  });

  it.each(LIES)(
    'one lying peer cannot cause a startup error, even if ZK_STRICT turns warnings into errors (case: the peer claims that %s)',
    (_title, lie) => {
      const responses = responsesOf([2, truthfulResponse(2, 3, withData)], [3, truthfulResponse(3, 3, lie)]);
      expect(hasErrors(evaluateResponses(responses, 3, { volume: 'data', known: THREE }).findings)).toBe(
        false,
      );
    },
  );

  it('startup is refused if a majority of the voters report that they belong to another ensemble', () => {
    const foreignResponses = responsesOf(
      [2, truthfulResponse(2, 3, { ensemble: 'x' })],
      [3, truthfulResponse(3, 3, { ensemble: 'x' })],
    );
    const codes = evaluateResponses(foreignResponses, 3).findings.map(
      ({ severity, code }) => `${severity} ${code}`,
    );
    expect(codes).toEqual(['warning ZK-PEER-002', 'warning ZK-PEER-002', 'error ZK-PEER-010']);
  });
});

const liarsAreMinority = ({ size, liars }: Pick<Scenario, 'size' | 'liars'>) =>
  liars <= Math.floor((size - 1) / 2);
const faultsAreMinority = (scenario: Pick<Scenario, 'size' | 'liars' | 'lost'>) =>
  liarsAreMinority(scenario) && scenario.liars + scenario.lost < quorumSize(scenario.size);

const bootstrapsOnlyWithoutWrites = ({ responses, size, hasServed }: Scenario) =>
  !(hasServed && evaluateResponses(responses, size).decision.kind === 'create');
const joinsOnlyWithQuorum = ({ responses, size, hasQuorum }: Scenario) =>
  hasQuorum || evaluateResponses(responses, size).decision.kind !== 'join';
const neverRefusesStartup = ({ responses, size }: Scenario) =>
  !hasErrors(evaluateResponses(responses, size).findings);

const RUNS = { numRuns: isLongTestRun ? 20_000 : 3_000 };
type Invariant = readonly [
  title: string,
  holds: (scenario: Scenario) => boolean,
  precondition: typeof faultsAreMinority,
];
const INVARIANTS: readonly Invariant[] = [
  [
    'an empty member bootstraps only if no write was ever acknowledged',
    bootstrapsOnlyWithoutWrites,
    faultsAreMinority,
  ],
  ['an empty member joins only if a quorum is serving', joinsOnlyWithQuorum, liarsAreMinority],
  ['startup is never refused', neverRefusesStartup, liarsAreMinority],
];

describe('startup decisions when several peers report a false status', () => {
  it.each(INVARIANTS)(
    'a starting member still decides correctly if only a minority of its peers lie (checked property: %s)',
    async (_title, holds, precondition) => {
      await fc.assert(fc.property(scenarios(precondition), holds), RUNS);
    },
  );

  it.each(INVARIANTS)(
    'negative control: a starting member can be misled if a majority of its peers lie (violated property: %s)',
    async (_title, holds) => {
      const scenario = scenarios(() => true);
      // fast-check stops at the first counterexample, so the high limit on the number of runs does not slow
      // the test down.
      await expect(fc.assert(fc.property(scenario, holds), { numRuns: 1_000_000 })).rejects.toMatchObject({
        cause: { message: 'Property failed by returning false' },
      });
    },
  );

  it('the random test scenarios cover all three startup decisions: create a new ensemble, join an existing one, and wait', async () => {
    const samples = await fc.sample(scenarios(faultsAreMinority), { numRuns: 5_000 });
    const kinds = samples.map(({ responses, size }) => evaluateResponses(responses, size).decision.kind);
    for (const kind of ['create', 'join', 'wait'] as const) {
      expect(kinds.filter((each) => each === kind).length, kind).toBeGreaterThan(10);
    }
  });
});
