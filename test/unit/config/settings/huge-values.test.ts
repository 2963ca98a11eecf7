import { expect, it } from 'vitest';
import { ignoredCodesType } from '../../../../src/config/settings/definitions/supervisor.ts';
import { readSettings } from '../../../../src/config/settings/read.ts';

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
  ['ZK_IGNORE_FINDINGS', 'nonsense,'],
  ['ZK_IGNORE_FINDINGS', 'ZK-VOLUME-001,'],
  // This item has no trailing comma, so repeating it produces one huge list item instead of many small ones.
  ['ZK_IGNORE_FINDINGS', 'ZK-PURGE-001'],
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

it('if ZK_IGNORE_FINDINGS lists 1,000 unknown warning codes, the error message shows only the first five', () => {
  const codes = Array.from({ length: 1_000 }, (_, index) => `no-code-${index}`);
  const problem = expect.stringContaining('(no-code-0, no-code-1, no-code-2, no-code-3, no-code-4, …)');
  expect(ignoredCodesType.parse(codes.join())).toMatchObject({ problem });
});

it('a warning code that is listed many times in ZK_IGNORE_FINDINGS is kept only once', () => {
  const { findings, settings } = readFromFile(
    'ZK_IGNORE_FINDINGS',
    'ZK-PURGE-001 zk-timing-001 '.repeat(REPETITIONS),
  );
  expect([findings, settings.ignoredFindings]).toEqual([[], ['ZK-PURGE-001', 'ZK-TIMING-001']]);
});
