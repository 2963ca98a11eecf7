import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Answer, decode, encode } from 'dns-packet';
import { poll } from '../../../support/poll.ts';
import { runSystemCommand } from '../../../torture/machine/command.ts';

/**
 * Starts two dual-stack pods behind an IPv6-only headless Service, and exits with 0 once both are serving. The pods
 * have a read-only root file system. dual-stack.test.ts runs this script under `unshare --mount --net --pid`, so its
 * network is private and all child processes end with it.
 */
const { WORK_DIR = '', PROGRAM = '', PATH, JAVA_HOME, ZK_HOME } = process.env;
const DOMAIN = 'zk-headless.default.svc.cluster.local';
const NODE_ADDRESS = '10.9.0.1';
const PODS = [0, 1].map((ordinal) => ({
  name: `zk-${ordinal}`,
  ipv4: `10.9.0.${10 + ordinal}`,
  ipv6: `fd00:9::${10 + ordinal}`,
}));
type Pod = (typeof PODS)[number];
const READY_TIMEOUT_MS = 240_000;

const ip = (line: string) => runSystemCommand('ip', ...line.split(' '));

function createNetwork(): void {
  ip('link set lo up');
  ip('link add name nodes type bridge');
  ip(`address add ${NODE_ADDRESS}/24 dev nodes`);
  ip('link set nodes up');
  for (const { name, ipv4, ipv6 } of PODS) {
    ip(`netns add ${name}`);
    ip(`link add ${name} type veth peer name eth0 netns ${name}`);
    ip(`link set ${name} master nodes up`);
    for (const device of ['lo', 'eth0']) ip(`-n ${name} link set ${device} up`);
    ip(`-n ${name} address add ${ipv4}/24 dev eth0`);
    ip(`-n ${name} address add ${ipv6}/64 dev eth0 nodad`);
  }
}

async function startDnsServer(): Promise<void> {
  const NXDOMAIN = 3;
  const socket = createSocket('udp4');
  socket.on('message', (message, sender) => {
    const { id = 0, questions = [] } = decode(message);
    const { name = '', type } = questions[0] ?? {};
    const pods = PODS.filter((pod) => [DOMAIN, `${pod.name}.${DOMAIN}`].includes(name.toLowerCase()));
    const answers = pods.flatMap(({ ipv6 }): Answer[] =>
      type === 'AAAA' ? [{ name, type, ttl: 5, data: ipv6 }] : [],
    );
    const flags = (1 << 10) | (1 << 7) | (pods.length > 0 ? 0 : NXDOMAIN);
    // Repeat the question as it was sent, because dns-packet cannot encode the private record types.
    const response = answers.length > 0 ? encode({ id, questions, answers }) : Buffer.from(message);
    response.writeUInt16BE(0x8000 | flags, 2);
    socket.send(response, sender.port, sender.address);
  });
  await once(socket.bind(53, NODE_ADDRESS), 'listening');
}

function startPod({ name, ipv4, ipv6 }: Pod): void {
  const directory = join(WORK_DIR, name);
  mkdirSync(directory);
  const ownEntries = [ipv4, ipv6].map((address) => `${address}\t${name}.${DOMAIN}\t${name}\n`);
  writeFileSync(
    join(directory, 'hosts'),
    `# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n${ownEntries.join('')}`,
  );
  writeFileSync(join(directory, 'resolv.conf'), `nameserver ${NODE_ADDRESS}\n`);
  const script = `
    for file in hosts resolv.conf; do mount --bind "$0/$file" "/etc/$file"; done
    mount -t tmpfs none /dev/shm && mount --bind "$0" "$0" && mount -o remount,bind,ro /
    hostname ${name} && exec "$1" start`;
  const namespaces = [`--net=/run/netns/${name}`, 'unshare', '--mount', '--uts'];
  spawn('nsenter', [...namespaces, 'bash', '--norc', '-ec', script, directory, PROGRAM], {
    stdio: ['ignore', 'inherit', 'inherit'],
    env: {
      PATH,
      JAVA_HOME,
      ZK_HOME,
      KUBERNETES_SERVICE_HOST: NODE_ADDRESS,
      ZK_REPLICAS: String(PODS.length),
      ZK_READINESS: 'serving',
      ZK_HEAP_SIZE: '96m',
      ZK_USER: 'root',
      ZK_DATA_DIR: join(directory, 'data'),
      ZK_DATA_LOG_DIR: join(directory, 'datalog'),
      ZK_TERMINATION_LOG: join(directory, 'termination-log'),
      JVMFLAGS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1',
    },
  }).once('exit', () => process.exit(1));
}

async function isServing({ ipv4 }: Pod): Promise<boolean> {
  const status = await fetch(`http://${ipv4}:8090/status`, { signal: AbortSignal.timeout(5_000) })
    .then((response) => response.text())
    .catch(() => '');
  return /"mode":\s*"(leader|follower)"/.test(status);
}

createNetwork();
await startDnsServer();
for (const pod of PODS) startPod(pod);
const areAllServing = async () => (await Promise.all(PODS.map(isServing))).every(Boolean);
await poll(areAllServing, { timeoutMs: READY_TIMEOUT_MS, intervalMs: 500, otherwise: () => process.exit(1) });
process.exit(0);
