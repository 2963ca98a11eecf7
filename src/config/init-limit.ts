import { MIB } from '../util/units.ts';
import type { ZooCfgInput } from './render/entry.ts';

/**
 * The assumed rate at which a follower receives and stores a snapshot: 2 MiB/s. The rate is low to allow for a slow
 * volume or CPU throttling.
 */
const SNAPSHOT_TRANSFER_BYTES_PER_MS = (2 * MIB) / 1_000;
/**
 * The highest initLimit that is chosen automatically. Above it, zk-entrypoint warns that initLimit is unusually high
 * (ZK-TIMING-001).
 */
const MAX_AUTOMATIC_INIT_LIMIT_TICKS = 200;

/**
 * Returns the initLimit for zoo.cfg. If the user has set ZK_INIT_LIMIT, that value is used unchanged. Otherwise the
 * estimated time to transfer the snapshot is added to the default.
 *
 * If a follower has not stored the snapshot within initLimit, the leader drops the follower and the transfer starts
 * over (LearnerHandler.run). A needlessly high limit delays recovery, because a new leader waits that long for
 * followers that never connect (Leader.lead). The estimate therefore uses the size of the data, not the heap size.
 */
export function chooseInitLimit({ settings, snapshotBytes = 0 }: ZooCfgInput): number {
  const { initLimitTicks, tickTimeMs } = settings;
  const transferTicks = Math.floor(snapshotBytes / SNAPSHOT_TRANSFER_BYTES_PER_MS / tickTimeMs);
  return Math.max(initLimitTicks, Math.min(initLimitTicks + transferTicks, MAX_AUTOMATIC_INIT_LIMIT_TICKS));
}
