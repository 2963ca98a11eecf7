import type { UserIds } from '../../util/user-ids.ts';
import { isValidUidOrGid } from '../../util/user-ids.ts';
import { tryReadText } from '../fs/read.ts';

/** Checks whether this process runs as root. It uses the effective uid, which determines file access. */
export function isRoot(): boolean {
  return process.geteuid?.() === 0;
}

/**
 * Resolves a user name, a uid (`1000`) or a uid and gid (`1000:1000`) with the help of the passwd file.
 * Returns undefined for an unknown user name.
 */
export function findAccount(user: string, passwdFile = '/etc/passwd'): UserIds | undefined {
  const [, uid, gid] = /^(\d+)(?::(\d+))?$/.exec(user) ?? [];
  // A minimal image may have no passwd file.
  const passwdText = tryReadText(passwdFile) ?? '';
  const entries = passwdText.split('\n').map((line) => line.split(':'));
  const entry = entries.find((line) => line[uid === undefined ? 0 : 2] === (uid ?? user));
  if (uid !== undefined) return { uid: Number(uid), gid: Number(gid ?? entry?.[3] ?? 0) };
  const [, , entryUid, entryGid] = entry ?? [];
  return isValidUidOrGid(entryUid) && isValidUidOrGid(entryGid)
    ? { uid: Number(entryUid), gid: Number(entryGid) }
    : undefined;
}

export interface ProcessUser extends UserIds {
  /** The supplementary groups, such as a pod's fsGroup. */
  readonly groups?: readonly number[];
}

/** Returns the user of a process (proc_pid_status(5)), or undefined if it has exited. */
export function readProcessUser(pid: number): ProcessUser | undefined {
  const lines = tryReadText(`/proc/${pid}/status`)?.split('\n') ?? [];
  const readIds = (field: string) =>
    lines
      .find((line) => line.startsWith(field))
      ?.match(/\d+/g)
      ?.map(Number) ?? [];
  const [uid] = readIds('Uid:');
  const [gid] = readIds('Gid:');
  return uid === undefined || gid === undefined ? undefined : { uid, gid, groups: readIds('Groups:') };
}
