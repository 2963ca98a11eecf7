import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { findingCatalog } from '../../../src/findings/catalog.ts';

const root = join(import.meta.dirname, '../../..');
const listFiles = (directory: string, extension: string) =>
  readdirSync(join(root, directory), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(extension))
    .map((name) => join(directory, name));
const rootPages = readdirSync(root).filter((name) => name.endsWith('.md'));
const documents = [...rootPages, ...listFiles('docs', '.md')];
const sources = ['src', 'test', 'scripts'].flatMap((directory) => listFiles(directory, '.ts'));

const sourceDirectories = readdirSync(join(root, 'src')).filter((name) => !name.includes('.'));
const PATH_IN_BACKTICKS = new RegExp(
  `\`((?:src|test|scripts|${sourceDirectories.join('|')})/[\\w./-]*(?:\\.ts|/))\``,
  'g',
);
const PATH_IN_PROSE = /(?<![\w./-])((?:src|test|scripts)\/[\w./-]+\.ts)\b/g;

/**
 * Returns the file paths that a text mentions but that do not exist. A path may be relative to the repository
 * or to src/.
 */
function findMissingPaths(text: string): string[] {
  return [PATH_IN_BACKTICKS, PATH_IN_PROSE]
    .flatMap((pattern) => [...text.matchAll(pattern)].map(([, path = '']) => path))
    .filter((path) => !existsSync(join(root, path)) && !existsSync(join(root, 'src', path)));
}

it('the documentation and comments mention only source paths that exist', () => {
  const stale = [...documents, ...sources].flatMap((name) =>
    findMissingPaths(readFileSync(join(root, name), 'utf8')).map((missing) => `${name}: ${missing}`),
  );
  expect(stale).toEqual([]);
});

it('the documentation mentions only error and warning codes that are still in use', () => {
  const mentioned = documents.flatMap(
    (name) => readFileSync(join(root, name), 'utf8').match(/\bZK-[A-Z]+-\d{3}\b/g) ?? [],
  );
  expect(mentioned.length).toBeGreaterThan(10);
  expect(mentioned.filter((code) => !Object.hasOwn(findingCatalog, code))).toEqual([]);
});
