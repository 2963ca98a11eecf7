import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { createTempDirectory, writeShellScript } from '../../../support/run-program.ts';

const plugin = join(import.meta.dirname, '../../../../bin/kubectl-zk');

/**
 * A shell script that acts as a fake kubectl. Each `kubectl exec` call responds with the next line of the file
 * `answers`. When only one line is left, that line is repeated.
 */
const KUBECTL = `
cd "\${0%/*}" || exit
case " $* " in
  *' get pods '*) cat pods ;;
  *' get statefulsets '*) echo 'set|zk|zk-headless|2' ;;
  *' delete '*) echo "$*" >>calls; exit "\${DELETE_STATUS:-0}" ;;
  *' exec '*)
    echo "$*" >>calls
    cat >input
    read -r answer <answers
    [ "$(wc -l <answers)" = 1 ] || sed -i 1d answers
    case $answer in
      old) echo "error: unknown command 'plan-restart'" >&2; exit 64 ;;
      typo) echo "error: unknown option '--outdate'" >&2; exit 64 ;;
      lost) echo 'connection lost' >&2; exit 1 ;;
      interrupt) kill -INT 0; exit 130 ;;
      *) echo 'Defaulted container "zookeeper"' >&2; echo "step|$answer" ;;
    esac
    ;;
esac
`;
/** A fake `date` command whose time advances by five seconds on every call. */
const DATE = 'cd "${0%/*}"; echo >>ticks; echo $((5 * $(wc -l <ticks)))';

const PODS = [
  'pod|zk-0|zk|zk-headless|zookeeper|Running||False|uid-0',
  'pod|zk-1|zk|zk-headless|zookeeper|Running||True|uid-1',
  'pod|web-0|web|web|nginx|Running||True|uid-web',
  'pod|backup||zk-headless|zookeeper|Running||True|uid-backup',
];

async function restart(args: readonly string[], answers: readonly string[], { pods = PODS, env = {} } = {}) {
  const directory = createTempDirectory();
  for (const [name, text] of Object.entries({ kubectl: KUBECTL, date: DATE, sleep: ':' }))
    writeShellScript(join(directory, name), text);
  for (const [name, lines] of Object.entries({ pods, answers, calls: [], input: [] }))
    writeFileSync(join(directory, name), lines.map((line) => `${line}\n`).join(''));
  const options = {
    reject: false,
    env: { PATH: `${directory}:/usr/bin:/bin`, ...env },
    extendEnv: false,
    detached: true,
  } as const;
  const { exitCode, stdout, stderr } = await execa(plugin, ['restart', ...args], options);
  const read = (name: string) => readFileSync(join(directory, name), 'utf8').split('\n').slice(0, -1);
  const calls = read('calls');
  return {
    exitCode,
    stdout,
    stderr,
    calls,
    deletions: calls.filter((call) => call.includes('delete ')),
    input: read('input'),
  };
}

const FIRST = 'restart|zk-0|1|60|follower';
const LAST = 'restart|zk-1|0|60|leader';
const WAIT = 'wait|||60|zk-0 is not Ready';
const DONE = 'done|||60|all done';

it('kubectl zk restart deletes the pods in the order that zk-entrypoint chooses, and prints each progress message only once', async () => {
  const result = await restart(
    ['-n', 'db', '--outdated', '--without', 'zk-2'],
    [FIRST, WAIT, WAIT, LAST, DONE],
  );
  expect(result).toMatchObject({
    exitCode: 0,
    stderr: '',
    stdout: 'restarting zk-0 (follower)\nwaiting: zk-0 is not Ready\nrestarting zk-1 (leader)\nall done',
    deletions: ['-n db delete pod zk-0 --wait=false', '-n db delete pod zk-1 --wait=false'],
    input: [
      PODS[0],
      PODS[1],
      'set|zk|zk-headless|2',
      'initial| uid-0 uid-1 uid-web',
      'deleted| zk-0 zk-1',
      'end',
    ],
  });
  expect(result.calls[0]).toBe(
    '-n db exec -i zk-1 -- zk-entrypoint plan-restart --statefulset zk --outdated --without zk-2',
  );
});

it('kubectl zk restart pod/NAME asks zk-entrypoint to plan the restart of only that pod', async () => {
  expect((await restart(['pod/zk-0'], [DONE])).calls).toEqual([
    expect.stringContaining('--pod=zk-0 --statefulset zk'),
  ]);
});

it.each([
  ['loses the connection to one pod', ['lost', FIRST, 'lost', 'lost', LAST, DONE]],
  ['meets a leader election', ['blocked|||60|no quorum', FIRST, LAST, DONE]],
  ['meets pods of a version without the command', ['old', FIRST, 'old', 'old', LAST, DONE]],
  ['downgrades to a version without the command', [FIRST, LAST, 'old']],
])(
  'kubectl zk restart still restarts every pod despite a recoverable problem (case: it %s)',
  async (_case, answers) => {
    const { exitCode, deletions } = await restart([], answers);
    expect([exitCode, deletions.length]).toEqual([0, 2]);
  },
);

it.each([
  ['it is refused', ['refuse|||60|zk-0 is on hold'], 69, 'zk-0 is on hold', 0],
  ['the others have no quorum', ['blocked|||60|no quorum without zk-1'], 69, 'no quorum without zk-1', 0],
  ['a pod does not rejoin', [FIRST, WAIT], 69, 'gave up after 60 s: zk-0 is not Ready', 1],
  ['no pod can be reached', ['lost'], 69, 'connection lost', 0],
  ['no pod has the command', ['old'], 69, 'Run kubectl zk restart --outdated', 0],
  ['the command disappears before the last pod', [FIRST, 'old'], 69, 'no running pod has an image', 1],
  ['a flag is mistyped', ['typo'], 64, "unknown option '--outdate'", 0],
  ['the user presses Ctrl-C', [FIRST, 'interrupt'], 130, 'pods deleted so far: zk-0', 1],
])(
  'kubectl zk restart fails with an explanation and deletes no more pods when it cannot continue (case: %s)',
  async (_case, answers, exitCode, message, deleted) => {
    const result = await restart([], answers);
    expect(result).toMatchObject({ exitCode, stderr: expect.stringContaining(message) });
    expect(result.deletions).toHaveLength(deleted);
  },
);

it('kubectl zk restart stops when a pod cannot be deleted', async () => {
  const { exitCode, deletions } = await restart([], [FIRST, LAST], { env: { DELETE_STATUS: '1' } });
  expect([exitCode, deletions.length]).toEqual([1, 1]);
});

it('kubectl zk restart requires a StatefulSet name if the namespace has two ensembles', async () => {
  const pods = [...PODS, 'pod|other-0|other|other-headless|zookeeper|Running||True|uid-other'];
  expect(await restart([], [DONE], { pods })).toMatchObject({ exitCode: 64, calls: [] });
  expect((await restart(['other'], [DONE], { pods })).calls).toEqual([
    expect.stringContaining('exec -i other-0'),
  ]);
});

it('kubectl zk restart fails and deletes nothing if it is given an unknown StatefulSet name', async () => {
  expect(await restart(['zookeper'], [DONE])).toMatchObject({ exitCode: 69, calls: [] });
});
