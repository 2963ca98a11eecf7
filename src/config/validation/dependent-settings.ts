import { createFinding, type Finding } from '../../findings/finding.ts';
import { listNonDefaultVariables, type SettingKey, settingDefinitions } from '../settings/table.ts';
import type { ValidationInput } from './input.ts';
import { areValuesKnown } from './unknown-values.ts';

/** A group of settings that have no effect unless another setting is set. */
interface SettingDependency {
  readonly dependents: readonly SettingKey[];
  /** At least one of these settings must be set. The message tells the user to set the first one. */
  readonly requiresOneOf: readonly [SettingKey, ...SettingKey[]];
}

const SETTING_DEPENDENCIES: readonly SettingDependency[] = [
  { dependents: ['quorumUser'], requiresOneOf: ['quorumPassword'] },
  { dependents: ['quorumPassword', 'quorumUsers'], requiresOneOf: ['quorumUser'] },
  { dependents: ['kerberosPrincipal', 'kerberosConf'], requiresOneOf: ['keytab'] },
  { dependents: ['peerAuth'], requiresOneOf: ['peerKey'] },
  { dependents: ['restoreAtMs'], requiresOneOf: ['restoreFrom'] },
  {
    dependents: ['secureClientPort', 'clientCertificates', 'tlsCaFile', 'tlsKeyPassword'],
    requiresOneOf: ['tlsDir', 'clientTlsDir', 'quorumTlsDir', 'clientTls', 'quorumTls'],
  },
];

/**
 * Reports settings that have no effect without another setting, such as ZK_TLS_CA without ZK_TLS_DIR. The user could
 * otherwise believe that the feature is enabled.
 */
export function* checkDependentSettings(input: ValidationInput): Generator<Finding> {
  const { settings } = input;
  for (const { dependents, requiresOneOf } of SETTING_DEPENDENCIES) {
    if (
      !areValuesKnown(input, ...requiresOneOf) ||
      listNonDefaultVariables(settings, requiresOneOf).length > 0
    )
      continue;
    const { variable: requiredVariable } = settingDefinitions[requiresOneOf[0]];
    for (const dependentVariable of listNonDefaultVariables(settings, dependents))
      yield createFinding('ZK-SETTING-006', {
        subject: dependentVariable,
        problem: `the variable has no effect without ${requiredVariable}`,
        remedy: `set ${requiredVariable}, or remove ${dependentVariable}`,
      });
  }
}
