import type { ChildProcess } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { constants } from 'node:os';
import { execa, execaSync } from 'execa';
import type { JavaCommand } from '../../config/render/java-command.ts';
import { errorCode, tryOrUndefined } from '../../platform/errors.ts';
import { readHeadAndTail } from '../../platform/fs/read.ts';
import { withPrivateUmask } from '../../platform/fs/write.ts';
import type { OutputForwarder } from '../../platform/logging/output-forwarder.ts';
import { getExecError, listPathCandidates } from '../../platform/process/executables.ts';
import { getBaseExecaOptions, inheritDescriptors } from '../../platform/process/subprocess.ts';
import { explainSpawnFailure } from '../diagnosis/spawn-failure.ts';
import type { ExitReason, JvmExit } from '../lifecycle/exit-reason.ts';
import type { Jvm } from '../lifecycle/lifecycle.ts';
import { answerQuestions, type QuestionHandlers } from './extension-questions.ts';
import type { JsonLogConverter } from './json-log-converter.ts';

export interface JvmSpawnOptions {
  readonly command: JavaCommand;
  readonly env: Readonly<Record<string, string | undefined>>;
  /**
   * The file descriptors of the volume locks. The JVM inherits them as descriptors 3, 4 and so on, so that the volumes
   * stay locked as long as the JVM runs.
   */
  readonly inheritedDescriptors: readonly number[];
  /** Forwards the JVM's stderr. It also forwards the JVM's stdout if the output is converted to JSON. */
  readonly outputForwarder: OutputForwarder;
  /** Converts the JVM's output to JSON. Without it, the JVM writes directly to the supervisor's stdout. */
  readonly jsonConverter?: JsonLogConverter | undefined;
  /**
   * Receives the text that the JVM writes to stderr. That text comes from the Java runtime itself, because ZooKeeper
   * logs to stdout.
   */
  onStderr(text: string): void;
  /** Answers the questions of the Java extension. Undefined if the server runs without it. */
  readonly questionHandlers?: QuestionHandlers | undefined;
}

/**
 * Starts the JVM in its own process group. If util-linux's setpriv is installed, the kernel kills the JVM
 * when the supervisor is killed.
 */
export function startJvm(options: JvmSpawnOptions): Jvm {
  const { command, env, inheritedDescriptors, jsonConverter } = options;
  // Check the java executable before spawning it. The JVM may be started through the setpriv program, which hides the
  // error code of a failed exec.
  const path = command.file;
  const javaProblem = checkJavaExecutable(path);
  if (javaProblem !== undefined) return createFailedJvm(javaProblem);
  // The java executable is known to exist, so ENOENT from the spawn means that its dynamic loader or interpreter is
  // missing.
  const getExecErrorCode = (error: unknown) => (errorCode(error) === 'ENOENT' ? 'ENOEXEC' : errorCode(error));
  const explainFailure = (error: unknown) =>
    explainSpawnFailure({ path, code: getExecErrorCode(error) ?? 'UNKNOWN' });
  const logFlags = jsonConverter === undefined ? [] : [jsonConverter.flag];
  const [file = '', ...args] = [...buildSetprivPrefix(env), command.file, ...logFlags, ...command.args];
  // Snapshots, transaction logs and heap dumps contain every znode, whatever its ACL.
  const subprocess = withPrivateUmask(() =>
    execa(file, args, {
      ...getBaseExecaOptions(),
      env,
      extendEnv: false,
      detached: true,
      buffer: false,
      // Spawning with 'inherit' also puts stdout back into blocking mode, which the JVM relies on (see subprocess.ts).
      stdio: [
        options.questionHandlers === undefined ? 'inherit' : 'pipe',
        jsonConverter === undefined ? 'inherit' : 'pipe',
        'pipe',
        ...inheritDescriptors(inheritedDescriptors),
      ],
    }),
  );
  const { pid, nodeChildProcess } = subprocess;
  if (pid === undefined) return createFailedJvm(subprocess.then(explainFailure));
  forwardOutput(nodeChildProcess, options);
  // Wait for the exit event of the process instead of execa's promise. That promise also waits for the output pipes to
  // close, and a surviving child process of the JVM could keep them open forever.
  const exited = new Promise<JvmExit>((resolve) =>
    nodeChildProcess.once('exit', (exitCode, signal) => resolve(toJvmExit(exitCode, signal ?? 'SIGKILL'))),
  );
  return {
    pid,
    startedAtMs: Date.now(),
    exited,
    // Signals are sent directly instead of with execa's subprocess.kill(). The lifecycle decides for itself when to
    // follow SIGTERM with SIGKILL, and it must be able to kill the process group after the JVM has exited.
    send: (signal) => sendSignal(pid, signal),
    killGroup: () => sendSignal(-pid, 'SIGKILL'),
    request: (request) => void nodeChildProcess.stdin?.write(`${request}\n`),
  };
}

/** Returns why the java executable cannot be started, or undefined if no problem is found. */
export function checkJavaExecutable(path: string): ExitReason | undefined {
  const code = getExecError(path) ?? (isForOtherArchitecture(path) ? 'ENOEXEC' : undefined);
  return code === undefined ? undefined : explainSpawnFailure({ path, code });
}

/** Returns a placeholder for a JVM that could not be started. */
export function createFailedJvm(reason: ExitReason | Promise<ExitReason>): Jvm {
  return { exited: Promise.resolve(reason), send: () => undefined, killGroup: () => undefined };
}

/** As in a shell, a process that signal n has killed gets the exit code 128 + n. */
const SIGNAL_BASE = 128;

function toJvmExit(exitCode: number | null, signal: NodeJS.Signals): JvmExit {
  return exitCode === null ? { exitCode: SIGNAL_BASE + constants.signals[signal], signal } : { exitCode };
}

function forwardOutput(
  { stdin, stdout, stderr }: ChildProcess,
  { outputForwarder, jsonConverter, onStderr, questionHandlers }: JvmSpawnOptions,
): void {
  if (stdout !== null && jsonConverter !== undefined)
    outputForwarder.add(stdout, 1, jsonConverter.createTransform('stdout'));
  const convertStderr = jsonConverter?.createTransform('stderr') ?? ((chunk = Buffer.of()) => chunk);
  if (stderr === null) return;
  // The JVM may exit before it has read an answer.
  stdin?.on('error', () => undefined);
  outputForwarder.add(stderr, 2, (output) => {
    const chunk =
      output && questionHandlers
        ? answerQuestions(output, questionHandlers, (line) => stdin?.write(line))
        : output;
    if (chunk !== undefined) onStderr(chunk.toString());
    return convertStderr(chunk);
  });
}

/**
 * Checks whether an ELF file was built for another CPU architecture than this process (e_machine at byte 18, see
 * elf(5)). The kernel rejects such a file, and execvp(3) would then run its bytes as a shell script. The result is
 * false if the word sizes differ, because a 64-bit CPU may run 32-bit programs.
 */
function isForOtherArchitecture(path: string): boolean {
  const [ownElfHeader, otherElfHeader] = [process.execPath, path].map((file) =>
    tryOrUndefined(() => readHeadAndTail(realpathSync(file), { head: 20 }).head),
  );
  if (
    ownElfHeader === undefined ||
    otherElfHeader === undefined ||
    ownElfHeader[0] !== otherElfHeader[0] ||
    ownElfHeader[4] !== otherElfHeader[4]
  )
    return false;
  return ownElfHeader[18] !== otherElfHeader[18] || ownElfHeader[19] !== otherElfHeader[19];
}

/**
 * Returns the setpriv command prefix that makes the kernel kill the JVM when the supervisor dies. The prefix is empty
 * if setpriv is missing or rejects --pdeathsig, as those of BusyBox and of util-linux before 2.33 (RHEL 8) do.
 */
function buildSetprivPrefix(env: JvmSpawnOptions['env']): string[] {
  const setprivPath = listPathCandidates('setpriv', env['PATH'] ?? '').find(
    (path) => getExecError(path) === undefined,
  );
  if (setprivPath === undefined) return [];
  const flags = ['--pdeathsig', 'KILL', '--'];
  const trial = execaSync(setprivPath, [...flags, '/bin/sh', '-c', ':'], { stdio: 'ignore', reject: false });
  return trial.failed ? [] : [setprivPath, ...flags];
}

/** Sends a signal, ignoring a process that has just exited. */
function sendSignal(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    if (errorCode(error) !== 'ESRCH') throw error;
  }
}
