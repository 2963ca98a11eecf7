import { expect, it } from 'vitest';
import type { MemberStatus } from '../../../../src/quorum/member-status.ts';
import type { Peer } from '../../../../src/quorum/peer.ts';
import { UNCONFIRMED_DIFFERENCE } from '../../../../src/quorum/replica-sample.ts';
import type { MemberData } from '../../../../src/quorum/restart/discard-data.ts';
import { type PodListing, parsePodListing } from '../../../../src/quorum/restart/pod-listing.ts';
import { planVolumeReplacement } from '../../../../src/quorum/restart/replace-volume.ts';
import { parseVolumeListing } from '../../../../src/quorum/restart/volume-listing.ts';
import { createPeer } from '../peer.ts';

const NOW = '2026-01-02T03:04:05Z';
const WAITING = { for: 'their volumes were rolled back', since: NOW, remedy: 'run restore --join' };
const held = (data: object) => ({
  waiting: { ...WAITING, hasData: true, data: { restored: 0, history: 'a', isDifferent: false, ...data } },
});

const timeline = (committed: string, parent?: string) => ({
  timeline: { committed, epochs: parent === undefined ? [] : [{ epoch: 5, id: 'x', parent }] },
});

/** What a member reports for each word in the description of a pod. */
const WORDS: Record<string, { peer?: Partial<Peer>; status?: Partial<MemberStatus>; data?: MemberData }> = {
  leader: { peer: { mode: 'leader', report: { entrypoint: {}, zookeeper: { zxid: '0x500000001' } } } },
  follower: { peer: { mode: 'follower' } },
  observer: { peer: { mode: 'observer' } },
  standalone: { peer: { mode: 'standalone' } },
  syncing: { peer: { isElecting: true } },
  stopping: { peer: { isStopping: true } },
  unverified: { peer: { status: undefined } },
  empty: { status: { volume: 'empty' } },
  restoring: { status: { isRestorePending: true, waiting: true } },
  switched: { status: { restored: 9, waiting: true } },
  restored: { status: { restored: 5 } },
  'restored-anew': { status: { restored: 5, history: { id: 'c', origin: 'restore', since: NOW } } },
  'began-empty': { status: { history: { id: 'b', origin: 'empty', since: NOW } } },
  uncompared: { data: { data: undefined } },
  removed: { status: { isRemoved: true } },
  diverged: { status: { waiting: true }, data: { waiting: WAITING } },
  held: { peer: { isOnHold: true, status: undefined }, data: held({}) },
  newer: { data: held({ isDifferent: true }) },
  'went-on': { status: timeline('500000001', '400000005') },
  behind: { status: timeline('400000005') },
  abandoned: { status: timeline('400000009') },
  'held-behind': { data: held(timeline('400000005')) },
  'held-abandoned': { data: held(timeline('400000009')) },
  'other-history': { data: held({ history: 'b' }) },
  odd: { data: { data: { result: 'different', isOdd: true } } },
  differs: { data: { data: { result: 'different', isOdd: false } } },
  suspect: { data: { data: { result: 'unknown', reason: UNCONFIRMED_DIFFERENCE } } },
};

interface Options {
  readonly pod?: string;
  readonly observers?: string;
  readonly templates?: string;
  readonly records?: readonly string[];
  readonly isDryRun?: boolean;
}

/**
 * Plans the next step for zk-1. `description` has one entry per pod, starting with zk-0. An entry consists of keys of
 * WORDS, and of these words:
 * - for the pod: `crashing`, `pending`, `missing`, `terminating`, `outdated` or `new-pod`
 * - for its PVCs: `deleted-pvcs`, `deleted-data`, `no-pvcs` or `new-pvcs`
 */
function plan(
  description: string,
  { pod = 'zk-1', observers, templates, records = [], isDryRun = false }: Options = {},
) {
  const voters = description.split(', ').map((_, index) => index + 1);
  const lines = [...records, 'end'];
  const peers: Peer[] = [];
  const memberData = new Map<string, MemberData>();
  const addPod = (set: string, ordinal: number, words: readonly string[]) => {
    const name = `${set}-${ordinal}`;
    const has = (...some: string[]) => some.some((word) => words.includes(word));
    const merge = (key: 'peer' | 'status' | 'data') =>
      Object.assign({}, ...words.map((word) => WORDS[word]?.[key]));
    for (const claim of has('no-pvcs') ? [] : [`data-${name}`, `log-${name}`]) {
      const isDeleted = has('deleted-pvcs') || (has('deleted-data') && claim.startsWith('data'));
      lines.push(`claim|${claim}|uid-${claim}|${isDeleted ? NOW : ''}|fast|2026-01-01T00:00:00Z`);
      if (!has('new-pvcs')) lines.push(`initial|uid-${claim}`);
    }
    const isDown = has('crashing', 'pending', 'missing');
    const status = { voters, volume: 'data', waiting: false, history: { id: 'a' }, ...merge('status') };
    const peer = createPeer(ordinal + 1, isDown ? undefined : status, merge('peer'));
    // With a static server list, the voters do not know an observer that is down.
    if (set === 'zk' || !isDown)
      peers.push({
        ...peer,
        member: { ...peer.member, host: name, role: set === 'zk' ? 'participant' : 'observer' },
      });
    memberData.set(name, { ...(peer.mode && { data: { result: 'same' } }), ...merge('data') });
    if (has('missing')) return;
    if (!has('new-pod')) lines.push(`initial|uid-${name}`);
    const state = `${has('pending') ? 'Pending' : 'Running'}|${has('terminating') ? NOW : ''}|${peer.mode ? 'True' : 'False'}`;
    lines.push(
      `pod|${name}|${set}|zk|zookeeper|${state}|uid-${name}|10.0.0.1|${has('outdated') ? 'v1' : 'v2'}|${NOW}|${has('crashing') ? 'CrashLoopBackOff' : ''}`,
      `user|${name}|${has('pending') ? '' : 'node'}|data-${name} log-${name} shared`,
    );
  };
  for (const [set, first, pods] of [
    ['zk', 0, description],
    ['zk-observer', 100, observers],
  ] as const) {
    const entries = pods?.split(', ') ?? [];
    lines.push(`set|${set}|zk|${entries.length}|${first}|RollingUpdate||v2||1|1`);
    lines.push(`templates|${set}|${templates ?? 'data log|fast fast|data log shared|/zk /zk/log /my files'}`);
    for (const [index, entry] of entries.entries()) addPod(set, first + index, entry.split(' '));
  }
  const text = [...lines, 'claim|shared|uid-shared||fast', 'initial|uid-shared'].join('\n');
  const step = planVolumeReplacement({
    listing: parsePodListing(text) as PodListing,
    volumes: parseVolumeListing(text),
    localStatefulSet: 'zk',
    directories: ['/zk/data', '/zk/log'],
    foreignPods: [],
    nowMs: Date.parse(NOW),
    ...{ pod, voters, peers, memberData, isDryRun },
  });
  return step.kind === 'delete-claims' ? `delete ${step.claims.join(' ')}` : `${step.kind}: ${step.message}`;
}

const HEALTHY = 'leader, follower, follower';

it.each([
  HEALTHY,
  'follower, leader, follower',
  'leader, crashing, follower',
  'leader, pending, follower',
  'leader, missing, follower',
  'leader, held, follower',
  'leader went-on, held held-behind, follower',
  'leader went-on, syncing behind, follower',
  'leader, follower restored, follower restored',
  'leader restored-anew, held newer, follower restored-anew',
  'leader, follower odd, follower',
  'leader, crashing, follower outdated',
  'leader, crashing, follower deleted-pvcs',
  'leader, crashing, crashing, follower, follower',
])(
  'all PVCs from the templates, and no others, are deleted if the others have all data (pods: %s)',
  (pods) => {
    expect(plan(pods)).toBe('delete data-zk-1 log-zk-1');
  },
);

it.each([
  ['leader, follower', 'one of two voters'],
  ['leader, follower, crashing', 'no quorum without zk-1'],
  ['syncing, crashing, crashing', 'no quorum without zk-1'],
  ['leader, follower, follower stopping', 'zk-2 is stopping'],
  ['leader, follower, follower empty', 'zk-2 has no data yet'],
  ['leader, follower, follower unverified', 'no quorum without zk-1'],
  ['leader, follower deleted-pvcs, syncing', 'no quorum without zk-1'],
  ['follower, crashing, follower', '0 members report that they are the leader'],
  ['leader, crashing, syncing, follower, follower', 'zk-2 is not serving with all data yet'],
  ['leader, follower, pending, follower, follower', 'another voter is down'],
  ['leader, restoring, follower', 'a restore is in progress on zk-1'],
  ['leader, follower, restoring, follower, follower', 'a restore is in progress on zk-2'],
  ['leader, crashing, switched, follower, follower', 'a restore is in progress on zk-2'],
  ['leader, follower, follower uncompared', 'zk-2 did not report on its data'],
  ['leader, diverged, follower', 'rolled back; run restore --join'],
  ['leader, held newer, follower', 'on hold with data that the others lack'],
  ['leader went-on, held held-abandoned, follower', 'on hold with data that the others lack'],
  ['leader went-on, syncing abandoned, follower', 'zk-1 has data that the others lack'],
  // This member got a new volume after the restore, so it has the restored history without a record of the restore.
  ['leader went-on restored, syncing abandoned, follower restored', 'zk-1 has data that the others lack'],
  [
    'leader went-on restored, held held-abandoned, follower restored',
    'on hold with data that the others lack',
  ],
  ['leader restored, held newer, follower restored', 'on hold with data that the others lack'],
  ['leader, held other-history, follower', 'on hold with data that the others lack'],
  ['leader, follower, follower odd', 'replace-volume zk-2'],
  ['leader differs, follower differs, follower differs', 'zk-1 may have the right data'],
  ['leader differs, crashing, follower differs', 'zk-1 may have the right data'],
  ['leader suspect, follower suspect, follower', 'zk-1 may have the right data'],
  ['leader, follower, follower deleted-data', 'finish that first with kubectl zk replace-volume zk-2'],
  ['leader outdated, follower, follower', 'rolling out an update of zk'],
])('nothing is deleted while an acknowledged write could be lost (pods: %s)', (pods, reason) => {
  expect(plan(pods)).toMatch(new RegExp(`^blocked: .*${reason}`));
});

it.each<[string, string, Options, RegExp]>([
  ['the only member', 'standalone', { pod: 'zk-0' }, /^blocked: .*only copy/],
  ['the only voter', 'leader', { pod: 'zk-0', observers: 'observer' }, /^blocked: .*only copy/],
  ['an unknown pod', HEALTHY, { pod: 'zk-3' }, /^refuse: zk-3 is not a pod of this ensemble/],
  ['a pod of another StatefulSet', HEALTHY, { pod: 'web-0', records: ['set|web|zk|1'] }, /^foreign/],
  ['a removed member', 'leader, follower removed, follower', {}, /^refuse: zk-1 was removed/],
  ['no templates', HEALTHY, { templates: '||own|/zk' }, /^refuse: .*no volumeClaimTemplates/],
  [
    'a log on another PVC',
    HEALTHY,
    { templates: 'data||data own|/zk /zk/log/' },
    /^refuse: \/zk\/log is on the volume own/,
  ],
  ['a PVC in use', HEALTHY, { records: ['user|debug|node|log-zk-1'] }, /^refuse: the pod debug also uses/],
  [
    'a mistyped class',
    HEALTHY,
    { templates: 'data|fsat', records: ['classes|fast'] },
    /^refuse: the StorageClass fsat/,
  ],
  ['a class that cannot be looked up', HEALTHY, { templates: 'data|new' }, /^delete data-zk-1$/],
  ['a dry run', HEALTHY, { isDryRun: true }, /^done: Dry run/],
  ['a dry run without a quorum', 'leader, follower, crashing', { isDryRun: true }, /^blocked/],
])('the request is validated before any change (case: %s)', (_case, pods, options, expected) => {
  expect(plan(pods, options)).toMatch(expected);
});

it.each([
  [HEALTHY, 'observer', /^delete data-zk-observer-100 log-zk-observer-100$/],
  ['leader, follower, crashing', 'crashing', /^delete data-zk-observer-100/],
  ['crashing, crashing, syncing', 'syncing', /^blocked: .*no quorum/],
  [HEALTHY, 'observer new-pod new-pvcs', /^done/],
])(
  'an observer is replaced only while the voters have a quorum (voters: %s; observer: %s)',
  (pods, observers, expected) => {
    expect(plan(pods, { pod: 'zk-observer-100', observers })).toMatch(expected);
  },
);

it.each([
  ['follower deleted-data', /^delete log-zk-1$/],
  ['follower deleted-pvcs', /^delete-pod/],
  ['pending no-pvcs', /^delete-pod/],
  ['follower stopping terminating deleted-pvcs', /^wait: zk-1 is terminating/],
  ['missing no-pvcs', /^wait: zk-1 has not been created/],
  ['pending new-pod deleted-pvcs', /^wait: the PVC data-zk-1 is still terminating/],
  ['pending new-pod no-pvcs', /^delete-pod: it was created before/],
  ['follower new-pod deleted-pvcs', /^delete-pod: it got the old PVC/],
  ['pending new-pod new-pvcs', /^wait: .*Pending/],
  ['syncing empty new-pod new-pvcs', /^wait/],
  ['follower empty new-pod new-pvcs', /^wait: zk-1 has not finished its sync/],
  ['follower odd new-pod new-pvcs', /^wait: zk-1 has data that differs/],
  ['follower new-pod new-pvcs', /^done: zk-1 .* new volume: data-zk-1 \(StorageClass fast\), log-zk-1/],
])(
  'the replacement continues from any state, and ends only when the member serves on new PVCs (zk-1: %s)',
  (state, expected) => {
    expect(plan(`leader, ${state}, follower`)).toMatch(expected);
  },
);

it.each([
  ['leader, follower deleted-pvcs, follower deleted-pvcs', 'zk-1'],
  ['leader, follower deleted-pvcs, crashing deleted-pvcs', 'zk-2'],
])('exactly one of two interrupted replacements may continue (pods: %s)', (pods, first) => {
  expect(['zk-1', 'zk-2'].filter((pod) => plan(pods, { pod }).startsWith('delete-pod'))).toEqual([first]);
});

it.each([
  ['leader began-empty, pending, follower', /^blocked: .*may have the only copy of the earlier data/],
  ['leader, follower deleted-pvcs, crashing', /^blocked: .*do not delete that pod/],
  ['leader, follower odd, follower, follower, crashing', /^delete data-zk-1/],
])(
  'data that may exist nowhere else is kept, and wrong data does not block a repair (%s)',
  (description, step) => {
    expect(plan(description)).toMatch(step);
  },
);
