import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { interpretSrvrResult, type SrvrResult } from '../../../src/zookeeper/four-letter/responses.ts';
import { sendFourLetterCommand } from '../../../src/zookeeper/io/four-letter-client.ts';
import { waitOrThrow } from '../wait-or-throw.ts';
import { counts } from './counts.ts';
import type { Command, Launcher, LocalMemberAddress } from './launch.ts';
import { buildProcessTags, listOwnedProcesses, type OwnedProcess, sendSignal } from './processes.ts';

/** How a process ended. `status` is the exit code, or null if a signal killed the process. */
export interface ProcessExit {
  readonly status: number | null;
  readonly signal: NodeJS.Signals | null;
}

interface MemberOptions {
  readonly ports: LocalMemberAddress;
  readonly memberAddresses: readonly LocalMemberAddress[];
  /** The directory of the ensemble. */
  readonly ensembleDirectory: string;
  readonly launch: Launcher;
}

/**
 * Options that apply to one start of a member only: another server list, another start command, or additional
 * environment variables.
 */
export interface StartOverrides extends Partial<Pick<MemberOptions, 'memberAddresses' | 'launch'>> {
  readonly env?: Readonly<Record<string, string>>;
}

const SRVR_TIMEOUT_MS = 1_000;
/** The time limit for a command or an exit. It only catches hangs, and expires before the timeout of a test. */
const HANG_TIMEOUT_MS = 300_000;
const LOG_TAIL_LINES = 15;

/** A member that runs on this machine. Its directory, which acts as its volume, persists across restarts. */
export class LocalMember {
  readonly id: number;
  readonly name: string;
  readonly host: string;
  /** The client port. */
  readonly port: number;
  readonly healthPort: number;
  readonly directory: string;
  /** The file to which the stdout and stderr of every start are appended. */
  readonly logFile: string;
  readonly #options: MemberOptions;
  #childProcess: ChildProcess | undefined;
  #exited: Promise<ProcessExit> = Promise.resolve({ status: 0, signal: null });

  constructor(options: MemberOptions) {
    const { ports, ensembleDirectory } = options;
    this.#options = options;
    this.id = ports.id;
    this.name = `zk-${ports.id - 1}`;
    this.host = ports.host;
    this.port = ports.clientPort;
    this.healthPort = ports.healthPort;
    this.directory = join(ensembleDirectory, this.name);
    this.logFile = join(this.directory, 'output.log');
    mkdirSync(this.directory, { recursive: true });
  }

  /** Starts the member in its own process group, so that Ctrl-C in the terminal does not reach it. */
  start(overrides?: StartOverrides): void {
    const { file, args, env } = this.#buildCommand(overrides);
    counts.memberStarts += 1;
    const outputFd = this.openOutput();
    const child = spawn(file, args, {
      cwd: this.directory,
      detached: true,
      env: { ...env, ...buildProcessTags(this.#options.ensembleDirectory, this.name) },
      stdio: ['ignore', outputFd, outputFd],
    });
    closeSync(outputFd);
    this.#childProcess = child;
    this.#exited = once(child, 'exit').then(([status, signal]) => ({ status, signal }));
    // If the spawn fails, `exited` rejects. Attach an empty handler, so that Node.js does not report an
    // unhandled rejection before the caller awaits `exited`.
    this.#exited.catch(() => {});
  }

  /** Waits until the process has exited, and starts it again on the same volume, as a kubelet would. */
  async restart(overrides?: StartOverrides): Promise<void> {
    await this.waitForExit();
    this.start(overrides);
  }

  /** Runs a zk-entrypoint command with the member's environment, as `kubectl exec` does. Throws if it hangs. */
  async run(commandArgs: readonly string[], overrides?: StartOverrides) {
    const { file, args, env } = this.#buildCommand(overrides);
    counts.commandCalls += 1;
    const taggedEnv = { ...env, ...buildProcessTags(this.#options.ensembleDirectory) };
    const options = { env: taggedEnv, extendEnv: false, reject: false, timeout: HANG_TIMEOUT_MS } as const;
    // The command that starts the member ends with the argument `start`. Replace that argument with
    // `commandArgs`.
    const result = await execa(file, [...args.slice(0, -1), ...commandArgs], options);
    if (result.timedOut) throw new Error(`${this.name}: ${result.message}`);
    const { exitCode, stdout, stderr } = result;
    return { exitCode, stdout, stderr };
  }

  #buildCommand({ memberAddresses, launch, env }: StartOverrides = {}): Command {
    const options = this.#options;
    const command = (launch ?? options.launch)({
      id: this.id,
      directory: this.directory,
      memberAddresses: memberAddresses ?? options.memberAddresses,
    });
    return { ...command, env: { ...command.env, ...env } };
  }

  /** Opens the file descriptor that receives the output of the next start. */
  protected openOutput(): number {
    return openSync(this.logFile, 'a');
  }

  /** Resolves when the most recently started process has exited. */
  get exited(): Promise<ProcessExit> {
    return this.#exited;
  }

  /** Waits until the most recently started process has exited. After a timeout, throws with the end of its log. */
  waitForExit(): Promise<ProcessExit> {
    return waitOrThrow(this.#exited, HANG_TIMEOUT_MS, () => `${this.name} to exit:\n${this.readLogTail()}`);
  }

  /** The pid of the started process (zk-entrypoint or java), or undefined after it has exited. */
  get pid(): number | undefined {
    const hasExited = this.#childProcess?.exitCode !== null || this.#childProcess.signalCode !== null;
    return hasExited ? undefined : this.#childProcess?.pid;
  }

  /** Lists the running processes of this member, including orphans whose parent process has exited. */
  processes(): OwnedProcess[] {
    return listOwnedProcesses(this.#options.ensembleDirectory, this.name);
  }

  /** Returns the pid of the member's JVM, or undefined if none is running. */
  jvmPid(): number | undefined {
    return this.pid === undefined ? undefined : this.processes().find(({ name }) => name === 'java')?.pid;
  }

  /** Sends a signal to the started process. Returns false if it has already exited. */
  kill(signal: NodeJS.Signals): boolean {
    return this.pid !== undefined && sendSignal(this.pid, signal);
  }

  /** Sends the `srvr` command and returns the parsed response. */
  async querySrvr(): Promise<SrvrResult> {
    const address = { host: this.host, port: this.port };
    return interpretSrvrResult(
      await sendFourLetterCommand({
        ...address,
        command: 'srvr',
        timeoutMs: SRVR_TIMEOUT_MS,
        maxBytes: 65_536,
      }),
    );
  }

  /** Returns the output of all starts so far. */
  readLog(): string {
    return readFileSync(this.logFile, 'utf8');
  }

  /** Returns the last lines of the output, for error messages. */
  readLogTail(): string {
    return this.readLog().trimEnd().split('\n').slice(-LOG_TAIL_LINES).join('\n');
  }
}
