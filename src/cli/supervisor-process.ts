/** Finds a running `zk-entrypoint start` in /proc, so that other commands can use its settings. */
import { lstatSync, readlinkSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { tryOrUndefined } from '../platform/errors.ts';
import { listDirectory, readText } from '../platform/fs/read.ts';
import { type ProcessUser, readProcessUser } from '../platform/process/accounts.ts';
import { CONTROL_SOCKET } from '../platform/process/control-socket.ts';
import type { Variables } from '../util/input.ts';
import type { UserIds } from '../util/user-ids.ts';

export interface SupervisorProcess {
  readonly pid: number;
  /**
   * The environment that the supervisor was started with, including variables that the container's command
   * set. Undefined if it cannot be read.
   */
  readonly variables: Variables | undefined;
  /** The absolute paths of the files that the supervisor was given with --env-file. */
  readonly envFiles: readonly string[] | undefined;
}

interface ProcessEntry {
  readonly pid: number;
  /** The pid of the parent process, or 0 if the parent is outside this container (pid_namespaces(7)). */
  readonly parentPid: number;
  readonly argv: readonly string[];
}

/**
 * Finds the supervisor process when this command is run in its container with `kubectl exec` or `docker
 * exec`. Returns undefined unless exactly one supervisor is found.
 *
 * The container runtime starts the supervisor and this command separately, so they have no common ancestor in
 * the container. A supervisor that does share an ancestor with this command, as on a developer's machine, is
 * ignored.
 */
export function findContainerSupervisor(
  procDir = '/proc',
  selfPid = process.pid,
): SupervisorProcess | undefined {
  const processes = readProcesses(procDir);
  const findOldestAncestor = (pid: number) => listAncestors(pid, processes).at(-1) ?? pid;
  const [supervisor, secondSupervisor] = listSupervisors(processes).filter(
    ({ pid }) => findOldestAncestor(pid) !== findOldestAncestor(selfPid),
  );
  if (supervisor === undefined || secondSupervisor !== undefined) return undefined;
  return inspectSupervisor(supervisor, processes, procDir, selfPid);
}

/**
 * Finds a supervisor that the same user has started in another terminal, by comparing its HOME variable with
 * `home`. Returns undefined unless exactly one supervisor matches.
 */
export function findUserSupervisor(
  home: string,
  procDir = '/proc',
  selfPid = process.pid,
): SupervisorProcess | undefined {
  const processes = readProcesses(procDir);
  const [supervisor, secondSupervisor] = listSupervisors(processes)
    .map((entry) => inspectSupervisor(entry, processes, procDir, selfPid))
    .filter((candidate) => candidate?.variables?.['HOME'] === home);
  return secondSupervisor === undefined ? supervisor : undefined;
}

/**
 * Returns the user of the member's running supervisor. That is not ZK_USER unless the supervisor was started as root.
 * Its control socket tells it from the supervisors of other members on this machine.
 */
export function findSupervisorUser(confDir: string): ProcessUser | undefined {
  const owner = tryOrUndefined(() => lstatSync(join(confDir, CONTROL_SOCKET)).uid);
  if (owner === undefined) return undefined;
  return listSupervisors(readProcesses('/proc'))
    .map(({ pid }) => readProcessUser(pid))
    .find((user) => user?.uid === owner);
}

function listSupervisors(processes: readonly ProcessEntry[]): ProcessEntry[] {
  const candidates = processes.filter(({ argv }) => getStartArgs(argv) !== undefined);
  // An init process such as tini also has `zk-entrypoint start` in its arguments. The real supervisor is its
  // descendant, so skip every candidate that is an ancestor of another candidate.
  const ancestorPids = candidates.flatMap(({ pid }) => listAncestors(pid, processes));
  return candidates.filter(({ pid }) => !ancestorPids.includes(pid));
}

/** Reads the settings of a supervisor. Returns undefined if it belongs to another container. */
function inspectSupervisor(
  { pid, argv }: ProcessEntry,
  processes: readonly ProcessEntry[],
  procDir: string,
  selfPid: number,
): SupervisorProcess | undefined {
  // If the supervisor's environment cannot be read, read the environment of its child, the JVM. The kernel
  // hides the environment of a process that has dropped root privileges, even from its new user (ptrace(2)).
  // The JVM is started after the privileges are dropped, so its environment is readable. The JVM has the
  // supervisor's working directory and variables, except for variables that may contain secrets.
  const childPids = processes.filter(({ parentPid }) => parentPid === pid).map((child) => child.pid);
  const [processDetails] = [pid, ...childPids].flatMap(
    (candidate) => readProcessDetails(`${procDir}/${candidate}`) ?? [],
  );
  if (processDetails === undefined) return { pid, variables: undefined, envFiles: undefined };
  // A different mount namespace means that the supervisor runs in another container. Its process is visible
  // here if the pod sets shareProcessNamespace.
  if (processDetails.mountNamespace !== readMountNamespace(`${procDir}/${selfPid}`)) return undefined;
  const { values } = parseArgs({
    args: [...(getStartArgs(argv) ?? [])],
    options: { 'env-file': { type: 'string', multiple: true } },
    strict: false,
  });
  const envFiles = (values['env-file'] ?? []).filter((file) => typeof file === 'string');
  return {
    pid,
    variables: processDetails.variables,
    envFiles: envFiles.map((file) => resolve(processDetails.cwd, file)),
  };
}

/** Lists all visible processes, or none if there is no /proc. A process that exits during the scan is skipped. */
function readProcesses(procDir: string): ProcessEntry[] {
  const entries = tryOrUndefined(() => listDirectory(procDir, (name) => /^\d+$/.test(name))) ?? [];
  return entries.flatMap(({ name }) => {
    const entry = tryOrUndefined(() => {
      // The parent pid follows the command name and the state. The command name is in parentheses and can
      // contain any character, so match from the last ")" (proc_pid_stat(5)).
      const stat = readText(`${procDir}/${name}/stat`);
      const [, parentPid] = /\) \S (\d+)[^)]*$/.exec(stat) ?? [];
      const argv = readText(`${procDir}/${name}/cmdline`).split('\0').slice(0, -1);
      return { pid: Number(name), parentPid: Number(parentPid), argv };
    });
    return entry ?? [];
  });
}

/** Returns the pids of a process's ancestors in this pid namespace, starting with its parent. */
function listAncestors(pid: number, processes: readonly ProcessEntry[]): number[] {
  const findParent = (child: number) => processes.find((entry) => entry.pid === child)?.parentPid;
  const pidChain = [pid];
  let parentPid = findParent(pid);
  while (parentPid && !pidChain.includes(parentPid)) {
    pidChain.push(parentPid);
    parentPid = findParent(parentPid);
  }
  return pidChain.slice(1);
}

/** Returns the arguments after `zk-entrypoint start`, or undefined for any other command line. */
function getStartArgs(argv: readonly string[]): readonly string[] | undefined {
  const programIndex = argv.findIndex(
    (arg, index) => basename(arg) === 'zk-entrypoint' && argv[index + 1] === 'start',
  );
  return programIndex === -1 ? undefined : argv.slice(programIndex + 2);
}

function readProcessDetails(processDir: string) {
  return tryOrUndefined(() =>
    runAsUser(statSync(processDir), () => ({
      variables: parseEnviron(readText(`${processDir}/environ`)),
      cwd: readlinkSync(`${processDir}/cwd`),
      mountNamespace: readMountNamespace(processDir),
    })),
  );
}

function readMountNamespace(processDir: string): string {
  return readlinkSync(`${processDir}/ns/mnt`);
}

/**
 * Runs an action with the effective uid and gid of another user, in order to read that user's files in /proc.
 * Root in a container usually cannot read them directly, because it lacks CAP_SYS_PTRACE.
 */
function runAsUser<T>({ uid, gid }: UserIds, action: () => T): T {
  if (uid === 0 || process.geteuid?.() !== 0) return action();
  try {
    process.setegid?.(gid);
    process.seteuid?.(uid);
    return action();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(0);
  }
}

function parseEnviron(environ: string): Variables {
  const pairs = environ.split('\0').map((pair) => /^([^=]+)=(.*)$/s.exec(pair));
  return Object.fromEntries(pairs.flatMap((pair) => (pair === null ? [] : [[pair[1], pair[2]]])));
}
