import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

/** A process that belongs to a local ensemble. */
export interface OwnedProcess {
  readonly pid: number;
  /** The process name from /proc/<pid>/comm, such as `node` or `java`. */
  readonly name: string;
}

/**
 * Every process of an ensemble has these environment variables, set to the ensemble's directory and the
 * member's name. Child processes inherit them, so the cleanup can find every process through /proc.
 */
const ENSEMBLE_TAG_VARIABLE = 'LOCAL_ENSEMBLE';
const MEMBER_TAG_VARIABLE = 'LOCAL_MEMBER';
const KILL_TIMEOUT_MS = 10_000;
const POLL_INTERVAL_MS = 20;

/**
 * Returns the environment variables that mark a process as part of an ensemble, and optionally of one member.
 * `listOwnedProcesses` finds the process and its descendants by these variables.
 */
export function buildProcessTags(ensembleDirectory: string, memberName?: string): Record<string, string> {
  return {
    [ENSEMBLE_TAG_VARIABLE]: ensembleDirectory,
    ...(memberName === undefined ? {} : { [MEMBER_TAG_VARIABLE]: memberName }),
  };
}

/** Lists the running processes of the ensemble in a directory, or of one member. It reads /proc, so it needs Linux. */
export function listOwnedProcesses(ensembleDirectory: string, memberName?: string): OwnedProcess[] {
  const expectedEnvEntries = Object.entries(buildProcessTags(ensembleDirectory, memberName)).map(
    ([name, value]) => `${name}=${value}`,
  );
  const hasAllTags = (pid: string) => {
    const environment = readProcFile(`/proc/${pid}/environ`).split('\0');
    return expectedEnvEntries.every((tag) => environment.includes(tag));
  };
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name) && Number(name) !== process.pid)
    .filter(hasAllTags)
    .filter((pid) => !isZombie(pid))
    .map((pid) => ({ pid: Number(pid), name: readProcFile(`/proc/${pid}/comm`).trim() }));
}

/** Kills all processes of an ensemble or of one member, and waits until they are gone. */
export async function killAll(ensembleDirectory: string, memberName?: string): Promise<void> {
  const deadlineMs = Date.now() + KILL_TIMEOUT_MS;
  const listPids = () => listOwnedProcesses(ensembleDirectory, memberName).map(({ pid }) => pid);
  for (let pids = listPids(); pids.length > 0; pids = listPids()) {
    for (const pid of pids) sendSignal(pid, 'SIGKILL');
    if (Date.now() > deadlineMs) throw new Error(`these processes could not be killed: ${pids.join(', ')}`);
    await sleep(POLL_INTERVAL_MS);
  }
}

/** Kills all processes of the ensemble in a directory, and removes the directory. */
export async function cleanUpEnsemble(ensembleDirectory: string): Promise<void> {
  await killAll(ensembleDirectory);
  rmSync(ensembleDirectory, { recursive: true, force: true, maxRetries: 5 });
}

/** Sends a signal. Returns false if the process no longer exists. */
export function sendSignal(pid: number, signal: NodeJS.Signals): boolean {
  try {
    return process.kill(pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return false;
    throw error;
  }
}

function isZombie(pid: string): boolean {
  return readStatFields(pid)[0] === 'Z';
}

/** Returns the fields of /proc/<pid>/stat after the process name, which may contain spaces and parentheses. */
function readStatFields(pid: string): string[] {
  return readProcFile(`/proc/${pid}/stat`).split(') ').at(-1)?.split(' ') ?? [];
}

/** Reads a file in /proc. Returns an empty string if the process has exited or belongs to another user. */
function readProcFile(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
