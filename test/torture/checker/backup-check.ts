/** Backs up a random member while clients write, restores the archive into a scratch server, and checks the result. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import { createEntrypointLauncher } from '../../support/local-ensemble/launch.ts';
import { pickRandom, type RandomGenerator } from '../plan/random.ts';
import type { TestCluster } from '../runner/cluster.ts';
import type { ClusterMember } from '../runner/cluster-member.ts';
import { APPLICATION_CONFIG, APPLICATION_ROOT_PATH } from '../workload/application.ts';
import { COUNTER_PATH } from '../workload/client.ts';
import type { Write, WriteHistory } from '../workload/history.ts';
import { WorkloadSession } from '../workload/session.ts';
import { WORKLOAD_ROOT_PATH } from '../workload/workload.ts';
import { findLostWrites } from './check-writes.ts';
import { readTree } from './read-tree.ts';
import { digestTree, type ZnodeTree } from './tree.ts';
import type { Violation } from './violation.ts';

/**
 * The last zxid and a hash of the znodes of a restored backup. They are compared with the ensemble's znodes
 * at the end of the run.
 */
interface RestoredBackupSummary {
  readonly description: string;
  readonly zxid: bigint;
  readonly digest: string;
}

const EXIT_UNAVAILABLE = 69;
const SERVING_TIMEOUT_MS = 120_000;

export class BackupCheck {
  readonly backupCounts = { restored: 0, refused: 0 };
  /** The time spent on backups and restores. It does not count against the time limit of the torture run. */
  elapsedMs = 0;
  readonly #cluster: TestCluster;
  readonly #history: WriteHistory;
  readonly #random: RandomGenerator;
  readonly #startedMs = Date.now();
  readonly #restoredBackups: RestoredBackupSummary[] = [];

  constructor(cluster: TestCluster, history: WriteHistory, random: RandomGenerator) {
    this.#cluster = cluster;
    this.#history = history;
    this.#random = random;
  }

  async run(): Promise<Violation[]> {
    const checkStartMs = Date.now();
    // Only this build's archives are under test.
    const membersWithBackupCommand = this.#cluster.membersWithPods.filter(
      ({ program }) => program === this.#cluster.environment.program,
    );
    const archivePath = join(this.#cluster.environment.directory, 'backup.tar');
    try {
      return membersWithBackupCommand.length === 0
        ? []
        : await this.#backUpAndVerify(pickRandom(this.#random, membersWithBackupCommand), archivePath);
    } finally {
      this.elapsedMs += Date.now() - checkStartMs;
    }
  }

  /**
   * Checks that each restored backup had exactly the znodes that the ensemble created up to the backup's
   * zxid. The final tree shows which znodes those are, because clients never delete or change any znode
   * except the counter.
   */
  compareWith(finalTree: ZnodeTree): Violation[] {
    return this.#restoredBackups
      .filter(({ zxid, digest }) => hashTreeUpToZxid(finalTree, zxid) !== digest)
      .map(({ description, zxid }) => ({
        guarantee: 'bad backup',
        text: `${description} differs from the ensemble's history up to zxid 0x${zxid.toString(16)}`,
      }));
  }

  async #backUpAndVerify(member: ClusterMember, archivePath: string): Promise<Violation[]> {
    const acknowledgedWrites = this.#history.writes.filter(({ outcome }) => outcome === 'acknowledged');
    // Sync the member with the leader, so that the backup must contain every write that has been acknowledged
    // so far.
    const session = await WorkloadSession.open(member, SERVING_TIMEOUT_MS / 10);
    const isSynced = await session?.sync();
    await session?.close();
    if (!isSynced) return [];
    // Choose a random time for the `--since` flag, favoring recent times. Injected faults leave gaps in a
    // member's transaction logs, so the `backup` command usually refuses a time that is far back.
    const sinceMs =
      this.#random() < 0.25 ? undefined : Date.now() - this.#random() ** 4 * (Date.now() - this.#startedMs);
    const sinceFlags = sinceMs === undefined ? [] : ['--since', new Date(sinceMs).toISOString()];
    const restorePointMs =
      sinceMs === undefined || this.#random() < 0.5
        ? undefined
        : sinceMs + this.#random() * (Date.now() - sinceMs);
    const atFlags = restorePointMs === undefined ? [] : ['--at', new Date(restorePointMs).toISOString()];
    const description = ['the backup of', member.name, ...sinceFlags, ...atFlags].join(' ');
    const reportBadBackup = (text: string): Violation[] => [
      { guarantee: 'bad backup', text: `${description}: ${text}` },
    ];

    rmSync(archivePath, { force: true });
    const backupResult = await member.run(['backup', '--to', archivePath, ...sinceFlags]);
    if (backupResult.exitCode === EXIT_UNAVAILABLE && sinceMs !== undefined) {
      this.backupCounts.refused += 1;
      return [];
    }
    if (backupResult.exitCode !== 0) return reportBadBackup(backupResult.stderr);
    const restoreResult = await this.#restoreIntoScratchServer(archivePath, atFlags).catch(
      (error: Error) => error,
    );
    // The time may lie in a period whose writes an injected restore has discarded.
    if (
      restoreResult instanceof Error &&
      /the restore at \S+ replaced the state/.test(restoreResult.message)
    ) {
      this.backupCounts.refused += 1;
      return [];
    }
    if (restoreResult instanceof Error) return reportBadBackup(restoreResult.message);
    const { tree, zxid } = restoreResult;
    this.backupCounts.restored += 1;
    this.#restoredBackups.push({ description, zxid, digest: hashTreeUpToZxid(tree, undefined) });
    const expectedWrites = acknowledgedWrites.filter(
      (write) => restorePointMs === undefined || (write.atMs as number) < Math.floor(restorePointMs),
    );
    const incrementCount = expectedWrites.filter(({ kind }: Write) => kind === 'increment').length;
    const counterValue = Number(tree.get(COUNTER_PATH)?.value ?? 0);
    if (counterValue < incrementCount)
      return reportBadBackup(
        `the counter is ${counterValue} after ${incrementCount} acknowledged increments`,
      );
    return findLostWrites(expectedWrites, tree, description).slice(0, 10);
  }

  async #restoreIntoScratchServer(
    archivePath: string,
    restoreFlags: readonly string[],
  ): Promise<{ tree: ZnodeTree; zxid: bigint }> {
    const scratchEnsemble = await createLocalEnsemble({
      size: 1,
      launch: createEntrypointLauncher(this.#cluster.environment, {
        ZK_HEAP_SIZE: '256m',
        ZK_EXTRA_CONFIG: APPLICATION_CONFIG,
        ...this.#cluster.environment.preloadedData?.env,
      }),
    });
    try {
      const [server] = scratchEnsemble.members;
      let output = '';
      for (const args of [['hold'], ['restore', archivePath, ...restoreFlags], ['release']]) {
        const { exitCode, stdout, stderr } = await server.run(args);
        if (exitCode !== 0) throw new Error(`${args[0]} exited with code ${exitCode}: ${stderr}`);
        output += stdout;
      }
      server.start();
      await scratchEnsemble.waitUntilServing({ timeoutMs: SERVING_TIMEOUT_MS });
      // Reading fails for a znode that has lost its ACL.
      await readTree(server, [APPLICATION_ROOT_PATH]);
      return {
        tree: await readTree(server, [WORKLOAD_ROOT_PATH]),
        zxid: BigInt(/zxid (0x[0-9a-f]+)/.exec(output)?.[1] ?? 'none'),
      };
    } finally {
      await scratchEnsemble.close();
    }
  }
}

/** Hashes the znodes that were created up to a zxid, excluding the counter. */
function hashTreeUpToZxid(tree: ZnodeTree, zxid: bigint | undefined): string {
  const entries = [...tree].filter(
    ([path, { czxid }]) => path !== COUNTER_PATH && (zxid === undefined || BigInt(`0x${czxid}`) <= zxid),
  );
  return digestTree(new Map(entries));
}
