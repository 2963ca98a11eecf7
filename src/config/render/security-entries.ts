import { isKeySupportedBy } from '../../zookeeper/config-keys.ts';
import { hasFeature } from '../../zookeeper/features.ts';
import {
  getClientAuthMethod,
  getClientAuthMode,
  getQuorumAuthMethod,
  getQuorumAuthMode,
} from '../settings/sasl.ts';
import { getQuorumTlsMode, getTlsStores } from '../settings/tls.ts';
import { createEntries, getUserValue, type ZooCfgEntry, type ZooCfgInput } from './entry.ts';

/**
 * Returns the zoo.cfg entries for TLS. They also make ZooKeeper reload renewed certificates (FileChangeWatcher).
 *
 * Only the side that opens a connection verifies the host name. The accepting side sees just an IP address, which pod
 * certificates do not contain. The entries therefore disable client hostname verification (possible since 3.9.4) and
 * reverse DNS lookups (possible since 3.8.6 and 3.9.5).
 */
export function buildTlsEntries({ settings, distribution }: ZooCfgInput): ZooCfgEntry[] {
  const quorumTlsMode = getQuorumTlsMode(settings);
  const clientVerificationKey = 'ssl.quorum.clientHostnameVerification';
  // ZooKeeper 3.8.6 and later 3.8 versions cannot disable client hostname verification. The accepting member then needs
  // a reverse DNS lookup to verify its peer, so reverse lookups stay enabled.
  const needsReverseLookup =
    distribution !== undefined && !isKeySupportedBy(distribution.version, clientVerificationKey);
  return getTlsStores(settings).flatMap(({ side, variable, keyStore, trustStore }) =>
    side === 'client'
      ? createEntries(variable, {
          serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
          secureClientPort: settings.secureClientPort,
          secureClientPortAddress: settings.clientAddress,
          'ssl.keyStore.location': keyStore,
          'ssl.trustStore.location': trustStore,
          'ssl.clientAuth': settings.clientCertificates,
          'ssl.allowReverseDnsLookup': false,
          'client.certReload': true,
        })
      : createEntries(variable, {
          sslQuorum: quorumTlsMode === 'accept' ? undefined : true,
          portUnification: quorumTlsMode === 'tls' ? undefined : true,
          'ssl.quorum.keyStore.location': keyStore,
          'ssl.quorum.trustStore.location': trustStore,
          [clientVerificationKey]: false,
          'ssl.quorum.allowReverseDnsLookup': needsReverseLookup ? undefined : false,
          sslQuorumReloadCertFiles: true,
        }),
  );
}

/**
 * Returns the defaults for quorum TLS, whether a variable or the user's own zoo.cfg lines have enabled it. Closing a TLS
 * socket waits for a writer that is blocked on a frozen peer, so it needs a thread of its own
 * (LearnerHandler.closeSocket, Learner.closeSocket).
 */
export function buildQuorumTlsDefaults(entries: readonly ZooCfgEntry[], input: ZooCfgInput): ZooCfgEntry[] {
  const tlsEntry = entries.find(
    ({ key, value }) => ['sslQuorum', 'portUnification'].includes(key) && value.toLowerCase() === 'true',
  );
  if (tlsEntry === undefined) return [];
  return createEntries(tlsEntry.variable, {
    'leader.closeSocketAsync': true,
    'learner.closeSocketAsync': true,
  }).filter(({ key }) => getUserValue(key, input) === undefined);
}

const SASL_PROVIDER = 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider';
const X509_PROVIDER = 'org.apache.zookeeper.server.auth.X509AuthenticationProvider';
const VARIABLE_BY_CLIENT_AUTH_METHOD = {
  password: 'ZK_CLIENT_USERS',
  kerberos: 'ZK_KERBEROS_KEYTAB',
  certificate: 'ZK_CLIENT_LOGIN',
} as const;

/** Returns the zoo.cfg entries for authentication (QuorumAuth, ProviderRegistry). */
export function buildAuthEntries(input: ZooCfgInput): ZooCfgEntry[] {
  const { settings } = input;
  const quorumMethod = getQuorumAuthMethod(settings);
  const clientMethod = getClientAuthMethod(settings);
  const quorumAuthMode = getQuorumAuthMode(settings);
  const clientAuthScheme = clientMethod === 'certificate' ? 'x509' : 'sasl';
  const isClientAuthRequired = getClientAuthMode(settings) === 'require';
  return [
    // Quorum SASL is enabled in three steps, and each step sets one more key (QuorumAuth). Members first accept SASL,
    // then authenticate to their peers, and finally reject unauthenticated peers.
    ...(quorumMethod === undefined
      ? []
      : createEntries(quorumMethod === 'password' ? 'ZK_QUORUM_USER' : 'ZK_KERBEROS_KEYTAB', {
          'quorum.auth.enableSasl': true,
          'quorum.auth.learnerRequireSasl': quorumAuthMode === 'both' || quorumAuthMode === 'require',
          'quorum.auth.serverRequireSasl': quorumAuthMode === 'require',
          'quorum.auth.kerberos.servicePrincipal':
            quorumMethod === 'kerberos' ? settings.kerberosPrincipal.replace(/@.*$/, '') : undefined,
        })),
    // ZooKeeper can require an authentication scheme only if a provider is registered for that scheme
    // (ProviderRegistry, AuthenticationHelper).
    ...(clientMethod === undefined
      ? []
      : createEntries(VARIABLE_BY_CLIENT_AUTH_METHOD[clientMethod], {
          [`authProvider.${clientAuthScheme}`]:
            clientMethod === 'certificate' ? X509_PROVIDER : SASL_PROVIDER,
          'enforce.auth.enabled': isClientAuthRequired || undefined,
          'enforce.auth.schemes': isClientAuthRequired ? clientAuthScheme : undefined,
        })),
    ...createEntries('ZK_SUPER_USER', { superUser: settings.superUser }),
    ...createEntries('ZK_SUPER_DIGEST', { 'DigestAuthenticationProvider.superDigest': settings.superDigest }),
    ...createEntries(quorumMethod === 'password' ? 'ZK_QUORUM_USER' : 'ZK_CLIENT_USERS', {
      'fips-mode': mustDisableFipsMode(input) ? false : undefined,
    }),
  ];
}

/**
 * Checks whether zoo.cfg needs fips-mode=false. Password authentication uses DIGEST-MD5, which ZooKeeper's FIPS mode
 * forbids. Returns false if the user has set fips-mode, so that the user's value is kept.
 */
function mustDisableFipsMode(input: ZooCfgInput): boolean {
  const { settings, distribution } = input;
  if (distribution === undefined || getUserValue('fips-mode', input) !== undefined) return false;
  const { version } = distribution;
  return (
    input.hasPasswordLogins === true ||
    (getQuorumAuthMethod(settings) === 'password' &&
      hasFeature(version, 'fipsForbidsDigestWhereConnecting')) ||
    (getClientAuthMethod(settings) === 'password' && hasFeature(version, 'fipsForbidsDigestWhereAccepting'))
  );
}
