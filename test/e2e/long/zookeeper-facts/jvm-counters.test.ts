import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { readJvmStats } from '../../../../src/health/io/runtime-metrics.ts';
import type { MetricFamily, MetricSample } from '../../../../src/health/metrics/exposition.ts';
import { buildJvmMetrics } from '../../../../src/health/metrics/jvm.ts';
import { getTestJavaHome } from '../../../support/real-members.ts';

let child: ChildProcess | undefined;
afterEach(() => child?.kill('SIGKILL'));

/**
 * Starts a JVM and reads its metrics the way zk-entrypoint does, from another process. Also returns the values that the
 * JVM's own MXBeans reported just before and just after that read.
 */
async function sampleJvm(...flags: readonly string[]) {
  const java = join(getTestJavaHome(), 'bin/java');
  const jvm = spawn(java, [...flags, '-Xmx128m', join(import.meta.dirname, 'Beans.java')], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  child = jvm;
  const before = await readMxBeans(jvm);
  const stats = readJvmStats(jvm.pid ?? 0);
  jvm.stdin.write('\n');
  return { before, after: await readMxBeans(jvm), families: buildJvmMetrics(stats), stats };
}

async function readMxBeans(jvm: ChildProcess): Promise<Map<string, number>> {
  let output = '';
  const onData = (chunk: Buffer) => {
    output += chunk;
  };
  jvm.stdout?.on('data', onData);
  while (!output.endsWith('end\n')) {
    const ended = await Promise.race([once(jvm.stdout as NodeJS.ReadableStream, 'data'), once(jvm, 'exit')]);
    if (typeof ended[0] === 'number') throw new Error(`java exited with code ${ended[0]}: ${output}`);
  }
  jvm.stdout?.off('data', onData);
  return new Map(
    output.split('\n').map((line) => {
      const [key = '', value] = line.split('\t');
      return [key, Number(value)];
    }),
  );
}

const formatKey = ({ name }: MetricFamily, { suffix, labels = {} }: MetricSample) =>
  [name + (suffix ?? ''), ...Object.values(labels).filter((value) => value !== 'heap')].join(' ');

const MILLISECONDS = 1_000;
const MEGABYTE = 1_048_576;

describe('the JVM metrics', () => {
  it.each([
    ['SerialGC', 14],
    ['ParallelGC', 13],
    ['G1GC', 14],
    ['ZGC', 10],
  ])(
    'the values that zk-entrypoint reads from outside the JVM match those that the JVM reports through its MXBeans (garbage collector: %s)',
    async (collector, minimumSamples) => {
      const { before, after, families, stats } = await sampleJvm(`-XX:+Use${collector}`);
      let compared = 0;
      for (const family of families) {
        for (const sample of family.samples) {
          const key = formatKey(family, sample);
          if (/^process_|_(?:un)?loaded_total$/.test(key)) continue;
          const [first, second] = [before.get(key), after.get(key)];
          if (first === undefined || second === undefined) throw new Error(`${key} has no MXBean value`);
          // Counts and limits must match exactly. GC times get a tolerance because MXBeans round them to milliseconds.
          // Memory usage and loaded classes get one because they change between reads.
          const [scale, tolerance] = key.startsWith('jvm_gc_collection_seconds_sum')
            ? [MILLISECONDS, 60]
            : key.includes('_used')
              ? [1, 12 * MEGABYTE]
              : [1, key === 'jvm_classes_loaded' ? 100 : 0];
          expect(sample.value * scale, key).toBeGreaterThanOrEqual(Math.min(first, second) - tolerance);
          expect(sample.value * scale, key).toBeLessThanOrEqual(Math.max(first, second) + tolerance);
          compared += 1;
        }
      }
      expect(compared).toBeGreaterThanOrEqual(minimumSamples);
      expect(stats.residentBytes).toBeGreaterThan(10 * MEGABYTE);
      expect(stats.cpuSeconds).toBeGreaterThan(0);
    },
  );

  it('only process metrics are exported if the JVM runs with -XX:-UsePerfData', async () => {
    const { families, stats } = await sampleJvm('-XX:-UsePerfData');
    expect(stats.counters).toBeUndefined();
    const shown = families.filter(({ samples }) => samples.length > 0).map(({ name }) => name);
    expect(shown).toEqual([
      'process_cpu_seconds_total',
      'process_resident_memory_bytes',
      'process_virtual_memory_bytes',
      'process_open_fds',
      'process_max_fds',
    ]);
  });
});
