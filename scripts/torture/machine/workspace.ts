import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { killAll } from '../../lib/local-ensemble/processes.ts';
import { startWatchdog } from '../../lib/local-ensemble/start-watchdog.ts';
import { tryRun } from './command.ts';
import { removeNetwork } from './network.ts';

/**
 * The resources of one torture run: its temporary directory, and a numeric id that makes its network names
 * unique.
 */
export interface Workspace {
  readonly folder: string;
  readonly run: number;
}

/** The options for the output and the cleanup of a run. */
export interface ReportOptions {
  /**
   * If true, the directory of the run is removed even if the run failed. By default, it is kept for
   * debugging.
   */
  readonly alwaysCleanUp?: true;
  print(line: string): void;
}

/**
 * Runs `action` with a new temporary directory, and then removes the processes, mounts and network of the
 * run. If the run found a violation, the directory is kept for debugging, and the result includes its path.
 */
export async function withWorkspace<Outcome extends { readonly violations: readonly unknown[] }>(
  { alwaysCleanUp, print }: ReportOptions,
  action: (workspace: Workspace) => Promise<Outcome>,
): Promise<Outcome & { readonly folder: string | undefined }> {
  const workspace = { folder: mkdtempSync(join(tmpdir(), 'zk-torture-')), run: process.pid & 0xffff };
  const stopWatchdog = startWatchdog(
    workspace.folder,
    new URL('watchdog.ts', import.meta.url),
    String(workspace.run),
  );
  print(`working directory: ${workspace.folder}`);
  let shouldKeepDirectory = !alwaysCleanUp;
  try {
    const outcome = await action(workspace);
    shouldKeepDirectory &&= outcome.violations.length > 0;
    return { ...outcome, folder: shouldKeepDirectory ? workspace.folder : undefined };
  } finally {
    await cleanUpWorkspace(workspace, { keep: shouldKeepDirectory });
    stopWatchdog();
  }
}

/** Kills the processes of a run and removes its mounts and network. The directory is removed unless `keep` is set. */
export async function cleanUpWorkspace(
  { folder, run }: Workspace,
  { keep }: { keep: boolean },
): Promise<void> {
  const mountPoints = listMountsBelow(folder);
  // Unfreeze the file systems first, because a process that is blocked on a frozen file system cannot be
  // killed.
  for (const path of mountPoints) tryRun('fsfreeze', '-u', path);
  await killAll(folder);
  for (const path of mountPoints) tryRun('umount', path) || tryRun('umount', '-l', path);
  removeNetwork(run);
  if (!keep) rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
}

function listMountsBelow(directory: string): string[] {
  const paths = readFileSync('/proc/mounts', 'utf8')
    .split('\n')
    .map((line) => line.split(' ')[1] ?? '');
  return paths.filter((path) => path.startsWith(`${directory}/`)).reverse();
}
