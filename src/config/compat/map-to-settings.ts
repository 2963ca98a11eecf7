import { formatPropertyLine } from '../render/properties.ts';
import type { RawValue, TranslatedSettingValues } from '../settings/read-setting.ts';
import { settingEntries } from '../settings/table.ts';

/**
 * Converts the values translated from another image to zk-entrypoint settings. For example, the zoo.cfg key `tickTime`
 * becomes ZK_TICK_TIME. A key without a setting of its own becomes a line of ZK_EXTRA_CONFIG.
 */
export function mapValuesToSettings(values: ReadonlyMap<string, RawValue>): TranslatedSettingValues {
  const valuesByVariable = new Map<string, RawValue>();
  const extraConfigLines: RawValue[] = [];
  for (const [target, value] of values) {
    const [, setting] =
      settingEntries.find(([, { variable, zooCfg = {} }]) => variable === target || target in zooCfg) ?? [];
    if (setting !== undefined) valuesByVariable.set(setting.variable, value);
    else extraConfigLines.push({ ...value, text: formatPropertyLine(target, value.text) });
  }
  if (extraConfigLines.length > 0)
    valuesByVariable.set('ZK_EXTRA_CONFIG', joinValues(extraConfigLines, '\n'));
  return valuesByVariable;
}

/**
 * Joins several setting values into one, and merges the descriptions of where they came from. If any value was read
 * from a file, the result is marked as read from a file too. Error messages never quote such a value, because it may be
 * a secret.
 */
export function joinValues(values: readonly RawValue[], separator: string): RawValue {
  const origins = values.map(({ origin }) => origin);
  return {
    text: values.map(({ text }) => text).join(separator),
    origin: {
      kind: origins.some(({ kind }) => kind === 'file') ? 'file' : 'foreign',
      label: [...new Set(origins.map((origin) => origin.label))].join(', '),
    },
  };
}
