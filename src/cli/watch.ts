/** The terminal handling of `--watch`. */
import { formatScreen } from '../util/fit-screen.ts';
import { print } from './output.ts';

/** Makes a signal end the command with exit code 0. The returned function tells whether anyone still reads the output. */
export function startWatching(): () => boolean {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, () => process.exit(0));
  let isStdoutOpen = true;
  process.stdout.once('error', () => {
    isStdoutOpen = false;
  });
  return () => isStdoutOpen;
}

export function redrawScreen(text: string): void {
  print(formatScreen(text, process.stdout));
}
