import { expect, it } from 'vitest';
import { readSettings } from '../../../../src/config/settings/read.ts';
import { resolveWith } from '../validation/resolve-config.ts';

/**
 * How often a test repeats an item to build a huge value. The value is too large for an environment variable,
 * but a user can still supply it in a file through a *_FILE variable.
 */
const REPETITIONS = 100_000;

function readFromFile(name: string, text: string) {
  const variables = { ZK_REPLICAS: '1', [`${name}_FILE`]: '/huge' };
  const files = new Map([['/huge', { ok: true, text } as const]]);
  return readSettings({ variables, files });
}

it.each([
  ['ZK_IGNORE_FINDINGS', 'ZK-VOLUME-001,'],
  ['ZK_4LW_WHITELIST', 'nope,'],
  ['ZK_CONSENT', 'yes,'],
  ['ZK_CONSENT', 'shrink:zk-0:'],
])(
  'a huge invalid value produces one short error (variable %s, "%s" repeated 100,000 times)',
  (name, item) => {
    const { findings } = readFromFile(name, item.repeat(REPETITIONS));
    expect(findings.map(({ code, subject }) => `${code} ${subject}`)).toEqual([`ZK-SETTING-001 ${name}`]);
    const [{ problem, remedy } = { problem: '', remedy: '' }] = findings;
    expect(problem.length + remedy.length).toBeLessThan(1_500);
  },
);

it('unknown codes in ZK_IGNORE_FINDINGS cause a warning that shows the first five, even with ZK_STRICT=all', async () => {
  const ZK_IGNORE_FINDINGS = Array.from({ length: 1_000 }, (_, index) => `NO-${index}`).join();
  const { findings } = await resolveWith({ ZK_IGNORE_FINDINGS, ZK_STRICT: 'all' });
  expect(findings.find(({ subject }) => subject === 'ZK_IGNORE_FINDINGS')).toMatchObject({
    severity: 'warning',
    problem: expect.stringContaining('NO-0, NO-1, NO-2, NO-3, NO-4, …'),
  });
});

it('a warning code that is listed many times in ZK_IGNORE_FINDINGS is kept only once', () => {
  const { findings, settings } = readFromFile(
    'ZK_IGNORE_FINDINGS',
    'ZK-PURGE-001 zk-timing-001 '.repeat(REPETITIONS),
  );
  expect([findings, settings.ignoredFindings]).toEqual([[], ['ZK-PURGE-001', 'ZK-TIMING-001']]);
});
