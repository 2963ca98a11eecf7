import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { poll } from '../../support/poll.ts';

/**
 * Runs Apache Curator clients during a rolling update in which each pod has its own network namespace and gets a new IP address.
 * curator-address-change.test.ts runs this script under `unshare --mount --net --pid`, so all child processes end with it. It prints
 * the state of two clients before and after the update. The first client starts before the ensemble, and the second after it.
 */
const { WORK_DIR = '', PROGRAM = '', CURATOR = '', SECRET, PATH, JAVA_HOME = '', ZK_HOME } = process.env;
const MEMBERS = [0, 1, 2];
const READY_TIMEOUT_MS = 120_000;
const CONNECT_TIMEOUT_MS = 30_000;

const restartCounts = [0, 0, 0];
const addressOf = (member: number) => `10.9.${restartCounts[member]}.${10 + member}`;
const hostOf = (member: number) => `zk-${member}.zk.test`;
const connectionString = MEMBERS.map((member) => `${hostOf(member)}:${SECRET ? 2182 : 2181}`).join();

function run(line: string): void {
  const [file = '', ...args] = line.split(' ');
  const { status, stderr } = spawnSync(file, args, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${line}: ${stderr}`);
}

function createNetwork(): void {
  run('ip link add name nodes type bridge');
  run('ip address add 10.9.0.1/16 dev nodes');
  run('ip link set nodes up');
  for (const member of MEMBERS) {
    run(`ip netns add zk-${member}`);
    run(`ip link add zk-${member} type veth peer name eth0 netns zk-${member}`);
    run(`ip link set zk-${member} master nodes up`);
    for (const device of ['lo', 'eth0']) run(`ip -n zk-${member} link set ${device} up`);
  }
}

function start(member: number) {
  run(`ip -n zk-${member} address flush dev eth0`);
  run(`ip -n zk-${member} address add ${addressOf(member)}/16 dev eth0`);
  const names = MEMBERS.map((peer) => `${addressOf(peer)} ${hostOf(peer)}`);
  writeFileSync('/etc/hosts', ['127.0.0.1 localhost', ...names, ''].join('\n'));
  const directory = join(WORK_DIR, `zk-${member}`);
  mkdirSync(directory, { recursive: true });
  const logFile = openSync(join(directory, 'out'), 'a');
  return spawn('nsenter', [`--net=/run/netns/zk-${member}`, PROGRAM, 'start'], {
    stdio: ['ignore', logFile, logFile],
    env: {
      PATH,
      JAVA_HOME,
      ZK_HOME,
      POD_NAME: `zk-${member}`,
      ZK_DOMAIN: 'zk.test',
      ZK_REPLICAS: '3',
      ZK_MEMBERSHIP: 'dynamic',
      ZK_HEAP_SIZE: '96m',
      ZK_TICK_TIME: '1000',
      ZK_USER: String(process.getuid?.() ?? 0),
      ZK_DATA_DIR: join(directory, 'data'),
      ZK_DATA_LOG_DIR: join(directory, 'datalog'),
      ZK_LOG_DIR: join(directory, 'log'),
      ZK_CONF_DIR: join(directory, 'conf'),
      ZK_TERMINATION_LOG: join(directory, 'termination-log'),
      JVMFLAGS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1',
      ...(SECRET ? { ZK_TLS_DIR: SECRET, ZK_TLS_WORK_DIR: join(directory, 'tls') } : {}),
    },
  });
}

async function isReady(member: number): Promise<boolean> {
  const signal = AbortSignal.timeout(2_000);
  const response = await fetch(`http://${addressOf(member)}:8090/readyz`, { signal }).catch(() => undefined);
  return response?.status === 200;
}

async function waitUntilReady(member: number): Promise<void> {
  await poll(() => isReady(member), {
    timeoutMs: READY_TIMEOUT_MS,
    intervalMs: 200,
    describe: () => `${hostOf(member)} to be ready`,
  });
}

function startClients() {
  const tls = {
    'client.secure': 'true',
    clientCnxnSocket: 'org.apache.zookeeper.ClientCnxnSocketNetty',
    'ssl.trustStore.location': `${SECRET}/trust.pem`,
    'ssl.keyStore.location': `${SECRET}/client.pem`,
  };
  const flags = SECRET ? Object.entries(tls).map(([key, value]) => `-Dzookeeper.${key}=${value}`) : [];
  const classPath = ['-cp', `${ZK_HOME}/lib/*:${CURATOR}/*`];
  const program = [join(import.meta.dirname, 'CuratorClients.java'), String(CONNECT_TIMEOUT_MS)];
  const java = ['-Xmx192m', '-Dsun.net.inetaddr.ttl=1', ...flags, ...classPath, ...program];
  return spawn(join(JAVA_HOME, 'bin/java'), java, { stdio: ['pipe', 'pipe', 'ignore'] });
}

createNetwork();
const clients = startClients();
const answers = createInterface(clients.stdout);
async function queryClients(): Promise<string> {
  clients.stdin.write('\n');
  const [line] = await once(answers, 'line');
  return String(line);
}

clients.stdin.write(`${connectionString}\n`);
const pods = MEMBERS.map(start);
for (const member of MEMBERS) await waitUntilReady(member);
clients.stdin.write(`${connectionString}\n`);
const before = await queryClients();
for (const member of MEMBERS.toReversed()) {
  const pod = pods[member] as (typeof pods)[number];
  pod.kill('SIGTERM');
  await once(pod, 'exit');
  restartCounts[member] = 1;
  pods[member] = start(member);
  await waitUntilReady(member);
}
const result = { connectionString, before, after: await queryClients() };
process.stdout.write(JSON.stringify(result), () => process.exit(0));
