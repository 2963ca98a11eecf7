/** The released commits, with which every later build stays compatible. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

/** Oldest first. Shell scripts read the same file. */
export const RELEASED_COMMITS: readonly string[] = readFileSync(
  new URL('../../scripts/lib/released-commits.txt', import.meta.url),
  'utf8',
)
  .trim()
  .split('\n');

/** A rollback to this release must work. */
export const LATEST_RELEASE = RELEASED_COMMITS.at(-1) as string;

/** Lists the release that introduced a feature, and all later ones. */
export function listReleasesSince(commit: string): readonly string[] {
  const index = RELEASED_COMMITS.indexOf(commit);
  if (index < 0) throw new Error(`${commit} is not a released commit`);
  return RELEASED_COMMITS.slice(index);
}

export function readReleasedFile(commit: string, path: string): string {
  const git = ['-c', 'safe.directory=*', 'show', `${commit}:${path}`];
  return execFileSync('git', git, { cwd: import.meta.dirname, encoding: 'utf8' });
}
