import { describe, expect, it } from 'vitest';
import { restartInTurn } from '../../support/applications/disruptions.ts';
import { scaleToFive, useSite } from '../../support/applications/scenarios.ts';
import { HEADLESS_DOMAIN } from '../../support/applications/site.ts';
import { type Solr, startSolr } from '../../support/applications/solr.ts';
import { lacksPacketFilter } from '../../support/dead-nodes.ts';
import { getTestJavaHome } from '../../support/real-members.ts';

type SolrNode = Solr['nodes'][number];

async function expectHealthyEnsemble(node: SolrNode, size: number): Promise<void> {
  const readPage = async () => {
    const { status, ensembleSize, errors = [], details } = await node.readZooKeeperStatus();
    return {
      status,
      ensembleSize,
      errors,
      roles: details.map((member) => member.zk_server_state).toSorted(),
    };
  };
  const roles = [...Array(size - 1).fill('follower'), 'leader'];
  await expect
    .poll(readPage, { interval: 1_000 })
    .toEqual({ status: 'green', ensembleSize: size, errors: [], roles });
}

describe.skipIf(lacksPacketFilter)("the ZooKeeper status page of Solr's Admin UI", () => {
  /** The members allow only their default four-letter commands. */
  async function start(membership: 'static' | 'dynamic') {
    const site = await useSite({ ZK_MEMBERSHIP: membership, ZK_4LW_WHITELIST: '' });
    await site.startMembers();
    const { nodes } = await startSolr(site, { javaHome: getTestJavaHome() });
    return { site, node: nodes[0] };
  }

  it.each(['static', 'dynamic'] as const)(
    "is green with %s membership only if the connection string lists every member's pod",
    async (membership) => {
      const { site, node } = await start(membership);
      const expectMismatch = async (status: string) =>
        expect(await node.readZooKeeperStatus()).toMatchObject({
          status,
          errors: expect.arrayContaining([
            expect.stringContaining('is different from the dynamic ensemble config'),
          ]),
        });
      const listPods = async (members: typeof site.ensemble.members) => {
        const addresses = members.map(({ name, port }) => `${name}.${HEADLESS_DOMAIN}:${port}`);
        await node.stop();
        await node.start(`ZK_HOST=${addresses.join()}/solr`);
      };
      await expectMismatch('yellow');
      await listPods(site.members);
      await expectHealthyEnsemble(node, 3);
      if (membership === 'static') return;

      // A restarted member loads the server list from its volume, where the lines have client ports.
      await restartInTurn(site);
      await expectHealthyEnsemble(node, 3);
      await scaleToFive(site);
      await expectMismatch('red');
      await listPods(site.ensemble.members);
      await expectHealthyEnsemble(node, 5);
    },
  );
});
