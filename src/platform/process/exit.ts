import { existsSync } from 'node:fs';

const SHELL_PATH = '/bin/sh';

/**
 * Exits the process without waiting for blocked threads. process.exit() waits for libuv's worker threads, so
 * it hangs if one is blocked in a DNS lookup or a write to a full pipe. While a file or DNS request is
 * pending, this function therefore exits through execve(2), which terminates all threads.
 */
export function exitImmediately(exitCode: number): void {
  // File system and resolver requests run on libuv's thread pool.
  const usesThreadPool = (name: string) => /^(?:FSReq|GetAddrInfo|GetNameInfo)/.test(name);
  if (process.getActiveResourcesInfo().some(usesThreadPool)) exitViaExecve(exitCode);
  process.exit(exitCode);
}

/**
 * Exits by replacing this process with a program that only exits (execve(2)), which also terminates hung
 * threads. Use this function instead of `exitImmediately` if a thread hangs in a call that Node does not list
 * as active, such as `statfs`. It returns only if execve is not possible.
 */
export function exitViaExecve(exitCode: number): void {
  process.emit('exit', exitCode);
  if (existsSync(SHELL_PATH)) process.execve?.(SHELL_PATH, [SHELL_PATH, '-c', `exit ${exitCode}`], {});
  // If the image has no shell, execute `node -e` instead. That is not possible if zk-entrypoint was built as
  // a Node single executable application (SEA), which cannot run other scripts.
  if (!process.getBuiltinModule('node:sea').isSea())
    process.execve?.(process.execPath, [process.execPath, '-e', `process.exit(${exitCode})`], {});
}
