import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { killAll } from '../../support/local-ensemble/processes.ts';
import { startWatchdog } from '../../support/local-ensemble/start-watchdog.ts';
import { tryRunSystemCommand } from './command.ts';
import { removeNetwork } from './network.ts';

/**
 * The resources of one torture run: its temporary directory, and a numeric id that makes its network names
 * unique.
 */
export interface Workspace {
  readonly directory: string;
  readonly runId: number;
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
): Promise<Outcome & { readonly directory: string | undefined }> {
  const workspace = { directory: mkdtempSync(join(tmpdir(), 'zk-torture-')), runId: process.pid & 0xffff };
  const stopWatchdog = startWatchdog(
    workspace.directory,
    new URL('watchdog.ts', import.meta.url),
    String(workspace.runId),
  );
  print(`working directory: ${workspace.directory}`);
  let shouldKeepDirectory = !alwaysCleanUp;
  try {
    const outcome = await action(workspace);
    shouldKeepDirectory &&= outcome.violations.length > 0;
    return { ...outcome, directory: shouldKeepDirectory ? workspace.directory : undefined };
  } finally {
    await cleanUpWorkspace(workspace, { keep: shouldKeepDirectory });
    stopWatchdog();
  }
}

/** Kills the processes of a run and removes its mounts and network. The directory is removed unless `keep` is set. */
export async function cleanUpWorkspace(
  { directory, runId }: Workspace,
  { keep }: { keep: boolean },
): Promise<void> {
  const mountPoints = listMountsBelow(directory);
  // Unfreeze the file systems first, because a process that is blocked on a frozen file system cannot be
  // killed.
  for (const path of mountPoints) tryRunSystemCommand('fsfreeze', '-u', path);
  await killAll(directory);
  for (const path of mountPoints)
    tryRunSystemCommand('umount', path) || tryRunSystemCommand('umount', '-l', path);
  removeNetwork(runId);
  if (!keep) rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
}

function listMountsBelow(directory: string): string[] {
  const paths = readFileSync('/proc/mounts', 'utf8')
    .split('\n')
    .map((line) => line.split(' ')[1] ?? '');
  return paths.filter((path) => path.startsWith(`${directory}/`)).reverse();
}
