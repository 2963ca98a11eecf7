import { existsSync, mkdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Launcher } from './local-ensemble/launch.ts';
import { retryAssertions } from './poll.ts';

const PERIOD_US = 100_000;

/** Limits the CPU time of each member, including its supervisor, with a cgroup. This needs root. */
export function capCpu(millicores: number): { wrap(launch: Launcher): Launcher; remove(): Promise<void> } {
  if (process.getuid?.() !== 0) throw new Error('limiting the CPU time of the members needs root');
  const isVersion1 = existsSync('/sys/fs/cgroup/cpu/cpu.cfs_quota_us');
  const quotaUs = (PERIOD_US * millicores) / 1_000;
  const groups = new Set<string>();
  return {
    wrap: (launch) => (spec) => {
      const group = join('/sys/fs/cgroup', isVersion1 ? 'cpu' : '', `zk-bench-${process.pid}-${spec.id}`);
      mkdirSync(group, { recursive: true });
      groups.add(group);
      if (isVersion1) writeFileSync(join(group, 'cpu.cfs_quota_us'), String(quotaUs));
      else writeFileSync(join(group, 'cpu.max'), `${quotaUs} ${PERIOD_US}`);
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
