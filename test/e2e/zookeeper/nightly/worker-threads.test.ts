import { connect } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { sendFourLetterCommand } from '../../../../src/zookeeper/io/four-letter-client.ts';
import { cutPower } from '../../../support/local-ensemble/member-actions.ts';
import { countFailures, PipeliningClient } from '../../../support/pipelining-client.ts';
import { request } from '../../../support/raw-client.ts';
import {
  createEntrypointLaunch,
  startMembers,
  waitForServingMembers,
} from '../../../support/real-members.ts';
import { hasExtension } from '../../../support/tls-server.ts';

async function startMember(cores: number, env: Readonly<Record<string, string>>) {
  const launch = createEntrypointLaunch({
    ZK_MEMBERSHIP: 'dynamic',
    SERVER_JVMFLAGS: `-XX:ActiveProcessorCount=${cores}`,
    ...env,
  });
  const ensemble = await startMembers({ size: 1, launch });
  onTestFinished(() => ensemble.close());
  return ensemble.members[0];
}

describe.runIf(hasExtension)('the worker threads', () => {
  it.each([
    [2, '', 'no', 'no'],
    [3, '', '6', '3'],
    [2, 'commitProcessor.numWorkerThreads=5', 'no', '5'],
    [2, 'authProvider.1=com.example.LdapProvider', '4', '2'],
  ])('with %i cores and "%s": %s for NIO, and %s for reads', async (cores, config, nio, reads) => {
    const member = await startMember(cores, { ZK_EXTRA_CONFIG: config });
    expect(/selector thread\(s\), (\w+) worker/.exec(member.readLog())?.[1]).toBe(nio);
    await expect.poll(() => /CommitProcessor with (\w+) worker/.exec(member.readLog())?.[1]).toBe(reads);
  });

  it('are not needed to serve others while a client does not read the response to a four-letter command', async () => {
    const member = await startMember(2, { ZK_4LW_WHITELIST: '*' });
    const client = await PipeliningClient.open({ host: member.host, port: member.port });
    onTestFinished(() => client.close());
    const paths = Array.from({ length: 1_000 }, (_, index) => `/${String(index).padEnd(10_000, 'x')}`);
    expect(
      countFailures(await Promise.all(paths.map((path) => client.send(request.create(path, '', 1))))),
    ).toBe(0);
    const stalled = connect(member.port, member.host).on('error', () => {});
    onTestFinished(() => void stalled.destroy());
    stalled.write('dump');
    await new Promise((resolve) => stalled.once('readable', resolve));
    expect(countFailures(await client.sendMany(100, request.exists('/')))).toBe(0);
  });
});

it.runIf(hasExtension)(
  'a member without a quorum turns clients away without logging a stack trace for each',
  async () => {
    const ensemble = await startMembers({ size: 2, launch: createEntrypointLaunch() });
    onTestFinished(() => ensemble.close());
    const [member, other] = ensemble.members;
    const { host, port } = member;
    await cutPower(other);
    const ask = () =>
      sendFourLetterCommand({ host, port, command: 'srvr', timeoutMs: 10_000, maxBytes: 1_000 });
    await expect.poll(async () => JSON.stringify(await ask())).toMatch(/not currently serving/);
    await expect(PipeliningClient.open({ host, port })).rejects.toThrow();
    other.start();
    await waitForServingMembers(member);
    expect(member.readLog()).not.toMatch(/ZooKeeperServer not running/);
  },
);
