/** Which ensemble, pods and PVCs a command applies to. */
import { describe, expect, it } from 'vitest';
import { rememberContainers } from '../../../src/operations/cluster/recognize.ts';
import { parseResources } from '../../../src/operations/cluster/resources.ts';
import { completeOfferedCommands, formatTargetFlags } from '../../../src/plugin/flags.ts';
import { failWith, MemoryCluster } from './memory-cluster.ts';

const DEFAULT = 'kubectl.kubernetes.io/default-container';
const print = (stdout: string) => ({ ...failWith(0, ''), stdout });

function runInSet(container: object) {
  const cluster = new MemoryCluster();
  const template = { spec: { containers: [{ name: 'main', image: 'example.com/ours:1', ...container }] } };
  cluster.sets.set('zk', { replicas: 3, service: 'zk', template });
  return cluster.run('status');
}

describe('a StatefulSet without the standard label', () => {
  it.each([
    { command: ['sh', '-c', 'zkGenConfig.sh && zkServer.sh start-foreground'] },
    { command: ['sh', '-c', 'start-zookeeper --servers=3'] },
    { image: 'example.com:5000/zk-entrypoint:3.9' },
    { image: 'zookeeper@sha256:0123' },
    { command: ['/scripts/setup.sh'], ports: [{ containerPort: 2888 }, { containerPort: 3888 }] },
    { env: [{ name: 'ZOO_MY_ID' }] },
    { readinessProbe: { exec: { command: ['zk-ready'] } } },
  ])('is found by its container %j', async (container) => {
    expect(await runInSet(container)).toMatchObject({ exitCode: 0, output: 'Healthy' });
  });

  it.each([
    { image: 'zk-entrypoint:3.9', command: ['sleep', 'infinity'] },
    { image: 'zookeeper:3.9', args: ['zkCli.sh'] },
    { image: 'example.com/zookeeper/exporter:1', env: [{ name: 'ZK_ENSEMBLE' }] },
    { ports: [{ containerPort: 2181 }] },
  ])('is not taken for an ensemble with the container %j, but is named', async (container) => {
    expect(await runInSet(container)).toMatchObject({
      exitCode: 69,
      output: expect.stringContaining('specify the StatefulSet (zk)'),
    });
  });
});

describe('with two ensembles', () => {
  it.each(['scale 1', 'restore --from latest', 'restart', 'recover'])(
    '%s needs a name although one of them has no pods',
    async (line) => {
      const cluster = new MemoryCluster({ shop: 0, zk: 3 });
      expect([(await cluster.run(line)).exitCode, cluster.changes]).toEqual([64, []]);
    },
  );

  it.each(['status', 'backup'])('%s does not fall back to the one that is up', async (line) => {
    const down = new MemoryCluster({ shop: 1, zk: 3 });
    down.pods.set('shop-0', { uid: 'old', readyAtMs: Number.MAX_SAFE_INTEGER / 2 });
    await down.run(line);
    expect(down.calls.join()).toMatch(/^(?!.*exec zk-).*exec shop-0/);
  });

  it.each(['status', 'backup'])('%s chooses one that is scaled to 0 only if all are', async (line) => {
    const cluster = new MemoryCluster({ shop: 0, zk: 3 });
    expect((await cluster.run(line)).exitCode).toBe(0);
    expect(cluster.calls.join()).toContain('exec zk-');
    expect(await new MemoryCluster({ shop: 0, zk: 0 }).run(line)).toMatchObject({
      exitCode: 69,
      output: expect.stringContaining('shop in the namespace db is scaled to 0'),
    });
  });
});

it.each<[string, object[], Record<string, string>, string]>([
  [
    'a sidecar comes first',
    [{ name: 'proxy' }, { name: 'main', command: ['zk-entrypoint', 'start'] }],
    {},
    'main',
  ],
  [
    "a sidecar is kubectl's default",
    [{ name: 'proxy' }, { name: 'main', image: 'zookeeper' }],
    { [DEFAULT]: 'proxy' },
    'main',
  ],
  [
    'a sidecar has the same image',
    [
      { name: 'tools', image: 'zookeeper' },
      { name: 'zookeeper', image: 'zookeeper' },
    ],
    {},
    'zookeeper',
  ],
  ['none is recognized', [{ name: 'a' }, { name: 'b' }], { [DEFAULT]: 'b' }, 'b'],
])('commands run in the container of ZooKeeper if %s', (_, containers, annotations, expected) => {
  const { pods } = parseResources({
    kind: 'Pod',
    metadata: { name: 'zk-0', annotations },
    spec: { containers },
  });
  const chosen = new Map<string, string>();
  rememberContainers(chosen, pods);
  expect(chosen.get('zk-0')).toBe(expected);
});

it('a user who may not list StatefulSets needs no name', async () => {
  const cluster = new MemoryCluster();
  cluster.inject = (call) => (call.includes('statefulsets') ? 'forbidden' : undefined);
  expect((await cluster.run('restore zk.tar')).exitCode).toBe(0);
});

it.each([
  ['replace-volume zk-1', 'plan-', 'step|delete-claims|data-postgres-0||600|safe\n'],
  ['replace-volume zk-1', 'plan-', 'step|delete-claims|data-zk-1 data-zk-2||600|safe\n'],
  ['replace-volume zk-1 --dry-run', 'plan-', 'step|delete-claims|data-zk-1||600|safe\n'],
  ['restart zk', 'plan-', 'step|restart|postgres-0|0|600|follower\n'],
  ['restart zk', 'plan-', 'step|restart|shop-0|0|600|follower\n'],
  ['restart zk', 'plan-', 'step|restart|--all|0|600|follower\n'],
  ['restart zk-1', 'plan-', 'step|restart|zk-2|0|600|follower\n'],
  ['restart zk --without zk-2', 'plan-', 'step|restart|zk-2|0|600|follower\n'],
  ['restore zk.tar zk', 'step plan', 'plan P\npod shop-0\nstage shop-0\n'],
  ['restore --undo zk', 'choose-undo', 'source shop-0/before-restore\n'],
])('%s changes nothing if %s answers %j', async (line, step, answer) => {
  const cluster = new MemoryCluster({ postgres: 1, shop: 1, zk: 3 });
  cluster.sets.set('postgres', { replicas: 1, service: 'postgres', template: {} });
  const alone = { quorum: { exists: true }, members: [{ name: 'shop-0', votes: true, serves: true }] };
  cluster.answer = (pod, command) =>
    pod === 'shop-0' ? print(JSON.stringify(alone)) : command.includes(step) ? print(answer) : undefined;
  expect(await cluster.run(line)).toMatchObject({
    exitCode: 69,
    output: expect.stringMatching(/(asked|named).*\nnothing was changed/),
  });
  expect(cluster.changes).toEqual([]);
});

it('restart includes an observer that has another name and its own Service', async () => {
  const cluster = new MemoryCluster({ readers: 1, zk: 3 });
  expect((await cluster.run('restart zk')).exitCode).toBe(0);
  expect(cluster.changes).toContain('delete pods readers-0');
});

it.each([
  ['replace that member first: kubectl zk replace-volume zk-12', 'replace-volume zk-12 -n db --context prod'],
  ['run kubectl zk restore --undo again', 'restore --undo -n db --context prod again'],
  ['release it first (kubectl zk release my-zk-1)', 'release my-zk-1 -n db --context prod)'],
  ['kubectl zk release zk-10 -n other', 'release zk-10 -n other'],
  ['kubectl zk release zk-1-2 -n other', 'release zk-1-2 -n other'],
  ['run kubectl zk replace-volume POD', 'replace-volume POD'],
])("a command that a pod offers reaches the user's namespace and context: %s", (message, command) => {
  expect(completeOfferedCommands(message, '-n db --context prod').split('kubectl zk ')[1]).toBe(command);
});

it.each([
  ['https://admin:p@ss@api.example:6443', 'https://api.example:6443'],
  ['admin:secret@api.example:6443', 'api.example:6443'],
  ['https://api.example/k8s/prod', 'https://api.example/k8s/prod'],
  ['https://api.example/k8s/admin@prod', 'https://api.example/k8s/admin@prod'],
])('an offered command has the server %s without credentials', (server, shown) => {
  expect(
    formatTargetFlags({ flags: [`--server=${server}`] }, { namespace: 'db', context: 'admin@prod' }),
  ).toBe(`-n db --context admin@prod --server ${shown}`);
});
