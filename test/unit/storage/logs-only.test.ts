import { expect, it } from 'vitest';
import { parseDataDirListing } from '../../../src/storage/data-files.ts';
import { buildEmptySnapshot } from '../../../src/storage/empty-snapshot.ts';
import { inspectLogsOnly } from '../../../src/storage/logs-only.ts';
import { SnapshotScanner } from '../../../src/storage/snapshot-scanner.ts';
import { encodeOperations, int, type Operation, op } from '../../support/transactions.ts';

const zxid = (epoch: number, counter: number) => epoch * 2 ** 32 + counter;
const session = op.createSession();
const firstZnode = op.create('/a');
const laterZnode = { ...firstZnode, body: Buffer.concat([firstZnode.body.subarray(0, -4), int(2)]) };

function inspect(logs: readonly (readonly [number, ...Operation[]])[], currentEpoch: number) {
  const files = logs.flatMap(([firstZxid, ...operations]) =>
    parseDataDirListing('/log', [`log.${firstZxid.toString(16)}`]).logs.map((file) => ({
      file,
      chunks: () => [encodeOperations(firstZxid, operations)],
    })),
  );
  return inspectLogsOnly(files.toReversed(), currentEpoch);
}

it.each<[string, string, number, ...(readonly [number, ...Operation[]])[]]>([
  ['a standalone server', 'complete', 0, [1, session, firstZnode], [3, session]],
  ['a standalone server without znodes', 'complete', 0, [1, session]],
  ['a member in its first epoch', 'complete', 1, [zxid(1, 1), session, firstZnode, laterZnode]],
  ['a first znode in a multi', 'complete', 1, [zxid(1, 1), op.multi([firstZnode, laterZnode])]],
  [
    'a first znode after a failed multi',
    'complete',
    1,
    [zxid(1, 1), op.multi([laterZnode, op.error()]), firstZnode],
  ],
  ['an ACL on the root before the first znode', 'complete', 1, [zxid(1, 1), op.setAcl('/'), firstZnode]],
  ['a first znode in the current epoch', 'complete', 3, [zxid(1, 1), session], [zxid(3, 1), firstZnode]],
  ['znodes from an earlier epoch', 'starts empty', 2, [zxid(1, 1), firstZnode], [zxid(2, 1), session]],
  ['a later epoch without transactions', 'starts empty', 2, [zxid(1, 1), firstZnode]],
  [
    'a standalone server that has joined an ensemble',
    'starts empty',
    1,
    [1, firstZnode],
    [zxid(1, 1), session],
  ],
  ['a member that has logged only sessions', 'unproven', 1, [zxid(1, 1), session, op.closeSession()]],
  ['a root that had a child before', 'lost', 1, [zxid(1, 1), session, laterZnode]],
  ['a write to a znode that no log creates', 'lost', 1, [zxid(1, 1), op.setData('/a', ''), firstZnode]],
  ['a child of such a znode', 'lost', 1, [zxid(1, 1), op.create('/a/b')]],
  [
    'a znode whose name begins like /zookeeper',
    'lost',
    1,
    [zxid(1, 1), op.delete('/zookeepers'), firstZnode],
  ],
  ['a first log in the middle of an epoch', 'lost', 1, [zxid(1, 2), firstZnode]],
  ['a gap within an epoch', 'lost', 1, [zxid(1, 1), firstZnode], [zxid(1, 3), session]],
  ['a member without its epoch files', 'lost', 0, [zxid(1, 1), firstZnode]],
])('the logs of %s count as: %s', (_, expected, currentEpoch, ...logs) => {
  const result = inspect(logs, currentEpoch);
  const start = result?.startsEmpty ? 'starts empty' : 'unproven';
  expect(result === undefined ? 'lost' : result.isComplete ? 'complete' : start).toBe(expected);
});

it('the result has the last zxid of each epoch', () => {
  const { epochEnds } =
    inspect(
      [
        [zxid(1, 1), firstZnode, session],
        [zxid(4, 1), session],
      ],
      4,
    ) ?? {};
  expect(epochEnds).toEqual([0x100000002n, 0x400000001n]);
});

it('the empty snapshot is complete, and has a valid checksum', () => {
  const scanner = new SnapshotScanner(0);
  scanner.write(buildEmptySnapshot());
  expect(scanner.end()).toMatchObject({ bytes: buildEmptySnapshot().length, znodeZxids: [] });
});
