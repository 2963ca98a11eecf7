import { describeTlsDirectory } from '../../config/pod-files.ts';
import { getClientAuthMethod } from '../../config/settings/sasl.ts';
import type { Settings } from '../../config/settings/table.ts';
import { getTlsStores } from '../../config/settings/tls.ts';
import type { Finding } from '../../findings/finding.ts';
import type { ClientCredentials } from '../../zookeeper/io/session.ts';

/**
 * Returns the SASL user and the TLS files with which zk-entrypoint connects to ZooKeeper as a client. If the
 * TLS files are unusable, it returns the error that describes the problem instead.
 */
export async function loadClientCredentials(settings: Settings): Promise<ClientCredentials | Finding> {
  const [user] = getClientAuthMethod(settings) === 'password' ? (settings.clientUsers ?? []) : [];
  const clientStores = getTlsStores(settings).find(({ side }) => side === 'client');
  if (clientStores === undefined) return { user };
  const { convertTlsDirectory } = await import('../../config/io/tls-directory.ts');
  const { generated: tlsFiles, findings } = convertTlsDirectory(describeTlsDirectory(settings, clientStores));
  const error = findings.find(({ severity }) => severity === 'error');
  if (tlsFiles === undefined && error !== undefined) return error;
  const { key = '', trust = '' } = tlsFiles ?? {};
  return { tls: { key, cert: key, ca: trust }, user };
}
