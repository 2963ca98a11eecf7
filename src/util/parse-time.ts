// Parses the times that operators pass on the command line. An ambiguous time is rejected, because a wrong
// guess could restore the data to the wrong point in time.

export type ParsedTime =
  { readonly ok: true; readonly timeMs: number } | { readonly ok: false; readonly problem: string };

export interface TimeOptions {
  /** The time zone of an input that names none. Without it, such an input is rejected. */
  readonly timeZone?: string;
  /** If true, a date without a time of day is accepted, and means midnight UTC. */
  readonly allowDate?: boolean;
}

const MONTHS = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ');
const WEEKDAYS = 'Mon Tue Wed Thu Fri Sat Sun'.split(' ');

/** The formats of `kubectl describe` and of `zkCli.sh stat`. */
const NAMED_MONTH_FORMATS = [
  /^(?<weekday>\w{3}), (?<day>\d\d?) (?<month>\w{3}) (?<year>\d{4}) (?<time>[\d:]+) (?<zone>\S+)$/,
  /^(?<weekday>\w{3}) (?<month>\w{3}) +(?<day>\d\d?) (?<time>[\d:]+) (?<zone>\S+) (?<year>\d{4})$/,
];
const RFC_3339 = /^(\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d(?:[.,]\d{1,9})?)?) ?([a-z]+|[+-][\d:]+)?$/i;

export function parseTime(input: string, { timeZone, allowDate }: TimeOptions): ParsedTime {
  const text = input.trim();
  const isDateOnly = /^\d{4}-\d\d-\d\d$/.test(text);
  if (isDateOnly && !allowDate) return { ok: false, problem: 'it has no time of day' };
  const named = NAMED_MONTH_FORMATS.map((format) => format.exec(text)?.groups).find(Boolean);
  const [, wallClock, zone] =
    RFC_3339.exec(isDateOnly ? `${text}T00:00Z` : named ? toRfc3339(named) : text) ?? [];
  if (wallClock === undefined) return { ok: false, problem: 'its format is ambiguous or not supported' };
  const offset = /^(z|utc|gmt)$/i.test(zone ?? '') ? '+00:00' : zone;
  if (offset !== undefined && !/^[+-]([01]\d|2[0-3])(:?[0-5]\d)?$/.test(offset))
    return {
      ok: false,
      problem: `the time zone "${offset}" is ambiguous or invalid (use Z or an offset such as +01:00)`,
    };
  const effectiveZone = offset ?? timeZone;
  if (effectiveZone === undefined) return { ok: false, problem: 'it has no time zone' };
  let problem = 'that date or time does not exist';
  try {
    const time = Temporal.PlainDateTime.from(wallClock);
    if (named !== undefined && named['weekday'] !== WEEKDAYS[time.dayOfWeek - 1])
      return { ok: false, problem };
    problem = 'the local time zone skips or repeats that time, because of daylight saving time';
    return {
      ok: true,
      timeMs: time.toZonedDateTime(effectiveZone, { disambiguation: 'reject' }).epochMilliseconds,
    };
  } catch {
    return { ok: false, problem };
  }
}

function toRfc3339({ year, month = '', day = '', time, zone }: Readonly<Record<string, string>>): string {
  return `${year}-${String(MONTHS.indexOf(month) + 1).padStart(2, '0')}-${day.padStart(2, '0')}T${time}${zone}`;
}
