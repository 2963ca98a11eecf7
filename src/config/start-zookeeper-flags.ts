/** The flags of image/bin/start-zookeeper, which the script converts to variables. */

import type { Variables } from '../util/input.ts';

/** The script lists the flags that it was given in this variable, without dashes and separated by spaces. */
export const GIVEN_FLAGS_VARIABLE = 'START_ZOOKEEPER_FLAGS';

/** Returns the ZK_* variable that a flag sets. A test checks that this function and the script agree. */
export function getVariableForFlag(flag: string): string {
  const variableSuffixByFlag: Readonly<Record<string, string>> = { servers: 'REPLICAS', heap: 'HEAP_SIZE' };
  return `ZK_${variableSuffixByFlag[flag] ?? flag.toUpperCase()}`;
}

/** Maps each variable that a flag has set to that flag, such as ZK_REPLICAS to `--servers`. */
export function readGivenFlags(variables: Variables): ReadonlyMap<string, string> {
  const flags = variables[GIVEN_FLAGS_VARIABLE]?.match(/[a-z_]+/g) ?? [];
  return new Map(flags.map((flag) => [getVariableForFlag(flag), `--${flag}`]));
}
