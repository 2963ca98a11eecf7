import { describe, expect, it } from 'vitest';
import { checkPreviousRollback } from '../../../src/controller/hooks/previous-chart.ts';
import { checkSize } from '../../../src/controller/hooks/size.ts';
import { rollOut } from '../../../src/controller/roll-out.ts';
import { describeOutdatedPods } from '../../../src/operations/cluster/outdated-pods.ts';
import { restart } from '../../../src/operations/restart.ts';
import { PAUSE_ANNOTATION } from '../../../src/operations/upgrade-status/pause.ts';
import { loadRelease } from '../../../src/operations/upgrade-status/release.ts';
import { deletions, healthy, type State, Voters } from './voters.ts';

const TIMEOUT_MS = 600_000;
const OPTIONS = { timeoutMs: TIMEOUT_MS };
const EMPTY_DIR = { name: 'data', emptyDir: {} };

describe('a roll-out', () => {
  it.each<[string, State[], string[]]>([
    ['the leader last', ['serving', 'serving', 'serving'], deletions(1, 2, 0)],
    ['a crashing voter first', ['serving', 'serving', 'crashing'], deletions(2, 1, 0)],
    ['every pod if all crash', ['crashing', 'crashing', 'crashing'], deletions(0, 1, 2)],
    ['two voters', ['serving', 'serving'], deletions(1, 0)],
    ['a single server', ['serving'], deletions(0)],
    ['a removed member, so that it joins again', ['serving', 'serving', 'removed'], deletions(2, 1, 0)],
  ])('replaces %s', async (_, states, changes) => {
    const voters = new Voters(states);
    await rollOut(voters.session, 'zk', OPTIONS);
    expect(voters.changes).toEqual(changes);
  });

  it('neither restarts nor waits if the template is unchanged', async () => {
    const voters = Object.assign(healthy(3), { revision: 'old' });
    await rollOut(voters.session, 'zk', OPTIONS);
    expect([voters.changes, voters.nowMs]).toEqual([[], 0]);
  });

  it.each<[string, State[], string[]]>([
    ['every pod is outdated', ['serving', 'held', 'serving'], ['old', 'old', 'old']],
    ['its pod is outdated', ['serving', 'held', 'serving'], ['new', 'old', 'new']],
    ['another pod is outdated', ['serving', 'held', 'serving'], ['old', 'new', 'new']],
    ['there is no quorum', ['serving', 'held'], ['new', 'new']],
  ])('fails at once while a member is on hold and %s, also in a second run', async (_, states, revisions) => {
    const voters = new Voters(states);
    for (const [id, pod] of voters.pods.entries()) pod.revision = revisions[id] ?? '';
    await expect(rollOut(voters.session, 'zk', OPTIONS)).rejects.toThrow('kubectl zk release zk-1 -n db');
    await expect(rollOut(voters.session, 'zk', OPTIONS)).rejects.toThrow('kubectl zk release zk-1 -n db');
    expect([voters.changes, voters.nowMs]).toEqual([[], 0]);
  });

  it('succeeds at once, and names the member on hold, if no pod is outdated', async () => {
    const voters = Object.assign(new Voters(['serving', 'held', 'serving']), { revision: 'old' });
    await rollOut(voters.session, 'zk', OPTIONS);
    expect([voters.changes, voters.nowMs]).toEqual([[], 0]);
    expect(voters.output.at(-1)).toMatch(/on hold: zk-1$/);
  });

  it('fails if the last pod crashes with the new template, although no pod is outdated', async () => {
    const voters = new Voters(['serving', 'held', 'serving', 'serving', 'misconfigured']);
    voters.revision = 'old';
    await expect(rollOut(voters.session, 'zk', OPTIONS)).rejects.toThrow('ZK-CONFIG-001');
  });

  it.each<[State, string, boolean]>([
    ['crashing', 'ZK-CONFIG-001', true],
    ['pending', 'gave up after 600 s', false],
  ])(
    'stops after the first new pod if that is %s, also in a second run',
    async (newState, cause, isEarly) => {
      const voters = Object.assign(healthy(3), { newState });
      await expect(rollOut(voters.session, 'zk', OPTIONS)).rejects.toThrow(cause);
      expect(voters.nowMs < TIMEOUT_MS).toBe(isEarly);
      await expect(rollOut(voters.session, 'zk', OPTIONS)).rejects.toThrow(cause);
      expect(voters.changes).toEqual(deletions(1));
    },
  );

  it.each<[string, Voters]>([
    ['gave up', Object.assign(healthy(3), { newState: 'pending' })],
    ['too small', Object.assign(healthy(2), { silentQueries: Number.POSITIVE_INFINITY })],
  ])('names no flag of kubectl zk, which an upgrade does not have (%s)', async (cause, voters) => {
    await expect(rollOut(voters.session, 'zk', OPTIONS)).rejects.toThrow(
      new RegExp(`^(?!.*--without).*${cause}`, 's'),
    );
  });

  it.each([4, 30])(
    'replaces two voters although the first %d queries get no answer',
    async (silentQueries) => {
      const voters = Object.assign(healthy(2), { silentQueries });
      await rollOut(voters.session, 'zk', OPTIONS);
      expect(voters.changes).toEqual(deletions(1, 0));
    },
  );

  it('does not remove a member that joins while the membership is queried', async () => {
    const voters = Object.assign(healthy(3), { revision: 'old' });
    voters.onQuery = () => {
      voters.pods[3] = { state: 'serving', revision: 'old', uid: 3 };
      Object.assign(voters, { replicas: 4, ids: [0, 1, 2, 3] });
    };
    await rollOut(voters.session, 'zk', OPTIONS);
    expect(voters.changes).toEqual([]);
  });

  it.each<[string, State, string, string[]]>([
    ['spares', 'misconfigured', '04:00', []],
    ['spares', 'crashing', '04:00', []],
    ['replaces', 'crashing', '03:01', deletions(2)],
  ])('%s a member that stops while a new pod from 03:00 is %s, at %s', async (_, state, time, changes) => {
    const voters = new Voters(['serving', state, 'crashing']);
    Object.assign(voters.pods[1] ?? {}, { revision: 'new' });
    Object.assign(voters.pods[2] ?? {}, { downSince: `2026-01-31T${time}:00Z` });
    await expect(rollOut(voters.session, 'zk', OPTIONS)).rejects.toThrow(
      changes.length === 0 ? 'zk-2 keeps its pod template' : 'ZK-CONFIG-001',
    );
    expect(voters.changes).toEqual(changes);
  });

  it('replaces no pod while voters outside the cluster are down, and the quorum needs every pod', async () => {
    const voters = Object.assign(healthy(3), { ids: [0, 1, 2, 3, 4], externalIds: [3, 4] });
    await expect(rollOut(voters.session, 'zk', OPTIONS)).rejects.toThrow('would have no quorum');
    expect(voters.changes).toEqual([]);
  });

  it.each<[string, Voters]>([
    ['replace a pod', healthy(3)],
    ['remove a member', Object.assign(healthy(3), { ids: [0, 1, 2, 3], revision: 'old' })],
    [
      'bring a member back',
      Object.assign(new Voters(['serving', 'serving', 'removed']), { revision: 'old' }),
    ],
  ])('does not %s while it is paused', async (_, voters) => {
    voters.annotations = { [PAUSE_ANNOTATION]: 'yes' };
    await expect(rollOut(voters.session, 'zk', OPTIONS)).rejects.toThrow('the rollout is paused');
    expect(voters.changes).toEqual([]);
  });

  it.each([
    ['true', 'old', []],
    ['false', 'new', deletions(1, 2, 0)],
  ])('succeeds if the pause annotation is %s and the template is %s', async (value, revision, changes) => {
    const voters = Object.assign(healthy(3), { revision, annotations: { [PAUSE_ANNOTATION]: value } });
    await rollOut(voters.session, 'zk', OPTIONS);
    expect(voters.changes).toEqual(changes);
  });

  it('obeys a pause that comes while a member approves the next pod', async () => {
    const voters = healthy(3);
    const { cluster } = voters.session;
    const { exec } = cluster;
    cluster.exec = (pod, command, options) => {
      if (command.includes('plan-restart')) voters.annotations = { [PAUSE_ANNOTATION]: 'true' };
      return exec(pod, command, options);
    };
    await expect(rollOut(voters.session, 'zk', OPTIONS)).rejects.toThrow('the rollout is paused');
    expect(voters.changes).toEqual([]);
  });

  it('does not delete a pod on an approval from before an outage of the API server', async () => {
    const voters = healthy(3);
    const { cluster } = voters.session;
    const { exec, get } = cluster;
    cluster.exec = (pod, command, options) => {
      if (command.includes('plan-restart'))
        cluster.get = (types, query) => {
          Object.assign(cluster, { exec, get });
          voters.nowMs += 40_000;
          Object.assign(voters.pods[2] ?? {}, { state: 'held' });
          return get(types, query);
        };
      return exec(pod, command, options);
    };
    await expect(rollOut(voters.session, 'zk', OPTIONS)).rejects.toThrow('zk-2 is on hold');
    expect(voters.changes).toEqual([]);
  });

  it('waits for a member that it brings back after the pods were replaced', async () => {
    const voters = Object.assign(healthy(5), { revision: 'old', newState: 'crashing' });
    let queries = 0;
    voters.onQuery = () => {
      queries += 1;
      if (queries === 2) Object.assign(voters.pods[4] ?? {}, { state: 'removed' });
    };
    await expect(rollOut(voters.session, 'zk', OPTIONS)).rejects.toThrow('ZK-CONFIG-001');
    expect(voters.changes).toEqual(deletions(4));
  });

  it('deletes no further pod once its signal is aborted', async () => {
    const voters = healthy(3);
    const controller = new AbortController();
    voters.onDelete = () => controller.abort(new Error('enough'));
    await expect(rollOut(voters.session, 'zk', { ...OPTIONS, signal: controller.signal })).rejects.toThrow(
      'enough',
    );
    expect(voters.changes).toEqual(deletions(1));
  });

  it('is not confused by another ensemble that has the name of its observers', async () => {
    const voters = healthy(3);
    voters.otherPods.push({
      kind: 'StatefulSet',
      metadata: { name: 'zk-observer' },
      spec: { serviceName: 'other' },
      status: { updateRevision: 'other' },
    });
    await rollOut(voters.session, 'zk', OPTIONS);
    expect(voters.changes).toEqual(deletions(1, 2, 0));
  });

  it('waits until a restore is over', async () => {
    const voters = Object.assign(healthy(3), { restoringUntilMs: 200_000 });
    voters.onDelete = () => expect(voters.nowMs).toBeGreaterThanOrEqual(200_000);
    await rollOut(voters.session, 'zk', OPTIONS);
    expect(voters.changes).toEqual(deletions(1, 2, 0));
  });

  it('fails early if the StatefulSet cannot create a pod', async () => {
    const voters = Object.assign(healthy(3), { revision: 'old', replicas: 4 });
    const message = 'create Pod zk-3 in StatefulSet zk failed error: exceeded quota';
    voters.otherPods.push({
      kind: 'Event',
      metadata: { name: 'a' },
      involvedObject: { name: 'zk' },
      type: 'Warning',
      message,
    });
    await expect(rollOut(voters.session, 'zk', OPTIONS)).rejects.toThrow(message);
    expect(voters.nowMs).toBeLessThan(TIMEOUT_MS);
  });

  it('starts over if a second upgrade changes the template meanwhile', async () => {
    const voters = healthy(3);
    voters.onDelete = () => {
      voters.revision = 'newer';
    };
    await rollOut(voters.session, 'zk', OPTIONS);
    expect(voters.pods.map(({ revision }) => revision)).toEqual(['newer', 'newer', 'newer']);
    // The leader still goes last.
    expect(voters.changes).toEqual(deletions(1, 1, 2, 0));
  });

  it.each([
    [false, ['scale 3', ...deletions(1, 2, 0)]],
    [true, deletions(1, 2, 0)],
  ])('goes on after a fourth voter has lost its pod (static membership: %s)', async (isStatic, changes) => {
    const voters = Object.assign(healthy(3), { ids: [0, 1, 2, 3], isStatic });
    await rollOut(voters.session, 'zk', OPTIONS);
    expect(voters.changes).toEqual(changes);
  });

  it('removes a member without a pod even if the first queries get no answer', async () => {
    const voters = Object.assign(healthy(3), { ids: [0, 1, 2, 3, 4], revision: 'old', silentQueries: 7 });
    await rollOut(voters.session, 'zk', OPTIONS);
    expect(voters.changes).toEqual(['scale 3']);
  });

  it('fails if no member confirms the membership', async () => {
    const voters = Object.assign(healthy(3), { silentQueries: Number.POSITIVE_INFINITY });
    await expect(rollOut(voters.session, 'zk', OPTIONS)).rejects.toThrow('no member confirms');
  });

  it('accepts the pause while a static list grows from two voters to three', async () => {
    const voters = Object.assign(healthy(3), { ids: [0, 1], isStatic: true, newVoter: 2 });
    voters.pods[2] = { state: 'serving', revision: 'new', uid: 2 };
    await rollOut(voters.session, 'zk', OPTIONS);
    expect(voters.changes).toEqual(deletions(1, 0));
  });

  it('`restart` without --outdated leaves crashing pods alone if no member can be asked', async () => {
    const voters = new Voters(['crashing', 'crashing', 'crashing']);
    await expect(restart(voters.session, 'zk', { timeout: TIMEOUT_MS })).rejects.toThrow(
      'no member can confirm',
    );
  });
});

describe('pods whose data is deleted with them', () => {
  const CRASHING: State[] = ['crashing', 'crashing', 'crashing'];
  const claim = { persistentVolumeClaim: { claimName: 'mine' } };

  it.each<[string, State[], Partial<Voters>?]>([
    ['all crash', CRASHING],
    ['two of three crash', ['serving', 'crashing', 'crashing']],
    ['there is a single server', ['serving']],
    ['there are two voters', ['serving', 'serving']],
    ['a server that was never Ready has been killed', ['misconfigured'], { exitCode: 137 }],
    ['a PVC has other files', CRASHING, { volumes: [EMPTY_DIR, { name: 'backups', ...claim }] }],
    ['the emptyDir has another name', CRASHING, { volumes: [{ name: 'datadir', emptyDir: {} }] }],
    ['the PVC is ephemeral', CRASHING, { volumes: [{ name: 'data', ephemeral: {} }] }],
  ])('stay if %s', async (_, states, fields) => {
    const voters = Object.assign(new Voters(states), { volumes: [EMPTY_DIR] }, fields);
    const reason = /has no persistent volume.*delete the pod yourself/;
    await expect(rollOut(voters.session, 'zk', OPTIONS)).rejects.toThrow(reason);
    const flags = { outdated: true, withoutQuorum: true, timeout: TIMEOUT_MS } as const;
    await expect(restart(voters.session, 'zk', flags)).rejects.toThrow(reason);
    expect(voters.changes).toEqual([]);
  });

  it.each<[string, State[], Partial<Voters>?]>([
    ['all is well', ['serving', 'serving', 'serving']],
    ['the others have a quorum', ['serving', 'serving', 'crashing']],
    ['no container has started', ['pending', 'pending', 'pending']],
    ['the settings have been refused from the start', ['misconfigured', 'misconfigured', 'misconfigured']],
    ['the data is on an existing PVC', ['serving'], { volumes: [{ name: 'data', ...claim }] }],
    ['the data is on the node', CRASHING, { volumes: [{ name: 'datadir', hostPath: { path: '/zk' } }] }],
  ])('are replaced if %s', async (_, states, fields) => {
    const voters = Object.assign(new Voters(states), { volumes: [EMPTY_DIR] }, fields);
    await rollOut(voters.session, 'zk', OPTIONS);
    expect(voters.changes.toSorted()).toEqual(deletions(...states.keys()));
  });

  it('no longer block the upgrade once the user has deleted them', async () => {
    const voters = Object.assign(healthy(1), { volumes: [EMPTY_DIR] });
    await voters.session.cluster.delete('pods', ['zk-0']);
    await rollOut(voters.session, 'zk', OPTIONS);
    expect(voters.changes).toEqual(deletions(0));
  });
});

describe('the Job before a rollback that can delete PVCs', () => {
  const check = (voters: Voters, count: number) =>
    checkPreviousRollback(voters.session, 'zk', { voters: count, observers: 0 }, { UPGRADE_RELEASE: 'shop' });

  it.each<[string, State[], number, Partial<Voters>]>([
    ['a healthy scale-down', ['serving', 'serving', 'serving'], 1, {}],
    ['the removal of a crashing voter', ['serving', 'serving', 'crashing'], 1, {}],
    ['the same size without a quorum', ['crashing', 'crashing', 'crashing'], 3, {}],
    ['more voters on a static list', ['crashing', 'crashing', 'crashing'], 5, { isStatic: true }],
    [
      'the removal of pods that never joined',
      ['serving', 'pending', 'pending'],
      1,
      { ids: [0], reconfigState: 'later' },
    ],
  ])('allows %s', async (_, states, count, fields) => {
    const voters = Object.assign(new Voters(states), fields);
    await check(voters, count);
    expect(voters.changes).toEqual([]);
  });

  it.each<[State[], Partial<Voters>, string]>([
    [['held', 'serving', 'serving'], {}, 'bring zk-0 back'],
    [['held', 'serving', 'serving'], { isOrphaned: true }, 'bring zk-0 back'],
    [['serving', 'crashing', 'crashing'], {}, 'only while the ensemble has a quorum'],
    [['serving', 'serving', 'serving'], { markedId: 0 }, 'replace-volume zk-0'],
    [['serving', 'serving', 'serving'], { readSizeCode: 69 }, 'would not leave'],
    [['serving', 'serving', 'serving'], { isStatic: true }, 'cannot change from 3 to 1'],
  ])('refuses to keep only the first of %j with %j', async (states, fields, reason) => {
    await expect(check(Object.assign(new Voters(states), fields), 1)).rejects.toThrow(
      new RegExp(`${reason}.*name=shop,status=pending-rollback -n db`, 's'),
    );
  });
});

describe('the Job before a managed upgrade', () => {
  const check = (voters: Voters, count: number, name = 'zk') =>
    checkSize(voters.session, name, { voters: count, observers: 0 });

  it.each<[number, number, Partial<Voters>]>([
    [3, 1, {}],
    [3, 1, { isOrphaned: true }],
    [3, 1, { markedId: 2 }],
    [5, 3, { markedId: 0 }],
    [5, 3, { readSizeCode: 69 }],
    [5, 4, { reconfigState: 'later' }],
    [3, 5, { readSizeCode: 69 }],
  ])('lets %d voters become %d with %j, and changes nothing', async (from, to, fields) => {
    const voters = Object.assign(healthy(from), fields);
    await check(voters, to);
    expect(voters.changes).toEqual([]);
  });

  it.each<[Partial<Voters>, string]>([
    [{ readSizeCode: 69 }, 'did not respond in time'],
    [{ readSizeCode: 69, isOrphaned: true }, 'did not respond in time'],
    [{ reconfigState: 'later' }, 'keep their static server list'],
  ])('refuses to delete a majority that would not leave (%j)', async (fields, reason) => {
    await expect(check(Object.assign(healthy(3), fields), 1)).rejects.toThrow(
      new RegExp(`${reason}.*kubectl zk scale 1 zk -n db`),
    );
  });

  it.each([
    [5, 3],
    [4, 3],
    [3, 2],
  ])('refuses %d to %d voters that would have to restart to leave their static list', async (from, to) => {
    await expect(check(Object.assign(healthy(from), { reconfigState: 'later' }), to)).rejects.toThrow(
      `First run: kubectl zk scale ${to} zk -n db --timeout 10m`,
    );
  });

  it('refuses to keep only a copy that is known to be wrong, because the other pods would go anyway', async () => {
    await expect(check(Object.assign(healthy(3), { markedId: 0 }), 1)).rejects.toThrow('replace-volume zk-0');
  });

  it('refuses that with a static server list too, but lets the wrong copy itself go', async () => {
    const createVoters = (markedId: number) => Object.assign(healthy(3), { markedId, isStatic: true });
    await expect(check(createVoters(0), 2)).rejects.toThrow('replace-volume zk-0');
    await expect(check(createVoters(2), 2)).resolves.toBeUndefined();
  });

  it.each<[State[], number[], string]>([
    [['held', 'serving', 'serving'], [0], 'now'],
    [['held', 'serving', 'serving'], [0], 'later'],
    [['held', 'serving', 'serving', 'crashing', 'serving'], [0, 1, 2], 'now'],
  ])(
    'refuses to scale down %j if the status counts only %j (%s)',
    async (states, countedIds, reconfigState) => {
      const voters = Object.assign(new Voters(states), { countedIds, reconfigState });
      await expect(check(voters, countedIds.length)).rejects.toThrow('does not know all current voters');
    },
  );

  it('does not report a missing quorum if no member answers', async () => {
    const voters = Object.assign(healthy(3), { silentQueries: Number.POSITIVE_INFINITY });
    await expect(check(voters, 1)).rejects.toThrow(
      'no member can confirm that the ensemble has a quorum (zk-2: no answer)',
    );
  });

  it('asks again if no member answers at first', async () => {
    await expect(check(Object.assign(healthy(3), { silentQueries: 6 }), 1)).resolves.toBeUndefined();
  });

  it.each<[State[], boolean, number]>([
    [['crashing', 'crashing', 'crashing'], false, 3],
    [['serving', 'serving', 'crashing'], true, 2],
  ])('lets %j (static: %s) become %d voters', async (states, isStatic, count) => {
    await expect(check(Object.assign(new Voters(states), { isStatic }), count)).resolves.toBeUndefined();
  });

  it.each<[State[], boolean, number, string]>([
    [['crashing', 'crashing', 'crashing'], false, 1, 'only while the ensemble has a quorum'],
    [['serving', 'held', 'held'], false, 1, 'only while the ensemble has a quorum'],
    [['crashing', 'serving', 'serving', 'serving', 'serving'], false, 1, 'bring zk-0 back first'],
    [['serving', 'serving', 'serving'], true, 5, 'cannot change from 3 to 5'],
    [['crashing', 'crashing', 'crashing'], true, 5, 'cannot change from 3 to 5'],
    [['serving', 'serving'], true, 1, 'cannot change from 2 to 1'],
    [['serving', 'held', 'serving'], true, 2, 'zk-1 is on hold'],
    [['serving', 'stalled', 'serving'], true, 2, 'zk-1 has a stalled volume'],
    [['stalled', 'serving', 'serving'], false, 1, 'zk-0 has a stalled volume'],
    [['stopping', 'serving', 'serving'], false, 1, 'zk-0 is stopping'],
  ])('does not let %j (static: %s) become %d voters', async (states, isStatic, count, reason) => {
    const voters = Object.assign(new Voters(states), { isStatic });
    await expect(check(voters, count)).rejects.toThrow(reason);
    expect(voters.changes).toEqual([]);
  });

  it('does not let a static list take a second step before the members have the first', async () => {
    const voters = Object.assign(healthy(4), { ids: [0, 1, 2], isStatic: true });
    await expect(check(voters, 5)).rejects.toThrow('cannot change from 3 to 5');
    await check(voters, 3);
  });

  it('does nothing before the first sync, when there is no StatefulSet', async () => {
    const voters = healthy(3);
    await check(voters, 1, 'other');
    expect(voters.changes).toEqual([]);
  });
});

describe('what `status` says about outdated pods', () => {
  const job = (phase: string, set = 'zk', kind = 'Job') => ({
    kind: 'Pod',
    metadata: {
      name: 'job-a',
      labels: { 'zk-upgrade-of': set },
      ownerReferences: [{ kind, name: 'job' }],
    },
    spec: { containers: [{ name: 'upgrade', args: ['roll-out', set] }] },
    status: { phase },
  });

  it.each<[Partial<Voters>, RegExp]>([
    [{ revision: 'old' }, /^$/],
    [{}, /^zk-0, zk-1, zk-2 have an outdated pod template, and nothing .*restart zk --outdated -n db$/s],
    [{ otherPods: [job('Running')] }, /the Job job is replacing them.*logs -f job-a/s],
    [{ otherPods: [job('Failed'), job('Running', 'other')] }, /nothing is replacing/],
    [{ otherPods: [job('Running', 'zk', 'ReplicaSet')] }, /the Deployment zk-rollout will replace them/],
    [{ otherPods: [job('Pending', 'zk', 'ReplicaSet')] }, /the Deployment zk-rollout will replace them/],
    [{ annotations: { [PAUSE_ANNOTATION]: 'true' } }, /^zk-0, zk-1, zk-2 have an outdated pod template\.$/],
    [{ strategy: 'RollingUpdate' }, /a rolling update is replacing them/],
  ])('%j', async (fields, text) => {
    const { session } = Object.assign(healthy(3), fields);
    const { pods, statefulsets } = await session.cluster.get(['pods', 'statefulsets']);
    const release = await loadRelease(session, 'zk');
    const lines =
      release && describeOutdatedPods(session, release.ensemble, { pods, statefulSets: statefulsets });
    expect(lines?.join('\n')).toMatch(text);
  });
});
