import { mkdirSync, writeFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import {
  countMemoryThrottles,
  countOomKills,
  readCpuStats,
  readMemoryLimits,
  readOomKillBaseline,
  wasOomKilled,
} from '../../../src/platform/cgroup.ts';
import { createTempDirectory } from '../../support/run-program.ts';

function fakeCgroup(files: Readonly<Record<string, string>>): string {
  const root = createTempDirectory();
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), content);
  }
  return root;
}

const machine = { memoryBytes: totalmem(), memorySource: 'machine' };
const limit = { memoryBytes: 536_870_912, memorySource: 'limit' };

it.each<[string, string, Record<string, string>, object]>([
  ['version 2', '0::/a/b\n', { 'a/b/memory.max': '536870912\n', 'a/memory.max': 'max\n' }, limit],
  [
    'a lower limit of an ancestor',
    '0::/a/b\n',
    { 'a/b/memory.max': '636870912\n', 'a/memory.max': '536870912\n' },
    limit,
  ],
  [
    'version 1',
    '5:cpu:/c\n4:blkio,memory:/a\n0::/\n',
    { 'memory/a/memory.limit_in_bytes': '536870912\n' },
    limit,
  ],
  [
    'only the own cgroup is mounted',
    '4:memory:/docker/a\n',
    { 'memory/memory.limit_in_bytes': '536870912\n' },
    limit,
  ],
  [
    'the limit of all pods of a node',
    '0::/kubepods.slice/a\n',
    { 'kubepods.slice/a/memory.max': 'max\n', 'kubepods.slice/memory.max': '536870912\n' },
    machine,
  ],
])(
  'the memory limit is found in the cgroup namespace of the host (case: %s)',
  (_, membership, files, expected) => {
    expect(readMemoryLimits(fakeCgroup(files), membership)).toEqual(expected);
  },
);

it.each<[string, Record<string, string>, object]>([
  ['version 2', { 'memory.max': '536870912\n' }, limit],
  ['version 1', { 'memory/memory.limit_in_bytes': '536870912\n' }, limit],
  ['version 2 without a limit', { 'memory.max': 'max\n' }, machine],
  ['version 1 without a limit', { 'memory/memory.limit_in_bytes': '9223372036854771712\n' }, machine],
  ['no cgroup files', {}, machine],
  [
    'version 2 with memory.high below the limit',
    { 'memory.max': '536870912\n', 'memory.high': '402653184\n' },
    { ...limit, highBytes: 402_653_184 },
  ],
  ['version 2 without memory.high', { 'memory.max': '536870912\n', 'memory.high': 'max\n' }, limit],
  [
    'version 2 with memory.high equal to the limit',
    { 'memory.max': '536870912\n', 'memory.high': '536870912\n' },
    limit,
  ],
])(
  'the memory limit is read from the cgroup, or is the machine’s total memory if the cgroup has no limit (case: %s)',
  (_, files, expected) => {
    expect(readMemoryLimits(fakeCgroup(files))).toEqual(expected);
  },
);

it.each<[string, Record<string, string>, number | undefined]>([
  ['version 2', { 'memory.events': 'low 0\noom 3\noom_kill 2\n' }, 2],
  ['version 1', { 'memory/memory.oom_control': 'oom_kill_disable 0\noom_kill 1\n' }, 1],
  ['no cgroup files', {}, undefined],
])('the number of OOM kills is read from the cgroup files if they exist (case: %s)', (_, files, expected) => {
  expect(countOomKills(fakeCgroup(files))).toBe(expected);
});

it.each<[string, Record<string, string>, number | undefined]>([
  ['version 2', { 'memory.events': 'low 0\nhigh 17\nmax 4\noom 0\noom_kill 0\n' }, 17],
  ['version 1', { 'memory/memory.oom_control': 'oom_kill_disable 0\noom_kill 1\n' }, undefined],
])(
  'the number of memory throttling events is read from the cgroup files if they provide it (case: %s)',
  (_, files, expected) => {
    expect(countMemoryThrottles(fakeCgroup(files))).toBe(expected);
  },
);

const cpuUsage = 'usage_usec 1500000\nuser_usec 1000000\nsystem_usec 500000\n';
const throttling = { periods: 40, throttledPeriods: 3, throttledSeconds: 0.25 };

it.each<[string, Record<string, string>, object]>([
  [
    'version 2',
    {
      'cpu.stat': `${cpuUsage}nr_periods 40\nnr_throttled 3\nthrottled_usec 250000\n`,
      'cpu.max': '150000 100000\n',
    },
    { limit: 1.5, usedSeconds: 1.5, ...throttling },
  ],
  [
    'version 2 without a limit',
    { 'cpu.stat': `${cpuUsage}nr_periods 0\nnr_throttled 0\nthrottled_usec 0\n`, 'cpu.max': 'max 100000\n' },
    { usedSeconds: 1.5 },
  ],
  [
    'version 1',
    {
      'cpu/cpu.stat': 'nr_periods 40\nnr_throttled 3\nthrottled_time 250000000\n',
      'cpu/cpu.cfs_quota_us': '50000\n',
      'cpu/cpu.cfs_period_us': '100000\n',
    },
    { limit: 0.5, ...throttling },
  ],
  [
    'version 1 without a limit',
    {
      'cpu/cpu.stat': 'nr_periods 0\nnr_throttled 0\nthrottled_time 0\n',
      'cpu/cpu.cfs_quota_us': '-1\n',
      'cpu/cpu.cfs_period_us': '100000\n',
    },
    {},
  ],
  ['no cgroup files', {}, {}],
])(
  'the CPU limit and CPU usage are read from the cgroup files if they provide them (case: %s)',
  (_, files, expected) => {
    expect(JSON.parse(JSON.stringify(readCpuStats(fakeCgroup(files))))).toEqual(expected);
  },
);

it('the number of OOM kills since the node booted is read from /proc/vmstat', () => {
  const proc = fakeCgroup({ 'sys/kernel/random/boot_id': 'a-b\n', vmstat: 'nr_free_pages 7\noom_kill 3\n' });
  expect(readOomKillBaseline(proc)).toMatchObject({ boot: 'a-b', oomKills: 3 });
  expect(readOomKillBaseline(fakeCgroup({}))).toBeUndefined();
});

const before = { boot: 'a', oomKills: 4, limitBytes: 1_000 };

it.each([['the node has had an OOM kill since', { ...before, oomKills: 5 }]])(
  'the previous container is assumed to have been OOM-killed if the node has had an OOM kill since that container started (case: %s)',
  (_, current) => {
    expect(wasOomKilled(before, current)).toBe(true);
  },
);

it.each([
  ['the node has had no OOM kill since', before],
  ['the node has rebooted since', { ...before, boot: 'b', oomKills: 9 }],
  ['the memory limit was raised', { ...before, oomKills: 5, limitBytes: 2_000 }],
  ['the memory limit was removed', { boot: 'a', oomKills: 5 }],
  ['the counters are not available', undefined],
])(
  'the previous container is not reported as OOM-killed without evidence, or if the memory limit has since been raised (case: %s)',
  (_, current) => {
    expect(wasOomKilled(before, current)).toBe(false);
  },
);
