import { ExitCode } from '../../util/exit-codes.ts';
import { systemErrors } from '../../util/system-errors.ts';
import type { ExitReason } from '../lifecycle/exit-reason.ts';

/** The meaning and the remedy of each execve(2) error. */
const EXEC_ERRORS: Readonly<Record<string, readonly [meaning: string, remedy: string]>> = {
  EACCES: [
    'the file exists, but the user of zk-entrypoint may not execute it',
    'check the permissions of the file and its parent directories, and whether it is mounted with noexec',
  ],
  ENOEXEC: [
    'the file is not a program for this system: it is incomplete, or built for another CPU architecture or C library',
    'install a JRE for this system in the image, or point JAVA_HOME to one',
  ],
  E2BIG: [
    'the arguments and environment of java exceed the size limit of the system',
    'shorten JVMFLAGS, SERVER_JVMFLAGS or the environment of the container',
  ],
  EAGAIN: ['there are too many processes', 'raise the process limit of the pod or user'],
  ENOMEM: ['there is not enough memory', 'raise the memory limit of the container'],
  EMFILE: ['too many files are open', 'raise the open file limit (ulimit -n)'],
};

/** These errors mean that the system lacks a resource, not that the java executable is at fault. */
const RESOURCE_ERRORS = ['EAGAIN', 'ENOMEM', 'EMFILE', 'ENFILE'];

/**
 * Explains why java could not be executed. As in a shell, the exit code is 127 if the executable is missing, and 126 if
 * it exists but cannot be run.
 */
export function explainSpawnFailure({
  path,
  code,
}: {
  readonly path: string;
  readonly code: string;
}): ExitReason {
  const isMissing = code === 'ENOENT' || code === 'ENOTDIR';
  const exitCode = isMissing ? ExitCode.notFound : ExitCode.notExecutable;
  const [explanation, remedy] = EXEC_ERRORS[code] ?? [
    `the file ${systemErrors[code]?.[0] ?? 'was rejected by execve(2)'}`,
    'install a JRE in the image, or point JAVA_HOME to the installed one',
  ];
  return {
    summary: `cannot execute ${path}: ${code}`,
    exitCode: RESOURCE_ERRORS.includes(code) ? ExitCode.bug : exitCode,
    explanation,
    remedy,
  };
}
