// Measures the memory usage of a standalone ZooKeeper server under cgroup memory limits. See
// scripts/memory/start for the flags.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { createLocalEnsemble } from '../lib/local-ensemble/ensemble.ts';
import { createEntrypointLauncher } from '../lib/local-ensemble/launch.ts';
import { reservePortBlock } from '../lib/local-ensemble/ports.ts';
import { MemoryCgroup } from './cgroup.ts';
import { runLoad } from './load.ts';

const MIB = 1024 ** 2;
const SESSION_TIMEOUT_MS = 120_000;
const SAMPLE_INTERVAL_MS = 250;
/** The exit code of zk-entrypoint after the JVM has thrown an OutOfMemoryError. */
const EXIT_OUT_OF_MEMORY = 3;
const REPOSITORY_DIR = join(import.meta.dirname, '../..');
const CLIENT_TYPES = ['nio', 'netty', 'tls'];

interface MemoryMeasurement {
  readonly peakMib: number;
  /** Whether the `zk-entrypoint check` command accepted the configuration. */
  readonly passedCheck: boolean;
  readonly outcome: string;
}

const flags = readFlags();
let isInterrupted = false;
let killServer = () => {};
// On a signal, kill the server but do not exit yet, because the running measurement still has to remove its
// cgroup.
for (const signal of ['SIGINT', 'SIGTERM'])
  process.on(signal, () => {
    isInterrupted = true;
    killServer();
  });

console.log('| clients | limit (MiB) | data (MiB) | peak anonymous memory (MiB) | check | outcome |');
console.log('| --- | ---: | ---: | ---: | --- | --- |');
for (const clientType of flags.clientTypes) {
  for (const limitMib of flags.limitsMib) {
    for (const dataMib of flags.dataSizesMib) {
      const { peakMib, passedCheck, outcome } = await measureMemoryUsage(clientType, limitMib, dataMib);
      if (isInterrupted) process.exit(130);
      const cells = [clientType, limitMib, dataMib, peakMib, passedCheck ? 'passed' : 'failed', outcome];
      console.log(`| ${cells.join(' | ')} |`);
      if (passedCheck && outcome === 'OOM kill') process.exitCode = 1;
      else if (outcome.startsWith('not measured')) process.exitCode ??= 70;
    }
  }
}

async function measureMemoryUsage(
  clientType: string,
  limitMib: number,
  dataMib: number,
): Promise<MemoryMeasurement> {
  const reservedPorts = await reservePortBlock(1);
  const [securePort = 0] = reservedPorts.ports;
  const installation = {
    zkHome: flags.zkHome,
    javaHome: flags.javaHome,
    program: join(REPOSITORY_DIR, 'bin/zk-entrypoint'),
  };
  const env: Record<string, string> = {
    ZK_HEAP_SIZE: flags.heap,
    ZK_TICK_TIME: '2000',
    ZK_EXTRA_CONFIG:
      clientType === 'netty' ? 'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory' : '',
    // Use long session timeouts, so that a long garbage collection pause does not expire the sessions of the
    // load generator.
    ZK_MIN_SESSION_TIMEOUT: String(SESSION_TIMEOUT_MS),
    ZK_MAX_SESSION_TIMEOUT: String(SESSION_TIMEOUT_MS),
  };
  const cgroup = new MemoryCgroup(limitMib * MIB);
  const ensemble = await createLocalEnsemble({
    size: 1,
    launch: (spec) => cgroup.wrapCommand(createEntrypointLauncher(installation, env)(spec)),
  });
  const [member] = ensemble.members;
  let peakBytes = 0;
  const samplingTimer = setInterval(() => {
    peakBytes = Math.max(peakBytes, cgroup.readAnonymousBytes());
  }, SAMPLE_INTERVAL_MS);

  try {
    let connectOptions: Parameters<typeof runLoad>[0] = {
      host: member.host,
      port: member.port,
      timeoutMs: SESSION_TIMEOUT_MS,
    };
    if (clientType === 'tls') {
      const certificateDir = join(member.directory, 'certificates');
      await execa('bash', [join(REPOSITORY_DIR, 'image/certificates.sh'), certificateDir]);
      env['ZK_CLIENT_TLS_DIR'] = certificateDir;
      env['ZK_TLS_WORK_DIR'] = join(member.directory, 'tls');
      env['ZK_SECURE_CLIENT_PORT'] = String(securePort);
      const readPem = (name: string) => readFileSync(join(certificateDir, name), 'utf8');
      const tls = { key: readPem('tls.key'), cert: readPem('tls.crt'), ca: readPem('ca.crt') };
      connectOptions = { ...connectOptions, port: securePort, credentials: { tls } };
    }
    const checkResult = await member.run(['check']);
    member.start();
    killServer = () => void member.kill('SIGKILL');

    const exitOutcome = member.exited.then(({ status, signal }) =>
      status === EXIT_OUT_OF_MEMORY ? 'OutOfMemoryError' : `exited with ${status ?? signal}`,
    );
    const waitAndRunLoad = async () => {
      while (member.pid !== undefined && !(await member.querySrvr()).serving) await sleep(SAMPLE_INTERVAL_MS);
      await runLoad(connectOptions, { ...flags.load, dataBytes: dataMib * MIB });
      return 'served the load';
    };
    // If a request fails, wait 10 s before reporting the error. The server is usually about to exit, and its
    // exit code explains the failure better.
    const loadOutcome = waitAndRunLoad().catch((error: Error) =>
      sleep(10_000, `not measured: ${error.message}`, { ref: false }),
    );
    const outcome = await Promise.race([exitOutcome, loadOutcome]);
    return {
      peakMib: Math.round(peakBytes / MIB),
      passedCheck: checkResult.exitCode === 0,
      outcome: cgroup.readOomKills() > 0 ? 'OOM kill' : outcome,
    };
  } finally {
    clearInterval(samplingTimer);
    await ensemble.close();
    await cgroup.remove();
    reservedPorts.release();
  }
}

function readFlags() {
  try {
    const { values } = parseArgs({
      options: {
        seconds: { type: 'string', default: '600' },
        limits: { type: 'string', default: '256,512,1024,2048,4096' },
        data: { type: 'string', default: '10,100,500' },
        clients: { type: 'string', default: CLIENT_TYPES.join(',') },
        heap: { type: 'string', default: '' },
        sessions: { type: 'string', default: '20' },
        'node-bytes': { type: 'string', default: '4096' },
        'pause-ms': { type: 'string', default: '0' },
        'at-once': { type: 'string' },
        home: { type: 'string', default: process.env['ZK_HOME'] ?? '' },
        java: { type: 'string', default: process.env['JAVA_HOME'] ?? '' },
      },
    });
    const clientTypes = values.clients.split(',');
    if (!clientTypes.every((type) => CLIENT_TYPES.includes(type)))
      throw new Error(`invalid --clients "${values.clients}": expected nio, netty or tls`);
    return {
      clientTypes,
      limitsMib: values.limits.split(',').map((text) => parseInteger('limits', text, 1)),
      dataSizesMib: values.data.split(',').map((text) => parseInteger('data', text, 1)),
      heap: values.heap,
      zkHome: values.home,
      javaHome: values.java,
      load: {
        durationMs: parseInteger('seconds', values.seconds, 0) * 1_000,
        sessionCount: parseInteger('sessions', values.sessions, 1),
        znodeBytes: parseInteger('node-bytes', values['node-bytes'], 1),
        pauseMs: parseInteger('pause-ms', values['pause-ms'], 0),
      },
    };
  } catch (error) {
    console.error(`memory: ${(error as Error).message}; see --help`);
    process.exit(64);
  }
}

function parseInteger(flag: string, text: string, minimum: number): number {
  if (/^\d{1,9}$/.test(text) && Number(text) >= minimum) return Number(text);
  throw new Error(`invalid --${flag} "${text}": expected an integer of at least ${minimum}`);
}
