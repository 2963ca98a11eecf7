import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';

const root = join(import.meta.dirname, '../../..');
const directory = join(root, 'extension');
const page = readFileSync(join(root, 'docs/design/extension.md'), 'utf8');
const sources = new Map(
  readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.java'))
    .map((path) => [basename(path, '.java'), readFileSync(join(directory, path), 'utf8')]),
);

it('every file and member that the design page of the extension names exists', () => {
  const references = [...page.matchAll(/`([A-Z]\w+)\.(\w+)`/g)].map(([, name = '', member = '']) => ({
    name,
    member,
  }));
  const files = references.filter(({ member }) => member === 'java');
  // The other references are to classes of ZooKeeper.
  const members = references.filter(({ name, member }) => member !== 'java' && sources.has(name));
  expect(members.length).toBeGreaterThan(20);
  expect(files.filter(({ name }) => !sources.has(name))).toEqual([]);
  expect(members.filter(({ name, member }) => !sources.get(name)?.match(`\\b${member}\\b`))).toEqual([]);
});

it('only ZooKeeperInternals and NettyInternals read the private fields of ZooKeeper', () => {
  const names = [...sources].filter(([, source]) => /getDeclaredField|setAccessible/.test(source));
  expect(names.map(([name]) => name).toSorted()).toEqual(['NettyInternals', 'ZooKeeperInternals']);
});
