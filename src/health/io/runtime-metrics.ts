import { join } from 'node:path';
import { readCpuStats } from '../../platform/cgroup.ts';
import { tryOrUndefined } from '../../platform/errors.ts';
import { listDirectory, parseNamedNumber, readBytes, tryReadText } from '../../platform/fs/read.ts';
import type { MetricFamily } from '../metrics/exposition.ts';
import { buildCpuMetrics, buildJvmMetrics, type JvmStats } from '../metrics/jvm.ts';
import { parsePerfData } from '../metrics/perf-data.ts';

/** Collects the CPU and JVM metrics from files, none of which is on a data volume. `pid` is the process id of the JVM. */
export function collectRuntimeMetrics(pid: number): readonly MetricFamily[] {
  return [...buildCpuMetrics(readCpuStats()), ...buildJvmMetrics(readJvmStats(pid))];
}

/** The unit of the CPU times in /proc/<pid>/stat (USER_HZ in proc(5)). It is 100 on every Linux that Node runs on. */
const CLOCK_TICKS_PER_SECOND = 100;

/**
 * Reads the performance counters and process statistics of a JVM without contacting it. A value that cannot be read is
 * undefined or NaN. On Linux, HotSpot writes its counters under /tmp regardless of java.io.tmpdir
 * (os::get_temp_directory).
 */
export function readJvmStats(pid: number, { tmpDir = '/tmp', procDir = '/proc' } = {}): JvmStats {
  // The JVM writes its counters to `hsperfdata_<user>/<pid>`. The JVM determines the user name itself, so search the
  // directories of all users.
  const perfDataDirs =
    tryOrUndefined(() => listDirectory(tmpDir, (name) => name.startsWith('hsperfdata_'))) ?? [];
  const countersPerDir = perfDataDirs.map(({ name }) =>
    tryOrUndefined(() => parsePerfData(readBytes(join(tmpDir, name, String(pid))))),
  );
  const readProcFile = (name: string) => tryReadText(`${procDir}/${pid}/${name}`, 'latin1');
  const procStatus = readProcFile('status');
  const readStatusBytes = (name: string) => Number(parseNamedNumber(`${name}:`, procStatus)) * 1_024;
  // Read the utime and stime fields of /proc/<pid>/stat. Fields are counted from the closing parenthesis of the
  // program name, because that name may contain spaces.
  const [userTicks, systemTicks] = readProcFile('stat')?.split(') ').at(-1)?.split(' ').slice(11, 13) ?? [];
  return {
    counters: countersPerDir.find((counters) => counters !== undefined),
    cpuSeconds: (Number(userTicks) + Number(systemTicks)) / CLOCK_TICKS_PER_SECOND,
    residentBytes: readStatusBytes('VmRSS'),
    virtualBytes: readStatusBytes('VmSize'),
    // Only the JVM's own user and root can list its file descriptors.
    openFiles: tryOrUndefined(() => listDirectory(`${procDir}/${pid}/fd`).length) || undefined,
    maxFiles: parseNamedNumber('Max open files', readProcFile('limits')),
  };
}
