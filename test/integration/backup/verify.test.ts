import { describe, expect, it } from 'vitest';
import { verifyArchive } from '../../../src/backup/io/verify.ts';
import { buildArchive, streamInChunks, toManifestPoint } from '../../support/archives.ts';
import {
  buildTxns,
  compressSnapshot,
  encodeLog,
  encodeSnapshot,
  makeTestZxid,
  START_MS,
  type Txn,
} from '../../support/data-files.ts';

const EMPTY = encodeSnapshot([]);

/**
 * Builds a backup archive from the given files and verifies it. The checks of a real backup are skipped, so that tests
 * can build invalid archives.
 */
function verify(files: Record<string, Buffer>, last: Txn | undefined, atMs?: number, first?: Txn) {
  const archive = buildArchive(files, { first: toManifestPoint(first), last: toManifestPoint(last) });
  return verifyArchive(streamInChunks(archive), { atMs });
}

function verifyLogs(logs: Txn[][], atMs?: number) {
  const files = logs.map((log) => [`log.${log[0]?.zxid.toString(16)}`, encodeLog(log)]);
  return verify({ 'snapshot.0': EMPTY, ...Object.fromEntries(files) }, logs.at(-1)?.at(-1), atMs);
}

describe('verifying a backup archive', () => {
  it('an archive is accepted if its transaction logs continue across leader elections', async () => {
    const { chain } = await verifyLogs([buildTxns(1, 1, 5), buildTxns(2, 1, 3), buildTxns(4, 1, 2)]);
    expect(chain.lastZxid).toBe(makeTestZxid(4, 2));
  });

  it('a time is refused until the data of an earlier restore began to serve, because the old data served until then', async () => {
    const [old, served] = [buildTxns(1, 1, 5), buildTxns(2_001, 1, 2)];
    const stagedMs = START_MS + 600_000;
    const logs = [old, buildTxns(2_000, 1, 3).map((txn) => ({ ...txn, timeMs: stagedMs })), served];
    for (const atMs of [stagedMs - 1, stagedMs + 1])
      await expect(verifyLogs(logs, atMs)).rejects.toThrow('replaced the state');
    await expect(verifyLogs(logs.slice(0, 2), stagedMs + 1)).rejects.toThrow('too late');
    expect((await verifyLogs(logs, served[0]?.timeMs)).chain.lastZxid).toBe(served[0]?.zxid);
  });

  it.each([
    [
      'an epoch that does not start at 1',
      [buildTxns(1, 1, 5), buildTxns(2, 703, 705)],
      '0x100000005 and zxid 0x2000002bf',
    ],
    [
      'an epoch that does not start at 1 in the middle of a log',
      [[...buildTxns(1, 1, 5), ...buildTxns(2, 2, 3)]],
      '0x100000005 and zxid 0x200000002',
    ],
    ['a gap within an epoch', [buildTxns(1, 1, 5), buildTxns(1, 7, 9)], '0x100000005 and zxid 0x100000007'],
    ['a gap after the snapshot', [buildTxns(1, 2, 5)], '0x0 and zxid 0x100000002'],
  ])(
    'an archive is rejected if transactions are missing from its logs (case: %s)',
    async (_, logs, message) => {
      await expect(verifyLogs(logs)).rejects.toThrow(message);
    },
  );

  it('an archive is rejected if the data tree digests in its transaction logs show that transactions are missing at the end of an epoch', async () => {
    const logs = (digest: bigint) => [
      buildTxns(1, 1, 5).map((txn) => ({ ...txn, digest: 55n })),
      buildTxns(2, 1, 1).map((txn) => ({ ...txn, createsSession: true, digest })),
    ];
    await expect(verifyLogs(logs(55n))).resolves.toBeDefined();
    await expect(verifyLogs(logs(56n))).rejects.toThrow('digests');
  });

  it('the recorded end of an epoch takes precedence over the digests, which a leader with other data may have written', async () => {
    const next = buildTxns(2, 1, 1).map((txn) => ({ ...txn, createsSession: true, digest: 56n }));
    const files = {
      'snapshot.0': EMPTY,
      'log.100000001': encodeLog([...buildTxns(1, 1, 5).map((txn) => ({ ...txn, digest: 55n })), ...next]),
    };
    const points = { first: toManifestPoint(undefined), last: toManifestPoint(next[0]) };
    const verifyWithEnd = (zxid: string) =>
      verifyArchive(streamInChunks(buildArchive(files, { ...points, epochEnds: [zxid] })));
    await expect(verifyWithEnd('100000005')).resolves.toBeDefined();
    await expect(verifyWithEnd('100000006')).rejects.toThrow('missing');
  });

  it('an archive with a gap in its transaction logs can be restored only to a point in time before the gap', async () => {
    const logs = [buildTxns(1, 1, 5), buildTxns(2, 703, 705)];
    const { chain } = await verifyLogs(logs, buildTxns(1, 3, 3)[0]?.timeMs);
    expect(chain.lastZxid).toBe(makeTestZxid(1, 3));
    await expect(verifyLogs(logs, buildTxns(1, 9, 9)[0]?.timeMs)).rejects.toThrow(
      'can still restore a time before',
    );
  });

  it('an archive is rejected if its snapshot contains a transaction that is newer than the end of its transaction logs', async () => {
    const snapshot = encodeSnapshot(buildTxns(1, 1, 8), { lastApplied: makeTestZxid(1, 8) });
    const files = { 'snapshot.100000005': snapshot, 'log.100000006': encodeLog(buildTxns(1, 6, 7)) };
    await expect(verify(files, buildTxns(1, 7, 7)[0])).rejects.toThrow('must reach zxid 0x100000008');
  });

  it('a point-in-time restore is rejected if the archive has only a snapshot, and no transaction log, for the requested time', async () => {
    const [logged, synced, later] = [buildTxns(1, 1, 3), buildTxns(2, 1, 30), buildTxns(2, 31, 40)];
    const files = {
      'snapshot.20000001e': encodeSnapshot([...logged, ...synced]),
      'log.100000001': encodeLog(logged),
      'log.20000001f': encodeLog(later),
    };
    const at = (txn: Txn | undefined) => verify(files, later.at(-1), txn?.timeMs, logged.at(-1));
    await expect(at(synced[10])).rejects.toThrow('begins at');
    expect((await at(later[2])).chain.lastZxid).toBe(later[2]?.zxid);
  });

  describe.each(['', '.gz', '.snappy'] as const)(
    'when the snapshot has the file extension "%s"',
    (compression) => {
      const name = `snapshot.100000032${compression}`;
      const history = buildTxns(1, 1, 50);
      const plain = encodeSnapshot(history, { lastApplied: makeTestZxid(1, 50), dataBytes: 2_000 });
      const stored = compressSnapshot(plain, compression);

      it('an archive with a complete snapshot is accepted', async () => {
        await expect(verify({ [name]: stored }, history.at(-1))).resolves.toBeDefined();
      });

      it('an archive with a partly written snapshot is rejected', async () => {
        for (const length of [0, 10, 16, stored.length >> 1, stored.length - 1])
          await expect(verify({ [name]: stored.subarray(0, length) }, history.at(-1))).rejects.toThrow(
            'incomplete or corrupt',
          );
      });

      it('an archive is rejected if its snapshot decompresses correctly but has a wrong checksum', async () => {
        const corrupt = compressSnapshot(Buffer.from(plain).fill(1, 5_000, 5_001), compression);
        await expect(verify({ [name]: corrupt }, history.at(-1))).rejects.toThrow('incomplete or corrupt');
      });
    },
  );
});
