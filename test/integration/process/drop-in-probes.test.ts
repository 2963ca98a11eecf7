import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createTempDirectory, runImageScript, writeShellScript } from '../../support/run-program.ts';
import { startContainer } from '../../support/supervised-process.ts';
import {
  findClosedPort,
  startRespondingServer,
  startTcpServer,
  type TestServer,
} from '../../support/tcp-servers.ts';
import { buildMemberEnv, createEnsemble, extractConsent } from './members.ts';

type Variables = Readonly<Record<string, string>>;

const PROBES = ['zkOk.sh', 'zk-live', 'zk-ready', 'zookeeper-ready'] as const;

/** Runs a probe script. Only zookeeper-ready takes the client port as an argument. */
const runProbe = (name: (typeof PROBES)[number], variables: Variables, pathPrefix?: string) =>
  runImageScript(
    name === 'zookeeper-ready' ? [name, variables['ZK_CLIENT_PORT'] ?? ''] : [name],
    variables,
    pathPrefix,
  );

/** Runs all four probes, and returns their exit codes in the order of PROBES. */
const runAllProbes = async (variables: Variables) =>
  Promise.all(PROBES.map(async (name) => (await runProbe(name, variables)).exitCode));

/** Starts a fake health endpoint with a fixed response. */
const startHealthEndpoint = (status: number, body: string, server = 'zk-entrypoint') =>
  startRespondingServer(
    () => `HTTP/1.1 ${status} X\r\nServer: ${server}\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
  );

describe.each(PROBES)('the probe script %s', (name) => {
  it("the script prints the supervisor's health response on one line, without starting Node", async () => {
    await using healthy = await startHealthEndpoint(200, 'ok\n');
    await using unhealthy = await startHealthEndpoint(503, 'jvm: it has ended\nruok: not asked\n');
    const brokenNode = writeShellScript(join(createTempDirectory(), 'node'), 'exit 9');
    const probeServer = ({ port }: TestServer) =>
      runProbe(name, { ZK_HEALTH_PORT: `${port}`, ZK_CLIENT_PORT: '2181' }, dirname(brokenNode));
    expect(await probeServer(healthy)).toEqual({ exitCode: 0, stdout: 'ok', stderr: '' });
    const stderr = 'jvm: it has ended; ruok: not asked';
    expect(await probeServer(unhealthy)).toEqual({ exitCode: 1, stdout: '', stderr });
  });
});

describe('the probe scripts without a supervisor', () => {
  /**
   * Asserts that every probe script passes while ZooKeeper responds on its client port, and fails when that port is
   * closed.
   */
  async function expectDirectQuery(healthPort: string): Promise<void> {
    await using zooKeeper = await startRespondingServer((word) => (word === 'ruok' ? 'imok' : ''));
    const variables = { ZK_HEALTH_PORT: healthPort, ZK_CLIENT_PORT: `${zooKeeper.port}` };
    expect(await runAllProbes(variables)).toEqual([0, 0, 0, 0]);
    expect(await runAllProbes({ ...variables, ZK_CLIENT_PORT: `${await findClosedPort()}` })).toEqual([
      1, 1, 1, 1,
    ]);
  }

  it.each<[string, () => Promise<TestServer>]>([
    ['another program', () => startHealthEndpoint(200, 'ok\n', 'nginx')],
    ['nothing', () => startTcpServer((socket) => socket.end())],
  ])(
    'the scripts query ZooKeeper directly if the health port accepts connections but the supervisor is not behind it (responder: %s)',
    async (_case, start) => {
      await using otherServer = await start();
      await expectDirectQuery(`${otherServer.port}`);
    },
  );

  it.each([
    ['nothing listens on the health port', async () => `${await findClosedPort()}`],
    ['the health port is disabled', async () => '0'],
  ])('the scripts query ZooKeeper directly if %s', async (_case, healthPort) => {
    await expectDirectQuery(await healthPort());
  });
});

describe('the probe scripts with a supervisor', () => {
  it('all probes pass while ZooKeeper responds, and fail after it has stopped', async () => {
    const container = startContainer({ serve: true });
    await container.waitUntilResponding();
    expect(await runAllProbes(container.variables)).toEqual([0, 0, 0, 0]);
    await container.stop();
    expect(await runAllProbes(container.variables)).toEqual([1, 1, 1, 1]);
  });

  it('all probe scripts pass while a new member waits for its peers, and only zk-ready fails once its JVM is starting', async () => {
    const container = startContainer({}, buildMemberEnv(await createEnsemble()));
    const { token } = extractConsent(await container.waitUntilBlockedOn(/ZK_CONSENT/));
    expect(await runAllProbes(container.variables)).toEqual([0, 0, 0, 0]);
    await container.run('consent', token);
    await container.waitForJvm();
    expect(await runAllProbes(container.variables)).toEqual([0, 0, 1, 0]);
  });

  it('if a member starts without waiting for peers, only zk-live passes before ZooKeeper responds', async () => {
    const container = startContainer({});
    await container.waitForJvm();
    expect(await runAllProbes(container.variables)).toEqual([1, 0, 1, 1]);
  });

  it.each(['ruok', 'serving'])(
    'once ZooKeeper responds, no probe reports that its port was closed before (ZK_READINESS=%s)',
    async (readiness) => {
      const container = startContainer({}, { ZK_READINESS: readiness });
      await container.waitForJvm();
      expect((await container.get('/ruok')).body).toContain('nothing listens');
      await using _zooKeeper = await startRespondingServer(
        (command) => (command === 'ruok' ? 'imok' : 'Mode: standalone\n'),
        { host: '127.0.0.1', port: Number(container.variables['ZK_CLIENT_PORT']) },
      );
      await container.waitForOutput(/ZooKeeper is responding/);
      for (const path of ['/startupz', '/livez', '/readyz', '/ruok'])
        expect(await container.get(path), path).toEqual({ status: 200, body: 'ok\n' });
    },
  );
});
