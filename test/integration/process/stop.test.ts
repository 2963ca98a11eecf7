import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { ignoredSignals } from '../../../src/supervisor/lifecycle/signals.ts';
import { createTempDirectory, runEntrypoint, writeShellScript } from '../../support/run-program.ts';
import {
  FAKE_JVM_STARTED,
  type FakeJvmOptions,
  listTestProcesses,
  startContainer,
  waitUntilExited,
} from '../../support/supervised-process.ts';
import { buildMemberEnv, createEnsemble, createVolumeWithData } from './members.ts';
import { canMount, startUnresponsiveDns } from './unresponsive-dns.ts';

type Variables = Readonly<Record<string, string>>;

async function startServing(jvmOptions: FakeJvmOptions = {}, variables: Variables = {}) {
  const container = startContainer({ serve: true, ...jvmOptions }, variables);
  await container.waitUntilResponding();
  return container;
}

/**
 * Returns environment variables that make zk-entrypoint receive the given signals while it is still loading its
 * code.
 */
const signalWhileLoading = (signals: string): Variables => ({
  NODE_OPTIONS: `--require ${join(import.meta.dirname, 'signal-while-loading.cjs')}`,
  SIGNALS: signals,
});

describe('stopping the supervisor', () => {
  it.each(['SIGTERM', 'SIGINT', 'SIGHUP'] as const)(
    'on %s, the supervisor sends SIGTERM to the JVM and exits with 0',
    async (signal) => {
      const { exitCode, output } = await (await startServing()).stop(signal);
      expect([exitCode, output.match(/got SIG\w+/g)]).toEqual([0, ['got SIGTERM']]);
    },
  );

  it('repeated stop signals send only one SIGTERM to the JVM, and a JVM that ignores it is killed after ZK_STOP_TIMEOUT', async () => {
    const container = await startServing({ ignore: ['SIGTERM'] }, { ZK_STOP_TIMEOUT: '5s' });
    process.kill(container.pid, 'SIGTERM');
    await container.waitForOutput(/got SIGTERM/);
    process.kill(container.pid, 'SIGINT');
    const { exitCode, reason, output } = await container.stop();
    expect([exitCode, reason]).toEqual([137, expect.stringMatching(/ZK_STOP_TIMEOUT/)]);
    expect(output.match(/got SIG\w+/g)).toEqual(['got SIGTERM']);
  });

  it('the readiness probe fails immediately after SIGTERM, while ZooKeeper keeps running during ZK_STOP_DELAY', async () => {
    const container = await startServing({}, { ZK_STOP_DELAY: '10m' });
    expect((await container.run('ready')).exitCode).toBe(0);
    process.kill(container.pid, 'SIGTERM');
    await expect.poll(() => container.get('/readyz')).toMatchObject({ status: 503 });
    expect([(await container.run('ready')).exitCode, (await container.run('live')).exitCode]).toEqual([1, 0]);
    expect(container.output()).not.toContain('got SIGTERM');
  });

  it.each<[string, FakeJvmOptions, number]>([
    ['a stop', {}, 0],
    ['the JVM exits by itself', { exitAfterMs: 300, exitWith: 5 }, 5],
  ])(
    'when the JVM exits, the supervisor kills its remaining child processes even if they ignore SIGTERM (case: after %s)',
    async (_, jvmOptions, expectedExitCode) => {
      const container = startContainer({ grandchild: true, ...jvmOptions });
      const [, pid] = await container.waitForOutput(/stubborn (\d+)/);
      if (expectedExitCode === 0) process.kill(container.pid, 'SIGTERM');
      expect((await container.waitForExit()).exitCode).toBe(expectedExitCode);
      await waitUntilExited(Number(pid));
    },
  );
});

describe('SIGTERM before the JVM has started', () => {
  it('the supervisor exits with 0 and writes a termination message if the signal arrives while its code is still loading', async () => {
    const { exitCode, reason, ...container } = await startContainer(
      {},
      signalWhileLoading('SIGUSR2 SIGTERM'),
    ).waitForExit();
    expect([exitCode, reason]).toEqual([0, expect.stringContaining('SIGTERM')]);
    expect(container.output).not.toMatch(FAKE_JVM_STARTED);
    expect(container.output.trimEnd().slice(-reason.length)).toBe(reason);
  });

  it('`start --env-file` exits with 0 if the signal arrives while its code is still loading', async () => {
    const { exitCode, stderr } = await runEntrypoint(
      ['start', '--env-file', '/dev/null'],
      signalWhileLoading('SIGTERM'),
    );
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining('stopped by SIGTERM')]);
  });

  // The supervisor writes these files at different stages of startup, so each case sends SIGTERM at a different
  // stage. The last file is written just before the JVM is spawned.
  it.each(['data/zk-entrypoint.lock', 'conf/zoo.cfg', 'data/zk-entrypoint.json'])(
    'the supervisor exits with 0 and leaves no process behind if the signal arrives just after it writes %s',
    async (path) => {
      const container = startContainer({});
      await expect.poll(() => existsSync(join(container.directory, path)), { interval: 5 }).toBe(true);
      expect(await container.stop()).toMatchObject({ exitCode: 0 });
      await waitUntilExited(container.directory);
    },
  );

  it('the supervisor exits with 0 without waiting for a hanging `hostname` command', async () => {
    const slowHostname = writeShellScript(join(createTempDirectory(), 'hostname'), 'exec sleep 600');
    const needsHostname = { ZK_REPLICAS: '', ZK_ENSEMBLE: 'a;b;c', ZK_MYID: '1', POD_NAME: '' };
    const container = startContainer(
      {},
      { ...needsHostname, PATH: `${dirname(slowHostname)}:${process.env['PATH']}` },
    );
    await expect.poll(() => listTestProcesses(container.directory).length).toBeGreaterThan(1);
    const { exitCode, output } = await container.stop();
    expect([exitCode, output]).toEqual([0, expect.not.stringMatching(FAKE_JVM_STARTED)]);
  });
});

/**
 * In these tests, a DNS lookup takes minutes to fail. If the shutdown waited for the lookup, the test would time
 * out.
 */
describe.skipIf(!canMount)('while DNS lookups hang', () => {
  it.each([
    ['the member’s own name is', 'zk-0.zk.test'],
    ['peers are', '127.0.0.1'],
  ])(
    'SIGTERM stops the supervisor during startup without waiting for the lookup (case: %s being resolved)',
    async (_case, ownHost) => {
      const resolver = await startUnresponsiveDns();
      const ensemble = await createEnsemble(ownHost);
      const loopbackSettings = {
        ZK_CLIENT_ADDRESS: '127.0.0.1',
        ZK_HEALTH_ADDRESS: '127.0.0.1',
        ZK_DNS_TIMEOUT: '10m',
      };
      const list = ensemble.list.replaceAll('.invalid', '.test');
      const variables = {
        ...buildMemberEnv({ ...ensemble, list }, loopbackSettings),
        ...createVolumeWithData(),
      };
      const container = startContainer({}, variables, { wrapper: resolver.wrapper });
      await expect.poll(resolver.countQueries, { message: 'the number of DNS queries' }).toBeGreaterThan(0);
      const { exitCode, reason } = await container.stop();
      expect([exitCode, reason]).toEqual([0, expect.stringContaining('SIGTERM')]);
    },
  );
});

describe('signals that do not request a shutdown', () => {
  it('the supervisor forwards SIGQUIT to the JVM, logs its own state on SIGUSR1, and ignores the other signals', async () => {
    const container = await startServing(
      {},
      signalWhileLoading('SIGUSR1 SIGUSR2 SIGQUIT SIGWINCH SIGPIPE SIGUSR2'),
    );
    for (const signal of [...ignoredSignals, 'SIGPIPE', 'SIGWINCH', 'SIGURG'] as const)
      process.kill(container.pid, signal);
    process.kill(container.pid, 'SIGUSR1');
    await container.waitForOutput(/JVM pid \d+/);
    for (const signal of ignoredSignals) await container.waitForOutput(new RegExp(`${signal} is ignored`));
    for (const signal of ['SIGSTOP', 'SIGCONT'] as const) process.kill(container.pid, signal);
    expect(container.output()).not.toContain('got SIG');
    process.kill(container.pid, 'SIGQUIT');
    await container.waitForOutput(/got SIGQUIT/);
    const { exitCode, output } = await container.stop();
    expect([exitCode, output]).toEqual([0, expect.not.stringContaining('Debugger')]);
  });

  it('SIGUSR1 does not start the Node debugger in a CLI command such as settings', async () => {
    const { exitCode, stderr } = await runEntrypoint(['settings'], signalWhileLoading('SIGUSR1'));
    expect([exitCode, stderr]).toEqual([0, '']);
  });
});

describe('stopping an ensemble member in Kubernetes', () => {
  const KEEPS_SERVING = /keeps serving for 2 s[\s\S]*got SIGTERM/;
  const startServingInCluster = async (variables: Variables) => {
    // In Kubernetes, zk-entrypoint refuses a data directory on the root file system, so the volume is created in
    // /dev/shm.
    vi.stubEnv('TMPDIR', '/dev/shm');
    const volume = createVolumeWithData();
    vi.unstubAllEnvs();
    return startServing(
      {},
      {
        ...buildMemberEnv(await createEnsemble()),
        ...volume,
        KUBERNETES_SERVICE_HOST: '127.0.0.1',
        ...variables,
      },
    );
  };

  it.each<[Variables, boolean]>([
    [{}, true],
    [{ ZK_STOP_WAIT: '0' }, false],
    [{ ZK_STOP_DELAY: '2s' }, false],
    [{ KUBERNETES_SERVICE_HOST: '' }, false],
  ])(
    'with default settings in Kubernetes, the member keeps serving briefly after SIGTERM so that Services can stop routing to it (variables: %j, keeps serving: %s)',
    async (variables, waits) => {
      const { exitCode, output } = await (await startServingInCluster(variables)).stop();
      expect([exitCode, KEEPS_SERVING.test(output)]).toEqual([0, waits]);
    },
  );

  it('the `hold` command, which stops ZooKeeper for maintenance, skips the shutdown delay that applies when a pod is deleted', async () => {
    const container = await startServingInCluster({});
    expect((await container.run('hold', '--without-quorum')).exitCode).toBe(0);
    await container.waitUntilBlockedOn(/held/);
    const output = container.output();
    expect([output.includes('got SIGTERM'), KEEPS_SERVING.test(output)]).toEqual([true, false]);
  });
});
