import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { InvalidArchiveError, type Manifest, packArchive } from '../../../src/backup/archive.ts';
import { BackupRefusedError, openBackupSource } from '../../../src/backup/io/backup-source.ts';
import { getStagingPath } from '../../../src/backup/io/replace-data.ts';
import { stageArchive } from '../../../src/backup/io/stage.ts';
import { listVolume } from '../../../src/storage/io/list-data-files.ts';
import { parseZooKeeperVersion, type ZooKeeperVersion } from '../../../src/zookeeper/version.ts';
import { streamInChunks } from '../../support/archives.ts';
import { type Compression, compressSnapshot, findTxnZxids, START_MS } from '../../support/data-files.ts';
import { createTempDirectory } from '../../support/run-program.ts';
import { seed } from '../../support/seed.ts';
import { createSeededRandom, pickRandom } from '../../torture/plan/random.ts';
import { MemberModel } from './member-model.ts';

const RUNS = Math.min(Number(process.env['ZK_ENTRYPOINT_FUZZ_RUNS'] ?? 600), 50_000);

async function takeBackup(directory: string, committed: bigint | undefined, sinceMs: number | undefined) {
  const source = await openBackupSource({
    listFiles: () =>
      listVolume(
        { dataDir: directory, dataLogDir: directory },
        parseZooKeeperVersion('3.9.6') as ZooKeeperVersion,
      ),
    isSoleMember: false,
    queryCommittedZxid: async () => committed,
    sinceMs,
    logWaitMs: 0,
  });
  const origin = {
    format: 1,
    ensemble: { name: null, domain: null },
    member: '',
    members: [],
    zookeeper: '',
  };
  const manifest = { ...origin, ...source.contents } as Manifest;
  const chunks = Array.from(
    packArchive(manifest, ({ name }) => source.read(name)),
    (chunk) => Buffer.from(chunk),
  );
  source.close();
  return Buffer.concat(chunks);
}

/**
 * Returns the zxids of the transactions that ZooKeeper would have after it loads the restored files in the staging
 * directory.
 */
function readStagedZxids(directory: string, model: MemberModel, compression: Compression): bigint[] {
  const zxids = readdirSync(getStagingPath(directory)).flatMap((name) => {
    const bytes = readFileSync(join(getStagingPath(directory), name));
    if (!name.startsWith('snapshot.')) return findTxnZxids(bytes);
    const original = model.snapshots.get(BigInt(`0x${name.split('.')[1]}`))?.bytes as Buffer;
    expect(bytes.equals(compressSnapshot(original, compression))).toBe(true);
    return findTxnZxids(original);
  });
  return [...new Set(zxids)].sort((one, other) => Number(one - other));
}

it('for a random transaction history, a backup that succeeds restores the committed transactions without a gap', async () => {
  const root = createTempDirectory();
  const counts = { refused: 0, restored: 0, restoredToTime: 0, restoredDespiteDamage: 0 };
  for (let run = 0; run < RUNS; run += 1) {
    const random = createSeededRandom(seed + run);
    const context = `seed ${seed + run}`;
    const model = new MemberModel(random);
    for (let steps = Math.floor(random() * 25); steps > 0; steps -= 1) model.step();
    const randomTime = () => START_MS + Math.floor(random() * (model.nowMs - START_MS + 5_000));
    // The test adds an uncommitted proposal only to a running member. A stopped member cannot tell whether its last
    // proposals were committed, so its backup would include the proposal.
    const isRunning = random() < 0.75;
    if (isRunning && random() < 0.3) model.proposeOnly();
    const [volume, target] = [join(root, 'volume'), join(root, 'target')];
    rmSync(volume, { recursive: true, force: true });
    const compression = pickRandom(random, ['', '', '.gz', '.snappy'] as const);
    const isDamaged = model.writeTo(volume, compression, random() < 0.4);
    const sinceMs = random() < 0.6 ? randomTime() : undefined;

    const archive = await takeBackup(volume, isRunning ? model.zxid : undefined, sinceMs).catch(
      (error) => error,
    );
    if (archive instanceof BackupRefusedError) {
      expect(
        isDamaged || sinceMs !== undefined,
        `${context}: a healthy volume was refused: ${archive.message}`,
      ).toBe(true);
      counts.refused += 1;
      continue;
    }
    const history = model.history.map(({ zxid }) => zxid);
    const restore = async (atMs: number | undefined) => {
      await stageArchive(streamInChunks(archive), { dataDir: target, dataLogDir: target }, { atMs });
      return readStagedZxids(target, model, compression);
    };
    const restored = await restore(undefined);
    expect(restored, context).toEqual(isRunning || !isDamaged ? history : history.slice(0, restored.length));
    counts.restored += 1;
    if (isDamaged) counts.restoredDespiteDamage += 1;

    const atMs = randomTime();
    const atTime = await restore(atMs).catch((error) => error);
    if (atTime instanceof InvalidArchiveError) {
      const isPromised =
        isRunning && sinceMs !== undefined && atMs >= sinceMs && !archive.includes('"zxid": "0"');
      const isFromFirstSnapshot = archive.includes('"snapshot.100000000');
      expect(isPromised && !isFromFirstSnapshot, `${context}: ${atTime.message}`).toBe(false);
      continue;
    }
    const firstLater = model.history.findIndex(({ timeMs }) => timeMs > atMs);
    const expected = history.slice(0, firstLater === -1 ? undefined : firstLater);
    expect(atTime, context).toEqual(expected.slice(0, restored.length));
    counts.restoredToTime += 1;
  }
  // Each counted outcome (such as a refused backup or a restore) must occur in more than 4% of the runs. A lower share
  // would mean that the random histories barely test that outcome.
  for (const [outcome, count] of Object.entries(counts)) expect(count / RUNS, outcome).toBeGreaterThan(0.04);
});
