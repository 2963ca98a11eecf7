import { describe, expect, it } from 'vitest';
import { diagnoseLoadError, type LoadErrorContext } from '../../../src/storage/load-errors.ts';

const context: LoadErrorContext = {
  data: '/data/version-2',
  log: '/log/version-2',
  hasIntactRecord: () => false,
  maxRecordBytes: 2_097_150,
};
/** Returns the log output that ZooKeeper's main class (QuorumPeerMain) prints when it exits because of `cause`. */
const formatFatalError = (cause: string) =>
  `Unexpected exception, exiting abnormally\njava.lang.RuntimeException: Unable to run quorum server \n\tat org.apache.zookeeper.server.quorum.QuorumPeer.loadDataBase(QuorumPeer.java:1204)\nCaused by: ${cause}\n`;
const diagnose = (cause: string, overrides: Partial<LoadErrorContext> = {}) => {
  const {
    code = 'none',
    subject,
    problem,
    remedy,
  } = diagnoseLoadError(formatFatalError(cause), { ...context, ...overrides }) ?? {};
  return `${code} ${subject}: ${problem}; ${remedy}`;
};

describe('diagnosing why ZooKeeper could not load its data', () => {
  it.each<[string, RegExp]>([
    ['java.lang.RuntimeException: Failed to fetch acls for 12', /079 .*ZOOKEEPER-4689.*make room/],
    [
      'java.io.IOException: Found null in /data/version-2/currentEpoch',
      /010 \/data\/version-2: ZooKeeper cannot load the data: "Found null in .*"; .*the epoch of its newest transaction/,
    ],
    [
      'java.io.IOException: Found one in /data/version-2/acceptedEpoch',
      /010 .*"Found one in .*the highest acceptedEpoch of all members/,
    ],
    [
      'java.io.IOException: The current epoch, 492a5, is older than the last zxid, 128713736000110800',
      /010 .*write 29968502 into currentEpoch, and into acceptedEpoch only if that is lower/,
    ],
    [
      'java.io.IOException: The accepted epoch, ffffffffffffffff is less than the current epoch, 1c94876',
      /010 (?!.*29968502).*empty volume.*epoch of its newest transaction into currentEpoch/,
    ],
    [
      'java.io.IOException: Transaction log: /log/version-2/log.a has invalid magic number 0 != 1514884167',
      /007 \/log\/version-2: .*log.a has invalid/,
    ],
    [
      'java.io.EOFException\n\tat java.base/java.io.DataInputStream.readInt(DataInputStream.java:398)\n\tat org.apache.zookeeper.server.persistence.FileTxnLog$FileTxnIterator.inStreamCreated(FileTxnLog.java:1)',
      /007 \/log\/version-2: .*"EOFException"; find the transaction log that is shorter than 16 bytes/,
    ],
    ['java.io.IOException: CRC check failed', /051 \/log\/version-2: /],
    [
      'java.lang.IllegalStateException: Committed proposal cached out of order: 0x13 is not the next proposal of 0x9',
      /051 .*0x13 is not the next proposal of 0x9/,
    ],
    ['java.io.IOException: Unreasonable length = -5', /051 /],
    ['java.io.IOException: Not able to find valid snapshots in /data/version-2', /005 \/data\/version-2: /],
    ['java.io.IOException: No snapshot found, but there are log entries. Something is broken!', /005 /],
    ['java.net.BindException: Address already in use', /^none/],
  ])(
    'a Java exception about unreadable data gets a specific suggested fix, while an unrelated exception gets none (exception: %s)',
    (cause, expected) => expect(diagnose(cause)).toMatch(expected),
  );
});

describe('diagnosing a load failure caused by jute.maxbuffer', () => {
  it('intact data that ZooKeeper cannot load because it exceeds jute.maxbuffer is reported as healthy, not as corrupt', () => {
    const oversizedRecord = diagnose('java.io.IOException: Unreasonable length = 3000071', {
      hasIntactRecord: (bytes) => bytes === 3_000_071,
    });
    expect(oversizedRecord).toMatch(/^ZK-VOLUME-057 .*is healthy.*-Djute.maxbuffer=3145728/);
  });

  it.each([
    [2_097_151, /^ZK-VOLUME-057 .*is healthy.*-Djute.maxbuffer=2097152/],
    [2_097_150, /^ZK-VOLUME-076 (?!.*maxbuffer).*digest.enabled=false/],
  ])('an intact snapshot blames it only if a znode exceeds it: %i bytes', (largestZnodeBytes, expected) => {
    const error = 'java.io.IOException: Not able to find valid snapshots in /data/version-2';
    expect(diagnose(error, { intactSnapshot: { largestZnodeBytes } })).toMatch(expected);
  });
});

it('when ZooKeeper exits, only its fatal exception is diagnosed, and earlier errors in its log are ignored', () => {
  expect(diagnoseLoadError('java.io.IOException: CRC check failed\n', context)).toBeUndefined();
  expect(
    diagnoseLoadError(`CRC check failed\n${formatFatalError('java.io.IOException: Broken pipe')}`, context),
  ).toBeUndefined();
});
