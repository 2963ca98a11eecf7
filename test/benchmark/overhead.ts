/** Measures what the supervisor costs next to a running server. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startEnsemble } from '../support/local-ensemble/ensemble.ts';
import { createEntrypointLauncher } from '../support/local-ensemble/launch.ts';
import type { LocalMember } from '../support/local-ensemble/member.ts';
import {
  measureMedians,
  PRODUCTION_SETTINGS,
  readUsage,
  type Setup,
  waitForFirstResponse,
} from './measure.ts';
import { type Row, valueAtMost } from './report.ts';
import { median } from './statistics.ts';

const root = join(import.meta.dirname, '../..');

/** Starts a server, and calls `measure` as soon as the server responds. */
async function withServer<T>(setup: Setup, measure: (member: LocalMember) => Promise<T>): Promise<T> {
  const { members, close } = await startEnsemble({ size: 1, launch: createEntrypointLauncher(setup) });
  try {
    const [member] = members;
    await waitForFirstResponse(member);
    return await measure(member);
  } finally {
    await close();
  }
}

const ROUNDS = 8;
const EXEC_PROBES_PER_ROUND = 20;
const HTTP_PROBES_PER_ROUND = 5;
/**
 * The pause between HTTP probes. It is longer than the time for which the supervisor caches ZooKeeper's
 * response, so every probe reaches ZooKeeper, as it does in a cluster.
 */
const PAUSE_MS = 600;
/**
 * The equivalent of zkOk.sh in the Kubernetes tutorial: a shell, a subshell for the pipe, and nc. Its result is ignored, because
 * ZooKeeper closes the connection without reading the newline, and the kernel then sometimes drops the response.
 */
const TUTORIAL_PROBE = 'OK=$(echo ruok | nc 127.0.0.1 "$ZK_CLIENT_PORT"); [ "$OK" = imok ] || true';

/** Measures the CPU time of each kind of probe, excluding the time that ZooKeeper spends on it. */
export function measureProbeCost(setup: Setup): Promise<Row[]> {
  const rounds = setup.scaleRounds(ROUNDS);
  const nc = execFileSync(join(root, 'scripts/fetch-tool'), ['nc'], { encoding: 'utf8' }).trim();
  return withServer(setup, async (member) => {
    const env = {
      PATH: [join(root, 'image/bin'), join(root, 'bin'), dirname(nc), process.env['PATH']].join(':'),
      ZK_CLIENT_PORT: String(member.port),
      ZK_HEALTH_PORT: String(member.healthPort),
    };
    const measureCpu = async (count: number, probe: () => unknown) => {
      const cpuMs = () => readUsage(member.pid ?? 0).cpuMs + readChildrenCpuMs();
      const before = cpuMs();
      for (let index = 0; index < count; index += 1) await probe();
      return (cpuMs() - before) / count;
    };
    const measureCommand = (...[file, ...args]: readonly [string, ...string[]]) =>
      measureCpu(EXEC_PROBES_PER_ROUND, () => execFileSync(file, args, { env, stdio: 'ignore' }));
    const measureRequest = (path: string) =>
      measureCpu(HTTP_PROBES_PER_ROUND, async () => {
        // The kubelet opens a new connection for every probe.
        const request = get({ host: member.host, port: member.healthPort, path, agent: false });
        const [response] = (await once(request, 'response')) as [IncomingMessage];
        if (response.statusCode !== 200) throw new Error(`${path} returned ${response.statusCode}`);
        await once(response.resume(), 'end');
        await sleep(PAUSE_MS);
      });
    const cpu = await measureMedians(rounds, {
      tutorial: () => measureCommand('bash', '-c', TUTORIAL_PROBE),
      http: () => measureRequest('/livez'),
      script: () => measureCommand('zkOk.sh'),
      scrape: () => measureRequest('/metrics'),
    });
    const createRow = (what: string, value: number, probesPerRound: number): Row => ({
      what: `CPU of ${what}`,
      unit: 'ms',
      value,
      reference: { what: 'the tutorial’s probe', value: cpu.tutorial },
      runs: rounds * probesPerRound,
    });
    return [
      createRow('an HTTP probe', cpu.http, HTTP_PROBES_PER_ROUND),
      createRow('a zkOk.sh probe', cpu.script, EXEC_PROBES_PER_ROUND),
      { what: 'CPU of a scrape', unit: 'ms', value: cpu.scrape, runs: rounds * HTTP_PROBES_PER_ROUND },
    ];
  });
}

/** Returns the CPU time of all exited child processes. The kernel counts it in hundredths of a second (proc(5)). */
function readChildrenCpuMs(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').replace(/.*\) /, '').split(' ');
  return 10 * (Number(fields[13]) + Number(fields[14]));
}

const SETTLE_MS = 60_000;
/** Long enough for several comparisons of the data, and for a full garbage collection. */
const SAMPLE_MS = 300_000;

/**
 * Measures the memory, CPU time and wake-ups of the idle supervisors of an ensemble, which have more to do than that of a
 * standalone server. The baseline for memory is an idle Node.js process.
 */
export async function measureIdleCost(setup: Setup): Promise<Row[]> {
  const idleNode = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1e9); console.log()']);
  await once(idleNode.stdout, 'data');
  const reference = { what: 'idle Node.js', value: readAnonymousMemoryMib(idleNode.pid ?? 0) };
  idleNode.kill();
  // The first start after a build writes the code cache, which the image already has.
  await withServer(setup, () => sleep(1_000));
  const launch = createEntrypointLauncher(setup, { ...PRODUCTION_SETTINGS, ZK_HEAP_SIZE: '128m' });
  const { members, close, waitUntilServing } = await startEnsemble({ size: 3, launch });
  try {
    await waitUntilServing({ timeoutMs: SETTLE_MS });
    await sleep(SETTLE_MS);
    const pids = members.map(({ pid = 0 }) => pid);
    const before = pids.map(readUsage);
    await sleep(SAMPLE_MS);
    const perMs = (key: 'cpuMs' | 'wakeUps') =>
      median(pids.map((pid, index) => readUsage(pid)[key] - (before[index]?.[key] ?? 0))) / SAMPLE_MS;
    const rows = [
      {
        what: 'memory of the idle supervisor',
        unit: 'MiB',
        value: median(pids.map(readAnonymousMemoryMib)),
        reference,
        target: valueAtMost(25),
      },
      {
        what: 'CPU of the idle supervisor (100% is one core)',
        unit: '%',
        value: 100 * perMs('cpuMs'),
        target: valueAtMost(0.5),
      },
      { what: 'wake-ups of the idle supervisor', unit: 'per s', value: 1_000 * perMs('wakeUps') },
    ] as const;
    return rows.map((row) => ({ ...row, runs: pids.length }));
  } finally {
    await close();
  }
}

function readAnonymousMemoryMib(pid: number): number {
  const [, kiB] = /^Anonymous:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8')) ?? [];
  return Number(kiB) / 1_024;
}
