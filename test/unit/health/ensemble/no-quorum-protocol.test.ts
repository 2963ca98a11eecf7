import { describe, expect, it } from 'vitest';
import { respondToRequest } from '../../../../src/health/routes.ts';
import { parseStatus } from '../../../../src/quorum/status-schema.ts';
import { readRecordedResponse } from '../recorded-responses.ts';
import { createRouteInput, SERVING_SUPERVISOR } from '../route-input.ts';
import { collectFakeStatus } from './members.ts';

const NO_QUORUM_MESSAGE = 'ZooKeeper is not serving: it is without a quorum';

/** Returns the parsed /status of a member that has had no quorum for 5 seconds. */
function fetchStatusWithoutQuorum() {
  const facts = createRouteInput(
    { myid: 1, withoutQuorumSinceMs: SERVING_SUPERVISOR.nowMs - 5_000 },
    { ruok: 'imok', srvr: readRecordedResponse('3.9.6-no-quorum-srvr') },
  );
  return JSON.parse(respondToRequest({ method: 'GET', url: '/status' }, facts).body);
}

describe('a lost quorum in /status', () => {
  it('the /status of a member without quorum has the cause "no-quorum" and a message', () => {
    expect(fetchStatusWithoutQuorum().survey).toMatchObject({
      cause: 'no-quorum',
      problem: NO_QUORUM_MESSAGE,
    });
  });

  it.each([['the cause "no-quorum" with any message', { cause: 'no-quorum', problem: 'reworded' }]])(
    'a peer is shown as being in a leader election if its /status indicates a lost quorum (case: it sends %s)',
    async (_case, survey) => {
      const report = parseStatus(JSON.stringify({ ...fetchStatusWithoutQuorum(), survey }));
      const { members } = await collectFakeStatus([{ report }]);
      expect(members[0]).toMatchObject({ elects: true, problems: [expect.any(String)] });
    },
  );

  it.each([
    [
      'another cause, even with the message about lost quorum',
      { cause: 'no-answer', problem: NO_QUORUM_MESSAGE },
    ],
    ['only another message', { problem: 'no response' }],
  ])(
    'a peer is not shown as being in a leader election if its /status reports a problem other than a lost quorum (case: it sends %s)',
    async (_case, survey) => {
      const report = parseStatus(JSON.stringify({ ...fetchStatusWithoutQuorum(), survey }));
      const { members } = await collectFakeStatus([{ report }]);
      expect(members[0]).toMatchObject({ elects: false, problems: [expect.any(String)] });
    },
  );
});
