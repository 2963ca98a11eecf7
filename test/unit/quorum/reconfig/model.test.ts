import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { includesMember, listConfigVoterIds } from '../../../../src/config/ensemble/dynamic-config.ts';
import {
  decideStartMode,
  type StartModeDecision,
  type StartModeInput,
} from '../../../../src/quorum/reconfig/decide-start-mode.ts';
import { isLongTestRun } from '../../../support/long.ts';
import {
  type Cluster,
  createCluster,
  createConfiguration,
  findAllQuorums,
  findQuorum,
  LostWrite,
  loseVolume,
  reconfigure,
  type StartRule,
  start,
  stop,
  write,
} from './model.ts';

const RUNS = isLongTestRun ? 50_000 : 5_000;
const IDS = [1, 2, 3, 4, 5];

/**
 * One event in the simulation. Two fields apply only to a reconfig: `side` is the side of the network
 * partition on which it is requested, and `reached` lists the servers that acknowledge it.
 */
interface Step {
  readonly type: string;
  readonly id: number;
  readonly side: number;
  readonly reached: readonly number[];
}

/**
 * The event types for the random test. Repeating a type in this list makes the generator pick it more often.
 */
const EVENT_TYPES = [
  'start',
  'start',
  'start',
  'start',
  'stop',
  'cut',
  'lose',
  'heal',
  'write',
  'write',
  'add',
  'add',
  'remove',
  'remove',
];
const anyStep: fc.Arbitrary<Step> = fc.record({
  type: fc.constantFrom(...EVENT_TYPES),
  id: fc.constantFrom(...IDS),
  side: fc.constantFrom(0, 1),
  reached: fc.oneof(fc.constant(IDS), fc.subarray(IDS)),
});

/**
 * Parses events such as `start 12, write`. Each digit is a server id, so `start 12` starts member 1 and then
 * member 2.
 */
const parseEvents = (text: string): Step[] =>
  text.split(', ').flatMap((event) => {
    const [type = '', ids = '0'] = event.split(' ');
    return [...ids].map((id) => ({ type, id: Number(id), side: 0, reached: IDS }));
  });

/**
 * Returns the voters that result from an `add` or `remove` event. These events stand for any reconfig,
 * including one that a user runs by hand.
 */
function votersAfter(cluster: Cluster, { type, id, side }: Step): number[] {
  const config = findQuorum(cluster, side)?.config;
  const ids = config === undefined ? [] : listConfigVoterIds(config);
  if (type === 'remove') return ids.filter((each) => each !== id);
  return ids.length === 0 ? [] : [...new Set([...ids, id])];
}

/**
 * Runs the events on a simulated ensemble, and returns its final state. The run stops early and sets
 * `problem` if a write is lost or two quorums exist at once.
 */
function runHistory(
  steps: readonly Step[],
  decide: StartRule,
): { cluster: Cluster; problem: string | undefined } {
  const cluster = createCluster(IDS, [1, 2, 3], decide);
  for (const step of steps) {
    try {
      applyEvent(cluster, step);
    } catch (error) {
      if (!(error instanceof LostWrite)) throw error;
      return { cluster, problem: error.message };
    }
    if (findAllQuorums(cluster).length > 1) return { cluster, problem: 'two sides can commit' };
  }
  return { cluster, problem: undefined };
}

function applyEvent(cluster: Cluster, step: Step): void {
  const { type, id, side, reached } = step;
  if (type === 'start' && cluster.pods.get(id)?.runningConfig === undefined) start(cluster, id);
  if (type === 'stop') stop(cluster, id);
  if (type === 'lose') loseVolume(cluster, id);
  if (type === 'cut') cluster.side.set(id, 1);
  if (type === 'heal') for (const each of IDS) cluster.side.set(each, 0);
  if (type === 'write') for (const each of [0, 1]) write(cluster, each);
  if (type !== 'add' && type !== 'remove') return;
  const next = votersAfter(cluster, step);
  if (next.length > 0) reconfigure(cluster, side, next, reached);
}

/** These events create a working ensemble of three members. Most random event sequences begin with them. */
const BOOTSTRAP = 'start 12312, write';
const SCALED_TO_FIVE = `${BOOTSTRAP}, start 4, add 4, start 5, add 5, write`;

const anyHistory = fc
  .tuple(
    fc.constantFrom([], parseEvents(BOOTSTRAP), parseEvents(SCALED_TO_FIVE)),
    fc.array(anyStep, { maxLength: 40 }),
  )
  .map(([prefix, steps]) => [...prefix, ...steps]);

describe('random sequences of reconfigs, network partitions, crashes and restarts', () => {
  it('a simulated ensemble with dynamic membership never has two quorums and never loses an acknowledged write', async () => {
    await fc.assert(
      fc.property(anyHistory, (steps) => runHistory(steps, decideStartMode).problem === undefined),
      { numRuns: RUNS },
    );
  });

  it('the generated sequences cover ensembles of one to five voters and the decisions to bootstrap, join, resume and wait', async () => {
    const seen = new Set<string>();
    const recordingRule: StartRule = (input) => {
      const decision = decideStartMode(input);
      seen.add(decision.kind === 'wait' ? `wait ${decision.reason}` : decision.kind);
      return decision;
    };
    for (const steps of await fc.sample(anyHistory, { numRuns: 3_000, seed: 7 })) {
      const { cluster } = runHistory(steps, recordingRule);
      for (const { config } of findAllQuorums(cluster)) seen.add(`${listConfigVoterIds(config).length} vote`);
    }
    const kinds = [
      'bootstrap',
      'join',
      'resume',
      'wait no-quorum',
      'wait not-bootstrapped',
      'wait peer-unreachable',
    ];
    expect([...seen].sort()).toEqual([...IDS.map((count) => `${count} vote`), ...kinds].sort());
  });
});

/**
 * Each case replaces the startup logic with a deliberately broken version. Its events are safe with the real
 * logic and unsafe with the broken version, which shows that the simulation detects the fault.
 */
describe('a simulated ensemble with dynamic membership', () => {
  it.each<[string, StartRule, string]>([
    [
      'the settings override the committed configuration',
      preferSettings,
      `${SCALED_TO_FIVE}, stop 12, start 12, cut 345, write`,
    ],
    [
      'a removed member starts as a voter',
      joinAsVoter,
      `${SCALED_TO_FIVE}, remove 54, stop 45, cut 345, start 45, write`,
    ],
    [
      'a joining member forgets the configuration version',
      forgetVersion,
      `${BOOTSTRAP}, stop 3, remove 32, stop 2, start 2, cut 2, write, cut 3, start 3, write`,
    ],
    [
      'an empty member bootstraps while peers are unreachable',
      ignoreUnreachablePeers,
      `${BOOTSTRAP}, stop 3, lose 12, start 12, write`,
    ],
  ])(
    'negative control: with deliberately broken startup logic, the ensemble loses a write or forms two quorums (fault: %s)',
    (_, decide, steps) => {
      expect(runHistory(parseEvents(steps), decide).problem).toBeDefined();
      expect(runHistory(parseEvents(steps), decideStartMode).problem).toBeUndefined();
    },
  );
});

function preferSettings(input: StartModeInput): StartModeDecision {
  const decision = decideStartMode(input);
  if (decision.kind !== 'resume') return decision;
  return { kind: 'resume', configuration: createConfiguration([1, 2, 3], decision.configuration.version) };
}

function joinAsVoter(input: StartModeInput): StartModeDecision {
  const decision = decideStartMode(input);
  if (decision.kind === 'join') return resumeWithAllVoters(decision.configuration);
  return decision.kind === 'wait' &&
    input.localConfig !== undefined &&
    !includesMember(input.localConfig, input.myid)
    ? resumeWithAllVoters(input.localConfig)
    : decision;
}

function resumeWithAllVoters({ version }: ReturnType<typeof createConfiguration>): StartModeDecision {
  return { kind: 'resume', configuration: createConfiguration(IDS, version) };
}

function forgetVersion(input: StartModeInput): StartModeDecision {
  const decision = decideStartMode(input);
  return decision.kind === 'join'
    ? { kind: 'join', configuration: { ...decision.configuration, version: 0n } }
    : decision;
}

function ignoreUnreachablePeers(input: StartModeInput): StartModeDecision {
  const decision = decideStartMode(input);
  return decision.kind === 'wait' && decision.reason === 'peer-unreachable'
    ? { kind: 'bootstrap' }
    : decision;
}

describe('scaling from one member to three', () => {
  it('the two joining members cannot elect a leader while a network partition separates them from the original member', () => {
    const cluster = createCluster(IDS, [1], decideStartMode);
    start(cluster, 1);
    write(cluster, 0);
    for (const id of [2, 3]) expect(start(cluster, id).kind).toBe('join');
    cluster.side.set(1, 1);
    expect(findQuorum(cluster, 0)).toBeUndefined();
    write(cluster, 0);
    // If the joining members restart during the partition, they wait instead of starting a server.
    for (const id of [2, 3]) {
      stop(cluster, id);
      expect(start(cluster, id)).toMatchObject({ kind: 'wait' });
    }
    expect(findQuorum(cluster, 0)).toBeUndefined();
    expect(findQuorum(cluster, 1)?.ids).toEqual(new Set([1]));
  });
});
