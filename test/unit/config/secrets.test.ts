import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isNonSecretKey } from '../../../src/config/render/mask-values.ts';
import { buildMaskedPlan, explainSettings, formatPlan } from '../../../src/config/render/masked-plan.ts';
import { resolveConfig } from '../../../src/config/resolve.ts';
import { settingEntries } from '../../../src/config/settings/table.ts';
import { formatFindingLine } from '../../../src/findings/finding.ts';
import { KNOWN_CONFIG_KEYS } from '../../../src/zookeeper/config-keys.ts';
import { createFakeMachine, type MachineDescription } from '../../support/fake-machine.ts';

const SECRET = 'Zq7-pLanTed-9xK';

/**
 * Returns all text in which a secret could leak: the validation messages, the output of the `render` command,
 * and the generated files that other users can read.
 */
async function collectOutput(description: MachineDescription): Promise<string> {
  const machine = createFakeMachine({ release: '3.9.6', ...description });
  const prepared = await resolveConfig(machine, { versionAssumption: { kind: 'nothing' } });
  const { unvalidatedConfig, findings } = prepared;
  const readableFiles = unvalidatedConfig?.plan.files.filter(({ mode }) => (mode & 0o077) !== 0) ?? [];
  return [
    ...findings.map(formatFindingLine),
    ...explainSettings(prepared).map(({ value }) => value),
    ...(unvalidatedConfig === undefined ? [] : [formatPlan(buildMaskedPlan(unvalidatedConfig.input))]),
    ...readableFiles.map(({ content }) => content),
  ].join('\n');
}

async function collectOutputWith(variables: Record<string, string>): Promise<string> {
  return collectOutput({ variables: { ZK_REPLICAS: '3', ...variables } });
}

const key = fc
  .stringMatching(/^[a-zA-Z][a-zA-Z0-9._-]{0,20}$/)
  .filter((name) => !KNOWN_CONFIG_KEYS.includes(name));
const nonSecretPrefixes = new Set(['server', 'group', 'weight', 'authProvider']);
const unknownKey = key.filter((name) => !nonSecretPrefixes.has(name.split('.')[0] ?? ''));

describe('keeping secrets out of messages, command output and files that other users can read', () => {
  it('the value of an unknown zoo.cfg key is masked, because it may be a secret', async () => {
    await fc.assert(
      fc.property(unknownKey, async (name) => {
        const text = await collectOutputWith({ ZK_EXTRA_CONFIG: `snapCount=1000\n${name}=${SECRET}` });
        expect(text).not.toContain(SECRET);
        expect(text).toContain(`${name}=********`);
      }),
      { numRuns: 100 },
    );
  });

  it('the value of an unknown system property is masked, because it may be a secret', async () => {
    await fc.assert(
      fc.property(
        unknownKey,
        fc.constantFrom('', 'zookeeper.', 'java.', 'javax.net.ssl.'),
        async (name, prefix) => {
          const flag = `-D${prefix}x${name}=${SECRET}`;
          expect(await collectOutputWith({ JVMFLAGS: flag, SERVER_JVMFLAGS: flag })).not.toContain(SECRET);
        },
      ),
      { numRuns: 100 },
    );
  });

  it.each([
    `-javaagent:/x.jar=${SECRET}`,
    `-agentpath:/x.so=${SECRET}`,
    `-agentlib:jdwp=${SECRET}`,
    `-XX:OnError=curl ${SECRET}`,
    `-XX:Flags=${SECRET}`,
    `@${SECRET}`,
    `-${SECRET}`,
    `-XX:StartFlightRecording=${SECRET}`,
    `-Xbootclasspath/a:${SECRET}`,
    `-Djavax.net.ssl.keyStorePassword=${SECRET}`,
    `-Da="b ${SECRET}"`,
    `-Da=b\n${SECRET}`,
    `--x=${SECRET}`,
    `-x:${SECRET}`,
    SECRET,
    `-Djava.security.krb5.kdc=http://user:${SECRET}@host`,
    `-Dzookeeper.DigestAuthenticationProvider.superDigest=super:${SECRET}`,
    `-cp -Da.b=${SECRET}`,
  ])('a secret inside a JVM flag never appears in the output (flag: %j)', async (flag) => {
    expect(await collectOutputWith({ JVMFLAGS: flag, SERVER_JVMFLAGS: flag })).not.toContain(SECRET);
  });

  it.each([
    `ssl.keyStore.password=${SECRET}`,
    `DigestAuthenticationProvider.superDigest=super:${SECRET}`,
    `nio.password=${SECRET}`,
    `kerberos.keytab=${SECRET}`,
    `superUser.x=${SECRET}`,
    `a.b: ${SECRET}`,
    `a.b ${SECRET}`,
    `a.b=1 \\\n ${SECRET}`,
    `ssl.keyStore.password=\n${SECRET}`,
    `a=1\n${SECRET}`,
    `a=${SECRET}\na=${SECRET}`,
    `=${SECRET}`,
    `${SECRET}=`,
    `a=1\n${SECRET}==`,
    `a.b=\t${SECRET}\u0007`,
    `snapCount=http://user:${SECRET}@host`,
  ])('a secret inside ZK_EXTRA_CONFIG never appears in the output (lines: %j)', async (lines) => {
    expect(await collectOutputWith({ ZK_EXTRA_CONFIG: lines })).not.toContain(SECRET);
    const variables = { ZK_REPLICAS: '3', ZK_EXTRA_CONFIG_FILE: '/f' };
    expect(await collectOutput({ variables, files: { '/f': lines } })).not.toContain(SECRET);
  });

  const validatedVariables = settingEntries
    .filter(([, { kind }]) => !kind.parse(`${SECRET} %`).ok)
    .map(([, { variable }]) => variable);
  it.each(validatedVariables)(
    'if %s_FILE points to a password file by mistake, the error message does not reveal the content of the file',
    async (variable) => {
      const variables = { ZK_REPLICAS: '3', [`${variable}_FILE`]: '/run/secrets/x' };
      if (variable === 'ZK_REPLICAS') Object.assign(variables, { ZK_REPLICAS: '' });
      const text = await collectOutput({ variables, files: { '/run/secrets/x': `${SECRET} %\n` } });
      expect(text).toContain(`ZK-SETTING-001 ${variable}`);
      for (const part of [SECRET, SECRET.toLowerCase(), 'pLanTed']) expect(text).not.toContain(part);
    },
  );

  it('if ZK_CLIENT_PORT_FILE points to a file with a numeric password by mistake, the error message does not reveal the password', async () => {
    const text = await collectOutput({
      variables: { ZK_CLIENT_PORT_FILE: '/f', ZK_REPLICAS: '1' },
      files: { '/f': '480815162342' },
    });
    expect(text).toContain('ZK-SETTING-001 ZK_CLIENT_PORT');
    expect(text).not.toContain('4808');
  });

  it.each(['ZK_SUPER_DIGETS', 'ZK_EXTRA_CONFG', 'ZK_PASSWORD'])(
    'the value of a misspelled variable never appears in the output (variable: %s)',
    async (name) => {
      const text = await collectOutputWith({ [name]: SECRET });
      expect(text).toContain(`ZK-SETTING-004 ${name}`);
      expect(text).not.toContain(SECRET);
    },
  );

  it.each(['ZK_DOMAIN', 'ZK_CLIENT_PORT', 'ZK_DATA_DIR', 'ZK_ENSEMBLE'])(
    'the password in a URL never appears in the output (variable: %s)',
    async (name) => {
      const scheme = name === 'ZK_CLIENT_PORT' ? 'tcp' : 'http';
      expect(await collectOutputWith({ [name]: `${scheme}://user:${SECRET}@host:1/x` })).not.toContain(
        SECRET,
      );
    },
  );
});

describe('values that are not secrets', () => {
  it.each([
    '-Xmx512m',
    '-Xss1M',
    '-XX:+UseG1GC',
    '-XX:-UsePerfData',
    '-XX:MaxRAMPercentage=70',
    '-XX:MaxDirectMemorySize=64m',
    '-XX:HeapDumpPath=/var/log/zookeeper',
    '-Xlog:gc*:file=/var/log/gc.log:time',
    '-ea',
    '-server',
    '-Djava.net.preferIPv4Stack=true',
    '-Dzookeeper.snapCount=1000',
    '-Djute.maxbuffer=4194304',
    '-Djava.security.auth.login.config=/jaas.conf',
    '-javaagent:/agent.jar',
    '-cp /a.jar:/b/*',
    '--add-opens java.base/java.lang=ALL-UNNAMED',
  ])('a JVM flag that contains no secret is displayed in full (flag: %s)', async (flag) => {
    expect(await collectOutputWith({ JVMFLAGS: flag })).toContain(flag);
  });

  it('the value of a known zoo.cfg key is masked only if it is a password or the superDigest', () => {
    const hidden = KNOWN_CONFIG_KEYS.filter((name) => !isNonSecretKey(name));
    expect(hidden.length).toBeGreaterThan(4);
    expect(hidden.filter((name) => !/password$|superDigest$/i.test(name))).toEqual([]);
    expect(['server.1', 'weight.2', 'authProvider.sasl'].every(isNonSecretKey)).toBe(true);
  });
});
