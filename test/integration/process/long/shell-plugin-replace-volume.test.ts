import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { createTempDirectory, writeShellScript } from '../../../support/run-program.ts';

const plugin = join(import.meta.dirname, '../../../../bin/kubectl-zk');

/** A fake kubectl. Each `kubectl exec` responds with the next line of the file `answers`, and the last line is repeated. */
const KUBECTL = `
cd "\${0%/*}" || exit
case " $* " in
  *"\${FORBIDDEN-none}"*) echo 'Error from server (Forbidden)' >&2; exit 1 ;;
  *' get pods,persistentvolumeclaims '*) echo uid-0 uid-data ;;
  *' get pods '*'}user|'*) echo 'user|zk-0|node|data-zk-0' ;;
  *' get pods '*) echo 'pod|zk-0|zk|zk-headless|zookeeper|Running||True|uid-0' ;;
  *' get statefulsets '*'}templates|'*) echo 'templates|zk|data log' ;;
  *' get statefulsets '*) printf 'set|zk|zk-headless|3\\nset|zk-observer|zk-headless|1\\n' ;;
  *' get persistentvolumeclaims '*) echo 'claim|data-zk-1|uid-data' ;;
  *' get storageclasses '*) echo fast ;;
  *--dry-run=server*) ;;
  *' delete '*) echo "$*" >>deletions ;;
  *' exec '*)
    echo "$*" >call
    cat >input
    read -r answer <answers
    [ "$(wc -l <answers)" = 1 ] || sed -i 1d answers
    case $answer in
      old) echo "error: unknown command 'plan-replace-volume'" >&2; exit 64 ;;
      lost) echo 'connection lost' >&2; exit 1 ;;
      interrupt) kill -INT 0; exit 130 ;;
      *) echo "step|$answer" ;;
    esac
    ;;
esac
`;
/** A fake `date` command whose time advances by five seconds on every call. */
const DATE = 'cd "${0%/*}"; echo >>ticks; echo $((5 * $(wc -l <ticks)))';

async function replaceVolume(args: string, answers: readonly string[], env = {}) {
  const directory = createTempDirectory();
  for (const [name, text] of Object.entries({ kubectl: KUBECTL, date: DATE, sleep: ':' }))
    writeShellScript(join(directory, name), text);
  for (const [name, lines] of Object.entries({ answers, deletions: [], call: [], input: [] }))
    writeFileSync(join(directory, name), lines.map((line) => `${line}\n`).join(''));
  const options = {
    reject: false,
    env: { PATH: `${directory}:/usr/bin:/bin`, ...env },
    extendEnv: false,
    detached: true,
  } as const;
  const { exitCode, stdout, stderr } = await execa(
    plugin,
    `replace-volume ${args}`.trim().split(' '),
    options,
  );
  const read = (name: string) => readFileSync(join(directory, name), 'utf8').split('\n').slice(0, -1);
  return { exitCode, stdout, stderr, deletions: read('deletions'), call: read('call'), input: read('input') };
}

const CLAIMS = 'delete-claims|data-zk-1 log-zk-1||60|safe';
const POD = 'delete-pod|||60|old';
const WAIT = 'wait|||60|zk-1 is not Ready';
const BLOCKED = 'blocked|||60|no quorum';
const DONE = 'done|||60|synced';

it('kubectl zk replace-volume relays the state of the cluster, and deletes what zk-entrypoint chooses', async () => {
  expect(await replaceVolume('pod/zk-1 -n db --timeout 1m', [CLAIMS, POD, 'lost', WAIT, WAIT, DONE])).toEqual(
    {
      exitCode: 0,
      stderr: '',
      stdout: expect.stringMatching(
        /^deleting PVC data-zk-1 log-zk-1.*\ndeleting pod zk-1.*\n.*lost\nwaiting: zk-1 is not Ready\nsynced$/,
      ),
      deletions: [
        '-n db delete persistentvolumeclaims data-zk-1 log-zk-1 --ignore-not-found --wait=false',
        '-n db delete pod zk-1 --ignore-not-found --wait=false',
      ],
      call: ['-n db exec -i zk-0 -- zk-entrypoint plan-replace-volume zk-1 --timeout 1m'],
      input: expect.arrayContaining([
        'user|zk-0|node|data-zk-0',
        'claim|data-zk-1|uid-data',
        'templates|zk|data log',
        'classes|fast',
        'initial|uid-0 uid-data',
      ]),
    },
  );
});

it('kubectl zk replace-volume asks a voter about an observer, and works if the user may not list StorageClasses', async () => {
  const result = await replaceVolume('zk-observer-100', [DONE], { FORBIDDEN: 'storageclasses' });
  expect(result).toMatchObject({ exitCode: 0, call: [expect.stringContaining('exec -i zk-0')] });
  expect(result.input.join()).not.toContain('classes');
});

it.each([
  ['', [CLAIMS], 64, 'exactly one pod'],
  ['zk-1 zk-2', [CLAIMS], 64, 'exactly one pod'],
  ['zk-1 --dryrun', [CLAIMS], 64, 'unknown flag --dryrun'],
  ['zk-1 --timeout 1m --without-quorum', [CLAIMS], 64, 'unknown flag --without-quorum'],
  ['kz-1', [CLAIMS], 69, 'kz-1 is not a pod'],
  ['zk-1', ['refuse|||60|no templates'], 69, 'no templates\nkubectl zk: nothing was changed'],
  ['zk-1', [BLOCKED], 69, 'no quorum\nkubectl zk: nothing was changed'],
  ['zk-1', ['old'], 69, 'upgrade the image'],
  ['zk-1', ['lost'], 69, 'no member can confirm'],
])(
  'kubectl zk replace-volume deletes nothing if it cannot begin (arguments: %j, answers: %j)',
  async (args, answers, exitCode, message) => {
    expect(await replaceVolume(args, answers)).toMatchObject({
      exitCode,
      stderr: expect.stringContaining(message),
      deletions: [],
    });
  },
);

it('kubectl zk replace-volume deletes no PVC if the user may not delete the pod', async () => {
  expect(await replaceVolume('zk-1', [CLAIMS], { FORBIDDEN: 'delete pod' })).toMatchObject({
    exitCode: 1,
    deletions: [],
  });
});

it.each([
  ['the quorum is lost before the pod is deleted', [CLAIMS, BLOCKED], 69, 1],
  ['the user presses Ctrl-C', [CLAIMS, 'interrupt'], 130, 1],
  ['the member does not sync', [CLAIMS, POD, WAIT], 69, 2],
])(
  'kubectl zk replace-volume reports an unfinished replacement (case: %s)',
  async (_case, answers, exitCode, count) => {
    const result = await replaceVolume('zk-1', answers);
    expect(result).toMatchObject({ exitCode, stderr: expect.stringContaining('run this command again') });
    expect(result.deletions).toHaveLength(count);
  },
);
