import { appendName, formatCount, formatParagraph, formatTable } from '../../util/text-table.ts';
import { formatSize } from '../../util/units.ts';
import type { Series } from './change-history.ts';
import type { Deletion } from './deletions.ts';
import type { HistoryEntry } from './history-entry.ts';
import { type Coverage, formatProblems } from './summary-text.ts';

/** The result of `inspect --history`. Apart from `series`, it is also the JSON output. */
export interface HistoryReport extends Coverage {
  readonly path: string;
  /** The times of the first and the last transaction in the logs. */
  readonly from: string | null;
  readonly to: string | null;
  readonly total: number;
  /** The latest changes, oldest first. */
  readonly changes: readonly HistoryEntry[];
  /** The last deletion by a client. */
  readonly lastDeletion: Deletion | null;
  /** Ephemeral znodes do not count if their own session has deleted them. */
  readonly largestDeletions: readonly Deletion[];
  /** The time before the largest deletion, or else before the last change. */
  readonly restorePoint: {
    readonly restoreAt: string;
    /** False if these files have no snapshot from which the logs lead to that time. */
    readonly isCovered: boolean;
  } | null;
  readonly series: readonly Series[];
}

/** Returns the commands that restore the state at a time. */
type RestoreCommands = (time: string) => readonly string[];

/** A change, or the number of similar changes that are left out. */
type Row = HistoryEntry | number;

/** With `shortensSeries`, only the first and last changes of a long series are shown. */
export function formatHistory(
  report: HistoryReport,
  shortensSeries: boolean,
  listCommands: RestoreCommands,
): string[] {
  const { path, from, to, total } = report;
  const rows = shortensSeries ? report.series.flatMap(listSeriesRows) : report.changes;
  const covered = rows.reduce<number>((sum, row) => sum + (typeof row === 'number' ? row : 1), 0);
  return [
    ...formatProblems(report),
    ...appendName('Path:   ', path),
    `Logs:     ${from === null ? 'no transactions' : `${from} to ${to}`}`,
    `Changes:  ${total === 0 ? 'none in that period' : formatCount(total)}${covered < total ? ` (the last ${formatCount(covered)} follow; --limit shows more)` : ''}`,
    ...(total === 0 ? [] : ['', ...formatRows(rows, path)]),
    ...formatTable(
      'Largest deletions, each with the last time before it',
      ['ZNODES', 'TIME BEFORE', 'SESSION', 'PATH'],
      report.largestDeletions.map((each) => [
        formatCount(each.znodes),
        each.restoreAt,
        each.session,
        each.path,
      ]),
    ),
    ...formatRestoreAdvice(report, listCommands),
  ];
}

function listSeriesRows({ count, first, last }: Series): Row[] {
  const omitted = count - first.length - 1;
  return [...first, ...(omitted > 0 ? [omitted] : []), ...(omitted >= 0 ? [last] : [])];
}

function formatRows(rows: readonly Row[], path: string): string[] {
  const entries = rows.filter((row) => typeof row !== 'number');
  const measure = (field: 'zxid' | 'session') =>
    entries.reduce((width, entry) => Math.max(width, entry[field].length), field.length);
  const [zxidWidth, sessionWidth] = [measure('zxid'), measure('session')];
  const formatColumns = (time: string, zxid: string, session: string) =>
    `${time.padEnd(24)}  ${zxid.padEnd(zxidWidth)}  ${session.padEnd(sessionWidth)}`;
  let previousZxid = '';
  const lines = rows.flatMap((row) => {
    if (typeof row === 'number') return [`  ... ${formatCount(row)} more by this session`];
    const { time, zxid, session, operation, partOf } = row;
    const isSameTransaction = zxid === previousZxid;
    previousZxid = zxid;
    const details = [
      ...(row.dataBytes ? [formatSize(row.dataBytes)] : []),
      ...(row.isEphemeral ? ['ephemeral'] : []),
    ];
    const columns = formatColumns(time, zxid, session);
    const value = row.value ?? (row.valueBase64 && `(base64) ${row.valueBase64}`);
    const valueLines = value ? appendName('    =', value) : [];
    if (partOf === undefined && row.path === path)
      return [...appendName(columns, [operation, ...details].join(' ')), ...valueLines];
    const target = details.length === 0 ? row.path : `${row.path} (${details.join(', ')})`;
    return [
      ...(isSameTransaction ? [] : [`${columns}  ${partOf ?? operation}`]),
      ...appendName(partOf === undefined ? '' : `  ${operation}`, target),
      ...valueLines,
    ];
  });
  return [`${formatColumns('TIME', 'ZXID', 'SESSION')}  OPERATION`, ...lines];
}

function formatRestoreAdvice(
  { series, largestDeletions, restorePoint }: HistoryReport,
  listCommands: RestoreCommands,
): string[] {
  if (restorePoint === null) return [];
  const { restoreAt, isCovered } = restorePoint;
  const event = largestDeletions.length > 0 ? 'the largest deletion' : 'the last change';
  const beforeLastChange = series.at(-1)?.first[0]?.restoreAt ?? restoreAt;
  const isListed = [restorePoint, ...largestDeletions].some((each) => each.restoreAt === beforeLastChange);
  return [
    '',
    ...(isListed ? [] : [`The time before the last change is ${beforeLastChange}.`]),
    ...formatParagraph(
      isCovered
        ? `To return all znodes, not only this path, to the time before ${event}:`
        : `These files do not reach back to before ${event}. Look at another member, or restore a backup from before ${restoreAt}.`,
    ),
    ...(isCovered ? listCommands(restoreAt).map((command) => `  ${command}`) : []),
  ];
}
