import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { hasFeature } from '../../../src/zookeeper/features.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { openMemberSession, write } from '../../support/local-ensemble/member-actions.ts';
import {
  createEntrypointLaunch,
  getTestJavaHome,
  getTestZooKeeperHome,
  getTestZooKeeperVersion,
  startMembers,
  waitForMemberLog,
} from '../../support/real-members.ts';
import { runEntrypoint } from '../../support/run-program.ts';

const PROCESSOR = 'org.apache.zookeeper.server.FinalRequestProcessor';
const hasLogback = hasFeature(getTestZooKeeperVersion(), 'shipsLogback');

async function startMember(variables: Record<string, string> = {}) {
  const launch = createEntrypointLaunch(variables);
  let env = {};
  const ensemble = await startMembers({
    size: 1,
    launch(spec) {
      const command = launch(spec);
      env = command.env;
      // The log passes through a reader that a test can pause.
      const script = 'exec "$@" > >(echo $BASHPID >reader.pid; exec cat)';
      return { env, file: 'bash', args: ['-c', script, 'bash', command.file, ...command.args] };
    },
  });
  onTestFinished(() => ensemble.close());
  const run = (line: string) => runEntrypoint(line.split(' '), env);
  return { member: ensemble.members[0], run };
}

/** Logs in with a password, and uses a znode that only this user may read. */
function useSecretZnode({ host, port }: LocalMember) {
  const classPath = `${getTestZooKeeperHome()}/*:${getTestZooKeeperHome()}/lib/*`;
  const args = ['-cp', classPath, 'org.apache.zookeeper.ZooKeeperMain', '-server', `${host}:${port}`];
  const input = 'addauth digest app:hunter2\ncreate /secret hunter2 auth::cdrwa\nget /secret\nquit\n';
  return execa(join(getTestJavaHome(), 'bin/java'), args, { input, timeout: 120_000 });
}

it.runIf(hasLogback).each(['text', 'json'])(
  'log-level changes the %s log of a running server for a while, and reveals no password',
  async (format) => {
    const { member, run } = await startMember({ ZK_LOG_FORMAT: format, ZK_LOG_LEVEL: 'WARN' });
    const pid = member.jvmPid();
    expect(await run('log-level debug')).toMatchObject({ exitCode: 0 });
    expect((await run('status')).stdout).toMatch(/log level of ROOT is DEBUG for another/);
    await useSecretZnode(member);
    await waitForMemberLog(member, /Client credentials: .*(\n.*)?digest,'\*\*\*/);
    const hash = await crypto.subtle.digest('SHA-1', Buffer.from('app:hunter2'));
    for (const secret of [
      'hunter2',
      Buffer.from('hunter2').toString('hex'),
      Buffer.from(hash).toString('base64'),
    ])
      expect(member.readLog()).not.toContain(secret);

    expect(await run('log-level reset')).toMatchObject({ exitCode: 0 });
    expect(await run(`log-level DEBUG --logger ${PROCESSOR} --for 8s`)).toMatchObject({ exitCode: 0 });
    const start = member.readLog().length;
    await write(member, '/logged', '');
    await expect.poll(() => member.readLog().slice(start)).toMatch(/Processing request/);
    await expect.poll(() => member.readLog(), { timeout: 60_000 }).toMatch('configured log level again');
    expect(member.readLog().slice(start)).not.toMatch(/Permission requested/);
    expect((await run('status')).stdout).not.toContain('log level');
    const end = member.readLog().length;
    await write(member, '/later', '');
    expect(member.readLog().slice(end)).not.toContain('DEBUG');
    expect(member.jvmPid()).toBe(pid);
  },
);

it.runIf(hasLogback)(
  'at DEBUG, the server and its probes do not wait for the reader of the log',
  async () => {
    const { member, run } = await startMember();
    expect(await run('log-level DEBUG')).toMatchObject({ exitCode: 0 });
    const reader = Number(readFileSync(join(member.directory, 'reader.pid'), 'utf8'));
    process.kill(reader, 'SIGSTOP');
    try {
      const session = await openMemberSession(member);
      for (let count = 0; count < 3_000; count += 1)
        expect(await session.get('/zookeeper')).toMatchObject({ kind: 'done' });
      await write(member, '/written', '');
      await session.close();
      expect(await run('log-level reset')).toMatchObject({ exitCode: 0 });
      expect(await run('ready')).toMatchObject({ exitCode: 0 });
    } finally {
      process.kill(reader, 'SIGCONT');
    }
  },
);

it('log-level says why it cannot change a logging configuration that is not its own, or Log4j', async () => {
  const own = join(import.meta.dirname, '../../../image/libexec/tool-logback.xml');
  const { run } = await startMember({ JVMFLAGS: `-Dlogback.configurationFile=${own}` });
  expect(await run('log-level DEBUG')).toMatchObject({
    exitCode: 69,
    stderr: expect.stringContaining(hasLogback ? 'configuration of your own (-D' : 'Log4j 1'),
  });
});
