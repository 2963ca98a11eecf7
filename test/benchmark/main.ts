import { join } from 'node:path';
import { measureKafka, measureSolr } from './applications.ts';
import { measureDistantClient, measureWorkloads } from './comparison.ts';
import { measureDeadNode } from './dead-node.ts';
import { type BenchFlags, type BenchmarkName, parseBenchFlags } from './flags.ts';
import { measureGreedyClients } from './greedy.ts';
import { measureImageSize } from './image-size.ts';
import { measureInspect } from './inspect.ts';
import type { Setup } from './measure.ts';
import { measureIdleCost, measureProbeCost } from './overhead.ts';
import { measureReconnections } from './reconnect.ts';
import { describeMachine, formatJson, formatTable, type Row } from './report.ts';
import { measureRestore } from './restore.ts';
import { measureRestoreOverExec } from './restore-exec.ts';
import { measureAtSize } from './size.ts';
import { measureExitDelay, measureTimeToExec, measureTimeToFirstResponse } from './startup.ts';
import { measureSteadyState } from './steady.ts';
import { measureTypicalLoad } from './typical.ts';
import { measureRestartGaps, measureScalingGaps } from './write-gaps.ts';

const BENCHMARKS: Readonly<Record<BenchmarkName, (setup: Setup, flags: BenchFlags) => Promise<Row[]>>> = {
  start: measureTimeToFirstResponse,
  exec: measureTimeToExec,
  end: measureExitDelay,
  probes: measureProbeCost,
  idle: measureIdleCost,
  restarts: measureRestartGaps,
  scaling: measureScalingGaps,
  restore: measureRestore,
  'restore-exec': measureRestoreOverExec,
  inspect: measureInspect,
  image: measureImageSize,
  size: measureAtSize,
  steady: measureSteadyState,
  tls: (setup, flags) => measureSteadyState(setup, flags, { hasTls: true }),
  typical: measureTypicalLoad,
  greedy: measureGreedyClients,
  comparison: measureWorkloads,
  distant: measureDistantClient,
  reconnect: measureReconnections,
  'dead-node': measureDeadNode,
  kafka: measureKafka,
  solr: measureSolr,
};

const messageOf = (error: unknown) => (error instanceof Error ? error.message : String(error));

function readFlags(): BenchFlags {
  try {
    return parseBenchFlags(process.argv.slice(2));
  } catch (error) {
    console.error(`bench: ${messageOf(error)}`);
    return process.exit(64);
  }
}

const flags = readFlags();
const setup: Setup = {
  javaHome: process.env['JAVA_HOME'] ?? '',
  zkHome: process.env['ZK_HOME'] ?? '',
  program: join(import.meta.dirname, '../../bin/zk-entrypoint'),
  scaleRounds: (rounds) => (flags.quick ? Math.ceil(rounds / 2) : rounds),
};
const rows: Row[] = [];
for (const name of flags.names) {
  console.error(`bench: ${name}`);
  try {
    rows.push(...(await BENCHMARKS[name](setup, flags)));
  } catch (error) {
    rows.push({ what: name, why: messageOf(error) });
  }
}
console.log((flags.json ? formatJson : formatTable)(describeMachine(setup), rows));
