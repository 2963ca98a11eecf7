import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, it, onTestFinished } from 'vitest';
import { createKubectlZk } from '../../support/local-ensemble/kubectl.ts';
import { runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  getTestJavaHome,
  getTestZooKeeperHome,
  runProjectScript,
  startMembers,
} from '../../support/real-members.ts';

/** Starts CuratorLock.java, and returns a function that sends it one command. */
function startLockClient(connectString: string, path: string) {
  const classPath = `${getTestZooKeeperHome()}/lib/*:${runProjectScript('fetch-tool', 'apache-curator')}/*`;
  const args = [
    '-Xmx128m',
    '-cp',
    classPath,
    join(import.meta.dirname, 'CuratorLock.java'),
    connectString,
    path,
  ];
  const client = spawn(join(getTestJavaHome(), 'bin/java'), args, { stdio: ['pipe', 'pipe', 'ignore'] });
  onTestFinished(() => void client.kill('SIGKILL'));
  const answers = createInterface(client.stdout)[Symbol.asyncIterator]();
  return async (command: 'acquire' | 'release' | 'session'): Promise<string> => {
    client.stdin.write(`${command}\n`);
    const { value, done } = await answers.next();
    if (done) throw new Error(`CuratorLock exited during ${command}`);
    return value;
  };
}

it('a restore ends every client session, so a lock that was held at the time of the backup is free afterwards', async () => {
  const launch = createEntrypointLaunch({ ZK_MEMBERSHIP: 'dynamic', ZK_MAX_SESSION_TIMEOUT: '600000' });
  const ensemble = await startMembers({ size: 3, launch });
  onTestFinished(() => ensemble.close());
  const first = startLockClient(ensemble.connectString, '/lock');
  const second = startLockClient(ensemble.connectString, '/lock');
  const listSessions = () => Promise.all([first('session'), second('session')]);
  const archive = join(ensemble.directory, 'zk.tar');

  expect([await first('acquire'), await second('acquire')]).toEqual(['true', 'false']);
  const sessions = await listSessions();
  await runMemberCommand(ensemble.members[0], 'backup', '--to', archive);
  await first('release');
  const { exitCode, output } = await createKubectlZk(ensemble, launch)(['restore', archive]);
  expect(exitCode, output).toBe(0);

  expect((await listSessions()).filter((id) => sessions.includes(id))).toEqual([]);
  expect([await second('acquire'), await first('acquire')]).toEqual(['true', 'false']);
});
