import { describe, expect, it } from 'vitest';
import { parseTime } from '../../../src/util/parse-time.ts';

/** Returns the UTC offset, in minutes, of Central European Time at a moment in 2026, including daylight saving time. */
const localOffsetAt = (timeMs: number) =>
  timeMs >= Date.parse('2026-03-29T01:00Z') && timeMs < Date.parse('2026-10-25T01:00Z') ? 120 : 60;

function parse(text: string, allowDate = false): string {
  const parsed = parseTime(text, { localOffsetAt, allowDate });
  return parsed.ok ? new Date(parsed.timeMs).toISOString() : parsed.problem;
}

describe('parsing a time', () => {
  it.each([
    ['2026-12-25T18:42:50Z', '2026-12-25T18:42:50.000Z'],
    ['2026-12-25t18:42z', '2026-12-25T18:42:00.000Z'],
    [' 2026-12-25 18:42:50.123456789Z\r\n', '2026-12-25T18:42:50.123Z'],
    ['2026-12-25T19:42:50.5+01:00', '2026-12-25T18:42:50.500Z'],
    ['2026-12-25T19:42+01', '2026-12-25T18:42:00.000Z'],
    ['2026-12-25 13:12:50 -0530', '2026-12-25T18:42:50.000Z'],
    ['2026-12-25 18:42:50 UTC', '2026-12-25T18:42:50.000Z'],
    ['2026-12-25 19:42:50 +0100 CET', '2026-12-25T18:42:50.000Z'],
    ['2026-12-25 21:42:50.5 +0300 +03', '2026-12-25T18:42:50.500Z'],
    ['2026-12-25 18:42:50 +0000 UTC m=+0.000012', '2026-12-25T18:42:50.000Z'],
    ['Fri Dec 25 07:42:50 PM CET 2026', '2026-12-25T18:42:50.000Z'],
    ['Wed Jul  1 08:00:00 EDT 2026', '2026-07-01T12:00:00.000Z'],
    ['2026-12-31T23:59:60Z', '2026-12-31T23:59:59.000Z'],
    ['2026-12-25 19:42:50,123', '2026-12-25T18:42:50.123Z'],
    ['2026-07-01 12:00', '2026-07-01T10:00:00.000Z'],
    ['2028-02-29T00:00Z', '2028-02-29T00:00:00.000Z'],
    ['Fri, 25 Dec 2026 18:42:50 +0000', '2026-12-25T18:42:50.000Z'],
    ['Sat Dec  5 18:42:50 UTC 2026', '2026-12-05T18:42:50.000Z'],
    ['2026/12/25 19:42:50', '2026-12-25T18:42:50.000Z'],
    ['2026-1-2 9:42', '2026-01-02T08:42:00.000Z'],
    ['2026.12.25 6:42 PM', '2026-12-25T17:42:00.000Z'],
    ['Dec 25 2026 18:42:50 UTC', '2026-12-25T18:42:50.000Z'],
    ['Friday, December 25, 2026, 12:05 AM UTC', '2026-12-25T00:05:00.000Z'],
    ['25-Dec-2026 19:42', '2026-12-25T18:42:00.000Z'],
    ['Sat Dec 26 12:15:00 PM UTC 2026', '2026-12-26T12:15:00.000Z'],
    ['Fri 25 Dec 2026 06:42:50 PM UTC', '2026-12-25T18:42:50.000Z'],
    ['Fri 25 Dec 18:42:50 UTC 2026', '2026-12-25T18:42:50.000Z'],
    ['Fri Dec 25 19:42:50 2026', '2026-12-25T18:42:50.000Z'],
    ['Fri Dec 25 13:42:50 2026 -0500', '2026-12-25T18:42:50.000Z'],
    ['Fri Dec 25 2026 19:42:50 GMT+0100 (Central European Standard Time)', '2026-12-25T18:42:50.000Z'],
  ])('a timestamp in a supported format is converted to UTC (%j gives %s)', (text, expected) =>
    expect(parse(text)).toBe(expected),
  );

  it.each([
    ...[
      '01.12.2026',
      '01.12.2026 18:42',
      '12/01/2026 18:42',
      'Dec 25 18:42',
      '18:42',
      '1798224170',
      '1 hour ago',
    ].map((text) => [text, 'format']),
    ...[
      '2026-12-25T18.45Z',
      '26-12-25T18:42Z',
      '2026-12-25T18Z',
      '2026-12/25 18:42',
      '2026-12-25 18:42 UTC+1',
      'Fri Dec 25 18:42:50 UTC 2026 +0100',
      '',
    ].map((text) => [text, 'format']),
    ...[
      '2026-02-30T00:00Z',
      '2026-02-29T00:00Z',
      '2026-13-01T00:00Z',
      '2026-12-25T24:00Z',
      '2026-12-25T18:60Z',
      '2026-12-25 18:42 PM',
      '2026-12-25 0:42 AM',
    ].map((text) => [text, 'does not exist']),
    ['Mon, 25 Dec 2026 18:42:50 +0000', 'does not exist'],
    ...[
      '2026-12-25 19:42 IST',
      '2026-12-25 19:42 PST',
      'Fri Dec 25 01:42:50 PM CST 2026',
      '2026-12-25T19:42+25:00',
    ].map((text) => [text, 'time zone']),
    ['2026-12-25', 'no time of day'],
    ['2026-03-29 02:30', 'skips'],
    ['2026-10-25 02:30', 'repeats'],
  ])('an ambiguous, malformed or nonexistent time is rejected with the reason (case: %j)', (text, problem) =>
    expect(parse(text as string)).toContain(problem),
  );

  it('a date without a time of day means midnight UTC if the caller allows plain dates', () => {
    expect(parse('2026-12-25', true)).toBe('2026-12-25T00:00:00.000Z');
    expect(parse('Dec 25, 2026', true)).toBe('2026-12-25T00:00:00.000Z');
    expect(parse('2026-02-30', true)).toContain('does not exist');
  });
});
