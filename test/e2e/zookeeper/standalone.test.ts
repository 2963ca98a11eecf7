import { connect, type Socket } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { hasFeature } from '../../../src/zookeeper/features.ts';
import { sendFourLetterCommand } from '../../../src/zookeeper/io/four-letter-client.ts';
import { isAtLeast } from '../../../src/zookeeper/version.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  cutPower,
  openMemberSession,
  queryMemberProbe,
  read,
  stop,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import {
  createEntrypointLaunch,
  getTestZooKeeperVersion,
  restartMemberAndWait,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { runEntrypoint } from '../../support/run-program.ts';

/** These tests share one standalone server and restart it on the same volume. */
let member: LocalMember;
beforeAll(async () => {
  const ensemble = await startMembers({ size: 1, launch: createEntrypointLaunch() });
  [member] = ensemble.members;
  return ensemble.close;
});

const isAtLeast36 = isAtLeast(getTestZooKeeperVersion(), '3.6.0');
const splitLines = (text: string) => text.trimEnd().split('\n');

describe('a standalone server', () => {
  it('the server includes its myid in every log line, logs nothing for health probes, and prints a thread dump on SIGQUIT', async () => {
    const splitAtThreadDumps = () => member.readLog().split('Full thread dump');
    /**
     * Returns the lines that the server has logged so far. It first requests a thread dump and waits for it, which
     * guarantees that all earlier lines have arrived.
     */
    const collectLogLines = async () => {
      const count = splitAtThreadDumps().length;
      member.kill('SIGQUIT');
      await expect.poll(() => splitAtThreadDumps().length).toBeGreaterThan(count);
      const before = splitLines(splitAtThreadDumps().slice(0, count).join('\n'));
      return before.filter((line) => /^\d{4}-\d\d-\d\d .*(INFO|WARN)/.test(line));
    };
    const before = await collectLogLines();
    expect(before.length).toBeGreaterThan(20);
    expect(before.filter((line) => !/\[myid:1?\]/.test(line))).toEqual([]);
    const { host, port } = member;
    for (let round = 0; round < 50; round += 1)
      for (const command of ['ruok', 'srvr'] as const)
        await sendFourLetterCommand({ host, port, command, timeoutMs: 2_000, maxBytes: 65_536 });
    const keepServerLines = (all: readonly string[]) =>
      all.filter((line) => !/\[(main:|zk-entrypoint\])/.test(line));
    expect(keepServerLines(await collectLogLines())).toEqual(keepServerLines(before));
  });

  it.runIf(hasFeature(getTestZooKeeperVersion(), 'fitsExtension'))(
    '`mntr` and /metrics name a znode only with ZK_NAMESPACE_METRICS=true',
    async () => {
      await write(member, '/customer-a', 'data');
      const findNames = async () => {
        await read(member, '/customer-a');
        const { host, port, healthPort } = member;
        const mntr = await sendFourLetterCommand({
          host,
          port,
          command: 'mntr',
          timeoutMs: 5_000,
          maxBytes: 1_000_000,
        });
        const metrics = await (await fetch(`http://${host}:${healthPort}/metrics`)).text();
        const texts = [mntr.kind === 'answer' ? mntr.text : '', metrics];
        for (const text of texts) expect(text).toContain('znode_count');
        return texts.map((text) => text.includes('customer-a'));
      };
      await restartMemberAndWait(member, { env: { ZK_NAMESPACE_METRICS: 'true' } });
      await expect.poll(findNames).toEqual([true, true]);
      await restartMemberAndWait(member);
      expect(await findNames()).toEqual([false, false]);
    },
  );

  it('when the JVM is killed, zk-entrypoint logs the exit code and exits, and the data is intact after a restart', async () => {
    await write(member, '/kept', 'yes');
    process.kill(member.jvmPid() as number, 'SIGKILL');
    expect(await member.waitForExit()).toEqual({ status: 137, signal: null });
    expect(splitLines(member.readLog()).at(-1)).toContain('exit code 137');
    member.start();
    await waitForServingMembers(member);
    expect(await read(member, '/kept')).toBe('yes');
    await stop(member);
    expect(await member.exited).toEqual({ status: 0, signal: null });
  });

  it.each([
    ['an unknown option', { JVMFLAGS: '-XX:+UseG1GCC' }, 78, 'JVMFLAGS'],
    ['a heap that is too small', { JVMFLAGS: '-Xmx3m -Xms2m' }, expect.any(Number), 'OutOfMemoryError'],
  ])(
    'when the JVM fails to start, zk-entrypoint logs the cause and exits (case: %s)',
    async (_, env, status, expectedText) => {
      const before = member.readLog().length;
      member.start({ env });
      expect(await member.waitForExit()).toEqual({ status, signal: null });
      expect(member.readLog().slice(before)).toContain(expectedText);
      if (status !== 78) return;
      const checkResult = await member.run(['check', '--output', 'json'], { env });
      expect(JSON.parse(checkResult.stdout).findings).toContainEqual(
        expect.objectContaining({ code: 'ZK-JVM-009', subject: expectedText }),
      );
    },
  );
});

describe('a server with ZK_LOG_FORMAT=json', () => {
  const LONG_ZNODE_NAME = `${'l'.repeat(200 * 1_024)}-"quoted" \\u0041 {} %m ${'${x}'} äöü ✓ \u2028 end`;
  /** Parses each log line after `logOffset` as JSON, and throws if a line is not valid JSON. */
  const parseJsonLog = (logOffset: number) =>
    splitLines(member.readLog().slice(logOffset)).map((line) => JSON.parse(line));

  it('every log line from startup to shutdown is a JSON object with the same keys, and no line is dropped', async () => {
    const logOffset = member.readLog().length;
    // Turn on the audit log (ZooKeeper 3.6 and later). It logs the path of each write, which lets the test check that
    // no line is dropped.
    const audit = isAtLeast36 ? 'audit.enable=true' : '';
    member.start({ env: { ZK_LOG_FORMAT: 'json', ZK_EXTRA_CONFIG: audit } });
    await waitForServingMembers(member);
    const session = await openMemberSession(member);
    const paths = [
      ...Array.from({ length: 100 }, (_, number) => `/number-${number}-of-all`),
      `/${LONG_ZNODE_NAME}`,
    ];
    for (const path of paths) await session.create({ path, value: '', ephemeral: false });
    await session.close();
    await stop(member);
    const all = parseJsonLog(logOffset);
    for (const { time, ...line } of all) {
      expect(new Date(time).toISOString()).toBe(time);
      const text = expect.any(String);
      expect(line).toMatchObject({ level: text, logger: text, thread: text, message: text });
    }
    for (const path of isAtLeast36 ? paths : [])
      expect(all.some(({ message }) => message.includes(path))).toBe(true);
    expect(all.at(-1)).toMatchObject({ logger: 'zk-entrypoint' });
  });

  // This test causes the exception with a missing metrics provider class, and metrics providers exist only since
  // ZooKeeper 3.6.
  it.runIf(isAtLeast36)(
    'when ZooKeeper fails with an exception, the whole stack trace is logged as one JSON record',
    async () => {
      const logOffset = member.readLog().length;
      const env = { ZK_LOG_FORMAT: 'json', ZK_EXTRA_CONFIG: 'metricsProvider.className=example.Missing' };
      member.start({ env });
      expect(await member.waitForExit()).toEqual({ status: 2, signal: null });
      expect(
        parseJsonLog(logOffset).some(({ stack = '' }) => /^\S+Exception[^\n]*\n\s+at /.test(stack)),
      ).toBe(true);
    },
  );
});

describe('a server that rejects probe connections because the maxClientCnxns limit is reached', () => {
  const MAX_CONNECTIONS = 20;
  const idleSockets = new Set<Socket>();
  afterAll(() => {
    for (const socket of idleSockets) socket.removeAllListeners('close').destroy();
  });

  /**
   * Opens an idle connection that counts toward maxClientCnxns. It reconnects if the server closes it, which happens
   * when a probe has taken the last free connection.
   */
  function holdConnection(): Promise<void> {
    const { host, port } = member;
    return new Promise((resolve) => {
      const openSocket = () => {
        const socket = connect({ host, port }, () => resolve());
        idleSockets.add(socket.on('error', () => undefined));
        socket.on('close', () => void (idleSockets.delete(socket) && setTimeout(openSocket, 100)));
      };
      openSocket();
    });
  }

  it('the liveness and readiness probes still pass and mention the limit, but the liveness probe fails if the JVM is frozen', async () => {
    member.start({ env: { ZK_MAX_CLIENT_CNXNS: String(MAX_CONNECTIONS) } });
    await waitForServingMembers(member);
    await expect.poll(() => queryMemberProbe(member, '/startupz')).toMatch(/^200/);
    await Promise.all(Array.from({ length: MAX_CONNECTIONS }, holdConnection));
    for (const path of ['/livez', '/readyz'] as const)
      await expect.poll(() => queryMemberProbe(member, path)).toMatch(/^200 [\s\S]*ZK_MAX_CLIENT_CNXNS/);
    const directProbeEnv = {
      ZK_CLIENT_ADDRESS: member.host,
      ZK_CLIENT_PORT: String(member.port),
      ZK_HEALTH_PORT: '0',
    };
    expect(await runEntrypoint(['live'], directProbeEnv)).toMatchObject({ exitCode: 0 });
    process.kill(member.jvmPid() as number, 'SIGSTOP');
    await expect.poll(() => queryMemberProbe(member, '/livez')).toMatch(/^503/);
    expect(await runEntrypoint(['live', '--timeout', '1s'], directProbeEnv)).toMatchObject({ exitCode: 1 });
  });
});

// This suite must run last, because its large znode stays in the transaction logs and would stop the shared server from
// starting in later tests.
describe('a server with a znode that is larger than jute.maxbuffer', () => {
  const largeBuffer = { JVMFLAGS: '-Djute.maxbuffer=8388608' };

  it('startup fails with a message that names the required jute.maxbuffer value, and the data is not treated as corrupt', async () => {
    await cutPower(member);
    member.start({ env: largeBuffer });
    await waitForServingMembers(member);
    await write(member, '/large', 'x'.repeat(3_000_000));
    await stop(member);
    const before = member.readLog().length;
    member.start({ env: { ZK_REPAIR: 'quorum' } });
    expect(await member.waitForExit()).toEqual({ status: 78, signal: null });
    expect(member.readLog().slice(before)).toMatch(
      /exit code 78[^)]*\)\. Cause: ZK-VOLUME-057 .*-Djute.maxbuffer=3145728/,
    );
    const runCheck = async (env: Readonly<Record<string, string>>) =>
      (await member.run(['check'], { env })).stdout;
    expect(await runCheck({})).toContain('error ZK-VOLUME-057');
    expect(await runCheck(largeBuffer)).not.toContain('ZK-VOLUME-057');
    member.start({ env: largeBuffer });
    await waitForServingMembers(member);
    expect(await read(member, '/large')).toHaveLength(3_000_000);
    await stop(member);
  });
});
