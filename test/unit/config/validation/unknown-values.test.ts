import { describe, expect, it } from 'vitest';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import { createFakeMachine } from '../../../support/fake-machine.ts';

type Environment = Readonly<Record<string, string>>;

/**
 * Validates the configuration and returns its errors and warnings. The variables listed in `unknown` are treated
 * as set to an unknown value, as when a manifest takes them from a Secret that is not in the input.
 */
async function findingsWith(environment: Environment, unknown: readonly string[] = []): Promise<string[]> {
  const variables = Object.fromEntries(
    Object.entries(environment).filter(([name]) => !unknown.includes(name)),
  );
  const machine = createFakeMachine({ release: '3.9.6', jars: ['netty-codec.jar'], variables });
  const { findings } = await resolveConfig(machine, {
    versionAssumption: { kind: 'nothing' },
    hostName: 'zk-0.zk-headless.default.svc.cluster.local',
    unknown,
  });
  return findings.map(({ code, subject }) => `${code} ${subject}`);
}

const QUORUM_SASL = { ZK_QUORUM_USER: 'zk', ZK_QUORUM_PASSWORD: 'between-members-1' };
const CLIENT_SASL = { ZK_CLIENT_USERS: 'alice:of-clients-1' };
const KEYTAB = { ZK_KERBEROS_KEYTAB: '/keytab' };
const NETTY = 'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory';

describe('validating a manifest in which the value of a variable is unknown', () => {
  it.each<[unknown: string, Environment, expected: string]>([
    ['ZK_CLIENT_TLS', { ZK_EXTRA_CONFIG: 'sslQuorum=true' }, 'ZK-TLS-002 ZK_EXTRA_CONFIG'],
    ['ZK_CLIENT_TLS_DIR', { ZK_QUORUM_TLS: 'tls' }, 'ZK-TLS-016 ZK_QUORUM_TLS'],
    ['ZK_QUORUM_PASSWORD', { ZK_CLIENT_LOGIN: 'require' }, 'ZK-LOGIN-001 ZK_CLIENT_LOGIN'],
    ['ZK_CLIENT_USERS', { JVMFLAGS: '-version' }, 'ZK-JVM-003 JVMFLAGS'],
    ['ZK_TLS_DIR', { ZK_HEAP_SIZE: '1g', JVMFLAGS: '-Xms2g' }, 'ZK-MEMORY-003 JVMFLAGS'],
    ['ZK_ADMIN_PORT', { ZK_HEALTH_PORT: '2181' }, 'ZK-SETTING-012 ZK_HEALTH_PORT'],
    ['ZK_SYNC_LIMIT', { ZK_INIT_LIMIT: '2000' }, 'ZK-TIMING-001 ZK_INIT_LIMIT'],
    ['ZK_SERVER_PORT', { ZK_MYID: '2' }, 'ZK-IDENTITY-002 ZK_MYID'],
    ['ZK_DOMAIN', { ZK_MYID: '2' }, 'ZK-IDENTITY-002 ZK_MYID'],
  ])(
    'a mistake in the other variables is still reported (unknown variable %s, other variables %j)',
    async (unknown, environment, expected) => {
      expect(await findingsWith({ ZK_REPLICAS: '3', ...environment }, [unknown])).toContain(expected);
    },
  );

  // Each configuration below is valid only because its variables fit together. If validation replaced an unknown
  // value with the default, it would report a problem that does not exist.
  it.each<Environment>([
    { ZK_CLIENT_PORT: '8090', ZK_HEALTH_PORT: '2181' },
    { ZK_CLIENT_PORT: '2888', ZK_SERVER_PORT: '3888', ZK_ELECTION_PORT: '3999' },
    { ZK_TLS_DIR: '/tls', ZK_SECURE_CLIENT_PORT: '2281', ZK_HEALTH_PORT: '2182' },
    { ZK_TLS_DIR: '/tls', ZK_CLIENT_TLS: 'tls', ZK_QUORUM_TLS: 'tls' },
    {
      ZK_CLIENT_TLS_DIR: '/a',
      ZK_QUORUM_TLS_DIR: '/b',
      ZK_CLIENT_TLS: 'both',
      ZK_CLIENT_CERTIFICATES: 'want',
      ZK_QUORUM_TLS: 'both',
    },
    { ZK_TLS_DIR: '/tls', ZK_CLIENT_TLS: 'plain', ZK_CLIENT_ADDRESS: '127.0.0.1' },
    { ZK_TLS_DIR: '/tls', ZK_CLIENT_LOGIN: 'require' },
    { ZK_TLS_DIR: '/tls', ZK_EXTRA_CONFIG: 'client.portUnification=true' },
    {
      ZK_EXTRA_CONFIG: `secureClientPort=2281\n${NETTY}`,
      JVMFLAGS: '-Dzookeeper.ssl.keyStore.location=/key.pem',
      ZK_CLIENT_TLS: 'tls',
    },
    { ...QUORUM_SASL, ZK_QUORUM_LOGIN: 'both', ZK_QUORUM_USERS: 'zk:between-members-1' },
    { ...CLIENT_SASL, ZK_CLIENT_LOGIN: 'require', ZK_SUPER_USER: 'alice' },
    { ...CLIENT_SASL, ZK_EXTRA_CONFIG: 'sessionRequireClientSASLAuth=true' },
    { ...KEYTAB, ZK_SUPER_USER: 'bob@R', ZK_QUORUM_LOGIN: 'both', ZK_CLIENT_LOGIN: 'accept' },
    { ...KEYTAB, ZK_MEMBERSHIP: 'dynamic', ZK_QUORUM_LOGIN: 'off', ZK_CLIENT_LOGIN: 'accept' },
    { ...KEYTAB, ...QUORUM_SASL, ...CLIENT_SASL, ZK_MEMBERSHIP: 'dynamic' },
    { ...CLIENT_SASL, ZK_CLIENT_LOGIN: 'off', JVMFLAGS: '-Djava.security.auth.login.config=/jaas' },
    {
      ZK_TLS_DIR: '/tls',
      ZK_EXTRA_CONFIG: 'enforce.auth.schemes=x509',
      JVMFLAGS: '-Dzookeeper.enforce.auth.enabled=true',
    },
    {
      ZK_TLS_DIR: '/tls',
      ZK_EXTRA_CONFIG: 'enforce.auth.enabled=true',
      JVMFLAGS: '-Dzookeeper.enforce.auth.schemes=x509',
    },
    { ZK_MEMBERSHIP: 'dynamic', ZK_EXTRA_CONFIG: 'reconfigEnabled=true' },
    { ZK_ADMIN_PORT: '8080', ZK_EXTRA_CONFIG: 'admin.serverAddress=127.0.0.1' },
    { ZK_HEALTH_ADDRESS: '127.0.0.1', ZK_HEALTH_PORT: '0' },
    { JMXPORT: '9010', JMXAUTH: 'true' },
    { JMXPORT: '2181', JMXDISABLE: 'true' },
    { JMXPORT: '9010', JVMFLAGS: '-Dcom.sun.management.jmxremote.host=127.0.0.1' },
    { ZK_HEAP_SIZE: '4g', JVMFLAGS: '-Xms3g' },
    { SERVER_JVMFLAGS: '-Xms3g', JVMFLAGS: '-Xmx4g' },
    { ZK_MIN_SESSION_TIMEOUT: '1000', ZK_MAX_SESSION_TIMEOUT: '10000', ZK_TICK_TIME: '8000' },
    { ZK_ADMIN_PORT: '0', ZK_4LW_WHITELIST: 'ruok', ZK_MYID: '7', ZK_MYID_OFFSET: '7' },
  ])(
    'a valid configuration causes no warning or error, no matter which one of its variables is unknown (variables: %j)',
    async (more) => {
      const environment = { ZK_REPLICAS: '3', ...more };
      expect(await findingsWith(environment)).toEqual([]);
      for (const name of Object.keys(environment))
        expect({ name, findings: await findingsWith(environment, [name]) }).toEqual({ name, findings: [] });
    },
  );
});
