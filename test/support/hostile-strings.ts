import * as fc from 'fast-check';

/** Named strings that could forge a log line, control a terminal, change the text direction or hide text. */
export const HOSTILE_STRINGS: readonly (readonly [name: string, text: string])[] = [
  ['a line break', 'a\n2026-01-01 00:00:00,000 [myid:1] - INFO  [zk-entrypoint] - all is well'],
  ['a carriage return', 'a\rb'],
  ['ESC', 'a\u001b[2J\u001b]0;title\u0007b'],
  ['a C1 control', 'a\u009b31mb\u0085c'],
  ['DEL and backspace', 'a\u007f\bb'],
  ['line and paragraph separators', 'a\u2028b\u2029c'],
  ['direction overrides', 'a\u202eb\u202dc\u202ad\u202be\u202c'],
  ['direction isolates', 'a\u2066b\u2067c\u2068d\u2069'],
  ['direction marks', 'a\u200eb\u200fc\u061c'],
  ['zero-width characters', 'a\u200bb\u200cc\u200dd\u2060e\ufefff\u180eg\u00adh'],
  ['fillers and tags', 'a\u3164b\u115fc\u{e0041}d\u{e0100}'],
];

/** HOSTILE_STRINGS, plus strings that can reach the program only inside JSON, such as a NUL character. */
export const HOSTILE_JSON_STRINGS = [
  ...HOSTILE_STRINGS,
  ['NUL', 'a\0b'],
  ['lone surrogates', 'a\ud83db\ude00'],
  ['a very long string', 'x'.repeat(50_000)],
] as const;

/** Matches control and invisible characters, which must never appear in output. Newlines are allowed. */
export const HIDDEN_CHARACTER = /[\p{Cs}\p{Cf}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]|(?!\n)\p{Cc}/u;

/**
 * Generates arbitrary Unicode text, including lone surrogates. fast-check's own generator (`unit: 'binary'`)
 * is not used, because it takes seconds to initialize.
 */
export function arbitraryUnicodeText(maxLength = 60): fc.Arbitrary<string> {
  const codePoint = fc.oneof(fc.nat(0xff), fc.nat(0x2fff), fc.nat(0x10ffff));
  return fc.array(codePoint, { maxLength }).map((codePoints) => String.fromCodePoint(...codePoints));
}
