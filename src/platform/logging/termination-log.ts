import { constants, ftruncateSync, openSync, writeFileSync } from 'node:fs';
import { describeErrno, errorCode } from '../errors.ts';
import { withDescriptor } from '../fs/read.ts';

/**
 * Writes the container's termination message to the file that the kubelet reads. This function never creates
 * the file, blocks or throws. On failure it returns a description, such as "is a directory", that can follow
 * the path in a message. A missing file is normal outside Kubernetes and is not reported.
 */
export function writeTerminationLog(path: string, message: string): string | undefined {
  try {
    // Do not follow symlinks: if startup failed early, this process is still root and could overwrite a
    // system file.
    const flags = constants.O_WRONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
    withDescriptor(openSync(path, flags), (descriptor) => {
      ftruncateSync(descriptor);
      writeFileSync(descriptor, message);
    });
    return undefined;
  } catch (error) {
    return errorCode(error) === 'ENOENT' ? undefined : describeErrno(error);
  }
}
