/** A ZooKeeper version. */
export interface ZooKeeperVersion {
  readonly major: number;
  readonly minor: number;
  readonly patch: number;
}

/**
 * The newest ZooKeeper version that zk-entrypoint was tested with. After you raise it,
 * test/unit/zookeeper/releases.test.ts lists everything else to update.
 */
export const NEWEST_TESTED_VERSION: ZooKeeperVersion = { major: 3, minor: 10, patch: 0 };

/** The ZooKeeper version of the default image. zk-entrypoint assumes it if it finds no installation. */
export const DEFAULT_VERSION: ZooKeeperVersion = { major: 3, minor: 9, patch: 7 };

/**
 * A placeholder patch number for a version that is given without one. `3.9` is treated as the newest 3.9.x release.
 */
const LATEST_PATCH_PLACEHOLDER = 99;

/**
 * Parses a version such as `3.9.3`. A version without a patch number, such as `3.9`, means the newest 3.9.x release.
 * Returns undefined for any other text.
 */
export function parseZooKeeperVersion(text: string): ZooKeeperVersion | undefined {
  const [, major, minor, patch] = /^(\d+)\.(\d+)(?:\.(\d+))?$/.exec(text.trim()) ?? [];
  if (major === undefined || minor === undefined) return undefined;
  return {
    major: Number(major),
    minor: Number(minor),
    patch: patch === undefined ? LATEST_PATCH_PLACEHOLDER : Number(patch),
  };
}

/** Formats a version as `3.9.3`, or as `3.9` if it stands for the newest patch. */
export function formatZooKeeperVersion({ major, minor, patch }: ZooKeeperVersion): string {
  return patch === LATEST_PATCH_PLACEHOLDER ? `${major}.${minor}` : `${major}.${minor}.${patch}`;
}

/**
 * Returns a negative number if `a` is older than `b`, zero if they are equal, and a positive number
 * otherwise.
 */
export function compareZooKeeperVersions(a: ZooKeeperVersion, b: ZooKeeperVersion): number {
  return a.major - b.major || a.minor - b.minor || a.patch - b.patch;
}

/** Checks whether the version is `since` (such as `3.5.0`) or newer. */
export function isAtLeast(version: ZooKeeperVersion, since: string): boolean {
  const minimumVersion = parseZooKeeperVersion(since);
  if (minimumVersion === undefined) throw new Error(`invalid version: ${since}`);
  return compareZooKeeperVersions(version, minimumVersion) >= 0;
}

/**
 * Checks whether a version includes a change that was backported to several release lines. `firstVersions` lists the
 * first version with the change in each release line, oldest first, such as 3.7.2, 3.8.5 and 3.9.0. Every version
 * after the last entry includes the change.
 */
export function includesChange(version: ZooKeeperVersion, firstVersions: readonly string[]): boolean {
  const lastListedVersion = firstVersions.at(-1);
  const releaseLinePrefix = `${version.major}.${version.minor}.`;
  return firstVersions.some(
    (firstVersion) =>
      (firstVersion === lastListedVersion || firstVersion.startsWith(releaseLinePrefix)) &&
      isAtLeast(version, firstVersion),
  );
}

/**
 * Checks whether `reader` is known to read the data that `writer` wrote. An older release line may be unable to, but
 * 3.10 has the same snapshots and transactions as 3.9 (FileSnap, SerializeUtils).
 */
export function canReadDataOf(reader: ZooKeeperVersion, writer: ZooKeeperVersion): boolean {
  return !isNewerReleaseLine(writer, reader) || (isAtLeast(reader, '3.9.0') && !isAtLeast(writer, '3.11.0'));
}

/** Checks whether `a` is from a later release line than `b`, as 3.9.x is later than 3.8.x. */
export function isNewerReleaseLine(a: ZooKeeperVersion, b: ZooKeeperVersion): boolean {
  return compareZooKeeperVersions({ ...a, patch: 0 }, { ...b, patch: 0 }) > 0;
}
