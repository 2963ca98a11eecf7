import {
  appendName,
  formatCount,
  formatCountOf,
  formatParagraph,
  formatShare,
  formatTable,
  MAX_NAME_LENGTH,
} from '../../util/text-table.ts';
import { formatSize, MIB } from '../../util/units.ts';
import { HEAP_TO_COMMIT_LOG_RATIO, MIN_COMMIT_LOG_COUNT } from '../../zookeeper/commit-log.ts';
import {
  estimateHeapBytes,
  MAX_SEQUENCE,
  MIN_SHARE,
  NEAR_LIMIT,
  type Subtree,
  type TreeSummary,
} from './tree-summary.ts';

/** Says how much of the data a result covers. */
export interface Coverage {
  /** True if a file is corrupt or transactions are missing. `problems` has the reasons. */
  readonly isPartial: boolean;
  readonly problems: readonly string[];
}

/** The result of `inspect`, which is also its JSON output. */
export interface ContentsReport extends Coverage, TreeSummary {
  readonly snapshot: string | null;
  /** How many transactions were replayed after the snapshot. */
  readonly transactions: number;
  /** The size of the last 500 of those, and what it becomes if the writes go on as they ended. */
  readonly commitLog: { readonly bytes: number; readonly projectedBytes: number };
  readonly zxid: string;
  /** The time of the last transaction, if a log has it. */
  readonly time: string | null;
  readonly maxBufferBytes: number;
  readonly maxRecordBytes: number | null;
}

export function formatContents(report: ContentsReport): string[] {
  const { path, znodes, dataBytes, pathBytes, ephemerals, snapshot, transactions, zxid, time } = report;
  const largestSubtrees =
    report.subtrees.length === 0 ? [] : listSubtreeRows(report, estimateHeapBytes(report), '', '');
  return [
    ...formatProblems(report),
    ...(path === '/' ? [] : appendName('Path: ', path)),
    `Total:  ${formatCountOf(znodes, 'znode')} (${formatCount(ephemerals)} ephemeral), ${formatSize(dataBytes)} of data, ${formatSize(pathBytes)} of paths`,
    `As of:  zxid ${zxid}${time === null ? '' : `, written at ${time}`}`,
    `From:   ${snapshot ?? 'no snapshot'} and ${formatCountOf(transactions, 'transaction')}`,
    ...formatTable(
      'Largest subtrees, by their estimated share of the heap',
      ['SHARE'.padEnd(13), 'ZNODES', 'SIZE', 'PATH'],
      largestSubtrees,
    ),
    ...formatTable(
      'Large subtrees that are spread over many parents',
      ['SHARE'.padEnd(13), 'ZNODES', 'SIZE', 'MATCHES', 'PATH'],
      report.patterns.map((pattern) => [
        formatShare(estimateHeapBytes(pattern) / estimateHeapBytes(report)),
        formatCount(pattern.znodes),
        formatSize(pattern.dataBytes + pattern.pathBytes),
        formatCount(pattern.matches),
        shortenPath(pattern.path),
      ]),
    ),
    ...formatTable(
      'Most children',
      ['CHILDREN', 'LIST SIZE', 'PATH'],
      report.mostChildren.map((znode) => [
        formatCount(znode.children),
        formatSize(znode.childListBytes),
        shortenPath(znode.path),
      ]),
    ),
    ...formatTable(
      'Largest znodes',
      ['DATA', 'PATH'],
      report.largestZnodes.map((znode) => [formatSize(znode.dataBytes), shortenPath(znode.path)]),
    ),
    ...formatTable(
      'Sessions with the most ephemeral znodes',
      ['ZNODES', 'SESSION', 'EXAMPLE'],
      report.mostEphemerals.map((owner) => [
        formatCount(owner.ephemerals),
        owner.session,
        shortenPath(owner.example),
      ]),
    ),
    ...formatMaxBufferWarning(report),
    ...formatSessionWarning(report),
    ...formatSequenceWarning(report),
    ...formatCommitLog(report),
  ];
}

/** An eighth of the smallest usual heap. */
const NOTABLE_COMMIT_LOG_BYTES = 16 * MIB;

function formatCommitLog({ commitLog: { bytes, projectedBytes }, transactions }: ContentsReport): string[] {
  if (projectedBytes < NOTABLE_COMMIT_LOG_BYTES) return [];
  const count = formatCountOf(Math.min(transactions, MIN_COMMIT_LOG_COUNT), 'transaction');
  return [
    '',
    ...formatParagraph(
      `Recent writes are large: ${formatSize(bytes)} in the last ${count}. Without the Java extension, ZooKeeper caches the last ${MIN_COMMIT_LOG_COUNT}, so allow ${formatSize(HEAP_TO_COMMIT_LOG_RATIO * projectedBytes)} of heap in addition to the data.`,
    ),
  ];
}

export function formatProblems({ isPartial, problems }: Coverage): string[] {
  return isPartial
    ? [...problems.flatMap((problem) => formatParagraph(`PARTIAL RESULT: ${problem}.`)), '']
    : [];
}

/** A path that is too long to print keeps both ends and its depth, which tell it from its ancestors. */
function shortenPath(path: string): string {
  if (path.length <= MAX_NAME_LENGTH) return path;
  const characters = [...path];
  const depth = formatCount(path.split('/').length - 1);
  return `${characters.slice(0, 16).join('')}…${characters.slice(-16).join('')} (depth ${depth})`;
}

function listSubtreeRows(tree: Subtree, totalBytes: number, branch: string, indent: string): string[][] {
  const sumRest = (field: 'znodes' | 'dataBytes' | 'pathBytes') =>
    tree.subtrees.reduce((rest, subtree) => rest - subtree[field], tree[field]);
  const rest = {
    path: '(other)',
    znodes: sumRest('znodes'),
    dataBytes: sumRest('dataBytes'),
    pathBytes: sumRest('pathBytes'),
    subtrees: [],
  };
  const showsRest =
    tree.subtrees.length > 0 && rest.znodes > 1 && estimateHeapBytes(rest) >= MIN_SHARE * totalBytes;
  const parts = showsRest ? [...tree.subtrees, rest] : tree.subtrees;
  return [
    [
      formatShare(estimateHeapBytes(tree) / totalBytes),
      formatCount(tree.znodes),
      formatSize(tree.dataBytes + tree.pathBytes),
      branch + shortenPath(tree.path),
    ],
    ...parts.flatMap((part, index) =>
      index === parts.length - 1
        ? listSubtreeRows(part, totalBytes, `${indent}└ `, `${indent}  `)
        : listSubtreeRows(part, totalBytes, `${indent}├ `, `${indent}│ `),
    ),
  ];
}

function formatMaxBufferWarning({ nearMaxBuffer, maxBufferBytes }: ContentsReport): string[] {
  const rows = nearMaxBuffer.flatMap(({ path, dataBytes, childListBytes }) =>
    Object.entries({ value: dataBytes, 'child list': childListBytes })
      .filter(([, bytes]) => bytes > NEAR_LIMIT * maxBufferBytes)
      .map(([part, bytes]) => [
        formatPercentage(bytes, maxBufferBytes),
        formatSize(bytes),
        part,
        shortenPath(path),
      ]),
  );
  return formatTable(
    `WARNING: requests fail above jute.maxbuffer (${formatCount(maxBufferBytes)} bytes)`,
    ['OF LIMIT', 'SIZE', 'PART', 'PATH'],
    rows,
  );
}

function formatSessionWarning({ nearMaxRecord, maxRecordBytes }: ContentsReport): string[] {
  if (nearMaxRecord.length === 0 || maxRecordBytes === null) return [];
  return [
    ...formatTable(
      `WARNING: a session cannot end if its ephemeral paths exceed ${formatCount(maxRecordBytes)} bytes`,
      ['OF LIMIT', 'SIZE', 'SESSION'],
      nearMaxRecord.map(({ pathListBytes, session }) => [
        formatPercentage(pathListBytes, maxRecordBytes),
        formatSize(pathListBytes),
        session,
      ]),
    ),
    ...formatParagraph(
      'This concerns servers without the Java extension. Before you stop the client, see "Repeated elections" in docs/troubleshooting.md.',
    ),
  ];
}

function formatSequenceWarning({ nearMaxSequence }: ContentsReport): string[] {
  if (nearMaxSequence.length === 0) return [];
  return [
    ...formatTable(
      `WARNING: sequential creates fail once a parent's counter is ${formatCount(MAX_SEQUENCE)}`,
      ['OF LIMIT', 'COUNTER', 'PATH'],
      nearMaxSequence.map(({ path, sequence }) => [
        formatPercentage(sequence, MAX_SEQUENCE),
        formatCount(sequence),
        shortenPath(path),
      ]),
    ),
    'See "Reset a sequence counter" in docs/inspect.md.',
  ];
}

function formatPercentage(value: number, limit: number): string {
  return `${Math.floor((100 * value) / limit)}%`;
}
