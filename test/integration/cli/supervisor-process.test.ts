import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { findContainerSupervisor, findUserSupervisor } from '../../../src/cli/supervisor-process.ts';
import { createTempDirectory } from '../../support/run-program.ts';

interface FakeProcess {
  readonly parentPid: number;
  readonly argv: readonly string[];
  readonly environ?: string;
  readonly cwd?: string;
  readonly mountNamespace?: string;
}

const SELF_PID = 90;
const INIT = ['/usr/bin/tini', '--'];
const NODE = ['/usr/local/bin/node', '--', '/usr/local/bin/zk-entrypoint'];
const JVM = ['/opt/java/bin/java', 'org.apache.zookeeper.server.quorum.QuorumPeerMain', '/zoo.cfg'];

/**
 * Creates a fake /proc with the given processes. It adds the process that searches /proc, which is a `zk-entrypoint
 * status` command that the container runtime started.
 */
function createProcDir(processes: Readonly<Record<number, FakeProcess>>): string {
  const directory = createTempDirectory();
  const self: FakeProcess = { parentPid: 0, argv: [...NODE, 'status'] };
  for (const [pid, process] of Object.entries({ [SELF_PID]: self, ...processes }))
    writeProcess(join(directory, pid), process);
  mkdirSync(join(directory, 'sys'));
  return directory;
}

function writeProcess(
  directory: string,
  { parentPid, argv, environ, cwd = '/', mountNamespace = 'mnt:[1]' }: FakeProcess,
): void {
  mkdirSync(join(directory, 'ns'), { recursive: true });
  writeFileSync(join(directory, 'stat'), `7 (a) b) (c) S ${parentPid} 7 7 0 -1 4194560`);
  writeFileSync(join(directory, 'cmdline'), argv.map((arg) => `${arg}\0`).join(''));
  if (environ !== undefined) writeFileSync(join(directory, 'environ'), environ);
  symlinkSync(cwd, join(directory, 'cwd'));
  symlinkSync(mountNamespace, join(directory, 'ns/mnt'));
}

const findIn = (processes: Readonly<Record<number, FakeProcess>>) =>
  findContainerSupervisor(createProcDir(processes), SELF_PID);
const init: FakeProcess = { parentPid: 0, argv: [...INIT, ...NODE, 'start'], environ: 'ZK_REPLICAS=1\0' };
const supervisor: FakeProcess = {
  parentPid: 1,
  argv: [...NODE, 'start'],
  environ: 'ZK_REPLICAS=3\0A=b=c\nd\0',
};

describe('searching /proc for the supervisor process of this container', () => {
  it.each<[string, Record<number, FakeProcess>, number]>([
    ['that is a child of an init process', { 1: init, 7: supervisor }, 7],
    ['that is PID 1', { 1: { ...supervisor, parentPid: 0 } }, 1],
    [
      'that a shell under an init process started',
      {
        1: { ...init, argv: INIT },
        5: { parentPid: 1, argv: ['sh', '-c', 'zk-entrypoint start'] },
        7: { ...supervisor, parentPid: 5 },
      },
      7,
    ],
    [
      'that runs as the single executable',
      { 7: { ...supervisor, parentPid: 0, argv: ['zk-entrypoint', 'start'] } },
      7,
    ],
    [
      'when the pause container is PID 1',
      { 1: { parentPid: 0, argv: ['/pause'] }, 7: { ...supervisor, parentPid: 0 } },
      7,
    ],
    [
      'whose JVM is running',
      { 7: { ...supervisor, parentPid: 0 }, 9: { parentPid: 7, argv: JVM, environ: 'ZK_REPLICAS=9\0' } },
      7,
    ],
  ])(
    'the search returns the pid and the environment variables of the supervisor (case: a supervisor %s)',
    (_title, processes, pid) => {
      expect(findIn(processes)).toEqual({ pid, variables: { ZK_REPLICAS: '3', A: 'b=c\nd' }, envFiles: [] });
    },
  );

  it.each<[string, Record<number, FakeProcess>]>([
    ['when no supervisor is running', { 1: { parentPid: 0, argv: ['sleep', 'infinity'] } }],
    ['when only a probe is running', { 7: { ...supervisor, parentPid: 0, argv: [...NODE, 'live'] } }],
    [
      'when the supervisor shares an ancestor with the command',
      {
        1: { parentPid: 0, argv: ['systemd'] },
        7: supervisor,
        [SELF_PID]: { parentPid: 1, argv: [...NODE, 'status'] },
      },
    ],
    [
      'when two supervisors are running',
      { 7: { ...supervisor, parentPid: 0 }, 8: { ...supervisor, parentPid: 0 } },
    ],
    [
      'when two supervisors have the same parent',
      {
        6: { parentPid: 0, argv: ['runner'] },
        7: { ...supervisor, parentPid: 6 },
        8: { ...supervisor, parentPid: 6 },
      },
    ],
    [
      'when the supervisor is in another container of the pod',
      { 7: { ...supervisor, parentPid: 0, mountNamespace: 'mnt:[2]' } },
    ],
  ])(
    'the search returns nothing unless exactly one supervisor belongs to this container (case: %s)',
    (_title, processes) => {
      expect(findIn(processes)).toBeUndefined();
    },
  );

  it.each([
    [['--env-file', 'zk.env'], ['/tmp/here/zk.env']],
    [
      ['--env-file=/run/zk.env', '--env-file', 'more.env'],
      ['/run/zk.env', '/tmp/here/more.env'],
    ],
  ])(
    'relative --env-file paths in the supervisor’s command line are resolved against the supervisor’s working directory (arguments: %j)',
    (argv, envFiles) => {
      const processes = {
        7: { ...supervisor, parentPid: 0, argv: [...NODE, 'start', ...argv], cwd: '/tmp/here' },
      };
      expect(findIn(processes)).toMatchObject({ pid: 7, envFiles });
    },
  );

  it('the search reads the environment variables of the JVM if those of the supervisor are unreadable', () => {
    const { environ: _, ...hidden } = supervisor;
    const jvm: FakeProcess = { parentPid: 7, argv: JVM, environ: 'ZK_REPLICAS=3\0', cwd: '/tmp' };
    const argv = [...NODE, 'start', '--env-file', 'zk.env'];
    expect(findIn({ 1: init, 7: { ...hidden, argv }, 9: jvm })).toEqual({
      pid: 7,
      variables: { ZK_REPLICAS: '3' },
      envFiles: ['/tmp/zk.env'],
    });
  });

  it('only the pid of the supervisor is returned if no process environment is readable', () => {
    const { environ: _, ...hidden } = supervisor;
    expect(findIn({ 1: init, 7: hidden })).toEqual({ pid: 7, variables: undefined, envFiles: undefined });
  });

  it('no supervisor is found if /proc does not exist', () => {
    expect(findContainerSupervisor('/no/proc', SELF_PID)).toBeUndefined();
  });
});

describe('searching /proc for the supervisor process of one user', () => {
  const startedBy = (home: string): FakeProcess => ({ ...supervisor, environ: `HOME=${home}\0` });
  const findForAlice = (processes: Record<number, FakeProcess>) =>
    findUserSupervisor('/home/alice', createProcDir(processes), SELF_PID)?.pid;

  it('the search ignores the supervisors of other users', () => {
    expect(findForAlice({ 7: startedBy('/home/bob'), 8: startedBy('/home/alice') })).toBe(8);
  });

  it('the search returns nothing if the user runs two supervisors', () => {
    expect(findForAlice({ 7: startedBy('/home/alice'), 8: startedBy('/home/alice') })).toBeUndefined();
  });
});
