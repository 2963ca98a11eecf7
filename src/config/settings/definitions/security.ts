import { defineOptionalSetting, defineSetting } from '../setting.ts';
import {
  kerberosPrincipalType,
  PASSWORD_RULES,
  passwordType,
  saslUserName,
  superDigestType,
  superUserName,
  userListType,
} from '../types/credentials.ts';
import { portType } from '../types/numbers.ts';
import { absolutePath, oneOf, singleLineText } from '../types/strings.ts';

export const tlsSettings = {
  tlsDir: defineOptionalSetting('ZK_TLS_DIR', absolutePath, {
    whenUnset: 'TLS is disabled',
    description:
      'The certificate directory. Setting it enables TLS for clients and between members. The directory must contain ca.crt, tls.crt and tls.key. A single credentialbundle.pem can replace tls.crt and tls.key, and a directory ca.d with several files can replace ca.crt.',
    goesTo: 'zoo.cfg ssl.*, ssl.quorum.*',
  }),
  clientTlsDir: defineOptionalSetting('ZK_CLIENT_TLS_DIR', absolutePath, {
    whenUnset: 'ZK_TLS_DIR',
    description: 'Like ZK_TLS_DIR, but only for client connections.',
    goesTo: 'zoo.cfg ssl.*',
  }),
  quorumTlsDir: defineOptionalSetting('ZK_QUORUM_TLS_DIR', absolutePath, {
    whenUnset: 'ZK_TLS_DIR',
    description: 'Like ZK_TLS_DIR, but only for connections between members.',
    goesTo: 'zoo.cfg ssl.quorum.*',
  }),
  clientTls: defineOptionalSetting('ZK_CLIENT_TLS', oneOf(['plain', 'both', 'tls']), {
    whenUnset: 'tls if a certificate directory is set, otherwise plain',
    description:
      'Whether clients use TLS. With `plain`, they connect to ZK_CLIENT_PORT without TLS. With `tls`, they connect to ZK_SECURE_CLIENT_PORT with TLS, and ZK_CLIENT_PORT listens only on loopback. With `both`, they can use either port.',
    goesTo: 'zoo.cfg secureClientPort, clientPortAddress',
  }),
  secureClientPort: defineSetting('ZK_SECURE_CLIENT_PORT', portType, 2182, {
    description: 'The TLS port for clients.',
    goesTo: 'zoo.cfg secureClientPort',
  }),
  clientCertificates: defineSetting('ZK_CLIENT_CERTIFICATES', oneOf(['none', 'want', 'need']), 'need', {
    description:
      'Whether TLS clients must present a certificate (mTLS). It is required with `need`, optional with `want`, and not requested with `none`. The certificate must be signed by a CA in ca.crt.',
    goesTo: 'zoo.cfg ssl.clientAuth',
  }),
  quorumTls: defineOptionalSetting('ZK_QUORUM_TLS', oneOf(['plain', 'accept', 'both', 'tls']), {
    whenUnset: 'tls if a certificate directory is set, otherwise plain',
    description:
      'Whether members use TLS with each other. `plain` allows only plaintext, and `tls` allows only TLS. The two steps in between accept both kinds of incoming connection. Outgoing connections use plaintext with `accept`, and TLS with `both`. In a running ensemble, change the value one step at a time, with a rolling update after each step.',
    goesTo: 'zoo.cfg sslQuorum, portUnification',
  }),
  tlsCaFile: defineOptionalSetting('ZK_TLS_CA', absolutePath, {
    whenUnset: 'ca.crt in the certificate directory',
    description: 'A file with the trusted CA certificates, such as a separately mounted trust bundle.',
    goesTo: 'zoo.cfg ssl.trustStore, ssl.quorum.trustStore',
  }),
  tlsKeyPassword: defineOptionalSetting('ZK_TLS_KEY_PASSWORD', singleLineText, {
    whenUnset: 'the key is not encrypted',
    description: 'The password of an encrypted tls.key. Prefer ZK_TLS_KEY_PASSWORD_FILE.',
    goesTo: 'the supervisor, which decrypts the key in memory',
    secret: 'password',
  }),
  tlsWorkDir: defineSetting('ZK_TLS_WORK_DIR', absolutePath, '/dev/shm/zk-entrypoint', {
    description:
      'The directory for the generated key stores and the JAAS file, which contain private keys and passwords. Only the ZooKeeper user can read it. It should be on an in-memory file system such as /dev/shm.',
    goesTo: 'zoo.cfg ssl.keyStore.location and related keys, JAAS file',
  }),
};

export const authSettings = {
  quorumUser: defineOptionalSetting('ZK_QUORUM_USER', saslUserName, {
    whenUnset: 'members do not authenticate with a password',
    description:
      'The user name with which members authenticate to each other (SASL DIGEST-MD5). Use the same name on all members.',
    goesTo: 'JAAS file QuorumLearner, QuorumServer',
  }),
  quorumPassword: defineOptionalSetting('ZK_QUORUM_PASSWORD', passwordType, {
    whenUnset: 'members do not authenticate with a password',
    description: `The password of ZK_QUORUM_USER. Prefer ZK_QUORUM_PASSWORD_FILE. ${PASSWORD_RULES}`,
    goesTo: 'JAAS file QuorumLearner, QuorumServer',
    secret: 'password',
    rejectsEmptyFile: true,
  }),
  quorumUsers: defineOptionalSetting('ZK_QUORUM_USERS', userListType, {
    whenUnset: 'only ZK_QUORUM_USER is accepted',
    description: `Additional users that members accept from each other during a password rotation. Prefer ZK_QUORUM_USERS_FILE. ${PASSWORD_RULES}`,
    goesTo: 'JAAS file QuorumServer',
    secret: 'password',
  }),
  quorumLogin: defineOptionalSetting('ZK_QUORUM_LOGIN', oneOf(['off', 'accept', 'both', 'require']), {
    whenUnset: 'require if ZK_QUORUM_USER or a keytab is set, otherwise off',
    description:
      'Whether members authenticate to each other with SASL. `off` disables authentication, and `require` makes it mandatory. The two steps in between accept peers with or without authentication. With `accept`, this member does not send its own credentials. With `both`, it does. In a running ensemble, change the value one step at a time, with a rolling update after each step.',
    goesTo: 'zoo.cfg quorum.auth.*',
  }),
  clientUsers: defineOptionalSetting('ZK_CLIENT_USERS', userListType, {
    whenUnset: 'clients do not authenticate with a password',
    description: `The users that can authenticate as clients (SASL DIGEST-MD5). zk-entrypoint itself connects as the first user. Prefer ZK_CLIENT_USERS_FILE. ${PASSWORD_RULES}`,
    goesTo: 'JAAS file Server, Client',
    secret: 'password',
    rejectsEmptyFile: true,
  }),
  clientLogin: defineOptionalSetting('ZK_CLIENT_LOGIN', oneOf(['off', 'accept', 'require']), {
    whenUnset: 'require if ZK_CLIENT_USERS or a keytab is set, otherwise off',
    description:
      'Whether client authentication is disabled (`off`), optional (`accept`) or mandatory (`require`). If neither ZK_CLIENT_USERS nor a keytab is set, `require` means that clients must present a TLS certificate.',
    goesTo: 'zoo.cfg authProvider.sasl, enforce.auth.*',
  }),
  superUser: defineOptionalSetting('ZK_SUPER_USER', superUserName, {
    whenUnset: 'no super user',
    description:
      'The user that bypasses all ACLs. Set it to a user from ZK_CLIENT_USERS or from your own JAAS file, or to a full Kerberos principal with its realm.',
    goesTo: 'zoo.cfg superUser',
  }),
  superDigest: defineOptionalSetting('ZK_SUPER_DIGEST', superDigestType, {
    whenUnset: 'no super user',
    description:
      "The hashed password of the super user, for clients that authenticate with ZooKeeper's `digest` scheme. Prefer ZK_SUPER_DIGEST_FILE.",
    goesTo: 'zoo.cfg DigestAuthenticationProvider.superDigest',
    secret: 'password',
    rejectsEmptyFile: true,
  }),
  keytab: defineOptionalSetting('ZK_KERBEROS_KEYTAB', absolutePath, {
    whenUnset: 'Kerberos is disabled',
    description:
      'The keytab with the key of ZK_KERBEROS_PRINCIPAL. It enables Kerberos for clients and between members.',
    goesTo: 'JAAS file Server, QuorumServer, QuorumLearner',
  }),
  kerberosPrincipal: defineSetting('ZK_KERBEROS_PRINCIPAL', kerberosPrincipalType, 'zookeeper/_HOST', {
    description:
      "The Kerberos principal of each member. _HOST is replaced with the member's hostname in the server list.",
    goesTo: 'JAAS file, zoo.cfg quorum.auth.kerberos.servicePrincipal',
  }),
  kerberosConf: defineOptionalSetting('ZK_KERBEROS_CONF', absolutePath, {
    whenUnset: '/etc/krb5.conf',
    description: 'The krb5.conf file, which defines the realm and its KDC. The image has none.',
    goesTo: 'java command -Djava.security.krb5.conf',
  }),
};
