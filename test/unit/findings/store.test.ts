import { describe, expect, it } from 'vitest';
import { ignoredCodesType } from '../../../src/config/settings/definitions/supervisor.ts';
import { readSettings } from '../../../src/config/settings/read.ts';
import type { FindingCode } from '../../../src/findings/catalog.ts';
import { createFinding, type Finding } from '../../../src/findings/finding.ts';
import { applyFindingPolicy, type FindingPolicy, FindingStore } from '../../../src/findings/store.ts';

const MESSAGE = { subject: 'x', problem: 'the value is y', remedy: 'do z' };
const error = createFinding('ZK-VOLUME-001', MESSAGE);
const warning = createFinding('ZK-PEER-005', MESSAGE);
const note = createFinding('ZK-VOLUME-029', MESSAGE);
const DEFAULT_POLICY: FindingPolicy = { strict: false, ignoredFindings: [] };
const STRICT_POLICY = { ...DEFAULT_POLICY, strict: true };

function createStore(policy: FindingPolicy, ...reports: (readonly Finding[])[]): FindingStore {
  const store = new FindingStore(policy);
  for (const findings of reports) store.report(findings);
  return store;
}

const summarize = (store: FindingStore) => store.findings.map(({ severity, code }) => `${severity} ${code}`);

describe('the in-memory store of errors, warnings and notes', () => {
  const ignoring = { strict: true, ignoredFindings: ['ZK-PEER-005'] } as const;
  function expectStoreState(
    store: FindingStore,
    severities: string,
    refusesStartup: boolean,
    ignoredCount: number,
  ) {
    expect(store.findings.map(({ severity }) => severity).join(' ')).toBe(severities);
    expect([store.refusesStartup, store.ignoredCount]).toEqual([refusesStartup, ignoredCount]);
  }

  it('the store keeps earlier entries when new ones are added', () =>
    expectStoreState(createStore(DEFAULT_POLICY, [note], [warning]), 'note warning', false, 0));

  it('a warning that is added twice is stored once', () =>
    expectStoreState(createStore(DEFAULT_POLICY, [warning], [warning]), 'warning', false, 0));

  it('a stored error prevents startup', () =>
    expectStoreState(createStore(DEFAULT_POLICY, [note], [error]), 'note error', true, 0));

  it('with ZK_STRICT=true, a stored warning becomes an error and prevents startup', () =>
    expectStoreState(createStore(STRICT_POLICY, [note], [warning]), 'note error', true, 0));

  it('a warning that the user has chosen to ignore is counted only once, even if it is reported twice', () =>
    expectStoreState(createStore(ignoring, [warning], [warning]), '', false, 1));

  it('a subscriber is notified of each entry once, including entries that were stored before it subscribed', () => {
    const received: string[] = [];
    const store = createStore(DEFAULT_POLICY, [note]);
    store.subscribe(({ code }) => received.push(code));
    store.report([note, warning]);
    expect(received).toEqual(['ZK-VOLUME-029', 'ZK-PEER-005']);
  });

  it('when a check runs again, its new result replaces the warnings from its previous run', () => {
    const store = new FindingStore(DEFAULT_POLICY);
    const recheck = () => [];
    store.recordCheck('peers', [warning], recheck);
    store.recordCheck('volume', [note], recheck);
    store.recordCheck('peers', [], recheck);
    expect(summarize(store)).toEqual(['note ZK-VOLUME-029']);
  });

  it('only checks that found a problem are repeated later, and a repeated check can add warnings or notes but never errors', async () => {
    const store = new FindingStore(DEFAULT_POLICY);
    const results = [[warning, error], [note], []];
    let recheckCount = 0;
    const recheck = async () => results[recheckCount++] ?? [];
    store.recordCheck('volume', [], () => expect.fail('a check without findings was repeated'));
    store.recordCheck('peers', [warning], recheck);
    const history: [boolean, readonly string[]][] = [];
    for (const _ of results) history.push([await store.repeatChecks(), summarize(store)]);
    expect(history).toEqual([
      [true, ['warning ZK-PEER-005']],
      [true, ['note ZK-VOLUME-029']],
      [false, []],
    ]);
    expect([store.refusesStartup, await store.repeatChecks(), recheckCount]).toEqual([false, false, 3]);
  });
});

describe('ZK_STRICT', () => {
  it.each<[string, string, Finding, string]>([
    ['true', 'a warning of the fixed set', warning, 'error'],
    ['true', 'a newer warning', createFinding('ZK-JVM-007', MESSAGE), 'warning'],
    ['true', 'an exempt finding', { ...warning, exemptFromStrict: true }, 'warning'],
    ['all', 'an exempt finding', { ...warning, exemptFromStrict: true }, 'error'],
    ['all', 'a warning of the fixed set', warning, 'error'],
    ['all', 'a newer warning', createFinding('ZK-JVM-007', MESSAGE), 'error'],
    ['ALL', 'a newer warning', createFinding('ZK-JVM-007', MESSAGE), 'error'],
    ['all', 'the unverified report of one peer', createFinding('ZK-PEER-001', MESSAGE), 'warning'],
    ['all', 'a member on hold', createFinding('ZK-VOLUME-050', MESSAGE), 'warning'],
    ['all', 'an earlier OOM kill', createFinding('ZK-MEMORY-008', MESSAGE), 'warning'],
    ['all', 'a note', note, 'note'],
    ['off', 'a warning of the fixed set', warning, 'warning'],
  ])(
    'ZK_STRICT=true turns only a fixed list of warnings into errors, while ZK_STRICT=all turns almost all of them into errors (ZK_STRICT=%s, case: %s)',
    (value, _, input, expected) => {
      const { settings, findings } = readSettings({ variables: { ZK_STRICT: value }, files: new Map() });
      expect(findings).toEqual([]);
      expect(createStore(settings, [input]).findings).toEqual([{ ...input, severity: expected }]);
    },
  );

  it.each([
    ['true', 'warning'],
    ['all', 'error'],
  ])(
    'an invalid ZK_SERVER_HEAP is an error only with ZK_STRICT=all (ZK_STRICT=%s gives the severity %s)',
    (value, expected) => {
      const variables = { ZK_STRICT: value, ZK_SERVER_HEAP: '1g' };
      const { settings, findings } = readSettings({ variables, files: new Map() });
      expect(applyFindingPolicy(findings, settings)).toMatchObject([
        { code: 'ZK-SETTING-004', severity: expected },
      ]);
    },
  );
});

describe('applying ZK_STRICT and ZK_IGNORE_FINDINGS', () => {
  const findings = (['ZK-VOLUME-001', 'ZK-PURGE-001', 'ZK-DISTRIBUTION-004'] as const).map((code) =>
    createFinding(code, MESSAGE),
  );

  function expectSeverities(strict: boolean, ignoredFindings: FindingCode[], expected: string) {
    const result = applyFindingPolicy(findings, { strict, ignoredFindings });
    const severities = findings.map(({ code }) => result.find((kept) => kept.code === code)?.severity ?? '-');
    expect(severities.join(' ')).toBe(expected);
  }

  it('errors, warnings and notes keep their severity if neither variable is set', () =>
    expectSeverities(false, [], 'error warning note'));

  it('ZK_STRICT=true turns a warning into an error, but leaves a note unchanged', () =>
    expectSeverities(true, [], 'error error note'));

  it('a warning that is listed in ZK_IGNORE_FINDINGS is dropped', () =>
    expectSeverities(false, ['ZK-PURGE-001'], 'error - note'));

  it('a warning that is listed in ZK_IGNORE_FINDINGS is dropped even with ZK_STRICT=true', () =>
    expectSeverities(true, ['ZK-PURGE-001'], 'error - note'));

  it('an error is kept even if it is listed in ZK_IGNORE_FINDINGS', () =>
    expectSeverities(true, ['ZK-VOLUME-001', 'ZK-DISTRIBUTION-004'], 'error error -'));
});

it.each<[string, RegExp, RegExp]>([
  ['ZK-PURGE-001,ZK-VOLUME-001', /contains ZK-VOLUME-001, but errors cannot be ignored/, /ZK_CONSENT/],
])(
  'ZK_IGNORE_FINDINGS is rejected if it contains the code of an error (value: %s)',
  (text, problem, remedy) => {
    expect(ignoredCodesType.parse(text)).toMatchObject({
      ok: false,
      problem: expect.stringMatching(problem),
      remedy: expect.stringMatching(remedy),
    });
  },
);
