import { promises } from 'node:fs';
import type { ResolvedConfig } from '../../config/resolve.ts';
import { createFinding, type Finding } from '../../findings/finding.ts';
import type { FindingStore } from '../../findings/store.ts';
import type { ResourceUsageReport, VolumeUsage } from '../../health/supervisor-state.ts';
import { countMemoryThrottles, readMemoryLimits, readWorkingSetBytes } from '../../platform/cgroup.ts';
import { monotonicMs } from '../../platform/clock.ts';
import { describeErrno } from '../../platform/errors.ts';
import { isOnMountedVolume, toFileSystemSpace } from '../../platform/fs/paths.ts';
import type { Log } from '../../platform/logging/logger.ts';
import {
  chooseCheckIntervalMs,
  classifyDiskPressure,
  computeReserveBytes,
  estimateTimeUntilFullMs,
  type FreeSpace,
  type FreeSpaceSample,
} from '../../storage/disk-space.ts';
import {
  createReserveFile,
  deleteReserveFile,
  describeEarlyPurge,
  measureDataFiles,
  readReserveBytes,
} from '../../storage/io/free-space.ts';
import { Purge } from '../../storage/io/purge.ts';
import { countQuarantinedCopies } from '../../storage/io/quarantine.ts';
import type { LockedVolume } from '../../storage/io/volume-lock.ts';

const HOUR_MS = 3_600_000;
const MAX_FREE_SPACE_SAMPLES = 200;
const EMPTY_FILE_STATS = { count: 0, bytes: 0, newestBytes: 0 };

interface MonitoredVolume {
  readonly name: VolumeUsage['name'];
  readonly directory: string;
  samples: readonly FreeSpaceSample[];
  /**
   * True if the reserve file could not be created. The reserve file sets space aside that can be freed when the volume
   * fills up. Creating it is not retried, because under a disk quota each attempt takes space away from the server.
   */
  hasReserveFailed?: boolean;
  /** True if space is low, or if the data files take more than a quarter as much as is free. */
  mayNeedPurge?: boolean;
}

interface DiskMonitorOptions {
  readonly findingStore: FindingStore;
  readonly lockedVolume: LockedVolume;
  readonly log: Pick<Log, 'write'>;
  readonly signal?: AbortSignal;
  /** Returns the free space of the file system that contains a directory. Tests replace it. */
  readFreeSpace?(directory: string): Promise<FreeSpace>;
}

/**
 * Monitors the free disk space, and purges old snapshots and transaction logs: on schedule, and early when space is low.
 * When a volume is nearly full, it deletes the reserve file, which exists only to set space aside for that case.
 */
export class DiskMonitor {
  readonly #config: ResolvedConfig;
  readonly #options: DiskMonitorOptions;
  readonly #volumes: readonly MonitoredVolume[];
  readonly #purge: Purge;
  #dataFileStats = { snapshots: EMPTY_FILE_STATS, logs: EMPTY_FILE_STATS, setAside: 0 };
  #lastPurgeMs: number | undefined;
  /** Like ZooKeeper's own purge, the first one is due at once (DatadirCleanupManager.start). */
  #nextPurgeMs = 0;

  private constructor(
    config: ResolvedConfig,
    options: DiskMonitorOptions,
    volumes: readonly MonitoredVolume[],
  ) {
    this.#config = config;
    this.#options = options;
    this.#volumes = volumes;
    this.#purge = new Purge(
      options.lockedVolume,
      config.settings.snapRetainCount,
      config.distribution.version,
    );
  }

  /** Creates a monitor for the data volume, and for the transaction log volume if that is a separate file system. */
  static async create(config: ResolvedConfig, options: DiskMonitorOptions): Promise<DiskMonitor> {
    const { dataDir, dataLogDir } = config.settings;
    const volumes: MonitoredVolume[] = [{ name: 'data', directory: dataDir, samples: [] }];
    const isSameFileSystem = (await promises.stat(dataDir)).dev === (await promises.stat(dataLogDir)).dev;
    if (!isSameFileSystem) volumes.push({ name: 'log', directory: dataLogDir, samples: [] });
    return new DiskMonitor(config, options, volumes);
  }

  /**
   * Measures the free space of each volume, and frees space where needed. Reports each volume that is still low on
   * space afterwards. It never waits for a snapshot to be verified. Rejects if a system call fails.
   */
  async check(nowMs = monotonicMs()): Promise<void> {
    await this.#countFiles();
    const findings: Finding[] = [];
    for (const volume of this.#volumes) {
      if (!(await this.#ensureFreeSpace(volume, nowMs)))
        findings.push(createLowSpaceFinding(volume.directory));
    }
    this.#options.findingStore.recordCheck('disk space', findings, () => findings);
  }

  /** Purges if that is due, and keeps a snapshot verified for `check` if space may get low. It can take long. */
  async verifyAndPurge(nowMs = monotonicMs()): Promise<void> {
    if (this.#volumes.some(({ mayNeedPurge }) => mayNeedPurge)) await this.#purge.verify('for later');
    const { purgeIntervalHours } = this.#config.settings;
    if (purgeIntervalHours === 0 || nowMs < this.#nextPurgeMs) return;
    this.#nextPurgeMs = nowMs + purgeIntervalHours * HOUR_MS;
    await this.#purge.verify('for now');
    const purged = await this.#deleteOldFiles();
    if (purged !== undefined) this.#options.log.write('info', `purged ${purged}`);
  }

  async #deleteOldFiles(): Promise<string | undefined> {
    const purged = await this.#purge.deleteOldFiles(this.#options.signal);
    if (purged !== undefined) await this.#countFiles();
    return purged;
  }

  getCheckIntervalMs(): number {
    return Math.min(...this.#volumes.map(({ samples }) => chooseCheckIntervalMs(samples)));
  }

  /** Returns the disk usage at the latest check, and the current memory usage. */
  getResourceUsage(): ResourceUsageReport {
    const memory = readMemoryLimits();
    return {
      volumes: this.#volumes.flatMap(({ name, samples }) => {
        const latestSample = samples.at(-1);
        if (latestSample === undefined) return [];
        return [
          {
            name,
            freeBytes: latestSample.freeBytes,
            sizeBytes: latestSample.sizeBytes,
            fullInMs: estimateTimeUntilFullMs(samples),
          },
        ];
      }),
      ...this.#dataFileStats,
      lastPurgeMs: this.#lastPurgeMs,
      memory: {
        usedBytes: readWorkingSetBytes(),
        limitBytes: memory.memorySource === 'limit' ? memory.memoryBytes : undefined,
        highBytes: memory.highBytes,
        throttles: memory.highBytes === undefined ? undefined : countMemoryThrottles(),
        heapLimitBytes: this.#config.heapBytes,
      },
    };
  }

  async #countFiles(): Promise<void> {
    const { settings, distribution } = this.#config;
    const dataFiles = await measureDataFiles(settings, distribution.version);
    this.#dataFileStats = { ...dataFiles, setAside: await countQuarantinedCopies(settings.dataDir) };
  }

  /** Measures and records the free space of a volume, and returns whether that space is ample, low or used up. */
  async #measureDiskPressure(
    volume: MonitoredVolume,
    atMs: number,
  ): Promise<ReturnType<typeof classifyDiskPressure>> {
    const { readFreeSpace = (directory) => promises.statfs(directory).then(toFileSystemSpace) } =
      this.#options;
    const sample = { atMs, ...(await readFreeSpace(volume.directory)) };
    volume.samples = [...volume.samples, sample].slice(-MAX_FREE_SPACE_SAMPLES);
    const { snapshots, logs } = this.#dataFileStats;
    const pressure = classifyDiskPressure({ ...sample, snapshotBytes: snapshots.newestBytes });
    volume.mayNeedPurge = pressure !== 'ample' || snapshots.bytes + logs.bytes > sample.freeBytes / 4;
    return pressure;
  }

  /** Frees space on a volume if necessary. Returns false if space is still low afterwards. */
  async #ensureFreeSpace(volume: MonitoredVolume, nowMs: number): Promise<boolean> {
    const { log } = this.#options;
    const { directory } = volume;
    let pressure = await this.#measureDiskPressure(volume, nowMs);
    if (pressure === 'full' && (await deleteReserveFile(directory))) {
      log.write('warn', `${directory} is nearly full, so its reserve file was deleted to free space`);
      pressure = await this.#measureDiskPressure(volume, nowMs);
    }
    const purged = pressure === 'ample' ? undefined : await this.#deleteOldFiles();
    if (purged !== undefined) {
      log.write('info', describeEarlyPurge(purged));
      this.#lastPurgeMs = Date.now();
      pressure = await this.#measureDiskPressure(volume, nowMs);
    }
    if (pressure === 'ample') await this.#ensureReserveFile(volume);
    else volume.hasReserveFailed = false;
    return pressure === 'ample';
  }

  async #ensureReserveFile(volume: MonitoredVolume): Promise<void> {
    const { settings, ensemble } = this.#config;
    const { directory, samples, hasReserveFailed } = volume;
    const latestSample = samples.at(-1);
    if (settings.diskReserve === 0 || hasReserveFailed || latestSample === undefined) return;
    const memberIndex = ensemble.members.filter(({ id }) => id < ensemble.myid).length;
    const targetReserveBytes = computeReserveBytes(latestSample.sizeBytes, memberIndex, settings.diskReserve);
    // The reserve file (which sets space aside for a full volume) is kept if it has at least half the target size. A
    // smaller file was left by an interrupted attempt, and is created again.
    if ((await readReserveBytes(directory)) >= targetReserveBytes / 2) return;
    const spaceWithReserve = {
      ...latestSample,
      freeBytes: latestSample.freeBytes - 2 * targetReserveBytes,
      snapshotBytes: this.#dataFileStats.snapshots.newestBytes,
    };
    if (classifyDiskPressure(spaceWithReserve) !== 'ample') return;
    // Reserve space only on a mounted volume. On a shared file system, such as the root file system of a container or a
    // laptop, other programs could take the space as soon as it is freed.
    if (!isOnMountedVolume(directory, await promises.realpath(directory))) return;
    try {
      await createReserveFile(directory, targetReserveBytes);
    } catch (error) {
      volume.hasReserveFailed = true;
      this.#options.log.write(
        'warn',
        `no emergency disk space is reserved in ${directory}: the reserve file ${describeErrno(error)}`,
      );
    }
  }
}

function createLowSpaceFinding(directory: string): Finding {
  return createFinding('ZK-SPACE-005', {
    subject: directory,
    problem:
      'the volume is low on free space or inodes, and no more snapshots or transaction logs can be purged yet',
    remedy:
      'expand the volume (in the chart, with persistence.expandTo), or delete files that ZooKeeper does not need, such as those in zk-entrypoint.set-aside, but keep before-restore-* if you may want to undo a restore (a member stops when its volume is full, and starts again when there is space)',
  });
}
