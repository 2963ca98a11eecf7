import { expect, it } from 'vitest';
import { CommitLogMeter } from '../../../src/zookeeper/commit-log.ts';

const repeat = (count: number, bytes: number) => Array.from({ length: count }, () => bytes);

it.each([
  ['no transactions', [], 0, 0],
  ['steady writes', repeat(2_000, 100), 50_000, 50_000],
  ['large writes that have left the cache', [...repeat(300, 1e6), ...repeat(500, 100)], 50_000, 50_000],
  ['a burst that has only begun', [...repeat(900, 0), ...repeat(100, 1e6)], 1e8, 5e8],
  ['a burst that has just ended', [...repeat(400, 1e6), ...repeat(100, 0)], 4e8, 4e8],
])('measures the commit log after %s', (_, sizes, bytes, projectedBytes) => {
  const meter = new CommitLogMeter();
  for (const size of sizes) meter.add(size);
  expect([meter.bytes, meter.projectedBytes]).toEqual([bytes, projectedBytes]);
});
