/** The first step of a restore, in which each member describes itself. */
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { awaitAll, type ExecResult, type ExecSession, ForbiddenError } from '../session.ts';
import { readValues, runStep, type StepFlags } from './steps.ts';

export interface Reports {
  /** The members that have responded. The first one makes the decisions. */
  readonly pods: readonly [string, ...string[]];
  /** The flags that describe the ensemble to the next step. */
  readonly flags: readonly string[];
  /** One line for each member that has not responded. */
  readonly failures: readonly string[];
  /** The members whose restored data has never served. */
  readonly unserved: readonly string[];
  /** The members that are not serving now. */
  readonly notServing: readonly string[];
}

/** Asks every member of one ensemble for its report. `args` are further flags for that step. */
export type CollectReports = (flags: StepFlags, args?: readonly string[]) => Promise<Reports>;

export interface Answer extends ExecResult {
  readonly pod: string;
  /** Why the member has not reported. */
  readonly failure: string | undefined;
}

export function requestReports(
  session: ExecSession,
  pods: readonly string[],
  flags: StepFlags,
  args: readonly string[],
): Promise<Answer[]> {
  return awaitAll(
    pods.map(async (pod) => {
      const result = await runStep(session, pod, ['report', `--pod=${pod}`, ...args], flags).catch(
        (error) => {
          throw error instanceof ForbiddenError
            ? new ForbiddenError(ExitCode.noAnswer, error.message)
            : error;
        },
      );
      return { ...result, pod, failure: describeFailure(pod, result) };
    }),
  );
}

/** @throws CliError if the member rejects one of the user's flags */
function describeFailure(pod: string, result: ExecResult): string | undefined {
  const { exitCode, stderr } = result;
  const lines = stderr.split('\n');
  const problem = lines.find((line) => line.startsWith('error: ')) ?? lines[0] ?? '';
  if (exitCode === 0 && readValues(result, 'id').length > 0) return undefined;
  if (exitCode !== ExitCode.wrongFlags) return `  ${pod}: ${problem || 'incomplete answer'}`;
  throw new CliError(exitCode, problem);
}

export function readReported(answers: readonly Answer[], key: string): string[] {
  return answers.flatMap((answer) => (answer.failure === undefined ? readValues(answer, key) : []));
}

/** @throws CliError, which ends with `advice`, if no member has reported */
export function combineAnswers(answers: readonly Answer[], advice: string): Reports {
  const failures = answers.flatMap(({ failure }) => failure ?? []);
  const [first, ...rest] = answers.flatMap(({ pod, failure }) => (failure === undefined ? pod : []));
  if (first === undefined)
    throw new CliError(ExitCode.noAnswer, ['no member can be reached:', ...failures, advice].join('\n'));
  return {
    pods: [first, ...rest],
    flags: readReported(answers, 'report').map((report) => `--report=${report}`),
    failures,
    unserved: readReported(answers, 'unserved'),
    notServing: readReported(answers, 'not-serving'),
  };
}

/** Only a pod that has reported as a member may get the data, or provide it. */
export function assertReported({ pods }: Reports, names: readonly string[]): void {
  const stranger = names.find((name) => !pods.includes(name));
  if (stranger !== undefined)
    throw new CliError(
      ExitCode.noAnswer,
      `${pods[0]} named the pod ${stranger}, which has not reported as a member`,
    );
}

export function logFailures({ log }: ExecSession, { failures }: Reports): void {
  if (failures.length > 0) log(['These pods could not be reached:', ...failures].join('\n'));
}
