import { escapeControlChars } from '../util/escape.ts';
import type { Platform } from '../util/mounts.ts';
import { type PlatformAdvice, selectPlatformAdvice } from '../util/platform-advice.ts';
import type { FindingCode, Severity } from './catalog.ts';
import { codesBySeverity } from './severities.ts';

/** An error, warning or note that a check has produced, with a stable code and the way to fix the problem. */
export interface Finding {
  readonly code: FindingCode;
  readonly severity: Severity;
  /** The variable, file or address that the finding is about. */
  readonly subject: string;
  /** What is wrong, as a complete clause in lower case, without a semicolon or a final period. */
  readonly problem: string;
  /** What to do, as an imperative in lower case, without a semicolon or a final period. */
  readonly remedy: string;
  /** Set if the remedy depends on the platform, until `FindingStore` selects one. `remedy` is the one for Kubernetes. */
  readonly remedies?: PlatformAdvice;
  /**
   * If set, `ZK_STRICT=true` does not turn this warning into an error, but `ZK_STRICT=all` still does. One use is for
   * warnings about the variables of other ZooKeeper images. Earlier versions ignored those variables, and a pod that
   * started then must still start after an upgrade.
   */
  readonly exemptFromStrict?: true;
  /** Exempts the warning from `ZK_STRICT=all` too, because earlier versions did not report its code in this case. */
  readonly isNeverStrict?: boolean;
}

/** The description of a problem and the way to fix it. Neither text may quote anything that could be a secret. */
export type ProblemAndRemedy = Pick<Finding, 'problem' | 'remedy'>;

export type FindingText = Pick<Finding, 'subject' | 'problem' | 'isNeverStrict'> & {
  readonly remedy: string | PlatformAdvice;
};

/**
 * The maximum number of characters in the subject, problem or remedy of a message. Without it, a huge quoted value
 * could push the remedy out of the log line.
 */
const MAX_TEXT_LENGTH = 2_000;

/** Creates a finding with the severity of its code. Control characters in the text are escaped. */
export function createFinding(
  code: FindingCode,
  { subject, problem, remedy, isNeverStrict }: FindingText,
): Finding {
  return {
    code,
    severity: findSeverity(code) as Severity,
    subject: escapeControlChars(subject, MAX_TEXT_LENGTH),
    problem: escapeControlChars(problem, MAX_TEXT_LENGTH),
    remedy: escapeControlChars(typeof remedy === 'string' ? remedy : remedy.kubernetes, MAX_TEXT_LENGTH),
    ...(typeof remedy === 'object' && { remedies: remedy }),
    ...(isNeverStrict && { isNeverStrict }),
  };
}

function findSeverity(code: string): Severity | undefined {
  const severities = Object.keys(codesBySeverity) as Severity[];
  return severities.find((severity) => codesBySeverity[severity].includes(code));
}

/** Gives a finding the remedy for this platform. */
export function selectRemedy({ remedies, ...finding }: Finding, platform: Platform | undefined): Finding {
  if (remedies === undefined) return finding;
  return {
    ...finding,
    remedy: escapeControlChars(selectPlatformAdvice(platform, remedies), MAX_TEXT_LENGTH),
  };
}

/**
 * Adds to the remedy which flags set the variables that a finding names, because a change of such a variable would have
 * no effect. `flagsByVariable` has the flags that were given.
 */
export function nameOverridingFlags<T extends Finding>(
  finding: T,
  flagsByVariable: ReadonlyMap<string, string>,
): T {
  const words = new Set(formatFindingLine(finding).match(/[\w-]+/g));
  const notes = [...flagsByVariable]
    .filter(([variable, flag]) => words.has(variable) && !words.has(flag))
    .map(([variable, flag]) => `the flag ${flag} overrides ${variable}`);
  if (notes.length === 0) return finding;
  return {
    ...finding,
    remedy: `${finding.remedy} (${notes.join(', and ')}, so change the command of the container)`,
  };
}

/** Looks up a finding code, ignoring case. */
export function resolveFindingCode(text: string): FindingCode | undefined {
  const code = text.toUpperCase();
  return findSeverity(code) === undefined ? undefined : (code as FindingCode);
}

/** Formats a finding as one line: `severity CODE subject: problem; remedy`. */
export function formatFindingLine(finding: Finding): string {
  return `${finding.severity} ${finding.code} ${formatProblem(finding)}; ${finding.remedy}`;
}

/**
 * Formats a finding as `subject: problem`, without its code and remedy. All outputs use this function, so that they
 * word a problem in the same way.
 */
export function formatProblem({ subject, problem }: Pick<Finding, 'subject' | 'problem'>): string {
  return `${subject}: ${problem}`;
}

export function hasErrors(findings: readonly Finding[]): boolean {
  return findings.some(({ severity }) => severity === 'error');
}
