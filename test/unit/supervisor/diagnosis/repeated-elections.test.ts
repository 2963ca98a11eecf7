import { expect, it } from 'vitest';
import { RecentElections } from '../../../../src/supervisor/diagnosis/repeated-elections.ts';

const MINUTE_MS = 60_000;
const listCodes = (elections: RecentElections, voters: number, nowMs: number) =>
  elections.describe(voters, nowMs).map(({ code }) => code);

it.each([
  ['a single failover', 3, [1, 1, 2, 2, 2, 2], 1, false],
  ['a restore, which skips many epochs', 3, [1, 100], 1, false],
  ['a rolling restart that stops every new leader, and a failover', 3, [1, 2, 3, 4], 1, false],
  ['the same with seven voters', 7, [1, 2, 3, 4, 5, 6, 7, 8], 1, false],
  ['an election every five minutes', 3, [1, 2, 3, 4, 5, 6], 5, false],
  ['an election every minute', 3, [1, 2, 3, 4, 5], 1, true],
])(
  'elections count as repeated only beyond routine operations (case: %s)',
  (_case, voters, epochs, minutes, isRepeated) => {
    const elections = new RecentElections();
    for (const [index, epoch] of epochs.entries()) elections.noteEpoch(epoch, index * minutes * MINUTE_MS);
    const endMs = (epochs.length - 1) * minutes * MINUTE_MS;
    expect(listCodes(elections, voters, endMs)).toEqual(isRepeated ? ['ZK-PEER-021'] : []);
    expect(listCodes(elections, voters, endMs + 10 * MINUTE_MS)).toEqual([]);
  },
);

const trace = (error: string, method: string) =>
  `Exception\n${error}\n\tat org.apache.jute.BinaryInputArchive.checkLength(BinaryInputArchive.java:166)\n\tat org.apache.zookeeper.server.quorum.${method}(Follower.java:125)\n`;
const TOO_LARGE = 'java.io.IOException: Unreasonable length = 2264048';

it.each([
  ['a follower that rejects a record', trace(TOO_LARGE, 'Follower.followLeader'), true],
  ['an observer that rejects a record', trace(TOO_LARGE, 'Observer.observeLeader'), true],
  ['a leader that has stopped', trace('java.io.EOFException', 'Follower.followLeader'), false],
  [
    'garbage on the election port',
    trace(TOO_LARGE, 'QuorumCnxManager.handleConnection') +
      trace('java.io.EOFException', 'Follower.followLeader'),
    false,
  ],
])(
  'an oversized record is reported for 10 minutes, with the setting that admits it (case: %s)',
  (_case, logText, isReported) => {
    const elections = new RecentElections();
    elections.noteLog(logText, true, 0);
    expect(elections.describe(3, MINUTE_MS).map(({ remedy }) => remedy)).toEqual(
      isReported ? [expect.stringContaining('jute.maxbuffer.extrasize=8388608 ')] : [],
    );
    expect(listCodes(elections, 3, 10 * MINUTE_MS)).toEqual([]);
  },
);

it('an oversized record stays reported while the server cannot join, but does not return with a later outage', () => {
  const elections = new RecentElections();
  elections.noteLog(trace(TOO_LARGE, 'Follower.followLeader'), false, 0);
  elections.noteLog('', false, 9 * MINUTE_MS);
  expect(listCodes(elections, 3, 12 * MINUTE_MS)).toEqual(['ZK-PEER-022']);
  expect(listCodes(elections, 3, 20 * MINUTE_MS)).toEqual([]);
  elections.noteLog('', false, 21 * MINUTE_MS);
  expect(listCodes(elections, 3, 21 * MINUTE_MS)).toEqual([]);
});
