import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createKubectlZk } from '../../support/local-ensemble/kubectl.ts';
import { createEntrypointLauncher } from '../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { read, stop, write } from '../../support/local-ensemble/member-actions.ts';
import { getTestJavaHome, getTestZooKeeperHome, startMembers } from '../../support/real-members.ts';

const root = join(import.meta.dirname, '../../..');
let tempDir = '';
/** A Git repository with the files of this checkout, without ignored ones such as dist/ and node_modules/. */
let repository = '';
/**
 * The npm cache, into which npm clones Git dependencies. It is inside the checkout, so Node.js resolves the
 * checkout's node_modules and nothing is downloaded. As a result, this test cannot detect a dependency that is
 * missing from package.json; `npm run unused` does.
 */
let npmCache = '';

const npm = (cwd: string, ...args: string[]) =>
  execa('npm', args, { cwd, env: { npm_config_cache: npmCache, npm_config_offline: 'true' } });

beforeAll(async () => {
  tempDir = mkdtempSync(join(tmpdir(), 'zk-entrypoint-test-'));
  repository = join(tempDir, 'repository');
  mkdirSync(join(root, '.cache'), { recursive: true });
  npmCache = mkdtempSync(join(root, '.cache/npm-'));
  // Set safe.directory, because in a GitHub Actions container job the checkout belongs to another user and Git would
  // refuse to read it.
  const git = (cwd: string, ...args: string[]) =>
    execa('git', ['-c', `safe.directory=${cwd}`, ...args], { cwd });
  const { stdout } = await git(
    root,
    'ls-files',
    '--cached',
    '--others',
    '--exclude-standard',
    '--deduplicate',
  );
  for (const name of stdout.split('\n').filter((path) => !path.startsWith('test/')))
    cpSync(join(root, name), join(repository, name));
  const file = join(repository, 'package.json');
  const { devDependencies, ...manifest } = JSON.parse(readFileSync(file, 'utf8'));
  writeFileSync(file, JSON.stringify(manifest));
  rmSync(join(repository, 'package-lock.json'));
  await git(repository, 'init', '--quiet');
  await git(repository, 'add', '--all');
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgSign=false'];
  await git(repository, ...author, 'commit', '--quiet', '--message', 'All');
});
afterAll(() => {
  for (const directory of [tempDir, npmCache]) rmSync(directory, { recursive: true, force: true });
});

it.each([
  ['git', async () => `git+file://${repository}`],
  ['git globally', async () => `git+file://${repository}`],
  [
    'a tarball',
    async () => {
      const clone = join(npmCache, 'clone');
      await execa('git', ['clone', '--quiet', repository, clone]);
      const { stdout } = await npm(clone, 'pack', '--silent');
      return join(clone, stdout.trim());
    },
  ],
])(
  'the installed npm package starts a standalone server that accepts writes, and has the plugin (installed from %s)',
  async (name, getSpecifier) => {
    const projectDir = join(tempDir, name.replace(' ', '-'));
    mkdirSync(projectDir);
    const isGlobal = name.endsWith('globally');
    await npm(
      projectDir,
      'install',
      ...(isGlobal ? ['--global', `--prefix=${projectDir}`] : []),
      await getSpecifier(),
    );
    const binDir = join(projectDir, isGlobal ? 'bin' : 'node_modules/.bin');
    const program = join(binDir, 'zk-entrypoint');
    const installation = { zkHome: getTestZooKeeperHome(), javaHome: getTestJavaHome(), program };
    const standaloneEnv = { ZK_REPLICAS: '1', ZK_ENSEMBLE: '', ZK_MYID: '' };
    const launch = createEntrypointLauncher(installation, standaloneEnv);
    const ensemble = await startMembers({ size: 1, launch });
    try {
      const [member] = ensemble.members as [LocalMember];
      await write(member, '/first', 'hour');
      expect(await read(member, '/first')).toBe('hour');
      const plugin = join(binDir, 'kubectl-zk');
      expect(await createKubectlZk(ensemble, launch, { plugin })(['status'])).toMatchObject({
        exitCode: 0,
        output: expect.stringContaining('Healthy'),
      });
      await stop(member);
      expect(await member.waitForExit()).toEqual({ status: 0, signal: null });
    } finally {
      await ensemble.close();
    }
  },
);
