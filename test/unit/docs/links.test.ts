import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { execaSync } from 'execa';
import { describe, expect, it } from 'vitest';
import { LATEST_RELEASE } from '../../support/releases.ts';
import { listAnchors, listRelativeLinks } from './markdown.ts';

const root = join(import.meta.dirname, '../../..');
const readRepoFile = (path: string) => readFileSync(join(root, path), 'utf8');

const SHIPPED_DIRECTORIES = ['src', 'bin', 'image', 'chart'];

/** Matches a path such as docs/runbook.md#anchor, unless it is part of a URL or of a longer path. */
const DOCS_LINK = /(?<![\w./-])(?:\.\.\/)*((?:docs\/[\w/-]+|chart\/README|[A-Z]+)\.md\b(?:#[\w-]+)?)/g;

const GENERATED_DIRECTORIES = [
  '.cache',
  '.git',
  '.vitest',
  'build',
  'coverage',
  'dist',
  'node_modules',
  'stage',
];

/** Lists the files without git, which a source archive lacks. */
function listFiles(directory: string): string[] {
  return readdirSync(join(root, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = relative(root, join(root, directory, entry.name));
    if (entry.isDirectory()) return GENERATED_DIRECTORIES.includes(entry.name) ? [] : listFiles(path);
    return entry.isFile() ? [path] : [];
  });
}

/** In CI, the clone may belong to another user. */
const runGit = (...args: string[]) =>
  execaSync('git', ['-c', `safe.directory=${root}`, ...args], { cwd: root, reject: false });

const hasHistory = !runGit('cat-file', '-e', LATEST_RELEASE).failed;
if (!hasHistory)
  process.stderr.write(
    'SKIPPED: without the git history, the links of the latest release were not checked\n',
  );

/** Returns whether the target of a link in `fromFile` exists: the file and, if the link has one, the anchor. */
function isValidLink(link: string, fromFile: string): boolean {
  const [file = '', anchor] = decodeURI(link).split('#');
  const target = file === '' ? fromFile : join(dirname(fromFile), file);
  if (target.startsWith('..') || !existsSync(join(root, target))) return false;
  if (anchor === undefined || !target.endsWith('.md')) return true;
  return listAnchors(readRepoFile(target)).has(anchor);
}

function findDocsLinks(text: string): string[] {
  return [...new Set([...text.matchAll(DOCS_LINK)].map(([, link = '']) => link))];
}

const findBroken = (links: string[], fromFile = 'README.md') =>
  links.filter((link) => !isValidLink(link, fromFile));

describe('links between Markdown pages', () => {
  const pages = listFiles('.').filter((path) => path.endsWith('.md'));

  it('the link check covers Markdown pages in the repository root and in subdirectories', () => {
    expect(pages).toEqual(expect.arrayContaining(['README.md', 'chart/README.md', 'docs/runbook.md']));
  });

  it.each(pages)('every relative link and anchor points to an existing target (page: %s)', (page) => {
    expect(findBroken(listRelativeLinks(readRepoFile(page)), page)).toEqual([]);
  });
});

describe('documentation links', () => {
  it('documentation links in the source, the manifests, the chart and the alerts point to existing targets', () => {
    const links = findDocsLinks(SHIPPED_DIRECTORIES.flatMap(listFiles).map(readRepoFile).join('\n'));
    expect(links).toContain('docs/runbook.md#zookeeperwithoutquorum');
    expect(findBroken(links)).toEqual([]);
  });

  it.runIf(hasHistory)(
    "the pages and sections that the latest release links to still exist, because the links are in users' logs",
    () => {
      const search = ['grep', '-I', '-h', '--no-color', '-F', '-e', '.md'];
      const links = findDocsLinks(
        runGit(...search, LATEST_RELEASE, '--', ...SHIPPED_DIRECTORIES, ':!*.md').stdout,
      );
      expect(links).toContain('docs/authentication.md#rotate-a-password');
      expect(findBroken(links)).toEqual([]);
    },
  );
});

describe('the link checker', () => {
  it('the link checker reports missing files, missing anchors and paths outside the repository', () => {
    const broken = ['none.md', 'runbook.md#none', 'runbook.md#Runbook', '#none', '../../'];
    const valid = ['runbook.md', 'runbook.md#runbook', '#runbook', '../README.md', '../chart'];
    expect(findBroken([...valid, ...broken], 'docs/runbook.md')).toEqual(broken);
  });

  it('the link checker finds inline, reference and HTML links, and ignores URLs and code', () => {
    const markdown = [
      '[`a`](a.md#x "title") ![b](b.png) [![c](c.svg)](#c) `[code](no.md)`',
      '[web](https://example.com/no.md) [mail](mailto:no@example.com)',
      '[d]: d.md',
      '<img width="1" src="e.png"> <a href="f.md">f</a>',
      '   ```sh\n   [code](no.md)\n   ```',
    ].join('\n');
    expect(listRelativeLinks(markdown)).toEqual(['a.md#x', 'b.png', 'c.svg', '#c', 'd.md', 'e.png', 'f.md']);
  });

  it('the link checker derives anchors from headings as GitHub does, and ignores # comments in code blocks', () => {
    const markdown = [
      '# 0/1 Running',
      '## `ZK_USER`: [größe](a.md)',
      '## Usage',
      '## Usage',
      '<a id="old-name"></a>',
      '```sh\n# a comment\n```',
    ].join('\n');
    expect([...listAnchors(markdown)]).toEqual([
      '01-running',
      'zk_user-größe',
      'usage',
      'usage-1',
      'old-name',
    ]);
  });
});
