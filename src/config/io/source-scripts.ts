import { spawn } from 'node:child_process';
import { dirname, join } from 'node:path';
import { describeErrno } from '../../platform/errors.ts';
import { findAccount, isRoot } from '../../platform/process/accounts.ts';
import { getBaseExecaOptions } from '../../platform/process/subprocess.ts';
import type { Variables } from '../../util/input.ts';
import { IGNORED_SCRIPT_VARIABLES, SCRIPT_SETTINGS } from '../compat/start-scripts.ts';
import type { ScriptRequest, ScriptResult } from '../machine.ts';

const TIMEOUT_MS = 30_000;
const MAX_OUTPUT_LENGTH = 4_194_304;

/** Prints each exported variable. NUL ends the scripts' errors and each variable, and an empty variable is the last. */
const PROGRAM = String.raw`
exec 3>&2
for zk_script; do . "$zk_script" >/dev/null 2>&3 3>&-; done
set +eux; unset IFS
export ${[...SCRIPT_SETTINGS, ...IGNORED_SCRIPT_VARIABLES].join(' ')} ZK_SERVER_HEAP
printf '\0' >&3
for zk_name in $(compgen -e); do printf '%s=%s\0' "$zk_name" "${'$'}{!zk_name}"; done
printf '\0'`;
const SHELL_VARIABLES = ['_', 'SHLVL', 'PWD', 'OLDPWD'];

/**
 * Matches the errors that show that a script lacks something here, which it may have had in the old image. Bash goes on
 * after them, so the server could start without a flag that protects it. An empty line with CRLF and a missing locale do not count.
 */
const MISSING_INPUT_PATTERN =
  /^(?!.*setlocale)(?:.*: (line \d+): )?.*(?<!\$'\\r'): (command not found|No such file or directory|Permission denied)$/m;

/** Lets bash source the scripts as the server's user, and returns the variables that they have changed. */
export async function sourceScripts({ paths, variables, user }: ScriptRequest): Promise<ScriptResult> {
  const account = isRoot() ? findAccount(user) : {};
  if (account === undefined) return { problem: `the user "${user}" does not exist` };
  // bin/zkEnv.sh sets these before it sources the scripts.
  const ZOOCFGDIR = dirname(paths[0] ?? '');
  const ZOOKEEPER_PREFIX = dirname(ZOOCFGDIR);
  const env: Variables = {
    ZOOKEEPER_PREFIX,
    ZOOBINDIR: join(ZOOKEEPER_PREFIX, 'bin'),
    ...variables,
    ZOOCFGDIR,
    LC_ALL: 'C',
  };
  const result = await runBash(paths, { env, ...account });
  if ('problem' in result) return result;
  const assignments = result.stdout.split('\0').slice(0, -2);
  // The rest of the message is left out, because it can quote a password.
  const [, line, reason] = MISSING_INPUT_PATTERN.exec(result.stderr.split('\0')[0] ?? '') ?? [];
  if (reason !== undefined) return { problem: `${line ?? 'a command'} fails with "${reason}"` };
  const changes = assignments
    .map((assignment) => assignment.split(/=(.*)/s, 2) as [string, string])
    .filter(([name, value]) => value !== env[name] && !SHELL_VARIABLES.includes(name))
    .map(([name, value]) => [name, value.replace(/\r$/, '')]);
  return { changes: Object.fromEntries(changes) };
}

/** Does not wait for the pipes to close, because a process that a script starts in the background keeps them open. */
function runBash(paths: readonly string[], options: { readonly env: Variables }) {
  const output = { stdout: '', stderr: '' };
  const { promise, resolve } = Promise.withResolvers<typeof output | { problem: string }>();
  const child = spawn('/bin/bash', ['--norc', '-c', PROGRAM, 'bash', ...paths], {
    ...options,
    cwd: getBaseExecaOptions().cwd,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const timer = setTimeout(
    () => resolve({ problem: `it did not finish within ${TIMEOUT_MS / 1_000} s` }),
    TIMEOUT_MS,
  );
  for (const stream of ['stdout', 'stderr'] as const)
    child[stream].setEncoding('utf8').on('data', (chunk: string) => {
      output[stream] += chunk;
      if (output.stdout.endsWith('\0\0') && output.stderr.includes('\0')) resolve(output);
      else if (output[stream].length > MAX_OUTPUT_LENGTH) resolve({ problem: 'it prints too much' });
    });
  child.on('error', (error) => resolve({ problem: `/bin/bash ${describeErrno(error)}` }));
  child.on('close', (code, signal) =>
    resolve({ problem: `it ends the shell with ${signal ?? `exit code ${code}`}` }),
  );
  return promise.finally(() => {
    clearTimeout(timer);
    child.stdout.destroy();
    child.stderr.destroy();
    child.kill('SIGKILL');
  });
}
