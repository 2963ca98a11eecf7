/**
 * Formats a Markdown table whose columns are padded to equal width. The column with the index `numbersFrom`
 * and all later columns are right-aligned.
 */
export function formatMarkdownTable(
  rows: readonly (readonly string[])[],
  { numbersFrom = Number.POSITIVE_INFINITY } = {},
): string {
  const [headerRow = [], ...bodyRows] = rows;
  const columnWidths = headerRow.map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  const formatRow = (row: readonly string[]) => `| ${row.join(' | ')} |`;
  const formatPaddedRow = (row: readonly string[]) =>
    formatRow(
      columnWidths.map((width, column) => {
        const cell = row[column] ?? '';
        return column < numbersFrom ? cell.padEnd(width) : cell.padStart(width);
      }),
    );
  const separatorRow = columnWidths.map((width, column) =>
    column < numbersFrom ? '-'.repeat(width) : `${'-'.repeat(width - 1)}:`,
  );
  return [formatPaddedRow(headerRow), formatRow(separatorRow), ...bodyRows.map(formatPaddedRow)].join('\n');
}
