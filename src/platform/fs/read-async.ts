import { constants, promises } from 'node:fs';
import { isNotFoundError } from '../errors.ts';

// These functions read files asynchronously, for use while ZooKeeper runs. If the volume hangs, they block
// only a libuv worker thread, so probes and shutdown are not delayed.

/** Returns the size of a file with its first and last bytes, or undefined if the file cannot be read. */
export async function readHeadAndTailAsync(
  path: string,
  { head: headBytes, tail: tailBytes = 0 }: { head: number; tail?: number },
) {
  const file = await promises.open(path, constants.O_RDONLY | constants.O_NONBLOCK).catch(() => undefined);
  if (file === undefined) return undefined;
  try {
    const { size: fileSizeBytes } = await file.stat();
    const readRange = async (length: number, position: number) => {
      const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, position);
      return buffer.subarray(0, bytesRead);
    };
    const firstBytes = await readRange(Math.min(fileSizeBytes, headBytes), 0);
    return {
      bytes: fileSizeBytes,
      head: firstBytes,
      tail: await readRange(tailBytes, Math.max(0, fileSizeBytes - tailBytes)),
    };
  } catch {
    return undefined;
  } finally {
    await file.close();
  }
}

/** Returns the first MiB of a file as text, or an empty string if the file cannot be read. */
export async function readTextAsync(path: string): Promise<string> {
  return (await readHeadAndTailAsync(path, { head: 1_048_576 }))?.head.toString() ?? '';
}

/** Lists the names in a directory. A missing directory counts as empty, and other errors are thrown. */
export function listNamesAsync(directory: string): Promise<string[]> {
  return promises.readdir(directory).catch((error) => (isNotFoundError(error) ? [] : Promise.reject(error)));
}

/** Reads a file in chunks. Each overwrites the one before, so that a large file leaves no garbage. */
export async function* readChunksAsync(path: string): AsyncGenerator<Uint8Array> {
  const file = await promises.open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const buffer = Buffer.allocUnsafe(1_048_576);
    for (;;) {
      const { bytesRead } = await file.read(buffer, 0, buffer.length, null);
      if (bytesRead === 0) return;
      yield buffer.subarray(0, bytesRead);
    }
  } finally {
    await file.close();
  }
}
