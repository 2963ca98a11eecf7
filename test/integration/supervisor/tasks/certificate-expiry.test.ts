import { copyFileSync, mkdtempSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { createServer, type Server } from 'node:tls';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { inspectTlsStore } from '../../../../src/config/io/tls-key-stores.ts';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import type { PodFiles } from '../../../../src/config/validation/input.ts';
import type { TlsStoreRequest } from '../../../../src/config/validation/tls/store-contents.ts';
import { CertificateMonitor } from '../../../../src/supervisor/tasks/certificate-expiry.ts';
import { createFakeMachine } from '../../../support/fake-machine.ts';
import { createOpensslWorkspace } from '../../../support/openssl.ts';

const { directory: opensslDir, text, write, issue } = createOpensslWorkspace();
const DAY_MS = 86_400_000;
for (const [name, days] of [
  ['old', 3],
  ['renewed', 300],
] as const) {
  issue(name, { days, extensions: ['subjectAltName=IP:127.0.0.1'] });
  write(name, text(`${name}.key`) + text(`${name}.crt`));
}
write('damaged', 'not a key store');

/**
 * Creates a key store with the old certificate behind symlinks, as the kubelet mounts a Secret. The returned `renew`
 * function replaces the key store.
 */
function mountKeyStore(): { path: string; renew(from: string): void } {
  const mountDir = mkdtempSync(join(opensslDir, 'tls-'));
  const path = join(mountDir, 'key.pem');
  const renew = (from: string) => {
    const version = mkdtempSync(join(mountDir, '..version-'));
    copyFileSync(join(opensslDir, from), join(version, 'key.pem'));
    symlinkSync(version, join(mountDir, '..new'));
    renameSync(join(mountDir, '..new'), join(mountDir, '..data'));
  };
  renew('old');
  symlinkSync('..data/key.pem', path);
  return { path, renew };
}

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

const readKeyPair = (name: string) => ({ key: text(`${name}.key`), cert: text(`${name}.crt`) });

/** Starts a TLS server that requires client certificates, as ZooKeeper does. */
async function startTlsServer(name: string) {
  const server = createServer({ ...readKeyPair(name), requestCert: true, rejectUnauthorized: true });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    port: (server.address() as AddressInfo).port,
    serveCertificate: (other: string) => server.setSecureContext(readKeyPair(other)),
  };
}

const withClientTls = (port: number, path: string) => ({
  ZK_REPLICAS: '1',
  ZK_CLIENT_TLS: 'tls',
  ZK_EXTRA_CONFIG: [
    `secureClientPort=${port}`,
    'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
    `ssl.keyStore.location=${path}`,
  ].join('\n'),
});
const withQuorumTls = (port: number, path: string) => ({
  ZK_ENSEMBLE: `127.0.0.1:2888:${port};127.0.0.2:2888:3888;127.0.0.3:2888:3888`,
  ZK_MYID: '1',
  ZK_EXTRA_CONFIG: `sslQuorum=true\nssl.quorum.hostnameVerification=false\nssl.quorum.keyStore.location=${path}\nssl.quorum.trustStore.location=${path}`,
});

async function startMonitor(variables: Readonly<Record<string, string>>) {
  const machine = {
    ...createFakeMachine({ release: '3.9.6', jars: ['netty-codec.jar'], variables }),
    inspectTlsStore: async (question: TlsStoreRequest) => inspectTlsStore(question),
  };
  const { validationInput, findingStore } = await resolveConfig(machine, {
    versionAssumption: { kind: 'nothing' },
  });
  const monitor = new CertificateMonitor(validationInput, validationInput.podFiles as PodFiles, findingStore);
  /**
   * Asserts the certificate's days until expiry, followed by the codes of the reported problems. The monitor is run
   * several times first, because it reads a changed file only on its second run after the change.
   */
  const expectState = async (expected: string) => {
    for (let checks = 0; checks < 3; checks += 1) await monitor.check();
    const keyStore = (await monitor.check()).find(({ name }) => name.endsWith('keyStore'));
    const days = keyStore === undefined ? 'none' : Math.round((keyStore.expiresAtMs - Date.now()) / DAY_MS);
    expect([days, ...findingStore.findings.map(({ code }) => code)].join(' ')).toBe(expected);
  };
  return { expectState };
}

describe('the certificate expiry monitor', () => {
  it.each([
    ['clients', withClientTls],
    ['members', withQuorumTls],
  ])(
    'after a certificate is renewed, the monitor reports the old expiry date until ZooKeeper serves the new certificate (TLS port for: %s)',
    async (_whom, createVariables) => {
      const { path, renew } = mountKeyStore();
      const { port, serveCertificate } = await startTlsServer('old');
      const server = await startMonitor(createVariables(port, path));
      await server.expectState('3');
      renew('renewed');
      await server.expectState('3 ZK-TLS-011');
      serveCertificate('renewed');
      renew('renewed');
      await server.expectState('300');
    },
  );

  it('the monitor reports the expiry of the certificate on disk if the TLS port is unreachable', async () => {
    const { path, renew } = mountKeyStore();
    const server = await startMonitor(withClientTls(1, path));
    renew('damaged');
    await server.expectState('none ZK-TLS-002');
    renew('renewed');
    await server.expectState('300');
  });

  it('if the key store becomes corrupt, the monitor warns and still reports the expiry of the certificate that ZooKeeper serves', async () => {
    const { path, renew } = mountKeyStore();
    const { port } = await startTlsServer('old');
    const server = await startMonitor(withClientTls(port, path));
    renew('damaged');
    await server.expectState('3 ZK-TLS-011');
  });

  it('the monitor still reports the expiry of the last known certificate after its file is deleted', async () => {
    const { path, renew } = mountKeyStore();
    renew('renewed');
    const server = await startMonitor(withClientTls(1, path));
    rmSync(path);
    await server.expectState('300');
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 290 * DAY_MS });
    try {
      await server.expectState('10 ZK-TLS-008');
      vi.setSystemTime(Date.now() + 11 * DAY_MS);
      await server.expectState('-1 ZK-TLS-003');
    } finally {
      vi.useRealTimers();
    }
  });
});
