// Parses the times that operators pass on the command line. An ambiguous time is rejected, because a wrong
// guess could restore the data to the wrong point in time.

export type ParsedTime =
  { readonly ok: true; readonly timeMs: number } | { readonly ok: false; readonly problem: string };

export interface TimeOptions {
  /**
   * Returns the UTC offset of the local time zone at the given time, in minutes. If this function is omitted,
   * an input without a time zone is rejected.
   */
  localOffsetAt?(timeMs: number): number;
  /** If true, a date without a time of day is accepted, and means midnight UTC. If false, it is rejected. */
  readonly allowDate?: boolean;
}

const MONTHS = 'january february march april may june july august september october november december'.split(
  ' ',
);
const WEEKDAYS = 'sunday monday tuesday wednesday thursday friday saturday'.split(' ');

/** Matches each name in full or as its first three letters. */
const matchNames = (names: readonly string[]) => names.flatMap((name) => [name, name.slice(0, 3)]).join('|');

const YEAR = String.raw`(?<year>\d{4})`;
const DAY = String.raw`(?<day>\d\d?)`;
const MONTH_NAME = `(?<month>${matchNames(MONTHS)})`;
const WEEKDAY = `(?:(?<weekday>${matchNames(WEEKDAYS)}),? )?`;
const TIME_OF_DAY = String.raw`(?<hour>\d\d?):(?<minute>\d\d)(?::(?<second>\d\d)(?:[.,](?<fraction>\d{1,9}))?)?(?: ?(?<meridiem>am|pm))?`;
/**
 * An optional time zone. A name after an offset is ignored, as in Go's "+0100 CET" and JavaScript's "GMT+0100 (Central
 * European Standard Time)". "UTC+1" does not match, because it means one hour west of UTC in the TZ variable.
 */
const ZONE = String.raw`(?: ?(?:(?:gmt|utc)(?=[+-]\d\d:?\d\d))?(?<zone>[a-z]{1,5}|[+-]\d\d(?::?\d\d)?)(?:(?<=\d) (?:[a-z]{3,5}|[+-]\d+|\([a-z ]+\)))?)?`;

/** The common abbreviations that have one meaning in the time zone database. CST, IST and PST, for example, have several. */
const OFFSETS_BY_ZONE: Readonly<Record<string, string>> = {
  ...{ z: '+00', utc: '+00', gmt: '+00', wet: '+00', west: '+01', cet: '+01', cest: '+02', eet: '+02' },
  ...{ eest: '+03', msk: '+03', hkt: '+08', jst: '+09', aest: '+10', aedt: '+11', nzst: '+12', nzdt: '+13' },
  ...{ edt: '-04', est: '-05', mdt: '-06', mst: '-07', pdt: '-07' },
};

/** A month may be a number only if the year comes first, because 01/12/2026 has two readings. */
const DATES = [
  String.raw`${YEAR}(?<separator>[-/.])(?<month>\d\d?)\k<separator>${DAY}`,
  `${WEEKDAY}${DAY}[ -]${MONTH_NAME}[ -]${YEAR}`,
  `${WEEKDAY}${MONTH_NAME} ${DAY},? ${YEAR}`,
];

const TIME_FORMATS = [
  // RFC 3339, RFC 2822 (as `kubectl describe` prints it), ZooKeeper's log, and similar forms.
  ...DATES.map((date) => `${date}(?:t|,? )${TIME_OF_DAY}${ZONE}`),
  // The year comes after the time in the output of date(1) and git, and in ctime and mtime of zkCli.sh.
  ...[`${MONTH_NAME} ${DAY}`, `${DAY} ${MONTH_NAME}`].flatMap((date) => [
    `${WEEKDAY}${date} ${TIME_OF_DAY}${ZONE} ${YEAR}`,
    `${WEEKDAY}${date} ${TIME_OF_DAY} ${YEAR}${ZONE}`,
  ]),
];

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;

export function parseTime(input: string, { localOffsetAt, allowDate }: TimeOptions): ParsedTime {
  // Go appends the reading of its monotonic clock.
  const text = input
    .trim()
    .replaceAll(/\s+/g, ' ')
    .toLowerCase()
    .replace(/ m=[+-][\d.]+$/, '');
  const isDateOnly = DATES.some((date) => new RegExp(`^${date}$`).test(text));
  if (isDateOnly && !allowDate) return parseFailure('it has no time of day');
  const dateTimeText = isDateOnly ? `${text}t00:00z` : text;
  const fields = TIME_FORMATS.map((format) => new RegExp(`^${format}$`).exec(dateTimeText)?.groups).find(
    Boolean,
  );
  if (fields === undefined) return parseFailure('its format is ambiguous or not supported');
  const wallClockMs = readWallClock(fields);
  if (wallClockMs === undefined) return parseFailure('that date or time does not exist');
  const { zone } = fields;
  if (zone === undefined)
    return localOffsetAt ? resolveLocalTime(wallClockMs, localOffsetAt) : parseFailure('it has no time zone');
  const [, sign, hours, minutes = '0'] =
    /^([+-])([01]\d|2[0-3]):?([0-5]\d)?$/.exec(OFFSETS_BY_ZONE[zone] ?? zone) ?? [];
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
  const { year, month = '', day, hour, minute, second = '00', fraction = '', meridiem, weekday } = fields;
  const monthNumber = MONTHS.findIndex((name) => name.startsWith(month)) + 1 || month;
  if (meridiem !== undefined && (Number(hour) < 1 || Number(hour) > 12)) return undefined;
  const hourOfDay = meridiem === undefined ? hour : (Number(hour) % 12) + (meridiem === 'pm' ? 12 : 0);
  const pad = (field: string | number | undefined) => String(field).padStart(2, '0');
  const milliseconds = fraction.padEnd(3, '0').slice(0, 3);
  // Computers repeat the second before a leap second.
  const secondOfMinute = second === '60' ? '59' : second;
  const text = `${year}-${pad(monthNumber)}-${pad(day)}T${pad(hourOfDay)}:${minute}:${secondOfMinute}.${milliseconds}Z`;
  const date = new Date(text);
  // Compare the parsed date with the input, because Date silently turns 30 February into 2 March.
  if (Number.isNaN(date.getTime()) || date.toISOString() !== text) return undefined;
  return weekday === undefined || WEEKDAYS[date.getUTCDay()]?.startsWith(weekday)
    ? date.getTime()
    : undefined;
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
