import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createLocalEnsemble } from '../support/local-ensemble/ensemble.ts';
import {
  createEntrypointLauncher,
  createPlainLauncher,
  type Launcher,
} from '../support/local-ensemble/launch.ts';
import type { LocalMember } from '../support/local-ensemble/member.ts';
import { measureMedians, measureSamples, type Setup, waitForFirstResponse } from './measure.ts';
import { compareSamples, type Row, ratioAtMost } from './report.ts';

const ROUNDS = 9;
/** Time for the harness's watchdog process to start, which would otherwise take CPU from the measured server. */
const SETTLE_MS = 500;

/** Starts one server in a new directory, and passes it to `measure` together with its start time. */
async function measureStart(
  launch: Launcher,
  measure: (member: LocalMember, startMs: number) => Promise<number>,
): Promise<number> {
  const { members, memberAddresses, close } = await createLocalEnsemble({ size: 1, launch });
  try {
    const [member] = members;
    // The preparation of files by the launcher is not measured.
    const command = launch({ id: member.id, directory: member.directory, memberAddresses });
    await sleep(SETTLE_MS);
    const startMs = performance.now();
    member.start({ memberAddresses, launch: () => command });
    return await measure(member, startMs);
  } finally {
    await close();
  }
}

const timeFirstResponse = (launch: Launcher) =>
  measureStart(launch, async (member, startMs) => (await waitForFirstResponse(member)) - startMs);

/** Measures the time from startup to the first response, compared with zkServer.sh, and what the extension and TLS add. */
export async function measureTimeToFirstResponse(setup: Setup): Promise<Row[]> {
  const rounds = setup.scaleRounds(ROUNDS);
  const certificates = createCertificates();
  try {
    const times = await measureSamples(rounds, {
      plain: () => timeFirstResponse(createEntrypointLauncher(setup)),
      script: () => timeFirstResponse(launchZkServer(setup)),
      withoutExtension: () => timeFirstResponse(createEntrypointLauncher(setup, { ZK_EXTENSION: 'false' })),
      tls: () => timeFirstResponse(launchWithTls(setup, certificates)),
    });
    const createRow = (
      what: string,
      samples: readonly number[],
      baseline: string,
      baselineSamples: readonly number[],
      maxRatio?: number,
    ): Row => {
      return {
        what,
        unit: 'ms',
        ...compareSamples(samples, baselineSamples, baseline),
        target: maxRatio === undefined ? undefined : ratioAtMost(maxRatio),
      };
    };
    return [
      createRow('startup to the first response', times.plain, 'zkServer.sh', times.script, 0.65),
      createRow('startup with the extension', times.plain, 'without it', times.withoutExtension),
      createRow('startup to the first response with TLS', times.tls, 'without TLS', times.plain),
    ];
  } finally {
    rmSync(certificates, { recursive: true });
  }
}

/** Launches zkServer.sh with the configuration that `start` would write. */
function launchZkServer(setup: Setup): Launcher {
  return (spec) => {
    const { file, env } = createEntrypointLauncher(setup)(spec);
    execFileSync(file, ['render', '--write'], { env, stdio: 'ignore' });
    const directories = { ZOOCFGDIR: join(spec.directory, 'conf'), ZOO_LOG_DIR: join(spec.directory, 'log') };
    return {
      file: join(setup.zkHome, 'bin/zkServer.sh'),
      args: ['start-foreground'],
      env: { ...env, ...directories },
    };
  };
}

function launchWithTls(setup: Setup, certificates: string): Launcher {
  return (spec) => {
    const secure = {
      ZK_CLIENT_TLS_DIR: certificates,
      ZK_TLS_WORK_DIR: join(spec.directory, 'tls'),
      // The first unused port in the block that is reserved for the ensemble.
      ZK_SECURE_CLIENT_PORT: String((spec.memberAddresses[0]?.clientPort ?? 0) + 4),
    };
    return createEntrypointLauncher(setup, secure)(spec);
  };
}

/** Creates a CA and a server certificate in a directory with the layout of a mounted TLS Secret. */
function createCertificates(): string {
  const directory = mkdtempSync(join(tmpdir(), 'zk-bench-tls-'));
  const openssl = (line: string) =>
    execFileSync('openssl', line.split(' '), { cwd: directory, stdio: 'ignore' });
  openssl('req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.crt -subj /CN=ca -days 2');
  openssl('req -new -newkey rsa:2048 -nodes -keyout tls.key -out csr -subj /CN=zk');
  writeFileSync(join(directory, 'names'), 'subjectAltName=IP:127.0.0.1\n');
  openssl('x509 -req -in csr -CA ca.crt -CAkey ca.key -CAcreateserial -extfile names -days 2 -out tls.crt');
  return directory;
}

/** A replacement for `java` that prints the time at which it was executed. */
const FAKE_JAVA = '#!/bin/bash\necho "executed $EPOCHREALTIME"\n';

/** Measures the time from startup to the exec of the JVM, compared with a Node.js process that does nothing. */
export async function measureTimeToExec(setup: Setup): Promise<Row[]> {
  const javaHome = mkdtempSync(join(tmpdir(), 'zk-bench-java-'));
  try {
    mkdirSync(join(javaHome, 'bin'));
    writeFileSync(join(javaHome, 'bin/java'), FAKE_JAVA);
    chmodSync(join(javaHome, 'bin/java'), 0o755);
    // Start one real server first, so that zk-entrypoint writes its V8 code cache. The image already contains
    // that cache, so the measurement must include it too.
    await timeFirstResponse(createEntrypointLauncher(setup));
    const timeExec = (launch: Launcher) =>
      measureStart(launch, async (member, startMs) => {
        await member.exited;
        const [, seconds] = /executed ([\d.]+)/.exec(member.readLog()) ?? [];
        return Number(seconds) * 1_000 - performance.timeOrigin - startMs;
      });
    const timeExit = (launch: Launcher) =>
      measureStart(launch, async (member, startMs) => {
        await member.exited;
        return performance.now() - startMs;
      });
    const emptyScript: Launcher = (spec) => {
      return { ...createPlainLauncher(setup)(spec), file: process.execPath, args: ['-e', '0'] };
    };
    const rounds = setup.scaleRounds(3 * ROUNDS);
    const times = await measureMedians(rounds, {
      ours: () => timeExec(createEntrypointLauncher({ ...setup, javaHome })),
      node: () => timeExit(emptyScript),
    });
    const reference = { what: 'node -e 0', value: times.node };
    return [
      {
        what: 'startup to the exec of the JVM',
        unit: 'ms',
        value: times.ours,
        reference,
        runs: rounds,
      },
    ];
  } finally {
    rmSync(javaHome, { recursive: true });
  }
}

/** Measures the time from a kill of the JVM to the exit of the container, compared with an unsupervised JVM. */
export async function measureExitDelay(setup: Setup): Promise<Row[]> {
  const rounds = setup.scaleRounds(ROUNDS);
  const timeExit = (launch: Launcher) =>
    measureStart(launch, async (member) => {
      await waitForFirstResponse(member);
      const killedMs = performance.now();
      process.kill(member.jvmPid() ?? 0, 'SIGKILL');
      await member.exited;
      return performance.now() - killedMs;
    });
  const times = await measureMedians(rounds, {
    ours: () => timeExit(createEntrypointLauncher(setup)),
    unsupervised: () => timeExit(createPlainLauncher(setup)),
  });
  const reference = { what: 'unsupervised JVM', value: times.unsupervised };
  return [{ what: 'JVM kill to container exit', unit: 'ms', value: times.ours, reference, runs: rounds }];
}
