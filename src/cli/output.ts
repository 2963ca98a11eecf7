import { escapeAndJoinLines, escapeControlChars, stringifyEscapedJson } from '../util/escape.ts';
import { wrapWords } from '../util/wrap-words.ts';

const CONTINUATION_INDENT = '  ';

/** Prints text to standard output as it is. The caller must have escaped control characters in any untrusted part. */
export function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

/** Prints lines to standard output, with control characters escaped. */
export function printLines(lines: readonly string[]): void {
  print(escapeAndJoinLines(lines));
}

/**
 * Prints lines like `printLines`, and word-wraps them if stdout is a terminal, or if `kubectl zk` shows them in one.
 * Lines are not wrapped in a pipe, so that grep matches whole messages.
 */
export function printWrappedLines(lines: readonly string[]): void {
  const columns = process.stdout.isTTY ? process.stdout.columns : Number(process.env['KUBECTL_ZK_COLUMNS']);
  printLines(columns > 0 ? lines.flatMap((line) => wrapLine(escapeControlChars(line), columns)) : lines);
}

/** Wraps a line with a hanging indent. */
function wrapLine(line: string, columns: number): string[] {
  if (line.length <= columns) return [line];
  const text = line.trimStart();
  const indent = ' '.repeat(line.length - text.length);
  return wrapWords(text, columns - indent.length - CONTINUATION_INDENT.length).map(
    (part, index) => `${indent}${index === 0 ? '' : CONTINUATION_INDENT}${part}`,
  );
}

/** Prints a value as JSON to standard output. An indent of 0 produces a single line. */
export function printJson(value: unknown, indent = 2): void {
  print(stringifyEscapedJson(value, indent));
}

/** Prints a progress message or a warning to standard error, with control characters escaped. */
export function printToStderr(line: string): void {
  process.stderr.write(`${escapeControlChars(line)}\n`);
}
