import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { RENDERED_FILE_HEADER } from '../../../src/config/render/properties.ts';
import {
  buildStandaloneEnv,
  createTempDirectory,
  runImageScript,
  writeShellScript,
} from '../../support/run-program.ts';
import { createFakeJavaHome } from '../../support/supervised-process.ts';
import { findClosedPort, startRespondingServer, type TestServer } from '../../support/tcp-servers.ts';
import { readRecordedResponse } from '../../unit/health/recorded-responses.ts';

type Variables = Readonly<Record<string, string>>;

describe('start-zookeeper', () => {
  /**
   * Runs the start-zookeeper script with a stub in place of zk-entrypoint. Returns the command and the ZK_*
   * variables that the script passed to the stub.
   */
  async function runStartZookeeper(args: readonly string[], variables: Variables = {}) {
    const directory = dirname(
      writeShellScript(join(createTempDirectory(), 'zk-entrypoint'), 'echo "$*"; env'),
    );
    const { exitCode, stdout, stderr } = await runImageScript(
      ['start-zookeeper', ...args],
      variables,
      directory,
    );
    const [command = '', ...lines] = stdout.split('\n');
    return {
      exitCode,
      stdout,
      stderr,
      command,
      variables: lines.filter((line) => line.startsWith('ZK_')).toSorted(),
    };
  }

  const flags = {
    servers: 'ZK_REPLICAS',
    data_dir: 'ZK_DATA_DIR',
    data_log_dir: 'ZK_DATA_LOG_DIR',
    log_dir: 'ZK_LOG_DIR',
    conf_dir: 'ZK_CONF_DIR',
    client_port: 'ZK_CLIENT_PORT',
    server_port: 'ZK_SERVER_PORT',
    election_port: 'ZK_ELECTION_PORT',
    tick_time: 'ZK_TICK_TIME',
    init_limit: 'ZK_INIT_LIMIT',
    sync_limit: 'ZK_SYNC_LIMIT',
    heap: 'ZK_HEAP_SIZE',
    max_client_cnxns: 'ZK_MAX_CLIENT_CNXNS',
    snap_retain_count: 'ZK_SNAP_RETAIN_COUNT',
    purge_interval: 'ZK_PURGE_INTERVAL',
    min_session_timeout: 'ZK_MIN_SESSION_TIMEOUT',
    max_session_timeout: 'ZK_MAX_SESSION_TIMEOUT',
    log_level: 'ZK_LOG_LEVEL',
  };

  it('the script passes the value of each flag unchanged to the matching ZK_* variable, and --help lists every flag', async () => {
    const args = Object.keys(flags).map((flag) => `--${flag}=a=b ${flag}`);
    const { command, variables } = await runStartZookeeper(['-v', ...args]);
    const expected = Object.entries(flags).map(([flag, variable]) => `${variable}=a=b ${flag}`);
    expect([command, variables]).toEqual(['start', expected.toSorted()]);
    const { exitCode, stdout } = await runStartZookeeper(['--help']);
    expect(exitCode).toBe(0);
    for (const [flag, variable] of Object.entries(flags))
      expect(stdout).toMatch(new RegExp(`  --${flag} +${variable} `));
  });

  it('the ensemble size defaults to one, and a flag such as --tick_time overrides both ZK_TICK_TIME and ZK_TICK_TIME_FILE', async () => {
    const env = { ZK_TICK_TIME: '1', ZK_TICK_TIME_FILE: '/nowhere' };
    const { variables } = await runStartZookeeper(['--tick_time=777'], env);
    expect(variables).toEqual(['ZK_REPLICAS=1', 'ZK_TICK_TIME=777']);
    expect((await runStartZookeeper([], { ZK_ENSEMBLE: 'a;b;c' })).variables).toEqual(['ZK_ENSEMBLE=a;b;c']);
  });

  it('the script reports all invalid arguments at once, and exits with 64', async () => {
    const { exitCode, stderr } = await runStartZookeeper(['--server=3', '--heap', 'zoo']);
    expect([exitCode, stderr]).toEqual([64, expect.stringMatching(/--heap=VALUE\n.*--server zoo/)]);
  });
});

describe('zkGenConfig.sh && zkServer.sh start-foreground', () => {
  it('the two scripts write the configuration and start the server, and print each warning only once', async () => {
    const directory = createTempDirectory();
    const variables = buildStandaloneEnv(directory, {
      ZK_SYNC_LIMIT: '2000',
      ZK_CLIENT_PORT: `${await findClosedPort()}`,
      JAVA_HOME: createFakeJavaHome(directory, 'exit 3'),
    });
    const written = await runImageScript(['zkGenConfig.sh'], variables);
    expect([written.exitCode, readFileSync(join(directory, 'data/myid'), 'utf8')]).toEqual([0, '1\n']);
    const startResult = await runImageScript(['zkServer.sh', 'start-foreground'], variables);
    expect(startResult.exitCode).toBe(3);
    expect(`${written.stderr}${startResult.stderr}`.match(/warning ZK-TIMING-001/g)).toHaveLength(1);
  });
});

/**
 * Runs one of this image's wrapper scripts, such as zkCli.sh. A stub replaces the ZooKeeper script that the wrapper
 * calls. Returns the lines that the stub prints.
 */
async function runWrapper(args: readonly string[], variables: Variables, script: string) {
  const home = createTempDirectory();
  writeShellScript(join(home, `bin/${args[0]}`), script);
  const { exitCode, stdout } = await runImageScript(args, { ZK_HOME: home, ...variables });
  expect(exitCode).toBe(0);
  return stdout.trim().split('\n');
}

describe('the zkServer.sh wrapper script', () => {
  it.each<[string[], Variables, string]>([
    [['status'], { ZK_CONF_DIR: '/settings' }, 'status in /settings'],
    [['version'], { ZK_CONF_DIR: '/settings', ZOOCFGDIR: '/own' }, 'version in /own'],
    [['status', '/my/zoo.cfg'], {}, 'status /my/zoo.cfg in'],
    [['--config', '/etc/zk', 'stop'], {}, '--config /etc/zk stop in'],
  ])(
    "commands that do not start a server are forwarded to ZooKeeper's own script, along with the configuration directory (arguments: %j, variables: %j)",
    async (args, variables, expectedOutput) => {
      expect(await runWrapper(['zkServer.sh', ...args], variables, 'echo "$* in $ZOOCFGDIR"')).toEqual([
        expectedOutput,
      ]);
    },
  );
});

describe('zkCli.sh', () => {
  /**
   * A stub for ZooKeeper's zkCli.sh that prints the arguments that java would get. Like the real script, it adds
   * the server's heap flags from java.env and puts JVMFLAGS after CLIENT_JVMFLAGS.
   */
  const script =
    'JVMFLAGS="-Xmx3g -Xms3g $JVMFLAGS"\nprintf "%s\\n" $CLIENT_JVMFLAGS $JVMFLAGS "$JAVA_TOOL_OPTIONS" "$@"';
  const runZkCli = (variables: Variables, ...args: string[]) =>
    runWrapper(['zkCli.sh', ...args], variables, script);

  it.each<[string, Variables]>([
    ['-Xmx128m', {}],
    ['-Xmx64m', { ZK_CLIENT_HEAP: '64' }],
    ['-Xmx1g', { CLIENT_JVMFLAGS: '-Xmx1g -Dx=y', ZK_CLIENT_HEAP: '64', JVMFLAGS: '-Xmx9g' }],
  ])(
    'the client heap size comes from CLIENT_JVMFLAGS if set, otherwise from ZK_CLIENT_HEAP, otherwise from the default (expected: %s, variables: %j)',
    async (heap, variables) => {
      expect((await runZkCli(variables)).findLast((flag) => flag.startsWith('-Xmx'))).toBe(heap);
    },
  );

  it.each([
    ['', '127.0.0.1:2181'],
    ['clientPort=2281\nclientPortAddress=0.0.0.0', '127.0.0.1:2281'],
    ['clientPortAddress=10.0.0.9', '10.0.0.9:2181'],
    ['clientPortAddress=fd00\\:\\:9', '[fd00::9]:2181'],
  ])(
    'the client connects to the local server unless the arguments name another (zoo.cfg: %j)',
    async (text, server) => {
      const ZK_CONF_DIR = createTempDirectory();
      writeFileSync(join(ZK_CONF_DIR, 'zoo.cfg'), `${RENDERED_FILE_HEADER}\n${text}\n`);
      const lines = await runZkCli({ ZK_CONF_DIR }, '-server', 'other');
      expect(lines.slice(-4)).toEqual(['-server', server, '-server', 'other']);
    },
  );

  it('the wrapper forwards its arguments, and configures the client to log only warnings and errors to standard error', async () => {
    const lines = await runZkCli({}, 'create', '/hello', 'a b');
    expect(lines.slice(-3)).toEqual(['create', '/hello', 'a b']);
    const [, file = ''] = /configurationFile=file:(.*)$/m.exec(lines.join('\n')) ?? [];
    expect(readFileSync(file, 'utf8')).toMatch(/System\.err[\s\S]*<root level="WARN">/);
  });

  it.each(['JVMFLAGS', 'JAVA_TOOL_OPTIONS'])(
    'the wrapper passes client JVM flags to the client and removes flags that are meant for the server (variable: %s)',
    async (name) => {
      const serverFlags = [
        '-Xmx3G',
        '-XX:+UseG1GC',
        '-Xlog:gc:file=/var/log/gc.log',
        '-javaagent:/jmx.jar=9404:/jmx.yaml',
        '-agentlib:jdwp=transport=dt_socket,server=y,address=5005',
        '-Dcom.sun.management.jmxremote.port=9999',
        '-Dcom.sun.management.jmxremote.rmi.port=9999',
        '-Djava.rmi.server.hostname=zk-0',
      ];
      const clientFlags = ['-Djava.security.auth.login.config=/jaas.conf', '-Dzookeeper.client.secure=true'];
      const lines = await runZkCli({ [name]: `${serverFlags.join(' ')}\n${clientFlags.join(' ')}` });
      const flags = lines.flatMap((line) => line.split(' '));
      expect(flags).toEqual(expect.arrayContaining(clientFlags));
      expect(flags.filter((flag) => serverFlags.includes(flag))).toEqual([]);
    },
  );

  it.each([
    [`-Da="b -c" -javaagent:/a.jar -Dd='"'`, `-Da="b -c" -Dd='"'`],
    [`"-javaagent:/a b.jar=-Dc -Dd" '-De=f g' "-Dcom.sun.management.jmxremote"`, `'-De=f g'`],
    [`-javaagent:/a.jar -Da=it's`, `-Da=it's`],
  ])('the wrapper removes agents from a value with quotes (JAVA_TOOL_OPTIONS: %s)', async (value, kept) => {
    expect(await runZkCli({ JAVA_TOOL_OPTIONS: value })).toContain(kept);
  });

  it('quotes have no meaning in JVMFLAGS', async () => {
    const lines = await runZkCli({ JVMFLAGS: `-Da=it's -javaagent:/a.jar -Db=it's` });
    expect(lines.filter((line) => /^-(D[ab]=|javaagent)/.test(line))).toEqual([`-Da=it's`, `-Db=it's`]);
  });
});

describe('zkMetrics.sh', () => {
  it.each<[string, () => Promise<TestServer>, number, RegExp]>([
    [
      'prints the mntr response',
      () => startRespondingServer((word) => readRecordedResponse(`3.9.6-leader-${word}`)),
      0,
      /^zk_server_state\tleader$/m,
    ],
    [
      'prints the response and fails if there is no quorum',
      () => startRespondingServer(() => readRecordedResponse('3.9.6-no-quorum-mntr')),
      1,
      /not currently serving/,
    ],
  ])(
    'the script succeeds only if the server is serving requests (case: it %s)',
    async (_case, start, expectedExitCode, message) => {
      await using server = await start();
      const { exitCode, stdout, stderr } = await runImageScript(['zkMetrics.sh'], {
        ZK_CLIENT_PORT: `${server.port}`,
      });
      expect([exitCode, stdout + stderr]).toEqual([expectedExitCode, expect.stringMatching(message)]);
    },
  );

  it('the zookeeper-metrics alias takes the port as an argument, and fails if nothing listens on it', async () => {
    const { exitCode, stderr } = await runImageScript(['zookeeper-metrics', `${await findClosedPort()}`]);
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining('nothing listens')]);
  });
});
