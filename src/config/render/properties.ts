/**
 * The first line of every generated zoo.cfg. FROZEN: never reword this text. All versions of zk-entrypoint recognize a
 * generated file by this line. The line is also part of the hash that detects configuration changes.
 */
export const RENDERED_FILE_HEADER =
  '# Rendered by zk-entrypoint at every start; edit the ZK_ variables instead.';

/**
 * Formats one line of a properties file, without the newline, for java.util.Properties.load. Everything except
 * printable ASCII is escaped, so a value cannot end its line or start another key.
 */
export function formatPropertyLine(key: string, value: string | number | boolean): string {
  // In a key, spaces, separators and comment characters must be escaped too.
  const escapedKey = escapeProperty(key).replaceAll(/[ :=#!]/g, (character) => `\\${character}`);
  return `${escapedKey}=${escapeProperty(String(value)).replace(/^ /, '\\ ')}`;
}

const NAMED_ESCAPES: Readonly<Record<string, string>> = {
  '\\': '\\\\',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\f': '\\f',
};

function escapeProperty(text: string): string {
  return text.replaceAll(
    // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what is escaped
    /[\\\u0000-\u001f\u007f-\uffff]/g,
    (character) => NAMED_ESCAPES[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
