/** The text that is shown in place of a secret. */
export const MASK = '********';

/**
 * Masks the user name and password of every URL in the text, as in `http://user:password@host` (RFC 3986). They are
 * also masked if the password contains special characters, or if the text was truncated before the `@`.
 */
export function maskUrlCredentials(text: string): string {
  return text
    .replaceAll(/(:\/\/)\S*@/g, `$1${MASK}@`)
    .replaceAll(/(:\/\/)[^\s/:@]*:[^\s@]*\u2026/g, `$1${MASK}…`);
}

/**
 * The shortest fragment of a secret that is masked everywhere in a message. A shorter fragment would also match
 * unrelated text, so it is masked only inside double quotes.
 */
const MIN_UNQUOTED_FRAGMENT_LENGTH = 3;
/**
 * A fragment of a secret with at least this many characters is masked even inside a longer word, because it is unlikely
 * to occur there by chance.
 */
const MIN_DISTINCTIVE_FRAGMENT_LENGTH = 8;
/** Matches everyday words. If a secret contains such a word, the word is masked only inside double quotes. */
const COMMON_WORD_PATTERN =
  /^(true|false|yes|off|none|the|and|not|for|with|that|this|are|has|set|all|but|from)$/i;

/**
 * Masks the secrets in a message. A message may quote only part of a secret, so each line, word and number of a secret
 * is masked too.
 *
 * Short or common fragments such as `1` or `the` are masked only inside double quotes, where messages show rejected
 * values. Masking them everywhere would garble unrelated text, and a reader could guess the fragment from the gaps.
 */
export function maskSecretValues(text: string, secrets: readonly string[]): string {
  const fragments = [...new Set(secrets.flatMap(splitIntoFragments))].filter((fragment) => fragment !== '');
  if (fragments.length === 0) return text;
  if (secrets.some((secret) => secret.trim() === text)) return MASK;
  const fragmentsToMaskEverywhere = fragments.filter(
    (fragment) => fragment.length >= MIN_UNQUOTED_FRAGMENT_LENGTH && !COMMON_WORD_PATTERN.test(fragment),
  );
  const maskedText = maskFragments(maskTruncatedWords(text, secrets), fragmentsToMaskEverywhere);
  return maskedText.replaceAll(/"[^"]*"/g, (quoted) => maskFragments(quoted, fragments));
}

function splitIntoFragments(secret: string): string[] {
  return [
    secret.trim(),
    ...secret.split(/\s+/),
    ...secret.split(/[\s=;,]+/),
    ...secret.split(/[\s=;,:[\]/@"']+/),
    // Include the numbers in the secret, because a message may show `512m` as just `512`.
    ...(secret.match(/\b\d{3,}/g) ?? []),
  ];
}

function maskFragments(text: string, fragments: readonly string[]): string {
  const patterns = fragments
    .filter((fragment) => text.includes(fragment))
    .toSorted((a, b) => b.length - a.length)
    .map(buildFragmentPattern);
  return patterns.length === 0 ? text : text.replaceAll(new RegExp(patterns.join('|'), 'g'), MASK);
}

/**
 * Returns a regular expression that finds a fragment of a secret. A short fragment matches only as a whole word or
 * number.
 */
function buildFragmentPattern(fragment: string): string {
  const escapedFragment = fragment.replaceAll(/[.*+?^${}()|[\]\\/]/g, '\\$&');
  if (fragment.length >= MIN_DISTINCTIVE_FRAGMENT_LENGTH) return escapedFragment;
  if (/^\d+$/.test(fragment)) return `(?<!\\d)${escapedFragment}(?!\\d)`;
  // The escape sequences \n, \r and \t end in a letter, but count as word boundaries too.
  return `(?<=^|[^A-Za-z\\d]|\\\\[nrt])${escapedFragment}(?![A-Za-z\\d])`;
}

/**
 * Masks a secret that the message has shortened with an ellipsis, as in `hunt…`. The search for whole words would miss
 * it.
 */
function maskTruncatedWords(text: string, secrets: readonly string[]): string {
  // The ellipsis is written as \u2026, because the bundled JavaScript must be ASCII and the bundler does not escape
  // characters in regular expressions.
  return text.replaceAll(/[^\s"\u2026]+(?=\u2026)/g, (word) => {
    for (let start = 0; start <= word.length - MIN_UNQUOTED_FRAGMENT_LENGTH; start++) {
      if (secrets.some((secret) => secret.includes(word.slice(start))))
        return `${word.slice(0, start)}${MASK}`;
    }
    return word;
  });
}
