import { describe, expect, it } from 'vitest';
import { findRejectedFlags } from '../../../../../src/config/validation/jvm/rejected-flags.ts';
import type { Variables } from '../../../../../src/util/input.ts';
import { resolveWith } from '../resolve-config.ts';

const SENTINEL_FLAG = '-Xssnone';
const ERROR_FOOTER = 'Error: Could not create the Java Virtual Machine.\n';
/** Maps each invalid flag to the error that Java 17 prints for it. Java stops at the first invalid flag. */
const JAVA_ERRORS: Record<string, string> = {
  '-XX:+Foo': "Unrecognized VM option 'Foo'\n",
  '-XX:+UseG1GCC': "Unrecognized VM option 'UseG1GCC'\nDid you mean '(+/-)UseG1GC'? ",
  '-XX:+PrintInlining':
    "Error: VM option 'PrintInlining' is diagnostic and must be enabled via -XX:+UnlockDiagnosticVMOptions.\n",
  '-XX:G1ReservePercent=77': 'uintx G1ReservePercent=77 is outside the allowed range [ 0 ... 50 ]\n',
  '-XX:HeapDumpPat=/hunter2/%p': "Unrecognized VM option 'HeapDumpPat=/hunter2/%p'\n",
  '-Xmx2Gi': 'Invalid maximum heap size: -Xmx2Gi\n',
  '-xmx2g': 'Unrecognized option: -xmx2g\n',
  '--new-in-java-24=allow': 'Unrecognized option: --new-in-java-24=allow\n',
  [SENTINEL_FLAG]: `Invalid thread stack size: ${SENTINEL_FLAG}\n`,
};
const WARNING = 'OpenJDK 64-Bit Server VM warning: Option UseBiasedLocking was deprecated in version 15.0\n';

async function checkFlags(JVMFLAGS: string, more: Variables = {}) {
  const { validationInput } = await resolveWith({ JVMFLAGS, ...more });
  const invocations: string[][] = [];
  const findings = await findRejectedFlags(validationInput, async (args) => {
    invocations.push([...args]);
    const first = args.find((flag) => JAVA_ERRORS[flag] !== undefined);
    return (
      first && `${args.includes('-XX:+UseBiasedLocking') ? WARNING : ''}${JAVA_ERRORS[first]}${ERROR_FOOTER}`
    );
  });
  return {
    lines: findings.map(({ subject, problem, remedy }) => `${subject} ${problem}; ${remedy}`),
    invocations,
  };
}

describe('testing the JVM flags with a trial run of Java', () => {
  it.each([
    ['-XX:+Foo', "JVMFLAGS Java rejects a flag: Unrecognized VM option 'Foo'; correct"],
    ['-XX:+UseG1GC -XX:+UseG1GCC', "did you mean '(+/-)UseG1GC'?"],
    ['-XX:+UseBiasedLocking -XX:+PrintInlining', 'must be enabled via -XX:+UnlockDiagnosticVMOptions'],
    ['-XX:G1ReservePercent=77', 'outside the allowed range [ 0 ... 50 ]'],
    ['-XX:HeapDumpPat=/hunter2/%p', "'HeapDumpPat=********'"],
    ['-Xmx2G -Xmx2Gi', 'Invalid maximum heap size: -Xmx2Gi'],
    ['-xmx2g', 'Unrecognized option: -xmx2g'],
    ['--new-in-java-24=allow', 'Unrecognized option'],
  ])(
    'the error for a flag that Java rejects quotes Java’s own message (flags: %s)',
    async (flags, expected) => {
      expect((await checkFlags(flags)).lines).toEqual([expect.stringContaining(expected)]);
    },
  );

  it('all invalid flags are reported in one run, each with the variable that contains it', async () => {
    const { lines, invocations } = await checkFlags('-XX:+Foo -Xint -XX:+PrintInlining', {
      _JAVA_OPTIONS: '-Xmx2Gi',
    });
    expect(lines.map((line) => line.split(' ', 1)[0])).toEqual(['JVMFLAGS', 'JVMFLAGS', '_JAVA_OPTIONS']);
    expect(invocations.at(-1)).toEqual(['-Xint', SENTINEL_FLAG]);
  });

  it.each(['', '-Dx=y -javaagent:/agent.jar -Xlog:gc:file=/gc.log -Xloggc:/gc.log --module=a/b'])(
    'Java is not run if there are no flags, or only flags that could have side effects (flags: %j)',
    async (flags) => expect((await checkFlags(flags)).invocations).toEqual([]),
  );

  it('no error is reported if Java prints a message that zk-entrypoint does not recognize', async () => {
    JAVA_ERRORS['-XX:+Strange'] = 'Something new\n';
    expect((await checkFlags('-XX:+Strange')).lines).toEqual([]);
  });
});
