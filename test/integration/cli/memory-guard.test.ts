import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createMemoryGuard } from '../../../src/cli/memory-guard.ts';
import { readFreeMemoryBytes } from '../../../src/platform/cgroup.ts';
import { MIB } from '../../../src/util/units.ts';
import { createTempDirectory } from '../../support/run-program.ts';

function createGuard(limit: string, cacheMib: number): () => void {
  const root = createTempDirectory();
  writeFileSync(join(root, 'memory.max'), limit);
  writeFileSync(join(root, 'memory.current'), String(510 * MIB));
  writeFileSync(join(root, 'memory.stat'), `inactive_file 0\nactive_file ${cacheMib * MIB}\n`);
  return createMemoryGuard('do something', () => readFreeMemoryBytes(root));
}

it('a command stops before the container reaches its memory limit', () => {
  expect(createGuard(String(512 * MIB), 3)).toThrow('only 5 MiB of memory left; do something');
});

it('a command continues if the memory is full of page cache, or if there is no limit', () => {
  expect(createGuard(String(512 * MIB), 200)).not.toThrow();
  expect(createGuard('max', 0)).not.toThrow();
});
