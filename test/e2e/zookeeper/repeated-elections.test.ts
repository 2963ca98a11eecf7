import { expect, it, onTestFinished } from 'vitest';
import { isKeySupportedBy } from '../../../src/zookeeper/config-keys.ts';
import { pause, waitForNewLeader } from '../../support/dead-nodes.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { cutPower, stop } from '../../support/local-ensemble/member-actions.ts';
import { runMemberCommand } from '../../support/member-commands.ts';
import { connectRawClient, request } from '../../support/raw-client.ts';
import {
  createEntrypointLaunch,
  getTestZooKeeperVersion,
  restartMemberAndWait,
  startMembers,
  waitForServingMembers,
  waitForTimeline,
} from '../../support/real-members.ts';

async function isAlerting(members: readonly LocalMember[]): Promise<boolean> {
  // A former leader can exit, because it cannot read its own log either.
  const fetchMetrics = ({ host, healthPort }: LocalMember) =>
    fetch(`http://${host}:${healthPort}/metrics`).then(
      (response) => response.text(),
      () => '',
    );
  const texts = await Promise.all(members.map(fetchMetrics));
  return texts.some((text) => /^zk_entrypoint_repeated_elections 1$/m.test(text));
}

it.runIf(isKeySupportedBy(getTestZooKeeperVersion(), 'closeSessionTxn.enabled'))(
  'without the extension, inspect warns of a session that cannot end, and the fix that status names ends its elections',
  async () => {
    const launch = createEntrypointLaunch({ ZK_EXTENSION: 'false' });
    const ensemble = await startMembers({ size: 3, launch });
    onTestFinished(() => ensemble.close());
    const { members } = ensemble;
    const readStatus = async () => (await members[0].run(['status', '--output=wide'])).stdout;
    const client = await connectRawClient(members[0]);
    await client.send(request.create('/leak'));
    const createEphemerals = async (batches: number) => {
      const batch = request.multi(Array(500).fill(request.create(`/leak/${'x'.repeat(520)}`, '', 3)));
      for (let count = 0; count < batches; count += 1) expect(await client.send(batch)).toBeDefined();
    };
    await createEphemerals(6);
    expect(await runMemberCommand(members[0], 'inspect')).not.toContain('cannot end');
    await createEphemerals(2);
    await expect.poll(() => runMemberCommand(members[0], 'inspect')).toMatch(/cannot end.*\n.*\n +102% /);

    await client.close();
    await expect.poll(() => isAlerting(members)).toBe(true);
    const status = await readStatus();
    expect(status).toContain('Unreasonable length');
    expect(status).not.toMatch(/^Healthy|ZK_INIT_LIMIT|discard the progress/);

    const [setting = ''] = /jute\.maxbuffer\.extrasize=\d+/.exec(status) ?? [];
    const fixed = { env: { ZK_EXTRA_CONFIG: setting } };
    await stop(...members);
    for (const member of members) member.start(fixed);
    await waitForServingMembers(...members);
    for (const member of members) {
      const reader = await connectRawClient(member);
      const countChildren = async () => (await reader.send(request.exists('/leak')))?.readInt32BE(56);
      await expect.poll(countChildren).toBe(0);
    }

    // Routine operations do not count: a rolling restart that stops as many leaders as it can, and then a failover.
    const remaining = new Set<LocalMember>(members);
    while (remaining.size > 0) {
      const leader = await ensemble.leader();
      const [next = leader] = remaining.has(leader) ? [leader] : remaining;
      remaining.delete(next);
      await restartMemberAndWait(next, fixed);
      await waitForServingMembers(...members);
    }
    const leader = await ensemble.leader();
    await cutPower(leader);
    leader.start(fixed);
    await waitForServingMembers(...members);
    await expect.poll(readStatus).toMatch(/^Healthy/);
    expect(await isAlerting(members)).toBe(false);

    // Elections count whatever their cause. Scripts that wait for the exit code 0 are not held up.
    for (let count = 0; count < 4; count += 1) {
      const frozen = await ensemble.leader();
      const others = members.filter((member) => member !== frozen);
      await pause([frozen], 'JVM', () => waitForNewLeader(others));
      await waitForServingMembers(...members);
      await waitForTimeline(...members);
    }
    await expect
      .poll(() => members[0].run(['status']))
      .toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/^Unstable: 3 of 3.*ZK-PEER-021/s) });
    expect(await isAlerting(members)).toBe(true);
  },
);
