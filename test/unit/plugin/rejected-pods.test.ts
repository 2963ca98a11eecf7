/** A pod that the API server rejects never exists, so only an event of its owner has the cause. */
import { expect, it } from 'vitest';
import { failWith, MemoryCluster } from './memory-cluster.ts';

const RATIO = 'cpu max limit to request ratio per Container is 4, but provided ratio is 10.000000';
const CLAIM_READER = 'backups --pvc zk-backup --image zk';

function reject(cluster: MemoryCluster, name: string, message: string): void {
  const event = { involvedObject: { name }, type: 'Warning', reason: 'FailedCreate', message };
  cluster.objects.push({ kind: 'Event', metadata: { name: 'event' }, ...event });
}

interface CreatedJob {
  metadata: { name: string };
  spec: { template: { spec: { containers: { resources: { requests: object; limits: object } }[] } } };
}

const listResources = ({ createdManifests }: MemoryCluster) =>
  (createdManifests as CreatedJob[]).map(({ spec }) => spec.template.spec.containers[0]?.resources);

/** Rejects the pod of the first Job that the plugin creates, for a while. */
function createStrictCluster(cause: string, durationMs = Number.POSITIVE_INFINITY): MemoryCluster {
  const cluster = new MemoryCluster();
  const endMs = cluster.nowMs + durationMs;
  cluster.answer = (pod) =>
    pod.startsWith('zk-fetch') ? { ...failWith(0, ''), stdout: 'end /backups' } : undefined;
  cluster.inject = (call) => {
    const name = (cluster.createdManifests as CreatedJob[])[0]?.metadata.name;
    if (call !== 'get pods' || name === undefined) return undefined;
    if (cluster.jobs.delete(name))
      reject(cluster, name, `Error creating: pods "${name}-a" is forbidden: ${cause}`);
    if (cluster.nowMs >= endMs) cluster.jobs.add(name);
    return undefined;
  };
  return cluster;
}

it.each([
  ['backups', RATIO, 'backup.resources'],
  [
    'restore --from latest',
    'maximum memory usage per Container is 512Mi, but limit is 1Gi',
    'backup.resources',
  ],
  [CLAIM_READER, 'minimum cpu usage per Pod is 1, but request is 100m', 'LimitRange'],
  ['backups', 'violates PodSecurity "restricted:latest"', 'exception'],
  ['backups', "ValidatingAdmissionPolicy 'a' with binding 'a' denied request: no", 'exception'],
])('%s fails at once after "%s"', async (line, cause, advice) => {
  const { exitCode, output, elapsedMs } = await createStrictCluster(cause).run(line);
  expect([exitCode, elapsedMs]).toEqual([69, 0]);
  expect(output.split(cause)[1]).toContain(advice);
});

it('reports a full quota at once, and waits for room', async () => {
  const { exitCode, output } = await createStrictCluster('exceeded quota: team', 60_000).run('backups');
  expect(exitCode).toBe(0);
  expect(output.match(/exceeded quota: team\nMake room/g)).toHaveLength(1);
});

it('the pod that reads a backup PVC meets any ratio of limits to requests', async () => {
  const cluster = new MemoryCluster();
  await cluster.run(CLAIM_READER);
  const [resources] = listResources(cluster);
  expect(resources?.requests).toEqual(resources?.limits);
});

it("inspect asks for the member's resources if a LimitRange rejects less", async () => {
  const cluster = createStrictCluster(RATIO);
  const resources = { requests: { cpu: '500m' }, limits: { cpu: '2' } };
  const spec = { containers: [{ name: 'zookeeper', resources }] };
  cluster.sets.set('zk', { replicas: 3, service: 'zk', template: { spec } });
  for (const pod of cluster.pods.values())
    pod.status = { containerStatuses: [{ name: 'zookeeper', state: { waiting: {} } }] };
  expect(await cluster.run('inspect zk')).toMatchObject({ exitCode: 0 });
  expect(listResources(cluster)).toEqual([
    { ...resources, requests: { cpu: '10m', memory: '128Mi' } },
    resources,
  ]);
});

it.each([[['zk-2']], [['zk-0', 'zk-1', 'zk-2']]])('status says why %j cannot be created', async (missing) => {
  const cluster = new MemoryCluster();
  for (const pod of missing) cluster.pods.delete(pod);
  reject(cluster, 'zk', `create Pod ${missing[0]} in StatefulSet zk failed error: ${RATIO}`);
  expect((await cluster.run('status')).output).toMatch(/provided ratio is 10.*LimitRange.* resources\b/s);
});

it.each([
  ['zk-backup-29000000', [], true],
  ['zk-bind-0a1b2c', [], true],
  ['zk-restore-0a1b2c', [], true],
  ['zk-backup-29000000', [{ type: 'Complete', status: 'True' }], false],
  ['zk-copy-backup-29000000', [], false],
])(
  'status reports the rejected pod of the Job %s with the conditions %j: %s',
  async (name, conditions, isShown) => {
    const cluster = new MemoryCluster();
    cluster.objects.push({ kind: 'Job', metadata: { name }, status: { conditions } });
    reject(cluster, name, `Error creating: pods "${name}-a" is forbidden: ${RATIO}`);
    expect(/provided ratio is 10.*backup\.resources/s.test((await cluster.run('status')).output)).toBe(
      isShown,
    );
  },
);
