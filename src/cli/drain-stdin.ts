import { fstatSync } from 'node:fs';
import { tryOrUndefined } from '../platform/errors.ts';

const RESTORE_STEPS_THAT_READ_STDIN = ['plan', 'stage', 'upload'];
const IDLE_TIMEOUT_MS = 10_000;
/**
 * How much unread standard input is discarded at most, because the input may be endless. The limit does not
 * apply to the backup and restore commands, whose archives can have any size.
 */
const MAX_NON_ARCHIVE_INPUT_BYTES = 268_435_456;

/**
 * Reads and discards the rest of standard input before the process exits, even if the command has failed.
 * This applies only to commands that take their input from there.
 *
 * Otherwise `kubectl exec -i` hangs forever if more than about 100 KiB of input is left unread (containerd
 * 1.6 to 2.1).
 */
export async function drainStdin(args: readonly string[]): Promise<void> {
  const hasStdinArgument = args.some(
    (arg, index) => /^(--(?!to=)[a-z-]+=)?(-|\/dev\/stdin)$/.test(arg) && args[index - 1] !== '--to',
  );
  const readsStdin =
    hasStdinArgument ||
    args[0] === 'backup-step' ||
    (args[0] === 'restore-step' && RESTORE_STEPS_THAT_READ_STDIN.includes(args[1] ?? ''));
  const stdinStats = readsStdin && args[0] !== 'start' ? tryOrUndefined(() => fstatSync(0)) : undefined;
  if (!(stdinStats?.isFIFO() || stdinStats?.isSocket())) return;
  const { stdin } = process;
  if (stdin.readableEnded || stdin.destroyed) return;
  let bytesLeft = /^(backup|restore)/.test(args[0] ?? '')
    ? Number.POSITIVE_INFINITY
    : MAX_NON_ARCHIVE_INPUT_BYTES;
  await new Promise<void>((resolve) => {
    const idleTimer = setTimeout(resolve, IDLE_TIMEOUT_MS);
    const discardAvailableInput = () => {
      for (let chunk = stdin.read(); chunk !== null; chunk = stdin.read()) bytesLeft -= chunk.length;
      if (bytesLeft < 0) resolve();
      idleTimer.refresh();
    };
    stdin.on('readable', discardAvailableInput).once('end', resolve).once('error', resolve);
    discardAvailableInput();
  });
}
