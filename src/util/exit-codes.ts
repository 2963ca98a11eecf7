/**
 * The exit codes of zk-entrypoint itself, as opposed to the JVM's. Codes below 126 follow sysexits.h, and the
 * others follow the conventions of the shell.
 */
export const ExitCode = {
  /** A requested shutdown has completed. */
  stopped: 0,
  /** The command line has an unknown or invalid argument (EX_USAGE). */
  wrongFlags: 64,
  /** A server or service did not respond (EX_UNAVAILABLE). */
  noAnswer: 69,
  /** An internal error, or an unexpected exit that no other code describes (EX_SOFTWARE). */
  bug: 70,
  /** A file cannot be written (EX_CANTCREAT). */
  cannotWrite: 73,
  /** The operating system denied an operation (EX_NOPERM). */
  notPermitted: 77,
  /** Startup was refused because of the configuration or a safety check (EX_CONFIG). */
  refused: 78,
  /** `java` exists but cannot be executed. */
  notExecutable: 126,
  /** `java` does not exist. */
  notFound: 127,
  /** The JVM did not stop in time and was killed: 128 + SIGKILL. */
  killed: 137,
} as const;

/** Only `kubectl zk inspect` gets this code, when the container has too little memory (EX_TEMPFAIL). */
export const LOW_MEMORY_EXIT_CODE = 75;

/** An expected error that ends a command with an exit code and a one-line message, without a stack trace. */
export class CliError extends Error {
  override readonly name = 'Refusal';
  /** The exit code of the process. It is one of the values of `ExitCode`. */
  readonly exitCode: number;
  constructor(exitCode: number, message: string) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** Creates the usage error (exit code 64) for a flag with an invalid value. */
export function invalidFlagError(
  flag: string,
  value: string,
  explanation: { problem: string; remedy: string },
): CliError {
  return new CliError(
    ExitCode.wrongFlags,
    `${flag} "${value}" ${explanation.problem}; ${explanation.remedy}`,
  );
}
