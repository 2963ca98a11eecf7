/** What a command tells the user before it changes something, and while it takes long. */
import { formatSize } from '../util/units.ts';
import type { Ensemble } from './cluster/select-ensemble.ts';
import type { DataFile, Session, Workstation } from './session.ts';

const COUNTDOWN_SECONDS = 10;
const PROGRESS_INTERVAL_MS = 5_000;

export interface ChangeFlags {
  readonly dryRun?: true;
  readonly yes?: true;
}

export function announceTarget({ cluster, log }: Session, { statefulSet, namedPod }: Ensemble): void {
  const context = cluster.context || '(none)';
  log(`Ensemble ${statefulSet || namedPod} in namespace ${cluster.namespace}, context ${context}`);
}

/**
 * Says what will be lost, and gives a person in a terminal time to press Ctrl-C. It never asks, because scripts give no
 * answer. Returns true if it has waited, so that the caller can repeat its checks.
 */
export async function announceLoss(session: Workstation, loss: string, flags: ChangeFlags): Promise<boolean> {
  session.log(loss);
  if (flags.dryRun || flags.yes || !session.isInteractive) return false;
  session.log(
    `Starting in ${COUNTDOWN_SECONDS} seconds. Press Ctrl-C to cancel, or add --yes to start at once.`,
  );
  for (let seconds = COUNTDOWN_SECONDS; seconds > 0; seconds -= 1) {
    session.showTransient(`${seconds} `);
    await session.sleep(1_000);
  }
  session.showTransient('');
  return true;
}

/** Returns a view of the file that reports every few seconds how much has been read or written. */
export function withProgress(session: Workstation, file: DataFile, label: string): DataFile {
  let bytes = 0;
  let reportedMs = session.now();
  const count = (chunk: Uint8Array, total: string) => {
    bytes += chunk.length;
    if (session.now() - reportedMs < PROGRESS_INTERVAL_MS) return;
    reportedMs = session.now();
    session.log(`${label}: ${formatSize(bytes)}${total}`);
  };
  return {
    get size() {
      return file.size;
    },
    async *read() {
      const total = ` of ${formatSize(file.size)}`;
      for await (const chunk of file.read()) {
        yield chunk;
        count(chunk, total);
      }
    },
    append(chunk) {
      file.append(chunk);
      count(chunk, '');
    },
    close: () => file.close(),
  };
}

const REPEAT_INTERVAL_MS = 30_000;

/**
 * Returns a function that prints what a command waits for, when that changes and twice a minute. A reason can end in a
 * duration and the progress, which are updated every few seconds.
 */
export function createWaitReporter(session: Workstation): (reason: string) => void {
  const omitProgress = (reason: string) => reason.replace(/ for \d+ (s|min|h)\b.*/, '');
  let last = { reason: '', sinceMs: 0, printedMs: 0 };
  return (reason) => {
    const nowMs = session.now();
    const intervalMs = reason === last.reason ? REPEAT_INTERVAL_MS : PROGRESS_INTERVAL_MS;
    if (omitProgress(reason) !== omitProgress(last.reason)) {
      last = { reason, sinceMs: nowMs, printedMs: nowMs };
      session.print(`waiting: ${reason}`);
    } else if (nowMs - last.printedMs >= intervalMs) {
      last = { ...last, reason, printedMs: nowMs };
      session.print(`still waiting after ${Math.round((nowMs - last.sinceMs) / 1_000)} s: ${reason}`);
    }
  };
}
