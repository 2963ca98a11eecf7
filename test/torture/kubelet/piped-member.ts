import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, constants, existsSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { LocalMember } from '../../support/local-ensemble/member.ts';
import { buildProcessTags, sendSignal } from '../../support/local-ensemble/processes.ts';

/**
 * A member whose stdout and stderr go to a pipe, as they do under a container runtime. A separate reader
 * process copies the output from the pipe to the log file.
 */
export class PipedMember extends LocalMember {
  #logReader: ChildProcess | undefined;
  #readWriteFd = -1;

  protected override openOutput(): number {
    const fifoPath = join(this.directory, 'output.pipe');
    if (!existsSync(fifoPath)) execFileSync('mkfifo', [fifoPath]);
    // Opening one end of a FIFO blocks until the other end is open. Open the FIFO for both reading and
    // writing first, so that the following calls do not block.
    this.#readWriteFd = openSync(fifoPath, constants.O_RDWR | constants.O_NONBLOCK);
    const pipeWriteFd = openSync(fifoPath, constants.O_WRONLY);
    const [pipeReadFd, logFileFd] = [openSync(fifoPath, constants.O_RDONLY), super.openOutput()];
    // Tag the reader process as part of the test run, but not as part of this member. The reader outlives the
    // member's processes, so it would otherwise be reported as a leaked process.
    const env = { ...process.env, ...buildProcessTags(join(this.directory, '..')) };
    this.#logReader = spawn('cat', [], { detached: true, env, stdio: [pipeReadFd, logFileFd, 'ignore'] });
    for (const descriptor of [pipeReadFd, logFileFd]) closeSync(descriptor);
    return pipeWriteFd;
  }

  /**
   * Simulates a container runtime that stops reading logs. It pauses the reader process and fills the pipe,
   * so that the member's next write blocks. Returns a function that resumes the reader.
   */
  stopReading(): () => void {
    const reader = this.#logReader;
    signalReader(reader, 'SIGSTOP');
    try {
      for (;;) writeSync(this.#readWriteFd, `${'.'.repeat(4_095)}\n`);
    } catch {
      // The pipe is full.
    }
    return () => signalReader(reader, 'SIGCONT');
  }

  /**
   * Waits until the reader process has copied all output to the log file. Call this method only after all
   * processes of the member have exited.
   */
  async closeOutput(): Promise<void> {
    const reader = this.#logReader as ChildProcess;
    signalReader(reader, 'SIGCONT');
    const readerExited = once(reader, 'exit');
    closeSync(this.#readWriteFd);
    if (reader.exitCode === null) await readerExited;
  }
}

function signalReader(reader: ChildProcess | undefined, signal: NodeJS.Signals): void {
  if (reader?.pid !== undefined && reader.exitCode === null) sendSignal(reader.pid, signal);
}
