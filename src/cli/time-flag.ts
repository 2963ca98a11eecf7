import { invalidFlagError } from '../util/exit-codes.ts';
import { parseTime } from '../util/parse-time.ts';
import { printToStderr } from './output.ts';

/** Parses the value of a time flag, and prints it in UTC so that the user can verify it. An invalid value exits with code 64. */
export function readTimeFlag(flag: string, text: string, { allowDate = false } = {}): number {
  const parsed = parseTime(text, { timeZone: Temporal.Now.timeZoneId(), allowDate });
  if (!parsed.ok)
    throw invalidFlagError(flag, text, {
      problem: `is not a valid time: ${parsed.problem}`,
      remedy: 'use RFC 3339, for example 2026-01-31T03:00:00Z or 2026-01-31T04:00:00+01:00',
    });
  printToStderr(`${flag} is ${new Date(parsed.timeMs).toISOString()} (UTC)`);
  return parsed.timeMs;
}
