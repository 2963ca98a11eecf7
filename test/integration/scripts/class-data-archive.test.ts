import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { createTempDirectory, writeShellScript } from '../../support/run-program.ts';

const IMAGE = join(import.meta.dirname, '../../../image');

/** Runs the script with a stand-in for zk-entrypoint, whose sanity check is the shell code `sanity`. */
async function createArchive(sanity: string) {
  const cwd = createTempDirectory();
  const program = writeShellScript(
    join(cwd, 'program'),
    `case $1 in
       start) trap 'echo classes >archive; exit 0' TERM; touch started; until [ -e crashed ]; do sleep 0.1; done ;;
       sanity) ${sanity} ;;
       *) [ -e started ] ;;
     esac`,
  );
  const result = await execa('bash', [join(IMAGE, 'archive.sh'), 'archive', '-'], {
    cwd,
    env: { PROGRAM: program, TMPDIR: cwd },
    reject: false,
  });
  return { ...result, archive: join(cwd, 'archive') };
}

it('the image build waits for a ready server that is slow to accept its first session', async () => {
  const { exitCode, stderr, archive } = await createArchive('[ -e tried ] || { touch tried; exit 69; }');
  expect([exitCode, stderr]).toEqual([0, '']);
  expect(readFileSync(archive, 'utf8')).toBe('classes\n');
});

it('the image build says why the sanity check has failed', async () => {
  const { exitCode, stderr } = await createArchive('touch crashed; echo the connection was closed; exit 69');
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining('the connection was closed')]);
});

it('the certificate of the image build stays valid for years, because its layer is cached', async () => {
  const directory = createTempDirectory();
  await execa('bash', [join(IMAGE, 'certificates.sh'), directory]);
  const { validToDate } = new X509Certificate(readFileSync(join(directory, 'tls.crt')));
  expect(validToDate.getFullYear()).toBeGreaterThan(new Date().getFullYear() + 5);
});
