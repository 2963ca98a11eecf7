import { describe, expect, it } from 'vitest';
import { formatColumns } from '../../../src/util/escape.ts';
import { formatMode, formatSize, formatTimeSpan, pluralize } from '../../../src/util/units.ts';

describe('formatting a byte count', () => {
  it.each([
    [0, '0 bytes'],
    [1_023, '1023 bytes'],
    [1_024, '1 KiB'],
    [1_536 * 1_024, '1.5 MiB'],
    [384 * 2 ** 20, '384 MiB'],
    [123.4 * 2 ** 20, '123 MiB'],
    [3 * 2 ** 30, '3 GiB'],
  ])('a byte count is shown in the largest binary unit that fits (%i gives %s)', (bytes, text) =>
    expect(formatSize(bytes)).toBe(text),
  );
});

it('pluralize uses the singular noun only for a count of one', () => {
  expect([0, 1, 2].map((count) => pluralize(count, 'pod'))).toEqual(['0 pods', '1 pod', '2 pods']);
});

it('formatMode prints a file mode in octal without the file type bits', () => {
  expect(formatMode(0o100644)).toBe('0644');
});

describe('formatting columns', () => {
  const table = (...lines: readonly string[]) => lines.map((line) => line.split('|'));

  it('formatColumns aligns the cells and does not pad the last column', () => {
    expect(formatColumns(table('a|b|c', 'long||x'))).toEqual(['a     b  c', 'long     x']);
  });

  it('a cell that is wider than the maximum column width does not widen the column in other rows', () => {
    expect(formatColumns(table('abcdef|x', 'a|x'), 3)).toEqual(['abcdef  x', 'a    x']);
  });
});

it.each([
  [-5, '0 ms'],
  [0, '0 ms'],
  [0.6, '1 ms'],
  [999, '999 ms'],
  [1_000, '1 s'],
  [59_999, '59 s'],
  [60_000, '1 min'],
  [303_000, '5 min 3 s'],
  [3_600_000, '1 h'],
  [11_520_000, '3 h 12 min'],
  [3_605_000, '1 h'],
  [187_200_000, '2 d 4 h'],
  [8_640_000_000, '100 d'],
])('a duration is shown in at most two units (%d ms gives %s)', (ms, text) => {
  expect(formatTimeSpan(ms)).toBe(text);
});
