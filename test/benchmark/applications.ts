/** Compares how long Kafka cannot create a topic, and how long Solr cannot accept a document, with zkServer.sh. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Store } from '../support/applications/application.ts';
import { failMember, restartInTurn } from '../support/applications/disruptions.ts';
import { startKafka } from '../support/applications/kafka.ts';
import { findExpiredSessions, listSessions, SESSION_COMMANDS } from '../support/applications/sessions.ts';
import { createSite, type Site } from '../support/applications/site.ts';
import { startSolr } from '../support/applications/solr.ts';
import { StoreWriter } from '../support/applications/store-writer.ts';
import { createEntrypointLauncher, type Launcher } from '../support/local-ensemble/launch.ts';
import { canFilterPackets } from '../support/local-ensemble/networked.ts';
import type { BenchFlags } from './flags.ts';
import { PRODUCTION_SETTINGS, type Setup } from './measure.ts';
import { launchPlainServer } from './plain-server.ts';
import { compareSamples, type Row } from './report.ts';

const ROUNDS = 5;
const HEAP_MIB = 512;
/** The pause between two requests, which is part of every gap. */
const PAUSE_MS = 100;
/** The random part keeps a failure from always meeting the same moment of a tick, or of a client's ping interval. */
const chooseSettleMs = () => 3_000 + Math.random() * 10_000;

interface Subject {
  /** What a gap means, as in "Solr accepts no document". */
  readonly gap: string;
  readonly name: string;
  start(site: Site): Promise<Store>;
}

interface Round {
  readonly restartGapMs: number;
  readonly deadNodeGapMs: number;
  readonly expiredSessions: number;
}

export function measureKafka(setup: Setup, flags: BenchFlags): Promise<Row[]> {
  const start = async (site: Site) => (await startKafka(site, setup)).metadata;
  return compareWithPlain({ name: 'Kafka', gap: 'Kafka creates no topic', start }, setup, flags);
}

export function measureSolr(setup: Setup, flags: BenchFlags): Promise<Row[]> {
  const start = async (site: Site) => (await startSolr(site, setup)).data;
  return compareWithPlain({ name: 'Solr', gap: 'Solr accepts no document', start }, setup, flags);
}

async function compareWithPlain(
  subject: Subject,
  setup: Setup,
  { rounds, variables }: BenchFlags,
): Promise<Row[]> {
  if (!canFilterPackets()) throw new Error('it needs root, iproute2 and iptables');
  const settings = {
    ...PRODUCTION_SETTINGS,
    ZK_HEAP_SIZE: `${HEAP_MIB}m`,
    ZK_4LW_WHITELIST: SESSION_COMMANDS,
  };
  const plainEnv = { SERVER_JVMFLAGS: `-Dzookeeper.4lw.commands.whitelist=${SESSION_COMMANDS}` };
  const ours: Round[] = [];
  const plain: Round[] = [];
  for (let round = 0; round < (rounds ?? setup.scaleRounds(ROUNDS)); round += 1) {
    ours.push(await measureRound(subject, createEntrypointLauncher(setup, { ...settings, ...variables })));
    plain.push(await measureRound(subject, launchPlainServer(setup, HEAP_MIB, plainEnv)));
  }
  const pick = (samples: readonly Round[], key: keyof Round) => samples.map((sample) => sample[key]);
  const compare = (key: keyof Round) => compareSamples(pick(ours, key), pick(plain, key));
  const countExpired = (samples: readonly Round[]) =>
    pick(samples, 'expiredSessions').reduce((sum, count) => sum + count);
  return [
    { what: `${subject.gap} after the leader's node vanishes`, unit: 'ms', ...compare('deadNodeGapMs') },
    { what: `${subject.gap} in a rolling restart`, unit: 'ms', ...compare('restartGapMs') },
    {
      what: `expired sessions of ${subject.name}`,
      unit: 'in all',
      value: countExpired(ours),
      reference: { what: 'zkServer.sh', value: countExpired(plain) },
      runs: ours.length,
    },
  ];
}

async function measureRound(subject: Subject, launch: Launcher): Promise<Round> {
  const site = await createSite(launch);
  let writer: StoreWriter | undefined;
  try {
    await site.startMembers();
    writer = new StoreWriter(await subject.start(site), PAUSE_MS);
    return await measureGaps(site, writer);
  } finally {
    const stopped = writer?.stop();
    await site.close();
    await stopped;
  }
}

async function measureGaps(site: Site, writer: StoreWriter): Promise<Round> {
  const sessions = await listSessions(await site.ensemble.leader());
  let expired: readonly string[] = [];
  const beginMeasurement = async () => {
    await writer.waitForProgress();
    await sleep(chooseSettleMs());
    writer.takeLongestGapMs();
  };
  // A gap can begin late, when a server notices that its member is gone, so this waits for every session.
  const endMeasurement = async (members: Parameters<typeof findExpiredSessions>[1]) => {
    expired = await findExpiredSessions(sessions, members);
    await writer.waitForProgress();
    return writer.takeLongestGapMs();
  };

  await beginMeasurement();
  await restartInTurn(site);
  const restartGapMs = await endMeasurement(site.members);

  await beginMeasurement();
  const deadNodeGapMs = await failMember(
    site,
    await site.ensemble.leader(),
    site.ensemble.turnOff,
    endMeasurement,
  );
  return { restartGapMs, deadNodeGapMs, expiredSessions: expired.length };
}
