/** Compares `inspect` with ZooKeeper's own summary of a snapshot, which does not even read the logs. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { formatCount } from '../../src/util/text-table.ts';
import { buildMinimalEnv } from '../support/local-ensemble/launch.ts';
import type { BenchFlags } from './flags.ts';
import { chooseHeapMib, generateDataSet } from './large-data.ts';
import type { Setup } from './measure.ts';
import { type Row, ratioAtMost, valueAtMost } from './report.ts';
import { median } from './statistics.ts';

const TRANSACTIONS = 100_000;
const ROUNDS = 3;
const TOOL = 'SnapshotRecursiveSummary';

interface Usage {
  readonly elapsedMs: number;
  readonly cpuMs: number;
  readonly peakMib: number;
}

export async function measureInspect(setup: Setup, flags: BenchFlags): Promise<Row[]> {
  const rows: Row[] = [];
  for (const znodes of flags.znodeCounts)
    for (const hasOneParent of [false, true]) {
      const directory = mkdtempSync(join(tmpdir(), 'zk-bench-'));
      try {
        await generateDataSet(setup, directory, { znodes, transactions: TRANSACTIONS, hasOneParent });
        const what = `${formatCount(znodes)} znodes${hasOneParent ? ' with one parent' : ''}`;
        rows.push(
          ...(await compare(setup, directory, what, znodes, flags.rounds ?? setup.scaleRounds(ROUNDS))),
        );
      } finally {
        rmSync(directory, { recursive: true, force: true });
      }
    }
  return rows;
}

async function compare(
  setup: Setup,
  directory: string,
  what: string,
  znodes: number,
  runs: number,
): Promise<Row[]> {
  const snapshotDir = join(directory, 'data/version-2');
  const snapshot = readdirSync(snapshotDir).find((name) => name.startsWith('snapshot.')) ?? '';
  const inspect = [setup.program, 'inspect', '--from', directory];
  const tool = [
    join(setup.javaHome, 'bin/java'),
    `-Xmx${chooseHeapMib(znodes)}m`,
    `-Dlogback.configurationFile=${join(import.meta.dirname, '../../image/libexec/tool-logback.xml')}`,
    ...['-cp', join(setup.zkHome, 'lib/*'), `org.apache.zookeeper.server.${TOOL}`],
    ...[join(snapshotDir, snapshot), '/', '3'],
  ];
  const pairs: (readonly [Usage, Usage])[] = [];
  await measureUsage(setup, inspect); // Warms up the caches.
  while (pairs.length < runs)
    pairs.push([await measureUsage(setup, inspect), await measureUsage(setup, tool)]);
  const summarize = (field: keyof Usage) => ({
    value: median(pairs.map(([own]) => own[field])),
    reference: { what: TOOL, value: median(pairs.map(([, other]) => other[field])) },
    runs,
  });
  return [
    { what: `inspect, ${what}: time`, unit: 'ms', ...summarize('elapsedMs'), target: ratioAtMost(0.25) },
    { what: `inspect, ${what}: CPU time`, unit: 'ms', ...summarize('cpuMs') },
    { what: `inspect, ${what}: peak RSS`, unit: 'MiB', ...summarize('peakMib'), target: valueAtMost(128) },
  ];
}

/** Runs a command under GNU time. */
async function measureUsage({ javaHome }: Setup, command: readonly string[]): Promise<Usage> {
  const options = { env: buildMinimalEnv(javaHome), extendEnv: false, stdout: 'ignore' } as const;
  const { stderr } = await execa('time', ['--format=%e %U %S %M', ...command], options);
  const [elapsed = 0, user = 0, system = 0, peakKib = 0] = (stderr.split('\n').at(-1) ?? '')
    .split(' ')
    .map(Number);
  return { elapsedMs: 1_000 * elapsed, cpuMs: 1_000 * (user + system), peakMib: peakKib / 1_024 };
}
