// Parses the times that operators pass on the command line. An ambiguous time is rejected, because a wrong
// guess could restore the data to the wrong point in time.

export type ParsedTime =
  | { readonly ok: true; readonly timeMs: number }
  | { readonly ok: false; readonly problem: string };

export interface TimeOptions {
  /**
   * Returns the UTC offset of the local time zone at the given time, in minutes. If this function is omitted,
   * an input without a time zone is rejected.
   */
  localOffsetAt?(timeMs: number): number;
  /** If true, a date without a time of day is accepted, and means midnight UTC. If false, it is rejected. */
  readonly allowDate?: boolean;
}

const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const WEEKDAYS = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];

const DATE_PATTERN = String.raw`(?<year>\d{4})-(?<month>\d\d)-(?<day>\d\d)`;
const TIME_OF_DAY_PATTERN = String.raw`(?<hour>\d\d):(?<minute>\d\d)(?::(?<second>\d\d)(?:[.,](?<fraction>\d{1,9}))?)?`;
const ZONE_PATTERN = String.raw`(?<zone>[a-z]{1,5}|[+-]\d\d(?::?\d\d)?)`;
const WEEKDAY_PATTERN = `(?<weekday>${WEEKDAYS.join('|')})`;
const MONTH_PATTERN = `(?<month>${MONTHS.join('|')})`;

const TIME_FORMATS = [
  // RFC 3339 and its variants: a space instead of the T, the timestamps in ZooKeeper's log, and Go's "+0000
  // UTC" suffix.
  `${DATE_PATTERN}[t ]${TIME_OF_DAY_PATTERN}(?: ?${ZONE_PATTERN}(?:(?<=\\d) [a-z]{3,5})?)?`,
  // RFC 2822, as `kubectl describe` prints it.
  `(?:${WEEKDAY_PATTERN}, )?(?<day>\\d\\d?) ${MONTH_PATTERN} (?<year>\\d{4}) ${TIME_OF_DAY_PATTERN} ${ZONE_PATTERN}`,
  // The format of date(1), and of ctime and mtime in zkCli.sh.
  `${WEEKDAY_PATTERN} ${MONTH_PATTERN} (?<day>\\d\\d?) ${TIME_OF_DAY_PATTERN} ${ZONE_PATTERN} (?<year>\\d{4})`,
].map((format) => new RegExp(`^${format}$`));

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;

export function parseTime(input: string, { localOffsetAt, allowDate }: TimeOptions): ParsedTime {
  const text = input.trim().replaceAll(/\s+/g, ' ').toLowerCase();
  const isDateOnly = new RegExp(`^${DATE_PATTERN}$`).test(text);
  if (isDateOnly && !allowDate) return parseFailure('it has no time of day');
  const dateTimeText = isDateOnly ? `${text}t00:00z` : text;
  const fields = TIME_FORMATS.map((format) => format.exec(dateTimeText)?.groups).find(Boolean);
  if (fields === undefined) return parseFailure('its format is ambiguous or not supported');
  const wallClockMs = readWallClock(fields);
  if (wallClockMs === undefined) return parseFailure('that date or time does not exist');
  const { zone } = fields;
  if (zone === undefined)
    return localOffsetAt ? resolveLocalTime(wallClockMs, localOffsetAt) : parseFailure('it has no time zone');
  if (/^(z|utc|gmt)$/.test(zone)) return { ok: true, timeMs: wallClockMs };
  const [, sign, hours, minutes = '0'] = /^([+-])([01]\d|2[0-3]):?([0-5]\d)?$/.exec(zone) ?? [];
  if (sign === undefined)
    return parseFailure(
      `the time zone "${zone.toUpperCase()}" is ambiguous or invalid (use Z or an offset such as +01:00)`,
    );
  const offsetMinutes = (sign === '-' ? -1 : 1) * (60 * Number(hours) + Number(minutes));
  return { ok: true, timeMs: wallClockMs - offsetMinutes * MINUTE_MS };
}

/**
 * Converts the parsed fields to epoch milliseconds as if they were in UTC. Returns undefined for a date or
 * time that does not exist, or for a weekday that does not match the date.
 */
function readWallClock(fields: Readonly<Record<string, string | undefined>>): number | undefined {
  const { year, month = '', day = '', hour, minute, second = '00', fraction = '', weekday } = fields;
  const monthNumber = MONTHS.includes(month) ? String(MONTHS.indexOf(month) + 1) : month;
  const milliseconds = fraction.padEnd(3, '0').slice(0, 3);
  const text = `${year}-${monthNumber.padStart(2, '0')}-${day.padStart(2, '0')}T${hour}:${minute}:${second}.${milliseconds}Z`;
  const date = new Date(text);
  // Compare the parsed date with the input, because Date silently turns 30 February into 2 March.
  if (Number.isNaN(date.getTime()) || date.toISOString() !== text) return undefined;
  return weekday === undefined || WEEKDAYS[date.getUTCDay()] === weekday ? date.getTime() : undefined;
}

/** Converts a local time to UTC. Rejects times that a daylight saving change skips or repeats. */
function resolveLocalTime(wallClockMs: number, localOffsetAt: (timeMs: number) => number): ParsedTime {
  const offsets = new Set([localOffsetAt(wallClockMs - DAY_MS), localOffsetAt(wallClockMs + DAY_MS)]);
  const [timeMs, secondMatchMs] = [...offsets]
    .filter((offsetMinutes) => localOffsetAt(wallClockMs - offsetMinutes * MINUTE_MS) === offsetMinutes)
    .map((offsetMinutes) => wallClockMs - offsetMinutes * MINUTE_MS);
  if (timeMs === undefined)
    return parseFailure('the local time zone skips that time when daylight saving time starts');
  if (secondMatchMs !== undefined)
    return parseFailure('the local time zone repeats that time when daylight saving time ends');
  return { ok: true, timeMs };
}

function parseFailure(problem: string): ParsedTime {
  return { ok: false, problem };
}
