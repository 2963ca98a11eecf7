import { readdirSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { DEFAULT_VERSION, formatZooKeeperVersion, isAtLeast } from '../../../src/zookeeper/version.ts';
import { read, write } from '../../support/local-ensemble/member-actions.ts';
import { expectMavenToPass } from '../../support/maven.ts';
import { connectRawClient, request } from '../../support/raw-client.ts';
import {
  createEntrypointLaunch,
  getTestZooKeeperHome,
  getTestZooKeeperVersion,
  startMembers,
} from '../../support/real-members.ts';

describe.runIf(isAtLeast(getTestZooKeeperVersion(), '3.8.0'))("the extension's database", () => {
  // The quick tests cover the default version.
  const version = formatZooKeeperVersion(getTestZooKeeperVersion());
  if (version !== formatZooKeeperVersion(DEFAULT_VERSION))
    it('passes the unit tests of the extension on this version', async (context) => {
      const jars = readdirSync(`${getTestZooKeeperHome()}/lib`).join();
      const [, netty] = /netty-handler-([\d.]+Final)/.exec(jars) ?? [];
      const versions = [`-Dzookeeper.version=${version}`, `-Dnetty.version=${netty}`];
      await expectMavenToPass(context, 'test', '-DskipAnalysis', ...versions);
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
