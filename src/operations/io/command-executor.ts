/** Implements `Executor` with the user's --exec command, such as `docker exec -i` or `ssh`. */
import { quoteShellArgument } from '../../util/escape.ts';
import { ExitCode } from '../../util/exit-codes.ts';
import { formatTimeSpan } from '../../util/units.ts';
import type { Executor } from '../session.ts';
import { CLEANUP_TIMEOUT_MS, type Connection, execMarked } from './exec-marked.ts';
import { runProcess } from './run-process.ts';

const PROBE_TIMEOUT_MS = 60_000;
/** Each shell on the way to a member halves the backslashes in an unquoted word. */
const WORD_AFTER_SHELLS = [8, 4, 2, 1].map((count) => `x${'\\'.repeat(count)}x`);

interface CommandOptions {
  /** A shell command. The member's name replaces `{}`, or else follows it. */
  readonly template: string;
  /** Added to every `zk-entrypoint` command. */
  readonly memberFlags: readonly string[];
  readonly signal: AbortSignal;
  readonly maxTimeoutMs?: number;
}

interface OpenRoute {
  readonly shellCount: number;
  /** What the --exec command itself writes to standard error each time, such as sshd's banner or a warning of Compose. */
  readonly noise: readonly string[];
}

type Route = OpenRoute | { readonly problem: string };

const omitNumbers = (line: string) => line.replaceAll(/\d+/g, '');

export function createCommandExecutor(options: CommandOptions, routes = new Map<string, Route>()): Executor {
  return {
    async exec(member, command, execOptions) {
      const route =
        routes.get(member) ?? (await probeRoute(connect(options, member, { shellCount: 0, noise: [] })));
      routes.set(member, route);
      if ('problem' in route)
        return { exitCode: ExitCode.noAnswer, stdout: '', stderr: route.problem, isLost: true };
      const flags = command[0] === 'zk-entrypoint' ? options.memberFlags : [];
      return execMarked(connect(options, member, route), [...command, ...flags], execOptions);
    },
    forCleanup: () =>
      createCommandExecutor(
        { ...options, signal: new AbortController().signal, maxTimeoutMs: CLEANUP_TIMEOUT_MS },
        routes,
      ),
  };
}

function fillTemplate(template: string, member: string): string {
  const name = quoteShellArgument(member);
  return template.includes('{}') ? template.replaceAll('{}', () => name) : `${template} ${name}`;
}

/** Returns what the user types to run a zk-entrypoint command in a member. */
export function formatMemberCommand(
  { template, memberFlags }: Pick<CommandOptions, 'template' | 'memberFlags'>,
  member: string,
  command: string,
): string {
  return [
    fillTemplate(template, member),
    'zk-entrypoint',
    command,
    ...memberFlags.map(quoteShellArgument),
  ].join(' ');
}

function connect(
  { template, signal, maxTimeoutMs }: CommandOptions,
  member: string,
  { shellCount, noise }: OpenRoute,
): Connection {
  const prefix = fillTemplate(template, member);
  return {
    member,
    maxTimeoutMs,
    run(command, options) {
      let words = command;
      for (let count = 0; count < shellCount; count += 1) words = words.map(quoteShellArgument);
      // With `exec`, a timeout stops the program and not just its shell. `env` accepts leading assignments.
      return runProcess('/bin/sh', ['-c', `exec env ${prefix} "$@"`, 'sh', ...words], {
        ...options,
        signal,
        onErrorLine(line) {
          if (!noise.includes(omitNumbers(line))) options.onErrorLine(line);
        },
      });
    },
  };
}

/**
 * docker passes arguments on as they are, whereas ssh hands them to a shell. The name of a wrapper script does not say
 * which it does, so this tries it out. It also proves that input and output pass unchanged, as an archive must.
 */
async function probeRoute({ run }: Connection): Promise<Route> {
  let output = '';
  const messages: string[] = [];
  const exitCode = await run(['env', `WORD=${WORD_AFTER_SHELLS[0]}`, '/bin/sh'], {
    stdin: `printf '%s\\n' "$WORD"; exit\n`,
    timeoutMs: PROBE_TIMEOUT_MS,
    onOutput(chunk) {
      output += chunk;
    },
    onErrorLine: (line) => messages.push(line),
  });
  if (exitCode === undefined)
    return {
      problem: `no response for ${formatTimeSpan(PROBE_TIMEOUT_MS)}; the --exec command must neither ask for input nor allocate a terminal`,
    };
  if (exitCode !== 0)
    return { problem: messages.join(' ').trim() || `the --exec command exited with code ${exitCode}` };
  const shellCount = WORD_AFTER_SHELLS.findIndex((word) => output === `${word}\n`);
  return shellCount >= 0
    ? { shellCount, noise: messages.map(omitNumbers) }
    : { problem: `the --exec command ${explainOutput(output)}` };
}

function explainOutput(output: string): string {
  if (output === '')
    return 'does not pass on standard input; docker exec and podman exec need -i, and ssh must not have -n';
  if (output.includes('\r'))
    return 'allocates a terminal, which would corrupt the data; remove -t, or add -T for Compose and ssh';
  return `prints text of its own, which would corrupt the data: ${JSON.stringify(output.split('\n', 1)[0]?.slice(0, 80))}`;
}
