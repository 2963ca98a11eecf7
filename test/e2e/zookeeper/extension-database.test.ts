import { describe, expect, it, onTestFinished } from 'vitest';
import { isAtLeast } from '../../../src/zookeeper/version.ts';
import { useJavaProgram } from '../../support/java-programs.ts';
import { read, write } from '../../support/local-ensemble/member-actions.ts';
import { connectRawClient, request } from '../../support/raw-client.ts';
import { createEntrypointLaunch, getTestZooKeeperVersion, startMembers } from '../../support/real-members.ts';
import { createTempDirectory } from '../../support/run-program.ts';

describe.runIf(isAtLeast(getTestZooKeeperVersion(), '3.8.0'))("the extension's database", () => {
  const runProgram = useJavaProgram('database.DatabaseScenarios');
  const run = async (scenario: string, database = 'extended') => {
    const flags = ['-Xmx160m', '-XX:+UseG1GC', '-Dzkentrypoint.smallDataBytes=0'];
    return (await runProgram([scenario, database, createTempDirectory()], flags)).join();
  };

  it('sends snapshots while another sync has the memory budget, and uses the log again afterwards', async () => {
    expect(await run('overlappingSyncs')).toBe('DIFF SNAP SNAP SNAP DIFF');
  });

  it('applies a transaction again after it has thrown, as ZooKeeper does', async () => {
    const expected = '[watcher 1, watcher 2, 100000006, /a=1, /b=2, /c=3] cached 6';
    expect(await run('throwingTransactions', 'plain')).toBe(expected);
    expect(await run('throwingTransactions')).toBe(expected);
  });

  it('keeps an uncommitted transaction out of a snapshot that is being written', async () => {
    expect(await run('electionDuringSnapshot')).toBe('snapshot 1, tree 2');
  });

  it('does not wait for a snapshot that cannot begin until the server has shut down', async () => {
    expect(await run('electionBeforeSnapshot')).toBe('applied true');
  });

  it('applies all of a multi that ZooKeeper 3.9 has logged, which 3.8.0 by itself does not', async () => {
    const isSupported = isAtLeast(getTestZooKeeperVersion(), '3.8.2');
    expect(await run('multiWithCreate2', 'plain')).toBe(isSupported ? '3 3' : '1 1');
    expect(await run('multiWithCreate2')).toBe('3 3');
  });

  it('asks the supervisor if a reload falls back because the newest snapshot is gone', async () => {
    const args = ['reloadWithoutSnapshot', 'extended', createTempDirectory()];
    expect(await runProgram(args, ['-Dzkentrypoint.asksSupervisor=true'])).toEqual([
      'zk-entrypoint question 1: fallback 0',
    ]);
  });

  it.each([
    ['truncateLogWithoutLastKept', 'kept x', 'kept x | kept | kept | epoch: kept | kept new'],
    ['truncateLogWithGap', 'a kept x', 'a kept x | a kept | a kept | epoch: a kept | a kept new'],
    ['truncateOwnSnapshot', 'kept x y', 'kept x y z | kept x y | kept x y | epoch: kept | kept new'],
    ['truncateReceivedSnapshot', undefined, 'kept x | kept x | kept x | epoch: kept | kept new'],
  ])(
    '%s: a crash at any step leaves a prefix of the old history, or the new one',
    async (scenario, plain, steps) => {
      // ZooKeeper exits if it has no log to truncate.
      if (plain !== undefined) expect(await run(scenario, 'plain')).toBe(plain);
      expect(await run(scenario)).toBe(steps);
    },
  );

  it('keeps a transaction that it has acknowledged to the same leader', async () => {
    expect(await run('truncateInSameEpoch')).toBe('acknowledged committed');
  });

  it('does not hide its zxid from a leader that has begun another epoch', async () => {
    expect(await run('truncateInAnotherEpoch')).toBe('refused false');
  });

  it('ends the JVM after a fallback if the supervisor has died', async () => {
    const args = ['fallbackWithoutSupervisor', 'extended', createTempDirectory()];
    await expect(runProgram(args, ['-Dzkentrypoint.asksSupervisor=true'])).rejects.toMatchObject({
      exitCode: 1,
      stdout: expect.stringMatching(/asking$/),
    });
  });

  it('uses a snapshot if reading the log throws', async () => {
    expect(await run('unreadableLog')).toBe('SNAP false');
  });

  it('does not deadlock if the quorum is lost during a sync', async () => {
    expect(await run('syncDuringLostQuorum')).toBe('DIFF true');
  });

  it('accepts writes while it checks the log', async () => {
    expect(await run('writeDuringLogCheck')).toBe('true true');
  });

  it('survives rejected writes that add up to more than the heap', async () => {
    const launch = createEntrypointLaunch({ ZK_MEMBERSHIP: 'dynamic', ZK_HEAP_SIZE: '64m' });
    const ensemble = await startMembers({ size: 1, launch });
    onTestFinished(() => ensemble.close());
    const [member] = ensemble.members;
    await write(member, '/contended', 'first');
    const client = await connectRawClient(member);
    const value = 'x'.repeat(900_000);
    const staleUpdate = request.setData('/contended', value, 7);
    const failingMulti = request.multi([request.delete('/missing'), request.setData('/contended', value)]);
    for (const rejected of [staleUpdate, failingMulti])
      for (let count = 0; count < 80; count += 1) await client.send(rejected);
    expect(member.readLog()).not.toContain('OutOfMemoryError');
    expect(await read(member, '/contended')).toBe('first');
  });
});
