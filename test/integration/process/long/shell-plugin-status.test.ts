/** The templates of the plugin are evaluated by a real kubectl, against a fake API server. Only `kubectl exec` is faked. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { createTempDirectory, writeShellScript } from '../../../support/run-program.ts';
import { listenForTest } from '../../../support/tcp-servers.ts';

const root = join(import.meta.dirname, '../../../..');
const kubectl = spawnSync(join(root, 'scripts/fetch-tool'), ['kubectl'], { encoding: 'utf8' }).stdout.trim();

const KUBECTL = `
case " $* " in
  *" exec \${GONE-none} "*) echo 'error: unable to upgrade connection: container not found' >&2; exit 1 ;;
  *' exec '*) echo "$*" >>"$HOME/calls"; echo '{}'; echo 'command terminated with exit code 1' >&2; exit 1 ;;
  *) exec "$REAL_KUBECTL" --server="$SERVER" "$@" ;;
esac
`;

const REFUSAL = 'zk-entrypoint refused to start (exit code 78). Cause: ZK_TICK_TIME="2s" is invalid';
const hoursAgo = (hours: number) =>
  new Date(Date.now() - hours * 3_600_000).toISOString().replace(/\.\d+/, '');
const running = { state: { running: { startedAt: hoursAgo(1) } }, restartCount: 0 };
const crashing = (message = REFUSAL) => ({
  state: { waiting: { reason: 'CrashLoopBackOff', message: 'back-off 40s' } },
  lastState: { terminated: { exitCode: 78, reason: 'Error', finishedAt: hoursAgo(0), message } },
  restartCount: 4,
});
const restarted = (exitCode: number, reason: string, hours: number) => ({
  ...running,
  lastState: { terminated: { exitCode, reason, finishedAt: hoursAgo(hours) } },
  restartCount: 1,
});

/** Creates a pod with a sidecar that runs. Without `container`, the pod is Pending. */
function createPod(name: string, container?: object, isReady = false) {
  const set = name.replace(/-\d+$/, '');
  const unscheduled = { type: 'PodScheduled', status: 'False', message: '0/3 nodes are available' };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      labels: { 'app.kubernetes.io/name': 'zookeeper' },
      ownerReferences: [{ kind: 'StatefulSet', name: set }],
    },
    spec: { subdomain: set.replace('-observer', ''), containers: [{ name: 'zookeeper' }, { name: 'agent' }] },
    status: container
      ? {
          phase: 'Running',
          conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }],
          containerStatuses: [
            { name: 'agent', ...running },
            { name: 'zookeeper', ...container },
          ],
        }
      : { phase: 'Pending', conditions: [unscheduled] },
  };
}

async function runPlugin(
  args: string,
  pods: readonly ReturnType<typeof createPod>[],
  { mayList = true, env = {} } = {},
) {
  const resources = [
    { name: 'pods', singularName: 'pod', namespaced: true, kind: 'Pod', verbs: ['get', 'list'] },
  ];
  const server = createServer(({ url = '' }, response) => {
    const items = pods.filter(({ status }) => !url.includes('Running') || status.phase === 'Running');
    const body = {
      '/api': { kind: 'APIVersions', versions: ['v1'] },
      '/apis': { kind: 'APIGroupList', apiVersion: 'v1', groups: [] },
      '/api/v1': { kind: 'APIResourceList', groupVersion: 'v1', resources },
      ...(mayList && { '/api/v1/namespaces/default/pods': { kind: 'PodList', apiVersion: 'v1', items } }),
      ...Object.fromEntries(pods.map((pod) => [`/api/v1/namespaces/default/pods/${pod.metadata.name}`, pod])),
    }[url.split('?', 1)[0] ?? ''];
    response.writeHead(body === undefined ? 403 : 200, { 'content-type': 'application/json' });
    response.end(JSON.stringify(body ?? { kind: 'Status', apiVersion: 'v1', status: 'Failure', code: 403 }));
  });
  await using api = await listenForTest(server);
  const HOME = createTempDirectory();
  writeShellScript(join(HOME, 'kubectl'), KUBECTL);
  writeFileSync(join(HOME, 'calls'), '');
  const SERVER = `http://127.0.0.1:${api.port}`;
  const { exitCode, stdout, stderr } = await execa(join(root, 'bin/kubectl-zk'), args.split(' '), {
    reject: false,
    env: { PATH: `${HOME}:/usr/bin:/bin`, HOME, SERVER, REAL_KUBECTL: kubectl, ...env },
    extendEnv: false,
  });
  return { exitCode, stdout, stderr, calls: readFileSync(join(HOME, 'calls'), 'utf8').trim() };
}

const SOME_CRASHING = [createPod('zk-0', crashing()), createPod('zk-1', running), createPod('zk-2', running)];
const ALL_CRASHING = [createPod('zk-0', crashing()), createPod('zk-1', crashing())];

describe.skipIf(kubectl === '')('the kubectl zk plugin, when pods have problems', () => {
  it('status describes each affected pod of the ensemble, and tells zk-entrypoint which pods exist', async () => {
    const result = await runPlugin('status zk', [
      createPod('other-0', crashing()),
      createPod('zk-0', crashing()),
      createPod('zk-1', restarted(137, 'OOMKilled', 23), true),
      createPod('zk-2', restarted(137, 'OOMKilled', 25), true),
      createPod('zk-3', restarted(0, 'Completed', 0), true),
      createPod('zk-observer-100'),
    ]);
    expect(result).toMatchObject({
      exitCode: 1,
      stderr: '',
      calls:
        'exec zk-1 -- env KUBECTL_ZK_PODS=zk-0=failing zk-1=ready zk-2=ready zk-3=ready zk-observer-100=unready zk-entrypoint status',
    });
    expect(result.stdout.replaceAll(/ at 2\S+Z/g, '').split('\n')).toEqual([
      '{}',
      '',
      'Pods',
      'zk-0: CrashLoopBackOff, 4 restarts',
      '  The container zookeeper exited with code 78.',
      `  Termination message: ${REFUSAL}`,
      'zk-1: Ready, 1 restart',
      '  The container zookeeper exceeded its memory limit (OOMKilled).',
      '  Raise resources.limits.memory, or lower ZK_HEAP_SIZE if it is set.',
      'zk-observer-100: Pending, 0 restarts',
      '  0/3 nodes are available',
    ]);
  });

  it.each([
    ['status', {}, 'zk-1'],
    ['status zk-0', {}, 'zk-1'],
    ['status', { GONE: 'zk-1' }, 'zk-2'],
    ['check', {}, 'zk-1'],
    ['check -c agent', {}, 'zk-0'],
  ])('a command runs in a pod whose container is running (case: %s, %j)', async (args, env, pod) => {
    expect((await runPlugin(args, SOME_CRASHING, { env })).calls).toMatch(new RegExp(`^exec ${pod} .*$`));
  });

  it.each([
    ['some', SOME_CRASHING, 1, {}],
    ['all', ALL_CRASHING, 69, { quorum: { exists: false }, members: [] }],
  ])(
    'status --output json prints only JSON on standard output if %s containers are crashing',
    async (_, pods, exitCode, json) => {
      const result = await runPlugin('status --output json', pods);
      expect(result).toMatchObject({ exitCode, stderr: expect.stringContaining(REFUSAL) });
      expect(JSON.parse(result.stdout)).toMatchObject(json);
    },
  );

  it.each(['check zk-0', 'hold zk-0', 'backup zk-0', 'restore /dev/null'])(
    '%s fails with the termination message if the container is crashing',
    async (args) => {
      const result = await runPlugin(args, args.includes('zk-0') ? SOME_CRASHING : ALL_CRASHING);
      expect(result).toEqual({
        exitCode: 69,
        stdout: '',
        stderr: expect.stringContaining(REFUSAL),
        calls: '',
      });
    },
  );

  it('status asks a voter if it is given the name of observers that are all crashing', async () => {
    const pods = [createPod('zk-0', running, true), createPod('zk-observer-100', crashing())];
    expect(await runPlugin('status zk-observer', pods)).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining(REFUSAL),
      calls: expect.stringMatching(/^exec zk-0 /),
    });
  });

  it('status works with a pod name if the user may not list pods', async () => {
    const run = (pod: string) => runPlugin(`status ${pod}`, SOME_CRASHING, { mayList: false });
    expect(await run('zk-1')).toMatchObject({
      exitCode: 1,
      stderr: '',
      calls: expect.stringMatching(/^exec zk-1/),
    });
    expect(await run('zk-0')).toMatchObject({ exitCode: 69, stdout: expect.stringContaining(REFUSAL) });
  });

  it('a termination message cannot control the terminal or the shell, or forge a line', async () => {
    const message = '\x1b[2J\u009b\u202e\r\npod|zk-9|zk|zk\nEND\n$(echo a) `echo b` \\033 %s * | é\n';
    const { exitCode, stdout } = await runPlugin('status', [createPod('zk-0', crashing(message))]);
    expect([exitCode, stdout.split('\n').at(-1)]).toEqual([
      69,
      '  Termination message: \\x1b[2J\\u009b\\u202e\\r\\npod|zk-9|zk|zk\\nEND\\n$(echo a) `echo b` \\033 %s * | é',
    ]);
  });
});
