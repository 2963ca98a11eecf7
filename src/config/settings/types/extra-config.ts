import { parseLines } from 'dot-properties';
import { hasControlChars } from '../../../util/escape.ts';
import { acceptValue, rejectValue, type ValueType } from '../setting.ts';

export type ExtraConfig = readonly (readonly [key: string, value: string])[];

/**
 * Parses ZK_EXTRA_CONFIG as ZooKeeper parses zoo.cfg: as Java properties, with trimmed values (QuorumPeerConfig.parse).
 */
export const extraConfig: ValueType<ExtraConfig> = {
  description: 'zoo.cfg entries, one key=value per line',
  format: (pairs) => pairs.map(([key, value]) => `${key}=${value}`).join('\n'),
  parse(text) {
    const pairs = parseJavaProperties(text);
    const seenKeys = new Set<string>();
    for (const [index, [key, value]] of pairs.entries()) {
      const lineLabel = `line ${index + 1} (comments not counted)`;
      // Reject text that is not in key=value format although Java would parse it: YAML, JSON, or lines wrapped in
      // quotes. Undecoded Base64 is rejected too, because its `=` padding would be read as a separator.
      if (/^(["'`{[(<-]|$)/.test(key) || /^=*$/.test(value) || hasControlChars(key) || hasControlChars(value))
        return rejectValue(
          `has no key=value in ${lineLabel}`,
          'write one key=value on each line, as in zoo.cfg',
        );
      // A value that contains another `key=` usually means that two lines were joined by mistake, by a trailing
      // backslash or by YAML's `>` style.
      if (KEY_INSIDE_VALUE_PATTERN.test(value))
        return rejectValue(`has another key inside the value on ${lineLabel}`, ONE_KEY_PER_LINE_REMEDY);
      if (seenKeys.has(key))
        return rejectValue(`sets a key twice, the second time on ${lineLabel}`, 'keep one line for each key');
      seenKeys.add(key);
    }
    return acceptValue(pairs);
  },
};

/** Parses text like java.util.Properties and returns the trimmed key-value pairs, without comments and empty lines. */
export function parseJavaProperties(text: string): [key: string, value: string][] {
  return parseLines(text.replaceAll('\r\n', '\n')).flatMap((line) =>
    typeof line === 'string' ? [] : [line.map((part) => part.trim()) as [string, string]],
  );
}

/**
 * Merges ZK_EXTRA_CONFIG with the zoo.cfg entries that were translated from another ZooKeeper image's variables. If
 * both set a key, ZK_EXTRA_CONFIG wins. `overrides` is true if a different translated value was dropped.
 */
export function mergeExtraConfig(extraEntries: ExtraConfig, translatedEntries: ExtraConfig) {
  const valuesByKey = new Map(extraEntries);
  const overrides = translatedEntries.some(([key, value]) => (valuesByKey.get(key) ?? value) !== value);
  return {
    value: [...extraEntries, ...translatedEntries.filter(([key]) => !valuesByKey.has(key))],
    overrides,
  };
}

/**
 * Matches another `key=` inside a value. A distinguished name such as `CN=zk, O=Example` does not match, because a
 * separator precedes its `O=` (RFC 4514).
 */
const KEY_INSIDE_VALUE_PATTERN = /(?<![,;+\s])\s+[A-Za-z][\w-]*(\.[\w-]+)*=/;
const ONE_KEY_PER_LINE_REMEDY =
  'put each key=value on its own line without a trailing backslash, and in YAML use | instead of >';

/**
 * Checks whether a zoo.cfg key holds a secret such as a password. A key that holds the path of a secret file does not.
 */
export function isSecretKey(key: string): boolean {
  return (
    /password|digest|secret|credential|token/i.test(key) &&
    !/[pP]ath|[fF]ile$|algorithm|digestAlg|enabled|location|_tokens|Tokens/.test(key)
  );
}
