import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { createTempDirectory, writeShellScript } from '../../../support/run-program.ts';
import { listenForTest } from '../../../support/tcp-servers.ts';

const plugin = join(import.meta.dirname, '../../../../bin/kubectl-zk');
const fetchTool = (name: string) => {
  const fetched = spawnSync(join(import.meta.dirname, '../../../../scripts/fetch-tool'), [name], {
    encoding: 'utf8',
  });
  if (fetched.status !== 0)
    process.stderr.write(`SKIPPED: no ${name} for bin/kubectl-zk: ${fetched.stderr}\n`);
  return fetched.status === 0 ? fetched.stdout.trim() : '';
};
const kubectl = fetchTool('kubectl');

/** A fake kubectl that records each call and returns a canned response for its arguments. */
const FAKE_KUBECTL = `
{ for word in "$@"; do printf '<%s>' "$word"; done; echo; } >>"$CALLS"
case " $* " in
  *"\${INTERRUPTED-none}"*) kill -INT 0; sleep 1 ;;
  *"\${LOST-none}"*) echo "connection lost" >&2; exit 1 ;;
  *' config view '*) printf %s "\${CURRENT-}" ;;
  *' delete '*) [ "$(cat)" = y ] || echo 'deletion is cancelled' >>"$CALLS" ;;
  *go-template*) ;;
  *subdomain*) printf %s "\${ENSEMBLES-}" ;;
  *' get cronjobs '*) printf %s "\${CRONJOBS-}" ;;
  *' create -f - '*) echo job.batch/fetch ;;
  *'job.sh select '*) echo zk-1.tar ;;
  *' get pods '*) printf 'zk|zk-0|False\\nzk|zk-1|True\\nother|other-0|True\\n|alone|True\\n' ;;
  *' get pod zk-1 -o name '*) echo pod/zk-1 ;;
  *' get pod zk-2 -o name '*) echo pod/zk-2 ;;
  *' get pod zk-1 '*) printf zk ;;
  *' get pod '*) echo "pods not found" >&2; exit 1 ;;
  *' get statefulset zk-observer '*serviceName*) printf headless ;;
  *' get statefulsets '*) printf 'other|another\\nzk|headless\\nzk-observer|headless\\n' ;;
  *' get statefulset '*) printf 5 ;;
  *' backup --to - '*) printf %s "\${ARCHIVE-archive}"; exit "\${EXEC_STATUS:-0}" ;;
  *' backup --verify - '*) [ -z "\${ARCHIVE+set}" ] || [ "$(cat)" = archive ] || exit 69; echo verified; exit "\${EXEC_STATUS:-0}" ;;
  *" restore-step \${REFUSED-none} "*) echo "\${REFUSAL-refused}" >&2; exit "\${STEP_STATUS:-69}" ;;
  *' restore-step report '*) echo 'report R'; echo "\${REPORT-}"; [ "$2" != zk-0 ] || echo 'member 101:observer-0' ;;
  *' restore-step plan '*) printf 'plan P\\npod zk-0\\nstage zk-0\\n' ;;
  *' exec '*) echo said; exit "\${EXEC_STATUS:-0}" ;;
esac
`;

/**
 * Runs the kubectl-zk plugin against the fake kubectl. Returns the exit code, the output, and every kubectl call
 * that the plugin made except `kubectl get` and `kubectl config`.
 */
async function runPlugin(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
  redirection = '',
) {
  const directory = createTempDirectory();
  const calls = join(directory, 'calls');
  writeShellScript(join(directory, 'kubectl'), FAKE_KUBECTL);
  writeFileSync(calls, '');
  const PATH = `${directory}:/usr/bin:/bin`;
  // The plugin gets its own process group, as in a terminal, where Ctrl-C signals the whole group.
  const options = {
    reject: false,
    env: { PATH, CALLS: calls, ...env },
    extendEnv: false,
    detached: true,
  } as const;
  const shell = ['-c', `exec "$@" ${redirection}`, 'sh', plugin, ...args];
  const { exitCode, stdout, stderr } = await execa('sh', shell, options);
  const lines = readFileSync(calls, 'utf8').split('\n').slice(0, -1);
  return { exitCode, stdout, stderr, calls: lines.filter((line) => !/<get>|<config>/.test(line)) };
}

const exec = (pod: string, ...args: string[]) =>
  ['exec', pod, '--', 'zk-entrypoint', ...args].map((word) => `<${word}>`).join('');

const execWithStdin = (...args: Parameters<typeof exec>) => exec(...args).replace('<exec>', '<exec><-i>');

const replicas = (count: number) => `<scale><statefulset><zk><--replicas=${count}>`;

describe('the shell version of the kubectl zk plugin', () => {
  it.each([
    ['status', 'in a Ready pod', [exec('zk-1', 'status')]],
    ['status other', 'in a pod of the StatefulSet', [exec('other-0', 'status')]],
    ['status statefulset/other', 'in a pod of a StatefulSet given as TYPE/NAME', [exec('other-0', 'status')]],
    ['status zk-2', 'in the named pod', [exec('zk-2', 'status')]],
    [
      'status zk --watch --timeout 1s',
      'with its flags',
      [exec('zk-1', 'status', '--watch', '--timeout', '1s')],
    ],
    ['consent 1f0c9a3e zk-2', 'in the pod that waits', [exec('zk-2', 'consent', '1f0c9a3e')]],
    [
      'hold zk-2 --reason $(x)',
      'with the reason passed literally',
      [exec('zk-2', 'hold', '--reason', '$(x)')],
    ],
    ['release zk-2', 'in the pod on hold', [exec('zk-2', 'release')]],
    [
      'scale 3 zk',
      'in the ensemble before it scales the StatefulSet down',
      [exec('zk-1', 'scale', '3'), replicas(3)],
    ],
    [
      'scale 5 zk',
      'in the ensemble for an unchanged count, because a deleted pod may still be a member',
      [exec('zk-1', 'scale', '5'), replicas(5)],
    ],
    [
      'scale 0 zk-observer',
      'in a voter if no observer is running',
      [exec('zk-1', 'scale', '0', 'zk-observer'), '<scale><statefulset><zk-observer><--replicas=0>'],
    ],
    ['scale 7 zk', 'only on the StatefulSet when it scales up', [replicas(7)]],
  ])(
    'each plugin command is translated into the matching kubectl calls (case: "%s" runs %s)',
    async (args, _where, calls) => {
      expect(await runPlugin(args.split(' '))).toMatchObject({ exitCode: 0, stderr: '', calls });
    },
  );

  it('the backup command verifies the downloaded archive, then writes it to standard output and removes its temporary file', async () => {
    const TMPDIR = createTempDirectory();
    const since = ['--since', '2026-01-31T03:00Z'];
    expect(await runPlugin(['backup', 'zk', ...since], { ARCHIVE: 'archive', TMPDIR })).toEqual({
      exitCode: 0,
      stdout: 'archive',
      stderr: 'checking the copy that arrived on this machine\nverified',
      calls: [
        exec('zk-1', 'backup', '--to', '-', ...since),
        execWithStdin('zk-1', 'backup', '--verify', '-').replace(
          '<-->',
          '<--><env><ZK_BACKUP_SCHEDULED=false>',
        ),
      ],
    });
    expect(readdirSync(TMPDIR)).toEqual([]);
  });

  it.each([
    ['kubectl truncates the archive and exits 0', { ARCHIVE: 'arc' }, 69],
    ['kubectl delivers nothing and exits 0', { ARCHIVE: '' }, 69],
    ['the command fails after partial output', { ARCHIVE: 'arc', EXEC_STATUS: '73' }, 73],
    ['the connection is lost during verification', { LOST: ' --verify ' }, 1],
    ['the user presses Ctrl-C', { INTERRUPTED: ' --verify ' }, 130],
    ['the temporary directory is missing', { TMPDIR: '/nonexistent' }, 73],
  ])('the backup command fails and outputs no archive when %s', async (_case, env, exitCode) => {
    const TMPDIR = createTempDirectory();
    expect(await runPlugin(['backup', 'zk'], { TMPDIR, ...env })).toMatchObject({ exitCode, stdout: '' });
    expect(readdirSync(TMPDIR)).toEqual([]);
  });

  it.each(['>/dev/full', '>&-'])(
    'the backup command exits with 73 when it cannot write to standard output (redirection: %s)',
    async (redirection) => {
      const { exitCode, stderr } = await runPlugin(['backup', 'zk'], {}, redirection);
      expect([exitCode, stderr]).toEqual([73, expect.stringContaining('standard output')]);
    },
  );

  it.each([
    [['-ndb'], '<-ndb>'],
    [['--as', 'zk-1', '--user=me'], '<--as><zk-1><--user=me>'],
  ])(
    'kubectl flags are forwarded to kubectl from any position on the command line (case: %j)',
    async (flags, expectedFlags) => {
      const check = ['check', 'zk-2'];
      for (const args of [
        [...check, ...flags],
        [...flags, ...check],
        ['check', ...flags, 'zk-2'],
      ])
        expect((await runPlugin(args)).calls).toEqual([`${expectedFlags}${exec('zk-2', 'check')}`]);
    },
  );

  it.each([
    ['db|arn:a|b', '<--context=arn:a|b><--namespace=db>'],
    ['|prod', '<--context=prod><--namespace=default>'],
  ])('every call has the context and the namespace from the start (case: %s)', async (CURRENT, flags) => {
    const { calls } = await runPlugin(['restore', '/dev/null', 'zk'], { CURRENT });
    expect(new Set(calls.map((call) => call.split('<exec>')[0]))).toEqual(new Set([flags]));
  });

  it('if the command in the pod fails, the plugin returns its exit code and does not go on to scale the StatefulSet down', async () => {
    expect(await runPlugin(['status', 'zk'], { EXEC_STATUS: '69' })).toMatchObject({
      exitCode: 69,
      stdout: 'said',
    });
    const { exitCode, calls } = await runPlugin(['scale', '3', 'zk'], { EXEC_STATUS: '69' });
    expect([exitCode, calls]).toEqual([69, [exec('zk-1', 'scale', '3')]]);
  });

  it.each([
    ['succeeds', [], {}, 0, 'plan stage confirm switch verify finish', 'Restore complete'],
    ['is a dry run', ['--dry-run'], {}, 0, 'plan', 'nothing was changed'],
    ['is refused', [], { REFUSED: 'plan' }, 69, 'plan', 'nothing was changed'],
    [
      'is killed while staging',
      [],
      { REFUSED: 'stage', STEP_STATUS: '137' },
      137,
      'plan stage abort',
      'nothing was changed',
    ],
    [
      'loses its staged data',
      [],
      { REFUSED: 'confirm' },
      69,
      'plan stage confirm abort',
      'nothing was changed',
    ],
    [
      'gets Ctrl-C while staging',
      [],
      { INTERRUPTED: ' stage ' },
      130,
      'plan stage abort',
      'nothing was changed',
    ],
    [
      'gets Ctrl-C after the switch',
      [],
      { INTERRUPTED: ' verify ' },
      130,
      'plan stage confirm switch verify',
      'run the same command again',
    ],
    [
      'gets no quorum',
      [],
      { REFUSED: 'verify' },
      69,
      'plan stage confirm switch verify',
      'run the same command again',
    ],
  ])(
    'the restore command stops at a failed step or after planning a dry run, and always reports the outcome (case: the restore %s)',
    async (_, flags, env, exitCode, steps, message) => {
      const result = await runPlugin(['restore', '/dev/null', 'zk', ...flags], env);
      const called = result.calls.map((call) => /<restore-step><(\w+)>/.exec(call)?.[1]);
      // The `report` step runs three times: in both pods of the StatefulSet, and in an observer pod that one of
      // them lists as a member.
      expect([result.exitCode, called.join(' ')]).toEqual([exitCode, `report report report ${steps}`]);
      expect(result.stderr).toContain(message);
    },
  );

  it('the restore command does not report success unless a member has recorded it', async () => {
    const { exitCode, stderr } = await runPlugin(['restore', '/dev/null', 'zk'], { LOST: ' finish ' });
    expect([exitCode, stderr]).toEqual([69, expect.stringContaining('run the same command again')]);
    expect(stderr).not.toContain('Restore complete');
  });

  it('the error of a failed switch names the pod, and leaves out the URL parameters with the plan', async () => {
    const REFUSAL = 'error sending request: Post "https://node:10250/exec/zk-0?command=a&command=PLAN": EOF';
    const { stderr } = await runPlugin(['restore', '/dev/null', 'zk'], { REFUSED: 'switch', REFUSAL });
    expect(stderr).toContain('zk-0: error sending request: Post "https://node:10250/exec/zk-0": EOF');
    expect(stderr).toContain('--without POD');
  });

  it.each(['restore /dev/null', 'restore --undo', 'restore --delete-quarantine', 'scale 1'])(
    'a command that changes an ensemble needs its name if the namespace has two (case: %s)',
    async (command) => {
      const run = (ENSEMBLES: string, ...name: string[]) =>
        runPlugin([...command.split(' '), ...name], { ENSEMBLES });
      const twoEnsembles = 'zk|zk-0|True|zk-headless\nscratch|scratch-0||scratch-headless\n';
      expect(await run(twoEnsembles)).toMatchObject({
        exitCode: 64,
        stderr: expect.stringContaining('more than one ensemble'),
        calls: [],
      });
      expect((await run(twoEnsembles, 'zk')).calls).not.toEqual([]);
      const withObservers =
        'zk|zk-0|True|zk-headless\nzk-observer|zk-observer-100|True|zk-headless\n|job|True|\n';
      expect((await run(withObservers)).calls).not.toEqual([]);
    },
  );

  it('restore --from fetches the archive through a Job of the backup CronJob, and deletes that Job before it restores', async () => {
    const CRONJOBS = 'cleanup|\nother-backup|other-0\nzk-backup|zk-0 zk-1\n';
    const { exitCode, stderr, calls } = await runPlugin(['restore', '--from=latest', 'zk'], { CRONJOBS });
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining('latest is zk-1.tar')]);
    expect(calls.join('\n')).toMatch(
      /<--from=cronjob\/zk-backup>.*<RESTORE_FROM=zk-1.tar><sh><[^>]*job.sh><fetch><zk-0>\n<delete><job.batch\/fetch>.*<plan>/s,
    );
  });

  it.each([
    ['no CronJob', { CRONJOBS: 'other-backup|other-0\n' }, 69, 'no CronJob backs up zk-0', false],
    ['two CronJobs', { CRONJOBS: 'a|zk-0\nb|zk-1\n' }, 64, '--cronjob: a b', false],
    ['a failed download', { CRONJOBS: 'a|zk-0\n', LOST: ' fetch ' }, 69, 'cannot fetch', true],
    ['Ctrl-C', { CRONJOBS: 'a|zk-0\n', INTERRUPTED: ' wait ' }, 130, '', true],
  ])(
    'restore --from changes nothing and leaves no Job behind after %s',
    async (_case, env, code, text, hasJob) => {
      const { exitCode, stderr, calls } = await runPlugin(['restore', '--from', 'latest', 'zk'], env);
      expect([exitCode, stderr]).toEqual([
        code,
        expect.stringMatching(new RegExp(`${text}.*nothing was changed`, 's')),
      ]);
      expect(calls.filter((call) => !call.includes('<report>')).at(-1)).toBe(
        hasJob ? '<delete><job.batch/fetch><--wait=false>' : undefined,
      );
    },
  );

  it('no quarantine is deleted while a member has restored data that has never served', async () => {
    const { exitCode, calls } = await runPlugin(['restore', '--delete-quarantine', 'zk'], {
      REPORT: 'unserved zk-1',
    });
    expect([exitCode, calls.filter((call) => !call.includes('<report>'))]).toEqual([69, []]);
  });

  it('the restore command does not contact a pod that is excluded with --without', async () => {
    const { calls } = await runPlugin(['restore', '/dev/null', '--without', 'zk-1', 'zk']);
    expect(calls.filter((call) => call.startsWith('<exec><zk-1>'))).toEqual([]);
    expect(calls).toContain(
      execWithStdin('zk-0', 'restore-step', 'plan', '--report=R', '--report=R', '--without', 'zk-1'),
    );
  });

  it('the restore command fails with an explanation if a pod runs an earlier version of zk-entrypoint', async () => {
    const env = { REFUSED: 'report', REFUSAL: "error: unknown command 'restore-step'", STEP_STATUS: '64' };
    expect(await runPlugin(['restore', '/dev/null', 'zk'], env)).toMatchObject({
      exitCode: 69,
      stderr: expect.stringContaining('zk-0 runs an earlier version'),
    });
  });

  it.each([
    ['backup web', 69],
    ['restore /dev/null web', 69],
    ['restore /dev/null zk-1', 1, ' get pods '],
  ])(
    'the plugin fails without running anything in a pod if the pod lookup fails (case: %s)',
    async (args, exitCode, lost = 'nothing') => {
      expect(await runPlugin(args.split(' '), { LOST: lost })).toMatchObject({ exitCode, calls: [] });
    },
  );

  it.each([
    [[], 'Usage'],
    [['reboot'], 'unknown command reboot'],
    [['scale', '7', 'zk', '--dry-run'], 'scale takes no flags when it adds members: --dry-run'],
    [['scale', '3; reboot', 'zk'], 'needs the new number of replicas'],
    [['restore', 'zk.tar', 'zk', '--from', 'latest'], 'either a file or --from'],
    [['restore', '--undo', '--from', 'latest'], 'take no archive'],
    [['recover', '--from', 'latest'], 'takes no --from'],
    [['consent', '1f0c9a3e'], 'needs the token and the waiting pod'],
    [['hold'], 'needs the pod'],
    [['hold', 'zk-1', '--reason', ''], '--reason needs a value'],
    [['check', 'zk-1', '-n'], '-n needs a value'],
    [['status', 'a\nb'], 'contains a line break'],
  ])(
    'the plugin exits with 64 and explains the mistake if its arguments are invalid (case: %j)',
    async (args, message) => {
      const { exitCode, stderr, calls } = await runPlugin(args);
      expect([exitCode, calls]).toEqual([64, []]);
      expect(stderr).toContain(message);
    },
  );

  it('the error names the StatefulSet if none of its pods is running', async () => {
    const { exitCode, stderr } = await runPlugin(['status', 'web']);
    expect([exitCode, stderr]).toEqual([
      69,
      expect.stringContaining('no pod of web is running in this namespace'),
    ]);
  });
});

/** The minimal API server responses that kubectl needs to find a pod. */
const POD = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'zk-0', namespace: 'db', ownerReferences: [{ kind: 'StatefulSet', name: 'zk' }] },
  spec: { containers: [{ name: 'zookeeper' }] },
  status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
};
const PODS = { name: 'pods', singularName: 'pod', namespaced: true, kind: 'Pod', verbs: ['get', 'list'] };
const API: Readonly<Record<string, object>> = {
  '/api': { kind: 'APIVersions', versions: ['v1'] },
  '/apis': { kind: 'APIGroupList', apiVersion: 'v1', groups: [] },
  '/api/v1': { kind: 'APIResourceList', groupVersion: 'v1', resources: [PODS] },
  '/api/v1/namespaces/db/pods': { kind: 'PodList', apiVersion: 'v1', metadata: {}, items: [POD] },
  '/api/v1/namespaces/db/pods/zk-0': POD,
};

it.skipIf(kubectl === '')(
  'a real kubectl binary finds the kubectl-zk plugin and accepts the kubectl commands that the plugin runs',
  async () => {
    const requests: string[] = [];
    const server = createServer(({ url = '' }, response) => {
      requests.push(url);
      const found = API[url.split('?', 1)[0] ?? ''];
      response.writeHead(found === undefined ? 404 : 200, { 'content-type': 'application/json' });
      response.end(
        JSON.stringify(found ?? { kind: 'Status', apiVersion: 'v1', status: 'Failure', code: 404 }),
      );
    });
    // kubectl exec sends an upgrade request, which the fake API server records and rejects.
    server.on('upgrade', ({ url = '' }, socket) => {
      requests.push(url);
      socket.end('HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\nConnection: close\r\n\r\n');
    });
    await using cluster = await listenForTest(server);
    const HOME = createTempDirectory();
    symlinkSync(plugin, join(HOME, 'kubectl-zk'));
    const env = { PATH: `${HOME}:${dirname(kubectl)}:/usr/bin:/bin`, HOME };
    const run = (...args: string[]) => execa(kubectl, args, { reject: false, env, extendEnv: false });
    expect(await run('plugin', 'list')).toMatchObject({ exitCode: 0, stderr: '' });
    expect((await run('zk', '--help')).stdout).toMatch(/^Usage: kubectl zk COMMAND/);
    const clusterFlags = ['-n', 'db', '--server', `http://127.0.0.1:${cluster.port}`];
    await run('zk', 'status', 'zk', '--output', 'json', ...clusterFlags);
    const [list, exec] = [
      /^\/api\/v1\/namespaces\/db\/pods\?.*fieldSelector=status.phase%3DRunning/,
      /\/pods\/zk-0\/exec\?command=zk-entrypoint&command=status&command=--output&command=json&container=zookeeper/,
    ];
    for (const pattern of [list, exec]) expect(requests).toContainEqual(expect.stringMatching(pattern));
  },
);
