/**
 * Loads a Java agent into a running JVM with HotSpot's attach mechanism (attachListener_linux.cpp). `jcmd` does the
 * same, but is a second JVM that needs the container's memory. The socket is local, and accepts only the JVM's user.
 */
import { existsSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { constants } from 'node:os';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { tryReadText } from '../fs/read.ts';
import { replaceFileSync } from '../fs/write.ts';

const POLL_INTERVAL_MS = 20;

/** @throws an error whose message completes "cannot attach to the JVM: " */
export async function loadJavaAgent(
  pid: number,
  jar: string,
  options: string,
  signal: AbortSignal,
): Promise<void> {
  const path = `/tmp/.java_pid${pid}`;
  if (!existsSync(path)) await startAttachListener(pid, path, signal);
  const socket = connect({ path, signal });
  socket.write(`${['1', 'load', 'instrument', 'false', `${jar}=${options}`].join('\0')}\0`);
  const response = (await text(socket)).trim();
  if (!/^0\s+(return code: )?0$/.test(response))
    throw new Error(response.replace(/^-?\d+\s+/, '') || 'it has exited');
}

async function startAttachListener(pid: number, socketPath: string, signal: AbortSignal): Promise<void> {
  // SIGQUIT would end a JVM that has no handler for it, because it is still starting or runs with -Xrs.
  const [, caught = '0'] = /^SigCgt:\s*(\w+)/m.exec(tryReadText(`/proc/${pid}/status`) ?? '') ?? [];
  if (((BigInt(`0x${caught}`) >> BigInt(constants.signals.SIGQUIT - 1)) & 1n) === 0n)
    throw new Error('it is still starting, or does not handle SIGQUIT');
  const triggerPath = `/tmp/.attach_pid${pid}`;
  replaceFileSync(triggerPath, '', 0o600);
  try {
    process.kill(pid, 'SIGQUIT');
    while (!existsSync(socketPath)) await sleep(POLL_INTERVAL_MS, undefined, { signal });
  } finally {
    rmSync(triggerPath, { force: true });
  }
}
