import { spawn } from 'node:child_process';
import { mkdirSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { interpretSrvrResult } from '../../../../src/zookeeper/four-letter/responses.ts';
import { sendFourLetterCommand } from '../../../../src/zookeeper/io/four-letter-client.ts';
import { poll } from '../../../support/poll.ts';

/**
 * Runs three members with a private network and DNS server. peer-discovery.test.ts runs this script under `unshare --mount --net --pid`,
 * so all child processes end with it. It plays one `SCENARIO` and prints the recovery time in milliseconds:
 * - `late DNS record`: the Service publishes only ready pods. zk-0 restarts, and its DNS record returns late.
 * - `new address`: the leader zk-2 restarts with a new IP address, and then zk-1 dies. zk-0 now needs zk-2, but has cached its old address.
 * - `late port`: the leader dies, and the quorum port of the new leader is unreachable for its first second.
 */
const { WORK_DIR = '', PROGRAM = '', NAMES = '', JVMFLAGS = '', SCENARIO = '' } = process.env;
const MEMBERS = [0, 1, 2];
const TIMEOUT_MS = 90_000;

/**
 * How long the DNS record stays missing. It returns just after the member sends its sixth election notification, at
 * 12.6 s. With ZooKeeper's default backoff, the member would not try again until 25.4 s.
 */
const DNS_RECORD_DELAY_MS = 13_600;

/**
 * How long the name of a deleted pod still resolves to its old address, because Kubernetes updates endpoints with a
 * delay.
 */
const ENDPOINTS_LAG_MS = 1_500;
/** How long Java caches a DNS lookup by default (networkaddress.cache.ttl). */
const DEFAULT_DNS_CACHE_MS = 30_000;
/** Slightly more than the DNS cache time that zk-entrypoint sets (sun.net.inetaddr.ttl=1). */
const SHORT_DNS_CACHE_MS = 2_000;

/** How long the quorum port of the new leader is unreachable. On a busy node, the port can really open this late. */
const PORT_DELAY_MS = 1_000;

const hostOf = (member: number) => `zk-${member}.zk.test`;
const movedMembers = new Set<number>();
const addressOf = (member: number) => `127.0.${movedMembers.has(member) ? 1 : 0}.${10 + member}`;

function publishDnsRecords(members: readonly number[]): void {
  const names = Object.fromEntries(members.map((member) => [hostOf(member), addressOf(member)]));
  // The DNS server reads the file for each query, and must not find it empty.
  writeFileSync(`${NAMES}.new`, JSON.stringify(names));
  renameSync(`${NAMES}.new`, NAMES);
}

/**
 * Starts a member. Like a pod, the member has its own name in /etc/hosts, so it can resolve that name without a DNS
 * record.
 */
function start(member: number) {
  const directory = join(WORK_DIR, String(member));
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, 'hosts'), `127.0.0.1 localhost\n${addressOf(member)} ${hostOf(member)}\n`);
  const logFile = openSync(join(directory, 'out'), 'w');
  const script = `mount --bind '${directory}/hosts' /etc/hosts && exec '${PROGRAM}' start`;
  return spawn('unshare', ['--mount', 'bash', '--norc', '-c', script], {
    detached: true,
    stdio: ['ignore', logFile, logFile],
    env: {
      PATH: process.env['PATH'],
      JAVA_HOME: process.env['JAVA_HOME'],
      ZK_HOME: process.env['ZK_HOME'],
      ZK_ENSEMBLE: MEMBERS.map(hostOf).join(';'),
      ZK_MYID: String(member + 1),
      ZK_CLIENT_ADDRESS: addressOf(member),
      ZK_HEALTH_ADDRESS: addressOf(member),
      ZK_HEAP_SIZE: '96m',
      ZK_USER: String(process.getuid?.() ?? 0),
      ZK_DATA_DIR: join(directory, 'data'),
      ZK_DATA_LOG_DIR: join(directory, 'datalog'),
      ZK_LOG_DIR: join(directory, 'log'),
      ZK_CONF_DIR: join(directory, 'conf'),
      ZK_TERMINATION_LOG: join(directory, 'termination-log'),
      JVMFLAGS,
    },
  });
}

async function queryMode(member: number): Promise<string | undefined> {
  const target = { host: addressOf(member), port: 2181, timeoutMs: 1_000, maxBytes: 65_536 };
  const srvr = interpretSrvrResult(await sendFourLetterCommand({ ...target, command: 'srvr' }));
  return srvr.serving ? srvr.mode : undefined;
}

const isServing = async (member: number) => (await queryMode(member)) !== undefined;
const isLeader = async (member: number) => (await queryMode(member)) === 'leader';

const waitUntil = (condition: () => boolean | Promise<boolean>) =>
  poll(condition, { timeoutMs: TIMEOUT_MS, intervalMs: 100 });

async function kill(member: number): Promise<void> {
  process.kill(-(pods[member]?.pid ?? 0), 'SIGKILL');
  await waitUntil(async () => !(await isServing(member)));
}

/** Restarts zk-0 without a DNS record, and returns the time at which the record was published again. */
async function runLateDnsRecord(): Promise<number> {
  publishDnsRecords([1, 2]);
  await kill(0);
  // Wait until the DNS caches of the other members expire, so that they can no longer resolve zk-0.
  await sleep(SHORT_DNS_CACHE_MS);
  start(0);
  await waitUntil(() => readFileSync(join(WORK_DIR, '0/out'), 'utf8').includes('LOOKING'));
  await sleep(DNS_RECORD_DELAY_MS);
  if (await isServing(0)) throw new Error('zk-0 serves although it has no DNS record');
  publishDnsRecords(MEMBERS);
  return performance.now();
}

/** Moves zk-2 to a new address and kills zk-1. Returns the time of that kill. */
async function runNewAddress(): Promise<number> {
  if (!(await isLeader(2))) {
    await kill(1);
    await waitUntil(() => isLeader(2));
    pods[1] = start(1);
    await waitUntil(() => isServing(1));
  }
  // Let the DNS caches expire, so that the next lookup caches the old address for the full time.
  await sleep(DEFAULT_DNS_CACHE_MS);
  await kill(2);
  await sleep(ENDPOINTS_LAG_MS);
  movedMembers.add(2);
  publishDnsRecords(MEMBERS);
  start(2);
  await waitUntil(() => isServing(2));
  const killedAtMs = performance.now();
  await kill(1);
  // zk-0 may still report that it follows zk-1, so wait for the new leader first.
  await waitUntil(() => isLeader(2));
  return killedAtMs;
}

/** Blocks the quorum port while `action` runs. The routing rules affect only this script's network namespace. */
async function withQuorumPortBlocked(action: () => Promise<unknown>): Promise<void> {
  const rule = ['pref', '50', 'ipproto', 'tcp', 'dport', '2888', 'prohibit'];
  // By default, the routing rule for local addresses has the highest priority. Lower its priority, so that the blocking
  // rule applies first.
  await execa('ip', ['rule', 'add', 'pref', '100', 'lookup', 'local']);
  await execa('ip', ['rule', 'del', 'pref', '0']);
  await execa('ip', ['rule', 'add', ...rule]);
  await action();
  await execa('ip', ['rule', 'del', ...rule]);
}

/** Kills the leader and waits for a new one. Returns the time of the kill. */
async function runLatePort(): Promise<number> {
  const leading = await Promise.all(MEMBERS.map(isLeader));
  const leader = leading.indexOf(true);
  const others = MEMBERS.filter((member) => member !== leader);
  const readLog = (member: number) => readFileSync(join(WORK_DIR, String(member), 'out'), 'utf8');
  const before = new Map(others.map((member) => [member, readLog(member).length]));
  const isElected = () =>
    others.some((member) => readLog(member).slice(before.get(member)).includes('LEADING - '));
  const killLeaderAndAwaitElection = async () => {
    const ended = kill(leader);
    await waitUntil(isElected);
    await sleep(PORT_DELAY_MS);
    await ended;
  };
  const killedAtMs = performance.now();
  await withQuorumPortBlocked(killLeaderAndAwaitElection);
  await waitUntil(async () => (await Promise.all(others.map(isLeader))).includes(true));
  return killedAtMs;
}

publishDnsRecords(MEMBERS);
const pods = MEMBERS.map(start);
for (const member of MEMBERS) await waitUntil(() => isServing(member));
const scenarios: Readonly<Record<string, () => Promise<number>>> = {
  'late DNS record': runLateDnsRecord,
  'new address': runNewAddress,
  'late port': runLatePort,
};
const sinceMs = (await scenarios[SCENARIO]?.()) ?? 0;
if (SCENARIO !== 'late port') await waitUntil(() => isServing(0));
process.stdout.write(`${Math.round(performance.now() - sinceMs)}\n`);
process.exit(0);
