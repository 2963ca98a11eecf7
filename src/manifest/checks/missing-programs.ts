import type { YamlValue } from '../objects/yaml-value.ts';
import { getCommandLine, isStockImage } from '../pods/command.ts';

/** The programs of other ZooKeeper images that the zk-entrypoint image lacks, as part of a regular expression. */
export const MISSING_PROGRAMS = 'curl|wget|netstat|ss|lsof|telnet|ncat|netcat|gosu|su-exec|dub';

/** Matches such a program where a shell expects a command. The groups are `exec`, if present, and the program. */
const CALL_PATTERN = new RegExp(
  `(?:^|[;&|(\`\\n!]|sh(?: -\\w+)+ ["']?| -- |\\b(?:if|then|else|do|while|until) )[ \\t]*(exec +)?(?:(?:/usr)?(?:/local)?/s?bin/)?(${MISSING_PROGRAMS})(?=\\s|$)`,
  'g',
);

/** Matches the parts of a script that may skip a call, or provide the program. */
const CONDITION_PATTERN = /\|\||\]\s*&&|<<|\b(?:if|case|test|which|type|command|install|PATH)\b/;

/** Finds the programs that a container's command calls, but the image lacks. A fatal call is certain to end the container. */
export function findMissingPrograms(
  container: YamlValue,
): { readonly name: string; readonly isFatal: boolean }[] {
  if (!isStockImage(container)) return [];
  const script = getCommandLine(container).replaceAll(/(^|\s)#.*/g, '$1');
  const isUnconditional = !CONDITION_PATTERN.test(script);
  return [...script.matchAll(CALL_PATTERN)].map(({ 1: exec, 2: name = '', index }) => ({
    name,
    isFatal: isUnconditional && (exec !== undefined || !/[;&\n]/.test(script.slice(index + 1).trim())),
  }));
}
