/** Compares zk-entrypoint and zkServer.sh under sustained writes, snapshots included. docs/performance.md describes the method. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { createLocalEnsemble, type LocalEnsemble } from '../support/local-ensemble/ensemble.ts';
import { createEntrypointLauncher, type Launcher } from '../support/local-ensemble/launch.ts';
import type { LocalMember } from '../support/local-ensemble/member.ts';
import { cutPower, stop } from '../support/local-ensemble/member-actions.ts';
import { reservePortBlock } from '../support/local-ensemble/ports.ts';
import { sendSignal } from '../support/local-ensemble/processes.ts';
import { startWatchdog } from '../support/local-ensemble/start-watchdog.ts';
import { type DifferenceName, getRemoval } from './differences.ts';
import type { BenchFlags } from './flags.ts';
import { chooseHeapMib, copyDataSet, generateDataSet } from './large-data.ts';
import { PRODUCTION_SETTINGS, readUsage, type Setup } from './measure.ts';
import { launchPlainServer } from './plain-server.ts';
import { compareSamples, type Measurement, type Row, ratioAtLeast, ratioAtMost } from './report.ts';
import { countSnapshotsBegun, countSnapshotTransfers } from './server-log.ts';
import { percentile } from './statistics.ts';
import { createTlsSetup, type TlsSetup } from './tls.ts';
import { SteadyWriter } from './write-load.ts';

const LIGHT_WRITES_PER_SECOND = 200;
const LIGHT_REJOINS = 3;
const WARM_UP_MS = 15_000;
/** How long a member is down before it restarts, and how long the ensemble then settles. */
const PAUSE_MS = 3_000;
const TIMEOUT = { timeoutMs: 600_000 };

const FIGURES = {
  throughput: { what: 'write throughput', unit: 'per s', target: ratioAtLeast(1.15) },
  p99: { what: 'p99 write latency', unit: 'ms', target: ratioAtMost(0.7) },
  p999: { what: 'p99.9 write latency', unit: 'ms' },
  bytes: { what: 'written to a volume per write', unit: 'bytes', target: ratioAtMost(0.5) },
  snapshots: { what: 'snapshots of all members during the load', unit: 'in all' },
  jvmCpu: { what: 'CPU time of the JVMs per 1,000 writes', unit: 'ms' },
  supervisorCpu: { what: 'CPU time of the supervisors per 1,000 writes', unit: 'ms' },
  failover: { what: 'write gap after a leader kill', unit: 'ms', target: ratioAtMost(0.25) },
  rejoin: { what: 'rejoin under full load', unit: 'ms', target: ratioAtMost(1.25) },
  transfers: { what: 'snapshots that those rejoins transferred', unit: 'in all' },
  lightRejoin: { what: 'rejoin at 200 writes per second', unit: 'ms', target: ratioAtMost(1) },
} as const satisfies Readonly<Record<string, Pick<Measurement, 'what' | 'unit' | 'target'>>>;
/** With TLS, no member restarts, and the only target is to stay ahead of zkServer.sh. */
const TLS_FIGURES = {
  throughput: { ...FIGURES.throughput, target: ratioAtLeast(1) },
  p99: { ...FIGURES.p99, target: undefined },
  snapshots: FIGURES.snapshots,
  jvmCpu: FIGURES.jvmCpu,
};
type Figure = keyof typeof FIGURES;
type Samples = [Figure, number][];

interface Side {
  readonly launch: Launcher;
  readonly suspendsSupervisors?: boolean | undefined;
  readonly samples: Samples;
}

interface DataSet {
  readonly znodes: number;
  readonly directory: string;
  readonly tls: TlsSetup | undefined;
}

/** A larger tree has longer snapshot cycles, so it gets a longer load and fewer repetitions. */
function planRun({ znodes, tls }: DataSet) {
  if (tls !== undefined) return { rounds: 3, loadMs: 60_000, kills: 0 };
  return znodes > 2_000_000
    ? { rounds: 1, loadMs: 210_000, kills: 1 }
    : { rounds: 2, loadMs: 120_000, kills: 2 };
}

export async function measureSteadyState(
  setup: Setup,
  flags: BenchFlags,
  { hasTls = false } = {},
): Promise<Row[]> {
  const directory = mkdtempSync(join(tmpdir(), 'zk-bench-steady-'));
  const dismissWatchdog = startWatchdog(directory);
  const rows: Row[] = [];
  const { ports, release } = await reservePortBlock(1);
  try {
    const tls = hasTls ? createTlsSetup(join(directory, 'tls'), ports[0] as number) : undefined;
    for (const znodes of flags.znodeCounts) {
      const dataSet = { znodes, directory: join(directory, String(znodes)), tls };
      await generateDataSet(setup, dataSet.directory, { znodes });
      for (const without of flags.without.length > 0 ? flags.without : [undefined]) {
        const title = `${znodes.toLocaleString('en')} znodes${hasTls ? ' with TLS' : ''}${without ? ` without ${without}` : ''}`;
        console.error(`bench: ${title}`);
        const results = await compare(setup, flags, dataSet, without);
        rows.push(...results.map((row) => ({ ...row, what: `${title}: ${row.what}` })));
      }
    }
    return rows;
  } finally {
    rmSync(directory, { recursive: true });
    dismissWatchdog();
    release();
  }
}

async function compare(
  setup: Setup,
  { rounds, variables }: BenchFlags,
  dataSet: DataSet,
  without: DifferenceName | undefined,
): Promise<Row[]> {
  const heapMib = chooseHeapMib(dataSet.znodes);
  const { jvmFlag, suspendsSupervisors, variables: removalVariables } = getRemoval(without);
  const JVMFLAGS = [jvmFlag?.({ ...setup, heapMib }), variables['JVMFLAGS']].join(' ').trim();
  const settings = {
    ...PRODUCTION_SETTINGS,
    ZK_HEAP_SIZE: `${heapMib}m`,
    ...variables,
    ...removalVariables,
    JVMFLAGS,
  };
  const { tls } = dataSet;
  const launch: Launcher = (spec) =>
    createEntrypointLauncher(setup, { ...tls?.buildVariables(spec.directory), ...settings })(spec);
  const ours: Side = { launch, suspendsSupervisors, samples: [] };
  const plain: Side = { launch: launchPlainServer(setup, heapMib, {}, tls?.buildPlainConfig), samples: [] };
  for (let round = 0; round < (rounds ?? planRun(dataSet).rounds); round += 1)
    for (const side of round % 2 === 0 ? [ours, plain] : [plain, ours]) await runAlone(side, dataSet);
  const select = ({ samples }: Side, figure: string) =>
    samples.filter(([name]) => name === figure).map(([, value]) => value);
  return Object.entries(tls === undefined ? FIGURES : TLS_FIGURES).map(([figure, row]) => ({
    ...row,
    ...compareSamples(select(ours, figure), select(plain, figure)),
  }));
}

async function runAlone(side: Side, dataSet: DataSet): Promise<void> {
  const { loadMs, kills } = planRun(dataSet);
  const ensemble = await createLocalEnsemble<number>({ size: 3, launch: side.launch });
  const { members } = ensemble;
  const underLoad = async (rate: number | 'full', measure: (writer: SteadyWriter) => Promise<Samples>) => {
    const writer = new SteadyWriter(members, rate, dataSet.tls);
    const samples = await measure(writer).finally(() => writer.stop());
    console.error(`bench: ${samples.map(([name, value]) => `${name} ${Math.round(value)}`).join(', ')}`);
    side.samples.push(...samples);
  };
  try {
    copyDataSet(dataSet.directory, members);
    for (const member of members) member.start();
    await ensemble.waitUntilServing(TIMEOUT);
    await execa('sync');
    if (kills > 0)
      await underLoad(LIGHT_WRITES_PER_SECOND, async () => {
        const leader = await ensemble.leader();
        const follower = members.find((member) => member !== leader) as LocalMember;
        const samples: Samples = [];
        while (samples.length < LIGHT_REJOINS) {
          await stop(follower);
          samples.push(['lightRejoin', await measureRejoin(ensemble, follower)]);
        }
        return samples;
      });
    await underLoad('full', async (writer) => {
      await sleep(WARM_UP_MS);
      const suspended = side.suspendsSupervisors ? listPids(ensemble, 'supervisor') : [];
      for (const pid of suspended) sendSignal(pid, 'SIGSTOP');
      const samples = await measureLoad(ensemble, writer, loadMs);
      for (const pid of suspended) sendSignal(pid, 'SIGCONT');
      return [...samples, ...(await measureKills(ensemble, writer, kills))];
    });
  } finally {
    await ensemble.close();
  }
}

const sum = <Item>(items: readonly Item[], read: (item: Item) => number) =>
  items.reduce((total, item) => total + read(item), 0);

const listPids = (ensemble: LocalEnsemble, kind: 'jvm' | 'supervisor') =>
  ensemble
    .processes()
    .filter(({ name }) => (name === 'java') === (kind === 'jvm'))
    .map(({ pid }) => pid);

/** The bytes that the process has sent to the storage layer (proc_pid_io(5)). */
const readWrittenBytes = (pid: number) =>
  Number(/^write_bytes: (\d+)$/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))?.[1]);

async function measureLoad(ensemble: LocalEnsemble, writer: SteadyWriter, loadMs: number): Promise<Samples> {
  const [jvms, supervisors] = [listPids(ensemble, 'jvm'), listPids(ensemble, 'supervisor')];
  const readCounters = () => ({
    ms: performance.now(),
    bytes: sum([...jvms, ...supervisors], readWrittenBytes),
    snapshots: sum(ensemble.members, countSnapshotsBegun),
    // The time of a whole process includes its snapshot threads, which have exited.
    jvmCpu: sum(jvms, readProcessCpuMs),
    supervisorCpu: sum(supervisors, (pid) => readUsage(pid).cpuMs),
  });
  const before = readCounters();
  const { latenciesMs } = await writer.observe(() => sleep(loadMs));
  const after = readCounters();
  const increase = (name: keyof typeof before) => after[name] - before[name];
  const writes = latenciesMs.length;
  return [
    ['throughput', (1_000 * writes) / increase('ms')],
    ['p99', percentile(latenciesMs, 99)],
    ['p999', percentile(latenciesMs, 99.9)],
    ['bytes', increase('bytes') / writes / ensemble.members.length],
    ['snapshots', increase('snapshots')],
    ['jvmCpu', (1_000 * increase('jvmCpu')) / writes],
    ['supervisorCpu', (1_000 * increase('supervisorCpu')) / writes],
  ];
}

/** Adds utime and stime, which are in hundredths of a second (proc_pid_stat(5)). */
function readProcessCpuMs(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)?.split(' ') ?? [];
  return 10 * sum(fields.slice(11, 13), Number);
}

async function measureKills(ensemble: LocalEnsemble, writer: SteadyWriter, kills: number): Promise<Samples> {
  const samples: Samples = [];
  const transfers = sum(ensemble.members, countSnapshotTransfers);
  for (let count = 0; count < kills; count += 1) {
    if (count > 0) await sleep(PAUSE_MS);
    const leader = await ensemble.leader();
    // The pause lets the responses arrive that were already on their way.
    const { gapMs } = await writer.observe(() => cutPower(leader).then(() => sleep(150)));
    samples.push(['failover', gapMs], ['rejoin', await measureRejoin(ensemble, leader)]);
  }
  return [...samples, ['transfers', sum(ensemble.members, countSnapshotTransfers) - transfers]];
}

async function measureRejoin(ensemble: LocalEnsemble, member: LocalMember): Promise<number> {
  await sleep(PAUSE_MS);
  const startMs = performance.now();
  member.start();
  await ensemble.waitUntilServing(TIMEOUT);
  return performance.now() - startMs;
}
