/** An error prevents startup. Warnings and notes are only reported. */
export type Severity = 'error' | 'warning' | 'note';

/** The documentation of one finding code, for `check --explain` and docs/errors.md. The texts may use Markdown code spans. */
export interface CodeDefinition {
  readonly severity: Severity;
  /**
   * Marks a warning that `ZK_STRICT=true` turns into an error. Never set this on a new warning, because a pod that
   * starts today must still start after an upgrade. Users who want new warnings to be errors too can set
   * `ZK_STRICT=all`.
   */
  readonly failsStrict?: true;
  /** A one-line summary without a final period. */
  readonly title: string;
  /** The condition that raises the finding, and its consequence. */
  readonly cause: string;
  /** What the operator should do. */
  readonly fix: string;
}

export type CodeDefinitions = Readonly<Record<string, CodeDefinition>>;
