import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { renderErrorsPage } from '../../../scripts/generate/errors-page.ts';
import { settingEntries } from '../../../src/config/settings/table.ts';
import { findingCatalog } from '../../../src/findings/catalog.ts';
import { riskyValueWarningList } from '../../../src/findings/codes/setting-values.ts';
import { explainCode, listAllCodes, sortedCodes, toJsonFinding } from '../../../src/findings/explain.ts';
import { createFinding } from '../../../src/findings/finding.ts';
import { getKeyFirstVersions } from '../../../src/zookeeper/config-keys.ts';

const root = join(import.meta.dirname, '../../..');
const readFile = (path: string) => readFileSync(join(root, path), 'utf8');

/**
 * Matches an error or warning code such as 'ZK-PEER-001' where the source raises it (as an argument or assigned
 * value), but not in a comparison.
 */
const RAISED_CODE = /(?:\w\)?\(\s*|\b\w*[cC]ode(?::| =) |[?:|] |=> \[)'(ZK-[A-Z]+-\d{3})'/g;
const findRaisedCodes = (source: string) => [...source.matchAll(RAISED_CODE)].map(([, code]) => code);

describe('the catalog of error, warning and note codes', () => {
  it('the catalog lists every code that zk-entrypoint can report, and no others', () => {
    const raised = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts') && !name.startsWith('findings/'))
      .flatMap((name) => findRaisedCodes(readFile(`src/${name}`)));
    const raisedByValueRules = riskyValueWarningList.map(([code]) => code);
    expect([...new Set([...raised, ...raisedByValueRules])].toSorted()).toEqual(sortedCodes);
  });

  it('the test helper that searches the source for reported codes ignores codes in comments, messages and comparisons', () => {
    expect(findRaisedCodes("finding('ZK-NOBODY-001', {\n  code: 'ZK-NOBODY-002'")).toEqual([
      'ZK-NOBODY-001',
      'ZK-NOBODY-002',
    ]);
    expect(
      findRaisedCodes("// ZK-NOBODY-001\nremedy: `see ZK-NOBODY-001`\ncode === 'ZK-NOBODY-001'"),
    ).toEqual([]);
  });

  it('the catalog gives every code a distinct title', () => {
    expect(new Set(Object.values(findingCatalog).map(({ title }) => title)).size).toBe(sortedCodes.length);
  });

  it('the catalog mentions only ZK_* variables that exist', () => {
    const variables = settingEntries.flatMap(([, { variable }]) => [variable, `${variable}_FILE`]);
    const mentioned = JSON.stringify(findingCatalog).match(/\bZK_[A-Z0-9_]+/g) ?? [];
    // ZK_SERVER_HEAP is allowed although it is not a zk-entrypoint setting, because ZooKeeper's own scripts define it.
    expect(mentioned.filter((name) => !variables.includes(name) && name !== 'ZK_SERVER_HEAP')).toEqual([]);
  });

  it.each(
    riskyValueWarningList.flatMap(([code, { riskyValues }]) =>
      Object.keys(riskyValues).map((name) => [code, name]),
    ),
  )(
    'every warning about a risky value refers to a variable or zoo.cfg key that exists (warning: %s; setting: %s)',
    (_, name) => {
      expect(
        getKeyFirstVersions(name) !== undefined ||
          settingEntries.some(([, { variable }]) => variable === name),
      ).toBe(true);
    },
  );

  it("the warnings that rest on one peer's unverified report never become errors", () => {
    const codes = ['ZK-PEER-001', 'ZK-PEER-002', 'ZK-PEER-003', 'ZK-PEER-007', 'ZK-PEER-011'] as const;
    expect(codes.filter((code) => findingCatalog[code].strict !== 'never')).toEqual([]);
  });

  // Never add a code to the list below. After an upgrade, the new error could stop a pod with ZK_STRICT=true
  // from starting.
  it('the list of warnings that ZK_STRICT=true turns into errors stays fixed, so an upgrade cannot stop a pod from starting', () => {
    expect(sortedCodes.filter((code) => findingCatalog[code].strict === 'always')).toEqual([
      'ZK-CLIENT-002',
      'ZK-CLIENT-003',
      'ZK-CLIENT-004',
      'ZK-CONFIG-003',
      'ZK-CONFIG-004',
      'ZK-DISTRIBUTION-007',
      'ZK-ENSEMBLE-001',
      'ZK-MANIFEST-004',
      'ZK-MANIFEST-005',
      'ZK-MANIFEST-009',
      'ZK-MANIFEST-011',
      'ZK-MANIFEST-014',
      'ZK-MANIFEST-016',
      'ZK-MEMORY-002',
      'ZK-PEER-005',
      'ZK-PURGE-001',
      'ZK-SETTING-004',
      'ZK-SETTING-005',
      'ZK-SETTING-009',
      'ZK-TIMING-001',
      'ZK-TIMING-003',
      'ZK-TIMING-007',
      'ZK-TLS-008',
      'ZK-VOLUME-018',
      'ZK-VOLUME-026',
      'ZK-VOLUME-028',
    ]);
  });
});

describe('the command "check --explain"', () => {
  it.each(sortedCodes)(
    'the command prints the title, cause and fix of an error or warning code within 80 columns (code: %s)',
    (code) => {
      const { severity, title, cause, fix } = findingCatalog[code];
      expect(title).toMatch(/^\S.*[^.]$/);
      for (const text of [cause, fix]) expect(text).toMatch(/^\S.*\.$/);
      const explanation = explainCode(code);
      const unwrapped = explanation.replaceAll(/\s+/g, ' ');
      expect(unwrapped).toContain(`${code} (${severity}): ${title} Cause: ${cause} Fix: ${fix}`);
      expect(unwrapped).toContain(severity === 'error' ? 'cannot be ignored' : `ZK_IGNORE_FINDINGS=${code}`);
      const lines = explanation.split('\n');
      expect(lines.pop()).toMatch(
        / https:\/\/(zookeeper\.apache\.org|kubernetes\.io|docs\.oracle\.com)\/\S+$/,
      );
      expect(lines.filter((line) => line.length > 80)).toEqual([]);
    },
  );

  it.each([
    ['ZK-PURGE-001', '`ZK_STRICT=true` turns it'],
    ['ZK-JVM-007', 'Only `ZK_STRICT=all` turns it'],
    ['ZK-VOLUME-050', '`ZK_STRICT` never turns it'],
  ] as const)(
    'the explanation of a warning says which value of ZK_STRICT, if any, turns it into an error (warning: %s)',
    (code, expected) => {
      expect(explainCode(code).replaceAll('\n', ' ')).toContain(expected);
    },
  );

  it('the command lists all known codes, one per line, if it is run without a code', () => {
    const lines = listAllCodes().split('\n');
    expect(lines.map((line) => line.split(' ')[0])).toEqual(sortedCodes);
  });
});

describe('the generated documentation of error codes', () => {
  it('docs/errors.md is up to date (run npm run docs)', () => {
    expect(readFile('docs/errors.md')).toBe(renderErrorsPage());
  });

  it('docs/errors.md has exactly one anchor for every code and renamed section', () => {
    const page = renderErrorsPage();
    const names = [...sortedCodes, 'exit-statuses'];
    expect(names.filter((name) => page.split(`<a id="${name.toLowerCase()}">`).length !== 2)).toEqual([]);
  });
});

it('an error or warning in JSON output always has the same fields in the same order', () => {
  const warning = createFinding('ZK-PURGE-001', { subject: 'X', problem: 'the value is y', remedy: 'set z' });
  expect(Object.keys(toJsonFinding(warning))).toEqual([
    'code',
    'severity',
    'subject',
    'problem',
    'remedy',
    'link',
  ]);
});
