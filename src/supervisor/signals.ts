import { constants } from 'node:os';
import { getErrorMessage } from '../platform/errors.ts';
import { throttleLog } from '../platform/logging/throttle.ts';
import type { Lifecycle } from './lifecycle/lifecycle.ts';
import { caughtSignals } from './lifecycle/signals.ts';

/** The signals that the supervisor handles and that exist on this operating system. */
const supportedSignals = caughtSignals.filter((signal) => signal in constants.signals);

/**
 * Passes signals and uncaught errors to the lifecycle state machine. Call this function before the first event loop
 * iteration, so that signals that arrived while the program was loading are handled too. Handling SIGUSR1 also prevents
 * Node from starting its debugger.
 */
export function installSignalHandlers(
  lifecycle: Pick<Lifecycle, 'handleSignal' | 'handleInternalError'>,
): void {
  for (const signal of supportedSignals) process.on(signal, () => lifecycle.handleSignal(signal));
  const reportBug = throttleLog((message) => lifecycle.handleInternalError(message));
  process.on('uncaughtException', (error) => reportBug(getErrorMessage(error)));
  process.on('unhandledRejection', (error) => reportBug(getErrorMessage(error)));
}

/** Sends Node's process warnings to the log. By default Node writes them to stderr, which blocks if the stream has no reader. */
export function forwardNodeWarnings(logWarning: (warning: string) => void): void {
  process.removeAllListeners('warning');
  process.on('warning', ({ name, message }) => logWarning(`Node.js warning: ${name}: ${message}`));
}

/**
 * Keeps signals from terminating the process before the supervisor has installed its handlers. Only the
 * single-executable build calls this function. In the npm package, the launcher script ignores early signals instead.
 */
export function ignoreEarlySignals(): void {
  for (const signal of supportedSignals) process.on(signal, () => undefined);
}
