/** Compares zk-entrypoint with zkServer.sh on data of production size. docs/performance.md describes the method. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { createEntrypointLauncher } from '../support/local-ensemble/launch.ts';
import { startWatchdog } from '../support/local-ensemble/start-watchdog.ts';
import type { BenchFlags } from './flags.ts';
import { chooseHeapMib, generateDataSet } from './large-data.ts';
import { PRODUCTION_SETTINGS, type Setup } from './measure.ts';
import { launchPlainServer } from './plain-server.ts';
import {
  compareSamples,
  type Measurement,
  type Row,
  ratioAtLeast,
  ratioAtMost,
  type Target,
  valueAtMost,
} from './report.ts';
import { type Figure, runScenario, type Scenario, type Variant } from './size-scenario.ts';

const ROUNDS = 3;
/**
 * The write speed of the simulated slow volume. It scales with the data, so that writing any data set takes
 * about 27 s. That is 2.5 MB/s for 300,000 znodes and 25 MB/s for 3 million.
 */
const SLOW_BYTES_PER_SECOND_AND_ZNODE = 25 / 3;

type FigureDefinition = readonly [what: string, unit: Measurement['unit'], target?: Target];

/** Lists the figures with their targets, some of which are stricter from 3 million znodes. */
function listFigures(znodes: number): Readonly<Record<Figure, FigureDefinition>> {
  const bySize = (small: number, large: number) => ratioAtMost(znodes < 3_000_000 ? small : large);
  return {
    coldStartMs: ['cold start', 'ms', bySize(0.95, 0.9)],
    stopMs: ['stop after SIGTERM', 'ms'],
    rejoinMs: ['rejoin after a restart', 'ms', ratioAtMost(1)],
    rejoinCpuMs: ['CPU time of a rejoining JVM', 'ms'],
    rejoinReplayMs: ['log replay in a rejoin', 'ms'],
    rejoinTransfers: ['snapshot transfers per rejoin', 'in all'],
    slowRejoinMs: ['rejoin on a slow volume', 'ms', ratioAtMost(1)],
    slowRejoinTransfers: ['snapshot transfers on a slow volume', 'in all', valueAtMost(1)],
    emptyMemberMs: ['join of an empty member', 'ms', bySize(0.95, 0.9)],
    emptyMemberTransfers: ['snapshot transfers to an empty member', 'in all', valueAtMost(1)],
    leaderKillGapMs: ['write gap after a leader kill', 'ms', bySize(0.6, 0.15)],
    electionMs: ['election after the leader kill', 'ms'],
    leaderSnapshotMs: ['snapshot that the new leader writes first', 'ms'],
    rollingGapMs: ['total write gap of a rolling restart', 'ms', bySize(0.35, 0.1)],
    throughput: ['write throughput', 'per s', ratioAtLeast(0.97)],
    p99Ms: ['p99 write latency', 'ms', ratioAtMost(1.1)],
    typicalP99Ms: ['p99 write latency within 5 s', 'ms'],
    peakRssMib: ['peak RSS of a JVM', 'MiB', ratioAtMost(1.1)],
    load: ['load average of the machine', 'in all'],
  };
}

export async function measureAtSize(
  setup: Setup,
  { znodeCounts, rounds, variables }: BenchFlags,
): Promise<Row[]> {
  const directory = mkdtempSync(join(tmpdir(), 'zk-bench-size-'));
  const dismissWatchdog = startWatchdog(directory);
  try {
    const library = join(directory, 'slow-volume.so');
    await execa('cc', [
      '-shared',
      '-fPIC',
      '-o',
      library,
      join(import.meta.dirname, 'slow-volume.c'),
      '-ldl',
    ]);
    const rows: Row[] = [];
    for (const znodes of znodeCounts) {
      const dataSet = join(directory, String(znodes));
      await generateDataSet(setup, dataSet, { znodes });
      const rate = String(Math.round(znodes * SLOW_BYTES_PER_SECOND_AND_ZNODE));
      const scenario = {
        znodes,
        dataSet,
        slowVolume: { LD_PRELOAD: library, SLOW_VOLUME_BYTES_PER_SECOND: rate },
      };
      const heapMib = chooseHeapMib(znodes);
      const settings = { ...PRODUCTION_SETTINGS, ZK_HEAP_SIZE: `${heapMib}m`, ...variables };
      const ours = {
        name: 'zk-entrypoint',
        launch: createEntrypointLauncher(setup, settings),
        restartsLeaderLast: true,
      };
      const plain = {
        name: 'zkServer.sh',
        launch: launchPlainServer(setup, heapMib),
        restartsLeaderLast: false,
      };
      const results = await compareVariants(ours, plain, scenario, rounds ?? setup.scaleRounds(ROUNDS));
      rows.push(
        ...results.map((row) => ({ ...row, what: `${znodes.toLocaleString('en')} znodes: ${row.what}` })),
      );
    }
    return rows;
  } finally {
    rmSync(directory, { recursive: true });
    dismissWatchdog();
  }
}

/**
 * Runs the two variants in alternation. A round that fails is reported, and the values that it measured
 * before the failure are still used.
 */
async function compareVariants(
  ours: Variant,
  plain: Variant,
  scenario: Scenario,
  rounds: number,
): Promise<Row[]> {
  const samples: { variant: Variant; figure: Figure; value: number }[] = [];
  const failures: Row[] = [];
  for (let round = 1; round <= rounds; round += 1) {
    for (const variant of round % 2 === 1 ? [ours, plain] : [plain, ours]) {
      try {
        await runScenario(variant, scenario, (figure, value) => {
          samples.push({ variant, figure, value: Number(value.toFixed(1)) });
          console.error(`bench: round ${round}, ${variant.name}: ${figure} ${value.toFixed(1)}`);
        });
      } catch (error) {
        console.error(error);
        const [why = ''] = String(error).split('\n');
        failures.push({ what: `the rest of round ${round} of ${variant.name}`, why });
      }
    }
  }
  const rows = Object.entries(listFigures(scenario.znodes)).map(([figure, [what, unit, target]]): Row => {
    const [values = [], baseline = []] = [ours, plain].map((variant) =>
      samples.filter((each) => each.variant === variant && each.figure === figure).map(({ value }) => value),
    );
    if (values.length === 0 || baseline.length === 0) return { what, why: 'a variant never got this far' };
    return { what, unit, target, ...compareSamples(values, baseline) };
  });
  return [...rows, ...failures];
}
