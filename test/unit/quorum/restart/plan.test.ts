import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Peer } from '../../../../src/quorum/peer.ts';
import { planRestart, type RestartInput, type RestartStep } from '../../../../src/quorum/restart/plan.ts';
import { type PodListing, parsePodListing } from '../../../../src/quorum/restart/pod-listing.ts';
import { createPeer } from '../peer.ts';

const NOW = '2026-01-02T03:04:05Z';

/** The status that a member reports in each state. The test cases refer to these states by name. */
const RESPONSES: Readonly<Record<string, Partial<Peer>>> = {
  leader: { mode: 'leader' },
  follower: { mode: 'follower' },
  observer: { mode: 'observer' },
  standalone: { mode: 'standalone' },
  electing: { isElecting: true },
  held: { isOnHold: true, status: undefined },
  crashed: { status: undefined, noStatusReason: 'does not listen' },
  closed: { status: undefined, noStatusReason: 'does not listen on port 8090' },
  silent: { status: undefined, noStatusReason: 'does not answer' },
  stopping: { isStopping: true },
  marked: {
    report: { entrypoint: {}, dataMark: { zxid: '0x90', basis: 'digest', detail: 'another digest' } },
  },
};

interface Options extends Partial<RestartInput> {
  readonly strategy?: string;
  readonly partition?: number;
  readonly minReadySeconds?: number;
  readonly observers?: string;
}

/**
 * Plans the next step of a rolling restart. `description` is a comma-separated list with one entry per pod,
 * starting with zk-0. Each entry is a key of RESPONSES, optionally followed by tags: `restarted`, `outdated`,
 * `unready`, `terminating`, `missing`, `removed`, `ephemeral`, `empty`, `unidentified` or `unreported` (an earlier
 * plugin does not report the storage). With `on-claim` or `on-empty-dir`, the supervisor reports where its logs are.
 */
function plan(
  description: string,
  { strategy = 'OnDelete', partition, minReadySeconds, observers, ...input }: Options = {},
): RestartStep {
  const sets = [
    ['zk', 0, description] as const,
    ...(observers ? [['zk-observer', 100, observers] as const] : []),
  ];
  const voters = description
    .split(', ')
    .flatMap((words, index) => (words.includes('removed') ? [] : [index + 1]));
  const lines: string[] = [];
  const peers: Peer[] = [];
  for (const [set, firstOrdinal, pods] of sets) {
    lines.push(
      [
        'set',
        set,
        'zk-headless',
        pods.split(', ').length,
        firstOrdinal,
        strategy,
        partition,
        'v2',
        minReadySeconds,
        2,
        2,
      ].join('|'),
    );
    for (const [index, text] of pods.split(', ').entries()) {
      const words = text.split(' ');
      const hasTag = (word: string) => words.includes(word);
      const name = `${set}-${firstOrdinal + index}`;
      lines.push(hasTag('restarted') ? `deleted|${name}` : `initial|uid-${name}`);
      if (hasTag('missing')) continue;
      const response = createPeer(
        firstOrdinal + index + 1,
        {
          voters,
          waiting: false,
          isRemoved: hasTag('removed'),
          volume: hasTag('empty') ? 'empty' : 'data',
          ...(hasTag('on-claim') && { dataMounts: ['/data'] }),
          ...(hasTag('on-empty-dir') && { dataMounts: ['/data', '/the logs'] }),
        },
        Object.assign({}, ...words.map((word) => RESPONSES[word])),
      );
      const role = set === 'zk' ? 'participant' : 'observer';
      if (!hasTag('unidentified'))
        peers.push({ ...response, member: { ...response.member, host: name, role } });
      const ready = response.mode !== undefined && !hasTag('unready') ? 'True' : 'False';
      const state = [
        'Running',
        hasTag('terminating') ? NOW : '',
        ready,
        `uid-${name}`,
        '10.0.0.1',
        hasTag('outdated') ? 'v1' : 'v2',
        NOW,
      ];
      lines.push(
        [
          'pod',
          name,
          set,
          'zk-headless',
          'zookeeper',
          ...state,
          hasTag('crashed') ? 'CrashLoopBackOff ' : ' ',
          ...(hasTag('unreported')
            ? []
            : [hasTag('ephemeral') ? 'ephemeral' : 'persistent', '/tmp /the%20logs']),
        ].join('|'),
      );
    }
  }
  const listing = parsePodListing([...lines, 'end'].join('\n')) as PodListing;
  const defaults = {
    statefulSets: ['zk'],
    skippedPods: [],
    outdatedOnly: false,
    withoutQuorum: false,
    foreignPods: [],
  };
  return planRestart({ ...defaults, listing, voters, peers, nowMs: Date.parse(NOW) + 5_000, ...input });
}

describe('the next pod of a rolling restart', () => {
  it.each<[string, string, string, Options?]>([
    ['is a follower before the leader', 'leader, follower, follower', 'zk-1'],
    [
      'is the leader once all followers have restarted',
      'leader, follower restarted, follower restarted',
      'zk-0',
    ],
    ['is the former leader after the leadership has moved', 'follower, leader, follower restarted', 'zk-0'],
    ['is a member that is down', 'leader, follower, crashed', 'zk-2'],
    ['is a member that does not answer', 'leader, follower, silent', 'zk-2'],
    ['is a configured voter that currently runs as an observer', 'leader, follower, observer', 'zk-2'],
    [
      'is an observer before the voters',
      'leader, follower, follower',
      'zk-observer-100',
      { observers: 'observer' },
    ],
    [
      'is an observer that is down',
      'leader, follower, follower',
      'zk-observer-101',
      { observers: 'observer, crashed unidentified' },
    ],
    ['is a crashed pod even if the ensemble has no quorum', 'electing, crashed, crashed', 'zk-1'],
    [
      'is a crashed pod if the previously restarted pod needs it for a quorum',
      'crashed restarted, crashed, electing',
      'zk-1',
    ],
    ['is the only member of a standalone ensemble', 'standalone', 'zk-0'],
    [
      'is the follower of a two-member ensemble if --without-quorum accepts the outage',
      'leader, follower',
      'zk-1',
      { withoutQuorum: true },
    ],
    ['is the pod that the user named', 'leader, follower, follower', 'zk-0', { onlyPod: 'zk-0' }],
    [
      'is an outdated pod with --outdated',
      'leader outdated, follower, follower outdated',
      'zk-2',
      { outdatedOnly: true },
    ],
    [
      'is never a pod that --without skips',
      'held, leader, follower, follower, follower',
      'zk-2',
      { skippedPods: ['zk-0'] },
    ],
    [
      'may have an ordinal below the partition of a RollingUpdate',
      'follower outdated, leader, follower',
      'zk-0',
      { strategy: 'RollingUpdate', partition: 1 },
    ],
  ])(
    'a rolling restart chooses the next pod by its role, its health and the command-line flags (case: the next pod %s)',
    (_title, pods, pod, options) => {
      expect(plan(pods, options)).toMatchObject({ kind: 'restart', pod });
    },
  );
});

it.each<[string, string, string, Options?]>([
  ['a pod is terminating', 'zk-1 is terminating', 'leader, follower terminating, follower'],
  [
    'a restarted pod has not been recreated yet',
    'zk-1 has not been created yet',
    'leader, missing restarted, follower',
  ],
  [
    'a restarted member is in a leader election',
    'zk-1 is waiting for a leader election',
    'leader, electing restarted, follower, follower, follower',
  ],
  [
    'a restarted voter still runs as an observer',
    'zk-1 runs as an observer',
    'leader, observer restarted, follower, follower, follower',
  ],
  ['a restarted pod is not Ready', 'zk-1 is not Ready', 'leader, follower unready restarted, follower'],
  [
    'a restarted pod has not been Ready for minReadySeconds',
    'minReadySeconds',
    'leader, follower restarted, follower',
    { minReadySeconds: 30 },
  ],
  [
    'a restarted pod is in CrashLoopBackOff',
    'zk-0 is not running (CrashLoopBackOff)',
    'crashed restarted, crashed, leader, follower, follower',
  ],
  // In the next case, an upgrade to a broken image was interrupted after the first pod. Restarting a second
  // pod would give it the broken image too.
  [
    'an updated pod is crashing and --outdated is set',
    'zk-0 is not running',
    'crashed, leader outdated, follower outdated, follower outdated, follower outdated',
    { outdatedOnly: true },
  ],
])(
  'a rolling restart does not continue until the previously restarted pod is healthy again (case: %s)',
  (_case, message, pods, options) => {
    expect(plan(pods, options)).toEqual({ kind: 'wait', message: expect.stringContaining(message) });
  },
);

it.each<[string, string, string, Options?]>([
  [
    'a skipped member is on hold and the next restart would lose quorum',
    'no quorum without zk-1 (1 of 3 voters available, 2 needed; zk-0 is on hold)',
    'held, follower, leader',
    { skippedPods: ['zk-0'] },
  ],
  ['all members are in a leader election', 'no quorum without zk-0', 'electing, electing, electing'],
  // An unreachable member is not assumed to be down, because it may still be voting while a network policy
  // blocks the status query.
  ['both peers of the leader are unreachable', 'no quorum without zk-1', 'leader, silent, silent'],
  [
    'the requested pod is needed for quorum because another member is stopping',
    'zk-2 is stopping',
    'leader, follower, follower stopping',
    { onlyPod: 'zk-1' },
  ],
  ['the ensemble has only two voters', 'too small to restart without an outage', 'leader, follower'],
  [
    'a pod cannot be matched to a member',
    'cannot tell which member zk-2 is',
    'leader, follower, silent unidentified',
  ],
])(
  'a rolling restart reports that it is blocked if restarting the next pod could lose quorum (case: %s)',
  (_case, message, pods, options) => {
    expect(plan(pods, options)).toEqual({ kind: 'blocked', message: expect.stringContaining(message) });
  },
);

it.each<[string, string, string, Options?]>([
  ['one of three members is on hold', 'no quorum while another voter restarts', 'held, follower, leader'],
  [
    'one of five members is on hold and --without does not skip it',
    '--without zk-0',
    'held, follower, leader, follower, follower',
  ],
  ['a pod was removed from the ensemble', 'zk-3 was removed', 'leader, follower, follower, follower removed'],
  [
    'the StatefulSet is already rolling out an update',
    'rolling out an update',
    'leader outdated, follower, follower',
    { strategy: 'RollingUpdate' },
  ],
  [
    '--without names an unknown pod',
    'zk2 is not a pod of this ensemble',
    'leader, follower, follower',
    { skippedPods: ['zk2'] },
  ],
  [
    'a pod belongs to another ensemble',
    'zk-2 belongs to another ensemble',
    'leader, follower, follower',
    { foreignPods: ['zk-2'] },
  ],
  [
    'the StatefulSet does not exist',
    'no StatefulSet web',
    'leader, follower, follower',
    { statefulSets: ['web'] },
  ],
])(
  'a rolling restart refuses to begin, and says why, if the user must first fix the ensemble or the arguments (case: %s)',
  (_case, message, pods, options) => {
    expect(plan(pods, options)).toEqual({ kind: 'refuse', message: expect.stringContaining(message) });
  },
);

it.each<[string, string, string, Options?]>([
  [
    'all pods that were not skipped have restarted',
    '2 pods restarted and rejoined: zk-0, zk-1; skipped zk-2',
    'leader restarted, follower restarted, follower',
    { skippedPods: ['zk-2'] },
  ],
  [
    '--outdated finds no outdated pod',
    'no pod needed a restart',
    'leader, follower, follower',
    { outdatedOnly: true },
  ],
])(
  'a rolling restart ends with a summary when no pod is left to restart (case: %s)',
  (_case, message, pods, options) => {
    expect(plan(pods, options)).toEqual({ kind: 'done', message: expect.stringContaining(message) });
  },
);

it('a rolling restart deletes the pod of a running member only if the other serving voters form a majority', async () => {
  const state = fc.constantFrom(
    'follower',
    'follower',
    'follower',
    'observer',
    'electing',
    'crashed',
    'silent',
    'follower stopping',
    'missing',
  );
  const pod = fc.tuple(state, fc.constantFrom('', '', ' restarted')).map((words) => words.join(''));
  const property = fc.property(fc.array(pod, { minLength: 2, maxLength: 5 }), (pods) => {
    const step = plan(pods.join(', '));
    if (step.kind !== 'restart') return;
    const index = Number(step.pod.slice('zk-'.length));
    const voting = pods.filter((words, other) => other !== index && /^follower( restarted)?$/.test(words));
    expect(pods[index]).not.toContain('restarted');
    if (pods[index] !== 'crashed') expect(voting.length).toBeGreaterThan(pods.length / 2);
  });
  await fc.assert(property, { numRuns: 1_000 });
});

it('a rolling restart rejects a pod listing that was cut off before its end', () => {
  expect(parsePodListing('set|zk|zk-headless|3\npod|zk-0|zk')).toBeUndefined();
});

it.each<[string, number, boolean, RestartStep['kind']]>([
  ['electing outdated, electing outdated, electing outdated', 60, true, 'restart'],
  ['electing restarted, electing outdated, electing outdated', 60, true, 'restart'],
  ['electing outdated, electing outdated, electing outdated', 59, true, 'blocked'],
  ['electing outdated, electing outdated, electing outdated', 60, false, 'blocked'],
  [
    'electing outdated ephemeral, electing outdated ephemeral, electing outdated ephemeral',
    60,
    true,
    'blocked',
  ],
  ['electing outdated unreported, electing outdated unreported', 60, true, 'blocked'],
  ['silent outdated, silent outdated, electing outdated', 60, true, 'blocked'],
  [
    'electing restarted, electing outdated, leader outdated, follower outdated, follower outdated',
    60,
    true,
    'wait',
  ],
])(
  'an update gets through to members that have had no quorum for a minute (%s, after %d s, --outdated: %s)',
  (pods, seconds, outdatedOnly, kind) => {
    expect(plan(pods, { outdatedOnly, nowMs: Date.parse(NOW) + seconds * 1_000 }).kind).toBe(kind);
  },
);

it.each<[string, RestartStep['kind'], Options?]>([
  ['standalone ephemeral', 'blocked'],
  ['leader ephemeral, follower ephemeral', 'blocked', { withoutQuorum: true }],
  ['electing ephemeral, crashed ephemeral, crashed ephemeral', 'blocked'],
  ['electing ephemeral, electing ephemeral, electing ephemeral', 'blocked', { withoutQuorum: true }],
  ['leader ephemeral, follower ephemeral stopping, crashed ephemeral', 'blocked', { onlyPod: 'zk-2' }],
  ['electing, electing, electing', 'blocked', { observers: 'crashed ephemeral unidentified' }],
  ['leader, follower, follower', 'restart', { observers: 'crashed ephemeral unidentified' }],
  ['leader ephemeral, follower ephemeral, crashed ephemeral', 'restart'],
  ['electing ephemeral empty, electing ephemeral', 'restart', { withoutQuorum: true }],
  ['standalone unreported', 'restart'],
  ['standalone on-empty-dir', 'blocked'],
  ['standalone ephemeral on-claim', 'restart'],
  ['leader ephemeral, follower ephemeral marked, follower ephemeral', 'blocked', { onlyPod: 'zk-2' }],
  ['leader ephemeral, follower ephemeral marked, follower ephemeral', 'restart', { onlyPod: 'zk-1' }],
  ['leader ephemeral, electing ephemeral restarted, follower ephemeral', 'wait'],
])('a pod loses its data only while a quorum of the others has it (%s: %s)', (pods, kind, options) => {
  const step = plan(pods, options);
  expect([step.kind, step.message.includes('no persistent volume')]).toEqual([kind, kind === 'blocked']);
});

it('a new pod whose supervisor has not opened its port yet is starting', () => {
  expect(plan('closed restarted, follower, leader')).toEqual({ kind: 'wait', message: 'zk-0 is starting' });
});
