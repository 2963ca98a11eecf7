/** Real Kafka brokers on the application host of a site. */
import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildMinimalEnv } from '../local-ensemble/launch.ts';
import { buildProcessTags, listOwnedProcesses, sendSignal } from '../local-ensemble/processes.ts';
import { poll } from '../poll.ts';
import {
  APPLICATION_TIMEOUT_MS,
  type Application,
  fetchApplication,
  SMALL_JVM_FLAGS,
} from './application.ts';
import { startKafkaClient } from './kafka-client.ts';
import { readExamples, withoutTls } from './manual.ts';
import type { Site } from './site.ts';

const BROKER_IDS = [1, 2, 3];
const PARTITIONS = 3;
export const RECORDS_TOPIC = 'records';

const LOG4J_PROPERTIES = `
log4j.rootLogger=INFO, stdout
log4j.appender.stdout=org.apache.log4j.ConsoleAppender
log4j.appender.stdout.layout=org.apache.log4j.PatternLayout
log4j.appender.stdout.layout.ConversionPattern=[%d] %p %m (%c)%n
`;

export interface KafkaOptions {
  readonly javaHome: string;
  /** The lines of server.properties that concern ZooKeeper. The default is the manual's example without TLS. */
  readonly zooKeeperSettings?: string;
  readonly jvmFlags?: readonly string[];
}

export type Kafka = Awaited<ReturnType<typeof startKafka>>;

/** Starts three brokers, and creates a topic with a replica on each of them. */
export async function startKafka(site: Site, options: KafkaOptions) {
  const {
    javaHome,
    zooKeeperSettings = withoutTls(readExamples('Kafka', 'properties')[0], 1),
    jvmFlags = [],
  } = options;
  const java = join(javaHome, 'bin/java');
  const jars = await fetchApplication('kafka');
  const classPath = readdirSync(jars)
    .map((name) => join(jars, name))
    .join(':');
  const brokers = BROKER_IDS.map((id) => createBroker(id));

  function createBroker(id: number) {
    const name = `kafka-${id}`;
    const directory = join(site.directory, name);
    const address = `${site.applicationAddress}:${site.applicationPorts[id - 1]}`;
    const logDirectory = join(directory, 'logs');
    const settings = [
      `broker.id=${id}`,
      `listeners=PLAINTEXT://${address}`,
      `log.dirs=${logDirectory}`,
      'min.insync.replicas=2',
      'auto.create.topics.enable=false',
      // The log cleaner's buffer would take half of the heap.
      'log.cleaner.enable=false',
      // This limits only the wait at startup, which a busy machine can exceed. The session timeout keeps its default.
      `zookeeper.connection.timeout.ms=${APPLICATION_TIMEOUT_MS}`,
      zooKeeperSettings,
    ];
    mkdirSync(directory);
    writeFileSync(join(directory, 'server.properties'), settings.join('\n'));
    writeFileSync(join(directory, 'log4j.properties'), LOG4J_PROPERTIES);
    const listProcesses = () => listOwnedProcesses(site.directory, name);
    const readLog = () => readFileSync(join(directory, 'output.log'), 'utf8');
    return {
      address,
      /** The directory that `log.dirs` names. */
      logDirectory,
      readLog,
      async start(): Promise<void> {
        const flags = [
          '-Xmx256m',
          ...SMALL_JVM_FLAGS,
          '-Dlog4j.configuration=file:log4j.properties',
          ...jvmFlags,
        ];
        const { file, args, env } = site.onApplicationHost({
          file: java,
          args: [...flags, '-cp', classPath, 'kafka.Kafka', 'server.properties'],
          env: { ...buildMinimalEnv(javaHome), ...buildProcessTags(site.directory, name) },
        });
        const output = openSync(join(directory, 'output.log'), 'a');
        const earlierLength = readLog().length;
        const broker = spawn(file, args, {
          cwd: directory,
          env,
          detached: true,
          stdio: ['ignore', output, output],
        });
        closeSync(output);
        await poll(() => readLog().includes(`[KafkaServer id=${id}] started`, earlierLength), {
          timeoutMs: APPLICATION_TIMEOUT_MS,
          intervalMs: 250,
          isHopeless: () => broker.exitCode !== null,
          describe: () => `${name} to start:\n${readLog().slice(-4_000)}`,
        });
      },
      async stop(): Promise<void> {
        for (const { pid } of listProcesses()) sendSignal(pid, 'SIGTERM');
        await poll(() => listProcesses().length === 0, {
          timeoutMs: APPLICATION_TIMEOUT_MS,
          intervalMs: 250,
          describe: () => `${name} to stop:\n${readLog().slice(-4_000)}`,
        });
      },
    };
  }

  const bootstrapServers = brokers.map(({ address }) => address).join();
  const startClient = () =>
    startKafkaClient({ bootstrapServers, java, classPath, directory: site.directory });
  await Promise.all(brokers.map((broker) => broker.start()));
  const client = await startClient();
  const waitOptions = { timeoutMs: APPLICATION_TIMEOUT_MS, intervalMs: 250, retriesErrors: true };

  /** Waits until every broker is an in-sync replica of every partition of the topic. */
  const waitUntilReplicated = async (topic = RECORDS_TOPIC): Promise<void> => {
    const isComplete = (count: string) => Number(count) === brokers.length;
    await poll(async () => (await client('count-in-sync-replicas', topic)).every(isComplete), {
      ...waitOptions,
      describe: () => `all replicas of ${topic} to be in sync`,
    });
  };
  const createReplicatedTopic = async (topic: string): Promise<void> => {
    await client('create-topic', topic, PARTITIONS, brokers.length);
    await waitUntilReplicated(topic);
  };
  await poll(async () => (await client('list-brokers')).length === brokers.length, waitOptions);
  await createReplicatedTopic(RECORDS_TOPIC);

  const application: Application = {
    serverCount: brokers.length,
    data: {
      add: async (name) => void (await client('produce', RECORDS_TOPIC, name)),
      list: () => client('consume', RECORDS_TOPIC),
    },
    metadata: {
      add: async (name) => void (await client('create-topic', name, 1, 1)),
      list: () => client('list-topics'),
    },
  };
  return { ...application, brokers, client, startClient, createReplicatedTopic, waitUntilReplicated };
}
