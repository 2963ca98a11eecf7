import { escapeControlChars, formatColumns } from '../../util/escape.ts';
import { pluralize } from '../../util/units.ts';
import { wrapWords } from '../../util/wrap-words.ts';
import { splitAtCommands } from './commands.ts';
import {
  listFieldLabels,
  type StatusEntry,
  type StatusSection,
  type StatusView,
  type Tone,
} from './status-view.ts';

/**
 * Colors a text according to its tone (such as `good` or `bad`). Without color support, it returns the text unchanged.
 */
export type Colorize = (text: string, tone: Tone) => string;

/** The columns of the member table in the default output of the `status` command. */
const COMPACT_COLUMN_LABELS = ['ID', 'Role', 'State', 'Sync', 'Connections', 'Version'];
const LEADER_ROW_PREFIX = '* ';
const INDENT = '  ';

/**
 * Formats the default output of the `status` command: the state of the quorum, the cause of any problem, a compact member
 * table, and the next step. Text is wrapped at `width`, and the table at `tableWidth`.
 */
export function formatCompactStatus(
  view: StatusView,
  colorize: Colorize,
  width: number,
  tableWidth = width,
): string {
  const noteCount = view.notes.entries.length;
  const hiddenText = view.isExplained
    ? 'what each member reports'
    : noteCount > 0 && pluralize(noteCount, 'note');
  const attention = view.isExplained ? [] : formatMessages(view.attention, view, colorize, width);
  return joinBlocks([
    formatSummary(view, colorize, width),
    ...formatMembers(
      view,
      attention,
      formatTable(view.members, COMPACT_COLUMN_LABELS, colorize, tableWidth),
      width,
    ),
    hiddenText ? formatWrappedText(`Use --output wide to see ${hiddenText}.`, 'faint', colorize, width) : [],
    formatNextStep(view, width),
  ]);
}

/** Formats the output of `status --output wide`: every section and every field, without line wrapping. */
export function formatWideStatus(view: StatusView, colorize: Colorize): string {
  const width = Number.POSITIVE_INFINITY;
  const table = formatTable(view.members, listFieldLabels(view.members.entries), colorize, width);
  return joinBlocks([
    formatSummary(view, colorize, width),
    ...formatMembers(view, formatMessages(view.attention, view, colorize, width), table, width),
    formatMessages(view.notes, view, colorize, width),
    formatTable(view.resources, listFieldLabels(view.resources.entries), colorize, width),
    ...view.access.map((section) => formatTable(section, listFieldLabels(section.entries), colorize, width)),
    formatMessages(view.membership, view, colorize, width),
    formatNextStep(view, width),
  ]);
}

function formatSummary(
  { verdict, causes, scaling }: StatusView,
  colorize: Colorize,
  width: number,
): string[] {
  return [
    ...formatWrappedText(verdict.text, verdict.tone, colorize, width),
    ...[...causes, ...(scaling === undefined ? [] : [scaling])].flatMap((text) =>
      formatWrappedText(text, 'plain', colorize, width),
    ),
  ];
}

/** Puts the problems above the table, unless they are only warnings about a healthy ensemble. */
function formatMembers(
  { verdict, uncompared, upkeep }: StatusView,
  attention: string[],
  table: string[],
  width: number,
): string[][] {
  const wrap = (text: string) => wrapWords(escapeControlChars(text), width);
  const members = [table, uncompared === undefined ? [] : wrap(uncompared), upkeep.flatMap(wrap)];
  return verdict.tone === 'good' ? [...members, attention] : [attention, ...members];
}

export function formatNextStep({ next, completeCommand }: StatusView, width: number): string[] {
  if (next === undefined) return [];
  return [
    ...wrapWords(next.text === undefined ? 'Next step' : `Next step: ${next.text}`, width),
    ...next.commands.map((command) => INDENT + escapeControlChars(completeCommand(command))),
  ];
}

function joinBlocks(blocks: readonly (readonly string[])[]): string {
  return blocks
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}

function formatWrappedText(text: string, tone: Tone, colorize: Colorize, width: number): string[] {
  return wrapWords(escapeControlChars(text), width).map((line) => colorize(line, tone));
}

/** Formats each entry as its title, followed by its indented messages. Each command gets its own line, unwrapped. */
function formatMessages(
  { title, entries }: StatusSection,
  { completeCommand }: StatusView,
  colorize: Colorize,
  width: number,
): string[] {
  if (entries.length === 0) return [];
  const formatEntry = (entry: StatusEntry) => [
    ...formatWrappedText(entry.title, entry.tone ?? 'plain', colorize, width),
    ...(entry.messages ?? [])
      .flatMap((message) => splitAtCommands(escapeControlChars(message)))
      .flatMap(({ text, isCommand }) =>
        isCommand
          ? INDENT + escapeControlChars(completeCommand(text))
          : wrapWords(text, width - INDENT.length),
      )
      .map((line) => INDENT + line),
  ];
  return [...formatWrappedText(title, 'faint', colorize, width), ...entries.flatMap(formatEntry)];
}

/**
 * Formats a table with one row per entry. If the table is wider than `width`, each entry's name is printed on its own
 * line above the rest of its row.
 */
function formatTable(
  { title, entries }: StatusSection,
  labels: readonly string[],
  colorize: Colorize,
  width: number,
): string[] {
  if (entries.length === 0) return [];
  const nameColumn = [
    `${INDENT}NAME`,
    ...entries.map(
      (entry) => (entry.isLeader ? LEADER_ROW_PREFIX : INDENT) + escapeControlChars(entry.title),
    ),
  ];
  const cells = [
    labels.map((label) => label.toUpperCase()),
    ...entries.map(({ fields }) => labels.map((label) => escapeControlChars(String(fields?.[label] ?? '-')))),
  ];
  const rowTones: Tone[] = ['faint', ...entries.map(({ tone = 'plain' }) => tone)];
  const rows = formatColumns(cells.map((row, index) => [nameColumn[index] ?? '', ...row]));
  const linesByRow = rows.every((row) => row.length <= width)
    ? rows.map((row) => [row])
    : formatColumns(cells).map((row, index) => [nameColumn[index] ?? '', INDENT + INDENT + row]);
  // Colors are applied after the alignment, because escape codes would count toward the column widths.
  const lines = linesByRow.flatMap((row, index) =>
    row.map((line) => colorize(line, rowTones[index] ?? 'plain')),
  );
  return [...formatWrappedText(title, 'faint', colorize, width), ...lines];
}
