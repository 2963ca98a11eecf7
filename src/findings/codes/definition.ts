/** An error prevents startup. Warnings and notes are only reported. */
export type Severity = 'error' | 'warning' | 'note';

/** The documentation of one finding code, for `check --explain` and docs/errors.md. The texts may use Markdown code spans. */
export interface CodeDefinition {
  readonly severity: Severity;
  /**
   * When ZK_STRICT turns this warning into an error. By default, only `ZK_STRICT=all` does.
   * - `always`: `ZK_STRICT=true` does too. Do not set this on a new warning, because a pod that starts today must still
   *   start after an upgrade.
   * - `never`: for an event or a temporary state, where a refusal would keep the member from recovering, and for the
   *   unverified report of one peer, which must not be able to keep this member from starting.
   */
  readonly strict?: 'always' | 'never';
  /** A one-line summary without a final period. */
  readonly title: string;
  /** The condition that raises the finding, and its consequence. */
  readonly cause: string;
  /** What the operator should do. */
  readonly fix: string;
}

export type CodeDefinitions = Readonly<Record<string, CodeDefinition>>;
