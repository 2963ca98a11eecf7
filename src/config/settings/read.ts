import { createFinding, type Finding } from '../../findings/finding.ts';
import type { Variables } from '../../util/input.ts';
import { suggestSimilar } from '../../util/suggest.ts';
import {
  isServiceLink,
  lookUpVariable,
  type Origin,
  parseSetting,
  type RawValue,
  readSingleSetting,
  type SettingReadResult,
  type SettingSources,
} from './read-setting.ts';
import { formatSettingValue, type SettingDefinition } from './setting.ts';
import { type SettingKey, type Settings, settingDefinitions, settingEntries } from './table.ts';

export interface ParsedSettings {
  readonly settings: Settings;
  /** Where the value of each setting comes from, such as a variable, a file or the default. */
  readonly origins: ReadonlyMap<SettingKey, Origin>;
  readonly findings: readonly Finding[];
  /** The settings that are set, but whose value is invalid or unreadable. */
  readonly invalidKeys: ReadonlySet<SettingKey>;
}

/**
 * Reads all settings. An invalid setting is reported as an error and keeps its default value. Reading then continues,
 * so that the user sees all problems at once.
 */
export function readSettings(sources: SettingSources): ParsedSettings {
  const findings: Finding[] = [...(sources.envFile?.findings ?? [])];
  const origins = new Map<SettingKey, Origin>();
  const invalidKeys = new Set<SettingKey>();
  const values: Record<string, unknown> = {};
  for (const [key, setting] of settingEntries) {
    const result = readSettingOrTranslatedValue(setting, sources);
    if (result.finding) findings.push(result.finding);
    if (result.finding?.severity === 'error') invalidKeys.add(key);
    values[key] = result.configured?.value ?? sources.defaults?.get(setting.variable) ?? setting.defaultValue;
    origins.set(key, result.configured?.origin ?? { kind: 'default', label: setting.whenUnset });
  }
  values['minSessionTimeoutMs'] ??= 2 * Number(values['tickTimeMs']);
  values['maxSessionTimeoutMs'] ??= 20 * Number(values['tickTimeMs']);
  findings.push(...findUnknownVariables({ ...sources.envFile?.variables, ...sources.variables }));
  // The cast is safe because the loop has assigned every key a value of its setting's type.
  return { settings: values as unknown as Settings, origins, findings, invalidKeys };
}

/** Returns the paths in all NAME_FILE variables. The caller reads these files before it parses the settings. */
export function listSettingFiles(sources: Pick<SettingSources, 'variables' | 'envFile'>): string[] {
  return settingEntries.flatMap(
    ([, { variable }]) => lookUpVariable(sources, `${variable}_FILE`)?.text ?? [],
  );
}

/**
 * Returns the paths of the password files and the keytab, each with the variable that points to it. These files must
 * not be world-readable.
 */
export function listSecretFiles(sources: Pick<SettingSources, 'variables' | 'envFile'>) {
  const passwordSettings = settingEntries.filter(([, { secret }]) => secret === 'password');
  const pathVariables = [
    ...passwordSettings.map(([, { variable }]) => `${variable}_FILE`),
    settingDefinitions.keytab.variable,
  ];
  return pathVariables.flatMap((variable) => {
    const path = lookUpVariable(sources, variable)?.text;
    return path === undefined ? [] : [{ variable, path }];
  });
}

type ConfiguredValue = NonNullable<SettingReadResult['configured']>;

/**
 * Reads one setting. If it is not set, the equivalent variable of another ZooKeeper image is used, such as
 * ZOO_TICK_TIME for ZK_TICK_TIME. If both are set, the zk-entrypoint variable wins, because the other image's variable
 * is probably left over from before the migration.
 */
function readSettingOrTranslatedValue(
  setting: SettingDefinition<unknown>,
  sources: SettingSources,
): SettingReadResult {
  const nativeResult = readSingleSetting(setting, sources);
  const translatedValue = sources.foreign?.get(setting.variable);
  if (translatedValue === undefined || nativeResult.finding !== undefined) return nativeResult;
  const translatedResult = parseTranslatedValue(setting, translatedValue);
  // If the deployment already uses zk-entrypoint's variables, the other image's variable is probably a leftover. An
  // invalid value in it is then ignored with a message, and does not prevent startup. That does not go for a list of
  // JVM flags or zoo.cfg keys, whose other items may be access rules.
  const isLeftOverFromMigration =
    (nativeResult.configured !== undefined || hasReplicasOrEnsemble(sources)) &&
    (setting.merge === undefined || !/\s/.test(translatedValue.text));
  if (translatedResult.configured === undefined && isLeftOverFromMigration)
    return { ...nativeResult, finding: createIgnoredValueFinding(setting, translatedValue.origin) };
  if (nativeResult.configured === undefined || translatedResult.configured === undefined)
    return translatedResult;
  return mergeValues(setting, nativeResult.configured, translatedResult.configured);
}

/**
 * Parses a value that was translated from another ZooKeeper image. A weak password causes only a warning here, because
 * existing clients and members already use that password.
 */
function parseTranslatedValue(setting: SettingDefinition<unknown>, rawValue: RawValue): SettingReadResult {
  const result = parseSetting(setting, rawValue);
  const parsed = setting.kind.parse(rawValue.text);
  const weakValue = parsed.ok ? undefined : parsed.weakValue;
  if (result.finding === undefined || weakValue === undefined) return result;
  return {
    configured: { value: weakValue, origin: rawValue.origin },
    finding: createFinding('ZK-DIALECT-012', result.finding),
  };
}

/** Checks whether ZK_REPLICAS or ZK_ENSEMBLE is set, which shows that the deployment was written for zk-entrypoint. */
function hasReplicasOrEnsemble(sources: SettingSources): boolean {
  return [settingDefinitions.replicas, settingDefinitions.ensemble].some(({ variable }) =>
    [variable, `${variable}_FILE`].some((name) => lookUpVariable(sources, name) !== undefined),
  );
}

/**
 * Combines the value of a zk-entrypoint variable with the value translated from another image, and reports a conflict.
 */
function mergeValues(
  setting: SettingDefinition<unknown>,
  nativeValue: ConfiguredValue,
  translatedValue: ConfiguredValue,
): SettingReadResult {
  const merged = setting.merge?.(nativeValue.value, translatedValue.value);
  const mergedOrigin: Origin = {
    kind: 'foreign',
    label: `${nativeValue.origin.label}, ${translatedValue.origin.label}`,
  };
  const configured = merged === undefined ? nativeValue : { value: merged.value, origin: mergedOrigin };
  const hasConflict =
    merged?.overrides ??
    formatSettingValue(setting, nativeValue.value) !== formatSettingValue(setting, translatedValue.value);
  return hasConflict
    ? { configured, finding: createIgnoredValueFinding(setting, translatedValue.origin) }
    : { configured };
}

function createIgnoredValueFinding({ variable }: SettingDefinition<unknown>, ignoredOrigin: Origin): Finding {
  return createFinding('ZK-DIALECT-002', {
    subject: variable,
    problem: `a conflicting or invalid value from ${ignoredOrigin.label} is ignored`,
    remedy: `remove that value, and set only ${variable}`,
  });
}

/**
 * Matches ZK_CLIENT_HEAP and a valid ZK_SERVER_HEAP, written as `NAME=value`. These variables belong to ZooKeeper's own
 * bin/zkEnv.sh, so they are not reported as unknown settings.
 */
const ZKENV_HEAP_VARIABLE_PATTERN = /^ZK_(CLIENT_HEAP=|SERVER_HEAP=\s*[1-9]\d{0,7}\s*$)/;

const KNOWN_VARIABLES = new Set(settingEntries.flatMap(([, { variable }]) => [variable, `${variable}_FILE`]));

/** Converts a ConfigMap key such as zk-tick-time or zk.tick.time to the variable name that was probably meant. */
function toVariableName(name: string): string {
  return name.toUpperCase().replaceAll(/[-.]/g, '_');
}

/** Returns a warning for each variable that looks like a setting but has no effect, with a spelling suggestion. */
function findUnknownVariables(variables: Variables): Finding[] {
  const looksLikeSetting = (name: string) =>
    name.startsWith('ZK_') || (/^zk/i.test(name) && KNOWN_VARIABLES.has(toVariableName(name)));
  const unknownVariables = Object.entries(variables).filter(
    ([name, value = '']) =>
      looksLikeSetting(name) &&
      value.trim() !== '' &&
      !KNOWN_VARIABLES.has(name) &&
      !ZKENV_HEAP_VARIABLE_PATTERN.test(`${name}=${value}`) &&
      !isServiceLink(name, value),
  );
  return unknownVariables.map(([name]) => {
    const isServerHeap = name === 'ZK_SERVER_HEAP';
    const suggestion = isServerHeap
      ? 'ZK_HEAP_SIZE'
      : suggestSimilar(toVariableName(name), [...KNOWN_VARIABLES]);
    const warning = createFinding('ZK-SETTING-004', {
      subject: name,
      problem: isServerHeap
        ? 'the value is not a number of MiB and has no effect'
        : 'the variable is not a known setting and has no effect',
      remedy:
        suggestion === undefined
          ? 'remove it, or run `zk-entrypoint settings` to find the right name'
          : `did you mean ${suggestion}?`,
    });
    // Earlier versions of zk-entrypoint accepted any value of ZK_SERVER_HEAP. ZK_STRICT does not apply to this warning,
    // so that an upgrade does not prevent startup.
    return isServerHeap ? { ...warning, exemptFromStrict: true } : warning;
  });
}
