import { describe, expect, it } from 'vitest';
import { listFindings, resolveWith } from './resolve-config.ts';

/**
 * Maps each expected error, warning or note to the ZK_EXTRA_CONFIG values that cause it. The empty key lists
 * valid values.
 */
const CONFIG_BY_FINDING: Readonly<Record<string, readonly string[]>> = {
  'error ZK-SETTING-007': ['clientPort=2182', 'admin.enableServer=true', 'tickTime=1', 'server.7=a:1:2'],
  // These keys are misspelled, or can be set only as a JVM flag.
  'warning ZK-SETTING-009': [
    'snapcount=5',
    'jute.maxbuffer=4194304',
    'zookeeper.snapCount=5',
    'skipACL=true',
    // The keys below look like security settings, but no version of ZooKeeper reads them from zoo.cfg.
    'ssl.client.enable=true',
    'ssl.sessionTimeout=10',
    'ssl.endpoint.identification.algorithm=HTTPS',
    'ssl.cipher.suites=TLS_AES_128_GCM_SHA256',
    'quorum.auth.learner.loginContext=QuorumLearner',
    'enforce.auth.enable=true',
    'requireClientSASLAuth=true',
  ],
  // These unknown keys cause only a note, because a newer ZooKeeper version may support them.
  'note ZK-SETTING-018': ['brandNewKey=1', 'toString=anything', 'client.secure=true'],
  'note ZK-CONFIG-018': ['commitLogCount=50', 'commitLogCount=0', 'commitLogCount=499'],
  'error ZK-CONFIG-002': ['zookeeper.sslQuorum=true', 'requireClientAuthScheme=sasl'],
  // ZooKeeper would misread or reject these values.
  'error ZK-CONFIG-001': [
    'sslQuorum=yes',
    'serverCnxnFactory=Netty',
    'watchManagerName=org.apache.zookeeper.server.WatchManager',
    'clientPortListenBacklog=1k',
    'pathStats.sampleRate=10%',
    'quorum.auth.learnerRequireSasl=true',
    'secureClientPortAddress=0.0.0.0',
    'enforce.auth.enabled=true',
    'forceSync=false',
    'snapCount=1 # few',
    'snapCount=99999999999',
    'snapCount=0100000',
    'largeRequestMaxBytes=1m',
    'cnxTimeout=5s',
    'authProvider.sasl=org.apache.zookeeper.server.auth.SaslAuthProvider',
    // These hierarchical quorum groups are invalid: they omit a voter, include an unknown id, or list a voter twice.
    'group.1=1:2',
    'group.1=1:2:3:4',
    'group.1=1:2\ngroup.2=2:3',
  ],
  'warning ZK-CONFIG-003': ['forceSync=no'],
  'warning ZK-CONFIG-004': ['skipACL=yes'],
  'error ZK-CONFIG-005': ['reconfigEnabled=true', 'dynamicConfigFile=/conf/zoo.cfg.dynamic'],
  'error ZK-CONFIG-006': [
    'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
  ],
  'warning ZK-CONFIG-017': ['group.1=1:2:3\nweight.1=0', 'weight.1=0'],
  'warning ZK-LOGIN-006': [
    'enforce.auth.schemes=sasl',
    'enforce.auth.enabled=true\nenforce.auth.schemes=digest',
  ],
  '': [
    'snapCount=10000\nsyncEnabled=TRUE\nleaderServes=no',
    'reconfigEnabled=false',
    'ssl.quorum.crl=true',
    'preAllocSize=99999999999',
    'connectToLearnerMasterLimit=05',
    'serverCnxnFactory=com.example.Factory',
    'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
    'authProvider.1=com.example.Own',
    'enforce.auth.enabled=true\nenforce.auth.schemes=own\nauthProvider.1=com.example.Own',
    'group.1=1:2:3',
    'group.7=1 : 02:3\nweight.1=2\nweight.2=2\nweight.3=2',
  ],
};

const cases = Object.entries(CONFIG_BY_FINDING).flatMap(([code, lines]) =>
  lines.map((line) => [line, code] as const),
);

describe('additional zoo.cfg lines in ZK_EXTRA_CONFIG', () => {
  it.each(cases)(
    'ZK_EXTRA_CONFIG is checked for unknown keys, invalid values and unsafe settings (lines %j, expected result %j)',
    async (line, code) => {
      const expected = code === '' ? [] : [`${code} ZK_EXTRA_CONFIG`];
      expect(await listFindings({ ZK_EXTRA_CONFIG: line })).toEqual(expected);
    },
  );

  it.each([
    ['clientPort=1', 'ZK_CLIENT_PORT'],
    ['jute.maxbuffer=1', 'JVMFLAGS=-Djute.maxbuffer='],
    ['snapcount=5', 'snapCount'],
    ['snapCount=0100000', 'leading zeros'],
    ['authProvider.sasl=org.apache.zookeeper.server.auth.SaslAuthProvider', 'SASLAuthenticationProvider'],
  ])(
    'the message about a wrong line in ZK_EXTRA_CONFIG says how to fix it (line %s, fix mentions %s)',
    async (line, expectedText) => {
      const { findings } = await resolveWith({ ZK_EXTRA_CONFIG: line });
      expect(findings.map(({ remedy }) => remedy)).toEqual([expect.stringContaining(expectedText)]);
    },
  );

  it.each([
    ['3.99.0', 'newKey.ofIt=x', 'note ZK-SETTING-018'],
    ['3.99.0', 'snapCounts=1', 'note ZK-SETTING-018'],
    ['3.9.7', 'multiRead.maxOps=100', ''],
    ['3.4.13', 'audit.enable=true', 'warning ZK-SETTING-009'],
    ['3.8.0', 'client.certReload=true', 'warning ZK-SETTING-009'],
    ['3.8.5', 'client.certReload=true', ''],
    ['3.8.0', 'fips-mode=false', 'warning ZK-SETTING-009'],
    // In the rows below, the ZooKeeper version does not support the key. That is an error if the server would be
    // less secure without the key. The key in the last row only turns a check off, so it causes a warning.
    ['3.4.13', 'secureClientPort=2281', 'error ZK-CONFIG-002'],
    ['3.4.13', 'sslQuorum=true', 'error ZK-CONFIG-002'],
    ['3.6.0', 'enforce.auth.enabled=true', 'error ZK-CONFIG-002'],
    ['3.6.0', 'DigestAuthenticationProvider.enabled=false', 'error ZK-CONFIG-002'],
    ['3.5.8', 'ssl.keyStore.passwordPath=/secret', 'error ZK-CONFIG-002'],
    ['3.9.3', 'ssl.clientHostnameVerification=true', 'error ZK-CONFIG-002'],
    ['3.4.13', 'ssl.quorum.hostnameVerification=false', 'warning ZK-SETTING-009'],
  ])(
    'a key is written to zoo.cfg unless the installed ZooKeeper version is known not to support it (ZooKeeper %s, line %s)',
    async (release, line, code) => {
      const args = [{ ZK_EXTRA_CONFIG: line }, { release }] as const;
      expect(await listFindings(...args)).toEqual(code === '' ? [] : [`${code} ZK_EXTRA_CONFIG`]);
      const { config } = await resolveWith(...args);
      const isRendered = config?.plan.files[0]?.content.includes(line) ?? false;
      expect(isRendered).toBe(code === '' || code === 'note ZK-SETTING-018');
    },
  );

  it('sslQuorum=yes on ZooKeeper 3.4 causes two errors: one for the unsupported key and one for the invalid value', async () => {
    expect(await listFindings({ ZK_EXTRA_CONFIG: 'sslQuorum=yes' }, { release: '3.4.13' })).toEqual([
      'error ZK-CONFIG-002 ZK_EXTRA_CONFIG',
      'error ZK-CONFIG-001 ZK_EXTRA_CONFIG',
    ]);
  });

  it('for a standalone server, a weight.N key is accepted but a group.N key is rejected', async () => {
    expect(await listFindings({ ZK_REPLICAS: '1', ZK_EXTRA_CONFIG: 'weight.1=2' })).toEqual([]);
    expect(await listFindings({ ZK_REPLICAS: '1', ZK_EXTRA_CONFIG: 'group.1=1' })).toEqual([
      'error ZK-CONFIG-001 ZK_EXTRA_CONFIG',
    ]);
  });
});
