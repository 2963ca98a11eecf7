/** Matches a shell assignment. The groups are the `export` keyword, the name, the value, and the start of a command that follows it. */
const ASSIGNMENT_PATTERN =
  /(?:^|[\s;&(])(export\s+)?([A-Z_][A-Z0-9_]*)=("[^"]{0,999}"|'[^']{0,999}'|`[^`]{0,999}`|\$\(\([^\n]{0,99}?\)\)|\$\([^)]{0,999}\)|[^\s;&|)"'`]*)(?=$|[\s;&|)])(?=([ \t]+[^\s;&|)])?)/g;

/**
 * Finds the variables that a shell command assigns. Helm charts often compute the server id this way. The result maps
 * each variable name to whether child processes inherit the variable.
 *
 * An assignment that refers to the variable's own previous value is left out, because it typically rewrites a server
 * list without changing its members. The exception is a variable whose name ends in ID, where such an assignment does
 * change the server id.
 */
export function findShellAssignments(commandLine: string): ReadonlyMap<string, boolean> {
  const isInheritedByName = new Map<string, boolean>();
  for (const [, exportKeyword, name = '', value = '', followingCommand] of commandLine.matchAll(
    ASSIGNMENT_PATTERN,
  ))
    if (name.endsWith('ID') || !new RegExp(`\\$\\{?${name}\\b`).test(value))
      isInheritedByName.set(name, (exportKeyword ?? followingCommand) !== undefined);
  return isInheritedByName;
}

const CONFIG_FILE_WRITE_PATTERN =
  /(>|\btee\b|\bcp\b|\bmv\b|\bsed\s+-i|\benvsubst\b)[^\n]*\b(zoo\.cfg|zookeeper\.properties)\b/;
const CONF_DIR_COPY_PATTERN = /\b(cp|mv)\b[^\n;&|]*\/conf\/?["']?\s*($|[\n;&|])/;

/** Checks whether a shell command writes its own zoo.cfg. The server list is then known only at runtime. */
export const writesZooCfg = (commandLine: string) =>
  CONFIG_FILE_WRITE_PATTERN.test(commandLine) || CONF_DIR_COPY_PATTERN.test(commandLine);
