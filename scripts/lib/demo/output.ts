type TextStyle = 'bold' | 'dim' | 'green' | 'red';

const ANSI_CODES: Readonly<Record<TextStyle, number>> = { bold: 1, dim: 2, red: 31, green: 32 };
const LABEL_WIDTH = 8;

const isTerminal = process.stdout.isTTY === true;
const shouldUseColor = isTerminal && !process.env['NO_COLOR'] && process.stdout.hasColors();
/** The state that `printProgress` last showed, or an empty string if a normal line has been printed since. */
let lastProgressState = '';
let isMuted = false;

/** Adds an ANSI style, unless the output is not a terminal or NO_COLOR is set (no-color.org). */
export function colorize(text: string, style: TextStyle): string {
  return shouldUseColor ? `\u001b[${ANSI_CODES[style]}m${text}\u001b[0m` : text;
}

/** Mutes or unmutes the output. An interrupted demo keeps running for a moment and must not print more steps. */
export function setMuted(muted: boolean): void {
  isMuted = muted;
}

/**
 * Prints one line of the demo's output. The first line of each step has a one-word label in the left column.
 */
export function printLine(text: string, label = ''): void {
  if (isMuted) return;
  if (isTerminal && lastProgressState !== '') process.stdout.write('\r\u001b[K');
  lastProgressState = '';
  process.stdout.write(`${colorize(label.padEnd(LABEL_WIDTH), 'bold')} ${text}\n`);
}

/** Prints the output of another program as an indented quotation. */
export function printQuoted(text: string): void {
  for (const line of text.trimEnd().split('\n')) printLine(colorize(`| ${line}`, 'dim'));
}

/** Updates the progress line on a terminal. Otherwise, prints a new line whenever `state` changes. */
export function printProgress(text: string, state: string): void {
  if (isMuted) return;
  if (isTerminal) process.stdout.write(`\r\u001b[K${' '.repeat(LABEL_WIDTH)} ${colorize(text, 'dim')}`);
  else if (state !== lastProgressState) printLine(text);
  lastProgressState = state;
}

/** Formats the time since a `performance.now()` timestamp, such as `2.9 s`. */
export function formatElapsed(startMs: number): string {
  return `${((performance.now() - startMs) / 1_000).toFixed(1)} s`;
}
