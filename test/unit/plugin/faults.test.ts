/** Runs each procedure once for every call that it makes and every way in which that call can fail. */
import { describe, expect, it } from 'vitest';
import { FAULTS, MemoryCluster } from './memory-cluster.ts';

const describeData = ({ pods, claims, members, sets, restore }: MemoryCluster) =>
  JSON.stringify([[...pods], [...claims], [...members], [...sets], [...restore.switched]]);
const isRestored = ({ restore }: MemoryCluster) => restore.switched.size === 3 && restore.isFinished;
const hasMembers = (count: number) => (cluster: MemoryCluster) =>
  cluster.members.size === count && cluster.pods.size === count;
const isNew = (uid = '') => Number(uid.slice(4)) > 3;

const PROCEDURES: [string, (cluster: MemoryCluster) => boolean][] = [
  ['restore zk.tar', isRestored],
  ['restore --from latest', isRestored],
  ['restore --undo', isRestored],
  ['recover', isRestored],
  [
    'restart',
    ({ pods, nowMs }) => [...pods.values()].every(({ uid, readyAtMs }) => isNew(uid) && readyAtMs <= nowMs),
  ],
  [
    'replace-volume zk-1',
    ({ claims }) => [...claims.values()].map(({ uid }) => isNew(uid)).join() === 'false,true,false',
  ],
  ['scale 5', hasMembers(5)],
  ['scale 1', hasMembers(1)],
];

describe.each(PROCEDURES)('kubectl zk %s', (command, isComplete) => {
  const line = `${command} --timeout 30s`;

  it('completes if nothing fails, and names its target first', async () => {
    const cluster = new MemoryCluster();
    const { exitCode, output } = await cluster.run(line);
    expect([exitCode, isComplete(cluster), cluster.violations]).toEqual([0, true, []]);
    expect(output).toMatch(/^Ensemble zk in namespace db, context prod\n/);
  });

  it('changes nothing in a dry run', async () => {
    const cluster = new MemoryCluster();
    const before = describeData(cluster);
    expect(await cluster.run(`${line} --dry-run=client`)).toMatchObject({
      exitCode: 0,
      output: expect.stringContaining('Dry run'),
    });
    expect([describeData(cluster), cluster.restore.staged.size, cluster.jobs.size]).toEqual([before, 0, 0]);
  });

  it.each(FAULTS)(
    'ends safely, tells the truth and can be repeated after each call fails (%s)',
    async (fault) => {
      const healthy = new MemoryCluster();
      await healthy.run(line);
      for (const [position, call] of healthy.calls.entries()) {
        const cluster = new MemoryCluster();
        const before = describeData(cluster);
        cluster.inject = (_, index) => (index === position ? fault : undefined);
        const { exitCode, output, elapsedMs } = await cluster.run(line);
        const context = `call ${position}: ${call}\n${output}`;
        expect(elapsedMs, context).toBeLessThan(300_000);
        if (exitCode === 0) expect(isComplete(cluster), context).toBe(true);
        if (/nothing was changed/i.test(output)) expect(describeData(cluster), context).toBe(before);
        else if (describeData(cluster) !== before && exitCode !== 0)
          expect(output, context).toMatch(/command again|stays at/);
        if (fault === 'Ctrl-C' && !/finish|delete jobs/.test(call)) expect(exitCode, context).toBe(130);
        if (fault !== 'outage' && !call.startsWith('delete jobs'))
          expect([...cluster.jobs], context).toEqual([]);
        if (fault !== 'outage' && output.includes('nothing was changed'))
          expect([...cluster.restore.staged], context).toEqual([]);

        cluster.settle();
        if (exitCode !== 0) expect((await cluster.run(line)).exitCode, context).toBe(0);
        expect([isComplete(cluster), cluster.violations], context).toEqual([true, []]);
      }
    },
  );
});

it.each([
  ['scale 1', 'scale zk'],
  ['restart', 'delete pods'],
  ['replace-volume zk-1', 'delete pods'],
  ['replace-volume zk-1', 'delete persistentvolumeclaims'],
  ...PROCEDURES.map(([command]) => [command, 'exec']),
])('%s stops at once and changes nothing without the permission to %s', async (line, forbidden) => {
  const cluster = new MemoryCluster();
  cluster.inject = (call) => (call.startsWith(forbidden) ? 'forbidden' : undefined);
  const { exitCode, output, elapsedMs } = await cluster.run(line);
  expect([exitCode > 0, elapsedMs, cluster.changes]).toEqual([true, 0, []]);
  expect(output).toContain('Forbidden');
  expect(output).not.toMatch(/rollout|CrashLoopBackOff|--without/);
});
