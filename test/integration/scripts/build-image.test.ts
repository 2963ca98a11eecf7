import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { createTempDirectory } from '../../support/run-program.ts';

const scripts = join(import.meta.dirname, '../../../scripts');

function findClient(name: string): string {
  const isFetched = name.startsWith('docker');
  const [file, args] = isFetched
    ? [join(scripts, 'fetch-tool'), [name]]
    : ['sh', ['-c', `command -v ${name}`]];
  const { status, stdout, stderr } = spawnSync(file, args, { encoding: 'utf8' });
  if (status !== 0)
    process.stderr.write(`SKIPPED: no ${name} to check the arguments of build-image with. ${stderr}\n`);
  return stdout.trim();
}

// These tests append --help to each build command. A container CLI validates its flags before it prints help, so no
// container engine has to run. buildx is tested too, because `docker build` delegates to buildx if it is installed.
describe.each([
  ['docker', 'docker'],
  ['docker', 'docker-buildx'],
  ['podman', 'podman'],
  ['buildah', 'buildah'],
])('build-image --engine %s', (engine, name) => {
  const client = findClient(name);

  it.skipIf(client === '')(`build-image passes only flags that ${name} accepts`, async () => {
    const directory = createTempDirectory();
    const env = { DOCKER_HOST: `unix://${directory}/absent.sock`, DOCKER_CONFIG: directory };
    const parse = (args: readonly string[]) => execa(client, [...args, '--help'], { env, reject: false });
    const listCommands = async (...flags: string[]) =>
      (
        await execa(join(scripts, 'build-image'), ['--engine', engine, '--dry-run', ...flags], {
          lines: true,
        })
      ).stdout;
    const lines = [
      ...(await listCommands()),
      ...(await listCommands('--target', 'backup', '--platform', 'linux/arm64')),
    ];
    expect(lines.map((line) => line.includes('--platform linux/arm64'))).toEqual([false, false, false, true]);
    for (const line of lines) {
      const [program, ...args] = (await execa('bash', ['-c', `printf '%s\\n' ${line}`])).stdout.split('\n');
      expect(program).toBe(engine);
      const { exitCode, stderr } = await parse(args.slice(0, -1));
      expect(exitCode, stderr).toBe(0);
      expect((await parse([...args.slice(0, -1), '--no-such-flag'])).stderr).toContain('unknown flag');
      // podman and buildah need `--format docker`, because their default image format does not store the HEALTHCHECK
      // instruction.
      expect(line.includes('--format docker')).toBe(engine !== 'docker');
    }
  });
});

it('--with-backup also builds the image whose name the chart derives', async () => {
  const flags = ['--engine=docker', '--dry-run', '--with-backup', '--tag=team/zk:1'];
  const { stdout } = await execa(join(scripts, 'build-image'), flags);
  expect(stdout).toContain('-t team/zk:1-backup image/backup');
  expect(stdout).toContain('-t team/zk:1 .');
});
