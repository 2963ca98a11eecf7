import {
  buildSettingsReference,
  renderSettingsPage,
  renderSettingsTable,
  type SettingReference,
} from '../../config/settings/reference.ts';
import { type SettingKey, settingEntries } from '../../config/settings/table.ts';
import { truncateForMessage } from '../../util/escape.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { suggestSimilar } from '../../util/suggest.ts';
import type { FlagsOf } from '../definitions.ts';
import { print, printJson, printWrappedLines } from '../output.ts';

/**
 * Lets `zk-entrypoint settings NAME` look up zoo.cfg keys that are computed from several settings. Each key
 * is listed under the setting that is most relevant to it.
 */
const DERIVED_ZOO_CFG_KEYS: Partial<Record<SettingKey, readonly string[]>> = {
  replicas: ['server.N'],
  membership: ['dynamicConfigFile', 'reconfigEnabled', 'standaloneEnabled'],
  tlsDir: ['ssl.*', 'ssl.quorum.*'],
  clientTls: ['secureClientPort', 'clientPortAddress'],
  clientCertificates: ['ssl.clientAuth'],
  quorumTls: ['sslQuorum', 'portUnification'],
  tlsCaFile: ['ssl.trustStore', 'ssl.quorum.trustStore'],
  tlsWorkDir: ['ssl.keyStore.location'],
  quorumLogin: ['quorum.auth.*'],
  clientLogin: ['authProvider.sasl', 'enforce.auth.*'],
  superDigest: ['DigestAuthenticationProvider.superDigest'],
  kerberosPrincipal: ['quorum.auth.kerberos.servicePrincipal'],
};

/** Prints the reference for all settings, or for the one with the given name. An unknown name exits with code 64. */
export async function settings(name: string | undefined, { output }: FlagsOf<'settings'>): Promise<number> {
  const allSettings = buildSettingsReference();
  const selectedSettings = name === undefined ? allSettings : [findSetting(name, allSettings)];
  if (output === 'json') printJson(selectedSettings);
  else if (output === 'markdown')
    print(name === undefined ? renderSettingsPage().trimEnd() : renderSettingsTable(selectedSettings));
  else
    printWrappedLines(
      selectedSettings.flatMap(({ variable, type, fallback, meaning }) => [
        variable,
        `    ${meaning}`,
        `    ${type}; default: ${fallback}`,
      ]),
    );
  return 0;
}

/**
 * Normalizes the name of a setting, so that ZK_TICK_TIME, ZK_TICK_TIME_FILE, zk-tick-time and tickTime compare equal.
 */
function normalizeName(name: string): string {
  return name.toLowerCase().replaceAll(/^zk[-_.]|[-_.]file$|[-_.]/g, '');
}

/** Finds a setting by its variable or by a zoo.cfg key that it controls. */
function findSetting(name: string, allSettings: readonly SettingReference[]): SettingReference {
  const matchesName = (candidate: string) => normalizeName(candidate) === normalizeName(name);
  const [, settingForZooCfgKey] =
    settingEntries.find(([key, { zooCfg = {} }]) =>
      [...Object.keys(zooCfg), ...(DERIVED_ZOO_CFG_KEYS[key] ?? [])].some(matchesName),
    ) ?? [];
  const setting =
    allSettings.find(({ variable }) => matchesName(variable)) ??
    allSettings.find(({ variable }) => variable === settingForZooCfgKey?.variable);
  if (setting !== undefined) return setting;
  const suggestion = suggestSimilar(
    name.toUpperCase(),
    allSettings.map(({ variable }) => variable),
  );
  const remedy =
    suggestion === undefined
      ? 'run `zk-entrypoint settings` to list them all'
      : `did you mean ${suggestion}?`;
  throw new CliError(ExitCode.wrongFlags, `${truncateForMessage(name)} is not a known setting; ${remedy}`);
}
