import { describe, expect, it } from 'vitest';
import {
  collectEnsembleStatus,
  countTransactionsBehind,
} from '../../../../src/health/ensemble/ensemble-status.ts';
import type { MemberResponses, MemberSummary } from '../../../../src/health/ensemble/member-summary.ts';
import { summarizeMembership } from '../../../../src/health/ensemble/membership.ts';
import { areAllMembersHealthy } from '../../../../src/health/ensemble/quorum-verdict.ts';
import {
  collectFakeStatus,
  connectionRefused,
  connectTimeout,
  createElectingMember,
  createSupervisedMember,
  createWaitingMember,
  follower,
  forBothCommands,
  leader,
  loadResponses,
  readOnly,
  responseTimeout,
  standalone,
  unsynced,
  withoutQuorum,
} from './members.ts';

const RESPONSES_BY_STATE: Readonly<Record<string, Omit<MemberResponses, 'address'>>> = {
  leader,
  follower,
  '3.4 leader': loadResponses('3.4.13-leader'),
  '3.4 follower': loadResponses('3.4.13-follower'),
  'no quorum': withoutQuorum,
  standalone,
  'read-only': readOnly,
  'not in sync': unsynced,
  down: forBothCommands(connectionRefused),
  frozen: forBothCommands(responseTimeout),
  partitioned: forBothCommands(connectTimeout),
};

/**
 * Builds fake member responses from a list of states such as `leader, follower, waiting`. The state `electing 12`
 * means that the member has been without quorum for 12 seconds.
 */
const parseMemberStates = (text: string) =>
  text.split(', ').map((state, index) => {
    const [, seconds] = /^electing (\d+)$/.exec(state) ?? [];
    if (seconds !== undefined) return createElectingMember(index + 1, Number(seconds));
    return state === 'waiting'
      ? createWaitingMember(index + 1)
      : (RESPONSES_BY_STATE[state] as Omit<MemberResponses, 'address'>);
  });

type Verdict = 'healthy' | 'degraded' | 'down';

it.each<[string, Verdict, string[], number?]>([
  ['leader, follower, follower', 'healthy', ['3 of 3', 'healthy', 'tolerates 1 failure']],
  ['3.4 leader, 3.4 follower, 3.4 follower', 'healthy', ['3 of 3']],
  ['leader, follower, frozen', 'degraded', ['2 of 3', 'degraded', 'one more failure loses quorum']],
  ['leader, follower, follower, follower, follower', 'healthy', ['5 of 5', 'tolerates 2 failures']],
  ['leader, follower, follower, follower', 'healthy', ['3 of 3'], 3],
  ['leader, follower, follower, down', 'degraded', ['3 of 3'], 3],
  ['leader, follower, not in sync', 'degraded', ['3 of 3']],
  ['leader, leader, follower', 'degraded', ['split brain', 'zk-0, zk-1']],
  ['follower, down, follower', 'degraded', ['no leader responds', 'zk-0, zk-2']],
  ['follower, frozen, frozen', 'degraded', ['quorum uncertain', '1 of 3', 'another host']],
  ['no quorum, down, frozen', 'down', ['0 of 3', 'bring zk-1, zk-2 back up']],
  ['read-only, down, down', 'down', ['0 of 3', 'bring zk-1, zk-2 back up']],
  ['no quorum, no quorum, no quorum', 'down', ['zk-0, zk-1, zk-2 are electing']],
  ['standalone, standalone, standalone', 'down', ['0 of 3']],
  ['electing 4, down, electing 12', 'down', ['zk-0, zk-2 are electing', '12 s']],
  // In the next case, a network partition splits four members into two equal halves, so the election never completes.
  ['electing 300, electing 299, electing 300, electing 299', 'down', ['5 min', 'reach each other']],
  [
    'electing 4, electing 4, waiting, down, down, electing 4',
    'down',
    ['0 of 5', 'bring zk-3, zk-4 back up'],
    5,
  ],
  ['electing 40, partitioned, partitioned', 'down', ['seen from here', 'zk-1, zk-2', 'another host']],
  ['waiting, waiting, waiting', 'down', ['0 of 3', 'each member reports']],
  ['standalone', 'healthy', ['the only member is serving']],
  ['down', 'down', ['the only member is not serving']],
])(
  'the ensemble is reported as healthy, degraded or down according to the states of its members (members: %s; expected: %s)',
  async (members, verdict, fragments, observer) => {
    const status = await collectFakeStatus(
      parseMemberStates(members),
      observer === undefined ? [] : [observer],
    );
    expect([status.quorum.exists, areAllMembersHealthy(status.members)]).toEqual([
      verdict !== 'down',
      verdict === 'healthy',
    ]);
    for (const fragment of fragments) expect(status.quorum.sentence).toContain(fragment);
  },
);

it('if there is no quorum while a member is writing a snapshot, the ensemble status advises waiting rather than checking the network ports', async () => {
  const description = 'ZooKeeper has been writing a snapshot for 9 s';
  const electing = createElectingMember(1, 9);
  const zookeeper = { ...electing.report?.zookeeper, activity: { phase: 'writing', description } };
  const { quorum, members } = await collectFakeStatus([
    { ...electing, report: electing.report && { ...electing.report, zookeeper } },
    ...parseMemberStates('no quorum, down'),
  ]);
  expect(members[0]?.problems).toEqual([description]);
  expect(quorum.sentence).toContain('wait for zk-0 to load or sync');
  expect(quorum.sentence).not.toContain('ports');
});

it.each([
  ['0 if the member has the zxid of the leader', '0x100000007', '0x100000007', 0],
  ['the difference between the zxids if the member is behind the leader', '0x100000007', '0x100000003', 4],
  ['0 if the member reports a later zxid than the leader', '0x100000003', '0x100000007', 0],
  ['unknown if the zxids are from different epochs', '0x200000000', '0x1000000ff', undefined],
  ['exact even for the largest epoch', '0xffffffff00000010', '0xffffffff00000001', 15],
  ['unknown without the zxid of the leader', undefined, '0x1', undefined],
  ['unknown without the zxid of the member', '0x1', undefined, undefined],
])(
  'the replication lag of a member is calculated from its zxid and the zxid of the leader (case: the lag is %s)',
  (_case, leaderZxid, memberZxid, lag) => {
    expect(countTransactionsBehind(leaderZxid, memberZxid)).toBe(lag);
  },
);

const committed = { version: '10000000a', voters: [1, 2, 3], observers: [101] };

/**
 * Summarizes how the given members differ from the committed configuration. `members` is a list of server IDs such as
 * `1 2 3- 4!`, where `-` marks an unreachable member and `!` a removed one.
 */
function compareMembership(members: string, serves = true) {
  const states = members.split(' ').map((entry) => {
    const id = Number.parseInt(entry, 10);
    const hasAnswered = !entry.endsWith('-');
    const state = {
      name: `zk-${id - 1}`,
      id,
      hasAnswered,
      removed: entry.endsWith('!'),
      serves: serves && hasAnswered,
    };
    return state as MemberSummary;
  });
  return summarizeMembership(committed, states);
}

describe('comparing the committed configuration with the running members', () => {
  it.each<[string, string, object, string[]]>([
    ['all members are up', '1 2 3 101', { joining: [], silent: [], survives: 1 }, ['the voters 1, 2, 3']],
    [
      'a removed member is still running',
      '1 2 3 4! 5',
      { joining: ['zk-4'], removed: ['zk-3'], survivesThen: 1 },
      ['zk-3 is removed', 'kubectl scale'],
    ],
    [
      'two members are joining and one is unreachable',
      '1 2 3- 4 5 6-',
      { joining: ['zk-3', 'zk-4'], silent: ['zk-2'], survivesThen: 2 },
      ['zk-2 is in the configuration', 'zk-entrypoint scale 2 zk in zk-0'],
    ],
  ])(
    'the membership summary lists the members that are joining, removed or unreachable (case: %s)',
    (_, members, expected, fragments) => {
      const comparison = compareMembership(members);
      expect(comparison).toMatchObject(expected);
      for (const fragment of fragments) expect(comparison.sentences.join('; ')).toContain(fragment);
    },
  );

  it('the membership summary does not suggest adding or removing members while there is no quorum', () => {
    expect(compareMembership('1 2 3- 5', false).sentences).toEqual([
      expect.stringContaining('without a quorum'),
    ]);
  });
});

it.each([
  ['is omitted if its pod is gone after a scale-down', forBothCommands(connectionRefused), 3, true],
  ['is omitted if its node is unreachable', forBothCommands(connectTimeout), 3, true],
  ['is shown if it is running and waiting to join', createWaitingMember(4), 4, false],
])(
  'the `status` command lists a member that no reconfig has added yet only while that member is running (case: the member %s)',
  async (_case, fourth, memberCount, isHealthy) => {
    const ensemble = { version: '10000000a', voters: [1, 2, 3], observers: [] };
    const status = await collectFakeStatus([leader, follower, follower, fourth], [3], ensemble);
    expect([status.members.length, areAllMembersHealthy(status.members)]).toEqual([memberCount, isHealthy]);
    expect(status.quorum.sentence).toContain('3 of 3');
  },
);

describe('the number of failures that the ensemble tolerates', () => {
  it.each([
    ['is stopping', createSupervisedMember(3, 'follower', {}, 'stopping')],
    ['runs as an observer', createSupervisedMember(3, 'observer')],
    ['has not joined as a voter yet', createSupervisedMember(3, 'follower', { voters: [1, 2] })],
    ['was removed', createSupervisedMember(3, 'follower', { voters: [1, 2], isRemoved: true })],
    ['answers as member 2', createSupervisedMember(2, 'follower')],
    ['belongs to the ensemble other', createSupervisedMember(3, 'follower', { ensemble: 'other' })],
  ])(
    'a voter that is currently unable to vote is not counted as serving (case: the voter %s)',
    async (problem, third) => {
      const status = await collectFakeStatus([leader, follower, third]);
      expect(status.quorum).toMatchObject({ exists: true, voters: 3, serving: 2, survives: 0 });
      expect(status.members[2]?.problems).toEqual([expect.stringContaining(problem)]);
    },
  );

  it('if members report different voter lists during a rolling update, the number of tolerated failures is calculated from the longer list', async () => {
    const { quorum } = await collectFakeStatus([
      leader,
      follower,
      createSupervisedMember(3, 'follower', { voters: [1, 2, 3, 4] }),
    ]);
    expect(quorum).toMatchObject({ voters: 4, serving: 3, survives: 0 });
    expect(quorum.sentence).toContain('has 4 voters, while this command queried 3');
  });

  it.each([
    ['an observer', [1, 2, 3], { voters: 3, serving: 3, survives: 1 }],
    ['observers that the others list as voters', [1, 2, 3, 4, 5], { voters: 5, serving: 3, survives: 0 }],
  ])(
    'voters are counted from what the members report, not from the number of addresses passed to --connect (case: the addresses include %s)',
    async (_case, voters, quorum) => {
      const modes = ['leader', 'follower', 'follower', 'observer', 'observer'];
      const members = modes.map((_, index) => ({
        name: `zk-${index}`,
        host: `zk-${index}`,
        id: undefined,
        port: index,
        votes: true,
        healthPort: 8090,
      }));
      const status = await collectEnsembleStatus({ members }, async ({ port }) => {
        const { srvr, report } = createSupervisedMember(port + 1, modes[port] ?? '', { voters });
        const survey = { ...report?.survey, clientPort: port };
        return { address: '10.0.0.1', srvr, report: report && { ...report, survey } };
      });
      expect(status.quorum).toMatchObject(quorum);
    },
  );

  it.each([
    ['observers', 'observer', 1],
    ['voters', 'participant', 2],
  ] as const)(
    'the status predicts how many failures the ensemble will tolerate once two new members have joined (case: they join as %s)',
    async (_case, joinsAs, survivesThen) => {
      const joiners = [4, 5].map((id) => createSupervisedMember(id, 'observer', { joinsAs }));
      const three = { version: '10000000a', voters: [1, 2, 3], observers: [] };
      const { membership } = await collectFakeStatus([leader, follower, follower, ...joiners], [3, 4], three);
      expect(membership).toMatchObject({ joining: ['zk-3', 'zk-4'], survivesThen });
    },
  );
});
