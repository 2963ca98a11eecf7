import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { collectRuntimeMetrics, readJvmStats } from '../../../../src/health/io/runtime-metrics.ts';
import { formatExposition } from '../../../../src/health/metrics/exposition.ts';
import { createTempDirectory } from '../../../support/run-program.ts';
import { encodePerfData, serialCounters } from '../../../unit/health/perf-data.ts';

const PID = 4_711;

function createDirectories() {
  const root = createTempDirectory();
  const [tmpDir, procDir] = [join(root, 'tmp'), join(root, 'proc')];
  for (const directory of [
    join(tmpDir, 'hsperfdata_other'),
    join(tmpDir, 'hsperfdata_zk'),
    join(procDir, `${PID}`),
  ])
    mkdirSync(directory, { recursive: true });
  const file = join(tmpDir, 'hsperfdata_zk', `${PID}`);
  return { tmpDir, procDir, file };
}

it('JVM statistics are read from the JVM’s hsperfdata file on every call, and are never cached', () => {
  const { tmpDir, procDir, file } = createDirectories();
  const read = (pid: number) => readJvmStats(pid, { tmpDir, procDir });
  expect(read(PID).counters).toBeUndefined();
  writeFileSync(join(tmpDir, 'hsperfdata_other', `${PID}`), 'no perf data');
  writeFileSync(file, encodePerfData(serialCounters));
  expect(read(PID).counters?.get('java.threads.live')).toBe(6);
  writeFileSync(file, encodePerfData({ ...serialCounters, 'java.threads.live': 60 }));
  expect(read(PID).counters?.get('java.threads.live')).toBe(60);
  expect(read(PID + 1).counters).toBeUndefined();
  rmSync(file);
  expect(read(PID).counters).toBeUndefined();
});

it('the CPU time and memory of the JVM are read from /proc, even if the process name has spaces and parentheses', () => {
  const { tmpDir, procDir } = createDirectories();
  writeFileSync(
    join(procDir, `${PID}`, 'stat'),
    `${PID} (a b) c) S 1 2 3 0 -1 0 0 0 0 0 250 50 0 0 20 0 9 0 1\n`,
  );
  writeFileSync(
    join(procDir, `${PID}`, 'status'),
    'Name:\tjava\nVmSize:\t    2048 kB\nVmRSS:\t     512 kB\n',
  );
  expect(readJvmStats(PID, { tmpDir, procDir })).toEqual({
    counters: undefined,
    cpuSeconds: 3,
    residentBytes: 524_288,
    virtualBytes: 2_097_152,
  });
});

it('process metrics are exported for a running process, and omitted for a pid that does not exist', () => {
  const renderMetrics = (pid: number) => formatExposition(collectRuntimeMetrics(pid));
  expect(renderMetrics(process.pid)).toMatch(/^process_cpu_seconds_total [\d.]+$/m);
  expect(renderMetrics(process.pid)).toMatch(/^process_resident_memory_bytes \d{7,}$/m);
  // No process can have this pid, because it is above the Linux maximum.
  expect(renderMetrics(4_194_305)).not.toMatch(/^(?:process|jvm)_/m);
});
