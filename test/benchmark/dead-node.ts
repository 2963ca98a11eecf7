/** Compares the write gap after the leader's node vanishes, and after its process is killed, with that of zkServer.sh. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createEntrypointLauncher, type Launcher } from '../support/local-ensemble/launch.ts';
import type { LocalMember } from '../support/local-ensemble/member.ts';
import { cutPower, write } from '../support/local-ensemble/member-actions.ts';
import { canFilterPackets, createNetworkedEnsemble } from '../support/local-ensemble/networked.ts';
import { compileSessions, listSessionsArguments, openSessions } from '../support/sessions/sessions.ts';
import type { BenchFlags } from './flags.ts';
import { PRODUCTION_SETTINGS, type Setup } from './measure.ts';
import { launchPlainServer } from './plain-server.ts';
import { compareSamples, type Row, ratioAtMost } from './report.ts';
import { SteadyWriter } from './write-load.ts';

const ROUNDS = 5;
const HEAP_MIB = 512;
const SESSIONS = 30;
const WRITES_PER_SECOND = 150;
/** The random part keeps the failure from always meeting the same moment of a tick. */
const chooseSettleMs = () => 3_000 + Math.random() * 2_000;

export async function measureDeadNode(setup: Setup, { rounds, variables }: BenchFlags): Promise<Row[]> {
  if (!canFilterPackets()) throw new Error('it needs root, iproute2 and iptables');
  const settings = { ...PRODUCTION_SETTINGS, ZK_HEAP_SIZE: `${HEAP_MIB}m`, ...variables };
  const ours: Gaps[] = [];
  const plain: Gaps[] = [];
  for (let round = 0; round < (rounds ?? setup.scaleRounds(ROUNDS)); round += 1) {
    ours.push(await measureGaps(setup, createEntrypointLauncher(setup, settings)));
    plain.push(await measureGaps(setup, launchPlainServer(setup, HEAP_MIB)));
  }
  const compare = (name: keyof Gaps) =>
    compareSamples(
      ours.map((gaps) => gaps[name]),
      plain.map((gaps) => gaps[name]),
    );
  return [
    {
      what: "write gap after the leader's node vanishes",
      unit: 'ms',
      target: ratioAtMost(0.2),
      ...compare('deadNodeMs'),
    },
    {
      what: "mean pause of a Java session after the leader's node vanishes",
      unit: 'ms',
      ...compare('sessionPauseMs'),
    },
    { what: "write gap after the leader's process is killed", unit: 'ms', ...compare('killMs') },
  ];
}

interface Gaps {
  readonly deadNodeMs: number;
  readonly sessionPauseMs: number;
  readonly killMs: number;
}

async function measureGaps(setup: Setup, launch: Launcher): Promise<Gaps> {
  const ensemble = await createNetworkedEnsemble({ size: 3, launch });
  const { members } = ensemble;
  const waitUntilServing = () => ensemble.waitUntilServing({ timeoutMs: 120_000 });
  let writer: SteadyWriter | undefined;
  try {
    for (const member of members) member.start();
    await waitUntilServing();
    for (const path of ['/clickhouse', '/clickhouse/tables', '/clickhouse/tables/events_0'])
      await write(members[0] as LocalMember, path, '');
    const steadyWriter = new SteadyWriter(members, WRITES_PER_SECOND);
    writer = steadyWriter;
    const measureGap = async (fail: (leader: LocalMember) => Promise<void>) => {
      await sleep(chooseSettleMs());
      const leader = await ensemble.leader();
      // The pause lets the responses arrive that were already on their way.
      const { gapMs } = await steadyWriter.observe(() => fail(leader).then(() => sleep(150)));
      return { leader, gapMs };
    };
    const kill = await measureGap(cutPower);
    kill.leader.start();
    await waitUntilServing();
    const classPath = await compileSessions(setup, join(ensemble.directory, 'classes'));
    const java = [join(setup.javaHome, 'bin/java'), ...listSessionsArguments(classPath)];
    const finishSessions = await openSessions(java, { count: SESSIONS, servers: ensemble.connectString });
    const deadNode = await measureGap(ensemble.turnOff);
    const { lost, pausesMs } = await finishSessions();
    if (lost > 0) throw new Error(`${lost} of ${SESSIONS} sessions were lost, so they have no mean pause`);
    const sessionPauseMs = pausesMs.reduce((sum, pauseMs) => sum + pauseMs) / SESSIONS;
    return { killMs: kill.gapMs, deadNodeMs: deadNode.gapMs, sessionPauseMs };
  } finally {
    ensemble.heal();
    await writer?.stop();
    await ensemble.close();
  }
}
