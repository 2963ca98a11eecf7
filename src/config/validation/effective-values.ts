import { isKeySupportedBy, isZooCfgOnlyKey } from '../../zookeeper/config-keys.ts';
import { hasFeature } from '../../zookeeper/features.ts';
import type { ValidationInput } from './input.ts';
import { getSourceVariable, type JvmInput, listJvmArguments } from './jvm/command-line.ts';

/** The value that ZooKeeper will use for a zoo.cfg key or system property, and where the user has set it. */
export interface EffectiveValue {
  readonly value: string;
  /** The variable that sets the value, such as ZK_EXTRA_CONFIG or JVMFLAGS. */
  readonly subject: string;
}

type ConfigInput = JvmInput & Pick<ValidationInput, 'entries' | 'distribution'>;

/**
 * Returns the value that ZooKeeper will use for a configuration key. zoo.cfg takes precedence over a -Dzookeeper.<key>
 * flag. For keys that ZooKeeper reads only from zoo.cfg, such as tickTime, the flag is ignored (QuorumPeerConfig).
 */
export function getEffectiveValue(input: ConfigInput, key: string): EffectiveValue | undefined {
  const zooCfgEntry = input.entries.findLast((entry) => entry.key === key);
  if (zooCfgEntry !== undefined) return { value: zooCfgEntry.value, subject: zooCfgEntry.variable };
  return isZooCfgOnlyKey(key) ? undefined : getSystemProperty(input, `zookeeper.${key}`);
}

export function isKeyEnabled(input: ConfigInput, key: string): boolean {
  return getEffectiveValue(input, key)?.value.toLowerCase() === 'true';
}

/** Checks whether a key is explicitly set to false. An unset key is neither enabled nor disabled. */
export function isKeyDisabled(input: ConfigInput, key: string): boolean {
  return getEffectiveValue(input, key)?.value.toLowerCase() === 'false';
}

/** Returns the value that the JVM will use for a system property. A -D flag without a value yields an empty string. */
export function getSystemProperty(input: JvmInput, name: string): EffectiveValue | undefined {
  const flag = `-D${name}`;
  const argument = listJvmArguments(input).findLast(
    ({ argument }) => argument === flag || argument.startsWith(`${flag}=`),
  );
  return (
    argument && { value: argument.argument.slice(flag.length + 1), subject: getSourceVariable(argument) }
  );
}

/** Checks whether ZooKeeper runs in FIPS mode (X509Util.getFipsMode). */
export function isFipsMode(input: ConfigInput): boolean {
  const { distribution } = input;
  if (distribution === undefined || !isKeySupportedBy(distribution.version, 'fips-mode')) return false;
  const isSet = getEffectiveValue(input, 'fips-mode') !== undefined;
  return isSet ? isKeyEnabled(input, 'fips-mode') : hasFeature(distribution.version, 'fipsByDefault');
}

/** Lists the authentication providers that authProvider.<name> sets in zoo.cfg or in a JVM flag (ProviderRegistry). */
export function listAuthProviders(input: ConfigInput) {
  const flags = listJvmArguments(input).map(({ argument }) =>
    argument.replace(/^-Dzookeeper\./, '').split('=', 2),
  );
  return [...input.entries.map(({ key, value }) => [key, value]), ...flags]
    .filter(([key = '']) => key.startsWith('authProvider.'))
    .map(([key = '', className = '']) => ({ name: key.slice('authProvider.'.length), className }));
}
