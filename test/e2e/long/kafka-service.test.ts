import { expect, it } from 'vitest';
import { runToEnd } from '../../support/applications/application.ts';
import { failMember } from '../../support/applications/disruptions.ts';
import { startKafka } from '../../support/applications/kafka.ts';
import { DISRUPTIONS, expectToWithstand, useSite, useWriter } from '../../support/applications/scenarios.ts';
import { findExpiredSessions, listSessions } from '../../support/applications/sessions.ts';
import type { Site } from '../../support/applications/site.ts';
import { lacksPacketFilter } from '../../support/dead-nodes.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { getTestJavaHome } from '../../support/real-members.ts';

/** Counts the connections to the ensemble that have not got an answer yet. */
async function countPendingConnections(site: Site): Promise<number> {
  const args = ['--no-header', '--tcp', '--numeric', 'state', 'syn-sent', 'dport = :2181'];
  const command = site.onApplicationHost({ file: 'ss', args, env: { PATH: process.env['PATH'] ?? '' } });
  return (await runToEnd(command, site.directory)).split('\n').filter(Boolean).length;
}

// This is why the manual recommends one Service for each member.
it.skipIf(lacksPacketFilter)(
  'with the Service name, brokers keep their sessions in a rolling restart, but lose them after one attempt to reach a lost node',
  async () => {
    const site = await useSite();
    await site.startMembers();
    const kafka = await startKafka(site, {
      javaHome: getTestJavaHome(),
      zooKeeperSettings: 'zookeeper.connect=zk:2181/kafka',
    });
    await expectToWithstand(site, kafka, { 'a rolling restart': DISRUPTIONS['a rolling restart'] });

    // Move every session to one follower, whose loss causes no election.
    const leader = await site.ensemble.leader();
    const [lost, other] = site.members.filter((member) => member !== leader) as [LocalMember, LocalMember];
    site.routeServiceTo([lost]);
    await Promise.all(kafka.brokers.map((broker) => broker.stop()));
    await Promise.all(kafka.brokers.map((broker) => broker.start()));
    await kafka.waitUntilReplicated();
    const sessions = await listSessions(lost);
    expect(sessions).toHaveLength(kafka.serverCount);
    const writer = useWriter(kafka.data, 50);

    await failMember(site, lost, site.ensemble.turnOff, async (others) => {
      // A connection keeps the endpoint that its first packet got, so later attempts alone get the new routes.
      await expect.poll(() => countPendingConnections(site), { interval: 500 }).toBe(kafka.serverCount);
      site.routeServiceTo([leader, other]);
      expect(await findExpiredSessions(sessions, others)).toEqual(sessions);
    });
    await kafka.waitUntilReplicated();
    await writer.waitForProgress();
    await writer.stop();
    await expect.poll(() => writer.findMissing(), { interval: 1_000 }).toEqual([]);
  },
);
