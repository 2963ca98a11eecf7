import { describe, expect, it } from 'vitest';
import { describeAccess } from '../../../../../src/config/access/describe-access.ts';
import { formatAccessTable } from '../../../../../src/config/access/port-access.ts';
import { findMissingLoginFiles } from '../../../../../src/config/validation/auth/login-files.ts';
import { formatFindingLine } from '../../../../../src/findings/finding.ts';
import type { Variables } from '../../../../../src/util/input.ts';
import { resolveWith } from '../resolve-config.ts';

const SERVER = 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_app="s3cr3t"; };';
const PROVIDER = '-Dzookeeper.authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider';
const JAAS = `-Djava.security.auth.login.config=/jaas -Dzookeeper.fips-mode=false ${PROVIDER}`;
const REQUIRE = '-Dzookeeper.sessionRequireClientSASLAuth=true';
const USERS = { ZK_CLIENT_USERS: 'app:of-clients-1' };
const BITNAMI = { ZOO_ENABLE_AUTH: 'yes', ZOO_SERVER_USERS: 'app', ZOO_SERVER_PASSWORDS: 'of-clients-1' };
const BOTH_PORTS = { ZK_TLS_DIR: '/tls', ZK_CLIENT_TLS: 'both' };
const KERBEROS = { ZK_KERBEROS_KEYTAB: '/keytab', ZK_KERBEROS_PRINCIPAL: 'zookeeper/a' };
const NO_REALM = { ...KERBEROS, ZK_EXTRA_CONFIG: 'kerberos.removeRealmFromPrincipal=true' };

/** `jaas` is the text of the JAAS file, and `release` the version of ZooKeeper. */
const resolve = ({ jaas = SERVER, release = '3.9.6', ...variables }: Variables) =>
  resolveWith(
    variables,
    { release, jars: ['netty-codec.jar'], files: { '/jaas': jaas, '/keytab': '\0.R\0.zookeeper\0.a' } },
    { inspectTlsStore: async () => ({ certificates: [], readAtMs: 0 }) },
  );
const listLines = async (variables: Variables) => (await resolve(variables)).findings.map(formatFindingLine);

describe('the JMX ports', () => {
  const JMX = 'com.sun.management.jmxremote';
  const FILE = '-Dcom.sun.management.config.file=/jmx';
  const OPEN = `${JMX}.port=9010\r\n${JMX}.ssl = false\r\n${JMX}.authenticate: false\r\n`;
  const ANYONE = 'all addresses plaintext anyone (full control)';
  const PASSWORD = 'all addresses TLS only with a password';

  it.each<[flags: string, file: string | undefined, rows: string[], warns: boolean]>([
    [FILE, OPEN, [`9010 ${ANYONE}`], true],
    [FILE, `${OPEN}${JMX}.rmi.port=9011`, [`9010 ${ANYONE}`, `9011 ${ANYONE}`], true],
    [FILE, `${OPEN}${JMX}.host=127.0.0.1`, ['9010 127.0.0.1 plaintext anyone (full control)'], false],
    // Java does not trim the value, so it is not `true`.
    [FILE, `${OPEN}${JMX}.authenticate=true `, [`9010 ${ANYONE}`], true],
    [FILE, `#${JMX}.port=9010\n${JMX}.rmi.port=9011`, [], false],
    [`${FILE} -D${JMX}.authenticate=true -D${JMX}.ssl=true -D${JMX}.port=1`, OPEN, [`1 ${PASSWORD}`], false],
    [`-D${JMX}.port=9010 -D${JMX}.rmi.port=9011`, undefined, [`9010 ${PASSWORD}`, `9011 ${PASSWORD}`], false],
    [`-D${JMX}.port=0`, undefined, [`unknown ${PASSWORD}`], false],
    [FILE, undefined, ['unknown all addresses unknown unknown (the JMX configuration file decides)'], false],
  ])('with %s and the file %j are %j', async (flags, file, rows, warns) => {
    const { validationInput, findings, config } = await resolveWith(
      { JVMFLAGS: flags, ZK_STRICT: 'all' },
      { files: file === undefined ? {} : { '/jmx': file } },
    );
    const lines = formatAccessTable(describeAccess(validationInput)).filter((line) => line.startsWith('jmx'));
    expect(lines.map((line) => line.split(/ +/).slice(1).join(' '))).toEqual(rows);
    expect(findings.filter(({ code }) => code === 'ZK-JVM-007')).toHaveLength(Number(warns));
    expect(config).toBeDefined();
  });
});

describe('the description of the ports', () => {
  it('it lists every port that is open', async () => {
    const { validationInput } = await resolve({
      ...USERS,
      ZK_TLS_DIR: '/tls',
      ZK_QUORUM_TLS: 'both',
      ZK_QUORUM_LISTEN_ON_ALL_IPS: 'true',
      ZK_ADMIN_PORT: '8080',
      JMXPORT: '9010',
      JVMFLAGS: '-agentlib:jdwp=server=y,suspend=n,address=5005 -javaagent:/a.jar=7071:/a.yaml',
    });
    expect(formatAccessTable(describeAccess(validationInput))).toEqual([
      'ACCESS      PORT  LISTENS ON     TRANSPORT         ADMITS',
      'client      2181  127.0.0.1      plaintext         only with a password',
      'client-tls  2182  all addresses  TLS               only with a trusted certificate and a password',
      'quorum      2888  all addresses  TLS or plaintext  anyone',
      'election    3888  all addresses  TLS or plaintext  anyone',
      'health      8090  all addresses  plaintext         anyone (status and metrics)',
      'admin       8080  all addresses  plaintext         anyone',
      'jmx         9010  all addresses  plaintext         anyone (full control)',
      'debugger    5005  localhost      plaintext         anyone (full control)',
      'agent       7071  all addresses  unknown           unknown (a Java agent decides)',
    ]);
  });

  it.each<[string, Variables]>([
    [
      'unknown (a custom authentication provider decides)',
      { ZK_EXTRA_CONFIG: 'authProvider.1=a.Token\nenforce.auth.enabled=true\nenforce.auth.schemes=token' },
    ],
    ['anyone', { ZK_EXTRA_CONFIG: 'authProvider.1=a.Token' }],
    [
      'unknown (a custom class verifies the certificates)',
      { ...BOTH_PORTS, ZK_EXTRA_CONFIG: 'authProvider.x509=a.Own' },
    ],
    [
      'anyone (the scheme digest rejects nobody)',
      { ZK_EXTRA_CONFIG: 'enforce.auth.enabled=true\nenforce.auth.schemes=digest' },
    ],
    ['anyone (SASL is optional)', { JVMFLAGS: `${JAAS} ${REQUIRE}`, release: '3.4.14' }],
    ['only with a Kerberos ticket', KERBEROS],
  ])('clients: %s', async (expected, variables) => {
    const access = describeAccess((await resolve(variables)).validationInput);
    expect(access.findLast(({ name }) => name.startsWith('client'))?.description).toBe(expected);
  });
});

describe('contradictions', () => {
  it.each<[string, Variables]>([
    ['ZK-TLS-021 .*admits anyone', { ...BOTH_PORTS, ZK_CLIENT_CERTIFICATES: 'need' }],
    ['ZK-TLS-021 .*admits SASL users', { ...BOTH_PORTS, ...USERS }],
    ['ZK-ACCESS-001 ZK_CLIENT_CERTIFICATES', { ZK_CLIENT_CERTIFICATES: 'need' }],
    ['ZK-ACCESS-001 .*2888', { ZOOKEEPER_SSL_QUORUM_CLIENT_AUTH: 'need' }],
    ['ZK-ACCESS-001 KAFKA_OPTS', { KAFKA_OPTS: `${JAAS} ${REQUIRE}` }],
    ['ZK-ACCESS-001 ZOO_SERVER_USERS', { ...BITNAMI, ZOO_ENABLE_AUTH: '' }],
    ['ZK-ACCESS-001 ZOO_ENABLE_AUTH', { ...BITNAMI, ZOO_ENABLE_AUTH: '"yes"' }],
    ['ZK-ACCESS-001 ZOO_ENABLE_QUORUM_AUTH', { ZOO_ENABLE_QUORUM_AUTH: 'on' }],
    ['ZK-ACCESS-001 ZOO_TLS_CLIENT_AUTH', { ZOO_TLS_CLIENT_AUTH: 'need' }],
    ['ZK-ACCESS-002 ZOO_ENABLE_AUTH.*admits anyone.*setAcl', { ...BITNAMI, ZK_CLIENT_LOGIN: 'accept' }],
    ['ZK-ACCESS-002 ZOO_ENABLE_AUTH.*require$', { ...BITNAMI, ZK_CLIENT_LOGIN: 'off' }],
    ['ZK-ACCESS-002 ALLOW_ANONYMOUS_LOGIN', { ALLOW_ANONYMOUS_LOGIN: 'no' }],
    ['ZK-ACCESS-002 ALLOW_ANONYMOUS_LOGIN', { ZK_REPLICAS: '', ZOO_SERVER_ID: '1' }],
    [
      'ZK-ACCESS-002 ZOO_SERVER_PASSWORDS',
      { ...BITNAMI, ZK_CLIENT_LOGIN: 'require', ZOO_SERVER_PASSWORDS: 'of-clients-1;rest' },
    ],
    ['ZK-ACCESS-003', { ZK_TLS_DIR: '/tls', ZK_EXTRA_CONFIG: 'ssl.quorum.clientAuth=required' }],
    ['ZK-JVM-014 .*only from zoo.cfg', { JVMFLAGS: '-Dquorum.auth.enableSasl=true' }],
    ['ZK-JVM-014 .*no such setting', { JVMFLAGS: '-DrequireClientAuthScheme=sasl' }],
    ['ZK-JVM-014 .*write -Dzookeeper.enforce', { JAVA_TOOL_OPTIONS: '-Denforce.auth.enabled=true' }],
    ['ZK-JVM-014 .*SASLAuth', { JVMFLAGS: '-Dzookeeper.sessionRequireClientSaslAuth=true' }],
    ['ZK-JVM-014 .*auth.enabled', { JVMFLAGS: '-Dzookeeper.enforce.auth.enable=true' }],
    ['ZK-LOGIN-012 .*full principal', { ...KERBEROS, ZK_SUPER_USER: 'ops' }],
    ['ZK-LOGIN-012 .*leave out the @', { ...NO_REALM, ZK_SUPER_USER: 'ops@R' }],
    ['ZK-LOGIN-012 .*does not list', { JVMFLAGS: JAAS, ZK_SUPER_USER: 'ops' }],
    [
      'ZK-LOGIN-013 .*ZK_CLIENT_USERS_FILE.*static',
      { JVMFLAGS: `${JAAS} ${REQUIRE}`, ZK_MEMBERSHIP: 'dynamic' },
    ],
    ['ZK-LOGIN-011 .*byte order mark', { JVMFLAGS: JAAS, jaas: `\ufeffClient { }; ${SERVER}` }],
  ])('%s is the only warning, and ZK_STRICT=all leaves it one (%j)', async (pattern, variables) => {
    expect(await listLines({ ...variables, ZK_STRICT: 'all' })).toEqual([
      expect.stringMatching(`^warning ${pattern}`),
    ]);
  });

  it.each<Variables>([
    {},
    { ZK_TLS_DIR: '/tls' },
    { ...BOTH_PORTS, ZK_CLIENT_CERTIFICATES: 'want' },
    { ...BOTH_PORTS, ZK_CLIENT_LOGIN: 'require', ZK_MEMBERSHIP: 'dynamic' },
    { ...USERS, ZK_CLIENT_LOGIN: 'accept' },
    { ...USERS, ZK_MEMBERSHIP: 'dynamic', ALLOW_ANONYMOUS_LOGIN: 'no' },
    { ...BITNAMI, ZK_CLIENT_LOGIN: 'require' },
    { ...BITNAMI, ZOO_ENABLE_AUTH: 'no', ALLOW_ANONYMOUS_LOGIN: 'yes' },
    { JVMFLAGS: '-Djute.maxbuffer=4194304 -Dzookeeper.sasl.client=false -DtickTime=2000' },
    { JVMFLAGS: `${JAAS} ${REQUIRE}`, ZK_SUPER_USER: 'app' },
    { JVMFLAGS: JAAS, ZK_MEMBERSHIP: 'dynamic' },
    { ...KERBEROS, ZK_SUPER_USER: 'ops/admin@R' },
    { ...NO_REALM, ZK_SUPER_USER: 'ops' },
  ])('a consistent configuration gets no warning (%j)', async (variables) => {
    expect(await listLines(variables)).toEqual([]);
  });
});

describe('a login that cannot work', () => {
  it.each<[string, Variables]>([
    ['line 2: expected a semicolon after the last option', { jaas: SERVER.replace('; }', '\r\n}') }],
    ['line 1: expected a semicolon after "}"', { jaas: `${SERVER.slice(0, -1)}\n` }],
    ['line 1: a comment must start with //', { jaas: `# the users\n${SERVER}` }],
    ['a value in double quotes', { jaas: SERVER.replaceAll('"', "'") }],
    ['is not UTF-8', { jaas: Buffer.from(`\ufeff${SERVER}`, 'utf16le').toString() }],
    ['byte order mark', { jaas: `\ufeff\n${SERVER}` }],
    ['no section QuorumServer or QuorumLearner', { ZK_EXTRA_CONFIG: 'quorum.auth.enableSasl=true' }],
    ['has no provider', { JVMFLAGS: JAAS.replace(PROVIDER, REQUIRE) }],
    ['lock clients out', { ZK_MEMBERSHIP: 'dynamic', ZK_EXTRA_CONFIG: 'skipACL=yes' }],
  ])('the error says "%s", and quotes no password', async (text, variables) => {
    const lines = await listLines({ JVMFLAGS: JAAS, ...variables });
    expect(lines.filter((line) => line.startsWith('error'))).toEqual([expect.stringContaining(text)]);
    expect(lines.join()).not.toContain('s3cr3t');
  });

  it.each<[string, Variables]>([
    ['error ZK-LOGIN-004', KERBEROS],
    ['warning ZK-LOGIN-011', { ...KERBEROS, ZK_KERBEROS_PRINCIPAL: 'zookeeper/a@R' }],
    ['', { ...KERBEROS, JVMFLAGS: '-Djava.security.krb5.kdc=kdc -Djava.security.krb5.realm=R' }],
    ['error ZK-JVM-009', { JVMFLAGS: JAAS.replace('=/jaas', '==file:/missing') }],
    ['warning ZK-LOGIN-011', { JVMFLAGS: JAAS, jaas: SERVER.replace('Digest', 'Plain') }],
    ['', { JVMFLAGS: JAAS }],
  ])('the search for missing files gives "%s" (%j)', async (expected, variables) => {
    const findings = [...findMissingLoginFiles((await resolve(variables)).validationInput, '/jre/bin/java')];
    expect(findings.map(({ severity, code }) => `${severity} ${code}`).join()).toBe(expected);
  });
});
