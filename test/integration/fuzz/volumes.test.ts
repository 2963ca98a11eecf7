import * as fc from 'fast-check';
import { describe, it } from 'vitest';
import { parseCurrentEpoch } from '../../../src/storage/epochs.ts';
import { diagnoseLoadError } from '../../../src/storage/load-errors.ts';
import { SnapshotScanner } from '../../../src/storage/snapshot-scanner.ts';
import { parseLog } from '../../../src/storage/txn-log.ts';
import { buildTxns, encodeSnapshot, LOG_HEADER } from '../../support/data-files.ts';
import { assertInvariant, fuzz } from './harness.ts';
import { textLike } from './inputs.ts';

/** Checks whether Java's Long.parseLong accepts the text. */
const isLong = (text: string) =>
  /^[-+]?\d{1,40}$/.test(text) &&
  BigInt.asIntN(64, BigInt(text.replace('+', ''))) === BigInt(text.replace('+', ''));

describe('parsing ZooKeeper files that have random content', () => {
  it('the first record of a transaction log is read, whatever random bytes follow it', async () => {
    const record = Uint8Array.from({ length: 48 }, (_, offset) =>
      offset === 11 ? 35 : offset === 47 ? 0x42 : offset < 12 ? 0 : offset % 7,
    );
    const bytes = fc.array(fc.oneof(fc.constant(record), fc.uint8Array({ maxLength: 60 })), { maxLength: 6 });
    const read = (parts: Uint8Array[]) => {
      const log = Buffer.concat([LOG_HEADER, ...parts]);
      let count = 0;
      parseLog([log], () => {
        count += 1;
      });
      assertInvariant(count > 0 || parts[0] !== record, log.toString('hex'), count);
    };
    await fuzz({ inputs: bytes, read });
  });

  it('a snapshot that ends in random bytes is rejected without an exception', async () => {
    const start = encodeSnapshot(buildTxns(1, 1, 2));
    const inputs = fc.tuple(fc.nat(start.length - 20), fc.uint8Array({ minLength: 1, maxLength: 200 }));
    const read = ([length, rest]: [number, Uint8Array]) => {
      const scanner = new SnapshotScanner(0);
      for (const chunk of [start.subarray(0, length), rest]) scanner.write(chunk);
      assertInvariant(scanner.end() === undefined, length, rest);
    };
    await fuzz({ inputs, read });
  });

  it('any text in the currentEpoch file is parsed as a valid epoch or as 0', async () => {
    const text = textLike(['0', '-1', '7', '4294967296', '+3'], ['-', '+', '1', '9', ' ', '\t', 'e', '0x']);
    const read = (epoch: string) => {
      const number = parseCurrentEpoch({ currentEpoch: epoch });
      // ZooKeeper reads only the first line.
      const [firstLine = ''] = epoch.split(/[\r\n]/);
      assertInvariant(Number.isSafeInteger(number) && (isLong(firstLine) || number === 0), epoch, number);
    };
    await fuzz({ inputs: text, read });
  });

  it('the explanation that the supervisor derives from ZooKeeper’s error log is always shorter than 3,000 characters', async () => {
    const tokens = [
      'exiting abnormally\n',
      'IOException: ',
      'Found ',
      ' in /data/currentEpoch',
      '\tat a.FileTxnLog\n',
    ];
    const inputs = textLike(['exiting abnormally\njava.io.IOException: Unreasonable length = -7\n'], tokens);
    const context = {
      data: '/data',
      log: '/log',
      hasIntactRecord: () => false,
      maxRecordBytes: 2_097_150,
    };
    const read = (text: string) =>
      assertInvariant((diagnoseLoadError(text, context)?.problem.length ?? 0) < 3_000, text);
    await fuzz({ inputs, read });
  });
});
