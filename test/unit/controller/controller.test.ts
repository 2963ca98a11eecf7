/** The controller of managed upgrades, and what Helm's hook and `status` make of its record. */
import { describe, expect, it } from 'vitest';
import { waitForController } from '../../../src/controller/hooks/wait.ts';
import { type ControllerOptions, runController } from '../../../src/controller/run.ts';
import {
  ForbiddenError,
  InterruptedError,
  NoAnswerError,
  RejectedError,
} from '../../../src/operations/session.ts';
import { describeController } from '../../../src/operations/upgrade-status/controller-state.ts';
import {
  formatRecordPatch,
  type RollOutRecord,
} from '../../../src/operations/upgrade-status/roll-out-record.ts';
import { CliError } from '../../../src/util/exit-codes.ts';
import { deletions, healthy, type State, Voters } from './voters.ts';

const MINUTE_MS = 60_000;
const PAUSED = { 'zk-entrypoint/rollout-paused': 'true' };
const RESUME = 'kubectl annotate statefulset zk zk-entrypoint/rollout-paused- -n db';
const METADATA = { name: 'zk-rollout' };

/** What happens to the cluster, by the minute. */
type Events = Record<number, () => unknown>;

function schedule(voters: Voters, events: Events): void {
  const pending = Object.entries(events).map(([minute, action]) => ({
    dueMs: voters.nowMs + Number(minute) * MINUTE_MS,
    action,
  }));
  voters.onSleep = () => {
    while (pending[0] !== undefined && pending[0].dueMs <= voters.nowMs) pending.shift()?.action();
  };
}

function storeRecord(voters: Voters, record: RollOutRecord): void {
  voters.otherPods[0] = { kind: 'ConfigMap', metadata: METADATA, ...formatRecordPatch(record) };
}

/** Runs a controller for an hour, and returns the minute in which it became Ready, and what it recorded. */
async function runForAnHour(voters: Voters, events: Events = {}, options: Partial<ControllerOptions> = {}) {
  const result = { readyMinute: undefined as number | undefined, records: [] as RollOutRecord[] };
  const startMs = voters.nowMs;
  const { sleep } = voters.session;
  schedule(voters, {
    ...events,
    60: () => {
      voters.session.sleep = () => Promise.reject(new InterruptedError());
    },
  });
  const controller = runController(voters.session, {
    name: 'zk',
    checksum: 'a',
    hasObservers: false,
    timeoutMs: 10 * MINUTE_MS,
    async writeRecord(record) {
      result.records.push(record);
      storeRecord(voters, record);
    },
    markReady() {
      result.readyMinute = Math.floor((voters.nowMs - startMs) / MINUTE_MS);
    },
    ...options,
  });
  await expect(controller).rejects.toThrow(InterruptedError);
  voters.session.sleep = sleep;
  return result;
}

/** Returns three voters that a controller has found up to date. */
async function createSettled(): Promise<Voters> {
  const voters = Object.assign(healthy(3), { revision: 'old' });
  await runForAnHour(voters);
  return Object.assign(voters, { execCount: 0 });
}

const setState = (voters: Voters, id: number, state: State) =>
  Object.assign(voters.pods[id] ?? {}, { state });
const changeTemplate = (voters: Voters, fields: Partial<Voters> = {}) =>
  Object.assign(voters, { revision: `v${voters.generation}`, generation: voters.generation + 1 }, fields);

describe('the controller', () => {
  it('replaces the pods after each change of the template, whoever makes it', async () => {
    const voters = healthy(3);
    const { readyMinute } = await runForAnHour(voters, { 5: () => changeTemplate(voters) });
    expect([voters.changes, readyMinute]).toEqual([deletions(1, 2, 0, 1, 2, 0), 0]);
  });

  it.each<State>(['serving', 'crashing', 'held', 'removed'])(
    'only reads while nothing has changed, and is Ready after a restart (a member is %s)',
    async (state) => {
      const voters = await createSettled();
      setState(voters, 2, state);
      expect(await runForAnHour(voters)).toEqual({ readyMinute: 0, records: [] });
      expect([voters.changes, voters.execCount]).toEqual([[], 0]);
    },
  );

  it('is not Ready until Helm has applied its StatefulSet, and the pods have that template', async () => {
    const voters = await createSettled();
    const events = {
      5: () => setState(changeTemplate(voters, { checksum: 'b' }), 1, 'held'),
      20: () => setState(voters, 1, 'serving'),
    };
    expect(await runForAnHour(voters, events, { checksum: 'b' })).toMatchObject({ readyMinute: 20 });
    expect(voters.changes).toEqual(deletions(1, 2, 0));
  });

  it('records that the ensemble has served only once it has had a quorum, and keeps that', async () => {
    const readMark = (record: RollOutRecord) => formatRecordPatch(record).data['has-served'];
    for (const voters of [
      new Voters([]),
      Object.assign(new Voters(['pending', 'pending', 'pending']), { newState: 'pending' }),
    ])
      expect(new Set((await runForAnHour(voters)).records.map(readMark))).toEqual(new Set([undefined]));
    const voters = await createSettled();
    const { records } = await runForAnHour(changeTemplate(voters, { newState: 'pending' }));
    expect(new Set(records.map(readMark))).toEqual(new Set(['true']));
  });

  it('records a stage of a CA that changes no pod, and Helm waits for that', async () => {
    const voters = Object.assign(await createSettled(), {
      annotations: { 'zk-entrypoint/client-ca-step': '1' },
    });
    const startMs = voters.nowMs;
    schedule(voters, {
      1: () => storeRecord(voters, { version: '/1', state: 'complete', caSteps: 'client=1' }),
    });
    const [stored] = voters.otherPods;
    await waitForController(voters.session, 'zk');
    expect(voters.nowMs - startMs).toBeGreaterThanOrEqual(MINUTE_MS);
    Object.assign(voters.otherPods, [stored]);
    expect((await runForAnHour(voters)).records).toMatchObject([{ state: 'complete', caSteps: 'client=1' }]);
  });

  it('keeps the accepted stage of a CA in the record while the next one rolls out', async () => {
    const voters = await createSettled();
    storeRecord(voters, { version: '/1', state: 'complete', caSteps: 'client=1' });
    Object.assign(voters, {
      generation: 2,
      revision: 'new',
      annotations: { 'zk-entrypoint/client-ca-step': '2' },
    });
    const { records } = await runForAnHour(voters);
    const running = records.filter(({ state }) => state === 'running');
    expect(new Set(running.map(({ caSteps }) => caSteps))).toEqual(new Set(['client=1']));
    expect(records.at(-1)).toMatchObject({ state: 'complete', caSteps: 'client=2' });
  });

  it('is not Ready before the StatefulSet of its observers exists', async () => {
    const { readyMinute } = await runForAnHour(await createSettled(), {}, { hasObservers: true });
    expect(readyMinute).toBeUndefined();
  });

  it('does not undo a scale-down that has removed a member, and continues once that is complete', async () => {
    const voters = new Voters(['serving', 'serving', 'serving', 'removed']);
    const complete = () => {
      expect(voters.changes).toEqual([]);
      voters.pods.pop();
      Object.assign(voters, { replicas: 3, generation: 2 });
    };
    const { records, readyMinute } = await runForAnHour(voters, { 5: complete });
    expect(records[1]).toMatchObject({ cause: expect.stringContaining('kubectl zk scale 4 zk -n db') });
    expect([voters.changes, readyMinute]).toEqual([deletions(1, 2, 0), 5]);
  });

  it('gives a template that does not work to one pod only, and does not wait for that pod once there is a fix', async () => {
    const voters = Object.assign(healthy(3), { newState: 'pending' });
    const { readyMinute } = await runForAnHour(voters, {
      25: () => changeTemplate(voters, { newState: 'serving' }),
    });
    expect([voters.changes, readyMinute]).toEqual([deletions(1, 1, 2, 0), 25]);
  });

  it.each<[string, () => Voters]>([
    ['a member is on hold', () => new Voters(['serving', 'held', 'serving'])],
    ['a new pod stays Pending', () => Object.assign(healthy(3), { newState: 'pending' })],
  ])('backs off to about one query a minute while %s', async (_, create) => {
    const voters = create();
    await runForAnHour(voters, { 30: () => Object.assign(voters, { execCount: 0 }) });
    expect(voters.execCount).toBeGreaterThan(10);
    expect(voters.execCount).toBeLessThan(70);
  });

  it('replaces no further pod while it is paused, and continues afterwards', async () => {
    const voters = healthy(3);
    voters.onDelete = () => Object.assign(voters, { annotations: PAUSED, onDelete() {} });
    const resume = () => {
      expect(voters.changes).toEqual(deletions(1));
      voters.annotations = {};
    };
    const { records, readyMinute } = await runForAnHour(voters, { 20: resume });
    expect([voters.changes, readyMinute]).toEqual([deletions(1, 2, 0), 20]);
    expect(records).toContainEqual(expect.objectContaining({ cause: expect.stringContaining(RESUME) }));
  });

  it('outlasts an outage of the API server', async () => {
    const voters = await createSettled();
    const { cluster } = voters.session;
    const { get } = cluster;
    await runForAnHour(voters, {
      1: () => Object.assign(cluster, { get: () => Promise.reject(new NoAnswerError(69, 'no response')) }),
      2: () => changeTemplate(voters),
      9: () => Object.assign(cluster, { get }),
    });
    expect(voters.changes).toEqual(deletions(1, 2, 0));
    expect(voters.output.filter((line) => line.includes('no response'))).toHaveLength(1);
  });

  const fail = (error: () => Error) => () => Promise.reject(error());
  const unavailable = fail(() => new NoAnswerError(69, 'HTTP 503'));
  const unauthorized = fail(() => new ForbiddenError(69, 'HTTP 401'));
  const lost = async () => ({ exitCode: 69, stdout: '', stderr: 'HTTP 500', isLost: true });

  it.each<[string, number, object]>([
    ['every call fails', 2, { get: unavailable, delete: unavailable, exec: lost }],
    ['every call fails', 30, { get: unavailable, delete: unavailable, exec: lost }],
    ['its token is rejected', 2, { get: unauthorized, delete: unauthorized, exec: unauthorized }],
    ['deletions fail', 4, { delete: unavailable }],
    ['exec fails', 4, { exec: lost }],
  ])('records no failure if %s for %d minutes after the first pod', async (_, minutes, calls) => {
    const voters = healthy(3);
    const working = { ...voters.session.cluster };
    voters.onDelete = () => {
      Object.assign(voters.session.cluster, calls);
      voters.onDelete = () => {};
    };
    const { records } = await runForAnHour(
      voters,
      { [minutes]: () => Object.assign(voters.session.cluster, working) },
      { timeoutMs: MINUTE_MS },
    );
    expect(voters.changes).toEqual(deletions(1, 2, 0));
    expect(new Set(records.map(({ state }) => state))).toEqual(new Set(['running', 'complete']));
  });

  it.each<[string, object, number]>([
    ['HTTP 503', { delete: unavailable }, 6],
    ['HTTP 500', { exec: lost }, 12],
    ['denied', { delete: fail(() => new RejectedError(69, 'denied')) }, 1],
  ])('records an error that lasts (%s)', async (cause, calls, minute) => {
    const voters = healthy(3);
    Object.assign(voters.session.cluster, calls);
    const { records } = await runForAnHour(voters);
    const first = records.find((record) => record.state === 'failed');
    expect(first?.cause).toContain(cause);
    expect(first?.failedAtMs).toBeLessThan(minute * MINUTE_MS);
  });

  it('rolls out although its ConfigMap is gone', async () => {
    const voters = await createSettled();
    const events = { 1: () => voters.otherPods.pop(), 2: () => changeTemplate(voters) };
    await runForAnHour(voters, events, { writeRecord: () => Promise.reject(new CliError(69, 'HTTP 404')) });
    expect(voters.changes).toEqual(deletions(1, 2, 0));
  });

  it('leaves the pods alone once managed upgrades are off, even if nothing has pruned it', async () => {
    const voters = await createSettled();
    await runForAnHour(voters, { 1: () => changeTemplate(voters, { checksum: '' }) });
    expect([voters.changes, voters.execCount]).toEqual([[], 0]);
  });

  it('writes its record again if the ConfigMap is replaced', async () => {
    const voters = await createSettled();
    const { records } = await runForAnHour(voters, { 5: () => voters.otherPods.pop() });
    expect([records.map(({ state }) => state), voters.execCount]).toEqual([['complete'], 0]);
  });

  it('does not delete a pod again that a second copy has just replaced', async () => {
    const voters = healthy(3);
    const { cluster } = voters.session;
    const deletePods = cluster.delete;
    cluster.delete = async (type, names, options) => {
      if (!options?.isDryRun) await deletePods(type, names);
      await deletePods(type, names, options);
    };
    await runForAnHour(voters);
    expect(voters.changes).toEqual(deletions(1, 2, 0));
  });
});

const version = '/1';
const failure = (failedAtMs: number) =>
  ({ version, state: 'failed', cause: 'zk-1 is on hold', failedAtMs }) as const;
const createPod = (container: object) => ({
  kind: 'Pod',
  metadata: { ...METADATA, labels: { 'zk-upgrade-of': 'zk' }, ownerReferences: [{ kind: 'ReplicaSet' }] },
  spec: { containers: [{ name: 'controller', image: 'zk:typo' }] },
  status: { phase: 'Running', containerStatuses: [{ name: 'controller', ...container }] },
});
const createDeployment = (replicas: number, conditions: object[] = []) => ({
  kind: 'Deployment',
  metadata: METADATA,
  spec: { replicas },
  status: { conditions },
});

async function describeStatus({ session }: Voters): Promise<string> {
  const { pods, statefulsets: statefulSets } = await session.cluster.get(['pods', 'statefulsets']);
  return (await describeController(session, 'zk', { pods, statefulSets })).join('\n');
}

describe("Helm's hook", () => {
  it.each<[string, RollOutRecord]>([
    ['the success of an earlier template', { version: '/0', state: 'complete' }],
    ['a failure from before its start', failure(1)],
  ])('does not go by %s', async (_, record) => {
    const voters = healthy(3);
    storeRecord(voters, record);
    schedule(voters, { 5: () => storeRecord(voters, { version, state: 'complete' }) });
    await waitForController(voters.session, 'zk');
    expect(voters.nowMs).toBeGreaterThanOrEqual(5 * MINUTE_MS);
  });

  it('fails with the cause of the next failure, which `status` shows until the template changes', async () => {
    const voters = healthy(3);
    storeRecord(voters, failure(1));
    schedule(voters, { 1: () => storeRecord(voters, failure(2)) });
    await expect(waitForController(voters.session, 'zk')).rejects.toThrow('zk-1 is on hold');
    expect(await describeStatus(voters)).toMatch(/last attempt failed:\n {2}zk-1 is on hold$/);
    expect(await describeStatus(changeTemplate(voters))).toBe('');
  });

  it('outlasts an outage of the API server', async () => {
    const voters = healthy(3);
    const { cluster } = voters.session;
    const { get } = cluster;
    schedule(voters, {
      1: () => Object.assign(cluster, { get: () => Promise.reject(new NoAnswerError(69, 'no response')) }),
      20: () => Object.assign(cluster, { get }),
      21: () => storeRecord(voters, { version, state: 'complete' }),
    });
    await expect(waitForController(voters.session, 'zk')).resolves.toBeUndefined();
  });

  it('ends once its ServiceAccount has been gone for a while', async () => {
    const { session } = healthy(3);
    session.cluster.get = () => Promise.reject(new ForbiddenError(69, 'rejects the token'));
    await expect(waitForController(session, 'zk')).rejects.toThrow('rejects the token');
  });

  it('fails if a rollback overtakes the upgrade', async () => {
    const voters = healthy(3);
    schedule(voters, {
      1: () => storeRecord(changeTemplate(voters, { checksum: 'b' }), { version: '/2', state: 'complete' }),
    });
    await expect(waitForController(voters.session, 'zk')).rejects.toThrow('a later upgrade or a rollback');
  });

  it('outlasts a reboot of the controller’s node', async () => {
    const voters = healthy(3);
    voters.otherPods.push(createPod({ restartCount: 0, state: { terminated: { exitCode: 255 } } }));
    schedule(voters, { 2: () => storeRecord(voters, { version, state: 'complete' }) });
    await expect(waitForController(voters.session, 'zk')).resolves.toBeUndefined();
  });

  it.each<[string, object]>([
    ['zk:typo', createPod({ state: { waiting: { reason: 'ImagePullBackOff' } } })],
    [
      'memory limit',
      createPod({ restartCount: 2, lastState: { terminated: { exitCode: 137, reason: 'OOMKilled' } } }),
    ],
    ['exceeded quota', createDeployment(1, [{ type: 'ReplicaFailure', message: 'exceeded quota: team' }])],
    ['scaled to 0', createDeployment(0)],
  ])('and `status` say why the controller does not run (%s)', async (cause, object) => {
    const voters = healthy(3);
    voters.otherPods.push(object);
    await expect(waitForController(voters.session, 'zk')).rejects.toThrow(cause);
    expect(await describeStatus(voters)).toMatch(new RegExp(`zk-rollout cannot start:.*${cause}`, 's'));
  });
});

describe('`status` with the pause annotation', () => {
  it('says how to resume, instead of reporting the pause as a failure', async () => {
    const voters = Object.assign(healthy(3), { annotations: PAUSED });
    await runForAnHour(voters);
    expect(await describeStatus(voters)).toBe(
      `The rollout is paused, so no outdated pod is replaced. To resume it, run:\n  ${RESUME}`,
    );
  });

  it('says that Kubernetes ignores it in a rolling update', async () => {
    const voters = Object.assign(healthy(3), {
      annotations: PAUSED,
      strategy: 'RollingUpdate',
      checksum: '',
    });
    expect(await describeStatus(voters)).toContain('has no effect');
  });
});
