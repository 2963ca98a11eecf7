import { readdirSync, readFileSync } from 'node:fs';

const PATCH_DIR = new URL('../fixtures/mutations/', import.meta.url);

/**
 * A mutation test: a small bug that is added to the source on purpose, and the fastest tests that must detect
 * the bug.
 */
export interface Mutation {
  readonly name: string;
  /** A one-line description of the damage that the bug would cause. */
  readonly harm: string;
  readonly tests: readonly string[];
  /** A part of the title of the only test to run, because a whole file on real servers takes minutes. */
  readonly title: string | undefined;
  /** The path of the changed file, relative to the repository root. */
  readonly path: string;
  /** Applies the patch to the content of the file, and throws if it no longer applies. */
  applyPatch(text: string): string;
}

/** Returns the names of all mutation patches. */
export function listMutationNames(): string[] {
  return readdirSync(PATCH_DIR).flatMap((file) => /^(.+)\.patch$/.exec(file)?.[1] ?? []);
}

/**
 * Reads the mutation in `NAME.patch`. The file has a one-line description, a "Caught by:" line that lists the
 * test files of vitest or JUnit, optionally a "Title:" line, and a `git diff -U0` diff of one source file.
 */
export function readMutation(name: string): Mutation {
  const patch = readFileSync(new URL(`${name}.patch`, PATCH_DIR), 'utf8');
  const [, harm = '', tests = '', path = ''] =
    /^(.+)\nCaught by: (.+)\n(?:.+\n)*?\+\+\+ b\/(.+)\n/.exec(patch) ?? [];
  if (path === '')
    throw new Error(`${name}.patch needs a line that says what breaks, "Caught by: TEST", and a diff`);
  const [, ...hunks] = patch.split(/^@@.*\n/m);
  const title = /^Title: (.+)/m.exec(patch)?.[1];
  const applyPatch = (text: string) => hunks.reduce(applyHunk, text);
  return { name, harm, tests: tests.split(' '), title, path, applyPatch };
}

/**
 * Applies one hunk of a diff. The hunk is located by its content and not by line numbers, so it still applies
 * after other parts of the file change.
 */
function applyHunk(text: string, hunk: string): string {
  const lines = hunk.split('\n').slice(0, -1);
  const joinLinesWithout = (sign: string) =>
    lines
      .filter((line) => !line.startsWith(sign))
      .map((line) => `\n${line.slice(1)}`)
      .join('');
  const [before, after] = [joinLinesWithout('+'), joinLinesWithout('-')];
  const parts = `\n${text}`.split(`${before}\n`);
  if (parts.length !== 2)
    throw new Error(`expected one match, but found ${parts.length - 1}, for the lines${before}`);
  return parts.join(`${after}\n`).slice(1);
}
