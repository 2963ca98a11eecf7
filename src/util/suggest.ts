import { distance } from 'fastest-levenshtein';

/** Returns the most similar candidate, if it is close enough for `word` to be a typo of it. */
export function suggestSimilar(word: string, candidates: readonly string[]): string | undefined {
  const maxEdits = Math.max(2, Math.floor(word.length / 4));
  // Skip candidates whose length differs by more than `maxEdits`, because their edit distance is at least
  // that large.
  const scoredCandidates = candidates
    .filter((candidate) => Math.abs(candidate.length - word.length) <= maxEdits)
    .map((candidate) => ({ candidate, edits: distance(word, candidate) }));
  const [closest] = scoredCandidates.sort((a, b) => a.edits - b.edits);
  return closest !== undefined && closest.edits <= maxEdits ? closest.candidate : undefined;
}
