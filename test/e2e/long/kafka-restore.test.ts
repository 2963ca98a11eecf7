import { readdirSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { runToEnd } from '../../support/applications/application.ts';
import { type Kafka, RECORDS_TOPIC, startKafka } from '../../support/applications/kafka.ts';
import { readClientPodFlags, readExamples } from '../../support/applications/manual.ts';
import { takeBackup, useSite, useWriter } from '../../support/applications/scenarios.ts';
import { TLS_SETTINGS, writeCredentials } from '../../support/applications/security.ts';
import type { Site } from '../../support/applications/site.ts';
import { lacksPacketFilter } from '../../support/dead-nodes.ts';
import { buildMinimalEnv } from '../../support/local-ensemble/launch.ts';
import { getTestJavaHome, getTestZooKeeperHome } from '../../support/real-members.ts';

const LATER_TOPIC = 'later';
/** Records with the same key go to the same partition, which is where Kafka looks for duplicates. */
const SHARED_KEY = 'from-a-short-lived-producer';
const SHORT_LIVED_PRODUCERS = 3;

/** Runs shell commands as in a client pod, which has zkCli.sh on its PATH and the brokers' certificate. */
function runInClientPod(site: Site, commands: string): Promise<string> {
  const env = buildMinimalEnv(getTestJavaHome());
  const command = site.onApplicationHost({
    file: 'bash',
    args: ['--norc', '-c', commands],
    env: {
      ...env,
      PATH: `${getTestZooKeeperHome()}/bin:${env['PATH']}`,
      CLIENT_JVMFLAGS: readClientPodFlags(),
    },
  });
  return runToEnd(command, site.directory);
}

/** Each producer gets a new producer ID, and sends one record with the sequence number 0. */
async function runShortLivedProducers(kafka: Kafka): Promise<void> {
  for (let count = 0; count < SHORT_LIVED_PRODUCERS; count += 1) {
    const client = await kafka.startClient();
    await client('produce', RECORDS_TOPIC, SHARED_KEY);
  }
}

async function restartBrokers(kafka: Kafka, brokers = kafka.brokers): Promise<void> {
  for (const broker of brokers) {
    await broker.stop();
    await broker.start();
    await kafka.waitUntilReplicated();
  }
}

it.skipIf(lacksPacketFilter)(
  "after the manual's steps for a restore, Kafka has every record of the restored topics, and replicates new ones",
  async () => {
    const site = await useSite(TLS_SETTINGS);
    writeCredentials(site);
    await site.startMembers();
    const zooKeeperSettings = `${readExamples('Kafka', 'properties')[0]}zookeeper.set.acl=true`;
    const kafka = await startKafka(site, { javaHome: getTestJavaHome(), zooKeeperSettings });
    const earlierWriter = useWriter(kafka.data, 50);
    await earlierWriter.waitForProgress();
    const restore = await takeBackup(site);

    // The brokers' logs get ahead of the backup: they have another topic, higher leader epochs and higher producer IDs.
    await kafka.createReplicatedTopic(LATER_TOPIC);
    await kafka.client('produce', LATER_TOPIC, 'before-the-restore');
    await restartBrokers(kafka);
    await runShortLivedProducers(kafka);

    // Steps 1 to 3.
    await earlierWriter.stop();
    await kafka.waitUntilReplicated();
    await Promise.all(kafka.brokers.map((broker) => broker.stop()));
    await restore();
    // Step 4.
    const [raiseCounters] = readExamples('Restore a backup under Kafka', 'sh');
    expect(await runInClientPod(site, raiseCounters)).toContain('Raised the leader epoch of 3 partitions');
    // Step 5.
    for (const { logDirectory } of kafka.brokers)
      for (const name of readdirSync(logDirectory).filter((entry) => entry.startsWith(`${LATER_TOPIC}-`)))
        renameSync(join(logDirectory, name), join(dirname(logDirectory), name));
    // Step 6.
    await Promise.all(kafka.brokers.map((broker) => broker.start()));
    await kafka.waitUntilReplicated();
    // Step 7.
    expect(await kafka.metadata.list()).toEqual([RECORDS_TOPIC]);
    await kafka.createReplicatedTopic(LATER_TOPIC);
    // Step 8.
    await runShortLivedProducers(kafka);
    const laterWriter = useWriter(kafka.data, 50);
    await laterWriter.waitForProgress();
    const client = await kafka.startClient();
    await client('produce', LATER_TOPIC, 'after-the-restore');
    expect(await client('consume', LATER_TOPIC)).toEqual(['after-the-restore']);

    // A restart moves the leadership of partitions to replicas that have followed since the restore.
    await restartBrokers(kafka, kafka.brokers.slice(0, 1));
    await laterWriter.waitForProgress();
    await laterWriter.stop();
    expect([await earlierWriter.findMissing(), await laterWriter.findMissing()]).toEqual([[], []]);
    const sharedRecords = (await kafka.data.list()).filter((value) => value === SHARED_KEY);
    expect(sharedRecords).toHaveLength(2 * SHORT_LIVED_PRODUCERS);
  },
);
