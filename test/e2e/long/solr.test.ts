import { describe, expect, it } from 'vitest';
import { readExamples } from '../../support/applications/manual.ts';
import { DISRUPTIONS, expectToWithstand, useSite } from '../../support/applications/scenarios.ts';
import {
  JAAS_FLAG,
  SASL_SETTINGS,
  TLS_SETTINGS,
  warmUpTls,
  writeCredentials,
} from '../../support/applications/security.ts';
import { startSolr } from '../../support/applications/solr.ts';
import { lacksPacketFilter } from '../../support/dead-nodes.ts';
import { getTestJavaHome } from '../../support/real-members.ts';

describe.skipIf(lacksPacketFilter)(
  'Solr keeps its sessions, documents and aliases while the ensemble changes and fails',
  () => {
    const javaHome = getTestJavaHome();

    it('in plaintext', async () => {
      const site = await useSite();
      await site.startMembers();
      const solr = await startSolr(site, { javaHome });
      await expectToWithstand(site, solr, DISRUPTIONS);
    });

    it('with mTLS and SASL', async () => {
      const site = await useSite({ ...TLS_SETTINGS, ...SASL_SETTINGS });
      writeCredentials(site);
      await site.startMembers();
      const [example] = readExamples('Solr', 'sh');
      const variables = example.replace('flags="', `flags="${JAAS_FLAG} -Dzookeeper.fips-mode=false `);
      const solr = await startSolr(site, { javaHome, variables });
      // The manual says that this version of Solr cannot query a TLS port.
      expect(await solr.nodes[0].readZooKeeperStatus()).toMatchObject({
        status: 'red',
        errors: expect.arrayContaining([expect.stringContaining('Empty response')]),
      });
      await expectToWithstand(site, solr, DISRUPTIONS, warmUpTls);
    });
  },
);
