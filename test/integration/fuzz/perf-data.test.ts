import { it } from 'vitest';
import { formatExposition } from '../../../src/health/metrics/exposition.ts';
import { buildJvmMetrics } from '../../../src/health/metrics/jvm.ts';
import { parsePerfData } from '../../../src/health/metrics/perf-data.ts';
import java25 from '../../fixtures/metrics/java-25-counters.json' with { type: 'json' };
import { encodePerfData, serialCounters } from '../../unit/health/perf-data.ts';
import { assertInvariant, fuzz } from './harness.ts';
import { bytesLike } from './inputs.ts';

it('a corrupted JVM performance counter file (hsperfdata) never makes the parser hang or produce malformed Prometheus metrics', async () => {
  const validFiles = [serialCounters, java25.G1.counters].map((counters) =>
    Buffer.from(encodePerfData(counters)).toString('latin1'),
  );
  const inputs = bytesLike(validFiles, ['\u00ff\u00ff\u00ff\u007f', '\0\0\0\0', 'J', 'B', '\u0020\0\0\0']);
  const header = Buffer.from(encodePerfData({}).subarray(0, 32));
  const read = (bytes: Buffer) => {
    // The parser rejects a file without the magic number at once, so each input is also tried after a valid header.
    for (const file of [bytes, Buffer.concat([header, bytes])]) {
      const counters = parsePerfData(file);
      assertInvariant(counters === undefined || counters.size <= 4_096);
      const text = formatExposition(buildJvmMetrics({ counters }));
      assertInvariant(
        text.split('\n').every((line) => /^(?:|# .*|[a-z_]+(?:\{[a-z]+="[A-Za-z0-9 ]+"\})? \S+)$/.test(line)),
        text,
      );
    }
  };
  await fuzz({ inputs, read });
});
