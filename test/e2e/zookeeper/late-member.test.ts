/** With a login between members, ZooKeeper alone lets no member join after one with a higher id. */
import { expect, it, onTestFinished } from 'vitest';
import { fetchVerboseStatus } from '../../../src/quorum/io/supervisor-client.ts';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { stop } from '../../support/local-ensemble/member-actions.ts';
import { isLongTestRun } from '../../support/long.ts';
import {
  createEntrypointLaunch,
  expectNoLostWritesDuring,
  supportsDynamicMembership,
  waitForServingMembers,
} from '../../support/real-members.ts';

async function waitForVoters(ids: readonly number[], { host, healthPort: port }: LocalMember): Promise<void> {
  const fetchServers = async () =>
    (await fetchVerboseStatus({ host, port, timeoutMs: 2_000 }))?.member?.committed?.servers.map((line) =>
      line.replace(/=.*:/, ' '),
    );
  await expect.poll(fetchServers).toEqual(ids.map((id) => `server.${id} participant`));
}

it.skipIf(!supportsDynamicMembership()).each(isLongTestRun ? ['false', 'true'] : ['false'])(
  'an ensemble with a password grows from 1 to 3 to 5, although the higher id starts first each time (ZK_EXTENSION=%s)',
  async (extension) => {
    const launch = createEntrypointLaunch({
      ZK_MEMBERSHIP: 'dynamic',
      ZK_EXTENSION: extension,
      ZK_QUORUM_USER: 'zk',
      ZK_QUORUM_PASSWORD: 'the password of the members',
    });
    const ensemble = await createLocalEnsemble({ size: 5, launch });
    onTestFinished(() => ensemble.close());
    const [one, two, three, four, five] = ensemble.members;
    const start = (member: LocalMember, size: number) =>
      member.start({ memberAddresses: ensemble.memberAddresses.slice(0, size) });

    start(one, 1);
    await waitForServingMembers(one);
    await expectNoLostWritesDuring([one], async () => {
      start(three, 3);
      await waitForVoters([1, 3], three);
      start(two, 3);
      await waitForVoters([1, 2, 3], two);
    });

    await expectNoLostWritesDuring([two, three], async () => {
      start(five, 5);
      await waitForVoters([1, 2, 3, 5], five);
      // The voters with a lower id than member 4 are then no majority.
      await stop(one);
      await waitForServingMembers(two, three, five);
      start(four, 5);
      await waitForVoters([1, 2, 3, 4, 5], four);
    });
    const logs = [two, three, five].map((member) => member.readLog()).join();
    expect(logs).toMatch(/member 4 \S+ was added as an observer/);
  },
);
