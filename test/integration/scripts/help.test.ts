import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';

const root = join(import.meta.dirname, '../../..');
// In a GitHub Actions container job, the checkout belongs to another user, so git needs safe.directory to read it.
const files = execFileSync('git', ['-c', `safe.directory=${root}`, 'ls-files', '--stage', 'scripts'], {
  cwd: root,
  encoding: 'utf8',
});
const scripts = files.split('\n').flatMap((line) => /^100755 .*\t(.*)$/.exec(line)?.[1] ?? []);

it.each(scripts)(
  'every script prints its help for --help, with no error output (script: %s)',
  async (path) => {
    // Run with a minimal PATH and with npm offline. If --help made a script download or install something, the script
    // would then fail or write to stderr.
    const env = { PATH: '/usr/bin:/bin', npm_config_offline: 'true' };
    const { stdout, stderr } = await execa(join(root, path), ['--help'], { env, extendEnv: false });
    expect(stdout).not.toBe('');
    expect(stderr).toBe('');
  },
);
