import { appendName, formatCount, formatCountOf, formatParagraph } from '../../util/text-table.ts';
import { formatSize } from '../../util/units.ts';
import type { HistoryEntry, Series } from './change-history.ts';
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
  /** The last deletion by a client. A recursive one starts with the descendants. */
  readonly lastDeletion: {
    readonly znodes: number;
    readonly session: string;
    readonly time: string;
    readonly restoreAt: string;
  } | null;
  readonly series: readonly Series[];
}

/** A change, or the number of similar changes that are left out. */
type Row = HistoryEntry | number;

/** With `shortensSeries`, only the first and last changes of a long series are shown. */
export function formatHistory(report: HistoryReport, shortensSeries: boolean): string[] {
  const { path, from, to, total } = report;
  const rows = shortensSeries ? report.series.flatMap(listSeriesRows) : report.changes;
  const covered = rows.reduce<number>((sum, row) => sum + (typeof row === 'number' ? row : 1), 0);
  return [
    ...formatProblems(report),
    ...appendName('Path:   ', path),
    `Logs:     ${from === null ? 'no transactions' : `${from} to ${to}`}`,
    `Changes:  ${total === 0 ? 'none in that period' : formatCount(total)}${covered < total ? ` (the last ${formatCount(covered)} follow; --limit shows more)` : ''}`,
    ...(total === 0 ? [] : ['', ...formatRows(rows, path), '', ...formatRestoreAdvice(report)]),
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

function formatRestoreAdvice({ series, lastDeletion }: HistoryReport): string[] {
  const { count, first } = series.at(-1) as Series;
  const { restoreAt } = first[0] as HistoryEntry;
  const advise = (changes: string, time: string) =>
    formatParagraph(`Before the last ${changes}: restore --at ${time}`);
  const deletionAdvice =
    lastDeletion === null
      ? []
      : advise(`deletion (${formatCountOf(lastDeletion.znodes, 'znode')})`, lastDeletion.restoreAt);
  const endsWithDeletion = first[0]?.operation === 'delete' && first[0].partOf !== 'closeSession';
  return [
    ...deletionAdvice,
    ...(endsWithDeletion ? [] : advise(count === 1 ? 'change' : formatCountOf(count, 'change'), restoreAt)),
    'A restore returns all znodes to that time, not only this path.',
  ];
}
