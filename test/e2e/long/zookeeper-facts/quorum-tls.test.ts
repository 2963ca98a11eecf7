import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { formatZooKeeperVersion, isAtLeast } from '../../../../src/zookeeper/version.ts';
import { TestCertificateAuthority } from '../../../support/mounted-secret.ts';
import { poll } from '../../../support/poll.ts';
import {
  getTestJavaHome,
  getTestZooKeeperHome,
  getTestZooKeeperVersion,
} from '../../../support/real-members.ts';
import { createNamespaceNetwork, removeNetwork } from '../../../torture/machine/network.ts';

/**
 * These tests compare what the `check` command reports about a quorum TLS certificate with how real servers behave.
 * Each of the three servers has its own IP address. A reverse DNS lookup does not return the member's name, as for a
 * pod that has no DNS record yet.
 */
const IDS = [1, 2, 3];
const network = process.pid & 0xffff;
const directory = mkdtempSync(join(tmpdir(), 'quorum-tls-'));
const hostOf = (id: number) => `zk-${id}.zk.svc`;
let net: ReturnType<typeof createNamespaceNetwork>;
let children: ChildProcess[] = [];

const authority = new TestCertificateAuthority();

/** Writes a PEM key store for each member, with the given subject alternative names. */
function writeKeyStores(kind: string, subjectAltNames: (id: number) => string): void {
  for (const id of IDS) {
    const pair = authority.issue(subjectAltNames(id));
    writeFileSync(join(directory, `${kind}-${id}.pem`), pair['tls.key'] + pair['tls.crt']);
  }
}

beforeAll(() => {
  net = createNamespaceNetwork(network, IDS.length);
  writeFileSync(join(directory, 'ca.crt'), authority.certificate);
  writeKeyStores('names', (id) => `DNS:${hostOf(id)}`);
  writeKeyStores('both', (id) => `DNS:${hostOf(id)},IP:${net.getMemberAddress(id)}`);
  // A reverse lookup returns the first name that the hosts file lists for an address. Put another name first, so that
  // the lookup does not return the member's name.
  const lines = IDS.flatMap((id) => [
    `${net.getMemberAddress(id)} pod-${id}`,
    `${net.getMemberAddress(id)} ${hostOf(id)}`,
  ]);
  writeFileSync(join(directory, 'hosts'), `${lines.join('\n')}\n`);
});

afterEach(async () => {
  const running = children;
  children = [];
  await Promise.all(
    running.map(
      (child) =>
        new Promise((resolve) =>
          child.exitCode === null ? child.once('exit', resolve).kill('SIGKILL') : resolve(0),
        ),
    ),
  );
});

afterAll(() => {
  authority.remove();
  removeNetwork(network);
  rmSync(directory, { recursive: true, force: true });
});

const tlsConfigLines = (kind: string, id: number, keys: readonly string[]) => [
  'sslQuorum=true',
  `ssl.quorum.keyStore.location=${join(directory, `${kind}-${id}.pem`)}`,
  `ssl.quorum.trustStore.location=${join(directory, 'ca.crt')}`,
  'ssl.quorum.trustStore.type=PEM',
  ...keys,
];

/**
 * Runs the `check` command in the network namespace of member 1, and returns the codes of the configuration problems
 * that it reports.
 */
async function runCheck(kind: string, keys: readonly string[]): Promise<string[]> {
  const [file, ...wrapperArgs] = net.wrapCommand(1, [process.execPath]) as [string, ...string[]];
  const program = join(import.meta.dirname, '../../../../bin/zk-entrypoint');
  const env = {
    PATH: process.env['PATH'] ?? '',
    ZK_HOME: getTestZooKeeperHome(),
    JAVA_HOME: getTestJavaHome(),
    ZK_ENSEMBLE: IDS.map(hostOf).join(';'),
    ZK_MYID: '1',
    ZK_MYID_OFFSET: '0',
    ZK_USER: String(process.getuid?.() ?? 0),
    ZK_EXTRA_CONFIG: tlsConfigLines(kind, 1, keys).join('\n'),
  };
  const args = [...wrapperArgs, '--', program, 'check', '--output', 'json'];
  const child = spawn(file, args, { env, stdio: ['ignore', 'pipe', 'ignore'] });
  let text = '';
  child.stdout.on('data', (chunk: Buffer) => (text += chunk));
  await new Promise((resolve) => child.once('close', resolve));
  const { findings } = JSON.parse(text) as { findings: { code: string; severity: string }[] };
  // Ignore problems with the test machine, such as its directories and memory, because they are unrelated to TLS.
  const relevant = findings.filter(({ code }) => !/^ZK-(VOLUME|SPACE|DISTRIBUTION|MEMORY)-/.test(code));
  return [...new Set(relevant.map(({ code }) => code))];
}

function startServers(kind: string, keys: readonly string[]): void {
  for (const id of IDS) {
    const home = join(directory, `member-${id}`);
    rmSync(home, { recursive: true, force: true });
    mkdirSync(join(home, 'data'), { recursive: true });
    writeFileSync(join(home, 'data/myid'), `${id}\n`);
    const servers = IDS.map((other) => `server.${other}=${hostOf(other)}:2888:3888`);
    const baseLines = [
      'tickTime=500',
      'initLimit=20',
      'syncLimit=10',
      'clientPort=2181',
      'admin.enableServer=false',
    ];
    const lines = [
      ...baseLines,
      `dataDir=${join(home, 'data')}`,
      '4lw.commands.whitelist=srvr',
      ...tlsConfigLines(kind, id, keys),
    ];
    writeFileSync(join(home, 'zoo.cfg'), [...lines, ...servers].join('\n'));
    const flags = [
      '-Xmx96m',
      `-Djdk.net.hosts.file=${join(directory, 'hosts')}`,
      '-cp',
      join(getTestZooKeeperHome(), 'lib/*'),
    ];
    const java = [
      join(getTestJavaHome(), 'bin/java'),
      ...flags,
      'org.apache.zookeeper.server.quorum.QuorumPeerMain',
    ];
    const [file, ...args] = net.wrapCommand(id, [...java, join(home, 'zoo.cfg')]) as [string, ...string[]];
    const log = openSync(join(home, 'log'), 'w');
    children.push(spawn(file, args, { stdio: ['ignore', log, log] }));
  }
}

/** Waits until all members serve or the time is up, and returns how many serve. */
async function countServing(withinMs: number): Promise<number> {
  const count = () => IDS.map(queryMode).filter((mode) => mode !== undefined).length;
  return poll(() => count() === IDS.length && IDS.length, {
    timeoutMs: withinMs,
    intervalMs: 500,
    otherwise: count,
  });
}

function queryMode(id: number): string | undefined {
  const command = 'exec 3<>/dev/tcp/127.0.0.1/2181 && printf srvr >&3 && timeout 2 cat <&3';
  const [file, ...args] = net.wrapCommand(id, ['bash', '-c', command]) as [string, ...string[]];
  try {
    return /Mode: (\w+)/.exec(
      execFileSync(file, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }),
    )?.[1];
  } catch {
    return undefined;
  }
}

const version = getTestZooKeeperVersion();
const NO_HOSTNAME_VERIFICATION = 'ssl.quorum.hostnameVerification=false';
const NO_CLIENT_HOSTNAME_VERIFICATION = 'ssl.quorum.clientHostnameVerification=false';

/**
 * Returns what happens if the certificates have only DNS names. `code` lists what the `check` command reports, `serve`
 * says whether the members serve, and `remedy` is the zoo.cfg setting that makes them serve.
 */
function getExpectation(): { code: string[]; serve: boolean; remedy: string } {
  if (!isAtLeast(version, '3.9.0')) return { code: [], serve: false, remedy: NO_HOSTNAME_VERIFICATION };
  if (!isAtLeast(version, '3.9.6')) return { code: [], serve: true, remedy: NO_HOSTNAME_VERIFICATION };
  return { code: ['ZK-TLS-005'], serve: false, remedy: NO_CLIENT_HOSTNAME_VERIFICATION };
}

describe.runIf(isAtLeast(version, '3.8.0'))(
  `quorum TLS in ZooKeeper ${formatZooKeeperVersion(version)}`,
  () => {
    const expected = getExpectation();

    it('if the certificates have both DNS names and IP addresses, the `check` command reports no problem and all members serve', async () => {
      expect(await runCheck('both', [])).toEqual([]);
      startServers('both', []);
      expect(await countServing(60_000)).toBe(3);
    });

    // ZooKeeper 3.8 cannot form a quorum in this test. It verifies a peer with a reverse DNS lookup, which does not
    // return the member's name here.
    it('if the certificates have only DNS names, the `check` command and the servers behave as expected for this ZooKeeper version', async () => {
      expect(await runCheck('names', [])).toEqual(expected.code);
      startServers('names', []);
      // If the ensemble is expected to fail, wait only 15 seconds. That allows two elections, and a working ensemble
      // would serve sooner.
      expect(await countServing(expected.serve ? 60_000 : 15_000)).toBe(expected.serve ? 3 : 0);
    });

    it('if the certificates have only DNS names and hostname verification is off, the `check` command reports no problem and all members serve', async () => {
      expect(await runCheck('names', [expected.remedy])).toEqual([]);
      startServers('names', [expected.remedy]);
      expect(await countServing(60_000)).toBe(3);
    });
  },
);
