import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { formatAccessLogLine, type PortAccess } from '../../../../src/config/access/port-access.ts';
import { isKeySupportedBy } from '../../../../src/zookeeper/config-keys.ts';
import { isClientAdmitted, isMemberAdmitted } from '../../../support/access-attempts.ts';
import { createLocalEnsemble } from '../../../support/local-ensemble/ensemble.ts';
import { reservePortBlock } from '../../../support/local-ensemble/ports.ts';
import { mountSecret, TestCertificateAuthority } from '../../../support/mounted-secret.ts';
import {
  createEntrypointLaunch,
  getTestZooKeeperVersion,
  IMAGE_DEFAULTS,
  waitForServingMembers,
} from '../../../support/real-members.ts';

const authority = new TestCertificateAuthority();
const otherAuthority = new TestCertificateAuthority('other');
const portBlock = await reservePortBlock(1);
afterAll(() => {
  authority.remove();
  otherAuthority.remove();
  portBlock.release();
});

function issue(issuer: TestCertificateAuthority) {
  const pair = issuer.issue('IP:127.0.0.1,DNS:localhost');
  return { key: pair['tls.key'], cert: pair['tls.crt'], ca: authority.certificate };
}

function mountFile(name: string, ...lines: string[]): string {
  const path = join(authority.directory, name);
  writeFileSync(path, lines.join('\n'));
  return path;
}

const PASSWORD = 'k3Jx9-wq7Lm2';
const trusted = issue(authority);
const TRANSPORTS = {
  plaintext: undefined,
  'no certificate': { ...trusted, key: '', cert: '' },
  'wrong certificate': issue(otherAuthority),
  certificate: trusted,
};
const LOGINS = {
  'no password': undefined,
  'wrong password': { name: 'app', password: 'something else' },
  password: { name: 'app', password: PASSWORD },
};

const TLS_PORT = String(portBlock.ports[0]);
const TLS_DIR = join(authority.directory, 'tls');
mountSecret(TLS_DIR, { 'tls.key': trusted.key, 'tls.crt': trusted.cert, 'ca.crt': trusted.ca });
const KEY_STORE = mountFile('key.pem', trusted.key, trusted.cert);
const TRUST_STORE = mountFile('trust.pem', trusted.ca);
const MODULE = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
const JAAS_FILE = mountFile(
  'jaas.conf',
  `Server { ${MODULE} user_app="${PASSWORD}"; };`,
  `QuorumServer { ${MODULE} user_app="${PASSWORD}"; };`,
  `QuorumLearner { ${MODULE} username="app" password="${PASSWORD}"; };`,
);
const PROVIDER = 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider';
const NETTY = 'org.apache.zookeeper.server.NettyServerCnxnFactory';
const JAAS = `-Djava.security.auth.login.config=${JAAS_FILE} -Dzookeeper.fips-mode=false -Dzookeeper.authProvider.1=${PROVIDER}`;
const QUORUM_KEYS = ['enableSasl', 'learnerRequireSasl', 'serverRequireSasl'].map(
  (key) => `quorum.auth.${key}=true`,
);

const USERS = { ZK_CLIENT_USERS: `app:${PASSWORD}` };
const TLS = { ZK_TLS_DIR: TLS_DIR, ZK_SECURE_CLIENT_PORT: TLS_PORT };
const QUORUM = { ZK_EXTRA_CONFIG: 'standaloneEnabled=false' };
const QUORUM_USER = { ...QUORUM, ZK_QUORUM_USER: 'app', ZK_QUORUM_PASSWORD: PASSWORD };
const BITNAMI = { ZOO_ENABLE_AUTH: 'yes', ZOO_SERVER_USERS: 'app', ZOO_SERVER_PASSWORDS: PASSWORD };
const UNIFIED = {
  ZOOKEEPER_CLIENT_PORT_UNIFICATION: 'true',
  ZOOKEEPER_AUTH_PROVIDER_X509: 'org.apache.zookeeper.server.auth.X509AuthenticationProvider',
  ZOOKEEPER_SERVER_CNXN_FACTORY: NETTY,
  ZOOKEEPER_SSL_KEYSTORE_LOCATION: KEY_STORE,
  ZOOKEEPER_SSL_TRUSTSTORE_LOCATION: TRUST_STORE,
};
const TLS_ON_LOOPBACK = { ZK_EXTRA_CONFIG: 'secureClientPortAddress=127.0.0.1' };

/** `admitted` lists the client, TLS and quorum port, as far as they exist. */
const SETUPS: [name: string, admitted: string, variables: Record<string, string>][] = [
  ['the defaults', 'anyone, anyone', QUORUM],
  ['passwords', 'password, password', { ...USERS, ...QUORUM_USER }],
  [
    'optional passwords',
    'anyone, anyone',
    { ...USERS, ...QUORUM_USER, ZK_CLIENT_LOGIN: 'accept', ZK_QUORUM_LOGIN: 'both' },
  ],
  ['mTLS', 'anyone, certificate, certificate', { ...TLS, ...QUORUM, ZK_CLIENT_TLS: 'both' }],
  [
    'optional TLS',
    'anyone, anyone, anyone',
    { ...TLS, ...QUORUM, ZK_CLIENT_CERTIFICATES: 'want', ZK_QUORUM_TLS: 'both' },
  ],
  [
    'a login by certificate',
    'nobody, certificate',
    { ...TLS, ZK_CLIENT_CERTIFICATES: 'want', ZK_CLIENT_LOGIN: 'require' },
  ],
  [
    'mTLS and passwords',
    'password, certificate+password, certificate+password',
    { ...TLS, ...USERS, ...QUORUM_USER },
  ],
  ['passwords over TLS', 'password, password', { ...TLS, ...USERS, ZK_CLIENT_CERTIFICATES: 'none' }],
  [
    'Bitnami: authentication',
    'password, password',
    {
      ...BITNAMI,
      ...QUORUM,
      ZOO_ENABLE_QUORUM_AUTH: 'yes',
      ZOO_QUORUM_LEARNER_USER: 'app',
      ZOO_QUORUM_LEARNER_PASSWORD: PASSWORD,
      ZOO_QUORUM_SERVER_USERS: 'app',
      ZOO_QUORUM_SERVER_PASSWORDS: PASSWORD,
    },
  ],
  ['Bitnami: ZK_CLIENT_LOGIN=accept', 'anyone', { ...BITNAMI, ZK_CLIENT_LOGIN: 'accept' }],
  ['Bitnami: no anonymous login', 'anyone', { ...BITNAMI, ZOO_ENABLE_AUTH: '', ALLOW_ANONYMOUS_LOGIN: 'no' }],
  [
    'Bitnami: TLS',
    'anyone, certificate',
    {
      ...TLS_ON_LOOPBACK,
      ZOO_TLS_CLIENT_ENABLE: 'true',
      ZOO_TLS_PORT_NUMBER: TLS_PORT,
      ZOO_TLS_CLIENT_KEYSTORE_FILE: KEY_STORE,
      ZOO_TLS_CLIENT_TRUSTSTORE_FILE: TRUST_STORE,
    },
  ],
  [
    'Confluent: a variable that it ignores',
    'anyone',
    {
      ZOOKEEPER_AUTH_PROVIDER_SASL: PROVIDER,
      ZOOKEEPER_REQUIRE_CLIENT_AUTH_SCHEME: 'sasl',
      KAFKA_OPTS: JAAS,
    },
  ],
  [
    'Confluent: required SASL',
    'password',
    {
      ZOOKEEPER_AUTH_PROVIDER_SASL: PROVIDER,
      KAFKA_OPTS: `${JAAS} -Dzookeeper.sessionRequireClientSASLAuth=true`,
    },
  ],
  ['Confluent: port unification', 'anyone', UNIFIED],
  [
    'Confluent: port unification with x509',
    'certificate',
    { ...UNIFIED, ZK_EXTRA_CONFIG: 'enforce.auth.enabled=true\nenforce.auth.schemes=x509' },
  ],
  [
    'official image: required SASL',
    'password, password',
    {
      ZOO_STANDALONE_ENABLED: 'false',
      ZOO_CFG_EXTRA: `enforce.auth.enabled=true enforce.auth.schemes=sasl ${QUORUM_KEYS.join(' ')}`,
      SERVER_JVMFLAGS: JAAS,
    },
  ],
  [
    'official image: the scheme ip',
    'anyone',
    { ZOO_CFG_EXTRA: 'enforce.auth.enabled=true enforce.auth.schemes=sasl,ip', SERVER_JVMFLAGS: JAAS },
  ],
  [
    'zoo.cfg: either of two schemes',
    'password, password or certificate',
    {
      ZK_ZOO_CFG: mountFile(
        'either.cfg',
        'enforce.auth.enabled=TRUE',
        'enforce.auth.schemes=sasl, x509',
        `secureClientPort=${TLS_PORT}`,
        'secureClientPortAddress=127.0.0.1',
        `serverCnxnFactory=${NETTY}`,
        'ssl.clientAuth=WANT',
        `ssl.keyStore.location=${KEY_STORE}`,
        `ssl.trustStore.location=${TRUST_STORE}`,
      ),
      SERVER_JVMFLAGS: JAAS,
    },
  ],
  [
    'zoo.cfg: a key that overrides a flag',
    'anyone',
    {
      ZK_ZOO_CFG: mountFile('override.cfg', 'sessionRequireClientSASLAuth=false'),
      SERVER_JVMFLAGS: `${JAAS} -Dzookeeper.sessionRequireClientSASLAuth=true`,
    },
  ],
  [
    'flags: the widely copied ones',
    'anyone, anyone',
    {
      ...QUORUM,
      SERVER_JVMFLAGS: `${JAAS} -DrequireClientAuthScheme=sasl -Dzookeeper.allowSaslFailedClients=false -D${QUORUM_KEYS.join(' -D')}`,
    },
  ],
  [
    'flags: a scheme that is not enforced',
    'anyone',
    { SERVER_JVMFLAGS: `${JAAS} -Dzookeeper.enforce.auth.schemes=sasl` },
  ],
  [
    'flags: required SASL beside lenient keys',
    'password',
    {
      JAVA_TOOL_OPTIONS: `${JAAS} -Dzookeeper.sessionRequireClientSASLAuth=true -Dzookeeper.enforce.auth.schemes=ip -Dzookeeper.allowSaslFailedClients=true`,
    },
  ],
];

function predict({ encryption, admits, credentials }: PortAccess, presented: readonly string[]): boolean {
  if (encryption === (presented.includes('plaintext') ? 'tls' : 'none')) return false;
  return admits === 'anyone' || credentials.some((way) => way.every((part) => presented.includes(part)));
}

async function expectPortToMatch(access: PortAccess): Promise<void> {
  const isAdmitted = access.name === 'quorum' ? isMemberAdmitted : isClientAdmitted;
  for (const [transport, tls] of Object.entries(TRANSPORTS))
    for (const [login, user] of Object.entries(LOGINS)) {
      const attempt = `${access.name} port, ${transport}, ${login}`;
      const expected = predict(access, [transport, login]);
      // A server may reject a needless credential that it cannot verify. The same client gets in by leaving it out.
      const isUnverifiable = attempt.includes('wrong') || (user && !/SASL|password/.test(access.description));
      const canUsePlaintext = access.encryption === 'optional' && transport === 'no certificate';
      if (expected && (isUnverifiable || canUsePlaintext)) continue;
      const options = {
        host: access.address,
        port: access.port,
        timeoutMs: 60_000,
        credentials: { tls, user },
      };
      expect(await isAdmitted(options), attempt).toBe(expected);
    }
}

describe.runIf(isKeySupportedBy(getTestZooKeeperVersion(), 'enforce.auth.enabled'))(
  'a real server admits those whom check says',
  () => {
    it.each(SETUPS)('%s: %s', async (_, admitted, variables) => {
      const ensemble = await createLocalEnsemble({
        size: 1,
        launch: (spec) =>
          createEntrypointLaunch({
            ...IMAGE_DEFAULTS,
            ZK_TLS_WORK_DIR: join(spec.directory, 'work'),
            ...variables,
          })(spec),
      });
      onTestFinished(() => ensemble.close());
      const [member] = ensemble.members;
      member.start();
      await waitForServingMembers(member);
      const { access }: { access: PortAccess[] } = JSON.parse(
        (await member.run(['check', '-o', 'json'])).stdout,
      );
      const ports = access.filter(({ name }) => /client|quorum/.test(name));
      const summarize = ({ admits, credentials }: PortAccess) =>
        credentials.map((way) => way.join('+')).join(' or ') || admits;
      expect(ports.map(summarize).join(', ')).toBe(admitted);
      for (const port of ports) await expectPortToMatch(port);
      expect(member.readLog().split(formatAccessLogLine(access))).toHaveLength(2);
      if (!('ZK_CLIENT_LOGIN' in variables)) return;
      const { stdout } = await member.run(['status', '-o=wide']);
      for (const { description } of access) expect(stdout).toContain(description);
      expect(stdout).not.toContain('clients are rejected');
    });
  },
);
