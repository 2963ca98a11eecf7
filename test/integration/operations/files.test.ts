import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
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
