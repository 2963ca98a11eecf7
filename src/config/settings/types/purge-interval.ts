import { hasFeature } from '../../../zookeeper/features.ts';
import type { ZooKeeperVersion } from '../../../zookeeper/version.ts';
import { defineValueType, type ValueType } from '../setting.ts';

const UNITS_MS = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 } as const;
const MAX_HOURS = 596_523;
/** The most hours whose milliseconds fit in a Java int. An overflow can turn purging off (DatadirCleanupManager.start). */
const MAX_HOURS_AS_MS = 596;

/** The value of autopurge.purgeInterval in hours, with the units of ZooKeeper 3.10 (Time.parseTimeInterval). */
export const purgeInterval: ValueType<number> = defineValueType(
  `an integer number of hours from 0 to ${MAX_HOURS}, or a duration such as 30m or 2d`,
  (text) => {
    const [, digits, unit = 'h'] = /^(\d+)(d|h|m|s|ms)?$/.exec(text.toLowerCase()) ?? [];
    const hours = (Number(digits) * UNITS_MS[unit as keyof typeof UNITS_MS]) / UNITS_MS.h;
    return hours <= MAX_HOURS ? hours : undefined;
  },
  formatPurgeInterval,
);

/** Formats whole hours without a unit, so that every version can read them. */
export function formatPurgeInterval(hours: number): string {
  if (Number.isInteger(hours)) return String(hours);
  const ms = Math.round(hours * UNITS_MS.h);
  const unit = (['m', 's'] as const).find((name) => ms % UNITS_MS[name] === 0) ?? 'ms';
  return `${ms / UNITS_MS[unit]}${unit}`;
}

/** Adjusts an interval to what the ZooKeeper version can represent, so that purging survives an upgrade and a rollback. */
export function fitPurgeInterval(hours: number, version: ZooKeeperVersion | undefined): number {
  const countsMs = version !== undefined && hasFeature(version, 'purgeIntervalInMs');
  return countsMs ? Math.min(hours, MAX_HOURS_AS_MS) : Math.ceil(hours);
}
