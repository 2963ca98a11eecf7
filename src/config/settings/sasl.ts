import type { Settings } from './table.ts';
import { getClientTlsMode } from './tls.ts';

/** The steps of a rolling migration to mandatory SASL authentication between members. */
export type QuorumAuthMode = 'off' | 'accept' | 'both' | 'require';

/** An authentication method: a password (DIGEST-MD5), Kerberos, or a TLS client certificate. */
export type AuthMethod = 'password' | 'kerberos' | 'certificate';

/** Returns the effective ZK_QUORUM_LOGIN, which defaults to `require` if credentials are configured. */
export function getQuorumAuthMode({ quorumLogin, quorumUser, keytab }: Settings): QuorumAuthMode {
  return quorumLogin ?? (quorumUser === undefined && keytab === undefined ? 'off' : 'require');
}

/** Returns the effective ZK_CLIENT_LOGIN, which defaults to `require` if credentials are configured. */
export function getClientAuthMode({
  clientLogin,
  clientUsers,
  keytab,
}: Settings): 'off' | 'accept' | 'require' {
  return clientLogin ?? (clientUsers === undefined && keytab === undefined ? 'off' : 'require');
}

/** Returns how members authenticate to each other, or undefined if authentication is off or has no credentials. */
export function getQuorumAuthMethod(settings: Settings): Exclude<AuthMethod, 'certificate'> | undefined {
  if (getQuorumAuthMode(settings) === 'off') return undefined;
  if (settings.quorumUser !== undefined) return 'password';
  return settings.keytab === undefined ? undefined : 'kerberos';
}

/** Returns how clients authenticate, or undefined if authentication is off or has no credentials. */
export function getClientAuthMethod(settings: Settings): AuthMethod | undefined {
  if (getClientAuthMode(settings) === 'off') return undefined;
  if (settings.clientUsers !== undefined) return 'password';
  if (settings.keytab !== undefined) return 'kerberos';
  const requestsCertificate =
    getClientTlsMode(settings) !== 'plain' && settings.clientCertificates !== 'none';
  return requestsCertificate ? 'certificate' : undefined;
}

/** Checks whether clients must authenticate with a certificate. In that case, they can use only the TLS port. */
export function requiresClientCertificate(settings: Settings): boolean {
  return getClientAuthMethod(settings) === 'certificate' && getClientAuthMode(settings) === 'require';
}

/** Returns the path of the generated JAAS file in ZK_TLS_WORK_DIR, or undefined if SASL is not used. */
export function getJaasPath(settings: Settings): string | undefined {
  const methods = [getQuorumAuthMethod(settings), getClientAuthMethod(settings)];
  const usesSasl = methods.includes('password') || methods.includes('kerberos');
  return usesSasl ? `${settings.tlsWorkDir}/jaas.conf` : undefined;
}

/** Returns the JVM flags that point to the JAAS file and krb5.conf. They contain only paths, so `ps` shows no secrets. */
export function getSaslJvmFlags(settings: Settings): readonly string[] {
  const jaasPath = getJaasPath(settings);
  const usesKerberos =
    getQuorumAuthMethod(settings) === 'kerberos' || getClientAuthMethod(settings) === 'kerberos';
  const krb5ConfPath = usesKerberos ? settings.kerberosConf : undefined;
  return [
    ...(jaasPath === undefined ? [] : [`-Djava.security.auth.login.config=${jaasPath}`]),
    ...(krb5ConfPath === undefined ? [] : [`-Djava.security.krb5.conf=${krb5ConfPath}`]),
  ];
}
