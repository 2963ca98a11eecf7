/** A protection that the previous image applied takes effect, or the server does not start. */
import { expect, it } from 'vitest';
import { describeAccess } from '../../../../src/config/access/describe-access.ts';
import { RENDERED_FILE_HEADER } from '../../../../src/config/render/properties.ts';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import type { Variables } from '../../../../src/util/input.ts';
import { createFakeMachine } from '../../../support/fake-machine.ts';

const JMX = '-Dcom.sun.management.jmxremote';
const CONFLUENT = { ZOOKEEPER_CLIENT_PORT: '2181' };
const OFFICIAL = { ZOO_MY_ID: '1' };
const BITNAMI = { ALLOW_ANONYMOUS_LOGIN: 'yes' };
const SASL_FLAG = '-Dzookeeper.sessionRequireClientSASLAuth=true';
const TEMPLATE = '/etc/confluent/docker/zookeeper.properties.template';
const BITNAMI_DIR = '/opt/bitnami/zookeeper/conf';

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

it('KAFKA_JMX_OPTS opens no port and loads no agent, and says so', async () => {
  const KAFKA_JMX_OPTS = `${JMX}.port=9999 ${JMX}.authenticate=false -javaagent:/a.jar=1234`;
  const { settings, findings } = await resolve({ ...CONFLUENT, KAFKA_JMX_OPTS });
  expect(settings).toMatchObject({ jmxPort: undefined, serverJvmFlags: [] });
  expect(findings).toContainEqual(
    expect.objectContaining({ code: 'ZK-DIALECT-005', subject: 'KAFKA_JMX_OPTS' }),
  );
});

it.each<[string, Variables, Record<string, string>]>([
  ["Confluent's template", CONFLUENT, { [TEMPLATE]: 'sessionRequireClientSASLAuth=true' }],
  ["Bitnami's script", BITNAMI, { '/opt/bitnami/scripts/libzookeeper.sh': '#!/bin/bash' }],
  ['java.env without zoo.cfg', OFFICIAL, { '/conf/java.env': `SERVER_JVMFLAGS="${SASL_FLAG}"` }],
  ['java.env without any variable', {}, { '/conf/java.env': `JVMFLAGS=${SASL_FLAG}` }],
  ['zookeeper-env.sh without zoo.cfg', BITNAMI, { [`${BITNAMI_DIR}/zookeeper-env.sh`]: 'JMXAUTH=true' }],
  [
    'a line of java.env that only a shell can run',
    OFFICIAL,
    { '/conf/zoo.cfg': 'tickTime=2000', '/conf/java.env': `if true; then JVMFLAGS=${SASL_FLAG}; fi` },
  ],
  ["Bitnami's zoo_sample.cfg", BITNAMI, { [`${BITNAMI_DIR}/zoo_sample.cfg`]: 'enforce.auth.enabled=true' }],
  ["Bitnami's default zoo.cfg", BITNAMI, { [`${BITNAMI_DIR}.default/zoo.cfg`]: 'sslQuorum=true' }],
  ['the official entrypoint', OFFICIAL, { '/docker-entrypoint.sh': 'echo secureClientPort=2281 >>$CONFIG' }],
  ["Confluent's bash-config", CONFLUENT, { '/etc/confluent/docker/bash-config': `KAFKA_OPTS=${SASL_FLAG}` }],
  ["Java's security file", OFFICIAL, { '/opt/java/openjdk/conf/security/java.security': 'a=b' }],
  [
    'a Security Manager in java.env',
    OFFICIAL,
    { '/conf/java.env': 'JVMFLAGS=-Djava.security.manager=default' },
  ],
  ['KAFKA_LOG4J_OPTS', { ...CONFLUENT, KAFKA_LOG4J_OPTS: SASL_FLAG }, {}],
])('an access rule in %s prevents the start', async (_, variables, files) => {
  expect(await listFindings(variables, files)).toContain('ZK-DIALECT-014');
  expect((await resolve(variables, files)).config).toBeUndefined();
});

it.each<[string, Variables, Record<string, string>]>([
  [
    'a heap size',
    OFFICIAL,
    { '/conf/zookeeper-env.sh': 'JVMFLAGS="-Xmx1g -Djava.security.egd=file:/dev/urandom"' },
  ],
  ['a logging configuration', BITNAMI, { [`${BITNAMI_DIR}/logback.xml`]: '<configuration/>' }],
  ['a name that merely contains "ssl"', OFFICIAL, { '/conf/java.env': 'JVMFLAGS=-Dagent.classloader=a' }],
  ['a rule in a comment', OFFICIAL, { '/conf/java.env': `# JVMFLAGS=${SASL_FLAG}` }],
  [
    'a rule for clients',
    OFFICIAL,
    { '/conf/java.env': 'CLIENT_JVMFLAGS=-Djava.security.auth.login.config=/c' },
  ],
  ['a rule that is off', OFFICIAL, { '/conf/java.env': `JVMFLAGS=${JMX}.authenticate=false` }],
  [
    'a rule that JVMFLAGS repeats',
    { ...OFFICIAL, JVMFLAGS: SASL_FLAG },
    { '/conf/java.env': `JVMFLAGS=${SASL_FLAG}` },
  ],
])('an unused file with %s causes only a warning', async (_, variables, files) => {
  expect(await listFindings(variables, files)).toEqual(['ZK-DIALECT-011']);
});

it('files that are applied, generated or part of the image cause no finding', async () => {
  const applied = { '/conf/zoo.cfg': 'tickTime=2000', '/conf/java.env': `JVMFLAGS=${SASL_FLAG}` };
  expect(await listFindings(OFFICIAL, applied)).toEqual([]);
  const generated = {
    [`${BITNAMI_DIR}/zoo.cfg`]: RENDERED_FILE_HEADER,
    [`${BITNAMI_DIR}/logback.xml`]: '<a/>',
  };
  expect(await listFindings(BITNAMI, generated)).toEqual([]);
  expect(
    await listFindings(CONFLUENT, { [TEMPLATE]: 'a', '/conf/logback.xml': '<a/>' }, () => false),
  ).toEqual([]);
});

it('a script that has run or has no rule, and the files of the Java in use, cause no finding', async () => {
  const script = { '/docker-entrypoint.sh': `export JVMFLAGS=${SASL_FLAG}` };
  expect(await listFindings({ ...OFFICIAL, JVMFLAGS: SASL_FLAG }, script)).toEqual([]);
  expect(await listFindings(OFFICIAL, { '/docker-entrypoint.sh': '# sslQuorum=true\nexec "$@"' })).toEqual(
    [],
  );
  const security = { '/opt/java/openjdk/conf/security/java.security': 'a=b' };
  expect(await listFindings({ ...OFFICIAL, JAVA_HOME: '/opt/java/openjdk' }, security)).toEqual([]);
});

it.each([
  ['sessionRequireClientSASLAuth=true', false],
  ['maxCnxns=100', true],
])('an invalid leftover is ignored only if it has no access rule: %s', async (entry, starts) => {
  const { config } = await resolve({ ZK_REPLICAS: '1', ZOO_CFG_EXTRA: `${entry} a:b=c two words` });
  expect(config !== undefined).toBe(starts);
});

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
