import type { FindingCode } from '../catalog.ts';

/** A warning that depends only on the value of one setting. */
interface RiskyValueWarning {
  /**
   * Functions that return true for a risky value, indexed by variable name or zoo.cfg key. A list value is passed to
   * them as comma-separated text.
   */
  readonly riskyValues: Readonly<Record<string, (value: string) => boolean>>;
  /** What goes wrong with a risky value. The warning shows this text after the value. */
  readonly consequence: string;
  readonly remedy: string;
}

const isBelow = (min: number) => (value: string) => Number(value) < min;
const isAbove = (max: number) => (value: string) => Number(value) > max;
const isOutside = (min: number, max: number) => (value: string) => Number(value) < min || Number(value) > max;

/** Values that ZooKeeper accepts, but that are almost always a mistake. */
const riskyValueWarnings = {
  'ZK-CLIENT-002': {
    riskyValues: { ZK_MAX_CLIENT_CNXNS: isBelow(10) },
    consequence:
      'a limit of 0 lets one client use up all connections, and a limit of 1 to 9 makes clients and probes with the same IP address block each other',
    remedy:
      'set it to the number of connections that the busiest client address needs, at least 10 (default: 60)',
  },
  'ZK-CLIENT-003': {
    riskyValues: { ZK_4LW_WHITELIST: (commands) => commands.split(',').includes('*') },
    consequence:
      'anyone can slow the server down with the wchp and wchc commands, or read private data with the envi and dump commands',
    remedy: 'list only the commands that you need (those that the probes use are always enabled)',
  },
  'ZK-CONFIG-003': {
    riskyValues: { forceSync: (value) => value === 'no' },
    consequence: 'writes are acknowledged before they reach the disk, so a power failure can lose them',
    remedy: 'remove forceSync',
  },
  'ZK-CONFIG-004': {
    riskyValues: { skipACL: (value) => value === 'yes' },
    consequence: 'every client that is admitted can read, change and delete all data',
    remedy: 'remove skipACL; to repair an ACL, set ZK_SUPER_USER instead',
  },
  'ZK-PURGE-001': {
    riskyValues: { ZK_PURGE_INTERVAL: (value) => Number(value) === 0 },
    consequence: 'old snapshots and transaction logs are purged only when the volume is nearly full',
    remedy: 'set it to a number of hours, for example 24',
  },
  'ZK-TIMING-001': {
    riskyValues: { ZK_SYNC_LIMIT: isAbove(20), ZK_INIT_LIMIT: isAbove(200) },
    consequence:
      'the limit counts ticks, not milliseconds, so a failed leader or a stuck follower is detected late',
    remedy: 'lower the limit (defaults: ZK_SYNC_LIMIT=5, ZK_INIT_LIMIT=10)',
  },
  'ZK-TIMING-003': {
    riskyValues: { ZK_TICK_TIME: isOutside(500, 10_000) },
    consequence:
      'a short tick makes every pause look like a failure, and a long tick delays failure detection',
    remedy: 'use 500 to 10000 ms (default: 2000)',
  },
  'ZK-TIMING-007': {
    riskyValues: {
      ZK_MIN_SESSION_TIMEOUT: isOutside(1_000, 30_000),
      ZK_MAX_SESSION_TIMEOUT: isOutside(10_000, 600_000),
    },
    consequence:
      'ZooKeeper silently clamps session timeouts to this limit, so sessions either expire during short pauses or last long after their client has died',
    remedy:
      'set the minimum session timeout between 1 and 30 s, and the maximum between 10 s and 10 minutes (defaults: 2 and 20 ticks)',
  },
} satisfies Partial<Record<FindingCode, RiskyValueWarning>>;

export const riskyValueWarningList = Object.entries(riskyValueWarnings) as readonly (readonly [
  FindingCode,
  RiskyValueWarning,
])[];
