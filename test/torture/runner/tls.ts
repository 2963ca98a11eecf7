import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClientAddress } from '../../../src/zookeeper/client-types.ts';
import { mountSecret, TestCertificateAuthority } from '../../support/mounted-secret.ts';
import type { Network } from '../machine/network.ts';

const SECURE_CLIENT_PORT = 2182;

/** Issues one certificate for all members and clients, and returns the directory that contains it. */
export function issueCertificate(directory: string, network: Network, memberCount: number): string {
  const authority = new TestCertificateAuthority();
  const names = Array.from(
    { length: memberCount },
    (_, index) => `IP:${network.getMemberAddress(index + 1)}`,
  );
  const certificateDirectory = join(directory, 'certificates');
  const files = authority.issue(names.join());
  const keyStore = files['tls.key'] + files['tls.crt'];
  mountSecret(certificateDirectory, { ...files, 'ca.crt': authority.certificate, 'client.pem': keyStore });
  authority.remove();
  return certificateDirectory;
}

/** Returns the variables that make a member require TLS from its peers. The checks use its plaintext client port. */
export function buildTlsEnv(certificateDirectory: string, memberDirectory: string) {
  return {
    ZK_TLS_DIR: certificateDirectory,
    ZK_CLIENT_TLS: 'both',
    // The key stores are on disk, so that they are deleted with the run's directory.
    ZK_TLS_WORK_DIR: join(memberDirectory, 'tls'),
    ZK_IGNORE_FINDINGS: 'ZK-TLS-019',
  };
}

/** Returns the TLS port of a member, with the credentials that a session needs for it. */
export function getSecureAddress({ host }: ClientAddress, certificateDirectory: string) {
  const read = (name: string) => readFileSync(join(certificateDirectory, name), 'utf8');
  const tls = { key: read('tls.key'), cert: read('tls.crt'), ca: read('ca.crt') };
  return { host, port: SECURE_CLIENT_PORT, credentials: { tls } };
}

/** Returns the JVM flags that make ZooKeeper's client library use TLS. */
export function buildClientTlsFlags(certificateDirectory: string): string[] {
  return [
    'client.secure=true',
    'clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty',
    `ssl.keyStore.location=${join(certificateDirectory, 'client.pem')}`,
    `ssl.trustStore.location=${join(certificateDirectory, 'ca.crt')}`,
    'ssl.trustStore.type=PEM',
  ].map((property) => `-Dzookeeper.${property}`);
}
