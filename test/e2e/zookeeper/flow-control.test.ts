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
  const logged = (action: string, address: string) =>
    new RegExp(`${action} the client ${address.replaceAll('.', '\\.')}:\\d+ \\(session 0x`);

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

  it('disconnects only a client that asks for 1,000 large listings and stops reading, and names it', () =>
    besidePoliteClient(async () => {
      const stalled = await open(SHORT_SESSION_MS);
      stalled.connection.socket.pause();
      const replies = stalled.sendMany(1_000, listing);
      await expect.poll(() => readWarnings()).toMatch(logged('Disconnecting', stalled.address));
      const resumed = await PipeliningClient.open(servers.endpoint, { credentials: stalled.credentials });
      resumed.close();
      stalled.connection.socket.resume();
      expect((await replies).at(-1)?.error).toBe(CONNECTION_LOSS);
      expect(await countDisconnected()).toBe(1);
    }));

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
      const speedUp = slow.readThrough(new SlowLink(2));
      const watch = slow.send(request.exists('/signal', true));
      const before = slow.sendMany(8, readMany(5));
      const trigger = slow.send(request.create('/signal', '', 1));
      const after = slow.sendMany(1_000, request.exists('/lock'));
      const [top] = await Promise.all([servers.member.run(['top']), sleep(2 * SHORT_SESSION_MS)]);
      expect(top.stdout.match(/\S+(?=, slowed down)/g)).toEqual([slow.address]);
      expect(readWarnings()).toMatch(logged('Slowing down', slow.address));
      speedUp();
      await watch;
      expect(await before).toEqual(Array(8).fill(expect.objectContaining({ error: 0, eventsBefore: 0 })));
      expect(await trigger).toMatchObject({ error: 0, eventsBefore: 1 });
      expect(countFailures(await after)).toBe(0);
      await slow.send(CLOSE_SESSION);
    }));

  it('keeps the connection of a client that waits for memory, which stalled readers and writers give back', async () => {
    const crowd = await Promise.all(Array.from({ length: 24 }, () => open(SHORT_SESSION_MS)));
    const waiting = await open(SHORT_SESSION_MS);
    await besidePoliteClient(async () => {
      for (const [index, stalled] of crowd.entries()) {
        const { socket } = stalled.connection;
        socket.pause();
        if (index > 0) void stalled.sendMany(100, largeRead);
        // This is the beginning of a write of 400 kB. Pings would count as more of it.
        else socket.write(Buffer.concat([int(400_000), int(1), int(5)]), () => socket.cork());
      }
      await sleep(1_000);
      const { pingsBefore } = await waiting.send(request.exists('/'));
      // Its pings are stuck behind this write, and a Java client would leave after two thirds of its session timeout.
      const reply = await waiting.send(request.setData('/written', 'x'.repeat(1_000_000)));
      expect(reply.error).toBe(0);
      expect(reply.pingsBefore).toBeGreaterThan(pingsBefore);
      await expect.poll(() => readWarnings()).toMatch(/it has not sent the rest of a request/);
    });
    for (const stalled of crowd) stalled.close();
  });

  it('disconnects a watcher that falls too far behind, and not one that keeps up', () =>
    besidePoliteClient(async () => {
      const [behind, current, writer] = await Promise.all([open(), open(), open()]);
      const path = `/${'w'.repeat(50_000)}`;
      await writer.send(request.create(path, '', 1));
      for (const watcher of [behind, current]) {
        await watcher.send(request.sync('/'));
        await watcher.send({ type: 106, body: Buffer.concat([text(path), int(0)]) });
      }
      behind.connection.socket.pause();
      const disconnected = await countDisconnected();
      expect(countFailures(await writer.sendMany(1_000, request.setData(path, '')))).toBe(0);
      await expect.poll(() => current.events.length).toBe(1_000);
      expect(await countDisconnected()).toBe(disconnected + 1);
      behind.connection.socket.resume();
      await behind.connection.closed;
      await writer.send(CLOSE_SESSION);
    }));

  it('refuses one read whose reply would exhaust the heap, and keeps the connection', () =>
    besidePoliteClient(async () => {
      const client = await open();
      expect((await client.send(readMany(60))).error).toBe(-8);
      expect((await client.send(readMany(5))).bytes).toBeGreaterThan(5_000_000);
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
        .toBe(-101);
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
    expect((await other.send(request.exists('/second'))).error).toBe(-101);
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
