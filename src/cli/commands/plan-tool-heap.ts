import { findJvmPid } from '../../config/io/jvm-pid-file.ts';
import { usesNetty } from '../../config/settings/tls.ts';
import { readFreeMemoryBytes, readMemoryLimits } from '../../platform/cgroup.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { MIB } from '../../util/units.ts';
import { chooseToolHeapBytes } from '../../zookeeper/memory-overhead.ts';
import { loadLocalConfig } from '../load-config.ts';
import { print } from '../output.ts';

/** Prints the heap flags for one of ZooKeeper's tools (image/bin/zkTool.sh), or nothing if there is no memory limit. */
export async function printToolHeap(tool: string): Promise<number> {
  if (readFreeMemoryBytes() === undefined) return 0;
  const config = (await loadLocalConfig()).resolution.unvalidatedConfig;
  const isServerRunning = config !== undefined && findJvmPid(config.settings.confDir) !== undefined;
  const heapBytes = chooseToolHeapBytes({
    limitBytes: readMemoryLimits().memoryBytes,
    freeBytes: readFreeMemoryBytes() ?? 0,
    server: isServerRunning
      ? { heapBytes: config.heapBytes, usesNetty: usesNetty(config.settings) }
      : undefined,
    loadsSnapshot: /^zkSnap/.test(tool),
  });
  if (heapBytes === undefined)
    throw new CliError(
      ExitCode.noAnswer,
      `${tool} would need the memory of the server; run zk-entrypoint inspect instead, or put this member on hold first`,
    );
  print(`-Xms8m -Xmx${Math.floor(heapBytes / MIB)}m -XX:+ExitOnOutOfMemoryError`);
  return 0;
}
