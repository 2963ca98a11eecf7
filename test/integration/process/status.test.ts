import { execa, execaSync } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { HIDDEN_CHARACTER, HOSTILE_JSON_STRINGS } from '../../support/hostile-strings.ts';
import {
  buildStandaloneEnv,
  createTempDirectory,
  LAUNCHER_PATH,
  runEntrypoint,
} from '../../support/run-program.ts';
import { findFreePortString, startContainer } from '../../support/supervised-process.ts';
import {
  findClosedPort,
  startRespondingServer,
  startTcpServer,
  UNIQUE_LOOPBACK_ADDRESS,
} from '../../support/tcp-servers.ts';
import { readRecordedResponse } from '../../unit/health/recorded-responses.ts';
import { buildMemberEnv, createEnsemble, type PeerReport, startFakePeer } from './members.ts';
import { canMount, startUnresponsiveDns } from './unresponsive-dns.ts';

/**
 * Starts a fake ZooKeeper server and returns its port. The server answers four-letter commands with responses that
 * were recorded from a real server in the given state, such as "3.9.6-leader".
 */
async function startReplayServer(state: string, address?: { readonly host: string; readonly port: number }) {
  const server = await startRespondingServer(
    // The recorded servers were new, so they had no digests yet.
    (command) => (command === 'hash' ? '' : readRecordedResponse(`${state}-${command}`)),
    address,
  );
  onTestFinished(() => server[Symbol.asyncDispose]());
  return server.port;
}

async function runStatus(ports: readonly number[], ...args: readonly string[]) {
  const connect = ports.map((port) => `127.0.0.1:${port}`).join(',');
  const { exitCode, stdout } = await runEntrypoint([
    'status',
    '--connect',
    connect,
    '--timeout',
    '5s',
    ...args,
  ]);
  return { exitCode, stdout };
}

const parseQuorum = (stdout: string) => JSON.parse(stdout).quorum;

/**
 * Queries to failing servers are tested in test/integration/zookeeper/io. The wording of the status report is
 * tested in test/unit/health/ensemble.
 */
describe('the status command', () => {
  it('the command exits with 1 if a member is unhealthy, and with 69 if there is no quorum', async () => {
    await using silent = await startTcpServer(() => undefined);
    const servingPorts = [await startReplayServer('3.9.6-leader'), await startReplayServer('3.9.6-follower')];
    const degraded = await runStatus([...servingPorts, silent.port], '--output', 'json');
    expect([degraded.exitCode, parseQuorum(degraded.stdout)]).toEqual([
      1,
      expect.objectContaining({ serving: 2 }),
    ]);
    const downPorts = [
      await startReplayServer('3.9.6-no-quorum'),
      await findClosedPort(),
      await findClosedPort(),
    ];
    const lost = await runStatus(downPorts, '--output', 'json');
    expect([lost.exitCode, parseQuorum(lost.stdout).exists]).toEqual([69, false]);
  });

  it('the output fits in 80 columns by default, and --output wide adds the addresses', async () => {
    const ports = [
      await startReplayServer('3.9.6-leader'),
      await startReplayServer('3.9.6-follower'),
      await findClosedPort(),
    ];
    const compact = await runStatus(ports);
    expect(compact.stdout).toMatch(/^Degraded: 2 of 3 voters are serving.*\n\n/);
    expect(compact.stdout).toMatch(/^\* \S+ +- +leader /m);
    expect(compact.stdout).not.toMatch(/^.{81}|ADDRESS/m);
    expect(await runStatus(ports, '--output', 'wide')).toEqual({
      exitCode: 1,
      stdout: expect.stringContaining('ADDRESS'),
    });
  });

  it('the command exits with 78 and suggests --connect if the settings are invalid', async () => {
    const { exitCode, stderr } = await runEntrypoint(['status'], { ZK_REPLICAS: 'three' });
    expect([exitCode, stderr]).toEqual([78, expect.stringMatching(/ZK_REPLICAS[\s\S]*--connect/)]);
  });
});

describe('status --watch', () => {
  const buildWatchArgs = (port: number, ...flags: readonly string[]) => [
    ...[
      '--',
      LAUNCHER_PATH,
      'status',
      '--watch',
      '--connect',
      `${UNIQUE_LOOPBACK_ADDRESS.host}:${port}`,
      ...flags,
    ],
  ];

  it('when its output is a pipe, the command prints the status again only after a change, and exits with 0 on Ctrl-C', async () => {
    let state = '3.9.6-standalone';
    let commandCount = 0;
    await using server = await startRespondingServer((command) => {
      commandCount += 1;
      return readRecordedResponse(`${state}-${command}`);
    }, UNIQUE_LOOPBACK_ADDRESS);
    const watching = execa(process.execPath, buildWatchArgs(server.port), { reject: false, buffer: false });
    let output = '';
    watching.stdout.on('data', (chunk: Buffer) => {
      output += chunk.toString();
    });
    const countReports = () => output.match(/^20\d\d-/gm)?.length ?? 0;
    // Each refresh sends two four-letter commands, so the fifth one means that two refreshes are complete. The
    // status has not changed, so it must have been printed only once.
    await expect.poll(() => commandCount).toBeGreaterThan(4);
    expect(countReports()).toBe(1);
    state = '3.9.6-no-quorum';
    await expect.poll(countReports).toBe(2);
    watching.kill('SIGINT');
    expect(await watching).toMatchObject({ exitCode: 0 });
    expect(output).not.toContain('\x1b');
  });

  it('the command exits with 0 on Ctrl-C while a query is pending', async () => {
    await using silent = await startTcpServer(() => undefined, UNIQUE_LOOPBACK_ADDRESS);
    const watching = execa(process.execPath, buildWatchArgs(silent.port, '--timeout', '1m'), {
      reject: false,
    });
    await expect.poll(() => silent.acceptedConnections).toBeGreaterThan(0);
    watching.kill('SIGINT');
    expect(await watching).toMatchObject({ exitCode: 0, stdout: '', stderr: '' });
  });

  const hasScript = execaSync('sh', ['-c', 'command -v script'], { reject: false }).exitCode === 0;
  it.skipIf(!hasScript)('the command clears the terminal before each refresh', async () => {
    const command = [
      'exec',
      process.execPath,
      ...buildWatchArgs(await startReplayServer('3.9.6-standalone', UNIQUE_LOOPBACK_ADDRESS)),
    ].join(' ');
    const watching = execa('script', ['-qefc', command, '/dev/null'], { reject: false, stdin: 'pipe' });
    let output = '';
    watching.stdout.on('data', (chunk: Buffer) => {
      output += chunk.toString();
    });
    await expect.poll(() => output.split('\x1b[2J\x1b[H').length).toBeGreaterThan(2);
    watching.stdin.write('\x03');
    expect((await watching).exitCode).toBe(0);
    expect(output.match(/the only member is serving/gi)?.length).toBeGreaterThan(1);
  });
});

const SURVEY = { clientPort: 2181, problem: null, synced: true, uptimeSeconds: 3_605 };
const ZOOKEEPER = {
  version: '3.9.6',
  zxid: '0x100000007',
  connections: 3,
  withoutQuorumSeconds: null,
  latencyMs: { min: 0, avg: 0.5, max: 9 },
};

/**
 * Runs a zk-entrypoint command on member 1 of a three-member ensemble whose client ports are unreachable. Each
 * member has a fake supervisor that reports that ZooKeeper is serving. An entry in `overrides` changes the report
 * of the member with that id. An undefined entry means that the member's supervisor is down.
 */
async function runWithFakeSupervisors(
  args: readonly string[],
  overrides: Readonly<Record<number, PeerReport | undefined>> = {},
) {
  const ensemble = await createEnsemble();
  for (const [id, mode] of [
    [1, 'follower'],
    [2, 'leader'],
    [3, 'follower'],
  ] as const) {
    const defaults = { mode, zookeeper: ZOOKEEPER, survey: SURVEY };
    if (!(id in overrides) || overrides[id] !== undefined)
      await startFakePeer(ensemble, id, { ...defaults, ...overrides[id] });
  }
  const variables = {
    ...buildStandaloneEnv(createTempDirectory()),
    ...buildMemberEnv(ensemble),
    ZK_CLIENT_PORT: await findFreePortString(),
  };
  return { ensemble, ...(await runEntrypoint([...args, '--timeout', '10s'], variables)) };
}

describe('the status command when the client ports are unreachable', () => {
  const problem = HOSTILE_JSON_STRINGS.map(([, text]) => text.slice(0, 100)).join('');

  it.each<[string, Record<number, PeerReport | undefined>, number, number]>([
    ['all', {}, 3, 0],
    ['two, because the third supervisor is down', { 3: undefined }, 2, 1],
    [
      'two, because the third report is invalid',
      { 3: { mode: problem, survey: { problem, clientPort: problem, synced: 3, uptimeSeconds: -1 } } },
      2,
      1,
    ],
  ])(
    'the command gets each member’s state from that member’s supervisor instead (members counted as serving: %s)',
    async (_case, overrides, serving, expectedExitCode) => {
      const { exitCode, stdout, stderr } = await runWithFakeSupervisors(
        ['status', '--output', 'json'],
        overrides,
      );
      expect([exitCode, parseQuorum(stdout)]).toEqual([
        expectedExitCode,
        expect.objectContaining({ serving }),
      ]);
      expect(stdout + stderr).not.toMatch(HIDDEN_CHARACTER);
    },
  );
});

/**
 * Node runs only a few DNS lookups at a time by default. These tests use more host names than that limit, so that
 * the hanging lookups could block other work.
 */
describe.skipIf(!canMount)('when DNS lookups hang', () => {
  const names = ['a.test', 'b.test', 'c.test', 'd.test', 'e.test'];

  it('the status command finishes within its timeout and still queries the members that are given by IP address', async () => {
    const connect = [...names, `${UNIQUE_LOOPBACK_ADDRESS.host}:1`].join(',');
    const args = ['status', '--connect', connect, '--timeout', '3s', '--output', 'json'];
    const [file = '', ...commandLine] = [
      ...(await startUnresponsiveDns()).wrapper,
      process.execPath,
      '--',
      LAUNCHER_PATH,
      ...args,
    ];
    const { exitCode, stdout } = await execa(file, commandLine, { reject: false });
    const problems = JSON.parse(stdout).members.map((member: { problems: string[] }) =>
      member.problems.join(),
    );
    expect([exitCode, new Set(problems).size]).toEqual([69, 2]);
    expect(problems[5]).not.toBe(problems[0]);
  });

  it('the supervisor still answers repeated requests for its status web page', async () => {
    const list = names.map((name) => `${name}:2888:3888`).join(';');
    const variables = { ZK_REPLICAS: '', ZK_MYID: '1', ZK_ENSEMBLE: list, ZK_CLIENT_ADDRESS: '127.0.0.1' };
    const { wrapper } = await startUnresponsiveDns();
    const container = startContainer({}, { ...variables, ZK_DNS_TIMEOUT: '1s' }, { wrapper: wrapper });
    const page = { status: 200, body: expect.stringContaining('e.test') };
    await expect.poll(() => container.get('/').catch(() => undefined)).toEqual(page);
    expect(await container.get('/')).toEqual(page);
  });
});
