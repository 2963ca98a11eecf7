import type { Variables } from '../../util/input.ts';

/** Matches a shell assignment on its own line, with an optional `export` before or after it. */
const ASSIGNMENT_PATTERN =
  /^[ \t]*(?:export[ \t]+)?([A-Za-z_]\w*)=(?:'([^']*)'|"([^"\\]*)"|([^\s'"\\;&|<>()`#]*))[ \t]*(?:;[ \t]*export[ \t]+\1[ \t]*)?(?:#[^\n]*)?$/gm;
/** Matches lines that change no value: empty lines, comments and `export NAME`. */
const NO_OP_LINE_PATTERN = /^\s*(#.*|export[\s\w]+)?$/;

/** Matches `$NAME`, `${NAME}` and `${NAME:-default}`. */
const VARIABLE_REFERENCE_PATTERN = /\$(?:(\w+)|\{(\w+)(?::?-([^}$`]*))?\})/g;

/**
 * Evaluates the simple `NAME=value` assignments of a shell script. `unparsedLines` has everything
 * else that it does. If a variable refers to itself, as in `JVMFLAGS="-Xmx1g $JVMFLAGS"`, its value from the environment is
 * left out, because the caller adds that value later.
 */
export function parseShellAssignments(text: string, variables: Variables) {
  const values = new Map<string, string>();
  const normalizedText = text.replaceAll('\r', '').replaceAll('\\\n', '');
  const unparsedText = normalizedText.replaceAll(
    ASSIGNMENT_PATTERN,
    (line, assignedName: string, singleQuoted, doubleQuoted, unquoted = '') => {
      const lookUpVariable = (name: string) =>
        values.get(name) ?? (name === assignedName ? '' : variables[name]);
      const expandedValue = (doubleQuoted ?? unquoted).replaceAll(
        VARIABLE_REFERENCE_PATTERN,
        (_: string, bareName = '', bracedName = '', fallback = '') =>
          lookUpVariable(bareName || bracedName) || fallback,
      );
      const value: string = (singleQuoted ?? expandedValue).trim();
      // Skip a value that only a real shell could evaluate, such as $(…).
      if (/[$`]/.test(value)) return line;
      values.set(assignedName, value);
      return '';
    },
  );
  return { values, unparsedLines: unparsedText.split('\n').filter((line) => !NO_OP_LINE_PATTERN.test(line)) };
}
