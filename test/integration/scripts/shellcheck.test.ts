import { spawnSync } from 'node:child_process';
import { lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';

const root = join(import.meta.dirname, '../../..');
/**
 * The launcher script is checked separately, because only its first two lines are shell code. The rest is JavaScript.
 */
const LAUNCHER = 'bin/zk-entrypoint';

const fetched = spawnSync(join(root, 'scripts/fetch-tool'), ['shellcheck'], { encoding: 'utf8' });
if (fetched.status !== 0) process.stderr.write(`SKIPPED: no shellcheck: ${fetched.stderr}\n`);

const read = (path: string) => readFileSync(join(root, path), 'utf8');

/** Finds shell scripts by their extension, shebang or ShellCheck directive, including those that are not committed yet. */
async function findShellScripts(): Promise<string[]> {
  const args = [
    '-c',
    `safe.directory=${root}`,
    'ls-files',
    '-z',
    '--cached',
    '--others',
    '--exclude-standard',
  ];
  const { stdout } = await execa('git', args, { cwd: root });
  return stdout
    .split('\0')
    .filter((path) => lstatSync(join(root, path), { throwIfNoEntry: false })?.isFile())
    .filter(
      (path) => /\.(ba)?sh$/.test(path) || /^(#!.*\b(ba|da)?sh\b|# shellcheck shell=)/.test(read(path)),
    );
}

async function shellcheck(args: readonly string[], input = '') {
  const options = { cwd: root, input, reject: false, all: true } as const;
  const { exitCode, all } = await execa(fetched.stdout.trim(), ['--format=gcc', ...args], options);
  return { exitCode, output: all };
}

describe.skipIf(fetched.status !== 0)('ShellCheck', () => {
  it('ShellCheck reports no problems in any shell script of the repository', async () => {
    const scripts = await findShellScripts();
    expect(scripts).toEqual(
      expect.arrayContaining(['.ci/run', 'image/bin/zk-live', 'scripts/lib/common.sh']),
    );
    expect(await shellcheck(scripts.filter((path) => path !== LAUNCHER))).toEqual({
      exitCode: 0,
      output: '',
    });
  });

  it('ShellCheck reports no problems in the two shell lines at the top of bin/zk-entrypoint', async () => {
    const shellPart = read(LAUNCHER).split('\n', 2).join('\n');
    expect(await shellcheck(['-'], shellPart)).toEqual({ exitCode: 0, output: '' });
  });

  it('negative control: ShellCheck reports an unquoted variable in a deliberately faulty script', async () => {
    expect(await shellcheck(['-'], '#!/bin/sh\nrm $1\n')).toEqual({
      exitCode: 1,
      output: expect.stringContaining('SC2086'),
    });
  });
});
