import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { openInput } from '../../../src/operations/io/files.ts';
import { createTempDirectory } from '../../support/run-program.ts';

it('a quarantine on this machine is packed only together with its logs', async () => {
  const path = join(createTempDirectory(), 'zk-entrypoint.set-aside/2026-01-31T03-00-00Z');
  const open = () => openInput(path, new AbortController().signal);
  mkdirSync(path, { recursive: true });
  writeFileSync(join(path, 'snapshot.0'), '');
  await expect(open()).rejects.toThrow('without its transaction logs');
  writeFileSync(join(path, 'log.1'), '');
  (await open()).close();
});

it('other users cannot read an archive that the plugin writes to a file that the shell has opened', async () => {
  const path = join(createTempDirectory(), 'zk.tar');
  const program = `
    const { createTemporaryFile, writeOutput } = await import('${import.meta.dirname}/../../../src/operations/io/files.ts');
    const file = createTemporaryFile();
    file.append(Buffer.from('data'));
    await writeOutput(file, new AbortController().signal);`;
  await execa('sh', [
    '-c',
    'umask 022; "$0" --input-type=module -e "$1" > "$2"',
    process.execPath,
    program,
    path,
  ]);
  expect([readFileSync(path, 'utf8'), statSync(path).mode & 0o777]).toEqual(['data', 0o640]);
});
