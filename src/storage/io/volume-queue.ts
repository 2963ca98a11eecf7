import { readdir, statfs } from 'node:fs';
import { promisify } from 'node:util';
import { withTimeout } from '../../platform/clock.ts';

const READ_TIMEOUT_MS = 250;

const lastTaskByQueue: Record<'read' | 'write', Promise<unknown>> = {
  read: Promise.resolve(),
  write: Promise.resolve(),
};

/**
 * Runs a file system task after all earlier tasks in the same queue (read or write) have finished. If the
 * volume hangs, each queue then blocks only one of libuv's worker threads.
 */
export function enqueueVolumeTask<Result>(
  queue: keyof typeof lastTaskByQueue,
  task: () => Promise<Result>,
): Promise<Result> {
  const result = lastTaskByQueue[queue].then(task);
  lastTaskByQueue[queue] = result.catch(() => undefined);
  return result;
}

/**
 * Waits until file system calls on the directories return, whether or not they succeed. Call this function
 * before inspecting a volume, because the inspection is synchronous and would freeze the supervisor if the
 * volume hangs.
 */
export function waitUntilVolumeResponds(...directories: readonly string[]): Promise<boolean> {
  return enqueueVolumeTask('read', async () => {
    for (const directory of new Set(directories))
      await promisify(statfs)(directory)
        .then(() => promisify(readdir)(`${directory}/version-2`))
        .catch(() => undefined);
    return true;
  });
}

/**
 * Returns a function that reads a value from a volume without ever hanging. If the read is slow or fails, the function
 * returns the previous value. At most one read is queued.
 */
export function createVolumeReader<Value>(read: () => Promise<Value>): () => Promise<Value | undefined> {
  let latest: Value | undefined;
  let pendingRead: Promise<void> | undefined;
  let isOverdue = false;
  return async () => {
    pendingRead ??= enqueueVolumeTask('read', async () => {
      latest = await read().catch(() => latest);
      pendingRead = undefined;
      isOverdue = false;
    });
    if (isOverdue) return latest;
    await withTimeout(READ_TIMEOUT_MS, pendingRead, undefined);
    isOverdue = pendingRead !== undefined;
    return latest;
  };
}
