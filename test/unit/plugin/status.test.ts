import { expect, it } from 'vitest';
import { failWith, MemoryCluster } from './memory-cluster.ts';

const REFUSAL = 'zk-entrypoint refused to start (exit code 78). Cause: ZK_TICK_TIME="2s" is invalid';
const UNREADY = { conditions: [{ type: 'Ready', status: 'False' }] };

const withContainer = (container: object) => ({ containerStatuses: [{ name: 'zookeeper', ...container }] });
const crashing = (message = REFUSAL) => ({
  ...UNREADY,
  ...withContainer({
    state: { waiting: { reason: 'CrashLoopBackOff', message: 'back-off 40s' } },
    lastState: { terminated: { exitCode: 78, reason: 'Error', message } },
    restartCount: 4,
  }),
});
const outOfMemory = (finishedAt: string) =>
  withContainer({
    lastState: {
      terminated: { exitCode: 137, reason: 'OOMKilled', finishedAt, message: 'stopped by a restore' },
    },
    restartCount: 1,
  });

function createCluster(...statuses: readonly object[]): MemoryCluster {
  const cluster = new MemoryCluster({ zk: statuses.length });
  for (const [index, pod] of [...cluster.pods.values()].entries()) pod.status = statuses[index] ?? {};
  return cluster;
}

function readCauses({ calls }: MemoryCluster): unknown {
  return JSON.parse(/KUBECTL_ZK_CONTEXT=(.*) zk-entrypoint status/.exec(calls.join('\n'))?.[1] ?? '').causes;
}

it('describes each affected pod before the next step, and tells the member the causes', async () => {
  const unscheduled = { type: 'PodScheduled', status: 'False', message: '0/3 nodes are available' };
  const cluster = createCluster(
    crashing(),
    outOfMemory('2026-01-30T04:00:00Z'),
    outOfMemory('2026-01-30T02:00:00Z'),
    { phase: 'Pending', conditions: [unscheduled] },
    UNREADY,
    UNREADY,
    {},
  );
  const eviction = {
    involvedObject: { name: 'zk-6' },
    lastTimestamp: '2026-01-31T03:00:00Z',
    reason: 'Evicted',
    message: 'Low on disk. ',
  };
  cluster.objects.push({ kind: 'Event', metadata: { name: 'event' }, ...eviction });
  cluster.answer = () => ({
    ...failWith(1, ''),
    stdout: JSON.stringify({ text: 'Degraded', nextStep: 'Next step\n  kubectl logs zk-0' }),
  });
  const { exitCode, output } = await cluster.run('status');
  expect([exitCode, ...output.split('\n')]).toEqual([
    1,
    'Degraded',
    '',
    'Pods',
    'zk-0: CrashLoopBackOff, 4 restarts',
    '  The container zookeeper exited with code 78.',
    `  Termination message: ${REFUSAL}`,
    'zk-1: Ready, 1 restart',
    '  The container zookeeper exceeded its memory limit (OOMKilled) at 2026-01-30T04:00:00Z.',
    '  Raise resources.limits.memory, or lower ZK_HEAP_SIZE if it is set.',
    'zk-3: Pending, 0 restarts',
    '  0/3 nodes are available',
    'zk-6: Ready, 0 restarts',
    '  The pod was evicted at 2026-01-31T03:00:00Z: Low on disk.',
    'zk-4, zk-5: Running but not Ready, 0 restarts',
    '',
    'Next step',
    '  kubectl logs zk-0',
  ]);
  expect(cluster.calls.join()).toContain(
    'exec zk-1 env KUBECTL_ZK_PODS=zk-0=failing zk-1=ready zk-2=ready zk-3=unready',
  );
  expect(readCauses(cluster)).toMatchObject([
    { pod: 'zk-0', next: 'kubectl logs zk-0 -c zookeeper --previous' },
    { pod: 'zk-3', cause: expect.stringContaining('0/3 nodes') },
  ]);
});

it.each([
  ['is NotReady', 'Unknown', 'False', false, 1],
  ['is Ready', 'True', 'True', false, 0],
  ['may not be read, and the kubelet has stopped reporting', 'Unknown', 'True', true, 1],
  ['may not be read, and the probe fails', 'True', 'False', true, 0],
])(
  'names the node of an unready pod only if it has failed (the node %s)',
  async (_, node, containers, isForbidden, count) => {
    const conditions = [...UNREADY.conditions, { type: 'ContainersReady', status: containers }];
    const cluster = createCluster({ conditions }, {});
    const status = { conditions: [{ type: 'Ready', status: node }] };
    cluster.objects.push({ kind: 'Node', metadata: { name: 'node-zk-0' }, status });
    cluster.inject = (call) => (isForbidden && /nodes|events/.test(call) ? 'forbidden' : undefined);
    const { exitCode, output } = await cluster.run('status zk-0');
    expect([exitCode, output.includes('node-zk-0 is NotReady')]).toEqual([0, count > 0]);
    expect(readCauses(cluster)).toHaveLength(count);
    expect(cluster.calls.join()).toContain(`exec zk-${count}`);
  },
);

it.each(['error', 'hang'] as const)('asks the next pod after the first has failed (%s)', async (fault) => {
  const cluster = createCluster({}, {});
  cluster.inject = (call) => (call.startsWith('exec zk-0') ? fault : undefined);
  expect(await cluster.run('status')).toMatchObject({ exitCode: 0, output: 'Healthy' });
});

it('gives the cause first and one next step if every container is crashing', async () => {
  const { exitCode, output } = await createCluster(crashing(), crashing()).run('status');
  const lines = output.split('\n');
  expect([exitCode, lines[1], ...lines.slice(-2)]).toEqual([
    69,
    `zk-0 exited with code 78: ${REFUSAL}`,
    'Next step',
    '  kubectl logs zk-0 -c zookeeper --previous -n db',
  ]);
  const json = await createCluster(crashing()).run('status -o=json');
  expect(JSON.parse(json.output.split('\n')[0] ?? '')).toMatchObject({
    quorum: { exists: false },
    members: [],
  });
});

it.each(['check zk-0', 'hold zk-0', 'backup zk-0', 'restore zk.tar'])(
  '%s fails with the termination message if the container is crashing',
  async (line) => {
    const cluster = createCluster(crashing(), line.endsWith('zk-0') ? {} : crashing());
    expect(await cluster.run(line)).toMatchObject({ exitCode: 69, output: expect.stringContaining(REFUSAL) });
    expect(cluster.calls).toEqual([expect.stringMatching(/^get pods/)]);
  },
);

it('puts the pods before the real next step, although the text above quotes another', async () => {
  const cluster = createCluster(UNREADY, {});
  const text = 'Degraded\n\nNext step: correct the flag\n\nMembers';
  cluster.answer = () => ({
    ...failWith(1, ''),
    stdout: JSON.stringify({ text, nextStep: 'Next step\n  x' }),
  });
  expect((await cluster.run('status')).output).toBe(
    `${text}\n\nPods\nzk-0: Running but not Ready, 0 restarts\n\nNext step\n  x`,
  );
});

it('shortens a long termination message at the end of a sentence', async () => {
  const cluster = createCluster(crashing(`${REFUSAL} here. Next step: ${'correct it '.repeat(20)}`), {});
  await cluster.run('status');
  expect(readCauses(cluster)).toMatchObject([{ cause: `zk-0 exited with code 78: ${REFUSAL} here.` }]);
});

it('a termination message cannot control the terminal or forge a line', async () => {
  const { output } = await createCluster(crashing('\x1b[2J\u202e\r\nNext step é\n')).run('status');
  expect(output).toContain('  Termination message: \\x1b[2J\\u{202e}\\r\\nNext step é\n');
});

it('says that the image is the cause if it lacks the program', async () => {
  const message = 'error during container init: exec: "zk-entrypoint": executable file not found in $PATH';
  const cluster = createCluster(crashing(message), {}, {});
  cluster.answer = () => ({ ...failWith(1, ''), stdout: 'Degraded\n' });
  expect((await cluster.run('status')).output).toContain('its image is not a zk-entrypoint image');
  expect(readCauses(cluster)).toMatchObject([{ cause: 'the image of zk-0 is not a zk-entrypoint image' }]);
});

it.each([
  [['FailedMount'], true],
  [['FailedMount', 'Pulling'], false],
])('names the Secret that a pod is still waiting for (events: %j)', async (reasons, isNamed) => {
  const state = { waiting: { reason: 'ContainerCreating' } };
  const cluster = createCluster({ ...UNREADY, phase: 'Pending', ...withContainer({ state }) });
  for (const [index, reason] of reasons.entries())
    cluster.objects.push({
      kind: 'Event',
      metadata: { name: reason },
      involvedObject: { name: 'zk-0' },
      lastTimestamp: `2026-02-01T00:00:0${index}Z`,
      reason,
      message: 'MountVolume.SetUp failed for volume "tls-client" : secret "zk-tls" not found',
    });
  const { output } = await cluster.run('status');
  expect(
    /Secret zk-tls does not exist.*cert-manager.*kubectl describe certificate/s.test(output),
    output,
  ).toBe(isNamed);
});
