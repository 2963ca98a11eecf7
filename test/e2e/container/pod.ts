import { chmodSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sendFourLetterCommand } from '../../../src/zookeeper/io/four-letter-client.ts';
import {
  type EngineResult,
  eventually,
  image,
  type Network,
  runEngine,
  tryEngine,
} from '../../support/container-engine.ts';

/** The parts of a pod spec that a test can set. */
export interface PodOptions {
  readonly ordinal: number;
  readonly replicas?: number;
  readonly variables?: Readonly<Record<string, string>>;
  /** Flags for `docker run` or `podman run`, such as `--read-only`. */
  readonly flags?: readonly string[];
  /** The image to run instead of the image under test. */
  readonly image?: string;
  /** Overrides the entrypoint and command of the image, like `command` in a pod spec. */
  readonly command?: readonly string[];
}

/** A container that simulates a StatefulSet pod, with its own hostname, DNS name, IP address and volume. */
export interface Pod {
  readonly container: string;
  readonly address: string;
  exec(...args: readonly string[]): Promise<EngineResult>;
  log(): Promise<string>;
  status(): Promise<{ running: boolean; exitCode: number }>;
  terminationMessage(): string;
}

const DOMAIN = 'zk-headless.default.svc.cluster.local';

/** Everything that is needed to start a container as a pod behind a headless Service. */
export interface PodContainerSpec {
  /** The hostname, such as `zk-0`. */
  readonly host: string;
  /** The domain of the headless Service, such as `zk-headless.default.svc.cluster.local`. */
  readonly domain: string;
  readonly variables: Readonly<Record<string, string>>;
  /** Flags for `docker run` or `podman run` that set the mounts, the user and the resource limits. */
  readonly flags: readonly string[];
  readonly image: string;
  /** Overrides the entrypoint and command of the image. An empty array keeps the defaults of the image. */
  readonly command: readonly string[];
}

/**
 * Starts a container that simulates a StatefulSet pod. A pod with the same ordinal as an earlier pod reuses that pod's
 * volume.
 */
export function startPod(network: Network, options: PodOptions): Promise<Pod> {
  const host = `zk-${options.ordinal}`;
  const variables = {
    ZK_REPLICAS: String(options.replicas ?? 1),
    ZK_HEAP_SIZE: '96m',
    ...options.variables,
  };
  return startPodContainer(network, {
    host,
    domain: DOMAIN,
    variables,
    flags: ['-v', `${network.name}-${host}:/var/lib/zookeeper`, ...(options.flags ?? [])],
    image: options.image ?? image,
    command: options.command ?? [],
  });
}

/** Starts a container as the kubelet would, with a hostname, /etc/hosts, resolv.conf and a termination log. */
export async function startPodContainer(network: Network, spec: PodContainerSpec): Promise<Pod> {
  const { host, domain } = spec;
  const container = `${network.name}-${host}`;
  const address = network.allocateAddress();
  network.addDnsRecord(`${host}.${domain}`, address);
  const kubeletDir = writeKubeletFiles(
    network,
    `127.0.0.1 localhost\n${address} ${host}.${domain} ${host}\n`,
  );
  const [program, ...args] = spec.command;
  const [, namespace = ''] = domain.split('.');
  const clusterDomain = domain.slice(domain.indexOf('.svc.') + '.svc.'.length);
  await runEngine(
    ...['run', '-d', '--name', container, '--hostname', host, '--network', network.name, '--ip', address],
    // These options match a pod's resolv.conf:
    // https://kubernetes.io/docs/concepts/services-networking/dns-pod-service/
    ...['--dns', network.dnsAddress, '--dns-opt', 'ndots:5'],
    ...[`${namespace}.svc.${clusterDomain}`, `svc.${clusterDomain}`, clusterDomain].flatMap(
      (searchDomain) => ['--dns-search', searchDomain],
    ),
    ...[
      '-v',
      `${kubeletDir}/hosts:/etc/hosts:ro`,
      '-v',
      `${kubeletDir}/termination-log:/dev/termination-log`,
    ],
    ...Object.entries(spec.variables).flatMap(([name, value]) => ['-e', `${name}=${value}`]),
    ...spec.flags,
    ...(program === undefined ? [] : ['--entrypoint', program]),
    spec.image,
    ...args,
  );
  return createPodHandle({ container, address, kubeletDir });
}

/** Writes the hosts file and the termination log that the kubelet mounts into a pod, and returns their directory. */
function writeKubeletFiles(network: Network, hosts: string): string {
  const podFilesDir = mkdtempSync(join(network.directory, 'pod-'));
  writeFileSync(join(podFilesDir, 'hosts'), hosts, { mode: 0o644 });
  writeFileSync(join(podFilesDir, 'termination-log'), '');
  chmodSync(join(podFilesDir, 'termination-log'), 0o666);
  return podFilesDir;
}

interface StartedContainer {
  readonly container: string;
  readonly address: string;
  /** The directory with the hosts file and the termination log. */
  readonly kubeletDir: string;
}

function createPodHandle({ container, address, kubeletDir }: StartedContainer): Pod {
  return {
    container,
    address,
    exec: (...args) => tryEngine('exec', container, ...args),
    async log() {
      const { stdout, stderr } = await tryEngine('logs', container);
      return `${stdout}\n${stderr}`;
    },
    async status() {
      const [running, exitCode] = (
        await runEngine('inspect', '-f', '{{.State.Running}} {{.State.ExitCode}}', container)
      ).split(' ');
      return { running: running === 'true', exitCode: Number(exitCode) };
    },
    terminationMessage: () => readFileSync(join(kubeletDir, 'termination-log'), 'utf8'),
  };
}

/** Waits until the pod is serving as a leader, follower, observer or standalone server. */
export async function waitForServingPod(pod: Pod): Promise<void> {
  await eventually(async () => {
    if (!/leader|follower|observer|standalone/.test(await queryPodMode(pod))) {
      throw new Error(`${pod.container} is not serving:\n${(await pod.log()).slice(-2_000)}`);
    }
  });
}

/**
 * Whether the host can reach container IP addresses. That requires a container engine that runs as root, because a
 * rootless engine uses a separate network namespace.
 */
const isNetworkReachable = process.getuid?.() === 0;

/**
 * Returns the server mode (such as leader or follower) from the `srvr` command, or an empty string if the member is not
 * serving.
 */
export async function queryPodMode(pod: Pod): Promise<string> {
  return (
    /^Mode: (\w+)/m.exec(
      await (isNetworkReachable ? sendSrvrFromHost(pod) : sendSrvrFromContainer(pod)),
    )?.[1] ?? ''
  );
}

async function sendSrvrFromHost({ address: host }: Pod): Promise<string> {
  const response = await sendFourLetterCommand({
    host,
    port: 2181,
    command: 'srvr',
    timeoutMs: 2_000,
    maxBytes: 4_096,
  });
  return 'text' in response ? response.text : '';
}

/** Sends the `srvr` command from inside the container. It uses Bash's /dev/tcp, because the image may not contain `nc`. */
async function sendSrvrFromContainer(pod: Pod): Promise<string> {
  const script = 'exec 3<>/dev/tcp/127.0.0.1/2181; printf srvr >&3; timeout 2 cat <&3';
  const { stdout } = await pod.exec('bash', '-c', script);
  return stdout;
}
