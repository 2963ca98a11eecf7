import { describe, expect, it } from 'vitest';
import { buildStandaloneEnv, createTempDirectory, runEntrypoint } from '../../support/run-program.ts';
import { type Container, findFreePortString, startContainer } from '../../support/supervised-process.ts';
import { startTcpServer } from '../../support/tcp-servers.ts';

const PROMETHEUS = 'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider';

/** Sends a GET request to a loopback port. */
async function get(port: string, path: string): Promise<{ status: number; body: string }> {
  const response = await fetch(`http://127.0.0.1:${port}${path}`, { headers: { connection: 'close' } });
  return { status: response.status, body: await response.text() };
}

const waitUntilStarted = async (container: Container) => void (await container.waitForJvm());

describe('ZK_METRICS_PORTS', () => {
  it('the supervisor serves only /metrics on each listed port, even if the health port is disabled', async () => {
    const ports = [await findFreePortString(), await findFreePortString()];
    await waitUntilStarted(startContainer({}, { ZK_HEALTH_PORT: '0', ZK_METRICS_PORTS: ports.join(',') }));
    for (const port of ports) {
      expect(await get(port, '/metrics')).toEqual({
        status: 200,
        body: expect.stringContaining('zookeeper_up'),
      });
      for (const path of ['/', '/status', '/livez', '/metrics/'])
        expect((await get(port, path)).status).toBe(404);
    }
  });

  it('the supervisor logs that a listed port is in use, and still serves metrics on the other port', async () => {
    await using occupied = await startTcpServer(() => undefined);
    const availablePort = await findFreePortString();
    const container = startContainer({}, { ZK_METRICS_PORTS: `${occupied.port},${availablePort}` });
    await waitUntilStarted(container);
    expect(container.output()).toContain(`ZK-NETWORK-003 ZK_METRICS_PORTS: port ${occupied.port}`);
    expect((await get(availablePort, '/metrics')).status).toBe(200);
  });

  it('the `check` command fails if a listed port is also used by ZooKeeper’s built-in Prometheus metrics provider', async () => {
    const provider = `metricsProvider.className=${PROMETHEUS}`;
    const variables = { ZK_METRICS_PORTS: '7000', ZK_EXTRA_CONFIG: provider };
    const { exitCode, stdout } = await runEntrypoint(
      ['check'],
      buildStandaloneEnv(createTempDirectory(), variables),
    );
    expect([exitCode, stdout]).toEqual([78, expect.stringContaining('ZK-SETTING-012')]);
  });
});
