import { expect, it } from 'vitest';
import { createCommandExecutor } from '../../../src/operations/io/command-executor.ts';

/** Like docker, this passes its arguments on as they are. The member's name becomes $0. */
const DIRECT = `sh -c 'MEMBER=$0 "$@"'`;
/** Like ssh, this joins its arguments, and hands them to a shell. */
const THROUGH_SHELL = `sh -c 'MEMBER=$0 sh -c "$*"'`;
const THROUGH_TWO_SHELLS = `sh -c 'export MEMBER=$0; eval "set -- $*"; sh -c "$*"'`;
const TEXTS = [
  '2026-01-31 03:00:00,123',
  `it's "so"`,
  '$HOME `echo a`; echo b',
  '*',
  '',
  'a\\b\nc',
  '{}',
  '~',
];

const createExecutor = (template: string) =>
  createCommandExecutor({ template, memberFlags: [], signal: new AbortController().signal });

it.each([DIRECT, THROUGH_SHELL, THROUGH_TWO_SHELLS, `${THROUGH_SHELL} {} env`, 'MEMBER={} env'])(
  'arguments, input and the exit code pass unchanged through %s',
  async (template) => {
    const command = ['sh', '-c', 'printf "%s|" "$MEMBER" "$@"; cat; exit 3', 'sh', ...TEXTS];
    expect(await createExecutor(template).exec('user@zk1', command, { input: 'input' })).toEqual({
      exitCode: 3,
      stdout: ['user@zk1', ...TEXTS, 'input'].join('|'),
      stderr: '',
      isLost: false,
    });
  },
);

it.each([
  [`sh -c '"$@" </dev/null'`, 'need -i'],
  [`sh -c '"$@" | sed "s/$/\\r/"'`, 'allocates a terminal'],
  [`sh -c 'echo Welcome; "$@"'`, '"Welcome"'],
  ['no-such-program', 'no-such-program'],
  ['false', 'exited with code 1'],
])('nothing runs through %s', async (template, problem) => {
  expect(await createExecutor(template).exec('zk1', ['true'])).toMatchObject({
    exitCode: 69,
    stderr: expect.stringContaining(problem),
  });
});

it('a banner or warning that the --exec command always prints is not taken for a message of the member', async () => {
  const executor = createExecutor(`sh -c 'echo "time=$$ version is obsolete" >&2; "$@"'`);
  expect(await executor.exec('zk1', ['sh', '-c', 'echo cause >&2'])).toMatchObject({ stderr: 'cause' });
});
