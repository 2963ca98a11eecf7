import type { Workstation } from '../session.ts';
import { createClock } from './clock.ts';
import { createTemporaryFile, openInput, writeOutput } from './files.ts';

/** The first signal stops the command, which then cleans up for a few seconds. Another one exits at once. */
export function watchSignals(): AbortSignal {
  const controller = new AbortController();
  let firstMs = 0;
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.on(signal, () => {
      // Tools such as timeout(1) signal both the process and its group.
      if (controller.signal.aborted && performance.now() - firstMs > 500) process.exit(130);
      firstMs ||= performance.now();
      controller.abort();
    });
  return controller.signal;
}

export function createWorkstation(
  { print, log }: Pick<Workstation, 'print' | 'log'>,
  signal: AbortSignal,
): Workstation {
  const { stdout, stderr } = process;
  return {
    isInteractive: stderr.isTTY === true,
    get screen() {
      const { isTTY, columns, rows } = stdout;
      return isTTY ? { columns, rows, hasColors: stdout.hasColors() } : undefined;
    },
    print,
    log,
    showTransient: (text) => void stderr.write(`\x1b[K${text}\r`),
    writeOutput: (file) => writeOutput(file, signal),
    createTemporaryFile,
    openInput: (path) => openInput(path, signal),
    ...createClock(signal),
  };
}
