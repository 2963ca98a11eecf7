/** What the operator may expect the ensemble to hold. It knows only the commands and their results, and no volume. */
import type { Violation } from '../checker/violation.ts';

/** The paths that must exist. Others may exist only below `openParents`, where a write got no response. */
export interface State {
  readonly paths: ReadonlySet<string>;
  readonly openParents: readonly string[];
}

export const exactly = (paths: Iterable<string>): State => ({ paths: new Set(paths), openParents: [] });

/** Describes how the paths differ from a state, or returns undefined if they match. */
export function describeDifference(state: State, paths: ReadonlySet<string>): string | undefined {
  const missing = [...state.paths].filter((path) => !paths.has(path));
  const isOpen = (path: string) => state.openParents.some((parent) => path.startsWith(parent));
  const extra = [...paths].filter((path) => !state.paths.has(path) && !isOpen(path));
  if (missing.length + extra.length === 0) return undefined;
  return `${missing.length} of ${state.paths.size} znodes are missing and ${extra.length} are unexpected, such as ${missing[0] ?? extra[0]}`;
}

export class ViolationError extends Error {
  readonly violation: Violation;

  constructor(guarantee: Violation['guarantee'], text: string) {
    super(text);
    this.violation = { guarantee, text };
  }
}

export class Model {
  current: State = exactly([]);
  /** The state that the last restore replaced, which `--undo` must bring back. */
  previous: State | undefined;
  /** The states of interrupted restores, which may begin to serve at any time. */
  pending: State[] = [];

  addWrites(parent: string, acknowledgedPaths: readonly string[]): void {
    const { paths, openParents } = this.current;
    this.current = {
      paths: new Set([...paths, ...acknowledgedPaths]),
      openParents: [...openParents, parent],
    };
  }

  /** Records that a command has announced the loss of the current state. */
  replace(state: State): void {
    this.previous = this.current;
    this.current = state;
    this.pending = [];
  }

  /** Checks the paths that the members serve, and takes them as the current state. */
  observe(paths: ReadonlySet<string>): void {
    const difference = describeDifference(this.current, paths);
    if (difference !== undefined) {
      const restored = this.pending.find((state) => describeDifference(state, paths) === undefined);
      if (restored === undefined) throw new ViolationError('wrong state', difference);
      // The latest writes may have gone to the restored data, so an undo need not bring them back.
      const wentToOldData = (path: string) => restored.paths.has(path) || !paths.has(path);
      this.current = { ...this.current, paths: new Set([...this.current.paths].filter(wentToOldData)) };
      this.replace(restored);
    }
    this.current = exactly(paths);
  }
}
