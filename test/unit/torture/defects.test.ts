import { describe, expect, it } from 'vitest';
import { reportsCorruptLog, reportsDirtySnapshot, reportsLogGap } from '../../torture/runner/defects.ts';

it('the fault-injection test recognizes ZooKeeper’s error about a gap in the transaction log, and does not confuse it with other errors', () => {
  const gap = 'Committed proposal cached out of order: 0x77000004aa is not the next proposal of 0x77000004a2';
  const outputs = [gap, 'Unable to load database on disk'].map(
    (text) => `ERROR [main:ZKDatabase@340] - ${text}\n`,
  );
  expect(outputs.map(reportsLogGap)).toEqual([true, false]);
});

it('the fault-injection test treats ZooKeeper’s "Unreasonable length" exception as log corruption only if it was thrown while reading the transaction log', () => {
  const stackFrames = [
    'server.persistence.Util.readTxnBytes(Util.java:159)',
    'server.NIOServerCnxn.readRequest(NIOServerCnxn.java:1)',
  ];
  const exception =
    'java.io.IOException: Unreasonable length = 7163177\n\tat a.B.checkLength(B.java:1)\n\tat a.B.readBuffer(B.java:2)';
  const outputs = stackFrames.map((frame) => `${exception}\n\tat org.apache.zookeeper.${frame}\n`);
  expect(outputs.map(reportsCorruptLog)).toEqual([true, false]);
});

describe('how the fault-injection test detects a snapshot that contains rolled-back transactions', () => {
  const truncationLog = (truncatedTo: string, loaded: string) =>
    [
      `INFO - Truncating log to get in sync with the leader ${truncatedTo}`,
      'INFO - Reading snapshot /data/version-2/snapshot.8e000004d9',
      `INFO - Snapshot loaded in 324 ms, highest zxid is ${loaded}, digest is 1`,
      '',
    ].join('\n');

  it.each<[string, string, boolean]>([
    [
      'reports a snapshot that is newer than the truncation point',
      truncationLog('0x8e000004d6', '0x8e000004d9'),
      true,
    ],
    [
      'ignores a truncation that affected only the transaction log',
      truncationLog('0x8e000004d6', '0x8e000004d6'),
      false,
    ],
    [
      'reports such a snapshot even if an earlier truncation was harmless',
      truncationLog('0x8e000004d6', '0x8e000004d6') + truncationLog('0x8f00000001', '0x8f00000002'),
      true,
    ],
    [
      'ignores a snapshot that is loaded without a truncation',
      truncationLog('0x9', '0xa').replace('Truncating', 'Reading'),
      false,
    ],
  ])(
    'a snapshot is flagged only if ZooKeeper loads it after truncating the transaction log to an earlier zxid (case: the check %s)',
    (_, output, dirty) => expect(reportsDirtySnapshot(output)).toBe(dirty),
  );
});
