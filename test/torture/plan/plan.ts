import { createSeededRandom, pickRandom, type RandomGenerator, shuffle } from './random.ts';

/** The number of members that a kind of fault affects. */
type FaultScope = 'one' | 'two' | 'all';

/** The properties of a kind of fault that are needed to plan a random sequence of faults. */
export interface FaultKind {
  readonly name: string;
  readonly scope: FaultScope;
  /** Whether the fault may be injected while another member has a fault. */
  readonly canOverlap: boolean;
  /**
   * How long the fault may last before it is undone. Each injection uses one of these durations, chosen at
   * random.
   */
  readonly durationsMs: readonly number[];
}

export interface PlannedFault {
  readonly kind: string;
  /** The zero-based indexes of the affected members. */
  readonly members: readonly number[];
  readonly durationMs: number;
}

/**
 * One step of a torture run: one fault, or two faults that are active at the same time. All members must
 * recover before the next round.
 */
export type FaultRound = readonly PlannedFault[];

interface PlanOptions {
  readonly seed: number;
  /** The total number of faults to plan. */
  readonly faultCount: number;
  readonly memberCount: number;
  readonly kinds: readonly FaultKind[];
}

const OVERLAP_PROBABILITY = 0.4;

/**
 * Generates the random sequence of faults for a seed. All kinds of fault are equally frequent, because every
 * kind is used once before any kind is repeated.
 */
export function planRandomFaults({ seed, faultCount, memberCount, kinds }: PlanOptions): FaultRound[] {
  if (kinds.length === 0) throw new RangeError('none of the selected faults is supported on this machine');
  const random = createSeededRandom(seed);
  const drawFaultKinds = createFaultKindPicker(random, kinds);
  const rounds: FaultRound[] = [];
  let plannedFaultCount = 0;
  while (plannedFaultCount < faultCount) {
    const shouldOverlap = random() < OVERLAP_PROBABILITY && faultCount - plannedFaultCount > 1;
    const round = assignMembers(random, drawFaultKinds(shouldOverlap), memberCount);
    rounds.push(round);
    plannedFaultCount += round.length;
  }
  return rounds;
}

/**
 * Returns a function that picks one or two kinds of fault at random. No kind is picked again until all kinds
 * have been picked.
 */
function createFaultKindPicker(
  random: RandomGenerator,
  kinds: readonly FaultKind[],
): (shouldDrawTwo: boolean) => FaultKind[] {
  let undrawnKinds: FaultKind[] = [];
  const drawMatchingKind = (matches: (kind: FaultKind) => boolean): FaultKind | undefined => {
    if (undrawnKinds.length === 0) undrawnKinds = shuffle(random, kinds);
    const index = undrawnKinds.findIndex(matches);
    return index < 0 ? undefined : undrawnKinds.splice(index, 1)[0];
  };
  return (shouldDrawTwo) => {
    const firstKind = drawMatchingKind(() => true);
    const secondKind =
      shouldDrawTwo && firstKind?.canOverlap ? drawMatchingKind(({ canOverlap }) => canOverlap) : undefined;
    return [firstKind, secondKind].filter((kind) => kind !== undefined);
  };
}

function assignMembers(
  random: RandomGenerator,
  kinds: readonly FaultKind[],
  memberCount: number,
): PlannedFault[] {
  const shuffledMemberIndexes = shuffle(
    random,
    Array.from({ length: memberCount }, (_, index) => index),
  );
  return kinds.map(({ name, scope, durationsMs }) => {
    const affectedCount = { one: 1, two: 2, all: memberCount }[scope];
    return {
      kind: name,
      members: shuffledMemberIndexes.splice(0, affectedCount).sort(),
      durationMs: pickRandom(random, durationsMs),
    };
  });
}
