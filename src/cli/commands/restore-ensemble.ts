/** Implements `restore --members` and `recover`, which run the coordinator of `kubectl zk` through any exec command. */

import { createCommandExecutor, formatMemberCommand } from '../../operations/io/command-executor.ts';
import { isReadable } from '../../operations/io/files.ts';
import { createWorkstation, watchSignals } from '../../operations/io/workstation.ts';
import { formatFlags } from '../../operations/member-command.ts';
import {
  deleteQuarantine,
  type RestoreFlags,
  recover,
  restoreFile,
  undoRestore,
} from '../../operations/restore/commands.ts';
import { createListedTarget } from '../../operations/restore/listed-target.ts';
import { rewordForMembers } from '../../operations/restore/reword.ts';
import type { RestoreTarget } from '../../operations/restore/transaction.ts';
import type { ExecSession } from '../../operations/session.ts';
import { detectPlatform } from '../../platform/detect-platform.ts';
import { quoteShellArgument } from '../../util/escape.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { listCopyCommands } from '../../util/platform-advice.ts';
import { EXAMPLE_MEMBER_FLAGS, type FlagsOf } from '../definitions.ts';
import { printLines, printToStderr } from '../output.ts';

type Operation = (session: ExecSession, target: RestoreTarget, flags: RestoreFlags) => Promise<number>;

/** A name must mean nothing to a shell, must not look like a flag, and is the part of --source before the slash. */
const MEMBER_NAME = /^[\w:][\w.:@%+-]*$/;

const usageError = (message: string) => new CliError(ExitCode.wrongFlags, message);

export function restoreEnsemble(file: string | undefined, flags: FlagsOf<'restore'>): Promise<number> {
  if ([file, flags.undo, flags.deleteQuarantine].filter((mode) => mode !== undefined).length !== 1)
    throw usageError('specify exactly one of these: an archive file, --undo or --delete-quarantine');
  if (flags.source !== undefined && !flags.undo) throw usageError('--source can be used only with --undo');
  if (file === undefined) return coordinate(flags, flags.undo ? undoRestore : deleteQuarantine);
  if (!isReadable(file))
    throw usageError(`${file} cannot be read: expected a file or directory on this machine`);
  return coordinate(flags, (session, target, restoreFlags) =>
    restoreFile(session, file, target, restoreFlags),
  );
}

export function recoverEnsemble(flags: FlagsOf<'recover'>): Promise<number> {
  return coordinate(flags, recover);
}

async function coordinate(
  { members = [], exec = '', without = [], envFile, ...flags }: FlagsOf<'restore'>,
  operation: Operation,
): Promise<number> {
  const template = exec.trim();
  if (members.length === 0 || template === '')
    throw usageError(
      `this command needs both --members and --exec; run it outside the members, with flags such as ${EXAMPLE_MEMBER_FLAGS}${adviseCopy()}`,
    );
  const list = { names: parseNames('--members', members), without: parseNames('--without', without) };
  const memberFlags = formatFlags({ envFile });
  const targetFlags = ['--members', list.names.join(','), '--exec', template, ...memberFlags];
  // Without `--`, the Node.js that runs npx would look for the --env-file on this machine.
  const npx = envFile === undefined ? 'npx' : 'npx --';
  const program = process.env['npm_lifecycle_event'] === 'npx' ? `${npx} zk-entrypoint` : 'zk-entrypoint';
  const formatCommand = (command: string) =>
    [program, command, ...targetFlags.map(quoteShellArgument)].join(' ');
  const reachable = list.names.find((name) => !list.without.includes(name)) ?? 'MEMBER';
  const statusCommand = formatMemberCommand({ template, memberFlags }, reachable, 'status');
  const log = (text: string) => {
    for (const line of rewordForMembers(text, { formatCommand, statusCommand }).split('\n'))
      printToStderr(line);
  };
  const signal = watchSignals();
  const session = {
    ...createWorkstation({ print: (text) => printLines(text.split('\n')), log }, signal),
    cluster: createCommandExecutor({ template, memberFlags, signal }),
  };
  const target = createListedTarget(session, list, (flag) => formatCommand(`restore --${flag}`));
  try {
    return await operation(session, target, flags);
  } catch (error) {
    // Unlike the errors of other commands, these have several lines.
    if (!(error instanceof CliError)) throw error;
    log(`error: ${error.message}`);
    return error.exitCode;
  }
}

function adviseCopy(): string {
  return detectPlatform() === 'container'
    ? `; to get the command on the host, run: ${listCopyCommands('SERVICE').join('; ')}`
    : '';
}

function parseNames(flag: string, values: readonly string[]): string[] {
  const names = values.flatMap((value) => value.trim().split(/\s*,\s*|\s+/));
  for (const [index, name] of names.entries()) {
    if (!MEMBER_NAME.test(name))
      throw usageError(`${flag} has "${name}", which is not the name of a container or host`);
    if (names.indexOf(name) < index) throw usageError(`${flag} lists ${name} twice`);
  }
  return names;
}
