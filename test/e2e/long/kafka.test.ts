import { describe, expect, it } from 'vitest';
import { startKafka } from '../../support/applications/kafka.ts';
import { readExamples } from '../../support/applications/manual.ts';
import { DISRUPTIONS, expectToWithstand, useSite } from '../../support/applications/scenarios.ts';
import {
  JAAS_FLAG,
  SASL_SETTINGS,
  TLS_SETTINGS,
  warmUpTls,
  writeCredentials,
} from '../../support/applications/security.ts';
import { lacksPacketFilter } from '../../support/dead-nodes.ts';
import { getTestJavaHome } from '../../support/real-members.ts';

describe.skipIf(lacksPacketFilter)(
  'Kafka keeps its sessions, records and topics while the ensemble changes and fails',
  () => {
    const javaHome = getTestJavaHome();
    const [tlsSettings] = readExamples('Kafka', 'properties');

    it('in plaintext', async () => {
      const site = await useSite();
      await site.startMembers();
      await expectToWithstand(site, await startKafka(site, { javaHome }), DISRUPTIONS);
    });

    it('with mTLS and SASL', async () => {
      const site = await useSite({ ...TLS_SETTINGS, ...SASL_SETTINGS });
      writeCredentials(site);
      await site.startMembers();
      const kafka = await startKafka(site, {
        javaHome,
        zooKeeperSettings: `${tlsSettings}zookeeper.set.acl=true`,
        jvmFlags: [JAAS_FLAG],
      });
      await expectToWithstand(site, kafka, DISRUPTIONS, warmUpTls);
    });

    it('with TLS, but without a client certificate', async () => {
      const site = await useSite({ ...TLS_SETTINGS, ZK_CLIENT_CERTIFICATES: 'none' });
      writeCredentials(site);
      await site.startMembers();
      const zooKeeperSettings = tlsSettings.replaceAll(/^.*\.keystore\..*\n/gm, '');
      expect(zooKeeperSettings).not.toBe(tlsSettings);
      const kafka = await startKafka(site, { javaHome, zooKeeperSettings });
      await expectToWithstand(site, kafka, { 'a rolling restart': DISRUPTIONS['a rolling restart'] });
    });
  },
);
