/** Runs the real `kubectl zk` against members on this machine, through a stand-in for kubectl. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { counts } from './counts.ts';
import type { LocalEnsemble } from './ensemble.ts';
import type { Launcher } from './launch.ts';

export const KUBECTL_ZK_PATH = join(import.meta.dirname, '../../../dist/kubectl-zk.cjs');
const shellQuote = (text: string) => `'${text.replaceAll("'", `'\\''`)}'`;

/**
 * A fake kubectl that runs `kubectl exec` commands on local members. A test simulates a lost connection by
 * setting FAIL_AT to a shell pattern. An exec fails if "POD ARGUMENTS" matches that pattern.
 */
const FAKE_KUBECTL_SCRIPT = `
[ "$1" != --namespace=default ] || shift
echo "$1" >>"$ROOT/kubectl-calls"
case "$*" in
  'config view --output=json') echo '{}' ;;
  'get pods'*--output=json) echo "$POD_LIST" ;;
  *go-template*) ;;
  'get pods'*) for pod in $PODS; do echo "zk|$pod|True"; done ;;
  'get pod '*jsonpath*) echo zk ;;
  exec*)
    shift; [ "$1" != -i ] || shift
    pod=$1; shift 2
    variables='' script='exec "$@"' marker=sh
    [ "$1" != /bin/sh ] || { script=$3 marker=$4; shift 4; }
    while [ "$1" != zk-entrypoint ]; do
      case $1 in ZK_*) variables="$variables $1" ;; esac
      shift
    done
    shift
    case "$pod $*" in $FAIL_AT) echo 'error: connection lost' >&2; exit 1 ;; esac
    case "$pod $*" in $PAUSE_AT) until [ -e "$PAUSE_UNTIL" ]; do sleep 0.1; done ;; esac
    case " $RUNNING " in *" $pod "*) ;; *) echo "error: container of $pod not found" >&2; exit 1 ;; esac
    VARIABLES=$variables sh -c "$script" "$marker" "$ROOT/exec-$pod" "$@" && exit
    code=$?
    echo "command terminated with exit code $code" >&2; exit $code ;;
  *) exit 1 ;;
esac`;

const describePod = (name: string) => ({
  kind: 'Pod',
  metadata: {
    name,
    labels: { 'app.kubernetes.io/name': 'zookeeper' },
    ownerReferences: [{ kind: 'StatefulSet', name: 'zk' }],
  },
  status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
});

interface KubectlZkOptions {
  /** The copy of kubectl-zk to run. The default is the bundle in this checkout. */
  readonly plugin?: string;
  /** A file that receives standard output, as in `kubectl zk backup > FILE`. */
  readonly stdoutFile?: string;
  /** Makes the `kubectl exec` calls that match the shell pattern `at` wait until the file `until` exists. */
  readonly pause?: { readonly at: string; readonly until: string };
}

/**
 * Returns a function that runs `kubectl zk` against the ensemble. The function's `failAt` argument is a shell
 * pattern that selects the `kubectl exec` calls that must fail.
 */
export function createKubectlZk(
  { directory, members, memberAddresses }: LocalEnsemble,
  launch: Launcher,
  { plugin = KUBECTL_ZK_PATH, stdoutFile, pause }: KubectlZkOptions = {},
) {
  mkdirSync(join(directory, 'bin'), { recursive: true });
  writeFileSync(join(directory, 'bin/kubectl'), `#!/bin/sh${FAKE_KUBECTL_SCRIPT}\n`, { mode: 0o755 });
  for (const member of members) {
    const { file, args, env } = launch({ id: member.id, directory: member.directory, memberAddresses });
    const variables = Object.entries(env).map(([name, value]) => shellQuote(`${name}=${value}`));
    // The last argument is `start`, which the arguments of `kubectl exec` replace.
    const program = [file, ...args.slice(0, -1)].map(shellQuote).join(' ');
    writeFileSync(
      join(directory, `exec-${member.name}`),
      `#!/bin/sh\nexec env -i ${variables.join(' ')} $VARIABLES ${program} "$@"\n`,
      { mode: 0o755 },
    );
  }
  return async (args: readonly string[], failAt = 'never') => {
    counts.commandCalls += 1;
    const env = {
      PATH: `${directory}/bin:${process.env['PATH']}`,
      ROOT: directory,
      PODS: members.map(({ name }) => name).join(' '),
      POD_LIST: JSON.stringify({ items: members.map(({ name }) => describePod(name)) }),
      RUNNING: members.flatMap(({ name, pid }) => (pid === undefined ? [] : [name])).join(' '),
      FAIL_AT: failAt,
      PAUSE_AT: pause?.at ?? 'never',
      PAUSE_UNTIL: pause?.until ?? '',
    };
    const { exitCode, all: output } = await execa(plugin, args, {
      env,
      reject: false,
      timeout: 300_000,
      all: true,
      stdin: 'ignore',
      stdout: stdoutFile === undefined ? 'pipe' : { file: stdoutFile },
    });
    return { exitCode, output };
  };
}
