/** Sorts the items that meet the first preference to the front, and breaks ties with the next ones. The sort is stable. */
export function sortByPreference<T>(items: readonly T[], ...preferences: ((item: T) => boolean)[]): T[] {
  return preferences.reduceRight<T[]>(
    (sorted, isPreferred) => [...sorted.filter(isPreferred), ...sorted.filter((item) => !isPreferred(item))],
    [...items],
  );
}
