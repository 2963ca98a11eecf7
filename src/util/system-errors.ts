/**
 * The texts for file system errors, by errno name (errno(3)). Each entry has up to three parts:
 * 1. A description that follows the path in a message, as in "/data does not exist".
 * 2. What the user can do if the error occurs during a write.
 * 3. The strerror(3) text with which the JVM reports the error. That text is always English, because the
 *    supervisor sets the JVM's locale.
 */
export const systemErrors: Readonly<
  Record<string, readonly [description: string, remedy?: string, strerror?: string]>
> = {
  ENOENT: ['does not exist', 'choose a path where directories can be created'],
  EACCES: ['may not be accessed by this user'],
  EPERM: ['may not be changed by this user'],
  EISDIR: ['is a directory', 'choose another path, or move that directory away'],
  ENOTDIR: [
    'has a parent path that is not a directory',
    'remove the file that is in the way, or choose another path',
  ],
  ELOOP: ['is a loop of symbolic links', 'correct the link, or choose another path'],
  EEXIST: ['already exists', 'remove the entry at that path, or choose another path'],
  EROFS: [
    'is on a read-only file system',
    'mount a writable volume there, or check the log of the node if it was writable before (a device error makes a volume read-only)',
    'Read-only file system',
  ],
  ENOSPC: [
    'is on a full file system',
    'free space on that volume or expand it (in the chart, with persistence.expandTo)',
    'No space left on device',
  ],
  EDQUOT: [
    'is on a file system with an exhausted quota',
    'free space under that quota or raise it',
    'Disk quota exceeded',
  ],
  EPIPE: ['was closed by its reader', 'make sure that the reader consumes all output'],
  EFBIG: [
    'would exceed the file size limit of this process',
    'raise the file size limit (ulimit -f)',
    'File too large',
  ],
  EBUSY: [
    'is a mount point and cannot be replaced',
    'use the ZK_ variables instead of mounting a single file there',
  ],
  ESTALE: [
    'was removed on the file server (stale file handle)',
    'check the server of that file system, and mount it again',
    'Stale file handle',
  ],
  EIO: [
    'cannot be read or written: the device reports an error',
    'check the device and the log of the node',
    'Input/output error',
  ],
  EUCLEAN: [
    'is on a corrupt file system',
    'check the log of the node, and run fsck while the file system is not in use',
    'Structure needs cleaning',
  ],
};

/** Checks whether a message of zk-entrypoint or the JVM says that a volume is full. */
export function mentionsFullVolume(message: string): boolean {
  return ['ENOSPC', 'EDQUOT'].some((code) => {
    const [description, , strerror] = systemErrors[code] ?? [];
    return [description, strerror].some((text) => text !== undefined && message.includes(text));
  });
}
