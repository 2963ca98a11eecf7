import { escapeControlChars, quoteShellArgument } from '../../util/escape.ts';
import { formatMode } from '../../util/units.ts';
import type { SaslUser } from '../../zookeeper/client-types.ts';
import type { ConfigResolution } from '../resolve.ts';
import { MASK } from '../settings/mask.ts';
import type { Origin } from '../settings/read-setting.ts';
import { describeSettingUsage, formatSettingValue } from '../settings/setting.ts';
import { type Settings, settingEntries } from '../settings/table.ts';
import { formatBytes } from '../settings/types/numbers.ts';
import { splitArguments } from '../validation/jvm/command-line.ts';
import { maskConfigValue, maskJvmArguments } from './mask-values.ts';
import { makePlan, type Plan } from './plan.ts';
import type { PlanInput } from './plan-input.ts';

/** Builds the files and the Java command for display, in the same way as for a real startup but with secrets masked. */
export function buildMaskedPlan(input: PlanInput): Plan {
  const { variables = {}, files = [] } = input.flagReplacements ?? {};
  const maskFlags = (text = '') => maskJvmArguments(splitArguments(text)).join(' ');
  const flagReplacements = {
    variables: Object.fromEntries(Object.entries(variables).map(([name, text]) => [name, maskFlags(text)])),
    files: files.map((file) => ({ ...file, content: `${maskFlags(file.content)}\n` })),
  };
  return makePlan({ ...input, settings: maskSettings(input.settings), flagReplacements });
}

/** Returns a copy of the settings in which every value that may be a secret is masked. */
function maskSettings(settings: Settings): Settings {
  const maskedSecrets = settingEntries
    .filter(([, { secret }]) => secret)
    .flatMap(([key]): [string, unknown][] => {
      const value: unknown = settings[key];
      if (typeof value === 'string') return [[key, MASK]];
      if (isUserList(value)) return [[key, value.map((user) => ({ ...user, password: MASK }))]];
      return Array.isArray(value) ? [[key, value.map(() => MASK)]] : [];
    });
  return {
    ...settings,
    ...Object.fromEntries(maskedSecrets),
    extraConfig: settings.extraConfig.map(([key, value]) => [key, maskConfigValue(key, value)]),
    jvmFlags: maskJvmArguments(settings.jvmFlags),
    serverJvmFlags: maskJvmArguments(settings.serverJvmFlags),
  };
}

function isUserList(value: unknown): value is readonly SaslUser[] {
  return Array.isArray(value) && value.some((item) => typeof item === 'object' && 'password' in item);
}

export function formatPlan({ files, java }: Plan): string {
  const sections = files.map(
    ({ path, mode, content }) => `=== ${escapeControlChars(path)} (mode ${formatMode(mode)})\n${content}`,
  );
  const args = [
    ...Object.entries(java.variables ?? {}).map(([name, text = '']) => `${name}=${quoteShellArgument(text)}`),
    ...[java.file, ...java.args].map(quoteShellArgument),
  ].map((argument) => escapeControlChars(argument, Number.POSITIVE_INFINITY));
  return [...sections, `=== java command\n${args.join(' \\\n  ')}`].join('\n');
}

/**
 * One row of `render --explain`: a setting, its value, the source of the value (`from`) and where it is used
 * (`goesTo`).
 */
export type SettingExplanation = Readonly<Record<'setting' | 'value' | 'from' | 'goesTo', string>>;

const SOURCE_PREFIXES: Partial<Record<Origin['kind'], string>> = { 'env-file': 'env file: ', file: 'file: ' };

/**
 * Describes where a setting's value comes from, for `render --explain`. For an environment variable the result is just
 * `variable`, because the row already shows the name.
 */
function describeOrigin({ kind, label }: Origin, value: unknown, defaultValue: unknown): string {
  const isFixedDefault = kind === 'default' && defaultValue !== undefined && value === defaultValue;
  if (kind === 'variable' || isFixedDefault) return kind;
  const isDerived = kind === 'default' && value !== undefined;
  return `${isDerived ? 'derived: ' : (SOURCE_PREFIXES[kind] ?? '')}${label}`;
}

/** Returns the rows of `render --explain`: all settings, followed by derived values such as the server id. */
export function explainSettings({ settings, origins, config }: ConfigResolution): SettingExplanation[] {
  const maskedSettings = maskSettings(settings);
  const settingRows = settingEntries.map(([key, definition]) => ({
    setting: definition.variable,
    value: formatSettingValue(definition, maskedSettings[key]).replaceAll('\n', ' ⏎ ') || '(empty)',
    from: describeOrigin(origins.get(key) as Origin, settings[key], definition.defaultValue),
    goesTo: describeSettingUsage(definition),
  }));
  if (config === undefined) return settingRows;
  const { name, myid, members } = config.ensemble;
  const ensembleSize = members.length === 1 ? 'standalone' : String(members.length);
  const derivedRows = [
    ['(name)', name, 'POD_NAME, else the host name', 'zoo.cfg server.N'],
    ['(id)', String(myid), 'ZK_MYID, else ZK_ENSEMBLE, else the ordinal plus ZK_MYID_OFFSET', 'myid'],
    ['(members)', ensembleSize, 'ZK_ENSEMBLE, else ZK_REPLICAS', 'zoo.cfg server.N'],
    ['(heap)', formatBytes(config.heapBytes), 'ZK_HEAP_SIZE', '-Xmx, -Xms'],
  ] as const;
  return [
    ...settingRows,
    ...derivedRows.map(([setting, value, from, goesTo]) => ({ setting, value, from, goesTo })),
  ];
}
