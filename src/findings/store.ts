import type { Platform } from '../util/mounts.ts';
import type { FindingCode } from './catalog.ts';
import { type Finding, formatFindingLine, hasErrors, nameOverridingFlags, selectRemedy } from './finding.ts';
import { strictnessByCode } from './severities.ts';

/**
 * The value of ZK_STRICT, which turns warnings into errors that prevent startup. The `strict` field in the catalog says
 * which warnings each value affects.
 */
export type StrictMode = boolean | 'all';

/** The user's choice of how to treat warnings and notes. Errors always prevent startup. */
export interface FindingPolicy {
  /** ZK_STRICT: which warnings become errors. */
  readonly strict: StrictMode;
  /** ZK_IGNORE_FINDINGS: the warnings and notes that are not reported. */
  readonly ignoredFindings: readonly string[];
}

/** Checks whether the strict mode turns a warning with this code into an error. */
export function failsInStrictMode(code: FindingCode, strict: StrictMode): boolean {
  return strict === 'all'
    ? strictnessByCode[code] !== 'never'
    : strict && strictnessByCode[code] === 'always';
}

/**
 * Removes the warnings and notes listed in ZK_IGNORE_FINDINGS, and then turns warnings into errors according to
 * ZK_STRICT. Because of that order, an ignored warning never becomes an error. Calling the function again on its own
 * result changes nothing.
 */
export function applyFindingPolicy<T extends Finding>(
  findings: readonly T[],
  { strict, ignoredFindings }: FindingPolicy,
): readonly T[] {
  const becomesError = ({ code, severity, exemptFromStrict, isNeverStrict }: T) =>
    severity === 'warning' &&
    !isNeverStrict &&
    (strict === 'all' || !exemptFromStrict) &&
    failsInStrictMode(code, strict);
  return findings
    .filter(({ code, severity }) => severity === 'error' || !ignoredFindings.includes(code))
    .map((finding) => (becomesError(finding) ? { ...finding, severity: 'error' } : finding));
}

type RecheckFunction = () => readonly Finding[] | Promise<readonly Finding[]>;

/**
 * Collects the errors, warnings and notes of one process, for the log, `/status`, `/metrics` and the `check` command.
 * It applies ZK_IGNORE_FINDINGS and ZK_STRICT, selects the remedy for the platform, and reports each finding only once.
 * If a check is repeated and its problem is gone, the finding is removed.
 */
export class FindingStore {
  readonly #policy: FindingPolicy;
  readonly #platform: Platform | undefined;
  readonly #flagsByVariable: ReadonlyMap<string, string>;
  readonly #seenLines = new Set<string>();
  /** The repeatable checks that currently have findings, by name. */
  readonly #checks = new Map<
    string,
    { readonly findings: readonly Finding[]; readonly recheck: RecheckFunction }
  >();
  #listener: (finding: Finding) => void = () => {};
  #findings: readonly Finding[] = [];
  #ignoredCount = 0;

  constructor(
    policy: FindingPolicy,
    platform?: Platform,
    flagsByVariable: ReadonlyMap<string, string> = new Map(),
  ) {
    this.#flagsByVariable = flagsByVariable;
    this.#policy = policy;
    this.#platform = platform;
  }

  /** Adds findings, skipping those that were already reported. */
  report(findings: readonly Finding[]): void {
    const newFindings: Finding[] = [];
    for (const finding of findings) {
      const line = formatFindingLine(finding);
      if (!this.#seenLines.has(line))
        newFindings.push(nameOverridingFlags(selectRemedy(finding, this.#platform), this.#flagsByVariable));
      this.#seenLines.add(line);
    }
    const acceptedFindings = applyFindingPolicy(newFindings, this.#policy);
    this.#findings = [...this.#findings, ...acceptedFindings];
    this.#ignoredCount += newFindings.length - acceptedFindings.length;
    for (const finding of acceptedFindings) this.#listener(finding);
  }

  /**
   * Replaces the previous findings of a check with its current findings. A previous finding that no longer applies is
   * removed, and is reported again if it comes back later.
   */
  replace(previous: readonly Finding[], current: readonly Finding[]): void {
    const currentLines = new Set(current.map(formatFindingLine));
    const staleFindings = previous.filter((finding) => !currentLines.has(formatFindingLine(finding)));
    for (const finding of staleFindings) this.#seenLines.delete(formatFindingLine(finding));
    // The severity is not compared, because ZK_STRICT may have turned the stored warning into an error.
    this.#findings = this.#findings.filter(
      ({ code, subject, problem }) =>
        !staleFindings.some(
          (staleFinding) =>
            staleFinding.code === code &&
            staleFinding.subject === subject &&
            staleFinding.problem === problem,
        ),
    );
    this.report(current);
  }

  /** Records the result of a named check, replacing its previous result. `recheck` runs the same check again later. */
  recordCheck(checkName: string, findings: readonly Finding[], recheck: RecheckFunction): void {
    this.replace(this.#checks.get(checkName)?.findings ?? [], findings);
    if (findings.length === 0) this.#checks.delete(checkName);
    else this.#checks.set(checkName, { findings, recheck });
  }

  /**
   * Repeats every check that currently has findings, and returns whether any findings remain. If a repeated check
   * returns an error, the error is dropped, because it is too late to refuse startup.
   */
  async repeatChecks(): Promise<boolean> {
    for (const [checkName, { recheck }] of [...this.#checks]) {
      const findings = await recheck();
      // Discard this result if the startup code has recorded a newer result for the same check in the meantime.
      if (this.#checks.get(checkName)?.recheck !== recheck) continue;
      const nonErrorFindings = findings.filter(({ severity }) => severity !== 'error');
      this.recordCheck(checkName, nonErrorFindings, recheck);
    }
    return this.#checks.size > 0;
  }

  /** Calls the listener for every finding so far, in order, and then for each new one. */
  subscribe(listener: (finding: Finding) => void): void {
    this.#listener = listener;
    for (const finding of this.#findings) listener(finding);
  }

  /** The current findings, with ZK_STRICT applied to their severity. */
  get findings(): readonly Finding[] {
    return this.#findings;
  }

  /** The number of findings that ZK_IGNORE_FINDINGS suppressed. */
  get ignoredCount(): number {
    return this.#ignoredCount;
  }

  /** Whether any finding is an error, which prevents startup. */
  get refusesStartup(): boolean {
    return hasErrors(this.#findings);
  }
}
