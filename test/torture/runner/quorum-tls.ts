import { join } from 'node:path';
import { mountSecret, TestCertificateAuthority } from '../../support/mounted-secret.ts';
import type { Network } from '../machine/network.ts';

/** Issues one certificate for all members, as the chart does, and returns the directory that contains it. */
export function issueQuorumCertificate(directory: string, network: Network, memberCount: number): string {
  const authority = new TestCertificateAuthority();
  const names = Array.from(
    { length: memberCount },
    (_, index) => `IP:${network.getMemberAddress(index + 1)}`,
  );
  const certificateDirectory = join(directory, 'certificates');
  mountSecret(certificateDirectory, { ...authority.issue(names.join()), 'ca.crt': authority.certificate });
  authority.remove();
  return certificateDirectory;
}

/** Returns the variables that make a member require TLS from its peers. Clients still connect without TLS. */
export function buildQuorumTlsEnv(certificateDirectory: string, memberDirectory: string) {
  return {
    ZK_TLS_DIR: certificateDirectory,
    ZK_CLIENT_TLS: 'plain',
    // The key stores are on disk, so that they are deleted with the run's directory.
    ZK_TLS_WORK_DIR: join(memberDirectory, 'tls'),
    ZK_IGNORE_FINDINGS: 'ZK-TLS-019',
  };
}
