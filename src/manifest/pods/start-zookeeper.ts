import { GIVEN_FLAGS_VARIABLE, getVariableForFlag } from '../../config/start-zookeeper-flags.ts';
import { splitShellWords } from './command.ts';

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
  const flags = splitShellWords(argumentText ?? '').flatMap((arg) => {
    const [, flag, value = ''] = /^--(\w+)=(.*)$/s.exec(arg) ?? [];
    return flag === undefined ? [] : [{ flag, value }];
  });
  const flagAssignments = flags.map(({ flag, value }) => [getVariableForFlag(flag), value] as const);
  const hasServerList =
    SERVER_LIST_VARIABLES.some((name) => isVariableSet(name)) ||
    flagAssignments.some(([variable]) => SERVER_LIST_VARIABLES.includes(variable));
  return new Map([
    ...(argumentText === undefined || hasServerList ? [] : [['ZK_REPLICAS', '1'] as const]),
    ...flagAssignments,
    ...(flags.length === 0 ? [] : [[GIVEN_FLAGS_VARIABLE, flags.map(({ flag }) => flag).join(' ')] as const]),
  ]);
}
