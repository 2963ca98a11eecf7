import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { createTempDirectory } from '../../support/run-program.ts';
import { createPathWithout } from '../../support/supervised-process.ts';

function createPathWith(program: string, output: string): string {
  const directory = createTempDirectory();
  writeFileSync(join(directory, program), `#!/bin/sh\necho ${output}`, { mode: 0o755 });
  return `${directory}:${process.env['PATH']}`;
}

describe.each(['demo', 'test'])('before it downloads anything, scripts/%s', (script) => {
  it.each([
    ['needs Linux, but runs on Darwin', () => createPathWith('uname', 'Darwin')],
    ['Node.js v24.11.1 is too old', () => createPathWith('node', 'v24.11.1')],
    ['not installed: flock', () => createPathWithout('flock')],
  ])('says: %s', async (message, createPath) => {
    const cache = createTempDirectory();
    const env = {
      PATH: createPath(),
      ZK_ENTRYPOINT_CACHE: cache,
      ZK_ENTRYPOINT_APACHE_ARCHIVE: `file://${cache}`,
    };
    const result = await execa(join(import.meta.dirname, '../../../scripts', script), { env, reject: false });
    expect(result).toMatchObject({ exitCode: 69, stderr: expect.stringContaining(message) });
    expect(readdirSync(cache)).toEqual([]);
  });
});
