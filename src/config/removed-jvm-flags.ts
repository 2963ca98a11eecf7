/** The rule for JVM flags that an older Java accepted and the installed one rejects: the server starts without them. */
import { createFinding, type Finding } from '../findings/finding.ts';
import type { RenderedFile } from '../util/rendered-file.ts';
import { isRemovedJvmFlag } from './removed-jvm-flag-table.ts';
import type { FlagReplacements } from './render/plan-input.ts';
import type { Settings } from './settings/table.ts';
import type { ValidationInput } from './validation/input.ts';
import {
  filterArguments,
  getTargetJava,
  type JvmInput,
  listJvmArguments,
  readArgumentFile,
  splitArguments,
  VARIABLES_READ_BY_JAVA,
} from './validation/jvm/command-line.ts';

interface RemainingFlags {
  readonly settings: Settings;
  /** All arguments that the JVM gets. */
  readonly flags: readonly string[];
  readonly flagReplacements: FlagReplacements;
  readonly findings: readonly Finding[];
}

/** Leaves the removed flags out of every source, and warns about each. */
export function dropRemovedJvmFlags(input: JvmInput & Pick<ValidationInput, 'distribution'>): RemainingFlags {
  const { settings, jvm } = input;
  const java = getTargetJava(input);
  const isKept = (argument: string) => !isRemovedJvmFlag(argument, java);
  const files: RenderedFile[] = [];
  const replaceArgument = (argument: string): string[] => {
    const file = readArgumentFile(argument, input);
    if (file === undefined || splitArguments(file.text).every(isKept))
      return isKept(argument) ? [argument] : [];
    const path = `${settings.tlsWorkDir}/jvm-flags.${files.length + 1}`;
    const content = filterArguments(file.text, (flag) => (isKept(flag) ? [flag] : []));
    files.push({ path, mode: 0o600, content, onlyIfAbsent: false });
    return [`${file.prefix}${path}`];
  };
  const variables = VARIABLES_READ_BY_JAVA.flatMap((name) => {
    const text = jvm.variables[name] ?? '';
    const remainingText = filterArguments(text, replaceArgument);
    return remainingText === text ? [] : [[name, remainingText.trim()] as const];
  });
  const allArguments = listJvmArguments(input);
  return {
    settings: {
      ...settings,
      serverJvmFlags: settings.serverJvmFlags.flatMap(replaceArgument),
      jvmFlags: settings.jvmFlags.flatMap(replaceArgument),
    },
    flags: allArguments.map(({ argument }) => argument).filter(isKept),
    flagReplacements: { variables: Object.fromEntries(variables), files },
    findings: allArguments
      .filter(({ argument }) => !isKept(argument))
      .map(({ argument, source }) =>
        createFinding('ZK-JVM-015', {
          subject: source,
          problem: `${argument.split('=', 1)[0]} is left out, because Java ${java} no longer has it`,
          // The heap size is still derived from this flag (heap.ts).
          remedy: argument.includes('MaxRAMFraction')
            ? 'use -XX:MaxRAMPercentage instead'
            : 'remove the flag',
        }),
      ),
  };
}
