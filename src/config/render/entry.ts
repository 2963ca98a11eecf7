import type { ZooCfgValue } from '../settings/setting.ts';
import type { PlanInput } from './plan-input.ts';

/** One zoo.cfg entry. */
export interface ZooCfgEntry {
  readonly key: string;
  readonly value: string;
  /** The environment variable that the entry is derived from, such as ZK_TICK_TIME. Error messages name it. */
  readonly variable: string;
}

/**
 * The input from which the zoo.cfg entries are built. Everything except the settings is optional, so that the entries
 * can be built and checked even if the member or the ZooKeeper installation could not be identified.
 */
export type ZooCfgInput = Pick<PlanInput, 'settings'> & {
  readonly [Key in Exclude<keyof PlanInput, 'settings'>]?: PlanInput[Key] | undefined;
};

/** Creates a zoo.cfg entry for each defined value in `values`, and records `variable` as the source of each entry. */
export function createEntries(
  variable: string,
  values: Readonly<Record<string, ZooCfgValue | undefined>>,
): ZooCfgEntry[] {
  return Object.entries(values).flatMap(([key, value]) =>
    value === undefined ? [] : [{ key, value: String(value), variable }],
  );
}

/**
 * Returns the value that the user has set for a zoo.cfg key, in ZK_EXTRA_CONFIG or with a -Dzookeeper.<key> flag.
 * Callers use it to avoid generating a zoo.cfg entry that would override the user's value.
 */
export function getUserValue(key: string, { settings, flags = [] }: ZooCfgInput): string | undefined {
  const flagPrefix = `-Dzookeeper.${key}=`;
  const [, value] = settings.extraConfig.find(([name]) => name === key) ?? [];
  return value ?? flags.findLast((argument) => argument.startsWith(flagPrefix))?.slice(flagPrefix.length);
}
