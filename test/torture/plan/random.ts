/** A seeded random number generator (mulberry32) that returns numbers in [0, 1). */
export type RandomGenerator = () => number;

/** Creates a generator from an integer seed. The same seed gives the same sequence on every machine. */
export function createSeededRandom(seed: number): RandomGenerator {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixedBits = Math.imul(state ^ (state >>> 15), state | 1);
    mixedBits ^= mixedBits + Math.imul(mixedBits ^ (mixedBits >>> 7), mixedBits | 61);
    return ((mixedBits ^ (mixedBits >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** Returns a random item of a non-empty array. */
export function pickRandom<T>(random: RandomGenerator, items: readonly T[]): T {
  const pickedItem = items[Math.floor(random() * items.length)];
  if (pickedItem === undefined) throw new RangeError('cannot pick from an empty array');
  return pickedItem;
}

/** Returns the items in random order (Fisher-Yates shuffle). */
export function shuffle<T>(random: RandomGenerator, items: readonly T[]): T[] {
  const remainingItems = [...items];
  const shuffledItems: T[] = [];
  while (remainingItems.length > 0)
    shuffledItems.push(...remainingItems.splice(Math.floor(random() * remainingItems.length), 1));
  return shuffledItems;
}
