/** The terminal handling of `--watch`. */
import { stripVTControlCharacters } from 'node:util';
import { print } from './output.ts';

const DEFAULT_COLUMNS = 80;
const DEFAULT_ROWS = 24;
const CLEAR_SCREEN = '\x1b[2J\x1b[H';

/** Makes a signal end the command with exit code 0. The returned function tells whether anyone still reads the output. */
export function startWatching(): () => boolean {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, () => process.exit(0));
  let isStdoutOpen = true;
  process.stdout.once('error', () => {
    isStdoutOpen = false;
  });
  return () => isStdoutOpen;
}

/** Replaces the content of the terminal. The text is truncated, so that the summary at the top does not scroll away. */
export function redrawScreen(text: string): void {
  const { columns, rows } = process.stdout;
  let remainingRows = (rows || DEFAULT_ROWS) - 1;
  const fitsOnScreen = (line: string) => {
    remainingRows -= Math.max(
      1,
      Math.ceil(stripVTControlCharacters(line).length / (columns || DEFAULT_COLUMNS)),
    );
    return remainingRows >= 0;
  };
  print(CLEAR_SCREEN + text.split('\n').filter(fitsOnScreen).join('\n'));
}
