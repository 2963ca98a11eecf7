const DEFAULT_COLUMNS = 80;
const DEFAULT_ROWS = 24;
const CLEAR_SCREEN = '\x1b[2J\x1b[H';
// biome-ignore lint/suspicious/noControlCharactersInRegex: colors take no space on the screen
const COLOR_PATTERN = /\x1b\[[\d;]*m/g;

/** Returns what replaces the content of a terminal. The text is truncated, so that its first lines do not scroll away. */
export function formatScreen(text: string, { columns, rows }: { columns: number; rows: number }): string {
  let remainingRows = (rows || DEFAULT_ROWS) - 1;
  const fitsOnScreen = (line: string) => {
    const { length } = line.replaceAll(COLOR_PATTERN, '');
    remainingRows -= Math.max(1, Math.ceil(length / (columns || DEFAULT_COLUMNS)));
    return remainingRows >= 0;
  };
  return CLEAR_SCREEN + text.split('\n').filter(fitsOnScreen).join('\n');
}
