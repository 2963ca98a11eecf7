/** The headings under which `--help` lists the commands of zk-entrypoint and of `kubectl zk`. */
const COMMANDS_BY_HEADING = {
  'Run and configure:': ['start', 'render', 'settings', 'live', 'ready'],
  'Diagnose:': ['status', 'check', 'sanity', 'inspect', 'top', 'log-level', 'version'],
  'Maintain:': ['scale', 'restart', 'replace-volume', 'ca', 'hold', 'release'],
  'Back up and recover:': ['backup', 'backups', 'restore', 'recover', 'consent'],
};

/** The heading of the `help` command. */
export const HELP_HEADING = 'Help:';

interface Groupable {
  name(): string;
  helpGroup(heading: string): unknown;
}

/** Gives each command its heading, and returns them in the order of the help. Commands without a heading come last. */
export function groupCommands<T extends Groupable>(commands: readonly T[]): T[] {
  const grouped = Object.entries(COMMANDS_BY_HEADING).flatMap(([heading, names]) => {
    const members = names.flatMap((name) => commands.filter((command) => command.name() === name));
    for (const command of members) command.helpGroup(heading);
    return members;
  });
  return [...new Set([...grouped, ...commands])];
}
