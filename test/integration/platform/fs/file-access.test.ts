import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const root = join(import.meta.dirname, '../../../../src');

/** Matches direct calls of Node's file system functions, which bypass the helpers in src/platform/fs. */
const FILE_ACCESS_CALLS =
  /\b(readFileSync|readFile|readdirSync|readdir|opendirSync|opendir|openSync|createReadStream|createWriteStream|writeFileSync|writeFile|appendFileSync|appendFile|copyFileSync|cpSync|readvSync|chownSync|lchownSync|fchownSync|chmodSync)\(/g;

/** The source files that may call Node's file system functions directly, each with the functions that it may call. */
const ALLOWED: Readonly<Record<string, readonly string[]>> = {
  'platform/fs/read.ts': ['readFileSync', 'openSync', 'createReadStream', 'readdirSync'],
  'platform/fs/read-async.ts': ['readdir'],
  // These modules read the kernel's socket tables, which report a size of 0.
  'platform/network/sockets.ts': ['readdirSync', 'openSync'],
  'quorum/io/silent-hosts.ts': ['readFile'],
  'storage/io/free-space.ts': ['writeFile'],
  // This module streams a repaired snapshot into a file that it has just created.
  'storage/io/repair-acls.ts': ['appendFileSync'],
  'platform/fs/chown.ts': ['openSync', 'chownSync'],
  // This module opens the lock file without blocking, locks it, and writes the lock holder's identity into it.
  'storage/io/lock-file.ts': ['openSync'],
  'platform/fs/write.ts': ['writeFile', 'openSync', 'writeFileSync', 'chmodSync'],
  'platform/fs/probe-write.ts': ['writeFileSync', 'chmodSync', 'writeFile'],
  'platform/logging/termination-log.ts': ['openSync', 'writeFileSync'],
  // During a restore, this module creates the new files next to the data that they will replace.
  'backup/io/stage.ts': ['openSync'],
  // This module writes the backup archive to the path that the user passed on the command line.
  'cli/archive-output.ts': ['writeFile'],
  // The plugin runs on the operator's machine, and keeps an archive in a temporary file.
  'operations/io/files.ts': ['appendFileSync', 'openSync', 'createReadStream', 'writeFileSync'],
  // The plugin saves the CAs in a private directory that it has just created.
  'plugin/io/ca-copies.ts': ['writeFileSync'],
  // This module opens a directory in order to lock it while a restore writes its files.
  'backup/io/stage-member.ts': ['openSync'],
};

const findFileAccessCalls = (text: string) => [
  ...new Set([...text.matchAll(FILE_ACCESS_CALLS)].map(([, name]) => name as string)),
];

it('only the source files on an allowlist call Node’s file system functions directly', () => {
  const sources = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.ts'),
  );
  const callsBySource = sources.map(
    (name) => [name, findFileAccessCalls(readFileSync(join(root, name), 'utf8'))] as const,
  );
  expect(Object.fromEntries(callsBySource.filter(([, calls]) => calls.length > 0))).toEqual(ALLOWED);
});

it('negative control: the search for direct file system calls finds readFileSync and readFile in sample code', () => {
  const text = "const text = readFileSync(path, 'utf8'); await readFile(path)";
  expect(findFileAccessCalls(text)).toEqual(['readFileSync', 'readFile']);
});
