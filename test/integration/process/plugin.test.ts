/** Runs the bundled plugin as a process. test/unit/plugin/ has the tests of its procedures. */
import { spawnSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { KUBECTL_ZK_PATH } from '../../support/local-ensemble/kubectl.ts';
import { createTempDirectory, writeShellScript } from '../../support/run-program.ts';
import { listenForTest } from '../../support/tcp-servers.ts';

const root = join(import.meta.dirname, '../../..');
const kubectl = spawnSync(join(root, 'scripts/fetch-tool'), ['kubectl'], { encoding: 'utf8' }).stdout.trim();

const POD = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: {
    name: 'zk-0',
    labels: { 'app.kubernetes.io/name': 'zookeeper' },
    ownerReferences: [{ kind: 'StatefulSet', name: 'zk' }],
  },
  spec: { containers: [{ name: 'zookeeper' }] },
  status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
};

/** Answers `exec` itself, and passes other commands to a real kubectl if there is one. */
const KUBECTL = `
cd "$HOME" || exit
case "$*" in
  *' -- /bin/sh -c '*)
    before=''
    until [ "$1" = -- ]; do before="$before $1"; shift; done
    [ -z "\${LOGS_IN-}" ] || "$REAL_KUBECTL" \${before% exec *} get pods >/dev/null || exit 1
    script=$4 marker=$5
    shift 5
    case "$before" in *\${FORBIDDEN-none}*) echo 'Error from server (Forbidden): no' >&2; exit 1 ;; esac
    [ -z "\${REFUSAL-}" ] || { echo "$REFUSAL" >&2; exit 1; }
    case "$*" in *\${CUT-none}*) echo "$*" >>calls; printf part; exit 0 ;; esac
    exec /bin/sh -c "$script" "$marker" "$0" $before -- "$@" ;;
esac
echo "$*" >>calls
case "$*" in
  *\${HANG-none}*) trap '' INT TERM; touch hanging; while [ -e hanging ]; do sleep 0.1; done ;;
  *'zk-entrypoint status --output=json'*) printf '{\\n"members": []\\n}\\n' ;;
  *'zk-entrypoint status'*) echo Healthy ;;
  *'restore-step report'*) [ ! -e other ] || mv other kubeconfig; printf 'report R\\nid 1\\n' ;;
  *'restore-step plan'*) cat >input; printf 'plan P\\noutcome Done.\\noffer undo\\noffer delete-quarantine\\npod zk-0\\nstage zk-0\\n' ;;
  *plan-restart*) if grep -q 'deleted|zk-0'; then echo 'step|done|||600|restarted'; else echo 'step|restart|zk-0|0|600|leader'; fi ;;
  *'backup --to -'*) printf archive ;;
  *' exec '*) [ -t 0 ] || cat >/dev/null; echo 'Defaulted container "zookeeper"' >&2
    [ -z "\${EXIT_CODE-}" ] || { echo "command terminated with exit code $EXIT_CODE" >&2; exit "$EXIT_CODE"; } ;;
  *) [ -z "\${REAL_KUBECTL-}" ] || exec "$REAL_KUBECTL" "$@"
    case "$*" in *'config view'*) echo '{}' ;; *) cat pods 2>/dev/null || echo '${JSON.stringify({ items: [POD] })}' ;; esac ;;
esac
`;

/** Installs a copy of the plugin without anything next to it, as users do. */
function install(variables: Readonly<Record<string, string>> = {}) {
  const HOME = createTempDirectory();
  const TMPDIR = join(HOME, 'tmp');
  mkdirSync(TMPDIR);
  copyFileSync(KUBECTL_ZK_PATH, join(HOME, 'kubectl-zk'));
  writeShellScript(join(HOME, 'kubectl'), KUBECTL);
  writeFileSync(join(HOME, 'calls'), '');
  const env = { PATH: `${HOME}:${dirname(process.execPath)}:/usr/bin:/bin`, HOME, TMPDIR, ...variables };
  return {
    HOME,
    TMPDIR,
    readCalls: () => readFileSync(join(HOME, 'calls'), 'utf8').split('\n').slice(0, -1),
    run: (script: string) =>
      execa('sh', ['-c', script], { cwd: HOME, env, extendEnv: false, reject: false, stdin: 'ignore' }),
  };
}

describe('the kubectl zk plugin', () => {
  it.each([
    ['', 'Usage'],
    ['stauts', 'Did you mean status?'],
    ['status --namepsace a', 'Did you mean --namespace?'],
    ['status -l app=x', "unknown option '-l'"],
    ['status --tokn=secret', "unknown option '--tokn'"],
    ['status -o yaml', 'Allowed choices'],
    ['status a b', 'too many arguments'],
    ['check zk-1 -n', '-n needs a value'],
    ['hold zk-1 --reason ""', '--reason needs a value'],
    ['scale 03', 'needs the new number of replicas'],
    ['backup zk.tar', 'backup > zk.tar'],
    ['restore missing.tar', 'cannot be read'],
    ['restore calls zk --from latest', 'either a file or --from'],
    ['restore --undo --dry-run=maybe', 'client, server or none'],
    ['recover --from latest', "unknown option '--from'"],
  ])('exits with 64 before any call to kubectl (arguments: %s)', async (args, message) => {
    const { run, readCalls } = install();
    expect(await run(`kubectl-zk ${args}`)).toMatchObject({
      exitCode: 64,
      stderr: expect.stringContaining(message),
    });
    expect(readCalls()).toEqual([]);
  });

  it("gives kubectl's flags to kubectl, and the others to the pod", async () => {
    const { run, readCalls } = install({ EXIT_CODE: '78' });
    const flags =
      '-n=db --as a --as-group=b --as-group c -v=6 --insecure-skip-tls-verify=true --tls-server-name=x';
    expect(await run(`kubectl-zk ${flags} check -c=main pod/zk-0 -ojson --env-file=/missing`)).toMatchObject({
      exitCode: 78,
      stderr: '',
    });
    expect(readCalls().at(-1)).toBe(
      '--namespace=db --as=a --as-group=b --as-group=c --tls-server-name=x --v=6 --insecure-skip-tls-verify ' +
        'exec zk-0 --container=main -- zk-entrypoint check --output=json --env-file=/missing',
    );
  });

  it('names the required version if Node.js is too old', async () => {
    const { run, HOME } = install();
    writeShellScript(join(HOME, 'node'), `exec '${process.execPath}' --require ./old-node.cjs "$@"`);
    writeFileSync(
      join(HOME, 'old-node.cjs'),
      "Object.defineProperty(process.versions, 'node', { value: '24.0.0' });",
    );
    expect(await run('kubectl-zk status')).toMatchObject({
      exitCode: 69,
      stderr: 'kubectl zk needs Node.js 26 or later on PATH',
    });
  });

  it('has help with examples for each command', async () => {
    const { run } = install();
    expect((await run('kubectl-zk --help')).stdout).toMatch(/\nDiagnose:\n.*\nHelp:\n {2}help [^\n]*\s*$/s);
    expect((await run('kubectl-zk help restore')).stdout).toMatch(
      /--source.*Examples:\n {2}kubectl zk restore/s,
    );
    expect(await run('kubectl-zk restore calls')).toMatchObject({ exitCode: 0 });
  });

  it('enters the container of ZooKeeper, also if a sidecar comes first', async () => {
    const { run, readCalls, HOME } = install();
    const spec = { containers: [{ name: 'proxy' }, { name: 'zookeeper' }] };
    writeFileSync(join(HOME, 'pods'), JSON.stringify({ items: [{ ...POD, spec }] }));
    await run('kubectl-zk status; kubectl-zk check; kubectl-zk status -c proxy');
    const containers = readCalls().flatMap((call) => /--container=(\w+)/.exec(call)?.[1] ?? []);
    expect(containers).toEqual(['zookeeper', 'zookeeper', 'proxy']);
  });

  it.each([
    'error: You must be logged in to the server (Unauthorized)',
    'Error from server: admission webhook "policy.example" denied the request: no exec',
  ])('stops at once, and names no permission, after "%s"', async (REFUSAL) => {
    const { run } = install({ REFUSAL });
    for (const command of ['restart', 'scale 1 --dry-run']) {
      const { failed, stderr } = await run(`kubectl-zk ${command}`);
      expect([failed, stderr]).toEqual([true, expect.stringContaining(REFUSAL)]);
      expect(stderr).not.toMatch(/waiting|permissions|quorum/);
    }
  });

  it.each(['kubectl-zk', 'node kubectl-zk'])(
    '`%s` runs below a package.json that declares ES modules',
    async (command) => {
      const { run } = install();
      expect(
        await run(`echo '{"type":"module"}' >package.json && ${command} version --client`),
      ).toMatchObject({
        exitCode: 0,
        stderr: '',
      });
    },
  );

  it.each([
    ['kubectl-zk restore data', 'myid'],
    ['echo piped | kubectl-zk restore -', 'piped'],
    ['echo piped | kubectl-zk restore /dev/stdin', 'piped'],
  ])('sends the data of "%s" to the pod, and leaves no file behind', async (script, content) => {
    const { run, HOME, TMPDIR } = install();
    expect(await run(`mkdir data && touch data/myid && ${script}`)).toMatchObject({ exitCode: 0 });
    expect([readFileSync(join(HOME, 'input'), 'latin1'), readdirSync(TMPDIR)]).toEqual([
      expect.stringContaining(content),
      [],
    ]);
  });

  it.each([
    ['kubectl-zk backup', 0, 'archive'],
    ['kubectl-zk backup >zk.tar && cat zk.tar', 0, 'archive'],
    ['kubectl-zk backup >/dev/full', 73, ''],
    ['TMPDIR=/nonexistent kubectl-zk backup', 73, ''],
  ])('"%s" exits with %d', async (script, exitCode, stdout) => {
    expect(await install().run(script)).toMatchObject({ exitCode, stdout });
  });

  it.each([
    ['status', 'status', ''],
    ['backup', 'backup', ''],
    ['backup', '--verify', ''],
    ['restore calls', 'verify', ''],
    ['release zk-0', 'release', 'part'],
  ])('%s fails if kubectl exits with 0 before "%s" has ended', async (args, CUT, stdout) => {
    expect(await install({ CUT }).run(`kubectl-zk ${args}`)).toMatchObject({
      exitCode: 69,
      stdout,
      stderr: expect.stringContaining('the connection to zk-0 ended before the command did'),
    });
  });

  it.each([
    ['status -w | grep -m1 Healthy', 'Healthy'],
    ['status -w -o json | head -1', '{"members":[]}'],
  ])('"%s" ends quietly, and starts no watch in the pod', async (line, stdout) => {
    const { run, readCalls } = install();
    const [watch, reader] = line.split(' | ');
    expect(await run(`{ kubectl-zk ${watch}; echo "exit $?" >&2; } | ${reader}`)).toMatchObject({
      stdout,
      stderr: 'exit 0',
    });
    expect(readCalls().join()).not.toContain('--watch');
  });

  it('names the permissions that a command needs', async () => {
    const { exitCode, stderr } = await install({ FORBIDDEN: 'exec' }).run('kubectl-zk status');
    expect([exitCode, stderr]).toEqual([
      1,
      expect.stringMatching(/Forbidden.*\n.*needs these permissions.*pods\/exec$/),
    ]);
  });

  it('Ctrl-C ends a restore although the pod hangs, and ignores signals and the abort', async () => {
    const { run, HOME, readCalls } = install({ HANG: 'restore-step?[sa][tb]' });
    const subprocess = run('exec kubectl-zk restore calls');
    await expect.poll(() => existsSync(join(HOME, 'hanging'))).toBe(true);
    subprocess.kill('SIGINT');
    expect(await subprocess).toMatchObject({
      exitCode: 130,
      stderr: expect.stringContaining('nothing was changed'),
    });
    expect(readCalls().at(-1)).toContain('restore-step abort');
  });
});

describe.skipIf(kubectl === '')('the kubectl zk plugin with a real kubectl', () => {
  /** kubectl logs in only over TLS. */
  async function startApiServer(user?: object) {
    const requests: string[] = [];
    const resource = (name: string, kind: string) => ({
      name,
      singularName: kind.toLowerCase(),
      kind,
      namespaced: true,
      verbs: ['list'],
    });
    const version = { groupVersion: 'apps/v1', version: 'v1' };
    const responses: Readonly<Record<string, object>> = {
      '/api': { kind: 'APIVersions', versions: ['v1'] },
      '/apis': {
        kind: 'APIGroupList',
        groups: [{ name: 'apps', versions: [version], preferredVersion: version }],
      },
      '/api/v1': { kind: 'APIResourceList', groupVersion: 'v1', resources: [resource('pods', 'Pod')] },
      '/apis/apps/v1': {
        kind: 'APIResourceList',
        groupVersion: 'apps/v1',
        resources: [resource('statefulsets', 'StatefulSet')],
      },
      '/api/v1/namespaces/db/pods': { kind: 'PodList', apiVersion: 'v1', items: [POD] },
      '/api/v1/namespaces/db/pods/zk-0': POD,
      '/apis/apps/v1/namespaces/db/statefulsets': {
        kind: 'StatefulSetList',
        apiVersion: 'apps/v1',
        items: [],
      },
    };
    const respond: RequestListener = ({ method, url = '' }, response) => {
      const [path = ''] = url.split('?');
      requests.push(`${method} ${path}`);
      response.writeHead(path in responses ? 200 : 404, { 'content-type': 'application/json' });
      response.end(JSON.stringify(responses[path] ?? {}));
    };
    const installation = install({ REAL_KUBECTL: kubectl, KUBECONFIG: 'kubeconfig' });
    const createPem = 'openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=api -keyout key && cat key';
    const pem = user && (await installation.run(createPem)).stdout;
    const server = await listenForTest(
      pem ? createTlsServer({ key: pem, cert: pem }, respond) : createServer(respond),
    );
    const cluster = {
      server: `${pem ? 'https' : 'http'}://127.0.0.1:${server.port}`,
      'insecure-skip-tls-verify': true,
    };
    const clusters = [{ name: 'local', cluster }];
    const users = [{ name: 'me', user: user ?? {} }];
    const contexts = ['db', 'other'].map((name) => ({
      name,
      context: { cluster: 'local', user: 'me', namespace: name },
    }));
    const writeKubeconfig = (file: string, context: string) =>
      writeFileSync(
        join(installation.HOME, file),
        JSON.stringify({ 'current-context': context, clusters, contexts, users }),
      );
    writeKubeconfig('kubeconfig', 'db');
    return {
      ...installation,
      requests,
      writeKubeconfig,
      [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
    };
  }

  it('keeps its context and namespace if the kubeconfig changes during a restore', async () => {
    await using api = await startApiServer();
    api.writeKubeconfig('other', 'other');
    expect(await api.run('kubectl-zk restore calls')).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining('kubectl zk restore --undo -n db --context db\n'),
    });
    const targets = api.readCalls().map((call) => call.split(' ', 2).join(' '));
    expect(new Set(targets)).toEqual(new Set(['config view', '--context=db --namespace=db']));
  });

  it('deletes a pod although the user prefers delete --interactive', async () => {
    await using api = await startApiServer();
    const defaults = [{ command: 'delete', options: [{ name: 'interactive', default: 'true' }] }];
    writeFileSync(
      join(api.HOME, 'kuberc'),
      JSON.stringify({ apiVersion: 'kubectl.config.k8s.io/v1beta1', kind: 'Preference', defaults }),
    );
    expect(await api.run('KUBERC=kuberc kubectl-zk restart')).toMatchObject({ exitCode: 0 });
    // The first request is the dry run that checks the permission.
    expect(api.requests.filter((request) => request.startsWith('DELETE'))).toHaveLength(2);
  });

  it.each(['restart', 'restart --kubeconfig kubeconfig', 'release zk-0'])(
    '%s works with a login that always needs the terminal',
    async (args) => {
      const apiVersion = 'client.authentication.k8s.io/v1';
      const credential = JSON.stringify({ apiVersion, kind: 'ExecCredential', status: { token: 't' } });
      const login = `[ -t 0 ] && printenv KUBERNETES_EXEC_INFO | grep -q '"interactive":true' && echo '${credential}'`;
      await using api = await startApiServer({
        exec: { apiVersion, interactiveMode: 'Always', command: 'sh', args: ['-c', login] },
      });
      const { exitCode, stdout } = await api.run(`LOGS_IN=1 script -qec 'kubectl-zk ${args}' /dev/null`);
      expect([exitCode, readdirSync(api.TMPDIR)], stdout).toEqual([0, []]);
    },
  );

  it.each([
    ['rest', /^restart\t.*\nrestore\t.*\n:4$/],
    ['status -o ""', /^text\nwide\njson\n:4$/],
    ['restore --dry', /^--dry-run\t/],
    ['hold -n db ""', /^zk-0\n:4$/],
  ])('kubectl completes "kubectl zk %s"', async (words, expected) => {
    await using api = await startApiServer();
    symlinkSync(join(root, 'bin/kubectl_complete-zk'), join(api.HOME, 'kubectl_complete-zk'));
    expect((await api.run(`"$REAL_KUBECTL" __complete zk ${words}`)).stdout).toMatch(expected);
  });
});
