/**
 * Matches characters that are invisible or that change how a terminal or log viewer displays text:
 * - control characters, including line breaks and ESC (Unicode category Cc)
 * - format characters, including bidirectional and zero-width characters (Cf)
 * - line and paragraph separators (Zl, Zp)
 * - lone surrogates (Cs) and default ignorable code points
 *
 * See Unicode Technical Report 36 and https://trojansource.codes/.
 */
const INVISIBLE_CHARACTERS = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}\p{Default_Ignorable_Code_Point}]/gu;

/**
 * Output lines longer than this are truncated. The limit is high enough that only a line that quotes huge
 * external input reaches it.
 */
const MAX_LINE_LENGTH = 16_384;

/** Checks whether a string contains a control character or another invisible character. */
export function hasControlChars(text: string): boolean {
  return text.search(INVISIBLE_CHARACTERS) >= 0;
}

/**
 * Makes untrusted text safe to print on one line. Invisible characters are escaped (`\n`, `\x1b`,
 * `\u{202e}`), and text longer than `maxLength` is truncated with an ellipsis.
 */
export function escapeControlChars(text: string, maxLength = MAX_LINE_LENGTH): string {
  // The text is truncated twice. Truncating before escaping avoids processing a huge input. Truncating
  // afterwards is needed because escape sequences make the text longer.
  const prefix = text.slice(0, maxLength + 1);
  const escaped = prefix.replace(INVISIBLE_CHARACTERS, escapeCharacter);
  return escaped.length > maxLength ? `${truncateAtCodePoint(escaped, maxLength - 1)}…` : escaped;
}

/** Escapes each line separately and joins the lines with real line breaks. */
export function escapeAndJoinLines(lines: readonly string[]): string {
  return lines.map((line) => escapeControlChars(line)).join('\n');
}

/** Serializes a value as JSON with all invisible characters escaped. The result parses to the same value. */
export function stringifyEscapedJson(value: unknown, indent = 2): string {
  return JSON.stringify(value, null, indent).replace(INVISIBLE_CHARACTERS, (character) =>
    character === '\n' ? character : character.split('').map(formatUnicodeEscape).join(''),
  );
}

const SHORT_ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

function escapeCharacter(character: string): string {
  const codePoint = character.codePointAt(0) ?? 0;
  const hexDigits = codePoint.toString(16);
  return (
    SHORT_ESCAPES[character] ?? (codePoint < 0x100 ? `\\x${hexDigits.padStart(2, '0')}` : `\\u{${hexDigits}}`)
  );
}

/** Returns the JSON escape of one UTF-16 code unit, such as `\u2028`. */
export function formatUnicodeEscape(codeUnit: string): string {
  return `\\u${codeUnit.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

/** Truncates a string without splitting a surrogate pair. */
function truncateAtCodePoint(text: string, end: number): string {
  const lastCodeUnit = text.charCodeAt(end - 1);
  return text.slice(0, lastCodeUnit >= 0xd800 && lastCodeUnit <= 0xdbff ? end - 1 : end);
}

const MAX_LISTED_ITEMS = 5;
const MAX_ITEM_LENGTH = 60;

/**
 * Formats the first few items as a comma-separated list, and truncates long items. This keeps an error
 * message short when it quotes a large invalid input.
 */
export function formatShortList(items: readonly string[]): string {
  const uniqueItems = [...new Set(items)];
  const shownItems = uniqueItems.slice(0, MAX_LISTED_ITEMS).map(truncateForMessage);
  return uniqueItems.length > MAX_LISTED_ITEMS ? `${shownItems.join(', ')}, …` : shownItems.join(', ');
}

/** Escapes and truncates a single untrusted value for use in a message. */
export function truncateForMessage(item: string): string {
  return escapeControlChars(item, MAX_ITEM_LENGTH);
}

/**
 * Formats rows as aligned columns. No column is padded beyond `maxWidth`. A longer cell pushes the following
 * cells of its row to the right, and does not affect other rows.
 */
export function formatColumns(
  rows: readonly (readonly string[])[],
  maxWidth = Number.POSITIVE_INFINITY,
): string[] {
  const columnCount = Math.max(0, ...rows.map((row) => row.length));
  const columnWidths = Array.from({ length: columnCount }, (_, column) =>
    Math.min(
      maxWidth,
      Math.max(...rows.map((row) => (column < row.length - 1 ? (row[column]?.length ?? 0) : 0))),
    ),
  );
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(columnWidths[column] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}

/** Quotes text as a single POSIX shell argument, if it needs quoting. */
export function quoteShellArgument(text: string): string {
  return /^[A-Za-z0-9_/.:=,@%+-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}
