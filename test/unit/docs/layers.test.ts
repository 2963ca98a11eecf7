/** The table of modules in docs/design/README.md is the one list of layers. */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, it } from 'vitest';

const ROOT = join(import.meta.dirname, '../../..');
const SOURCE = join(ROOT, 'src');
const layers = Array.from(
  readFileSync(join(ROOT, 'docs/design/README.md'), 'utf8').matchAll(/^\| `(\w+)\/` /gm),
  ([, name]) => name,
);
const getLayer = (path: string) => layers.indexOf(relative(SOURCE, path).split('/')[0]);

/** Lists the static, dynamic and type imports that do not come from the file's own layer or an earlier one. */
function findForbiddenImports(file: string, text: string): string[] {
  return Array.from(
    text.matchAll(/\b(?:from|import)\s*\(?\s*'(\.[^']+\.ts)'/g),
    ([, path = '']) => path,
  ).filter((path) => {
    const layer = getLayer(join(dirname(file), path));
    return layer < 0 || layer > getLayer(file);
  });
}

it('the design document lists every module', () => {
  expect(layers.toSorted()).toEqual(readdirSync(SOURCE).toSorted());
});

it('a module imports only the modules that are listed above it', () => {
  const violations = readdirSync(SOURCE, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .flatMap((name) => {
      const file = join(SOURCE, name);
      return findForbiddenImports(file, readFileSync(file, 'utf8')).map((path) => `${name}: ${path}`);
    });
  expect(violations).toEqual([]);
});

it.each([
  "import { Session } from '../operations/session.ts';",
  "export type { Session } from '../operations/session.ts';",
  "await import(\n  '../operations/session.ts'\n);",
  "import '../../scripts/lib/mutation.ts';",
])('finds the forbidden import in %j', (text) => {
  expect(findForbiddenImports(join(SOURCE, 'supervisor/run.ts'), text)).toHaveLength(1);
});
