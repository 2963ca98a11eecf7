import { expect, it } from 'vitest';
import type { MemberResponses } from '../../../../src/health/ensemble/member-summary.ts';
import { createCommandResult } from '../route-input.ts';
import {
  collectFakeStatus,
  connectionRefused,
  connectTimeout,
  createWaitingMember,
  createWaitingReport,
  follower,
  forBothCommands,
  leader,
  noRoute,
  readOnly,
  responseTimeout,
  SINCE,
  standalone,
  unsynced,
  withoutQuorum,
} from './members.ts';

const whitelistRejection = createCommandResult('srvr is not executed because it is not in the whitelist.\n');

it.each([
  ['is frozen', forBothCommands(responseTimeout), 'no complete response within 3000 ms'],
  ['refuses connections', forBothCommands(connectionRefused), 'kubectl describe pod'],
  ['is on a node that is down', forBothCommands(connectTimeout), 'the node is down'],
  ['cannot be reached', forBothCommands(noRoute), 'EHOSTUNREACH'],
  ['has no quorum', withoutQuorum, 'without a quorum'],
  ['is read-only', readOnly, 'read-only mode'],
  ['runs standalone', standalone, 'standalone'],
  ['is still catching up', unsynced, 'not in sync'],
  ['has srvr missing from its whitelist', { ...follower, srvr: whitelistRejection }, 'whitelist'],
  ['is waiting to start', createWaitingMember(3), `waiting since ${SINCE}`],
])(
  'when one member is unhealthy, the ensemble status reports one problem for it and none for the others (case: the member %s)',
  async (_case, responses, problem) => {
    const { members } = await collectFakeStatus([leader, follower, responses]);
    const expected = [[], [], [expect.stringContaining(problem)]];
    expect(members.map(({ problems }) => problems)).toEqual(expected);
  },
);

it('when a ZooKeeper server is frozen, the ensemble status does not blame its supervisor process', async () => {
  const { members } = await collectFakeStatus([leader, follower, forBothCommands(responseTimeout)]);
  expect(members[2]?.problems.join()).not.toContain('supervisor');
});

it('the status of a member that is waiting to start shows why it is waiting, since when, and what the user can do', async () => {
  const { members } = await collectFakeStatus([leader, follower, createWaitingMember(3)]);
  const expectedWaiting = {
    for: expect.stringMatching(/^without data/),
    since: SINCE,
    remedy: expect.stringContaining('ZK_CONSENT'),
  };
  expect(members[2]).toMatchObject({ answers: false, serves: false, waiting: expectedWaiting });
});

it.each<[string, Omit<MemberResponses, 'address'>]>([
  ['another member responds at its address', createWaitingMember(2)],
  [
    'the report does not identify the member',
    { ...createWaitingMember(3), report: { ...createWaitingReport(3), member: undefined } },
  ],
  ['its ZooKeeper has started serving since the report', { ...follower, report: createWaitingReport(3) }],
])(
  'the ensemble status ignores a member\'s "waiting to start" report if it is outdated or may come from another member (case: %s)',
  async (_when, responses) => {
    const { members } = await collectFakeStatus([leader, follower, responses]);
    expect(members[2]?.waiting).toBeUndefined();
  },
);

it('the status of a serving member shows its mode, sync state, lag, version and uptime', async () => {
  const { members } = await collectFakeStatus([leader, follower, follower]);
  const expectedLeader = { mode: 'leader', synced: true, lag: 0, version: '3.9.6', uptimeSeconds: 1 };
  expect(members).toMatchObject([
    expectedLeader,
    { mode: 'follower', synced: true, answers: true, serves: true },
    {},
  ]);
});
