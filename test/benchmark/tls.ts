/** Gives zk-entrypoint and zkServer.sh the same TLS: between members, and mutual TLS for clients. */
import { createPrivateKey } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mountSecret, TestCertificateAuthority } from '../support/mounted-secret.ts';

export type TlsSetup = ReturnType<typeof createTlsSetup>;

/** Issues one certificate for the members and the client. The plaintext port stays open, to ask members for their role. */
export function createTlsSetup(directory: string, port: number, keyType: 'rsa' | 'ec' = 'rsa') {
  const authority = new TestCertificateAuthority('ca', keyType);
  const ca = authority.certificate;
  const keyPair = authority.issue(
    'DNS:localhost,IP:127.0.0.1,IP:127.0.0.2,IP:127.0.0.3',
    keyType === 'ec' ? 'ec' : 'pkcs8',
  );
  authority.remove();
  mountSecret(directory, { ...keyPair, 'ca.crt': ca });
  const { 'tls.key': key, 'tls.crt': cert } = keyPair;
  const [keyStore, trustStore] = [join(directory, 'keys.pem'), join(directory, 'trusted.pem')];
  writeFileSync(keyStore, createPrivateKey(key).export({ type: 'pkcs8', format: 'pem' }) + cert);
  writeFileSync(trustStore, ca);
  return {
    client: { port, credentials: { tls: { key, cert, ca } } },
    buildVariables: (memberDirectory: string) => ({
      ZK_TLS_DIR: directory,
      ZK_TLS_WORK_DIR: join(memberDirectory, 'tls'),
      ZK_CLIENT_TLS: 'both',
      ZK_SECURE_CLIENT_PORT: String(port),
    }),
    buildPlainConfig: (host: string) => [
      'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
      `secureClientPort=${port}`,
      `secureClientPortAddress=${host}`,
      'sslQuorum=true',
      ...['ssl', 'ssl.quorum'].flatMap((prefix) => [
        `${prefix}.keyStore.location=${keyStore}`,
        `${prefix}.trustStore.location=${trustStore}`,
      ]),
    ],
  };
}
