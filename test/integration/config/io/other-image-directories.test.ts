import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createLocalMachine } from '../../../../src/cli/machine.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

const { otherImageDirectoryInspector: places, readServerId: findId } = createLocalMachine({});

/** Creates a temporary ZooKeeper data directory that contains the given files, and returns its path. */
function directory(...files: readonly (readonly [path: string, text: string])[]): string {
  const path = createTempDirectory();
  mkdirSync(join(path, 'version-2'), { recursive: true });
  for (const [file, text] of files) writeFileSync(join(path, file), text);
  return path;
}

describe('inspecting the data directory of a third-party ZooKeeper image', () => {
  it.each<[string, readonly (readonly [string, string])[], string, boolean]>([
    ['no files', [], 'empty', false],
    ['unrelated files', [['version-2/notes', '']], 'empty', false],
    ['a myid file', [['myid', '3\n']], 'data', false],
    ['a snapshot', [['version-2/snapshot.0', '']], 'data', false],
    ['transaction logs', [['version-2/log.1', '']], 'data', true],
  ])(
    'ZooKeeper data and transaction logs are detected from the names of the files in the directory (directory contains: %s)',
    (_, files, found, hasLogs) => {
      const path = directory(...files);
      expect(places?.findData?.(path)).toBe(found);
      expect(places?.hasTransactionLogs?.(path)).toBe(hasLogs);
    },
  );

  it('a directory that does not exist is reported as absent, and is treated as mounted if its parent directory is mounted', () => {
    expect(places?.findData?.('/proc/gone')).toBe('absent');
    expect(places?.isMounted?.('/proc/gone')).toBe(true);
    expect(places?.isMounted?.('/gone/data')).toBe(false);
    expect(places?.isMounted?.('/')).toBe(false);
    expect(places?.isMounted?.('/proc')).toBe(true);
  });

  it.each<[string, number | undefined]>([
    ['0\n', 0],
    ['255', 255],
    ['-1\n', undefined],
    ['zk-0\n', undefined],
    ['', undefined],
  ])(
    'a server id is read from the myid file only if the file contains a valid id (file content: %j)',
    (text, id) => {
      expect(findId?.(directory(['myid', text]))).toBe(id);
    },
  );
});
