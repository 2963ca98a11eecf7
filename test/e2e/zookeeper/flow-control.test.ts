/** Greedy clients on small members. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { isAtLeast } from '../../../src/zookeeper/version.ts';
import { GREEDY_REQUESTS } from '../../support/greedy-requests.ts';
import {
  ALL_SETUPS,
  type GreedyServers,
  type Setup,
  startGreedyServers,
} from '../../support/greedy-servers.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { isLongTestRun } from '../../support/long.ts';
import {
  CLOSE_SESSION,
  CONNECTION_LOSS,
  countFailures,
  PipeliningClient,
  SlowLink,
} from '../../support/pipelining-client.ts';
import { request } from '../../support/raw-client.ts';
import {
  createEntrypointLaunch,
  getTestZooKeeperVersion,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { getClientAddress, PacketConnection } from '../../support/session-swarm.ts';
import { hasExtension, readCounter } from '../../support/tls-server.ts';
import { int, text } from '../../support/transactions.ts';

const WRITES = isLongTestRun ? 3_000 : 1_000;
const SHORT_SESSION_MS = 9_000;
const NO_NODE = -101;

const { largeRead, itemRead, listing, largeWrite } = GREEDY_REQUESTS;
const readMany = (count: number) => ({ ...request.multi(Array(count).fill(largeRead)), type: 22 });
const SETUPS: Setup[] = isLongTestRun
  ? ALL_SETUPS
  : [
      ['NIO', 'follower'],
      ['TLS', 'standalone'],
    ];

describe.runIf(hasExtension).each(SETUPS)('%s clients of a %s', (transport, role) => {
  let servers: GreedyServers;
  let addressCount = 0;

  async function open(timeoutMs = 120_000) {
    const address = getClientAddress(addressCount++);
    const client = await PipeliningClient.open(servers.endpoint, { localAddress: address, timeoutMs });
    onTestFinished(() => client.close());
    return Object.assign(client, { address });
  }

  const readWarnings = () =>
    servers.member
      .readLog()
      .match(/ (WARN|ERROR) .*/g)
      ?.join('\n') ?? '';
  const countDisconnected = () => readCounter(servers.member, 'slow_clients_disconnected');
  const subject = transport === 'TLS' ? ' with the subject "CN=client"' : '';
  const logged = (action: string, address: string) =>
    new RegExp(`${action} the client ${address.replaceAll('.', '\\.')}:\\d+${subject} \\(session 0x`);

  const besidePoliteClient: GreedyServers['besidePoliteClient'] = (...args) =>
    servers.besidePoliteClient(...args);

  beforeAll(async () => {
    servers = await startGreedyServers(transport, role);
  });
  afterAll(() => servers?.close());

  it('sends a cache 100 MB of pipelined reads on its first connection', () =>
    besidePoliteClient(async () => {
      const cache = await open();
      cache.readThrough(new SlowLink(400));
      expect(countFailures(await cache.sendMany(10_000, itemRead))).toBe(0);
    }));

  it('slows down a client that stops reading, names it, and keeps it while nobody needs its memory', () =>
    besidePoliteClient(async () => {
      const stalled = await open(SHORT_SESSION_MS);
      stalled.connection.socket.pause();
      const replies = stalled.sendMany(200, listing);
      await expect.poll(() => readWarnings()).toMatch(logged('Slowing down', stalled.address));
      // This is longer than its session timeout, and than the time after which it counts as stalled.
      await expect.poll(() => readCounter(servers.member, 'clients_slowed_ms')).toBeGreaterThan(14_000);
      stalled.connection.socket.resume();
      expect(countFailures(await replies)).toBe(0);
      expect(await countDisconnected()).toBe(0);
    }));

  it('ends the session of a client that freezes while it is slowed down', async () => {
    const [frozen, other] = await Promise.all([open(4_000), open()]);
    await frozen.send(request.create('/frozen', '', 1));
    frozen.connection.socket.pause();
    void frozen.sendMany(200, listing);
    await new Promise((resolve) => frozen.connection.socket.write('', resolve));
    frozen.connection.socket.cork();
    await other.send(request.sync('/'));
    await expect.poll(async () => (await other.send(request.exists('/frozen'))).error).toBe(NO_NODE);
  });

  it('carries out a burst of asynchronous writes of 400 kB', () =>
    besidePoliteClient(async () => {
      const writer = await open();
      const replies = await writer.sendMany(WRITES, largeWrite);
      expect(countFailures(replies)).toBe(0);
    }));

  it('keeps the session of a slowed client whose pings are stuck, and the order of its replies and events', () =>
    besidePoliteClient(async () => {
      const slow = await open(SHORT_SESSION_MS);
      expect((await slow.send(request.create('/lock', '', 1))).error).toBe(0);
      // Each reply takes longer than the session timeout. On a slower link, the socket buffers could hide all progress.
      const speedUp = slow.readThrough(new SlowLink(8));
      const watch = slow.send(request.exists('/signal', true));
      const before = slow.sendMany(8, readMany(15));
      const trigger = slow.send(request.create('/signal', '', 1));
      const after = slow.sendMany(20, largeWrite);
      const [top] = await Promise.all([servers.member.run(['top']), sleep(2 * SHORT_SESSION_MS)]);
      expect(top.stdout.match(/\S+(?=, slowed down)/g), top.stderr).toEqual([slow.address]);
      expect(readWarnings()).toMatch(logged('Slowing down', slow.address));
      speedUp();
      await watch;
      expect(await before).toEqual(Array(8).fill(expect.objectContaining({ error: 0, eventsBefore: 0 })));
      expect(await trigger).toMatchObject({ error: 0, eventsBefore: 1 });
      expect(countFailures(await after)).toBe(0);
      expect((await slow.send(request.exists('/lock'))).error).toBe(0);
      await slow.send(CLOSE_SESSION);
    }));

  it('keeps the connection of a client that waits for memory, which stalled readers give back', async () => {
    const crowd: PipeliningClient[] = [];
    while (crowd.length < 4) crowd.push(await open());
    const waiting = await open(SHORT_SESSION_MS);
    await besidePoliteClient(async () => {
      for (const stalled of crowd) {
        stalled.connection.socket.pause();
        void stalled.sendMany(200, listing);
        await sleep(500);
      }
      const disconnect = /it has read no reply for \d+ s, and others need the memory/;
      // A read can still find room while the crowd's replies are being written to its sockets.
      const countPingsDuringWait = async (): Promise<number> => {
        const { pingsBefore } = await waiting.send(request.exists('/'));
        const reply = await waiting.send(readMany(10));
        expect(reply.error).toBe(0);
        return disconnect.test(readWarnings()) ? reply.pingsBefore - pingsBefore : countPingsDuringWait();
      };
      const [pings] = await Promise.all([
        countPingsDuringWait(),
        expect.poll(readWarnings).toMatch(disconnect),
      ]);
      // Its pings overtake the read. Without a reply, kazoo would leave after two thirds of its session timeout.
      expect(pings).toBeGreaterThan(0);
    });
    for (const stalled of crowd) stalled.close();
  });

  it('takes the memory of stalled uploads back for one that waits', async () => {
    const crowd: PipeliningClient[] = [];
    while (crowd.length < 60) crowd.push(await open());
    // This is the beginning of a write of 1 MB. Pings would count as more of it.
    for (const { connection } of crowd)
      connection.socket.write(Buffer.concat([int(1e6), int(1), int(5)]), () => connection.socket.cork());
    await besidePoliteClient(async () => {
      const writer = await open(SHORT_SESSION_MS);
      await sleep(500);
      expect((await writer.send(request.setData('/written', 'x'.repeat(1_000_000)))).error).toBe(0);
      await expect.poll(() => readWarnings()).toMatch(/it has not sent the rest of a request/);
    });
  });

  it('disconnects a watcher only when its events fill the heap, and not one that keeps up', () =>
    besidePoliteClient(async () => {
      const [current, writer, ...behind] = await Promise.all([
        open(),
        open(),
        open(),
        open(),
        open(),
        open(),
      ]);
      const path = `/${'w'.repeat(50_000)}`;
      await writer.send(request.create(path, '', 1));
      for (const watcher of [current, ...behind]) {
        await watcher.send(request.sync('/'));
        await watcher.send({ type: 106, body: Buffer.concat([text(path), int(0)]) });
      }
      for (const { connection } of behind) connection.socket.pause();
      const disconnected = await countDisconnected();
      expect(countFailures(await writer.sendMany(300, request.setData(path, '')))).toBe(0);
      expect(await countDisconnected()).toBe(disconnected);
      expect(countFailures(await writer.sendMany(600, request.setData(path, '')))).toBe(0);
      await expect.poll(() => current.events.length).toBe(900);
      expect(await countDisconnected()).toBeGreaterThan(disconnected);
      for (const watcher of behind) watcher.close();
      await writer.send(CLOSE_SESSION);
    }));

  it('answers many long multi-reads whose replies together exceed the heap', () =>
    besidePoliteClient(async () => {
      const readers: PipeliningClient[] = [];
      while (readers.length < 40) readers.push(await open());
      for (const { connection } of readers) connection.socket.pause();
      const longRead = { ...request.multi(Array(500).fill(itemRead)), type: 22 };
      const replies = Promise.all(readers.map((reader) => reader.send(longRead)));
      const slowedMs = await readCounter(servers.member, 'clients_slowed_ms');
      await expect
        .poll(() => readCounter(servers.member, 'clients_slowed_ms'))
        .toBeGreaterThan(slowedMs + 20_000);
      for (const { connection } of readers) connection.socket.resume();
      expect(countFailures(await replies)).toBe(0);
    }));

  it('refuses one read whose reply would exhaust the heap, and keeps the connection', () =>
    besidePoliteClient(async () => {
      const client = await open();
      expect((await client.send(readMany(60))).error).toBe(-8);
      expect((await client.send(readMany(5))).bytes).toBeGreaterThan(5_000_000);
    }));

  it('sizes a multi-read after the write that precedes it in a pipeline', () =>
    besidePoliteClient(async () => {
      const client = await open();
      await client.send(request.setData('/written', ''));
      const readWritten = (count: number) => ({
        ...request.multi(Array(count).fill(request.getData('/written'))),
        type: 22,
      });
      const replies = await Promise.all(
        [largeWrite, readWritten(150), readWritten(5)].map((each) => client.send(each)),
      );
      expect(replies.map(({ error }) => error)).toEqual([0, -8, 0]);
      expect(replies[2]?.bytes).toBeGreaterThan(2_000_000);
    }));

  it('ends the session of a client that leaves without waiting for its replies', async () => {
    const other = await open();
    // The server may notice the end of the input first, or that it cannot send a reply.
    for (let round = 0; round < 30; round++) {
      const leaving = await open();
      await leaving.send(request.create('/leaving', '', 1));
      void leaving.sendMany(50, request.getData('/small'));
      void leaving.send(CLOSE_SESSION);
      leaving.connection.socket.end();
      await expect
        .poll(async () => (await other.send(request.exists('/leaving'))).error, { timeout: 60_000 })
        .toBe(NO_NODE);
    }
  });

  if (isLongTestRun)
    it('survives an application that leaves while the writes of its many connections wait', () =>
      besidePoliteClient(async () => {
        // A busy server would turn away some of 100 simultaneous TLS handshakes.
        const writers: PipeliningClient[] = [];
        while (writers.length < 100) writers.push(await open());
        // During a burst, the kernel enlarges the receive buffers.
        for (const writer of writers) await writer.sendMany(10, largeWrite);
        for (const writer of writers) void writer.sendMany(5, largeWrite);
        await Promise.all(writers.map(({ connection }) => connection.socket.end() && connection.closed));
      }));

  if (role !== 'standalone')
    it('keeps the quorum through a burst of large writes while another member is paused', async () => {
      const { members, member, roles } = servers;
      const paused = members.find(
        (other) => other !== member && roles.get(other) === 'follower',
      ) as LocalMember;
      const pid = paused.jvmPid() as number;
      await besidePoliteClient(
        async () => {
          const writer = await open();
          process.kill(pid, 'SIGSTOP');
          const replies = await writer.sendMany(500, largeWrite);
          process.kill(pid, 'SIGCONT');
          expect(countFailures(replies)).toBe(0);
        },
        members.filter((other) => other !== paused),
      );
      await waitForServingMembers(paused);
      expect(paused.jvmPid()).toBe(pid);
    });
});

describe.runIf(hasExtension)('a Netty server', () => {
  it('closes a connection whose reply it cannot send', async () => {
    const launch = createEntrypointLaunch({
      ZK_EXTRA_CONFIG: 'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
      // This leaves room for small requests and replies, but not for a slice of a large reply.
      SERVER_JVMFLAGS: [
        '-Dio.netty.maxDirectMemory=16000 -Dio.netty.allocator.type=unpooled',
        '-Dio.netty.tryReflectionSetAccessible=true --add-opens=java.base/java.nio=ALL-UNNAMED',
        // On Java 21 and later, the Netty of ZooKeeper 3.8.0 ignores io.netty.maxDirectMemory, so the JVM's limit is set too.
        // A server that uses epoll, such as 3.9.7, cannot start with such a low JVM limit.
        isAtLeast(getTestZooKeeperVersion(), '3.8.1') ? '' : '-XX:MaxDirectMemorySize=16000',
      ].join(' '),
    });
    const ensemble = await startMembers({ size: 1, launch });
    onTestFinished(() => ensemble.close());
    const [{ host, port }] = ensemble.members;
    const client = await PipeliningClient.open({ host, port });
    for (let index = 0; index < 50; index += 1)
      expect((await client.send(request.create(`/${String(index).padEnd(500, 'x')}`))).error).toBe(0);
    expect((await client.send(request.getChildren('/'))).error).toBe(CONNECTION_LOSS);
  });

  it('carries out no write that follows one which ZooKeeper has rejected as too large', async () => {
    const launch = createEntrypointLaunch({
      ZK_EXTRA_CONFIG: 'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
      SERVER_JVMFLAGS: '-Dzookeeper.largeRequestThreshold=1000 -Dzookeeper.largeRequestMaxBytes=2000',
    });
    const ensemble = await startMembers({ size: 1, launch });
    onTestFinished(() => ensemble.close());
    const [{ host, port }] = ensemble.members;
    const client = new PacketConnection({ host, port }, undefined);
    await client.openSession(30_000);
    // A server that went on would take the xid for a length. This one is invalid, so it would skip to the next write.
    const firstXid = 2_000_000;
    const writes = [request.create('/first', 'x'.repeat(3_000)), request.create('/second')];
    const frames = writes.map(({ type, body }, index) =>
      text(Buffer.concat([int(firstXid + index), int(type), body])),
    );
    client.socket.write(Buffer.concat(frames));
    await client.closed;
    const other = await PipeliningClient.open({ host, port });
    onTestFinished(() => other.close());
    expect((await other.send(request.exists('/second'))).error).toBe(NO_NODE);
  });

  it('sends 50 MB of pipelined reads without the extension, as plain ZooKeeper does', async () => {
    const servers = await startGreedyServers('TLS', 'standalone', { variables: { ZK_EXTENSION: 'false' } });
    onTestFinished(() => servers.close());
    const client = await PipeliningClient.open(servers.endpoint);
    onTestFinished(() => client.close());
    client.readThrough(new SlowLink(100));
    expect(countFailures(await client.sendMany(5_000, itemRead))).toBe(0);
  });
});
