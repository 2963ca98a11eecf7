import { createFinding } from '../findings/finding.ts';
import type { ParsedSettings } from './settings/read.ts';
import type { JvmInput } from './validation/jvm/command-line.ts';
import { listRejectedFlags, type RunJava } from './validation/jvm/rejected-flags.ts';

/**
 * The variables of Confluent's image that often hold flags for Java 8. Earlier versions of zk-entrypoint ignored them,
 * so they must not keep a member from starting.
 */
const OPTIONAL_FLAG_VARIABLES = ['KAFKA_JVM_PERFORMANCE_OPTS', 'EXTRA_ARGS'];

/** Leaves out the flags in these variables that the installed Java rejects, and adds a warning for each. */
export async function dropRejectedKafkaFlags(
  parsed: ParsedSettings,
  jvmInput: Omit<JvmInput, 'settings'>,
  runJava: RunJava,
): Promise<ParsedSettings> {
  const { settings } = parsed;
  const findVariable = (argument: string) =>
    OPTIONAL_FLAG_VARIABLES.find((name) => jvmInput.jvm.variables[name]?.split(/\s+/).includes(argument));
  if (!settings.serverJvmFlags.some(findVariable)) return parsed;
  const dropped = (await listRejectedFlags({ ...jvmInput, settings }, runJava)).flatMap(
    ({ flag, message }) => {
      const variable = flag.source === 'SERVER_JVMFLAGS' && findVariable(flag.argument);
      return variable ? [{ argument: flag.argument, variable, message }] : [];
    },
  );
  const serverJvmFlags = settings.serverJvmFlags.filter(
    (flag) => !dropped.some(({ argument }) => argument === flag),
  );
  const warnings = dropped.map(({ variable, message }) =>
    createFinding('ZK-DIALECT-005', {
      subject: variable,
      problem: `a flag is left out, because Java rejects it: ${message}`,
      remedy: 'correct or remove the flag',
    }),
  );
  return {
    ...parsed,
    settings: { ...settings, serverJvmFlags },
    findings: [...parsed.findings, ...warnings],
  };
}
