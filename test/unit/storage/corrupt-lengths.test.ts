import { describe, expect, it } from 'vitest';
import { SnapshotScanner } from '../../../src/storage/snapshot-scanner.ts';
import { findRecordEnd, parseLog } from '../../../src/storage/txn-log.ts';
import { toDataView } from '../../../src/util/byte-window.ts';
import { MIB } from '../../../src/util/units.ts';
import { LOG_HEADER } from '../../support/data-files.ts';
import { encodeOperation, encodeOperations, encodeTree, int, op } from '../../support/transactions.ts';

function* split(bytes: Buffer): Generator<Buffer> {
  for (let start = 0; start < bytes.length; start += 262_144) yield bytes.subarray(start, start + 262_144);
}

describe('a transaction log', () => {
  const following = encodeOperations(2, Array(100).fill(op.setData('/a', 'x'))).subarray(LOG_HEADER.length);

  it.each(
    Object.entries({
      create: op.create('/a', 'x'),
      delete: op.delete('/a'),
      setData: op.setData('/a', 'x'),
      setACL: op.setAcl('/a'),
      error: op.error(),
      multi: op.multi([op.create('/a'), op.delete('/a')]),
      createSession: op.createSession(),
      closeSession: op.closeSession(['/a']),
      'closeSession of 3.4': op.closeSession(),
      'an unknown type': { type: 99, body: int(2 ** 20) },
    }),
  )('a corrupt length is noticed without reading as far as it claims (case: %s)', (_, operation) => {
    for (let bit = 22; bit < 31; bit += 1) {
      const records = Buffer.concat([encodeOperation(operation, 1), following]);
      records.writeInt32BE(records.readInt32BE(8) + 2 ** bit, 8);
      expect(findRecordEnd(toDataView(records), 0)).toBe('invalid');
      expect(parseLog([LOG_HEADER, records], () => {})).toBe('damaged');
    }
  });

  const large = 'x'.repeat(3 * MIB);
  const paths = Array.from({ length: 3_000 }, (_, index) => `/${large.slice(0, 1_000)}${index}`);
  it.each([
    ['a value', () => op.create('/a', large.repeat(6))],
    ['a path', () => op.delete(`/${large}`)],
    ['an ACL', () => op.setAcl('/a', large)],
    ['a multi', () => op.multi(paths.map((path) => op.create(path)))],
    ['the ephemeral znodes of a session', () => op.closeSession(paths)],
  ])(
    'a record above the default jute.maxbuffer is read, and a torn one is no corruption (case: %s)',
    (_, build) => {
      const log = encodeOperations(1, [build()]);
      const zxids: bigint[] = [];
      expect(parseLog(split(log), ({ zxid }) => zxids.push(zxid))).toBe('clean');
      expect(zxids).toEqual([1n]);
      expect(parseLog(split(log.subarray(0, MIB)), () => {})).toBe('truncated');
      expect(parseLog(split(Buffer.concat([log, Buffer.alloc(99)]).fill(0, MIB)), () => {})).toBe('clean');
    },
  );
});

describe('a snapshot', () => {
  const snapshot = encodeTree(Array.from({ length: 4_000 }, (_, index) => [`/n${index}`, 'x'.repeat(500)]));
  const firstPath = snapshot.indexOf('/n0');

  it.each([
    ['the session count', 16, 2 ** 21],
    ['a path length', firstPath - 4, 2 ** 23],
    ['a data length', firstPath + 3, 2 ** 16],
  ])('the scanner stops collecting at a corrupt length (case: %s)', (_, offset, increase) => {
    const bytes = Buffer.from(snapshot);
    bytes.writeInt32BE(bytes.readInt32BE(offset) + increase, offset);
    const scanner = new SnapshotScanner(0);
    for (const chunk of split(bytes)) scanner.write(chunk);
    expect(scanner.isCorrupt).toBe(true);
    expect(scanner.end()).toBeUndefined();
  });
});
