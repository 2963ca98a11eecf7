import { once } from 'node:events';
import { createServer } from 'node:net';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { describe, expect, it } from 'vitest';
import { formatMetricsResponse } from '../../../../src/health/metrics/metrics.ts';
import { fetchMntr } from '../../../../src/zookeeper/io/four-letter-client.ts';
import { listenForTest, startTcpServer } from '../../../support/tcp-servers.ts';
import { createRouteInput } from '../../../unit/health/route-input.ts';

const FIRST_LINES = 'zk_version\t3.9.6\nzk_server_state\tfollower\n';

/** Sends `mntr` to the ZooKeeper server on the given loopback port, and returns the resulting body of /metrics. */
async function scrape(port: number, timeoutMs: number): Promise<string> {
  const mntr = await fetchMntr({ host: '127.0.0.1', port, timeoutMs, maxBytes: 1_024 });
  return formatMetricsResponse({
    ...createRouteInput({ metricNames: ['provider'] }),
    commandResults: { mntr },
  });
}

describe('a metrics scrape during which ZooKeeper pauses in the middle of its mntr response', () => {
  it('the scrape includes the metrics that arrive after the pause', async () => {
    await using server = await startTcpServer((socket) =>
      socket.once('data', () => {
        socket.write(FIRST_LINES);
        setTimeout(() => socket.end('zk_znode_count\t7\n'), 400);
      }),
    );
    const metrics = await scrape(server.port, 60_000);
    expect(metrics).toMatch(/^zookeeper_up 1$/m);
    expect(metrics).toMatch(/^znode_count 7$/m);
  });

  it('the scrape reports zookeeper_up 0 instead of partial metrics if ZooKeeper never completes its response', async () => {
    await using server = await startTcpServer((socket) =>
      socket.once('data', () => socket.write(FIRST_LINES)),
    );
    expect(await scrape(server.port, 600)).toMatch(/^zookeeper_up 0$/m);
  });
});

it('a server that answers mntr after the timeout can still send all of its response', async () => {
  const connections = createServer({ allowHalfOpen: true });
  await using server = await listenForTest(connections);
  const accepted = once(connections, 'connection');
  expect(await scrape(server.port, 300)).toMatch(/^zookeeper_up 0$/m);
  const [socket] = await accepted;
  // This is more than the kernel buffers, so the client has to read it.
  const response = Readable.from(Array(100).fill(FIRST_LINES.repeat(10_000)));
  await expect(pipeline(response, socket.resume())).resolves.toBeUndefined();
});
