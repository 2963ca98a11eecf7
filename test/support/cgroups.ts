/** Limits the CPU time or the memory of each member, including its supervisor. This needs root. */
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Launcher } from './local-ensemble/launch.ts';
import { retryAssertions } from './poll.ts';

const PERIOD_US = 100_000;
const isVersion1 = existsSync('/sys/fs/cgroup/cpu/cpu.cfs_quota_us');

export interface Cap {
  wrap(launch: Launcher): Launcher;
  remove(): Promise<void>;
}

export function capCpu(millicores: number): Cap {
  const quotaUs = (PERIOD_US * millicores) / 1_000;
  return isVersion1
    ? createCap('cpu', 'cpu.cfs_quota_us', String(quotaUs))
    : createCap('', 'cpu.max', `${quotaUs} ${PERIOD_US}`);
}

/** Returns undefined where this process cannot set a memory limit, as in most containers. */
export function tryCapMemory(mib: number): Cap | undefined {
  if (!isVersion1 || process.getuid?.() !== 0) return undefined;
  return createCap('memory', 'memory.limit_in_bytes', String(mib * 2 ** 20));
}

function createCap(controller: string, limitFile: string, limit: string): Cap {
  if (process.getuid?.() !== 0) throw new Error('limiting the resources of the members needs root');
  const name = `zk-test-${randomUUID()}`;
  const groups = new Set<string>();
  return {
    wrap: (launch) => (spec) => {
      const group = join('/sys/fs/cgroup', controller, `${name}-${spec.id}`);
      mkdirSync(group, { recursive: true });
      groups.add(group);
      writeFileSync(join(group, limitFile), limit);
      const { file, args, env } = launch(spec);
      return {
        file: '/bin/sh',
        args: ['-c', 'echo $$ >"$0/cgroup.procs" && exec "$@"', group, file, ...args],
        env,
      };
    },
    async remove() {
      // A cgroup is busy until its last thread has gone.
      for (const group of groups) await retryAssertions(() => rmdirSync(group), { timeoutMs: 30_000 });
    },
  };
}
