import { describe, expect, it } from 'vitest';
import { image, tryEngine } from '../../../support/container-engine.ts';
import { createProject, hasCompose } from '../compose.ts';

const IDS = [1, 2, 3];
const MEMBERS = ['zk1', 'zk2', 'zk3'];

const toComposeFile = (services: Record<string, object>[]) =>
  JSON.stringify({ services: Object.assign({}, ...services) });

/**
 * A Node.js script that simulates a Docker host with published ports. It forwards only the three ZooKeeper ports to the
 * container that its argument names.
 */
const PORT_FORWARDER = `for (const port of [2181, 2888, 3888]) net.createServer({ allowHalfOpen: true }, (client) => {
  const server = net.connect({ host: process.argv[1], port, allowHalfOpen: true });
  for (const [from, to] of [[client, server], [server, client]]) from.on('error', () => to.destroy()).pipe(to);
}).listen(port)`;

describe.skipIf(!hasCompose)('a Docker Compose file that was written for another ZooKeeper image', () => {
  it('the ensemble forms across hosts that publish only the three standard ZooKeeper ports, and a member that waits for its peers passes its healthcheck', async () => {
    const services = IDS.map((id) => ({
      [`host${id}`]: { image, command: ['node', '-e', PORT_FORWARDER, `zk${id}`], stop_grace_period: '0s' },
      [`zk${id}`]: {
        image,
        // Give the container a hostname that its peers cannot resolve, as when each container runs on a separate host.
        hostname: `private${id}`,
        environment: {
          ZK_HEAP_SIZE: '64m',
          ZOO_MY_ID: id,
          ZOO_SERVERS: IDS.map(
            (peerId) => `server.${peerId}=${peerId === id ? '0.0.0.0' : `host${peerId}`}:2888:3888;2181`,
          ).join(' '),
        },
        healthcheck: { test: 'echo ruok | nc localhost 2181 -w 2 | grep imok', interval: '2s' },
      },
    }));
    const { compose, exec, waitUntilHealthy, waitUntilServing } = await createProject(
      toComposeFile(services),
    );
    await compose('up', '--detach', 'host1', 'host2', 'host3', 'zk1', 'zk2');
    await waitUntilHealthy('zk1');
    // The two empty members are a majority, but they must wait for the third member, because it might have existing
    // data.
    await expect
      .poll(() => compose('logs', 'zk1'))
      .toMatch(/all members have responded: host3 [^()]*\([^()]*not published/);
    expect(await exec('zk1', 'sh', '-c', 'echo srvr | nc localhost 2181')).toContain('has not started yet');

    // The third member can reach the other two, but they cannot reach it yet. It must not start ZooKeeper, because they
    // could then no longer read its status on the client port.
    await compose('stop', 'host3');
    await compose('up', '--detach', 'zk3');
    const readLog = () => compose('logs', 'zk3');
    await expect.poll(readLog, { interval: 1_000 }).toMatch(/started the JVM|is bootstrapped by/);
    expect(await readLog()).not.toContain('started the JVM');

    await compose('up', '--detach');
    await waitUntilServing(...MEMBERS);
    await exec('zk1', 'zk-entrypoint', 'sanity');

    // Restart the member with the lowest ID. It can rejoin only if it announces a reachable address, because members
    // with higher IDs connect back to that address (QuorumCnxManager.handleConnection).
    await compose('restart', 'zk1');
    await waitUntilServing('zk1');
    expect(await compose('logs')).not.toContain('ZK-PEER-003');
  });

  it('members that are on two networks form an ensemble with the default settings', async () => {
    const members = ['zk1', 'zk2'];
    const ZOO_SERVERS = 'server.1=zk1:2888:3888;2181 server.2=zk2:2888:3888;2181';
    const services = members.map((name, index) => [
      name,
      {
        image,
        hostname: name,
        networks: ['front', 'back'],
        environment: { ZK_HEAP_SIZE: '64m', ZOO_MY_ID: index + 1, ZOO_SERVERS },
      },
    ]);
    const { compose, exec, waitUntilServing } = await createProject(
      JSON.stringify({ services: Object.fromEntries(services), networks: { front: {}, back: {} } }),
    );
    await compose('up', '--detach');
    // The order of the addresses varies, so a quorum alone could be luck.
    await waitUntilServing(...members);
    expect(await exec('zk1', 'cat', '/opt/zookeeper/conf/zoo.cfg')).toContain('quorumListenOnAllIPs=true');
  });

  it('members that share one network namespace form an ensemble, and zk-entrypoint tells them apart by their client ports', async () => {
    const services = IDS.map((id) => ({
      [`zk${id}`]: {
        image,
        network_mode: 'service:host',
        environment: {
          ZK_HEAP_SIZE: '64m',
          ZOOKEEPER_SERVER_ID: id,
          ZOOKEEPER_CLIENT_PORT: 2180 + id,
          ZOOKEEPER_SERVERS: IDS.map((peerId) => `localhost:${peerId}2888:${peerId}3888`).join(';'),
        },
      },
    }));
    const host = { host: { image, command: ['sleep', '1d'] } };
    const { compose, containerName, exec, waitUntilServing } = await createProject(
      toComposeFile([host, ...services]),
    );
    await compose('up', '--detach');
    await waitUntilServing(...MEMBERS);
    await exec('zk3', 'zk-entrypoint', 'sanity');
    const status = async () =>
      JSON.parse(
        (await tryEngine('exec', containerName('zk2'), 'zk-entrypoint', 'status', '--output', 'json')).stdout,
      );
    await expect.poll(status).toMatchObject({
      quorum: { serving: 3 },
      members: IDS.map((id) => ({ id, port: 2180 + id })),
    });

    // All members have the same IP address. After zk1 stops, a response from zk2 or zk3 must not be mistaken for one
    // from zk1.
    await compose('stop', 'zk1');
    await expect.poll(status).toMatchObject({ quorum: { serving: 2 }, members: [{ serves: false }, {}, {}] });
    for (const member of ['zk2', 'zk3']) await exec(member, 'zk-live');
    await expect(exec('zk2', 'zk-entrypoint', 'hold')).rejects.toThrow('no quorum without this member');
  });
});
