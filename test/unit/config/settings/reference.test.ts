import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { renderSettingsPage } from '../../../../src/config/settings/reference.ts';
import { settingEntries } from '../../../../src/config/settings/table.ts';

const root = join(import.meta.dirname, '../../../..');
const knownVariables = new Set(settingEntries.flatMap(([, { variable }]) => [variable, `${variable}_FILE`]));
const pages = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' }).filter((name) =>
  name.endsWith('.md'),
);
const documents = [
  'README.md',
  'CONTRIBUTING.md',
  'CHANGELOG.md',
  ...pages.map((name) => join('docs', name)),
];

/**
 * Matches ZK_* variables that the docs may mention although they are not settings. They are read by ZooKeeper's
 * bin/zkEnv.sh, by Solr, or by this project's development scripts.
 */
const NON_SETTING_VARIABLE = /^ZK_(SERVER_HEAP|CLIENT_HEAP|HOST|ENTRYPOINT_[A-Z_]+)$/;

/** Returns the ZK_* names in a document that are not settings. */
function findUnknownSettings(text: string): string[] {
  const names = text.match(/\bZK_[A-Z0-9_]*[A-Z0-9]\b/g) ?? [];
  return names.filter((name) => !knownVariables.has(name) && !NON_SETTING_VARIABLE.test(name));
}

it('docs/settings.md matches what `npm run docs` generates, and its tables are well-formed', () => {
  const document = readFileSync(join(root, 'docs/settings.md'), 'utf8');
  expect(document).toBe(renderSettingsPage());
  const cells = document
    .split('\n')
    .filter((line) => line.startsWith('|'))
    .map((line) => line.split(/(?<!\\)\|/).length);
  expect([...new Set(cells)]).toEqual([4, 7]);
});

it.each(documents)('the documentation mentions only settings that exist (page: %s)', (name) => {
  expect(findUnknownSettings(readFileSync(join(root, name), 'utf8'))).toEqual([]);
});

it('negative control: the search for unknown settings in the documentation finds a deliberately misspelled name', () => {
  expect(findUnknownSettings('`ZK_CLIENT_PRT=2181`, ZK_CLIENT_PORT_FILE, ZK_*')).toEqual(['ZK_CLIENT_PRT']);
});
