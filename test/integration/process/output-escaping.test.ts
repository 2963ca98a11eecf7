import { describe, expect, it } from 'vitest';
import { HIDDEN_CHARACTER, HOSTILE_JSON_STRINGS, HOSTILE_STRINGS } from '../../support/hostile-strings.ts';
import { buildStandaloneEnv, createTempDirectory, runEntrypoint } from '../../support/run-program.ts';
import { type Container, startContainer } from '../../support/supervised-process.ts';
import { startRespondingServer, UNIQUE_LOOPBACK_ADDRESS } from '../../support/tcp-servers.ts';
import {
  buildMemberEnv,
  createEmptyVolume,
  createEnsemble,
  createVolumeWithData,
  runCheck,
  startFakePeer,
} from './members.ts';

/**
 * One string that combines all the malicious test strings, because a test per string would start too many
 * processes. Slashes are removed so that the string can be used as a file name.
 */
const HOSTILE_TEXT = HOSTILE_STRINGS.map(([, text]) => text.replaceAll('/', '')).join('');
const HOSTILE_JSON_TEXT = HOSTILE_JSON_STRINGS.map(([, text]) => text).join('');

/** Asserts that the output has no hidden characters, forged log lines or excessively long lines. */
function expectClean(...texts: readonly string[]): void {
  const output = texts.join('\n');
  expect(output.trim()).not.toBe('');
  expect(output.match(HIDDEN_CHARACTER)).toBeNull();
  expect(output).not.toMatch(/^2026-01-01 00:00:00/m);
  for (const line of output.split('\n')) expect(line.length).toBeLessThan(20_000);
}

const MANIFEST = JSON.stringify({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: HOSTILE_TEXT },
  spec: {
    serviceName: HOSTILE_TEXT,
    selector: { matchLabels: { app: HOSTILE_TEXT } },
    template: {
      metadata: { labels: { app: HOSTILE_TEXT } },
      spec: {
        containers: [
          {
            name: HOSTILE_TEXT,
            image: 'zk-entrypoint',
            env: [{ name: `ZK_${HOSTILE_TEXT}`, value: HOSTILE_TEXT }],
          },
        ],
      },
    },
  },
});

describe('input that contains control characters', () => {
  it.each<[string, string[], Record<string, string>, string?]>([
    [
      'settings',
      ['check'],
      {
        ZK_CLIENT_PORT: HOSTILE_TEXT,
        ZK_ENSEMBLE: `zk-0;${HOSTILE_TEXT}`,
        [`ZK_CLIENT_POR${HOSTILE_TEXT}`]: '1',
      },
    ],
    ['settings, with --output json', ['check', '--output', 'json'], { ZK_DATA_DIR: HOSTILE_TEXT }],
    ['a line of ZK_EXTRA_CONFIG', ['render'], { ZK_EXTRA_CONFIG: `a=${HOSTILE_TEXT}` }],
    ['a JVM flag', ['render', '--explain'], { JVMFLAGS: HOSTILE_TEXT }],
    ['an unknown flag', ['status', `--${HOSTILE_TEXT}`], {}],
    ['an unknown command', [HOSTILE_TEXT], {}],
    ['a consent token', ['consent', HOSTILE_TEXT], {}],
    ['a manifest', ['check', '--manifest', '-'], {}, MANIFEST],
  ])(
    'commands escape control characters from their input before printing it (input: %s)',
    async (_case, args, variables, input) => {
      const options = input === undefined ? {} : { input };
      const { stdout, stderr } = await runEntrypoint(
        args,
        buildStandaloneEnv(createTempDirectory(), variables),
        options,
      );
      expectClean(stdout, stderr);
    },
  );

  it.each(['status', 'live', 'ready', 'sanity'])(
    'the %s command escapes control characters in the response of a server',
    async (command) => {
      await using server = await startRespondingServer(
        () => `Zookeeper version: ${HOSTILE_JSON_TEXT}\nMode: ${HOSTILE_JSON_TEXT}\n`,
        UNIQUE_LOOPBACK_ADDRESS,
      );
      const variables = { ZK_CLIENT_PORT: String(server.port), ZK_HEALTH_PORT: '0', ZK_READINESS: 'serving' };
      const members = ['status', 'sanity'].includes(command)
        ? ['--connect', `${UNIQUE_LOOPBACK_ADDRESS.host}:${server.port}`]
        : [];
      const { stdout, stderr } = await runEntrypoint([command, ...members, '--timeout', '1s'], variables);
      expectClean(stdout, stderr);
    },
  );

  it('when an invalid setting prevents the start, control characters in its value are escaped in the log and the termination message', async () => {
    const { exitCode, output, reason } = await startContainer('', {
      ZK_CLIENT_PORT: HOSTILE_TEXT,
    }).waitForExit();
    expect([exitCode, reason]).toEqual([78, expect.stringContaining('ZK_CLIENT_PORT')]);
    expectClean(output, reason);
  });
});

describe('a peer whose status report contains control characters', () => {
  const report = {
    servers: [`1=${HOSTILE_TEXT}`, HOSTILE_JSON_TEXT.slice(0, 900)],
    ensemble: HOSTILE_TEXT,
    domain: HOSTILE_TEXT,
    instance: HOSTILE_TEXT,
  };

  async function expectCleanResponses({ get, run, output }: Container): Promise<void> {
    const bodies = ['/status', '/metrics', '/livez?verbose', '/readyz?verbose', '/'].map(get);
    expectClean(output(), ...(await Promise.all(bodies)).map(({ body }) => body));
    expectClean(...Object.values(await run('ready')).map(String));
  }

  it('a running member escapes the peer’s control characters in its own log, HTTP responses and command output', async () => {
    const ensemble = await createEnsemble();
    await startFakePeer(ensemble, 2, { servers: report.servers });
    await startFakePeer(ensemble, 3, report);
    const variables = {
      ...buildMemberEnv(ensemble, { ZK_CLUSTER_NAME: 'orders' }),
      ...createVolumeWithData(),
    };
    const container = startContainer({ serve: true }, variables);
    await container.waitUntilResponding();
    for (const code of ['ZK-PEER-002', 'ZK-PEER-003']) expect(container.output()).toContain(code);
    await expectCleanResponses(container);
    expectClean((await runCheck(variables)).stdout);
  });

  it('a member that is waiting to start escapes the peer’s control characters in its own log, HTTP responses and command output', async () => {
    const ensemble = await createEnsemble();
    await startFakePeer(ensemble, 2, { ...report, volume: 'empty', known: [] });
    const variables = { ...buildMemberEnv(ensemble, { ZK_CLUSTER_NAME: 'orders' }), ...createEmptyVolume() };
    const container = startContainer({}, variables);
    await container.waitUntilBlockedOn(/belongs to the ensemble/);
    await expectCleanResponses(container);
  });
});
