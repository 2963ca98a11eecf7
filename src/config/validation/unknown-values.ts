import type { SettingKey } from '../settings/table.ts';

/**
 * The settings that are set, but whose values are unknown. A value is unknown if it is invalid, or if the manifest that
 * is being checked does not show it. Such a setting falls back to its default. Checks that depend on the setting must
 * be skipped, because their results could be wrong.
 */
export type UnknownSettings = ReadonlySet<SettingKey>;

/** Checks that none of these settings has an invalid value, or a value that the checked manifest does not show. */
export function areValuesKnown(
  { unknown }: { readonly unknown: UnknownSettings },
  ...keys: SettingKey[]
): boolean {
  return !keys.some((key) => unknown.has(key));
}

export const JVM_FLAG_SETTINGS = ['jvmFlags', 'serverJvmFlags'] as const;

/** The settings through which the user can set any ZooKeeper configuration key. */
export const EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS = ['extraConfig', ...JVM_FLAG_SETTINGS] as const;

export const CLIENT_TLS_SETTINGS = ['clientTls', 'clientTlsDir', 'tlsDir'] as const;
export const QUORUM_TLS_SETTINGS = ['quorumTls', 'quorumTlsDir', 'tlsDir'] as const;
export const CLIENT_SASL_SETTINGS = ['clientLogin', 'clientUsers', 'keytab'] as const;
export const QUORUM_SASL_SETTINGS = ['quorumLogin', 'quorumUser', 'keytab'] as const;
