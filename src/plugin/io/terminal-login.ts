/**
 * kubectl refuses to run a credential plugin with `interactiveMode: Always` if its standard input is a pipe. For such
 * calls, an additional kubeconfig connects that plugin to the terminal.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import * as v from 'valibot';
import { replaceFileSync } from '../../platform/fs/write.ts';

export const UserSchema = v.object({
  name: v.string(),
  user: v.looseObject({
    exec: v.nullish(
      v.looseObject({
        command: v.string(),
        args: v.nullish(v.array(v.string()), []),
        interactiveMode: v.optional(v.string()),
      }),
    ),
  }),
});

export type User = v.InferOutput<typeof UserSchema>;

const SCRIPT = `KUBERNETES_EXEC_INFO=$(printf %s "$KUBERNETES_EXEC_INFO" | sed 's/"interactive":false/"interactive":true/') exec "$0" "$@" </dev/tty`;
const KUBECONFIG_FLAG = '--kubeconfig=';

/** Calls `run` with the flags and the variables for a kubectl whose standard input is a pipe. */
export async function withTerminalLogin<T>(
  login: User | undefined,
  flags: readonly string[],
  run: (flags: readonly string[], env?: Record<string, string>) => Promise<T>,
): Promise<T> {
  const exec = login?.user.exec;
  if (login === undefined || exec?.interactiveMode !== 'Always' || !process.stdin.isTTY) return run(flags);
  const wrapped = {
    ...exec,
    command: '/bin/sh',
    args: ['-c', SCRIPT, exec.command, ...exec.args],
    interactiveMode: 'Never',
  };
  const users = [{ name: login.name, user: { ...login.user, exec: wrapped } }];
  const original =
    flags.findLast((flag) => flag.startsWith(KUBECONFIG_FLAG))?.slice(KUBECONFIG_FLAG.length) ||
    process.env['KUBECONFIG'] ||
    join(homedir(), '.kube/config');
  const directory = mkdtempSync(join(tmpdir(), 'kubectl-zk.'));
  try {
    const path = join(directory, 'kubeconfig');
    replaceFileSync(path, JSON.stringify({ apiVersion: 'v1', kind: 'Config', users }), 0o600);
    // The first file that defines a user wins.
    const env = { KUBECONFIG: path + delimiter + original };
    return await run(
      flags.filter((flag) => !flag.startsWith(KUBECONFIG_FLAG)),
      env,
    );
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
