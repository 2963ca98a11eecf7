import { existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, it } from 'vitest';
import { findPodSecurityViolations } from '../../support/kubernetes-schemas.ts';
import { createTempDirectory } from '../../support/run-program.ts';
import { parseYamlDocuments } from '../manifest/manifests.ts';

const root = join(import.meta.dirname, '../../..');
const readRepoFile = (name: string) => readFileSync(join(root, name), 'utf8');

/** Returns the first code block in the given language after a heading. */
function readCodeBlock(language: string, heading: string, page = 'README.md'): string {
  const [, text] =
    new RegExp(`## ${heading}[^]*?\`\`\`${language}\n([^]*?)\`\`\``).exec(readRepoFile(page)) ?? [];
  if (text === undefined) throw new Error(`${page} has no ${language} block below ${heading}`);
  return text;
}

/**
 * Creates a temporary stand-in for the repository, so that running the README example with npx leaves no files
 * in the real one.
 */
function createFakeCheckout(): string {
  const directory = createTempDirectory();
  for (const name of ['bin', 'dist', 'node_modules']) symlinkSync(join(root, name), join(directory, name));
  // Remove the npm scripts from package.json, because npx would run the `prepare` script and rebuild the project.
  const { scripts, ...manifest } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  writeFileSync(join(directory, 'package.json'), JSON.stringify(manifest));
  return directory;
}

beforeAll(async () => {
  const built = ['main', 'start', 'probe'].every((name) => existsSync(join(root, `dist/${name}.cjs`)));
  if (!built) await execa('tsup', { cwd: root, preferLocal: true });
}, 60_000);

it('the README example of the render command prints exactly the output that the README shows', async () => {
  const cwd = createFakeCheckout();
  const env = {
    PATH: [dirname(process.execPath), process.env['PATH']].join(delimiter),
    HOME: cwd,
    npm_config_cache: join(cwd, 'npm-cache'),
    npm_config_update_notifier: 'false',
  };
  const commands = readCodeBlock('sh', 'See what it would do');
  const { stdout } = await execa('bash', ['--norc', '-euc', commands], { cwd, env, extendEnv: false });
  expect(`${stdout}\n`).toBe(readCodeBlock('text', 'See what it would do'));
});

it('the example pod in the installation guide meets the restricted Pod Security Standard', () => {
  const snippet = readCodeBlock('yaml', 'In a manifest of your own', 'docs/install.md');
  const [spec] = parseYamlDocuments(snippet);
  expect(findPodSecurityViolations(spec)).toEqual([]);
  const [loose] = parseYamlDocuments(snippet.replace('drop: [ALL]', 'drop: []'));
  expect(findPodSecurityViolations(loose)).toEqual(['capabilities']);
});
