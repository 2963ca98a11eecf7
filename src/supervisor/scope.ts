import type { Log } from '../platform/logging/logger.ts';

/** The logger and the abort signal that all parts of the supervisor share. */
export interface SupervisorScope {
  readonly log: Log;
  /** Aborted when the supervisor exits, even if it exits during startup. */
  readonly signal: AbortSignal;
}
