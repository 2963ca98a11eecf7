import { tryOrUndefined } from '../platform/errors.ts';
import { invalidFlagError } from '../util/exit-codes.ts';
import { parseTime } from '../util/parse-time.ts';
import { printToStderr } from './output.ts';

/** Parses the value of a time flag, and prints it in UTC so that the user can verify it. An invalid value exits with code 64. */
export function readTimeFlag(flag: string, text: string, { allowDate = false } = {}): number {
  const localOffsetAt = (timeMs: number) => -new Date(timeMs).getTimezoneOffset();
  const parsed = parseTime(text, {
    allowDate,
    ...(isLocalZoneKnown(process.env['TZ']) && { localOffsetAt }),
  });
  if (!parsed.ok)
    throw invalidFlagError(flag, text, {
      problem: `is not a valid time: ${parsed.problem}`,
      remedy: 'use RFC 3339, for example 2026-01-31T03:00:00Z or 2026-01-31T04:00:00+01:00',
    });
  printToStderr(`${flag} is ${new Date(parsed.timeMs).toISOString()} (UTC)`);
  return parsed.timeMs;
}

/**
 * Checks whether Node.js reads TZ as date(1) and Java do: a zone's name, or a fixed number of hours, such as CST-8. It
 * takes the other forms of tzset(3) for UTC, and GMT+8 is west of Greenwich for date(1), but east for Java.
 */
function isLocalZoneKnown(value: string | undefined): boolean {
  if (!value || /^:?\/etc\/localtime$|^(?!GMT[+-]?[1-9])[A-Z]{3,4}[+-]?1?\d$/.test(value)) return true;
  const timeZone = value.replace(/^:?(\/usr\/share\/zoneinfo\/)?/, '');
  const matchesLocalTime = (date: Date) => {
    const wallClock = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
    const expected = wallClock.toLocaleString('en', { timeZone: 'UTC' });
    return tryOrUndefined(() => date.toLocaleString('en', { timeZone })) === expected;
  };
  return [new Date('2026-01-01'), new Date('2026-07-01')].every(matchesLocalTime);
}
