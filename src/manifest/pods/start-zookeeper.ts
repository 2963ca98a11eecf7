import { splitShellWords } from './command.ts';

/**
 * Returns the ZK_* variable that corresponds to a flag of the script image/bin/start-zookeeper. A test checks that this
 * function and the script agree.
 */
export function getVariableForFlag(flag: string): string {
  const variableSuffixByFlag: Readonly<Record<string, string>> = { servers: 'REPLICAS', heap: 'HEAP_SIZE' };
  return `ZK_${variableSuffixByFlag[flag] ?? flag.toUpperCase()}`;
}

const SERVER_LIST_VARIABLES = ['ZK_REPLICAS', 'ZK_REPLICAS_FILE', 'ZK_ENSEMBLE', 'ZK_ENSEMBLE_FILE'];

/**
 * Returns the variables that the flags of a `start-zookeeper` command set. The result is empty for any other command.
 * If neither a flag nor a variable provides a server list, the script starts a standalone server, so ZK_REPLICAS=1 is
 * added.
 */
export function parseStartZookeeperFlags(
  commandLine: string,
  isVariableSet: (name: string) => boolean,
): ReadonlyMap<string, string> {
  const [, argumentText] = /\bstart-zookeeper\b((?:\\\n|[^;&|\n])*)/.exec(commandLine) ?? [];
  const flagAssignments = splitShellWords(argumentText ?? '').flatMap((arg) => {
    const [, flag, value = ''] = /^--(\w+)=(.*)$/s.exec(arg) ?? [];
    return flag === undefined ? [] : [[getVariableForFlag(flag), value] as const];
  });
  const hasServerList =
    SERVER_LIST_VARIABLES.some((name) => isVariableSet(name)) ||
    flagAssignments.some(([variable]) => SERVER_LIST_VARIABLES.includes(variable));
  return new Map([
    ...(argumentText === undefined || hasServerList ? [] : [['ZK_REPLICAS', '1'] as const]),
    ...flagAssignments,
  ]);
}
