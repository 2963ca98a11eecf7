import type { Settings } from '../../config/settings/table.ts';
import { createFinding, type Finding } from '../../findings/finding.ts';
import { detectPlatform } from '../../platform/detect-platform.ts';
import { describeErrno } from '../../platform/errors.ts';
import { chownTree, UnsafeChownError } from '../../platform/fs/chown.ts';
import { findAccount, isRoot, type ProcessUser } from '../../platform/process/accounts.ts';
import { selectPlatformAdvice } from '../../util/platform-advice.ts';
import type { UserIds } from '../../util/user-ids.ts';

/** What another image writes too, possibly as root, if the user goes back to it for a while. */
export const SHARED_ENTRIES = ['version-2', 'myid'];

/**
 * The options with which the `start` command loads its configuration. They make the process switch from root to
 * ZK_USER. If the configuration is valid, the directories are first chowned to that user.
 */
export const CHOWN_AND_DROP_PRIVILEGES = { dropPrivileges: switchToZooKeeperUser };

/**
 * The configuration loading options for commands that chown no directory. They switch from root to the user of the
 * running supervisor, so that they can reach it and it can use their files, or else to ZK_USER.
 */
export const DROP_PRIVILEGES = {
  dropPrivileges(
    settings: Settings,
    _areSettingsValid: boolean,
    findRunningUser: () => ProcessUser | undefined,
  ) {
    const user = isRoot() ? findRunningUser() : undefined;
    // Only ZK_USER can make a command stay root.
    return user === undefined || user.uid === 0
      ? switchToZooKeeperUser(settings, false)
      : setProcessUser(user);
  },
};

/**
 * Chowns the directories to ZK_USER if `shouldChown` is true, and then drops root privileges permanently. No other work
 * is done as root, so no later file access or network request can be exploited to gain root. The function does nothing
 * if the process is not root.
 */
function switchToZooKeeperUser(settings: Settings, shouldChown: boolean): Finding[] {
  if (!isRoot()) return [];
  const user = findAccount(settings.user);
  if (user === undefined) return [createUnknownUserFinding(settings.user)];
  if (user.uid === 0) return [];
  const { confDir, dataDir, dataLogDir, logDir, tlsWorkDir } = settings;
  const directories = new Set([confDir, dataDir, dataLogDir, logDir, tlsWorkDir]);
  const chownFindings = shouldChown ? [...directories].flatMap((path) => chownDirectory(path, user)) : [];
  return [...chownFindings, ...setProcessUser(user)];
}

/** Chowns a directory tree. System errors, such as a missing CAP_CHOWN, are ignored here, because the later access check reports them. */
function chownDirectory(path: string, user: UserIds): Finding[] {
  try {
    chownTree(path, user, SHARED_ENTRIES);
    return [];
  } catch (error) {
    if (!(error instanceof UnsafeChownError)) return [];
    return [
      createFinding('ZK-VOLUME-040', {
        subject: error.path,
        problem: `the path ${error.message}, so it is not chowned to uid ${user.uid}`,
        remedy: `delete this link or file from its directory, or run the container as that user: ${formatRunAsAdvice(user)}`,
      }),
    ];
  }
}

function setProcessUser(user: ProcessUser): Finding[] {
  try {
    process.setgroups?.(user.groups ?? [user.gid]);
    process.setgid?.(user.gid);
    process.setuid?.(user.uid);
    return [];
  } catch (error) {
    return [
      createFinding('ZK-VOLUME-042', {
        subject: 'ZK_USER',
        problem: `the process cannot switch to uid ${user.uid}, gid ${user.gid}: the operation ${describeErrno(error)}`,
        remedy: `set ${formatRunAsAdvice(user)}, so that the container does not start as root`,
      }),
    ];
  }
}

function formatRunAsAdvice({ uid, gid }: UserIds): string {
  return selectPlatformAdvice(detectPlatform(), {
    kubernetes: `runAsUser: ${uid} and fsGroup: ${gid} in the pod's securityContext`,
    docker: `user: "${uid}:${gid}" in the service`,
    machine: `uid ${uid} and gid ${gid} for the process`,
  });
}

function createUnknownUserFinding(user: string): Finding {
  return createFinding('ZK-SETTING-001', {
    subject: 'ZK_USER',
    problem: `the user "${user}" does not exist, and ZooKeeper must not run as root by accident`,
    remedy: 'set ZK_USER to an existing user, to a uid such as 1000, or to root if you really want root',
  });
}
