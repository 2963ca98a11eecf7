import { setImmediate as nextTurn } from 'node:timers/promises';
import { Command, type CommandUnknownOpts, type OptionValues } from '@commander-js/extra-typings';
import { CommanderError } from 'commander';
import packageJson from '../../package.json' with { type: 'json' };
import { detectPlatform } from '../platform/detect-platform.ts';
import { describeFileError, errorCode } from '../platform/errors.ts';
import { WriteFailure } from '../platform/fs/write.ts';
import { suggestWriteRemedy } from '../storage/write-errors.ts';
import { escapeControlChars } from '../util/escape.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';
import { groupCommands, HELP_HEADING } from '../util/help-groups.ts';
import { COORDINATOR_FLAGS, commandDefinitions } from './definitions.ts';
import { drainStdin } from './drain-stdin.ts';

/** Parses the command line, runs the command and returns its exit code. It never throws. */
export async function runCli(argv: readonly string[], initWarning: string | undefined): Promise<number> {
  // A command runs to completion even if its output cannot be written. The write error is reported afterwards.
  let stdoutError: Error | undefined;
  process.stdout.on('error', (error) => {
    stdoutError = error;
  });
  process.stderr.on('error', () => {});
  const exitCode = await runCommand(argv, initWarning);
  await drainStdin(argv.slice(2));
  // Flush the output, because writes to a pipe are asynchronous and process.exit discards pending writes.
  // Skip this for the `start` command, whose supervisor flushes its own log with a timeout.
  if (argv[2] !== 'start') await Promise.all([flush(process.stdout), flush(process.stderr)]);
  // Wait for one turn of the event loop, because Node emits the error of a failed write only then.
  await nextTurn();
  // EPIPE is not an error here. It means that the reader closed the pipe early, as in `zk-entrypoint settings
  // | head`.
  if (exitCode !== 0 || stdoutError === undefined || errorCode(stdoutError) === 'EPIPE') return exitCode;
  return reportError(new WriteFailure('standard output', stdoutError));
}

function flush(stream: NodeJS.WriteStream): Promise<unknown> {
  return stream.writableLength === 0
    ? Promise.resolve()
    : new Promise((resolve) => stream.write('', resolve));
}

async function runCommand(argv: readonly string[], initWarning: string | undefined): Promise<number> {
  let exitCode = 0;
  try {
    await createProgram(initWarning, (code) => {
      exitCode = code;
    }).parseAsync(argv.map(expandOutputFlag));
    return exitCode;
  } catch (error) {
    return reportError(error);
  }
}

/** kubectl also accepts `-o=wide`, of which commander would take the equals sign as part of the value. */
function expandOutputFlag(argument: string): string {
  return argument.replace(/^-o=(?=\w+$)/, '--output=');
}

/**
 * Sanitizes a usage error from commander, which quotes the invalid argument. A value after `=` is removed, because it may be a secret.
 * Commander's "Did you mean" suggestion stays on its own line.
 */
function sanitizeUsageError(text: string): string {
  const [, message = '', suggestion = ''] = /^(.*?)(\n\(Did you mean [\w ,-]*\?\))?\n?$/s.exec(text) ?? [];
  const maskedMessage = message.replace(/('-[^'=]*=).*'/s, "$1…'");
  return `${escapeControlChars(maskedMessage)}${suggestion}\n`;
}

function reportError(error: unknown): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : ExitCode.wrongFlags;
  const { exitCode, message } = toCliError(error);
  process.stderr.write(`${escapeControlChars(`error: ${message}`)}\n`);
  return exitCode;
}

function toCliError(error: unknown): CliError {
  if (error instanceof CliError) return error;
  if (error instanceof WriteFailure)
    return new CliError(
      ExitCode.cannotWrite,
      `cannot write: ${error.message}; ${suggestWriteRemedy(error, detectPlatform())}`,
    );
  const fileError = describeFileError(error);
  if (fileError !== undefined) return new CliError(ExitCode.refused, fileError.problem);
  const message = error instanceof Error ? error.message : String(error);
  const { version } = packageJson;
  return new CliError(
    ExitCode.bug,
    `internal error in zk-entrypoint ${version}: ${message}; please report this bug`,
  );
}

/**
 * Rejects empty flag values, which usually come from an unset shell variable. For example, `--out ""` would write to the root
 * directory.
 */
function rejectEmptyFlags(command: CommandUnknownOpts): void {
  const isEmpty = (value: unknown) => value === '' || (Array.isArray(value) && value.includes(''));
  const emptyOption = command.options.find(
    (option) =>
      command.getOptionValueSource(option.attributeName()) === 'cli' &&
      option.defaultValue !== '' &&
      isEmpty(command.getOptionValue(option.attributeName())),
  );
  if (emptyOption !== undefined)
    throw new CliError(
      ExitCode.wrongFlags,
      `${emptyOption.long} is empty; specify a value, or omit the flag`,
    );
}

/** Matches the commands that only kubectl-zk and the jobs run. `--help` does not list them. */
const INTERNAL_COMMANDS = /^plan-|-step$|^controller$/;

function createProgram(initWarning: string | undefined, setExitCode: (exitCode: number) => void): Command {
  const withAction = <Args extends unknown[], Flags extends OptionValues>(
    command: Command<Args, Flags>,
    run: (...args: [...Args, Flags, Command<Args, Flags>]) => Promise<number>,
  ) => command.action(async (...args) => setExitCode(await run(...args)));
  // Each command is imported when it runs, so that a probe does not load the code of the other commands.
  const commands = [
    withAction(commandDefinitions.start(), async (flags) =>
      (await import('./commands/start.ts')).start(flags, initWarning),
    ),
    withAction(commandDefinitions.render(), async (flags) =>
      (await import('./commands/render.ts')).render(flags),
    ),
    withAction(commandDefinitions.check(), async (flags) =>
      (await import('./commands/check.ts')).check(flags),
    ),
    withAction(commandDefinitions.settings(), async (name, flags) =>
      (await import('./commands/settings.ts')).settings(name, flags),
    ),
    withAction(commandDefinitions.live(), async (flags) =>
      (await import('./commands/probe.ts')).probe('live', flags.timeout),
    ),
    withAction(commandDefinitions.ready(), async (flags) =>
      (await import('./commands/probe.ts')).probe('ready', flags.timeout),
    ),
    withAction(commandDefinitions.status(), async (flags) =>
      (await import('./commands/status.ts')).status(flags),
    ),
    withAction(commandDefinitions.inspect(), async (path, flags) =>
      (await import('./commands/inspect.ts')).inspect(path, flags),
    ),
    withAction(commandDefinitions.top(), async (flags) => (await import('./commands/top.ts')).top(flags)),
    withAction(commandDefinitions['plan-tool-heap'](), async (tool) =>
      (await import('./commands/plan-tool-heap.ts')).printToolHeap(tool),
    ),
    withAction(commandDefinitions.scale(), async (replicas, group, flags) =>
      (await import('./commands/scale.ts')).scale(replicas, group, flags),
    ),
    withAction(commandDefinitions.sanity(), async (flags) =>
      (await import('./commands/sanity.ts')).sanity(flags),
    ),
    withAction(commandDefinitions.hold(), async (flags) => (await import('./commands/hold.ts')).hold(flags)),
    withAction(commandDefinitions.release(), async (flags) =>
      (await import('./commands/hold.ts')).release(flags),
    ),
    withAction(commandDefinitions['plan-restart'](), async (flags) =>
      (await import('./commands/plan-restart.ts')).printRestartStep(flags),
    ),
    withAction(commandDefinitions.controller(), async (name, flags) =>
      (await import('./commands/controller.ts')).controller(name, flags),
    ),
    withAction(commandDefinitions['upgrade-step'](), async (step, name, flags) =>
      (await import('./commands/upgrade-step.ts')).upgradeStep(step, name, flags),
    ),
    withAction(commandDefinitions['plan-replace-volume'](), async (pod, flags) =>
      (await import('./commands/plan-replace-volume.ts')).printReplacementStep(pod, flags),
    ),
    withAction(commandDefinitions.backup(), async (flags) =>
      (await import('./commands/backup.ts')).backup(flags),
    ),
    withAction(commandDefinitions['backup-step'](), async (step, flags) =>
      (await import('./commands/backup-step.ts')).backupStep(step, flags),
    ),
    withAction(commandDefinitions.restore(), async (file, flags) =>
      COORDINATOR_FLAGS.some((flag) => flags[flag] !== undefined)
        ? (await import('./commands/restore-ensemble.ts')).restoreEnsemble(file, flags)
        : (await import('./commands/restore.ts')).restore(file, flags),
    ),
    withAction(commandDefinitions.recover(), async (flags) =>
      (await import('./commands/restore-ensemble.ts')).recoverEnsemble(flags),
    ),
    withAction(commandDefinitions['restore-step'](), async (step, flags) =>
      (await import('./commands/restore-step.ts')).restoreStep(step, flags),
    ),
    withAction(commandDefinitions['log-level'](), async (level, flags) =>
      (await import('./commands/log-level.ts')).logLevel(level, flags),
    ),
    withAction(commandDefinitions.consent(), async (token, flags) =>
      (await import('./commands/consent.ts')).consent(token, flags),
    ),
  ];
  const program = new Command('zk-entrypoint')
    .description(
      'Runs Apache ZooKeeper in a container: derives myid from the name of a StatefulSet pod, writes zoo.cfg from ZK_* variables, supervises the server and answers its probes.',
    )
    .version(packageJson.version)
    .commandsGroup(HELP_HEADING)
    .helpCommand('help [command]', 'show help for a command');
  for (const command of groupCommands(commands))
    program.addCommand(command.hook('preAction', rejectEmptyFlags), {
      hidden: INTERNAL_COMMANDS.test(command.name()),
    });
  for (const command of [program, ...program.commands])
    command
      .exitOverride()
      .configureOutput({ outputError: (text, write) => write(sanitizeUsageError(text)) })
      .showHelpAfterError('(run zk-entrypoint --help for usage)');
  return program;
}
