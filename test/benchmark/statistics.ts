/** Returns the median, or NaN if there are no values. */
export function median(values: readonly number[]): number {
  return percentile(values, 50);
}

/** Interpolates between the two values around the given percentile, or NaN if there are no values. */
export function percentile(values: readonly number[], percent: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  const position = ((sorted.length - 1) * percent) / 100;
  const [below = Number.NaN, above = below] = sorted.slice(Math.floor(position));
  return below + (above - below) * (position % 1);
}
