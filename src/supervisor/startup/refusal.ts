import { type Finding, formatProblem } from '../../findings/finding.ts';
import { detectPlatform } from '../../platform/detect-platform.ts';
import { describeFileError, getErrorMessage } from '../../platform/errors.ts';
import { WriteFailure } from '../../platform/fs/write.ts';
import { suggestWriteRemedy } from '../../storage/write-errors.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { createInternalErrorExitReason, type ExitReason } from '../lifecycle/exit-reason.ts';

/**
 * Returns the exit code for a startup that is refused because the checks found an error. The first error determines the
 * code.
 */
export function getRefusalExitCode(findings: readonly Finding[]): number {
  const firstError = findings.find(({ severity }) => severity === 'error');
  return firstError?.code === 'ZK-VOLUME-042' ? ExitCode.notPermitted : ExitCode.refused;
}

/**
 * Builds the exit reason for a startup that is refused because the checks found errors. The message quotes the first
 * error and counts the others.
 */
export function describeRefusal(findings: readonly Finding[]): ExitReason {
  const [firstError, ...otherErrors] = findings.filter(({ severity }) => severity === 'error');
  const otherErrorsNote = otherErrors.length === 0 ? '' : ` (and ${otherErrors.length} more, see the log)`;
  const message =
    firstError === undefined
      ? 'the configuration could not be resolved'
      : `${firstError.code} ${formatProblem(firstError)}`;
  return createRefusalReason(
    getRefusalExitCode(findings),
    `${message}${otherErrorsNote}`,
    firstError?.remedy,
  );
}

/** Builds the exit reason for an error that was thrown during startup. An unexpected error is reported as a bug. */
export function describeStartupError(error: unknown): ExitReason {
  if (error instanceof WriteFailure)
    return createRefusalReason(
      ExitCode.cannotWrite,
      `cannot write: ${error.message}`,
      suggestWriteRemedy(error, detectPlatform()),
    );
  if (error instanceof CliError) return createRefusalReason(error.exitCode, error.message);
  const fileError = describeFileError(error);
  if (fileError !== undefined) {
    const user = { uid: process.getuid?.() ?? -1, gid: process.getgid?.() ?? -1 };
    return createRefusalReason(
      ExitCode.refused,
      fileError.problem,
      suggestWriteRemedy({ errorCode: fileError.code, ...user }, detectPlatform()),
    );
  }
  return createInternalErrorExitReason(getErrorMessage(error));
}

function createRefusalReason(exitCode: number, explanation: string, remedy?: string): ExitReason {
  return { summary: 'refused to start', exitCode, explanation, remedy };
}
