import { expect, it } from 'vitest';
import { failWith, MemoryCluster } from './memory-cluster.ts';

const answerWith = (stdout: string, exitCode = 0) => ({ exitCode, stdout, stderr: '', isLost: false });

function measureIn(pod: string) {
  const session = {
    session: `0x${pod.at(-1)}`,
    address: '10.0.0.7',
    requestsPerSecond: 100,
    outstanding: 1,
    watches: 2,
    lastOperation: 'getData',
    isNew: false,
  };
  const members = [{ member: 'a host name', problem: null, requestsPerSecond: 100, sessions: [session] }];
  const writes = { writesPerSecond: 5, bytesPerSecond: 0, newSessionsPerSecond: 0, paths: [], sessions: [] };
  return answerWith(JSON.stringify({ time: 'now', intervalMs: 3_000, members, writes }));
}

function createLoadedCluster(): MemoryCluster {
  const cluster = new MemoryCluster();
  cluster.objects.push({ kind: 'Pod', metadata: { name: 'web-1' }, status: { podIP: '10.0.0.7' } });
  cluster.answer = measureIn;
  return cluster;
}

it('top adds up the clients of all members, counts the writes once, and names the pods', async () => {
  const { exitCode, output } = await createLoadedCluster().run('top');
  expect(exitCode).toBe(0);
  expect(output).toMatch(/300 +3 +0 +3 +6 +web-1 \(10\.0\.0\.7\)/);
  expect(output).toContain('Writes:   5.0/s');
});

it('top shows addresses without the permission to look them up, and marks a missing member', async () => {
  const cluster = createLoadedCluster();
  cluster.inject = (call, index) => (call === 'get pods' && index > 0 ? 'forbidden' : undefined);
  cluster.answer = (pod) => (pod === 'zk-1' ? failWith(69, 'the server is not running') : measureIn(pod));
  const { exitCode, output } = await cluster.run('top');
  expect(exitCode).toBe(1);
  expect(output).toMatch(/^PARTIAL RESULT: the clients of zk-1 are missing: the server is not running/);
  expect(output).toMatch(/200 +2 +0 +2 +4 +10\.0\.0\.7\n/);
});

it.each([
  ['inspect /app --history', 'exec zk-0 zk-entrypoint inspect /app --history'],
  ['inspect zk-2 /app -o json', 'exec zk-2 zk-entrypoint inspect /app --output=json'],
  ['inspect pod/zk-1', 'exec zk-1 zk-entrypoint inspect /'],
])('inspect tells a name from a path (%s)', async (line, call) => {
  const cluster = new MemoryCluster();
  cluster.answer = () => answerWith('PARTIAL RESULT', 1);
  expect(await cluster.run(line)).toMatchObject({ exitCode: 1, output: 'PARTIAL RESULT' });
  expect(cluster.calls.at(-1)?.replace(/ env .*\}/, '')).toBe(call);
});

it.each(['is in CrashLoopBackOff', 'exits during the command', 'has too little memory'])(
  'inspect uses a temporary Job if the container %s',
  async (when) => {
    const cluster = new MemoryCluster();
    if (when.includes('CrashLoop'))
      for (const pod of cluster.pods.values())
        pod.status = { containerStatuses: [{ name: 'zookeeper', state: { waiting: {} } }] };
    cluster.answer = (pod) =>
      /^zk-\d$/.test(pod) ? failWith(when.includes('memory') ? 75 : 137, '') : answerWith('Total: 5 znodes');
    const { exitCode, output } = await cluster.run('inspect');
    expect([exitCode, output]).toEqual([0, expect.stringMatching(/volume of zk-0\nTotal: 5 znodes$/)]);
    expect(cluster.jobs.size).toBe(0);
  },
);
