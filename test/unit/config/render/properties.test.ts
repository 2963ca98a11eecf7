import { parseLines } from 'dot-properties';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatPropertyLine } from '../../../../src/config/render/properties.ts';
import { arbitraryUnicodeText } from '../../../support/hostile-strings.ts';

const special = fc.constantFrom('\n', '\r', '\\', '=', ':', '#', '!', ' ', '\t', '\u2028');
const text = fc
  .array(fc.oneof(special, arbitraryUnicodeText(1)), { maxLength: 10 })
  .map((parts) => parts.join(''));

describe('formatPropertyLine', () => {
  it.each([
    ['dataDir', '/data', 'dataDir=/data'],
    ['key', 'a\\b', 'key=a\\\\b'],
    ['key', 'a\nserver.1=evil', 'key=a\\nserver.1=evil'],
    ['key', 'ends with \\', 'key=ends with \\\\'],
    ['key', ' blank first', 'key=\\ blank first'],
    ['key', 'täglich', 'key=t\\u00e4glich'],
    ['a key', 'b', 'a\\ key=b'],
    ['a=b', 'c', 'a\\=b=c'],
  ])(
    'special characters are escaped as a Java properties file requires (key %j and value %j give %j)',
    (key, value, line) => {
      expect(formatPropertyLine(key, value)).toBe(line);
    },
  );

  it('any key and value that formatPropertyLine writes is read back unchanged by a .properties parser', async () => {
    await fc.assert(
      fc.property(
        text.filter((key) => key !== ''),
        text,
        (key, value) => {
          const lines = parseLines(`before=1\n${formatPropertyLine(key, value)}\nafter=2\n`);
          expect(lines).toEqual([
            ['before', '1'],
            [key, value],
            ['after', '2'],
          ]);
        },
      ),
      { numRuns: 2_000 },
    );
  });

  it('a formatted line contains only printable ASCII, so the file encoding does not matter', async () => {
    await fc.assert(
      fc.property(text, text, (key, value) => /^[\x20-\x7e]*$/.test(formatPropertyLine(key, value))),
    );
  });
});
