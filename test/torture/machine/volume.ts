import {
  closeSync,
  cpSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  statfsSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { RESERVE_FILE } from '../../../src/storage/io/free-space.ts';
import { runSystemCommand, tryRunSystemCommand } from './command.ts';

/**
 * The size of each volume's ext4 image. The image is a sparse file, so only written blocks use disk space.
 */
const VOLUME_SIZE_BYTES = 4 * 1024 ** 3;
const FILLER_FILE = 'filler';
/** Calls EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH (linux/ext4.h). Node.js has no ioctl. */
const SHUT_DOWN_SCRIPT = 'open(F, "<", $ARGV[0]) && ioctl(F, 0x8004587d, $flags = pack("L", 2)) or die $!';

/**
 * The persistent volume of one member: a loop-mounted ext4 image, or a plain directory if mounting is not permitted.
 */
export class Volume {
  /** The mount point. */
  readonly path: string;
  readonly isMounted: boolean;
  /** True once the volume has been filled. ZooKeeper may then have left a partial record in its transaction log. */
  hasBeenFull = false;
  /** When the volume was frozen, while it is. */
  frozenSinceMs: number | undefined;
  #imagePath: string;

  constructor({ directory, name, isMounted }: { directory: string; name: string; isMounted: boolean }) {
    this.path = join(directory, name, 'volume');
    this.isMounted = isMounted;
    this.#imagePath = join(directory, `${name}.ext4`);
    mkdirSync(this.path, { recursive: true });
    if (!isMounted) return;
    createImage(this.#imagePath);
    this.#mount();
  }

  fill(): void {
    this.hasBeenFull = true;
    // Ask for more space than is free. fallocate fails, but only after it has filled the volume.
    tryRunSystemCommand('fallocate', '-l', String(VOLUME_SIZE_BYTES), join(this.path, FILLER_FILE));
  }

  /**
   * Moves the files to a tmpfs that has room for only `freeBytes` more. Unlike ext4, it can grow while it is in use without
   * CAP_SYS_RESOURCE. The volume must not be in use.
   */
  shrink(freeBytes: number): void {
    this.hasBeenFull = true;
    this.#moveFiles(() => runSystemCommand('mount', '-t', 'tmpfs', 'tmpfs', this.path));
    const { blocks, bfree, bsize } = statfsSync(this.path);
    this.#resize((blocks - bfree) * bsize + freeBytes);
  }

  /** Expands the volume after `shrink`, as a storage provider does while it is in use. */
  enlarge(): void {
    this.#resize(VOLUME_SIZE_BYTES);
  }

  /** Moves the files back to the ext4 image. The volume must not be in use. */
  endShrink(): void {
    this.#moveFiles(() => runSystemCommand('umount', this.path));
  }

  #resize(bytes: number): void {
    runSystemCommand('mount', '-o', `remount,size=${bytes}`, this.path);
  }

  /** The reserve file is left out, because its size depends on that of the volume. */
  #moveFiles(changeMount: () => void): void {
    const copyPath = `${this.path}.copy`;
    const options = { recursive: true, preserveTimestamps: true };
    cpSync(this.path, copyPath, { ...options, filter: (path) => basename(path) !== RESERVE_FILE });
    this.wipe();
    changeMount();
    cpSync(copyPath, this.path, options);
    // The originals were on disk, so a power loss must not empty the copies.
    runSystemCommand('sync', '-f', this.path);
    rmSync(copyPath, { recursive: true });
  }

  freeSpace(): void {
    rmSync(join(this.path, FILLER_FILE), { force: true });
  }

  /**
   * Makes the file system read-only, as ext4 does after a device error (`errors=remount-ro`). Pending writes
   * are flushed first, because ZooKeeper does not fsync the snapshot that it writes at startup. Without that
   * snapshot, ZooKeeper would refuse to start again.
   */
  makeReadOnly(): void {
    runSystemCommand('sync', '-f', this.path);
    runSystemCommand('mount', '-o', 'remount,abort', this.path);
  }

  /** Stops the file system without writing its cached data or its journal. `repair` makes it usable again. */
  cutPower(): void {
    // The call would otherwise stop the file system of the machine.
    if (statSync(this.path).dev === statSync(dirname(this.path)).dev)
      throw new Error(`${this.path} is not a mount point`);
    runSystemCommand('perl', '-e', SHUT_DOWN_SCRIPT, this.path);
  }

  freeze(): void {
    runSystemCommand('fsfreeze', '-f', this.path);
    this.frozenSinceMs = Date.now();
  }

  thaw(): void {
    this.frozenSinceMs = undefined;
    tryRunSystemCommand('fsfreeze', '-u', this.path);
  }

  /** Runs fsck and remounts the volume, as another node would. The volume must not be in use. */
  repair(): void {
    runSystemCommand('umount', this.path);
    // Another process's mount namespace can keep the failed file system alive, and mount would then reuse it.
    if (runSystemCommand('losetup', '--associated', this.#imagePath) !== '') {
      runSystemCommand('cp', '--sparse=always', this.#imagePath, `${this.#imagePath}.new`);
      renameSync(`${this.#imagePath}.new`, this.#imagePath);
    }
    // fsck.ext4 exits with code 1 when it has corrected errors.
    tryRunSystemCommand('fsck.ext4', '-p', this.#imagePath);
    this.#mount();
  }

  /** Deletes all contents, which simulates a replaced volume. */
  wipe(): void {
    for (const entry of readdirSync(this.path)) rmSync(join(this.path, entry), { recursive: true });
  }

  /** Exchanges the contents of two volumes. Neither may be in use. */
  swapWith(other: Volume): void {
    for (const { path } of [this, other]) runSystemCommand('umount', path);
    const imagePath = this.#imagePath;
    this.#imagePath = other.#imagePath;
    other.#imagePath = imagePath;
    for (const volume of [this, other]) volume.#mount();
  }

  #mount(): void {
    runSystemCommand('mount', '-o', 'loop', this.#imagePath, this.path);
  }
}

function createImage(imagePath: string): void {
  const descriptor = openSync(imagePath, 'w');
  ftruncateSync(descriptor, VOLUME_SIZE_BYTES);
  closeSync(descriptor);
  runSystemCommand(
    'mkfs.ext4',
    '-q',
    '-m',
    '0',
    '-J',
    'size=8',
    '-E',
    'lazy_itable_init=1,lazy_journal_init=1',
    imagePath,
  );
}
