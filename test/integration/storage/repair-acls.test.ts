import { mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { AclPatcher, AclResolver } from '../../../src/storage/dangling-acls.ts';
import { listDataDir } from '../../../src/storage/io/list-data-files.ts';
import { repairDanglingAcls } from '../../../src/storage/io/repair-acls.ts';
import { verifySnapshots } from '../../../src/storage/io/scan-snapshot.ts';
import { SnapshotScanner } from '../../../src/storage/snapshot-scanner.ts';
import { compressSnapshot, START_MS, writeDataFile } from '../../support/data-files.ts';
import { createTempDirectory } from '../../support/run-program.ts';
import { encodeTree } from '../../support/transactions.ts';

const SNAPSHOT = encodeTree([
  ['/größe', 'x'.repeat(70_000), 0n, 2],
  ['/open', '', 0n, -1],
  ['/second', '', 0n, 3],
]);

function split(bytes: Uint8Array, size: number): Uint8Array[] {
  const count = Math.ceil(bytes.length / size);
  return Array.from({ length: count }, (_, index) => bytes.subarray(index * size, (index + 1) * size));
}

function scan(chunks: readonly Uint8Array[]) {
  const scanner = new SnapshotScanner(START_MS);
  for (const chunk of chunks) scanner.write(chunk);
  return scanner.end();
}

async function repair(directory: string) {
  const listing = listDataDir(directory);
  return repairDanglingAcls({ data: listing, log: listing }, (await verifySnapshots(listing)).intact);
}

it.each([3, 7, 4_096])('missing ACLs are found and added in chunks of %d bytes', (size) => {
  const dangling = scan(split(SNAPSHOT, size))?.danglingAcls;
  expect(dangling?.znodes.map(({ path }) => path)).toEqual(['/größe', '/second']);
  const patcher = dangling && new AclPatcher(dangling, new AclResolver(0n, dangling));
  const summary = scan(split(SNAPSHOT, size).map((chunk) => patcher?.patch(chunk) ?? chunk));
  expect([summary?.largestZnodeBytes, summary?.danglingAcls]).toEqual([70_000, undefined]);
});

it.each(['', '.gz', '.snappy'] as const)(
  'snapshot.5%s is repaired once, behind a corrupt one, and keeps its name and time',
  async (compression) => {
    const directory = createTempDirectory();
    const path = join(directory, `version-2/snapshot.5${compression}`);
    writeDataFile(path, compressSnapshot(SNAPSHOT, compression), START_MS);
    writeDataFile(join(directory, 'version-2/snapshot.9'), SNAPSHOT.subarray(0, 100));
    writeDataFile(join(directory, 'version-2/zk-entrypoint.repaired-snapshot'), 'interrupted');
    expect(await repair(directory)).toContain('the ACL of 2 znodes is lost (/größe, /second)');
    const repaired = readFileSync(path);
    expect(await repair(directory)).toBeUndefined();
    expect(readFileSync(path).equals(repaired)).toBe(true);
    expect(statSync(path).mtimeMs).toBe(START_MS);
    expect(readdirSync(join(directory, 'version-2'))).toHaveLength(2);
  },
);

it('a snapshot stays as it is if its copy cannot be written', async () => {
  const directory = createTempDirectory();
  const path = join(directory, 'version-2/snapshot.5');
  writeDataFile(path, SNAPSHOT);
  mkdirSync(join(directory, 'version-2/zk-entrypoint.repaired-snapshot'));
  await expect(repair(directory)).rejects.toThrow();
  expect(readFileSync(path).equals(SNAPSHOT)).toBe(true);
});
