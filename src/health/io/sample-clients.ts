import { existsSync, mkdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { findExtension } from '../../config/io/installation.ts';
import { findJvmPid } from '../../config/io/jvm-pid-file.ts';
import type { ResolvedConfig } from '../../config/resolve.ts';
import { monotonicMs } from '../../platform/clock.ts';
import { randomHexDigits } from '../../platform/crypto.ts';
import { getErrorMessage } from '../../platform/errors.ts';
import { readText } from '../../platform/fs/read.ts';
import { replaceFileSync } from '../../platform/fs/write.ts';
import { loadJavaAgent } from '../../platform/process/attach.ts';
import { parseSample, type ServerSample } from '../top/sample.ts';

const TIMEOUT_MS = 20_000;
const POLL_INTERVAL_MS = 20;
/** How long the agent of an earlier request may take to answer, before the agent is loaded again. */
const RUNNING_AGENT_TIMEOUT_MS = 1_000;
/** How long the agent keeps running without requests (ClientSampler.java). */
const AGENT_IDLE_TIMEOUT_MS = 15_000;

/** Reads the counters of each client from the server in this container. Returns the problem if that fails. */
export async function sampleClients({
  settings,
  distribution,
  plan,
}: ResolvedConfig): Promise<ServerSample | string> {
  const pid = findJvmPid(settings.confDir);
  if (pid === undefined) return 'ZooKeeper is not running';
  const directory = join(settings.confDir, 'zk-entrypoint.top');
  const path = join(directory, randomHexDigits(16));
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const waitForSample = async (timeoutMs: number) => {
    for (const end = monotonicMs() + timeoutMs; !existsSync(`${path}.sample`);) {
      if (monotonicMs() >= end) return false;
      await sleep(POLL_INTERVAL_MS, undefined, { signal });
    }
    return true;
  };
  try {
    const lastUseMs = statSync(directory, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    replaceFileSync(`${path}.request`, '', 0o600);
    // Java 21 logs a warning each time that an agent is loaded, so a running one is used again.
    let timeoutMs = Date.now() - lastUseMs < AGENT_IDLE_TIMEOUT_MS ? RUNNING_AGENT_TIMEOUT_MS : 0;
    for (; !(await waitForSample(timeoutMs)); timeoutMs = 5 * RUNNING_AGENT_TIMEOUT_MS) {
      const extension = findExtension(distribution);
      if (!('jar' in extension))
        return `that needs ZooKeeper 3.8 to 3.10 and the extension's jar, but ${extension.problem}`;
      if (process.geteuid?.() !== statSync(`/proc/${pid}`).uid)
        return 'ZooKeeper runs as another user than this command';
      if (plan.java.args.includes('-XX:+DisableAttachMechanism'))
        return 'the JVM runs with -XX:+DisableAttachMechanism';
      await loadJavaAgent(pid, extension.jar, directory, signal);
    }
    return parseSample(readText(`${path}.sample`));
  } catch (error) {
    return signal.aborted
      ? `the JVM did not respond within ${TIMEOUT_MS / 1_000} s`
      : `cannot attach to the JVM: ${getErrorMessage(error)}`;
  } finally {
    for (const suffix of ['request', 'sample'])
      if (existsSync(`${path}.${suffix}`)) rmSync(`${path}.${suffix}`, { force: true });
  }
}
