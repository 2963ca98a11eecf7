import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from '../lib/local-ensemble/launch.ts';

const IS_CGROUP_V2 = existsSync('/sys/fs/cgroup/cgroup.controllers');
const CGROUP_MOUNT_POINT = IS_CGROUP_V2 ? '/sys/fs/cgroup' : '/sys/fs/cgroup/memory';
const MAX_REMOVE_ATTEMPTS = 50;

/** A temporary memory cgroup, of version 1 or 2. */
export class MemoryCgroup {
  readonly #path = join(CGROUP_MOUNT_POINT, `zk-entrypoint-memory-${process.pid}`);

  constructor(limitBytes: number) {
    mkdirSync(this.#path);
    writeFileSync(
      join(this.#path, IS_CGROUP_V2 ? 'memory.max' : 'memory.limit_in_bytes'),
      String(limitBytes),
    );
  }

  /** Returns a command that runs in this cgroup and sees it as the root cgroup, as a container does. */
  wrapCommand({ file, args, env }: Command): Command {
    const script = 'echo $$ >"$0/cgroup.procs" && mount --bind "$0" "$1" && shift && exec "$@"';
    return {
      file: 'unshare',
      args: ['--mount', 'sh', '-c', script, this.#path, CGROUP_MOUNT_POINT, file, ...args],
      env,
    };
  }

  /** Returns the anonymous memory of all processes, which the kernel cannot reclaim without swap. */
  readAnonymousBytes(): number {
    return this.#readCounter('memory.stat', IS_CGROUP_V2 ? 'anon' : 'total_rss');
  }

  readOomKills(): number {
    return this.#readCounter(IS_CGROUP_V2 ? 'memory.events' : 'memory.oom_control', 'oom_kill');
  }

  /**
   * Removes the cgroup, with retries. A process stays in its cgroup for a moment after it exits, and only an
   * empty cgroup can be removed.
   */
  async remove(): Promise<void> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return rmdirSync(this.#path);
      } catch (error) {
        if (attempt === MAX_REMOVE_ATTEMPTS) throw error;
        await sleep(100);
      }
    }
  }

  #readCounter(file: string, name: string): number {
    const path = join(this.#path, file);
    const [, value] = new RegExp(`^${name} (\\d+)$`, 'm').exec(readFileSync(path, 'utf8')) ?? [];
    if (value === undefined) throw new Error(`${path} has no counter ${name}`);
    return Number(value);
  }
}
