import { ensembleSettings, timingSettings } from './definitions/ensemble.ts';
import { networkSettings, probeSettingDefinitions } from './definitions/network.ts';
import { authSettings, tlsSettings } from './definitions/security.ts';
import { fileSettings, jvmSettings, storageSettings } from './definitions/server.ts';
import {
  backupSettings,
  findingSettings,
  healthSettings,
  lifecycleSettings,
  metricsSettings,
} from './definitions/supervisor.ts';
import type { SettingDefinition } from './setting.ts';

/**
 * All settings, grouped and ordered as in docs/settings.md. The group keys must not change, because `zk-entrypoint
 * settings --output json` prints them.
 */
export const settingGroups = {
  ensemble: { title: 'Ensemble', definitions: ensembleSettings },
  network: { title: 'Network', definitions: networkSettings },
  tls: { title: 'TLS', definitions: tlsSettings },
  login: { title: 'Authentication', definitions: authSettings },
  time: { title: 'Timeouts', definitions: timingSettings },
  storage: { title: 'Storage', definitions: { ...storageSettings, ...backupSettings } },
  jvm: { title: 'JVM', definitions: jvmSettings },
  health: {
    title: 'Health and metrics',
    definitions: { ...healthSettings, ...metricsSettings, ...probeSettingDefinitions },
  },
  life: { title: 'Container lifecycle', definitions: { ...lifecycleSettings, ...findingSettings } },
  files: { title: 'Configuration files and logging', definitions: fileSettings },
};

/**
 * Converts a union such as `A | B` to the intersection `A & B`. This works because TypeScript infers an intersection
 * for the parameter of a union of functions.
 */
type UnionToIntersection<Group> = (Group extends unknown ? (group: Group) => void : never) extends (
  group: infer Intersection,
) => void
  ? Intersection
  : never;
type SettingDefinitions = UnionToIntersection<
  (typeof settingGroups)[keyof typeof settingGroups]['definitions']
>;

/** The definitions of all settings, under the same keys as in `Settings`, such as `tickTimeMs`. */
export const settingDefinitions = Object.assign(
  {},
  ...Object.values(settingGroups).map((group) => group.definitions),
) as SettingDefinitions;

export type SettingKey = keyof SettingDefinitions;

export type Settings = {
  readonly [Key in SettingKey]: SettingDefinitions[Key] extends SettingDefinition<infer Value>
    ? Value
    : never;
};

/**
 * All setting definitions as [key, definition] pairs, for code that loops over the settings and ignores their types.
 */
export const settingEntries = Object.entries(settingDefinitions) as [
  SettingKey,
  SettingDefinition<unknown>,
][];

/** Returns the variable names of the specified settings that differ from their defaults. */
export function listNonDefaultVariables(settings: Settings, keys: readonly SettingKey[]): string[] {
  return keys.flatMap((key) => {
    const { variable, defaultValue } = settingDefinitions[key];
    return settings[key] === defaultValue ? [] : [variable];
  });
}

/** Returns the variables that may contain secrets, which the JVM must not inherit. */
export function listSecretVariables(): string[] {
  return settingEntries.filter(([, { secret }]) => secret !== undefined).map(([, { variable }]) => variable);
}

/**
 * Returns the variable that controls a zoo.cfg key, such as ZK_TICK_TIME for tickTime. Returns undefined if no variable
 * does.
 */
export function findVariableForZooCfgKey(key: string): string | undefined {
  if (/^server\.\d+$/.test(key)) return 'ZK_ENSEMBLE';
  // db.autocreate lets a server with an empty volume vote, which can lose data. An operator may allow that only for one
  // startup, with a token in ZK_CONSENT.
  if (key === 'db.autocreate') return settingDefinitions.consents.variable;
  return settingEntries.find(([, { zooCfg = {} }]) => Object.hasOwn(zooCfg, key))?.[1].variable;
}

/**
 * FROZEN: never add a key. Users may already set any other key in ZK_EXTRA_CONFIG, and must be able to keep it there
 * when it gets a variable.
 */
const RESERVED_ZOO_CFG_KEYS = new Set([
  '4lw.commands.whitelist',
  'admin.enableServer',
  'admin.serverPort',
  'autopurge.purgeInterval',
  'autopurge.snapRetainCount',
  'clientPort',
  'clientPortAddress',
  'dataDir',
  'dataLogDir',
  'db.autocreate',
  'initLimit',
  'maxClientCnxns',
  'maxSessionTimeout',
  'minSessionTimeout',
  'peerType',
  'quorumListenOnAllIPs',
  'syncLimit',
  'tickTime',
]);

/** Checks whether a zoo.cfg key is refused in ZK_EXTRA_CONFIG even if its variable is not set. */
export function isReservedZooCfgKey(key: string): boolean {
  return RESERVED_ZOO_CFG_KEYS.has(key) || /^server\.\d+$/.test(key);
}
