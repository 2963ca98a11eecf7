import { readdir, statfs } from 'node:fs';
import { promisify } from 'node:util';

const lastTaskByQueue: Record<'read' | 'write', Promise<unknown>> = {
  read: Promise.resolve(),
  write: Promise.resolve(),
};

/**
 * Runs a file system task after all earlier tasks in the same queue (read or write) have finished. If the
 * volume hangs, each queue then blocks only one of libuv's four worker threads. The other two threads stay
 * available for the disk space monitor and the logger.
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
