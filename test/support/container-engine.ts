import { chmodSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll } from 'vitest';
import { retryAssertions } from './poll.ts';

/**
 * The container engine and the image under test, as set by scripts/test. Without them, container tests are
 * skipped.
 */
export const engine = process.env['ZK_ENTRYPOINT_TEST_ENGINE'] ?? '';
export const image = process.env['ZK_ENTRYPOINT_TEST_IMAGE'] ?? '';
/** The image variant without the compatibility scripts for other images. The kustomize base and the chart use it. */
export const plainImage = image && `${image}-plain`;
export const canRunContainers = engine !== '' && image !== '';

/** The result of a container engine command. */
export interface EngineResult {
  readonly exitCode: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a container engine command and returns its result, even if the command fails. */
export async function tryEngine(...args: readonly string[]): Promise<EngineResult> {
  const { exitCode, stdout, stderr } = await execa(engine, args, { reject: false, timeout: 300_000 });
  return { exitCode, stdout, stderr };
}

/** Runs a container engine command and returns its stdout. Throws an error with its stderr if it fails. */
export async function runEngine(...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await tryEngine(...args);
  if (exitCode !== 0) throw new Error(`${engine} ${args.join(' ')} exited with code ${exitCode}: ${stderr}`);
  return stdout;
}

/** Lists the setuid and setgid files of an image, one per line. */
export function listSetuidFiles(name: string): Promise<string> {
  return runEngine('run', '--rm', '--network=none', '--user=0', name, 'find', '/', '-xdev', '-perm', '/6000');
}

/**
 * Retries `check` until it stops throwing. The timeout allows for a busy machine. Each attempt starts an engine
 * process, which is expensive, so there are only two attempts per second.
 */
export function eventually<T>(check: () => Promise<T>): Promise<T> {
  return retryAssertions(check, { timeoutMs: 300_000, intervalMs: 500 });
}

/**
 * A container network for one test suite. When the network is removed, so are all containers and volumes
 * whose names start with the network's name.
 */
export interface Network {
  readonly name: string;
  /** A temporary directory for files that are mounted into the containers. */
  readonly directory: string;
  /** Allocates an unused IP address. */
  allocateAddress(): string;
  /** The IP address of the network's DNS server. */
  readonly dnsAddress: string;
  /** Adds a DNS record, as a headless Service with publishNotReadyAddresses does. */
  addDnsRecord(name: string, address: string): void;
}

/**
 * Registers hooks that create a network for the current suite and remove it afterwards, even if the setup fails.
 * Returns a getter for the network.
 */
export function useContainerNetwork(suffix: string): () => Network {
  const name = `zkep-${process.pid}-${suffix}`;
  let network: Network;
  beforeAll(async () => {
    network = await createNetwork(name);
  });
  afterAll(() => removeNetwork(name));
  return () => network;
}

/** Creates the network and starts its DNS server. */
async function createNetwork(name: string): Promise<Network> {
  // Disable Podman's built-in DNS server. Docker cannot disable its own, but Docker forwards unknown names to
  // the test's DNS server.
  await runEngine('network', 'create', ...(engine.endsWith('podman') ? ['--disable-dns'] : []), name);
  const subnet = /\d+\.\d+\.\d+(?=\.0\/)/.exec(await runEngine('network', 'inspect', name))?.[0];
  const directory = resolveNetworkDir(name);
  mkdirSync(directory);
  let lastOctet = 9;
  const allocateAddress = () => {
    lastOctet += 1;
    return `${subnet}.${lastOctet}`;
  };
  const dnsAddress = allocateAddress();
  const addDnsRecord = createDnsPublisher(directory);
  await startDns({ name, workDir: directory, dns: dnsAddress });
  return { name, directory, allocateAddress, dnsAddress, addDnsRecord };
}

function createDnsPublisher(directory: string) {
  const zoneDir = join(directory, 'dns');
  mkdirSync(zoneDir);
  chmodSync(zoneDir, 0o755);
  const names: Record<string, string> = {};
  const writeZoneFile = () => {
    writeFileSync(join(zoneDir, 'names.new'), JSON.stringify(names), { mode: 0o644 });
    renameSync(join(zoneDir, 'names.new'), join(zoneDir, 'names.json'));
  };
  writeZoneFile();
  return (name: string, address: string) => {
    names[name] = address;
    writeZoneFile();
  };
}

/** Starts container-dns.ts in the image under test, because that image already contains Node.js. */
async function startDns({ name, workDir, dns }: { name: string; workDir: string; dns: string }) {
  const modules = join(import.meta.dirname, '../../node_modules');
  const dependencies = ['dns-packet', '@leichtgewicht/ip-codec'];
  await runEngine(
    ...['run', '-d', '--name', `${name}-dns`, '--network', name, '--ip', dns, '--user', '0'],
    ...[
      '-v',
      `${workDir}/dns:/dns:ro`,
      '-v',
      `${import.meta.dirname}/container-dns.ts:/run/cluster-dns.ts:ro`,
    ],
    ...dependencies.flatMap((module) => ['-v', `${modules}/${module}:/run/node_modules/${module}:ro`]),
    ...['--entrypoint', 'node', image, '/run/cluster-dns.ts'],
  );
}

const resolveNetworkDir = (name: string) => join(tmpdir(), name);

/** Removes the network, and all containers, volumes and files that are prefixed with its name. */
async function removeNetwork(name: string): Promise<void> {
  const containers = await runEngine('ps', '-aq', '--filter', `name=^${name}-`);
  for (const id of containers.split('\n').filter(Boolean)) await tryEngine('rm', '-f', '-t', '0', '-v', id);
  const volumes = await runEngine('volume', 'ls', '-q', '--filter', `name=${name}-`);
  for (const volume of volumes.split('\n').filter(Boolean)) await tryEngine('volume', 'rm', '-f', volume);
  await tryEngine('network', 'rm', '-f', name);
  rmSync(resolveNetworkDir(name), { recursive: true, force: true });
}
