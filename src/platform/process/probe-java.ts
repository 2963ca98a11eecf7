import { execa } from 'execa';
import { getBaseExecaOptions } from './subprocess.ts';

type Variables = Readonly<Record<string, string | undefined>>;

const JAVA_TIMEOUT_MS = 5_000;
const MAX_OUTPUT_BYTES = 1_048_576;

/** Returns the output of `java FLAGS -version`, or undefined if java cannot be run. */
export async function getJavaVersionOutput(
  javaPath: string,
  flags: readonly string[],
): Promise<string | undefined> {
  return (await runJava(javaPath, flags))?.output;
}

/**
 * Runs `java FLAGS -version` and returns its output if java exits with an error. Otherwise returns undefined.
 */
export async function getJavaStartupError(
  javaPath: string,
  flags: readonly string[],
  variables: Variables = {},
): Promise<string | undefined> {
  const result = await runJava(javaPath, flags, variables);
  return result?.failed ? result.output : undefined;
}

async function runJava(
  javaPath: string,
  flags: readonly string[],
  variables: Variables = {},
): Promise<{ output: string; failed: boolean } | undefined> {
  // Java inherits only these environment variables, because the others may contain secrets or additional JVM
  // flags.
  const { PATH, LD_LIBRARY_PATH } = process.env;
  const { exitCode, stdout, stderr } = await execa(javaPath, [...flags, '-version'], {
    ...getBaseExecaOptions(),
    env: { ...variables, PATH, LD_LIBRARY_PATH, LC_ALL: 'C' },
    extendEnv: false,
    stdin: 'ignore',
    stripFinalNewline: false,
    maxBuffer: MAX_OUTPUT_BYTES,
    timeout: JAVA_TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  return exitCode === undefined ? undefined : { output: stdout + stderr, failed: exitCode !== 0 };
}
