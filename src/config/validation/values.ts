import { riskyValueWarningList } from '../../findings/codes/setting-values.ts';
import { createFinding, type Finding, resolveFindingCode } from '../../findings/finding.ts';
import { formatShortList } from '../../util/escape.ts';
import { type SettingKey, settingEntries } from '../settings/table.ts';
import { type EffectiveValue, getEffectiveValue } from './effective-values.ts';
import type { ValidationInput } from './input.ts';

/**
 * Reports variables and zoo.cfg keys that have a risky value. findings/codes/setting-values.ts defines which values are
 * risky.
 */
export function* checkRiskyValues(input: ValidationInput): Generator<Finding> {
  for (const [code, { riskyValues, consequence, remedy }] of riskyValueWarningList) {
    for (const [variableOrKey, isRisky] of Object.entries(riskyValues)) {
      const configured = getVariableValue(input, variableOrKey) ?? getEffectiveValue(input, variableOrKey);
      if (configured === undefined || !isRisky(configured.value)) continue;
      const { subject, value } = configured;
      const valueName = subject === variableOrKey ? 'the value' : variableOrKey;
      yield createFinding(code, { subject, problem: `${valueName} is ${value}: ${consequence}`, remedy });
    }
  }
}

/** The default session timeouts, as multiples of tickTime. */
const DEFAULT_SESSION_TIMEOUT_TICKS: Partial<Record<SettingKey, number>> = {
  minSessionTimeoutMs: 2,
  maxSessionTimeoutMs: 20,
};

/**
 * Returns the value of a setting by its variable name. A session timeout that equals its default is returned as
 * undefined, because it is derived from ZK_TICK_TIME and the user did not choose it.
 */
function getVariableValue({ settings }: ValidationInput, variable: string): EffectiveValue | undefined {
  const [key] = settingEntries.find(([, definition]) => definition.variable === variable) ?? [];
  if (key === undefined) return undefined;
  const defaultTicks = DEFAULT_SESSION_TIMEOUT_TICKS[key];
  if (defaultTicks !== undefined && settings[key] === defaultTicks * settings.tickTimeMs) return undefined;
  return { value: String(settings[key]), subject: variable };
}

/** Reports unknown codes in ZK_IGNORE_FINDINGS. They may be from another version, so they never prevent the start. */
export function* checkIgnoredCodes({ settings }: ValidationInput): Generator<Finding> {
  const unknownCodes = settings.ignoredFindings.filter((code) => resolveFindingCode(code) === undefined);
  if (unknownCodes.length > 0)
    yield createFinding('ZK-SETTING-019', {
      subject: 'ZK_IGNORE_FINDINGS',
      problem: `this version has no finding code ${formatShortList(unknownCodes)}`,
      remedy: 'remove it, or run `zk-entrypoint check --explain` to list all codes',
    });
}
