import { createFinding, type Finding } from '../../../findings/finding.ts';
import { maskJvmArguments } from '../../render/mask-values.ts';
import { MASK } from '../../settings/mask.ts';
import type { ValidationInput } from '../input.ts';
import { getSourceVariable, listArgumentsToTest } from './command-line.ts';

/** Runs `java` with these arguments and returns its output, or undefined if it could not be run. */
type RunJava = (args: readonly string[]) => Promise<string | undefined>;

/**
 * An invalid flag that is appended to the user's flags, so that the JVM exits right after it has parsed them. The JVM
 * stops at the first invalid argument, before it allocates memory or loads an agent. If its error is about this flag,
 * all of the user's flags are valid.
 */
const SENTINEL_FLAG = '-Xssnone';

/**
 * Matches the flags that can be passed to a test JVM without side effects: `-X…`, `-d64` and `--name=value`. -Xlog
 * is excluded because it opens files, and --module because it selects a program to run.
 */
const TESTABLE_FLAG = /^-(?:x(?!log)|d(?:32|64)$|-(?!module=)[\w-]+=)/i;

/**
 * Reports the JVM flags that the installed Java rejects, and quotes Java's error message. Java is run only if the user
 * has set a flag that can be tested.
 */
export async function findRejectedFlags(input: ValidationInput, runJava: RunJava): Promise<Finding[]> {
  const findings: Finding[] = [];
  let remainingArguments = listArgumentsToTest(input).filter(({ argument }) => TESTABLE_FLAG.test(argument));
  while (remainingArguments.length > 0) {
    const output = await runJava([...remainingArguments.map(({ argument }) => argument), SENTINEL_FLAG]);
    const outputLines = (output ?? '').split('\n');
    const errorMessage = outputLines.find((line) => !line.includes(' warning: ')) ?? '';
    // Find the flag that Java's error message names. Typical messages are `Unrecognized VM option 'Foo'`, `Invalid
    // maximum heap size: -Xmx2Gi` and `uintx G1ReservePercent=77 is outside …`.
    const errorWords = errorMessage.split(/[\s'=]+/);
    const rejectedArgument = remainingArguments.find(({ argument }) =>
      errorWords.includes(getFlagName(argument)),
    );
    if (rejectedArgument === undefined) break;
    const suggestion = outputLines.find((line) => line.startsWith('Did you mean'))?.replace(/\?.*/, '?');
    findings.push(
      createFinding('ZK-JVM-009', {
        subject: getSourceVariable(rejectedArgument),
        problem: `Java rejects a flag: ${maskFlagValue(errorMessage, rejectedArgument.argument)}`,
        remedy: suggestion?.replace(/^Did/, 'did') ?? 'correct or remove the flag',
      }),
    );
    remainingArguments = remainingArguments.filter((argument) => argument !== rejectedArgument);
  }
  return findings;
}

/** Returns the name of a flag as HotSpot prints it, without `-XX:`, the sign and the value. */
function getFlagName(flagText: string): string {
  return flagText.replace(/^-XX:[+-]?/, '').split('=', 1)[0] ?? '';
}

/**
 * Masks the value of a flag in a Java error message, because Java quotes the whole flag and the value may be a
 * secret.
 */
export function maskFlagValue(message: string, flagText: string): string {
  const [, value = ''] = /[=:](.+)/s.exec(flagText.replace('-XX:', '')) ?? [];
  return value === '' || maskJvmArguments([flagText])[0] === flagText
    ? message
    : message.replaceAll(value, MASK);
}
