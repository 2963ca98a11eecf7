import { describe, expect, it } from 'vitest';
import type { Variables } from '../../../../../src/util/input.ts';
import type { MachineDescription } from '../../../../support/fake-machine.ts';
import { listFindings, resolveWith } from '../resolve-config.ts';

const standaloneFindings = (variables: Variables, machine?: MachineDescription) =>
  listFindings({ ZK_REPLICAS: '1', ...variables }, machine);

describe('validating JVM arguments', () => {
  it.each<Variables>([
    { JVMFLAGS: '-Dfoo="a b"' },
    { SERVER_JVMFLAGS: "-Dfoo='a b'" },
    { JVMFLAGS: '"-Xmx512m"' },
    { JVMFLAGS: '-Xmx 512m' },
    { JVMFLAGS: 'Xss1m' },
    { JVMFLAGS: '–Xss1m' },
    { JVMFLAGS: '-cp /more.jar:/app.jar' },
    { JVMFLAGS: '@/args' },
    { JVMFLAGS: '-version' },
    { JVMFLAGS: '--class-path /more.jar' },
    { JAVA_TOOL_OPTIONS: 'Xss1m' },
    { JDK_JAVA_OPTIONS: '-Dfoo="-a' },
  ])(
    'a JVM argument that would prevent ZooKeeper from starting is an error (variables: %j)',
    async (variables) => {
      const [first] = await standaloneFindings(variables, { files: { '/args': 'Main' } });
      expect(first).toBe(`error ZK-JVM-003 ${Object.keys(variables)[0]}`);
    },
  );

  it.each<Variables>([
    { JVMFLAGS: '-Dfoo=a -Dbar=b\t-ea' },
    { JVMFLAGS: '--add-opens java.base/java.lang=ALL-UNNAMED -p /modules --enable-preview' },
    { JVMFLAGS: '@/args' },
    { JVMFLAGS: '@/missing' },
    { JDK_JAVA_OPTIONS: '-cp /more.jar' },
    { JAVA_TOOL_OPTIONS: 'stray -XX:+IgnoreUnrecognizedVMOptions' },
    { JDK_JAVA_OPTIONS: '-Dfoo="a b" @/args' },
    { JAVA_TOOL_OPTIONS: "-Dfoo='a b' -Dbar=c" },
    { JVMFLAGS: '-Xlog:gc*:stdout -XX:+UseStringDeduplication -verbose:gc -javaagent:/x.jar=1' },
  ])('valid JVM arguments cause no error or warning (variables: %j)', async (variables) => {
    const files = { '/args': '# a comment with words\n-Dbaz="with a blank" \'-Dx=y z\'\n-Xss1m' };
    expect(await standaloneFindings(variables, { files })).toEqual([]);
  });

  it('the error for a malformed JVM argument does not reveal its value, which may be a password', async () => {
    const { findings } = await resolveWith({ JVMFLAGS: '-Dpassword="hunter2 hunter3" -cp hunter4' });
    expect(findings.length).toBeGreaterThan(1);
    expect(JSON.stringify(findings)).not.toContain('hunter');
  });
});

describe('unauthenticated remote access to the JVM', () => {
  const JMX_FLAG = '-Dcom.sun.management.jmxremote';
  const unauthenticatedJmx = `${JMX_FLAG}.port=9010 ${JMX_FLAG}.authenticate=false`;
  it.each<[Variables, subject: string | undefined]>([
    [{ JMXPORT: '9010' }, 'JMXPORT'],
    [{ JMXPORT: '9010', JMXSSL: 'true' }, 'JMXPORT'],
    [{ SERVER_JVMFLAGS: unauthenticatedJmx }, 'SERVER_JVMFLAGS'],
    [{ JMXPORT: '9010', JMXAUTH: 'true' }, undefined],
    [{ JMXPORT: '9010', JMXDISABLE: 'true' }, undefined],
    [{ JMXPORT: '9010', SERVER_JVMFLAGS: `${JMX_FLAG}.host=127.0.0.1` }, undefined],
    [{ JMXPORT: '9010', JMXSSL: 'true', JVMFLAGS: `${JMX_FLAG}.ssl.need.client.auth=true` }, undefined],
    [{ JMXLOCALONLY: 'true' }, undefined],
  ])(
    'JMX causes a warning only if its port is reachable remotely without authentication (variables %j, variable in the warning %s)',
    async (variables, subject) => {
      expect(await standaloneFindings(variables)).toEqual(
        subject === undefined ? [] : [`warning ZK-JVM-007 ${subject}`],
      );
    },
  );

  it.each<[options: string, java: string]>([
    ['server=y,suspend=n,address=5005', '1.8.0_292'],
    ['server=y,suspend=n,address=*:5005', '17.0.1'],
    // This agent listens only on loopback, but it lacks suspend=n, so the JVM would wait for a debugger at startup.
    ['server=y,address=127.0.0.1:5005', '17.0.1'],
  ])(
    'a debugger agent causes a warning if it listens on all addresses or suspends the JVM (options %s, Java %s)',
    async (options, java) => {
      const flags = [`-agentlib:jdwp=transport=dt_socket,${options}`, `-Xrunjdwp:${options}`];
      for (const SERVER_JVMFLAGS of flags)
        expect(
          await standaloneFindings({ SERVER_JVMFLAGS }, { javaRelease: `JAVA_VERSION="${java}"\n` }),
        ).toEqual(['warning ZK-JVM-007 SERVER_JVMFLAGS']);
    },
  );

  it.each<[options: string, java: string]>([
    ['server=y,suspend=n,address=5005', '17.0.1'],
    ['server=y,suspend=n,address=127.0.0.1:5005', '1.8.0_292'],
    ['server=n,address=debugger:5005', '17.0.1'],
  ])(
    'a debugger agent causes no warning if it listens only on loopback or connects outward (options %s, Java %s)',
    async (options, java) => {
      const flags = [`-agentlib:jdwp=transport=dt_socket,${options}`, `-Xrunjdwp:${options}`];
      for (const SERVER_JVMFLAGS of flags)
        expect(
          await standaloneFindings({ SERVER_JVMFLAGS }, { javaRelease: `JAVA_VERSION="${java}"\n` }),
        ).toEqual([]);
    },
  );
});

describe('ZooKeeper properties that are set as JVM flags', () => {
  it.each<[flag: string, code: string, expectedText: string]>([
    ['-Dzookeeper.4lw.commands.whitelist=*', 'ZK-JVM-005', 'ZK_4LW_WHITELIST'],
    ['-Dzookeeper.admin.enableServer=true', 'ZK-JVM-005', 'ZK_ADMIN_PORT'],
    ['-Dzookeeper.sslQuorum=true', 'ZK-JVM-005', 'ZK_EXTRA_CONFIG'],
    ['-Dzookeeper.jute.maxbuffer=4194304', 'ZK-JVM-005', 'JVMFLAGS=-Djute.maxbuffer='],
    ['-Dzookeeper.requireClientAuthScheme=sasl', 'ZK-JVM-005', 'enforce.auth.schemes=sasl'],
    ['-Dzookeeper.preAllocSize=64m', 'ZK-JVM-005', 'integer'],
    ['-Dzookeeper.forceSync=false', 'ZK-JVM-005', 'yes or no'],
    ['-Djute.maxBuffer=4194304', 'ZK-JVM-005', 'write -Djute.maxbuffer'],
    ['-Djute.maxbuffer=4m', 'ZK-JVM-005', 'bytes'],
    ['-Djute.maxbuffer=9999999999', 'ZK-JVM-005', 'bytes'],
    ['-Dzookeeper.serverCnxnFactory=Netty', 'ZK-CONFIG-001', 'NettyServerCnxnFactory'],
    ['-javaagent:/jmx_exporter.jar=8090:/exporter.yaml', 'ZK-SETTING-012', 'different ports'],
    ['-Djute.maxbuffer=4', 'ZK-CONFIG-001', '4194304'],
  ])(
    'an ineffective or invalid JVM flag causes a message that says how to fix it (flag %s, code %s, fix mentions %s)',
    async (JVMFLAGS, code, expectedText) => {
      const { findings } = await resolveWith({ JVMFLAGS });
      expect(findings).toEqual([
        expect.objectContaining({ code, subject: 'JVMFLAGS', remedy: expect.stringContaining(expectedText) }),
      ]);
    },
  );

  it.each([
    '-Djute.maxbuffer=0x100000',
    '-Djute.maxbuffer=4194304',
    '-Dzookeeper.snapCount=5000',
    '-Dzookeeper.root.logger=WARN',
    '-Dzookeeper.serverCnxnFactory=com.example.Factory',
    '-Dzookeeper.plugin.of.ours=7',
  ])('a valid ZooKeeper system property in JVMFLAGS is accepted (flag: %s)', async (JVMFLAGS) =>
    expect(await standaloneFindings({ JVMFLAGS })).toEqual([]),
  );
});

it.each<[path: string, text: string]>([
  ['/c/java.env', 'export JVMFLAGS="-Xmx2g $JVMFLAGS"\n'],
  ['/c/zoo.cfg', 'tickTime=2000\n'],
])(
  'a user-provided zoo.cfg or java.env that zk-entrypoint would ignore causes a warning (file %s, content %j)',
  async (path, text) => {
    const expected = [`warning ZK-DIALECT-011 ${path}`];
    expect(await standaloneFindings({ ZK_CONF_DIR: '/c' }, { files: { [path]: text } })).toEqual(expected);
  },
);

it.each<[path: string, text: string]>([
  ['/c/java.env', 'ZOO_LOG_DIR=/log\nJVMFLAGS="-Xmx128m -Xms2G $JVMFLAGS"\n'],
  ['/c/java.env', ''],
])(
  'a java.env that is empty or was generated by zk-entrypoint causes no warning that the file is ignored (file %s, content %j)',
  async (path, text) => {
    const expected: string[] = [];
    expect(await standaloneFindings({ ZK_CONF_DIR: '/c' }, { files: { [path]: text } })).toEqual(expected);
  },
);
