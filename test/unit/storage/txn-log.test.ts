import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Adler32 } from '../../../src/storage/snapshot-header.ts';
import { hasValidChecksum, parseLog } from '../../../src/storage/txn-log.ts';
import { adler32, buildTxns, encodeRecord, LOG_HEADER } from '../../support/data-files.ts';

const [first, second, third] = buildTxns(0, 1, 3).map(encodeRecord) as [Buffer, Buffer, Buffer];
const logOf = (...parts: readonly Buffer[]) => Buffer.concat([LOG_HEADER, ...parts]);
const zeros = (length: number) => Buffer.alloc(length);

function parse(log: Buffer, chunkBytes = log.length) {
  const zxids: bigint[] = [];
  const chunks = Array.from({ length: Math.ceil(log.length / chunkBytes) }, (_, index) =>
    log.subarray(index * chunkBytes, (index + 1) * chunkBytes),
  );
  return { ending: parseLog(chunks, ({ zxid }) => zxids.push(zxid)), zxids };
}

it('the Adler-32 checksum equals the one from zlib, however the input is split into chunks', async () => {
  await fc.assert(
    fc.property(fc.array(fc.uint8Array({ maxLength: 20_000 }), { maxLength: 4 }), (parts) => {
      const sum = new Adler32();
      for (const part of parts) sum.add(part);
      expect(sum.value).toBe(adler32(Buffer.concat(parts)));
    }),
    { numRuns: 200 },
  );
});

it('the Adler-32 sums do not overflow with the highest byte values', () => {
  const bytes = Buffer.alloc(100_003, 0xff);
  expect(new Adler32().add(bytes).value).toBe(adler32(bytes));
});

describe('parsing a transaction log', () => {
  it.each<[string, Buffer, readonly bigint[], string]>([
    ['only a header', logOf(), [], 'clean'],
    ['only padding', logOf(zeros(64)), [], 'clean'],
    ['no header', zeros(64), [], 'clean'],
    ['two records', logOf(first, second), [1n, 2n], 'clean'],
    ['two records and padding', logOf(first, second, zeros(64)), [1n, 2n], 'clean'],
    ['an unfinished record and padding', logOf(first, second.subarray(0, 20), zeros(99)), [1n], 'clean'],
    ['a record without its last byte', logOf(first, second.subarray(0, -1)), [1n], 'truncated'],
    ['an impossibly short record', logOf(first, zeros(11), Buffer.from([9])), [1n], 'clean'],
    ['a zeroed record before an intact one', logOf(first, zeros(second.length), third), [1n], 'damaged'],
    ['a wrong magic number', logOf(first).fill(0x78, 1, 2), [], 'bad-header'],
  ])(
    'the parser returns the readable records, and reports whether the log is clean, truncated or damaged (case: a log with %s)',
    (_, log, zxids, ending) => {
      for (const chunkBytes of [1, 7, 1_000]) expect(parse(log, chunkBytes)).toEqual({ zxids, ending });
    },
  );

  it('the parser reports a truncated log if a record is cut off at any byte after its length field', () => {
    for (let length = 12; length < second.length; length += 1)
      expect(parse(logOf(first, second.subarray(0, length))).ending, `${length} bytes`).toBe('truncated');
  });

  it('the checksum detects a flipped bit in any byte of a transaction', () => {
    const log = logOf(first, second);
    const checkAll = (bytes: Buffer) => {
      const results: boolean[] = [];
      parseLog([bytes], (record) => results.push(hasValidChecksum(record)));
      return results;
    };
    expect(checkAll(log)).toEqual([true, true]);
    for (let offset = log.length - second.length + 12; offset < log.length - 1; offset += 1)
      expect(checkAll(Buffer.from(log).fill((log[offset] as number) ^ 1, offset, offset + 1))).toEqual([
        true,
        false,
      ]);
  });
});
