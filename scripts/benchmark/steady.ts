/** Compares warmed-up ensembles of zk-entrypoint and zkServer.sh. docs/performance.md describes the method. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { createLocalEnsemble, type LocalEnsemble } from '../lib/local-ensemble/ensemble.ts';
import { createEntrypointLauncher, type Launcher } from '../lib/local-ensemble/launch.ts';
import type { LocalMember } from '../lib/local-ensemble/member.ts';
import { stop, wipeMemberVolume } from '../lib/local-ensemble/member-actions.ts';
import { sendSignal } from '../lib/local-ensemble/processes.ts';
import { startWatchdog } from '../lib/local-ensemble/start-watchdog.ts';
import { type DifferenceName, getRemoval } from './differences.ts';
import type { BenchFlags } from './flags.ts';
import { chooseHeapMib, copyDataSet, generateDataSet } from './large-data.ts';
import { PRODUCTION_SETTINGS, readUsage, type Setup } from './measure.ts';
import { launchPlainServer } from './plain-server.ts';
import { compareSamples, type Measurement, type Row, ratioAtLeast, ratioAtMost } from './report.ts';
import { median, percentile } from './statistics.ts';
import { measureThroughput, SteadyWriter } from './write-load.ts';

const ROUNDS = 12;
const JOINS = 3;
const THROUGHPUT_SAMPLE_MS = 2_000;
const LATENCY_SAMPLE_MS = 3_000;
const LATENCY_WRITES_PER_SECOND = 200;
/** The rate is flat once the median of the last samples is less than 3% above that of the ones before them. */
const WARM_UP = { window: 4, maxRise: 1.03, maxSamples: 32 };
/** Snapshots are off on both sides. One takes longer than a sample, and would slow down the next sample of the other side. */
const NO_SNAPSHOTS = '-Dzookeeper.snapCount=2000000000';
const TIMEOUT = { timeoutMs: 300_000 };

const FIGURES = {
  warmUpThroughput: { what: 'write throughput in the first 16 s', unit: 'per s' },
  warmUpCpu: { what: 'CPU time of the JVMs per 1,000 writes in the first 16 s', unit: 'ms' },
  throughput: { what: 'write throughput', unit: 'per s', target: ratioAtLeast(0.97) },
  jvmCpu: { what: 'CPU time of the JVMs per 1,000 writes', unit: 'ms' },
  supervisorCpu: { what: 'CPU time of the supervisors per 1,000 writes', unit: 'ms' },
  p99: { what: 'p99 write latency', unit: 'ms', target: ratioAtMost(1.1) },
  join: { what: 'join of an empty member', unit: 'ms', target: ratioAtMost(1) },
} as const satisfies Readonly<Record<string, Pick<Measurement, 'what' | 'unit' | 'target'>>>;
type Figure = keyof typeof FIGURES;

/** One of the two ensembles, with its samples. */
interface Side {
  readonly ensemble: LocalEnsemble;
  readonly suspendsSupervisors: boolean;
  readonly samples: Record<Figure, number[]>;
}

export async function measureSteadyState(setup: Setup, flags: BenchFlags): Promise<Row[]> {
  const directory = mkdtempSync(join(tmpdir(), 'zk-bench-steady-'));
  const dismissWatchdog = startWatchdog(directory);
  const rows: Row[] = [];
  try {
    for (const znodes of flags.znodeCounts) {
      const dataSet = join(directory, String(znodes));
      await generateDataSet(setup, dataSet, { znodes });
      for (const without of flags.without.length > 0 ? flags.without : [undefined]) {
        const title = `${znodes.toLocaleString('en')} znodes${without ? ` without ${without}` : ''}`;
        console.error(`bench: ${title}`);
        const results = await compareOnce(setup, flags, { znodes, dataSet, without });
        rows.push(...results.map((row) => ({ ...row, what: `${title}: ${row.what}` })));
      }
    }
    return rows;
  } finally {
    rmSync(directory, { recursive: true });
    dismissWatchdog();
  }
}

async function compareOnce(
  setup: Setup,
  { rounds = setup.scaleRounds(ROUNDS), variables }: BenchFlags,
  { znodes, dataSet, without }: { znodes: number; dataSet: string; without: DifferenceName | undefined },
): Promise<Row[]> {
  const heapMib = chooseHeapMib(znodes);
  const removal = getRemoval(without);
  const jvmFlags = [NO_SNAPSHOTS, removal.jvmFlag?.({ ...setup, heapMib }), variables['JVMFLAGS']];
  const settings = {
    ...PRODUCTION_SETTINGS,
    ZK_HEAP_SIZE: `${heapMib}m`,
    ...variables,
    ...removal.variables,
  };
  const ours = await createSide(
    createEntrypointLauncher(setup, { ...settings, JVMFLAGS: jvmFlags.join(' ').trim() }),
    removal.suspendsSupervisors,
  );
  const plain = await createSide(launchPlainServer(setup, heapMib, { JVMFLAGS: NO_SNAPSHOTS }));
  const alternate = async (count: number, sample: (side: Side) => Promise<void>) => {
    for (let round = 0; round < count; round += 1)
      for (const side of round % 2 === 0 ? [ours, plain] : [plain, ours]) await sample(side);
  };
  try {
    await alternate(1, async ({ ensemble }) => {
      copyDataSet(dataSet, ensemble.members);
      for (const member of ensemble.members) member.start();
      await ensemble.waitUntilServing(TIMEOUT);
    });
    await execa('sync');
    const isFlat = await warmUp([ours, plain]);
    await alternate(rounds, async (side) => {
      const sample = await sampleThroughput(side);
      for (const figure of ['throughput', 'jvmCpu', 'supervisorCpu'] as const)
        side.samples[figure].push(sample[figure]);
    });
    await alternate(rounds, sampleLatency);
    await alternate(Math.min(rounds, JOINS), sampleJoin);
    const rows = (Object.keys(FIGURES) as Figure[]).map(
      (figure): Row => ({
        ...FIGURES[figure],
        ...compareSamples(ours.samples[figure], plain.samples[figure]),
      }),
    );
    return isFlat
      ? rows
      : [...rows, { what: 'a steady state', why: 'the rate was still rising after the warm-up' }];
  } finally {
    for (const { ensemble } of [ours, plain]) await ensemble.close();
  }
}

async function createSide(launch: Launcher, suspendsSupervisors = false): Promise<Side> {
  const samples = Object.fromEntries(Object.keys(FIGURES).map((figure) => [figure, [] as number[]]));
  const ensemble = await createLocalEnsemble<number>({ size: 3, launch });
  return { ensemble, suspendsSupervisors, samples: samples as Side['samples'] };
}

/** Puts the same load on the sides in turn until neither gets faster. Returns false if that takes too long. */
async function warmUp(sides: readonly Side[]): Promise<boolean> {
  const { window, maxRise, maxSamples } = WARM_UP;
  const rates = new Map(sides.map((side) => [side, [] as number[]]));
  const isFlat = (values: readonly number[]) =>
    median(values.slice(-window)) < maxRise * median(values.slice(-2 * window, -window));
  for (let count = 1; count <= maxSamples; count += 1) {
    for (const [side, values] of rates) {
      const { throughput, jvmCpu } = await sampleThroughput(side);
      values.push(throughput);
      if (count > 2 * window) continue;
      side.samples.warmUpThroughput.push(throughput);
      side.samples.warmUpCpu.push(jvmCpu);
    }
    if (count >= 4 * window && [...rates.values()].every(isFlat)) return true;
  }
  return false;
}

const listPids = ({ ensemble }: Side, kind: 'jvm' | 'supervisor') =>
  ensemble
    .processes()
    .filter(({ name }) => (name === 'java') === (kind === 'jvm'))
    .map(({ pid }) => pid);

async function runLoad<Result>(side: Side, load: () => Promise<Result>): Promise<Result> {
  const suspended = side.suspendsSupervisors ? listPids(side, 'supervisor') : [];
  for (const pid of suspended) sendSignal(pid, 'SIGSTOP');
  try {
    return await load();
  } finally {
    for (const pid of suspended) sendSignal(pid, 'SIGCONT');
  }
}

async function sampleThroughput(side: Side) {
  const [jvms, supervisors] = [listPids(side, 'jvm'), listPids(side, 'supervisor')];
  const readCpuMs = (pids: readonly number[]) => pids.reduce((sum, pid) => sum + readUsage(pid).cpuMs, 0);
  const [jvmStartMs, supervisorStartMs] = [readCpuMs(jvms), readCpuMs(supervisors)];
  const throughput = await runLoad(side, () =>
    measureThroughput(side.ensemble.members, THROUGHPUT_SAMPLE_MS),
  );
  const thousands = (throughput * THROUGHPUT_SAMPLE_MS) / 1e6;
  return {
    throughput,
    jvmCpu: (readCpuMs(jvms) - jvmStartMs) / thousands,
    supervisorCpu: (readCpuMs(supervisors) - supervisorStartMs) / thousands,
  };
}

async function sampleLatency(side: Side): Promise<void> {
  const writer = new SteadyWriter(side.ensemble.members, LATENCY_WRITES_PER_SECOND);
  try {
    const { latenciesMs } = await runLoad(side, () => writer.observe(() => sleep(LATENCY_SAMPLE_MS)));
    side.samples.p99.push(percentile(latenciesMs, 99));
  } finally {
    await writer.stop();
  }
}

async function sampleJoin({ ensemble, samples }: Side): Promise<void> {
  const leader = await ensemble.leader();
  const follower = ensemble.members.findLast((member) => member !== leader) as LocalMember;
  await stop(follower);
  wipeMemberVolume(follower);
  await execa('sync');
  const startMs = performance.now();
  follower.start();
  await ensemble.waitUntilServing(TIMEOUT);
  samples.join.push(performance.now() - startMs);
}
