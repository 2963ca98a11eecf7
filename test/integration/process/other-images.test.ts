import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { createTempDirectory, writeShellScript } from '../../support/run-program.ts';
import { findClosedPort, startRespondingServer, startTcpServer } from '../../support/tcp-servers.ts';

const scripts = join(import.meta.dirname, '../../../image/other-images');

/**
 * Runs one of the scripts that stand in for the scripts of other ZooKeeper images. The programs that it calls are
 * replaced with stubs that print their name and arguments.
 */
async function runScript(name: string, args: readonly string[] = [], input = '') {
  const directory = createTempDirectory();
  for (const stub of ['zk-entrypoint', 'zkGenConfig.sh', 'zkOk.sh', 'zkServer.sh', 'zkCli.sh'])
    writeShellScript(join(directory, stub), `echo "${stub} $*"`);
  const env = { PATH: `${directory}:${scripts}:${process.env['PATH']}`, shell: 'mine' };
  const options = { env, extendEnv: false, reject: false, input } as const;
  const { exitCode, stdout, stderr } = await execa(join(scripts, name), [...args], options);
  return { exitCode, stdout: stdout.trimEnd(), stderr };
}

describe('the replacements for the scripts of other ZooKeeper images', () => {
  it.each<[string, readonly string[], string]>([
    ['entrypoint', [], 'zk-entrypoint start'],
    ['entrypoint', ['zk-entrypoint', 'check'], 'zk-entrypoint check'],
    ['entrypoint', ['printf', '%s|', 'a b', '*'], 'a b|*|'],
    ['entrypoint', [join(scripts, 'run')], 'zk-entrypoint start'],
    ['run', [], 'zk-entrypoint start'],
    ['setup', [], 'zkGenConfig.sh'],
    ['healthcheck', [], 'zkOk.sh'],
    [
      'zookeeper-server-start',
      ['/etc/kafka/zk.properties'],
      'zkServer.sh start-foreground /etc/kafka/zk.properties',
    ],
    ['zookeeper-server-start', ['-daemon', '/zk.properties'], 'zkServer.sh start /zk.properties'],
    ['zookeeper-shell', ['localhost:2181', 'ls', '/'], 'zkCli.sh -server localhost:2181 ls /'],
    ['first-on-path/sh', ['-c', 'echo "$shell $1"', 'sh', 'a  b'], 'mine a  b'],
  ])(
    'each script calls the corresponding command of the zk-entrypoint image (script: %s, arguments: %j, expected call or output: "%s")',
    async (name, args, stdout) => {
      expect(await runScript(name, args)).toMatchObject({ exitCode: 0, stdout });
    },
  );
});

describe('the script that replaces nc (netcat) in the image', () => {
  it.each([[[]], [['-w', '2']], [['-w2']], [['-q', '1', '-v']]])(
    'nc sends its standard input to the server and prints the response (flags: %j)',
    async (flags) => {
      await using server = await startRespondingServer((command) => (command === 'ruok' ? 'imok' : 'what?'));
      const { exitCode, stdout } = await runScript(
        'nc',
        [...flags, '127.0.0.1', String(server.port)],
        'ruok',
      );
      expect({ exitCode, stdout }).toEqual({ exitCode: 0, stdout: 'imok' });
    },
  );

  it('nc -z prints nothing, and exits with 0 for an open port and 1 for a closed port', async () => {
    await using server = await startRespondingServer(() => 'imok');
    const connected = await runScript('nc', ['-z', '127.0.0.1', String(server.port)]);
    expect(connected).toMatchObject({ exitCode: 0, stdout: '' });
    expect((await runScript('nc', ['-z', '127.0.0.1', String(await findClosedPort())])).exitCode).toBe(1);
  });

  it.each(['-z HOST PORT -w 2', 'HOST -z PORT', '-4 -i 1 -vz HOST PORT', 'HOST PORT -zw2s'])(
    'nc accepts options in any position, including combined options (case: nc %s)',
    async (line) => {
      await using server = await startRespondingServer(() => 'imok');
      const buildArgs = (port: number) =>
        line.replace('HOST', '127.0.0.1').replace('PORT', `${port}`).split(' ');
      expect(await runScript('nc', buildArgs(server.port))).toMatchObject({ exitCode: 0, stdout: '' });
      expect((await runScript('nc', buildArgs(await findClosedPort()))).exitCode).toBe(1);
    },
  );

  it('nc -w times out if the server does not respond', async () => {
    await using server = await startTcpServer(() => undefined);
    const { exitCode, stdout, stderr } = await runScript(
      'nc',
      ['-w', '1', '127.0.0.1', String(server.port)],
      'ruok',
    );
    // The script applies the limit twice, and either can expire first: `timeout` gives 124, and `read` gives 0.
    expect([124, 0]).toContain(exitCode);
    expect({ stdout, stderr }).toEqual({ stdout: '', stderr: '' });
    expect(server.acceptedConnections).toBe(1);
  });

  it('nc -w times out with exit code 124 if the server does not respond and the input stays open', async () => {
    await using server = await startTcpServer(() => undefined);
    const args = ['-w', '1', '127.0.0.1', String(server.port)];
    const { exitCode, stdout } = await execa(join(scripts, 'nc'), args, { stdin: 'pipe', reject: false });
    expect({ exitCode, stdout }).toEqual({ exitCode: 124, stdout: '' });
  });

  it.each([[['-e', 'sh', 'localhost', '2181']], [['local;host', '2181']]])(
    'nc prints its usage and exits with 2 for an unsupported option or invalid host (case: %j)',
    async (args) => {
      const { exitCode, stderr } = await runScript('nc', args);
      expect(exitCode).toBe(2);
      expect(stderr).toMatch(/^nc: .*nc \[-z\] \[-w SECONDS\] HOST PORT$/);
    },
  );
});

describe('the script that replaces Confluent’s `cub zk-ready` command', () => {
  it.each([
    ['Zookeeper version: 3.9.6\nMode: follower\n', 0],
    ['This ZooKeeper instance is not currently serving requests\n', 1],
  ])(
    'the command succeeds only if a listed server is serving requests (response: %j, exit code %i)',
    async (answer, exitCode) => {
      await using server = await startRespondingServer(() => answer);
      const servers = `127.0.0.1:${await findClosedPort()},127.0.0.1:${server.port}/kafka`;
      expect(await runScript('cub', ['zk-ready', servers, '0'])).toMatchObject({ exitCode });
    },
  );
});
