import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  escapeAndJoinLines,
  escapeControlChars,
  hasControlChars,
  stringifyEscapedJson,
} from '../../../src/util/escape.ts';
import {
  arbitraryUnicodeText,
  HIDDEN_CHARACTER,
  HOSTILE_JSON_STRINGS,
} from '../../support/hostile-strings.ts';

describe('escaping control characters', () => {
  it.each<[string, string]>([
    ['plain', 'plain'],
    ['Grüße, 東京, 😀, a b', 'Grüße, 東京, 😀, a b'],
    ['a\nb\r\tc', 'a\\nb\\r\\tc'],
    ['\u001b[31m\u009b\0', '\\x1b[31m\\x9b\\x00'],
    ['\u202e\u2066\u200f\u061c', '\\u{202e}\\u{2066}\\u{200f}\\u{61c}'],
    ['\u200b\ufeff\u00ad', '\\u{200b}\\u{feff}\\xad'],
    ['\ud800', '\\u{d800}'],
    ['C:\\new', 'C:\\new'],
  ])(
    'control and invisible characters are escaped, and other text is unchanged (%j gives %j)',
    (text, escaped) => {
      expect(escapeControlChars(text)).toBe(escaped);
      expect(hasControlChars(text)).toBe(text !== escaped);
    },
  );

  it('escaped text has no invisible characters, fits the length limit, and does not change when it is escaped again', async () => {
    await fc.assert(
      fc.property(arbitraryUnicodeText(), fc.integer({ min: 1, max: 40 }), (text, maxLength) => {
        const escaped = escapeControlChars(text, maxLength);
        return (
          !hasControlChars(escaped) &&
          escaped.length <= maxLength &&
          escapeControlChars(escaped, maxLength) === escaped
        );
      }),
    );
  });

  it('long text is truncated without splitting a surrogate pair', () => {
    expect(escapeControlChars('x'.repeat(1_000_000)).length).toBe(16_384);
    expect(escapeControlChars('abc😀def', 5)).toBe('abc…');
    expect(escapeControlChars('abcde', 5)).toBe('abcde');
  });

  it('escapeAndJoinLines escapes newlines inside each input string, and then joins the strings with real newlines', () => {
    expect(escapeAndJoinLines(['a\nb', 'c'])).toBe('a\\nb\nc');
  });
});

describe('escaping control characters in JSON', () => {
  it('escaped JSON parses back to the same values and has no invisible characters other than its own line breaks', async () => {
    await fc.assert(
      fc.property(
        fc.dictionary(arbitraryUnicodeText(), arbitraryUnicodeText()),
        fc.constantFrom(0, 2),
        (value, indent) => {
          const text = stringifyEscapedJson(value, indent);
          expect(JSON.parse(text)).toEqual(JSON.parse(JSON.stringify(value)));
          return !HIDDEN_CHARACTER.test(text);
        },
      ),
    );
  });

  it.each(HOSTILE_JSON_STRINGS)(
    'a string with unsafe characters is written as printable ASCII and parses back unchanged (case: %s)',
    (_what, text) => {
      expect(JSON.parse(stringifyEscapedJson([text]))).toEqual([text]);
      expect(stringifyEscapedJson([text], 0)).not.toMatch(/[^\x20-\x7e]/);
    },
  );
});
