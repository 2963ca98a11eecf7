import type { Session } from '../operations/session.ts';

const CHECK_INTERVAL_MS = 5_000;

/** Runs `action`, and calls `findReason` every few seconds meanwhile. If that returns an error, it aborts the action's signal with it. */
export async function runWatched<T>(
  session: Session,
  findReason: () => Promise<Error | undefined>,
  action: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const { signal } = controller;
  const watch = async () => {
    while (!signal.aborted) {
      await session.sleep(CHECK_INTERVAL_MS, signal);
      const reason = await findReason();
      if (reason !== undefined) controller.abort(reason);
    }
  };
  const watching = watch().catch((error) => controller.abort(error));
  try {
    return await action(signal);
  } finally {
    controller.abort();
    await watching;
  }
}
