import { createFinding, type Finding } from '../../../findings/finding.ts';
import { extractJvmError } from '../../../zookeeper/jvm-errors.ts';
import { formatBytes } from '../../settings/types/numbers.ts';
import type { ValidationInput } from '../input.ts';
import {
  getSourceVariable,
  isBeforeGeneratedFlags,
  type JvmArgument,
  listArgumentsToTest,
} from './command-line.ts';
import { maskFlagValue } from './rejected-flags.ts';

/** Runs `java ARGS -version`. Returns its output if it fails, and undefined if it succeeds or cannot be run. */
type TryJava = (args: readonly string[]) => Promise<string | undefined>;

/**
 * Matches the JVM flags that can be passed to a test JVM, because they open no port and write no file. These are memory
 * sizes, boolean and numeric -XX options, and module options.
 */
const SIDE_EFFECT_FREE_FLAG = /^-(X(m[sxn]|ss)|XX:[+-]\w+$|XX:\w+=[\d.]+[kmgtKMGT]?$|-\w|[a-z]\w*$)/;

/**
 * The Java module that each kind of agent or monitoring flag needs. These flags have side effects, so the test JVM gets
 * --add-modules instead of the flag. That still detects a Java runtime that was built without the module (jlink).
 */
const REQUIRED_MODULES_BY_FLAG = [
  [/^-javaagent:/, 'java.instrument'],
  [/^-(agentlib:|Xrun)jdwp\b/, 'jdk.jdwp.agent'],
  [/^-Dcom\.sun\.management\./, 'jdk.management.agent'],
  [/^-XX:(StartFlightRecording|FlightRecorderOptions)\b/, 'jdk.jfr'],
] as const;

/**
 * Starts a test JVM with the user's flags but without ZooKeeper, and reports an error if it fails. This finds problems
 * such as two selected garbage collectors or a missing Java module. No JVM is started if there are no flags to test.
 */
export async function findTrialRunFailure(input: ValidationInput, tryJava: TryJava): Promise<Finding[]> {
  const userArguments = listArgumentsToTest(input);
  const supportsJavaModules = (input.jvm.java ?? 0) >= 9;
  const trialArguments = userArguments.flatMap((argument): JvmArgument[] => {
    // An argument without a dash is the value of the preceding option.
    if (SIDE_EFFECT_FREE_FLAG.test(argument.argument) || !/^[-@]/.test(argument.argument)) return [argument];
    const [, requiredModule] = REQUIRED_MODULES_BY_FLAG.find(([flag]) => flag.test(argument.argument)) ?? [];
    return requiredModule && supportsJavaModules
      ? [{ ...argument, argument: `--add-modules=${requiredModule}` }]
      : [];
  });
  if (trialArguments.length === 0) return [];
  const heap = formatBytes(input.heapBytes);
  const output = await tryJava([
    ...trialArguments.filter(isBeforeGeneratedFlags).map(({ argument }) => argument),
    `-Xmx${heap}`,
    `-Xms${heap}`,
    ...trialArguments.filter((argument) => !isBeforeGeneratedFlags(argument)).map(({ argument }) => argument),
    // Disable AlwaysPreTouch, so that the test JVM does not actually allocate the whole heap.
    '-XX:-AlwaysPreTouch',
  ]);
  const jvmError = extractJvmError(output ?? '');
  if (jvmError === undefined) return [];
  return [
    createFinding('ZK-JVM-009', {
      subject: [...new Set(trialArguments.map(getSourceVariable))].join(', '),
      problem: `the JVM does not start with these flags: ${trialArguments.reduce((text, { argument }) => maskFlagValue(text, argument), jvmError)}`,
      remedy: /Module \S+ not found/.test(jvmError)
        ? 'remove the flag that needs this module, or set JAVA_HOME to a Java runtime that includes it'
        : 'correct or remove the flags that the Java error mentions',
    }),
  ];
}
