import { expect, it } from 'vitest';
import { resolveIdentity } from '../../../src/config/ensemble/resolve-identity.ts';
import { describeTlsDirectory } from '../../../src/config/pod-files.ts';
import { resolveConfig } from '../../../src/config/resolve.ts';
import { readSettings } from '../../../src/config/settings/read.ts';
import { createFakeMachine } from '../../support/fake-machine.ts';
import { parseVariables } from './settings/variables.ts';

async function listFindings(variables: string): Promise<string[]> {
  const machine = createFakeMachine({ release: '3.9.6', variables: parseVariables(variables) });
  const { findings } = await resolveConfig(machine, { versionAssumption: { kind: 'nothing' } });
  return findings.map(({ severity, code, subject }) => `${severity} ${code} ${subject}`);
}

// When a variable is invalid, validation continues with its default value. Errors about that default would
// confuse the user, who never set it.
it.each([
  ['ZK_REPLICAS=3 ZK_DOMAIN=-x', ['error ZK-SETTING-001 ZK_DOMAIN']],
  ['ZK_REPLICAS=1 ZK_QUORUM_USER=zk ZK_QUORUM_PASSWORD=short', ['error ZK-SETTING-001 ZK_QUORUM_PASSWORD']],
  ['ZK_REPLICAS=1 ZK_CLIENT_PORT=abc ZK_HEALTH_PORT=2181', ['error ZK-SETTING-001 ZK_CLIENT_PORT']],
  // The invalid ZK_TICK_TIME must not hide the unrelated port conflict of ZK_HEALTH_PORT.
  [
    'ZK_REPLICAS=1 ZK_TICK_TIME=abc ZK_HEALTH_PORT=2181',
    ['error ZK-SETTING-001 ZK_TICK_TIME', 'error ZK-SETTING-012 ZK_HEALTH_PORT'],
  ],
])(
  'an invalid variable is reported once, without follow-up errors about the default value that replaces it (variables: %s)',
  async (variables, expected) => {
    expect(await listFindings(variables)).toEqual(expected);
  },
);

// The first zk-entrypoint release accepted these variables with ZK_STRICT=true, so an upgrade must not reject them.
it.each([
  'JMXPORT=9999',
  'JVMFLAGS=-Dzookeeper.tickTime=3000',
  'JVMFLAGS=-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=5005',
  'JDK_JAVA_OPTIONS=-Xms64m',
  'ZK_EXTRA_CONFIG=authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
  'ZOO_LOG_DIR=/var/log',
  'ZOO_LOG4J_PROP=INFO,CONSOLE',
  'ZOO_ADMINSERVER_ENABLED=true',
  'ZOO_4LW_COMMANDS_WHITELIST=*',
  'ZOO_MAX_CLIENT_CNXNS=x',
  'ZOO_CFG_EXTRA=x',
  'ZOO_FOO=1',
])(
  'with ZK_STRICT=true, a variable that the first zk-entrypoint release accepted is still accepted (variable: %s)',
  async (variables) => {
    const reported = await listFindings(`ZK_REPLICAS=3 ZK_STRICT=true ${variables}`);
    expect(reported.filter((line) => line.startsWith('error'))).toEqual([]);
  },
);

it.each(['ZOO_CFG_EXTRA=reconfigEnabled=true', 'ZOO_ENABLE_AUTH=yes', 'ZOO_PEER_TYPE=observer'])(
  'if a ZOO_* variable from another ZooKeeper image causes an error, the error message names that variable (variable: %s)',
  async (variables) => {
    const machine = createFakeMachine({
      release: '3.9.6',
      variables: parseVariables(`ZK_REPLICAS=3 ${variables}`),
    });
    const { findings } = await resolveConfig(machine, { versionAssumption: { kind: 'nothing' } });
    const errors = findings.filter(({ severity }) => severity === 'error');
    expect(errors.map(({ problem }) => problem)).toEqual([
      expect.stringContaining(variables.split('=')[0] ?? ''),
    ]);
  },
);

const SERVER_LIST = 'ZK_ENSEMBLE=server.1=zk-0:2888:3888;server.2=zk-1:2888:3888';

it.each([
  ['ZK_REPLICAS=2', 'ZK_MYID=1', 'zk-1', 2],
  [SERVER_LIST, 'ZK_MYID=1', 'zk-1', 2],
  // In the rows below, the ZK_* variables and the host name do not determine the server id, so ZOO_MY_ID is used.
  [SERVER_LIST, 'ZK_MYID=1', 'db3f', 1],
  ['ZK_REPLICAS=1', 'ZK_MYID=1', 'db3f', 1],
  ['', 'ZK_ENSEMBLE=server.1=a:2888:3888;server.2=b:2888:3888 ZK_MYID=2', 'zk-0', 2],
])(
  'ZOO_MY_ID sets the server id only if the ZK_* variables and the host name do not determine it (variables %s, translated from ZOO_*: %s, host %s, expected id %i)',
  async (variables, foreignVariables, hostName, expected) => {
    const machine = createFakeMachine({ hostName });
    const origin = { kind: 'foreign', label: 'ZOO_MY_ID' } as const;
    const foreign = new Map(
      Object.entries(parseVariables(foreignVariables)).map(([name, text = '']) => [name, { text, origin }]),
    );
    const input = { ...machine, variables: parseVariables(variables), files: new Map(), foreign };
    const { settings, origins } = readSettings(input);
    expect((await resolveIdentity(settings, { machine, origins, unknown: new Set() })).ensemble?.myid).toBe(
      expected,
    );
  },
);

it.each<['client' | 'quorum', string]>([
  ['quorum', ''],
  ['client', 'ZK_MEMBERSHIP=dynamic ZK_CLIENT_LOGIN=require'],
])(
  'a certificate must be valid for client authentication if the server also uses it for outgoing TLS connections (%s certificate, variables "%s")',
  (side, variables) => {
    const input = parseVariables(`ZK_TLS_DIR=/tls ${variables}`);
    const { settings } = readSettings({ variables: input, files: new Map() });
    expect(describeTlsDirectory(settings, { side, directory: '/tls' }).isClientCertificate).toBe(true);
  },
);

it.each<['client' | 'quorum', string]>([
  ['quorum', 'ZK_EXTRA_CONFIG=ssl.quorum.clientAuth=none'],
  ['client', ''],
  // With dynamic membership, zk-entrypoint connects to its own server to run reconfig. That connection uses the
  // plaintext port on loopback, so it needs a certificate only if clients are required to present one.
  ['client', 'ZK_MEMBERSHIP=dynamic'],
])(
  'a certificate need not be valid for client authentication if the server never presents it on outgoing connections (%s certificate, variables "%s")',
  (side, variables) => {
    const input = parseVariables(`ZK_TLS_DIR=/tls ${variables}`);
    const { settings } = readSettings({ variables: input, files: new Map() });
    expect(describeTlsDirectory(settings, { side, directory: '/tls' }).isClientCertificate).toBe(false);
  },
);

it.each([
  ['', 25, true],
  ['JVMFLAGS=-XX:+UseSerialGC', 25, true],
  ['', 21, false],
  ['JVMFLAGS=-Xshare:off', 25, false],
  ['JMXPORT=9999', 25, false],
  ['JVMFLAGS=-javaagent:/exporter.jar', 25, false],
  ['SERVER_JVMFLAGS=-XX:SharedArchiveFile=/own.jsa', 25, false],
  ['JAVA_TOOL_OPTIONS=-Xshare:auto', 25, false],
  ['JVMFLAGS=-XX:AOTCacheOutput=/own.aot', 25, false],
])('with "%s" and Java %i, the JVM gets the ahead-of-time cache: %s', async (variables, java, expected) => {
  const machine = {
    ...createFakeMachine({ release: '3.9.6', variables: parseVariables(`ZK_REPLICAS=3 ${variables}`) }),
    readJavaRelease: () => `JAVA_VERSION="${java}.0.1"`,
    findFile: (paths: readonly string[]) => paths.find((path) => path.endsWith('/lib/zookeeper.aot')),
  };
  const { config } = await resolveConfig(machine, { versionAssumption: { kind: 'nothing' } });
  expect(config?.plan.java.args.some((argument) => argument.startsWith('-XX:AOTCache='))).toBe(expected);
});

// A manifest may have variables with short names such as IP, TLS or JVM. A warning must not be suppressed
// just because its text contains the same word.
it('if the value of a variable cannot be determined from a manifest, only the warnings about that variable are suppressed', async () => {
  const variables = parseVariables(
    'ZK_REPLICAS=3 ZK_TICK_TIME=0 ZK_PURGE_INTERVAL=0 ZK_SYNC_LIMIT=9000 JMXPORT=2181',
  );
  const machine = createFakeMachine({ release: '3.9.6', variables });
  const codes = async (unknown: readonly string[]) =>
    (await resolveConfig(machine, { versionAssumption: { kind: 'nothing' }, unknown })).findings.map(
      ({ code }) => code,
    );
  const reported = await codes([]);
  expect(reported).toContain('ZK-PURGE-001');
  expect(await codes(['IP', 'TLS', 'JVM', 'ZK_PURGE'])).toEqual(reported);
  expect(await codes(['ZK_PURGE_INTERVAL'])).toEqual(reported.filter((code) => code !== 'ZK-PURGE-001'));
});

it('an -Xmx flag in JAVA_TOOL_OPTIONS sets the heap size even if the variable comes from an env file', async () => {
  const envFile = { path: '/pod.env', variables: { JAVA_TOOL_OPTIONS: '-Xmx222m' }, findings: [] };
  const machine = createFakeMachine({ release: '3.9.6', variables: { ZK_REPLICAS: '1' } });
  const { config } = await resolveConfig(machine, { versionAssumption: { kind: 'newest' }, envFile });
  expect(config?.plan.java.args).toContain('-Xmx222m');
});

it('two configurations that are resolved at the same time each get the advice for their own platform', async () => {
  const resolutions = await Promise.all(
    (['container', 'kubernetes'] as const).map((platform) =>
      resolveConfig(
        { ...createFakeMachine({ variables: {} }), platform },
        { versionAssumption: { kind: 'newest' } },
      ),
    ),
  );
  expect(resolutions.map(({ findings }) => findings.find(({ code }) => code === 'ZK-SETTING-006'))).toEqual(
    [/mounted volume/, /StatefulSet/].map((remedy) => ({
      code: 'ZK-SETTING-006',
      severity: 'error',
      subject: 'ZK_REPLICAS',
      problem: expect.any(String),
      remedy: expect.stringMatching(remedy),
    })),
  );
});
