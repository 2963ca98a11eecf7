/** Formats a count with a singular or plural noun: `1 error`, `2 errors`. */
export function pluralize(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** Formats the permission bits of a file in octal, as for chmod: `0644`. */
export function formatMode(mode: number): string {
  return (mode & 0o7777).toString(8).padStart(4, '0');
}

export const MIB = 2 ** 20;

const SIZE_UNITS = [
  ['GiB', 2 ** 30],
  ['MiB', MIB],
  ['KiB', 2 ** 10],
] as const;

/** Formats a byte count in the largest unit that fits: `2 GiB`, `1.5 MiB`, `384 MiB`, `0 bytes`. */
export function formatSize(bytes: number): string {
  const [unit, bytesPerUnit] = SIZE_UNITS.find(([, unitBytes]) => bytes >= unitBytes) ?? ['bytes', 1];
  const count = bytes / bytesPerUnit;
  return `${count.toFixed(count >= 10 || Number.isInteger(count) ? 0 : 1)} ${unit}`;
}

/**
 * Formats a number of milliseconds without a unit. A fractional value below 10 keeps one decimal place:
 * `0.4`, `2`, `13`.
 */
export function formatMilliseconds(ms: number): string {
  return ms >= 10 || Number.isInteger(ms) ? String(Math.round(ms)) : ms.toFixed(1);
}

const TIME_UNITS = [
  ['d', 86_400],
  ['h', 3_600],
  ['min', 60],
  ['s', 1],
] as const;

/** Formats a duration with its two largest units: `850 ms`, `12 s`, `5 min 3 s`, `3 h 12 min`, `2 d 4 h`. */
export function formatTimeSpan(ms: number): string {
  if (ms < 1_000) return `${Math.max(0, Math.round(ms))} ms`;
  let remainingSeconds = Math.floor(ms / 1_000);
  const countsByUnit = TIME_UNITS.map(([unit, unitSeconds]) => {
    const count = Math.floor(remainingSeconds / unitSeconds);
    remainingSeconds %= unitSeconds;
    return { unit, count };
  });
  const largestUnitIndex = countsByUnit.findIndex(({ count }) => count > 0);
  const shownCounts = countsByUnit
    .slice(largestUnitIndex, largestUnitIndex + 2)
    .filter(({ count }) => count > 0);
  return shownCounts.map(({ unit, count }) => `${count} ${unit}`).join(' ');
}
