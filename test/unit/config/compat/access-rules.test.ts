/** A protection that the previous image applied takes effect, or the server does not start. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { describeAccess } from '../../../../src/config/access/describe-access.ts';
import { RENDERED_FILE_HEADER } from '../../../../src/config/render/properties.ts';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import { getEffectiveValue } from '../../../../src/config/validation/effective-values.ts';
import type { Variables } from '../../../../src/util/input.ts';
import { createFakeMachine } from '../../../support/fake-machine.ts';

const JMX = '-Dcom.sun.management.jmxremote';
const CONFLUENT = { ZOOKEEPER_CLIENT_PORT: '2181' };
const OFFICIAL = { ZOO_MY_ID: '1' };
const BITNAMI = { ALLOW_ANONYMOUS_LOGIN: 'yes' };
const SASL_FLAG = '-Dzookeeper.sessionRequireClientSASLAuth=true';
const BITNAMI_DIR = '/opt/bitnami/zookeeper/conf';
const readScript = (name: string) =>
  readFileSync(new URL(`../../../../image/other-images/${name}`, import.meta.url), 'utf8');
const OWN_IMAGE = {
  '/docker-entrypoint.sh': readScript('entrypoint'),
  '/etc/confluent/docker/run': readScript('run'),
  '/opt/bitnami/scripts/zookeeper/setup.sh': readScript('setup'),
};

function resolve(variables: Variables, files: Record<string, string> = {}, isMounted?: () => boolean) {
  const machine = createFakeMachine({ release: '3.9.7', variables, files });
  const inspector = isMounted && { otherImageDirectoryInspector: { isMounted } };
  return resolveConfig({ ...machine, ...inspector }, { versionAssumption: { kind: 'nothing' } });
}

async function listFindings(...input: Parameters<typeof resolve>): Promise<string[]> {
  const { findings } = await resolve(...input);
  return findings.map(({ code }) => code).filter((code) => /DIALECT-0(01|11|14)/.test(code));
}

it.each([
  [`${JMX}.authenticate=true ${JMX}.ssl=false ${JMX}.password.file=/jmx`, {}, 'authenticated', 'none'],
  [`${JMX}.password.file=/jmx`, {}, 'authenticated', 'tls'],
  [`${JMX}.authenticate=false ${JMX}.ssl.need.client.auth=true`, {}, 'authenticated', 'tls'],
  [`${JMX}.authenticate=false ${JMX}.ssl=false`, {}, 'anyone', 'none'],
  [`${JMX}.authenticate=false ${JMX}.ssl=false`, { JMXAUTH: 'true' }, 'authenticated', 'none'],
  ['', {}, 'anyone', 'none'],
])(
  'JMX is as protected as KAFKA_JMX_OPTS="%s" says (own variables: %j)',
  async (flags, own, admits, encryption) => {
    const { validationInput } = await resolve({
      ...CONFLUENT,
      KAFKA_JMX_PORT: '9999',
      KAFKA_JMX_OPTS: flags,
      ...own,
    });
    expect(describeAccess(validationInput).filter(({ name }) => name === 'jmx')).toMatchObject([
      { port: 9999, admits, encryption },
    ]);
  },
);

it.each<[Variables, flags: string[]]>([
  [{}, ['-Djava.rmi.server.hostname=127.0.0.1', `${JMX}.port=9010`, `${JMX}.ssl=false`, '-javaagent:/a.jar']],
  [{ KAFKA_JMX_PORT: '9999', KAFKA_JMX_HOSTNAME: 'zk' }, ['-javaagent:/a.jar']],
])('KAFKA_JMX_OPTS applies whole, except for what the variables %j override', async (variables, flags) => {
  const KAFKA_JMX_OPTS = `-Djava.rmi.server.hostname=127.0.0.1 ${JMX}.port=9010 ${JMX}.ssl=false -javaagent:/a.jar`;
  const { settings } = await resolve({ ...CONFLUENT, KAFKA_JMX_OPTS, ...variables });
  expect(settings).toMatchObject({
    serverJvmFlags: flags,
    jmxSsl: false,
    jmxHostname: variables['KAFKA_JMX_HOSTNAME'],
  });
});

it.each<[string, Variables]>([
  ["Confluent's variables", CONFLUENT],
  ['a .properties file', { ZK_ZOO_CFG: '/etc/zk.properties' }],
  ["a .properties file and another image's variable", { ZK_ZOO_CFG: '/etc/zk.properties', ...BITNAMI }],
  ['zookeeper-server-start and any file', { ZK_ZOO_CFG: '/etc/zk.cfg', COMPONENT: 'zookeeper' }],
])("with %s, Kafka's flags apply in the order of its script", async (_, variables) => {
  const names = ['HEAP_', 'JVM_PERFORMANCE_', 'GC_LOG_', 'JMX_', 'LOG4J_', ''].map(
    (kind) => `KAFKA_${kind}OPTS`,
  );
  const flags = [...names, 'EXTRA_ARGS'].map((name) => [name, `-Dfrom=${name}`] as const);
  const own = {
    ...Object.fromEntries(flags.toReversed()),
    KAFKA_OPTS: '-Dfrom=KAFKA_OPTS -Dzookeeper.4lw.commands.whitelist=stat',
  };
  const files = { '/etc/zk.properties': 'tickTime=2000', '/etc/zk.cfg': 'tickTime=2000' };
  const { settings, validationInput } = await resolve({ ...own, ...variables }, files);
  expect(settings.serverJvmFlags).toEqual(flags.map(([, flag]) => flag));
  expect(getEffectiveValue(validationInput, '4lw.commands.whitelist')?.value).toContain('stat');
});

it.each([
  ['Server', 'false'],
  ['Client', undefined],
])('passwords in the section %s of a JAAS file set fips-mode to %s', async (section, value) => {
  const files = {
    '/jaas': `${section} { org.apache.zookeeper.server.auth.DigestLoginModule required user_a="b"; };`,
  };
  const { validationInput } = await resolve(
    { ...CONFLUENT, KAFKA_OPTS: '-Djava.security.auth.login.config=/jaas' },
    files,
  );
  expect(getEffectiveValue(validationInput, 'fips-mode')?.value).toBe(value);
});

it.each([`${BITNAMI_DIR}/zoo_sample.cfg`, `${BITNAMI_DIR}.default/zoo.cfg`])(
  'a key in %s takes effect',
  async (path) => {
    const { settings } = await resolve(BITNAMI, { [path]: 'sessionRequireClientSASLAuth=true' });
    expect(settings.extraConfig).toContainEqual(['sessionRequireClientSASLAuth', 'true']);
  },
);

it.each(['/conf/java.env', `${BITNAMI_DIR}/java.env`, `${BITNAMI_DIR}.default/zookeeper-env.sh`])(
  'the script %s is found without a zoo.cfg, and is not overwritten',
  async (path) => {
    const { skippedScripts, config } = await resolve(
      BITNAMI,
      { [path]: `JVMFLAGS=${SASL_FLAG}` },
      () => true,
    );
    expect(skippedScripts).toEqual([path]);
    expect(config?.plan.files.map((file) => file.path)).not.toContain(path);
  },
);

it.each([
  ['/opt/bitnami/scripts/libzookeeper.sh', 'ZK-DIALECT-014'],
  ['/etc/confluent/docker/configure', 'ZK-DIALECT-014'],
  ['/opt/java/openjdk/conf/security/java.security', 'ZK-DIALECT-014'],
  ['/etc/confluent/docker/bash-config', 'ZK-DIALECT-014'],
  [`${BITNAMI_DIR}/zoo_sample.cfg`, 'ZK-DIALECT-014'],
  ['/docker-entrypoint.sh', 'ZK-DIALECT-011'],
  [`${BITNAMI_DIR}/logback.xml`, 'ZK-DIALECT-011'],
])(
  "%s causes %s if it is mounted or copied into our image, but not as an old image's original",
  async (path, code) => {
    const files = { [path]: 'text' };
    expect(await listFindings(OFFICIAL, files, () => true)).toContain(code);
    expect(await listFindings(OFFICIAL, { ...OWN_IMAGE, ...files }, () => false)).toEqual([code]);
    expect(await listFindings(OFFICIAL, files, () => false)).toEqual([]);
  },
);

it.each([
  ['tini -- zk-entrypoint start', 'ZK-DIALECT-014'],
  ['tini -- zkServer.sh start-foreground', 'ZK-DIALECT-014'],
  ['tini -- /docker-entrypoint.sh zkServer.sh start-foreground', 'ZK-DIALECT-011'],
])('a replaced entrypoint with the command %s causes %s', async (command, code) => {
  const files = { '/docker-entrypoint.sh': 'text', '/proc/1/cmdline': `${command} `.replaceAll(' ', '\0') };
  expect(await listFindings(OFFICIAL, files, () => true)).toEqual([code]);
});

it('files that are applied, generated or part of the image cause no finding', async () => {
  const applied = { '/conf/zoo.cfg': 'tickTime=2000', '/conf/java.env': `JVMFLAGS=${SASL_FLAG}` };
  expect(await listFindings(OFFICIAL, applied)).toEqual([]);
  const generated = {
    [`${BITNAMI_DIR}/zoo.cfg`]: RENDERED_FILE_HEADER,
    [`${BITNAMI_DIR}/logback.xml`]: '<a/>',
  };
  expect(await listFindings(BITNAMI, generated)).toEqual([]);
  expect(await listFindings(CONFLUENT, OWN_IMAGE, () => false)).toEqual([]);
  const security = { '/opt/java/openjdk/conf/security/java.security': 'a=b' };
  expect(await listFindings({ ...OFFICIAL, JAVA_HOME: '/opt/java/openjdk' }, security)).toEqual([]);
});

it.each([
  ['sessionRequireClientSASLAuth=true invalid', false],
  ['invalid', true],
])(
  'an invalid leftover is ignored only if no other key is lost with it: %s',
  async (ZOO_CFG_EXTRA, starts) => {
    const { config } = await resolve({ ZK_REPLICAS: '1', ZOO_CFG_EXTRA });
    expect(config !== undefined).toBe(starts);
  },
);

it.each([
  [{ ZOO_CFG_EXTRA: 'sessionRequireClientSASLAuth=true' }, ['ZK-DIALECT-001']],
  [{ ZOO_CFG_enforce_auth_enabled: 'true' }, ['ZK-DIALECT-001']],
  [{ ZOO_ENABLE_AUTH_FILE: '/run/secrets/auth' }, ['ZK-DIALECT-001']],
  [{ ZOO_ENABLE_AUTH: 'yes' }, ['ZK-DIALECT-001']],
  [{ ZOO_ENABLE_AUTH: 'no' }, []],
  [{ ZOO_ENABLE_AUTH: 'yes', ZK_CLIENT_USERS: 'alice:Zx81kq0Lm3Vb7Tn5' }, []],
])(
  'variables of two images are not ignored if only they turn on authentication: %j',
  async (variables, codes) => {
    const mixed = { ZK_REPLICAS: '1', ZOO_STANDALONE_ENABLED: 'false', ZOO_HEAP_SIZE: '256', ...variables };
    expect(await listFindings(mixed)).toEqual(codes);
  },
);
