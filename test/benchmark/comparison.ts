/** Measures the workloads of test/comparison that a server could slow down, and the throughput of a distant client. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { execa } from 'execa';
import { APPLICATIONS } from '../comparison/applications.ts';
import { buildClients, type ClientCommands, type Library } from '../comparison/libraries.ts';
import { LIMITS } from '../comparison/limits.ts';
import { listFailures, runWorkload, type Workload } from '../comparison/scene.ts';
import { type Programs, type Servers, TRANSPORTS, withBothSides } from '../comparison/servers.ts';
import type { BenchFlags } from './flags.ts';
import { measureSamples, type Setup } from './measure.ts';
import { compareSamples, type Row } from './report.ts';

const WORKLOADS = [...APPLICATIONS, ...LIMITS].filter(({ benchmark }) => benchmark !== undefined);

export async function measureWorkloads(setup: Setup, flags: BenchFlags): Promise<Row[]> {
  const programs = { ...setup, variables: flags.variables };
  const rounds = flags.rounds ?? setup.scaleRounds(5);
  const directory = mkdtempSync(join(tmpdir(), 'zk-bench-'));
  const rows: Row[] = [];
  try {
    const commands = await buildClients(setup.javaHome, directory);
    for (const transport of TRANSPORTS)
      for (const [options, workloads] of Map.groupBy(WORKLOADS, ({ servers }) => servers))
        await withBothSides(programs, transport, options, async (sides) => {
          for (const workload of workloads)
            rows.push(await measureWorkload(workload, sides, commands, rounds));
        });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
  return rows;
}

let rootCount = 0;

async function measureWorkload(
  workload: Workload,
  [ours, plain]: readonly [Servers, Servers],
  commands: ClientCommands,
  rounds: number,
): Promise<Row> {
  const library = workload.benchmark as Library;
  const what = `${workload.title} (${library}, ${ours.transport})`;
  console.error(`bench: ${what}`);
  const measure = (servers: Servers) => async () => {
    const member = await servers.findMember('follower');
    const options = { commands, servers, member, library, root: `/workload-${rootCount++}` };
    const { outcome, durationMs } = await runWorkload(workload, options);
    if (listFailures(outcome).length > 0 || !isDeepStrictEqual(outcome.returned, workload.expected))
      throw new Error(
        `the side "${servers.side}" has failed: ${JSON.stringify(outcome.returned)} ${listFailures(outcome)}`,
      );
    return durationMs;
  };
  try {
    const samples = await measureSamples(rounds, { ours: measure(ours), plain: measure(plain) });
    return { what, unit: 'ms', ...compareSamples(samples.ours, samples.plain) };
  } catch (error) {
    return { what, why: String(error) };
  }
}

export async function measureDistantClient(setup: Setup, flags: BenchFlags): Promise<Row[]> {
  const programs: Programs = { ...setup, variables: flags.variables };
  const script = fileURLToPath(new URL('./distant-client.ts', import.meta.url));
  const input = JSON.stringify({ programs, rounds: flags.rounds ?? setup.scaleRounds(5) });
  return JSON.parse((await execa('unshare', ['--net', process.execPath, script, input])).stdout);
}
