import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findZkServerCall } from '../../../src/manifest/pods/zk-server.ts';
import { createTempDirectory, runImageScript, writeShellScript } from '../../support/run-program.ts';

/**
 * Replaces zk-entrypoint with the given shell script. Returns the directory of that script and a function that runs
 * zkServer.sh.
 */
function withEntrypoint(script: string) {
  const directory = dirname(writeShellScript(join(createTempDirectory(), 'zk-entrypoint'), script));
  const run = (...args: string[]) =>
    runImageScript(['zkServer.sh', ...args], { ZK_LOG_DIR: directory }, directory);
  return { directory, run };
}

describe('zkServer.sh', () => {
  it.each([
    ['start-foreground', undefined],
    ['start-foreground /my/zoo.cfg', '/my/zoo.cfg'],
    ['start-foreground my.cfg', 'my.cfg'],
    ['--config /etc/zk/ start-foreground', '/etc/zk/zoo.cfg'],
    ['--config /etc/zk start-foreground my.cfg', '/etc/zk/my.cfg'],
    ['--config /etc/zk start-foreground /my/zoo.cfg', '/my/zoo.cfg'],
  ])(
    'the script and `check --manifest` derive the same configuration file from the script’s arguments (arguments: %s)',
    async (line, file) => {
      const { stdout } = await withEntrypoint('echo "$*:$ZK_ZOO_CFG"').run(...line.split(' '));
      expect(stdout).toBe(`start:${file ?? ''}`);
      expect(findZkServerCall(`exec zkServer.sh ${line} 2>&1 | cat`)).toEqual({
        configFile: file,
        exitsAtOnce: false,
      });
    },
  );

  it('the script starts, restarts and stops the supervisor in the background', async () => {
    // `zkServer.sh start` waits until the supervisor has a child process named java, so the stub runs `sleep` under
    // that name.
    const { directory, run } = withEntrypoint(
      'cd "$ZK_LOG_DIR"; ln -sf "$(command -v sleep)" java; echo "start $ZK_ZOO_CFG" >>events\n' +
        './java 120 & trap "kill $!; echo stop >>events; exit" TERM; wait',
    );
    onTestFinished(async () => void (await run('stop')));
    expect(await run('start', '/my/zoo.cfg')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('STARTED'),
    });
    expect(await run('start')).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining('already running'),
    });
    expect(await run('--config', '/etc/zk', 'restart')).toMatchObject({ exitCode: 0 });
    expect(await run('stop')).toMatchObject({ exitCode: 0 });
    expect(readFileSync(join(directory, 'events'), 'utf8')).toBe(
      'start /my/zoo.cfg\nstop\nstart /etc/zk/zoo.cfg\nstop\n',
    );
    expect(existsSync(join(directory, 'zookeeper_server.pid'))).toBe(false);
  });

  it('zkServer.sh start prints WAITING while the supervisor has not yet started a JVM', async () => {
    const { run } = withEntrypoint('sleep 120 & trap "kill $!; exit" TERM; wait');
    onTestFinished(async () => void (await run('stop')));
    expect(await run('start')).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('WAITING') });
  });

  it('zkServer.sh start ignores a stale pid file, and prints FAILED with the reason if the supervisor refuses to start', async () => {
    const { directory, run } = withEntrypoint('echo the reason; exit 78');
    writeFileSync(join(directory, 'zookeeper_server.pid'), '1\n');
    expect(await run('start')).toEqual({
      exitCode: 1,
      stdout: expect.stringContaining('FAILED'),
      stderr: 'the reason',
    });
  });
});
