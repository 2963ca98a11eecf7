import { isDeepStrictEqual } from 'node:util';
import { describe, it } from 'vitest';
import { maskJvmArguments } from '../../../src/config/render/mask-values.ts';
import { readEnvFile } from '../../../src/config/settings/env-file.ts';
import { readSettings } from '../../../src/config/settings/read.ts';
import { formatSettingValue } from '../../../src/config/settings/setting.ts';
import { settingEntries } from '../../../src/config/settings/table.ts';
import { decodeFile } from '../../../src/util/input.ts';
import { assertInvariant, fuzz, RUNS } from './harness.ts';
import { bytesLike, textLike } from './inputs.ts';

const tokens = [
  'zk-0',
  ';',
  ',',
  ':',
  '2888',
  '3888',
  '[',
  ']',
  'fd00::1',
  'observer',
  '=',
  '\n',
  '\\',
  '#',
  ' ',
  'key',
  'true',
  '2g',
  '%',
  '1',
  '-D',
  'password',
  '"',
  "'",
  '$',
  '\r\n',
  '*',
  'ruok',
  'ZK-PURGE-001',
];
const texts = [
  'zk-0;zk-1:2888:3888;[fd00::1]:2888:3888:observer',
  'snapCount=1\nssl.keyStore.password=x \\\n  y\n# comment\nkey : value',
  '-Xmx1g -Dzookeeper.ssl.keyStore.password=x -XX:+UseG1GC',
];

/**
 * Settings that are masked or abbreviated when they are printed. Parsing the printed text cannot reproduce the
 * original value, so the round-trip test skips them.
 */
const DISPLAY_ONLY = new Set(['ZK_EXTRA_CONFIG']);

describe('random setting values', () => {
  it('a setting value is either rejected with a message, or stays the same when it is formatted and parsed again', async () => {
    const read = (text: string) => {
      for (const [, { variable, kind }] of settingEntries) {
        const outcome = kind.parse(text.trim());
        if (!outcome.ok) {
          assertInvariant(outcome.problem !== '' && outcome.remedy !== '', variable);
          continue;
        }
        const reparsed = kind.parse(formatSettingValue({ kind }, outcome.value));
        assertInvariant(
          DISPLAY_ONLY.has(variable) || isDeepStrictEqual(reparsed, outcome),
          variable,
          reparsed,
          outcome,
        );
      }
    };
    await fuzz({ inputs: textLike(texts, tokens), read });
  });

  it('a password in the JVM flags is masked, whatever other flags precede it', async () => {
    const read = (text: string) =>
      assertInvariant(
        !maskJvmArguments([...text.split(/\s+/), '-Da.password=hunter2'])
          .join(' ')
          .includes('hunter2'),
      );
    await fuzz({ inputs: textLike(texts, tokens).filter((text) => !text.includes('hunter')), read });
  });
});

describe('random env files', () => {
  const lines = [
    'ZK_REPLICAS=3\nZK_TICK_TIME="2000"\nexport ZK_ENSEMBLE=\'a;b\' # c\nZK_EXTRA_CONFIG="a=1\nb=2"\n',
  ];
  const names = settingEntries.map(([, { variable }]) => variable);

  it('reading a random env file never throws, never loses a setting, and never produces a message of 2,000 characters or more', async () => {
    const read = (bytes: Buffer) => {
      const envFile = readEnvFile('zk.env', decodeFile(bytes).text);
      const { settings, findings } = readSettings({ variables: {}, envFile, files: new Map() });
      assertInvariant(Object.keys(settings).length === settingEntries.length);
      for (const { problem, remedy } of findings)
        assertInvariant(`${problem}${remedy}`.length < 2_000, problem);
    };
    await fuzz({
      inputs: bytesLike(lines, [...names, '=', '\n', ...tokens]),
      read,
      runs: Math.ceil(RUNS / 2),
    });
  });
});
