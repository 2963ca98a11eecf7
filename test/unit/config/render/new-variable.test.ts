import { describe, expect, it, onTestFinished } from 'vitest';
import {
  defineSetting,
  type SettingDefinition,
  writeUnchanged,
} from '../../../../src/config/settings/setting.ts';
import { type SettingKey, settingEntries } from '../../../../src/config/settings/table.ts';
import { integerInRange } from '../../../../src/config/settings/types/numbers.ts';
import type { Finding } from '../../../../src/findings/finding.ts';
import { resolveWith } from '../validation/resolve-config.ts';

/** Adds a setting to the table for one test, as a later release might. */
function addSetting(): void {
  const definition = defineSetting('ZK_COMMIT_LOG_COUNT', integerInRange({ min: 1, max: 99_999 }), 500, {
    description: 'A new variable for an old key.',
    zooCfg: { commitLogCount: writeUnchanged },
  });
  settingEntries.push(['new' as SettingKey, definition as SettingDefinition<unknown>]);
  onTestFinished(() => void settingEntries.pop());
}

const listErrors = (findings: readonly Finding[]) => findings.filter(({ severity }) => severity === 'error');

describe('a new variable for a zoo.cfg key', () => {
  it.each([
    [{}, 'commitLogCount=500'],
    [{ ZK_COMMIT_LOG_COUNT: '7' }, 'commitLogCount=7'],
    [{ ZK_EXTRA_CONFIG: 'commitLogCount=20000' }, 'commitLogCount=20000'],
  ])('the key is written once, and can still be set in ZK_EXTRA_CONFIG (%j)', async (variables, line) => {
    addSetting();
    const { config, findings } = await resolveWith(variables);
    expect(listErrors(findings)).toEqual([]);
    expect(config?.plan.files[0]?.content.match(/^commitLogCount.*/gm)).toEqual([line]);
  });

  it('setting both the variable and the key is an error', async () => {
    addSetting();
    const { findings } = await resolveWith({
      ZK_COMMIT_LOG_COUNT: '7',
      ZK_EXTRA_CONFIG: 'commitLogCount=20000',
    });
    expect(listErrors(findings)).toMatchObject([
      { code: 'ZK-SETTING-007', remedy: expect.stringContaining('ZK_COMMIT_LOG_COUNT') },
    ]);
  });
});
