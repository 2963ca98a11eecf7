import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { createTempDirectory } from '../../support/run-program.ts';

const root = join(import.meta.dirname, '../../..');

it("the scripts keep their line endings in a checkout with Git for Windows' settings", async () => {
  const directory = createTempDirectory();
  const scripts = [
    'scripts/build-image',
    'image/kubernetes/components/backup-pvc/job.sh',
    'chart/files/job.sh',
  ];
  // In CI the clone may belong to another user.
  const settings = ['-c', `safe.directory=${root}`, '-c', 'core.autocrlf=true'];
  await execa('git', [...settings, 'checkout-index', `--prefix=${directory}/`, ...scripts], { cwd: root });
  for (const script of scripts)
    expect(readFileSync(join(directory, script), 'utf8'), script).not.toContain('\r');
});
