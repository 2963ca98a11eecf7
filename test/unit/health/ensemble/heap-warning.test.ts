import { expect, it } from 'vitest';
import { describeHeapPressure } from '../../../../src/health/ensemble/heap-warning.ts';
import { readHeapUsage } from '../../../../src/health/metrics/jvm.ts';
import { MIB } from '../../../../src/util/units.ts';

const NO_FILES = { count: 0, bytes: 0 };

it.each<[string, number, object, boolean]>([
  [
    'the recommended heap for 3 million znodes, full of garbage',
    3_072,
    { znodes: 3e6, dataBytes: 450e6, heapUsedBytes: 3e9 },
    false,
  ],
  ['500 MB of large znodes in 1 GiB', 1_024, { znodes: 125_000, dataBytes: 500e6 }, false],
  ['many small znodes', 512, { znodes: 1e6, dataBytes: 40e6 }, true],
  ['watches on absent znodes that fill two thirds of a small heap', 64, { watches: 130_000 }, true],
  [
    'values that take whole regions, as only the extension knows',
    128,
    { dataBytes: 58e6, isHeapFull: true },
    true,
  ],
  ['many watches', 256, { watches: 1e6 }, true],
  [
    'a full collection that freed little',
    256,
    { znodes: 3e5, dataBytes: 40e6, heapAfterFullGcBytes: 170 * MIB },
    true,
  ],
])('status warns only if the live data nears the heap (case: %s)', (_, heapMib, counts, warns) => {
  const resources = {
    volumes: [],
    snapshots: NO_FILES,
    logs: NO_FILES,
    memory: { heapLimitBytes: heapMib * MIB },
  };
  const contents = { znodes: 5, dataBytes: 0, watches: 0, ...counts };
  const text = describeHeapPressure([{ name: 'zk-0', details: { contents, resources } }]).join(' ');
  expect(text.includes('kubectl zk inspect')).toBe(warns);
});

it.each([
  [9, 170],
  [4, undefined],
])(
  'the old generation counts as live only if the last collection was a full one (its time: %d)',
  (time, expected) => {
    const counters = new Map([
      ['sun.gc.collector.0.lastExitTime', 5],
      ['sun.gc.collector.1.lastExitTime', time],
      ['sun.gc.generation.0.space.0.used', 30],
      ['sun.gc.generation.1.space.0.used', 170],
    ]);
    expect(
      readHeapUsage(new Map<string, number | string>([...counters, ['sun.gc.collector.0.name', 'Copy']])),
    ).toMatchObject({ heapUsedBytes: 200, heapAfterFullGcBytes: expected });
  },
);

it.each([
  [undefined, true],
  [false, true],
  [true, false],
])('status blames cached writes only where nothing bounds them (extension: %s)', (extension, blames) => {
  const resources = {
    volumes: [],
    snapshots: NO_FILES,
    logs: NO_FILES,
    memory: { heapLimitBytes: 256 * MIB },
  };
  const contents = { znodes: 7, dataBytes: 400_000, watches: 0, heapAfterFullGcBytes: 175 * MIB };
  const text = describeHeapPressure([{ name: 'zk-0', extension, details: { contents, resources } }]).join(
    ' ',
  );
  expect(/last 500 transactions.* 2\.4 GiB suffices/.test(text)).toBe(blames);
  expect(text.includes('delete what is not needed')).toBe(!blames);
});
