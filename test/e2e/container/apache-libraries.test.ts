/** The features that need Apache's own libraries, in the image with its reduced Java runtime. */
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import {
  canRunContainers,
  eventually,
  type Network,
  runEngine,
  useContainerNetwork,
} from '../../support/container-engine.ts';
import { getTestZooKeeperHome } from '../../support/real-members.ts';
import { type Pod, startPod, waitForServingPod } from './pod.ts';

const libraries = join(getTestZooKeeperHome(), 'lib');
/** Debian's build has neither BoringSSL nor the Prometheus provider. */
const hasApacheLibraries =
  existsSync(libraries) && readdirSync(libraries).some((name) => name.includes('boringssl'));

const READ_ONLY_FLAGS = [
  ...['--read-only', '--user', '12345:0'],
  ...['--tmpfs', '/opt/zookeeper/conf:mode=0775', '--tmpfs', '/var/log/zookeeper'],
];

/** Runs a script with the Node.js of the image, and returns its output. */
const runScript = async (pod: Pod, script: string) => (await pod.exec('node', '-e', script)).stdout;
const fetchText = (pod: Pod, url: string) =>
  runScript(pod, `fetch('${url}').then((it) => it.text()).then(console.log)`);

function mountCertificates({ directory }: Network): string[] {
  const certificates = join(directory, 'certificates');
  execFileSync('bash', [join(import.meta.dirname, '../../../image/certificates.sh'), certificates]);
  chmodSync(join(certificates, 'tls.key'), 0o644);
  return ['-v', `${certificates}:/certificates:ro`];
}

/** Opens 20 connections with the certificate and 20 without it, all at once. */
async function expectTlsConnections(pod: Pod): Promise<void> {
  const script = `
    const read = (name) => require('fs').readFileSync('/certificates/' + name);
    const keyPair = { cert: read('tls.crt'), key: read('tls.key') };
    for (let index = 0; index < 40; index += 1) {
      const options = { ca: read('ca.crt'), ...(index % 2 === 0 && keyPair) };
      const socket = require('tls').connect(2182, 'localhost', options, () => socket.write('ruok'));
      socket.on('data', (answer) => console.log(String(answer), index % 2)).on('error', () => {});
    }`;
  await eventually(async () =>
    expect((await runScript(pod, script)).trim().split('\n')).toEqual(Array(20).fill('imok 0')),
  );
}

describe.skipIf(!canRunContainers || !hasApacheLibraries)(
  'a server with a read-only root file system',
  () => {
    const network = useContainerNetwork('apache');
    let pod: Pod;

    beforeAll(async () => {
      const extraConfig = [
        'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
        'metricsProvider.httpPort=7000',
      ];
      pod = await startPod(network(), {
        ordinal: 0,
        // These two variables are how users of the official image turn on the provider and the AdminServer.
        variables: {
          ZOO_CFG_EXTRA: extraConfig.join(' '),
          ZOO_ADMINSERVER_ENABLED: 'true',
          ZK_CLIENT_TLS_DIR: '/certificates',
          ZK_CLIENT_TLS: 'both',
        },
        flags: [...READ_ONLY_FLAGS, '--tmpfs', '/tmp:exec,mode=1777', ...mountCertificates(network())],
      });
      await waitForServingPod(pod);
    });

    it('accepts a burst of TLS connections through BoringSSL', async () => {
      await expectTlsConnections(pod);
      expect(await pod.log()).toContain('Client connections use BoringSSL');
      expect((await pod.exec('sh', '-c', 'cat /proc/$(pgrep -x java)/maps')).stdout).toContain(
        'netty_tcnative',
      );
    });

    it('serves zkCli.sh and the AdminServer', async () => {
      expect(await pod.exec('zkCli.sh', 'create', '/hello', 'world')).toMatchObject({ exitCode: 0 });
      expect((await pod.exec('zkCli.sh', 'get', '/hello')).stdout).toMatch(/^world$/m);
      const response = await fetchText(pod, 'http://127.0.0.1:8080/commands/srvr');
      expect(JSON.parse(response)).toMatchObject({
        error: null,
        server_stats: { server_state: 'standalone' },
      });
    });

    it("serves the metrics of ZooKeeper's Prometheus provider beside its own", async () => {
      expect(await fetchText(pod, 'http://127.0.0.1:7000/metrics')).toMatch(/^znode_count [1-9]/m);
      expect(await fetchText(pod, 'http://127.0.0.1:8090/metrics')).toMatch(/^zookeeper_znodes [1-9]/m);
      expect(await pod.exec('zk-entrypoint', 'status')).toMatchObject({ exitCode: 0 });
    });
  },
);

describe.skipIf(!canRunContainers)('a server whose /tmp is mounted noexec', () => {
  const network = useContainerNetwork('snappy');

  it('serves TLS with the JDK, and writes, backs up and reloads snapshots that are compressed with snappy', async () => {
    const pod = await startPod(network(), {
      ordinal: 0,
      variables: {
        ZK_EXTRA_CONFIG: 'snapshot.compression.method=snappy',
        ZK_CLIENT_TLS_DIR: '/certificates',
        ZK_CLIENT_TLS: 'both',
      },
      flags: [...READ_ONLY_FLAGS, '--tmpfs', '/tmp:noexec,mode=1777', ...mountCertificates(network())],
    });
    await waitForServingPod(pod);
    await expectTlsConnections(pod);
    expect((await pod.log()).match(/use the JDK's TLS.*BoringSSL cannot be/g)).toHaveLength(1);
    expect(await pod.exec('zkCli.sh', 'create', '/hello', 'world')).toMatchObject({ exitCode: 0 });
    await runEngine('restart', '-t', '120', pod.container);
    await waitForServingPod(pod);
    expect((await pod.exec('ls', '/var/lib/zookeeper/data/version-2')).stdout).toMatch(
      /^snapshot\.[1-9]\.snappy$/m,
    );
    expect((await pod.exec('zkCli.sh', 'get', '/hello')).stdout).toMatch(/^world$/m);
    expect(await pod.exec('zk-entrypoint', 'backup', '--to', '/tmp/zk.tar')).toMatchObject({ exitCode: 0 });
  });
});
