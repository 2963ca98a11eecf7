/** Connects the commands to this process: its arguments, its terminal, its signals and kubectl. */
import { basename } from 'node:path';
import { Command, type CommandUnknownOpts } from '@commander-js/extra-typings';
import { CommanderError } from 'commander';
import { isReadable } from '../../operations/io/files.ts';
import { createWorkstation, watchSignals } from '../../operations/io/workstation.ts';
import { ForbiddenError, RejectedError } from '../../operations/session.ts';
import { errorCode, getErrorMessage } from '../../platform/errors.ts';
import { escapeAndJoinLines } from '../../util/escape.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { groupCommands, HELP_HEADING } from '../../util/help-groups.ts';
import type { CaSession } from '../ca/authority.ts';
import { VERSION } from '../commands/version.ts';
import { complete } from '../completion.ts';
import { createCommands, describePermissions } from '../definitions.ts';
import {
  addGlobalFlags,
  completeOfferedCommands,
  formatTargetFlags,
  normalizeArguments,
  readTarget,
  type Target,
} from '../flags.ts';
import { readCopies, writeCopy } from './ca-copies.ts';
import { runHelm } from './helm.ts';
import { connect } from './kubectl.ts';

const print = (text: string) => void process.stdout.write(`${text}\n`);
/** Known once a session is open. */
let targetFlags = '';
const log = (text: string) =>
  void process.stderr.write(
    `${escapeAndJoinLines(completeOfferedCommands(text, targetFlags).split('\n'))}\n`,
  );

/** Runs the plugin, and returns its exit code once all output is written. It never throws. */
export async function runPlugin(programPath: string, args: readonly string[]): Promise<number> {
  // Only a watch ends if its output cannot be written.
  let outputError: Error | undefined;
  process.stdout.on('error', (error) => {
    outputError = error;
  });
  process.stderr.on('error', () => {});
  const isCompletion = basename(programPath).startsWith('kubectl_complete-');
  const exitCode = await runCommand(isCompletion ? ['__complete', ...args] : args, watchSignals());
  const flush = (stream: NodeJS.WriteStream) => new Promise((resolve) => stream.write('', resolve));
  // After Ctrl-C, a reader that has stopped must not keep the plugin alive.
  await Promise.all([exitCode === 130 || flush(process.stdout), flush(process.stderr)]);
  if (exitCode !== 0 || outputError === undefined || errorCode(outputError) === 'EPIPE') return exitCode;
  log(`kubectl zk: cannot write to standard output (${errorCode(outputError)})`);
  return ExitCode.cannotWrite;
}

async function runCommand(args: readonly string[], signal: AbortSignal): Promise<number> {
  let exitCode = 0;
  let current: CommandUnknownOpts | undefined;
  const program = new Command('kubectl zk')
    .usage('COMMAND [NAME] [FLAGS]')
    .description('Operates a ZooKeeper ensemble that runs zk-entrypoint.')
    .version(VERSION)
    .enablePositionalOptions()
    .commandsGroup(HELP_HEADING)
    .helpCommand('help [command]', 'show the flags and examples of a command')
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .hook('preAction', (_, command) => {
      current = command;
    });
  const commands = createCommands({
    args,
    print,
    isReadable,
    isOutputTerminal: process.stdout.isTTY === true,
    async run(action) {
      const outputFailure = new AbortController();
      if (current?.getOptionValue('watch')) process.stdout.on('error', () => outputFailure.abort());
      const stop = AbortSignal.any([signal, outputFailure.signal]);
      exitCode = await action(() => openSession(readTarget(current ?? program), stop));
    },
  });
  for (const command of groupCommands(commands)) {
    addGlobalFlags(command);
    program.addCommand(command.showHelpAfterError(`(run kubectl zk ${command.name()} --help for usage)`));
  }
  program.showHelpAfterError('(run kubectl zk --help for usage)');
  for (const command of [program, ...commands])
    command.exitOverride().configureOutput({
      // The value of a mistyped flag may be a secret.
      outputError: (text) => log(text.trimEnd().replace(/('-[^'=]*)=.*'/s, "$1'")),
    });
  try {
    if (args[0] === '__complete') {
      const lines = await complete(program, args.slice(1), (command) =>
        openSession(readTarget(command), signal),
      );
      print(lines.join('\n'));
    } else await program.parseAsync(normalizeArguments(program, args), { from: 'user' });
    return exitCode;
  } catch (error) {
    return reportError(error, current?.name() ?? '');
  }
}

function reportError(error: unknown, command: string): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : ExitCode.wrongFlags;
  if (!(error instanceof CliError)) {
    log(
      `kubectl zk: internal error in version ${VERSION}; please report this bug: ${getErrorMessage(error)}`,
    );
    return ExitCode.bug;
  }
  if (error.message !== '') log(`kubectl zk: ${error.message}`);
  if (error instanceof ForbiddenError && !(error instanceof RejectedError))
    log(`kubectl zk ${command} needs these permissions: ${describePermissions(command)}`);
  return error.exitCode;
}

async function openSession(target: Target, signal: AbortSignal): Promise<CaSession> {
  const cluster = await connect({ ...target, signal, log });
  targetFlags = formatTargetFlags(target, cluster);
  // A spread would read `screen` only once, but the terminal can be resized.
  return Object.assign(createWorkstation({ print, log }, signal), {
    cluster,
    container: target.container,
    targetFlags,
    tools: {
      apply: cluster.apply,
      runHelm: (args: readonly string[]) => runHelm(args, target, cluster, signal),
      readCopies,
      writeCopy,
    },
  });
}
