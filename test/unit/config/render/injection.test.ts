import { parse, parseLines } from 'dot-properties';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import { settingEntries } from '../../../../src/config/settings/table.ts';
import { createFakeMachine } from '../../../support/fake-machine.ts';
import { arbitraryUnicodeText } from '../../../support/hostile-strings.ts';

const injection = fc.oneof(
  fc.constantFrom(
    '\nserver.999=evil:1:2',
    '\r\nskipACL=yes',
    '$(touch /tmp/x)',
    '"; rm -rf /; "',
    '`id`',
    '</pattern><x>',
    '%d{',
    '\\',
    "'",
  ),
  arbitraryUnicodeText(30),
);
const variable = fc.constantFrom(...settingEntries.map(([, row]) => row.variable));

/** Returns the rendered files by name, or undefined if the configuration is rejected. */
async function renderFiles(variables: Record<string, string>, logging: 'log4j' | 'logback') {
  const machine = createFakeMachine({
    variables: { ZK_REPLICAS: '3', ...variables },
    release: '3.9.6',
    logging,
  });
  const { config } = await resolveConfig(machine, { versionAssumption: { kind: 'nothing' } });
  if (config === undefined) return undefined;
  return Object.fromEntries(
    config.plan.files.map(({ path, content }) => [path.slice(path.lastIndexOf('/') + 1), content]),
  );
}

describe('injection through setting values', () => {
  it.each(['log4j', 'logback'] as const)(
    'a malicious setting value cannot inject a line or key into a generated configuration file (logging backend: %s)',
    async (logging) => {
      await fc.assert(
        fc.property(variable, injection, fc.string({ maxLength: 5 }), async (name, payload, prefix) => {
          const files = await renderFiles({ [name]: `${prefix}${payload}` }, logging);
          if (files === undefined) return;
          expectOneKeyPerLine(files['zoo.cfg'] ?? '');
          if (name !== 'ZK_EXTRA_CONFIG') expect(parse(files['zoo.cfg'] ?? '')).not.toHaveProperty('skipACL');
          expect(files['zoo.cfg']).not.toMatch(/^server\.999=/m);
          expect((files['java.env'] ?? '').split('\n')).toHaveLength(3);
          expect(files['myid']).toMatch(/^\d+\n$/);
          if (logging === 'logback') expect(files['logback.xml']).not.toContain('<x>');
        }),
        { numRuns: 500 },
      );
    },
  );

  it('negative control: a key that is set on purpose in ZK_EXTRA_CONFIG does appear in the generated zoo.cfg', async () => {
    const files = await renderFiles({ ZK_EXTRA_CONFIG: 'skipACL=yes' }, 'logback');
    expect(files?.['zoo.cfg']).toContain('skipACL=yes');
  });
});

function expectOneKeyPerLine(zooCfg: string): void {
  const pairs = parseLines(zooCfg).filter((line) => Array.isArray(line));
  const lines = zooCfg.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  expect(pairs).toHaveLength(lines.length);
}
