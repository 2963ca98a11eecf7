import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { createTempDirectory, writeShellScript } from '../../support/run-program.ts';

const IMAGE = join(import.meta.dirname, '../../../image');

it('the training fails with the log of a member that exits', async () => {
  const cwd = createTempDirectory();
  await execa('bash', [join(IMAGE, 'certificates.sh'), cwd]);
  const program = writeShellScript(join(cwd, 'program'), 'echo the volume is full; exit 74');
  const { exitCode, stderr } = await execa(
    'node',
    [join(IMAGE, '../scripts/train-cache/main.ts'), program, cwd],
    {
      env: { ZK_HOME: cwd },
      reject: false,
    },
  );
  expect([exitCode, stderr]).toEqual([1, expect.stringMatching(/does not serve:\nthe volume is full/)]);
});

it('the certificate of the image build stays valid for years, because its layer is cached', async () => {
  const directory = createTempDirectory();
  await execa('bash', [join(IMAGE, 'certificates.sh'), directory]);
  const { validToDate } = new X509Certificate(readFileSync(join(directory, 'tls.crt')));
  expect(validToDate.getFullYear()).toBeGreaterThan(new Date().getFullYear() + 5);
});
