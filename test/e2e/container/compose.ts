import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished } from 'vitest';
import { quoteShellArgument } from '../../../src/util/escape.ts';
import { canRunContainers, engine, eventually, image, runEngine } from '../../support/container-engine.ts';

const composeTool = canRunContainers
  ? spawnSync(join(import.meta.dirname, '../../../scripts/fetch-tool'), ['docker-compose'], {
      encoding: 'utf8',
    })
  : undefined;
export const hasCompose = composeTool?.status === 0;
if (canRunContainers && !hasCompose)
  process.stderr.write(`SKIPPED: no Docker Compose: ${composeTool?.stderr}\n`);

let projectCount = 0;

/** Starts a Docker API for Podman on a socket in `directory`, and returns the variables that make Compose use it. */
async function startDockerApi(directory: string): Promise<Record<string, string>> {
  if (!engine.endsWith('podman')) return {};
  const socket = join(directory, 'podman.sock');
  // The service gets no pipes, because execa would also wait for any child process that inherits them.
  const service = execa(engine, ['system', 'service', '--time=0', `unix://${socket}`], {
    reject: false,
    stdio: 'ignore',
  });
  onTestFinished(async () => {
    service.kill();
    await service;
  });
  await expect.poll(() => existsSync(socket)).toBe(true);
  return { DOCKER_HOST: `unix://${socket}` };
}

/**
 * Pins and announces the MAC address of a project's bridges. With Podman 4.3, a bridge takes the lowest address of its
 * ports, so starting or stopping one container can cut the others off from their DNS server for a minute.
 */
async function pinBridgeAddresses(project: string): Promise<void> {
  if (!engine.endsWith('podman') || process.getuid?.() !== 0) return;
  const bridges = await runEngine(
    'network',
    'ls',
    `--filter=name=^${project}_`,
    '--format={{.NetworkInterface}}',
  );
  for (const bridge of bridges.split('\n')) {
    const addressFile = `/sys/class/net/${bridge}/address`;
    if (!existsSync(addressFile)) continue;
    writeFileSync(`/proc/sys/net/ipv4/conf/${bridge}/arp_notify`, '1');
    await execa('ip', ['link', 'set', bridge, 'address', readFileSync(addressFile, 'utf8').trim()]);
  }
}

function createShell(directory: string, env: Record<string, string>, composeFlags: readonly string[]) {
  const bin = join(directory, 'node_modules/.bin');
  mkdirSync(bin, { recursive: true });
  symlinkSync(join(import.meta.dirname, '../../../bin/zk-entrypoint'), join(bin, 'zk-entrypoint'));
  const compose = [composeTool?.stdout.trim() ?? '', ...composeFlags].map(quoteShellArgument).join(' ');
  const docker = `#!/bin/sh\nPATH=$ENGINE_PATH\n[ "$1" = compose ] || exec ${engine} "$@"\nshift\nexec ${compose} "$@"\n`;
  writeFileSync(join(bin, 'docker'), docker, { mode: 0o755 });
  const { PATH = '' } = process.env;
  return (commands: string) =>
    execa('sh', ['-ec', commands], {
      cwd: directory,
      env: { ...env, PATH: `${bin}:${PATH}`, ENGINE_PATH: PATH, npm_config_offline: 'true' },
      stdin: 'ignore',
      timeout: 600_000,
    });
}

/**
 * Creates a Compose project from `files`, with `text` as the last override file. Its containers, networks and
 * volumes are removed after the test.
 */
export async function createProject(text: string, ...files: readonly string[]) {
  const name = `zkep-${process.pid}-compose-${++projectCount}`;
  const directory = mkdtempSync(join(tmpdir(), 'zk-compose-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const file = join(directory, 'compose.yaml');
  writeFileSync(file, text);
  writeFileSync(join(directory, '.env'), `ZOOKEEPER_IMAGE=${image}\n`);
  const env = { ...(await startDockerApi(directory)), ZOOKEEPER_IMAGE: image };
  const flags = ['-p', name, ...[...files, file].flatMap((path) => ['-f', path])];
  const compose = async (...args: readonly string[]) => {
    const { stdout } = await execa(composeTool?.stdout.trim() ?? '', [...flags, ...args], {
      env,
      stdin: 'ignore',
      timeout: 300_000,
    });
    if (args[0] === 'up') await pinBridgeAddresses(name);
    return stdout;
  };
  onTestFinished(async () => void (await compose('down', '--volumes', '--timeout', '0')));
  const containerName = (service: string) => `${name}-${service}-1`;
  const exec = (service: string, ...command: readonly string[]) =>
    runEngine('exec', containerName(service), ...command);
  return {
    file,
    directory,
    compose,
    /** Runs commands from the manual in the project's directory, where the package is installed. */
    shell: createShell(directory, env, flags),
    containerName,
    exec,
    /** Waits until each service is serving clients. */
    async waitUntilServing(...services: readonly string[]) {
      for (const service of services)
        await eventually(async () =>
          expect(
            await exec(service, 'sh', '-c', 'echo srvr | nc localhost ${ZOOKEEPER_CLIENT_PORT:-2181}'),
          ).toContain('Mode:'),
        );
    },
    /**
     * Waits until the healthcheck of a service passes. With Podman, this function runs the healthcheck itself, because
     * Podman schedules healthchecks only under systemd.
     */
    waitUntilHealthy: (service: string) =>
      eventually(async () => {
        if (engine.endsWith('podman')) await runEngine('healthcheck', 'run', containerName(service));
        else
          expect(await runEngine('inspect', '-f', '{{.State.Health.Status}}', containerName(service))).toBe(
            'healthy',
          );
      }),
  };
}
