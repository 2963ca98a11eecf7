/** Formats the tables of the `inspect` and `top` commands for a terminal of 80 columns. */
import { escapeControlChars } from './escape.ts';
import { wrapWords } from './wrap-words.ts';

const TEXT_WIDTH = 80;
const BAR_WIDTH = 8;
export const MAX_NAME_LENGTH = 400;
const INDENT = '    ';

/** Formats a number with thousands separators. `toLocaleString` would load several MiB of locale data. */
export function formatCount(count: number): string {
  return String(Math.round(count)).replace(/\B(?=(\d{3})+$)/g, ',');
}

/** Formats a count with a singular or plural noun: `1 znode`, `3,000 znodes`. */
export function formatCountOf(count: number, noun: string): string {
  return `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`;
}

/** Formats a fraction as a percentage and a bar, such as ` 50% ████░░░░`. */
export function formatShare(fraction: number): string {
  const filled = Math.round(Math.min(1, fraction) * BAR_WIDTH);
  const percent = fraction > 0 && fraction < 0.005 ? '<1' : String(Math.round(100 * fraction));
  return `${percent.padStart(3)}% ${'█'.repeat(filled)}${'░'.repeat(BAR_WIDTH - filled)}`;
}

/**
 * Formats a table whose columns are aligned to the right, except for the last, which holds a path or a name. One that
 * does not fit moves to the next line, so that it can still be copied. The result is empty if there are no rows.
 */
export function formatTable(
  title: string,
  header: readonly string[],
  rows: readonly (readonly string[])[],
): string[] {
  if (rows.length === 0) return [];
  const allRows = [header, ...rows];
  const widths = header
    .slice(0, -1)
    .map((_, column) => allRows.reduce((width, row) => Math.max(width, row[column]?.length ?? 0), 0));
  const lines = allRows.flatMap((row) =>
    appendName(
      widths.map((width, column) => (row[column] ?? '').padStart(width)).join('  '),
      row.at(-1) ?? '',
    ),
  );
  return ['', title, ...lines];
}

/** Appends untrusted text to a line, or continues below it if the text does not fit. */
export function appendName(line: string, name: string): string[] {
  const text = escapeControlChars(name, MAX_NAME_LENGTH);
  if (line.length + 2 + measureWidth(text) <= TEXT_WIDTH) return [`${line}  ${text}`.trimEnd()];
  const parts = [''];
  for (const character of text) {
    if (measureWidth(`${INDENT}${parts.at(-1)}${character}`) > TEXT_WIDTH) parts.push('');
    parts[parts.length - 1] += character;
  }
  return [...(line.trim() === '' ? [] : [line]), ...parts.map((part) => INDENT + part)];
}

/** Counts East Asian characters as two columns (Unicode Standard Annex 11). */
function measureWidth(text: string): number {
  return text.length + (text.match(/[\u1100-\u115f\u2e80-\ud7a3\uff00-\uff60]/g)?.length ?? 0);
}

/** Wraps a sentence with a hanging indent. */
export function formatParagraph(text: string): string[] {
  return wrapWords(escapeControlChars(text), TEXT_WIDTH - 2).map((line, index) =>
    index === 0 ? line : `  ${line}`,
  );
}
