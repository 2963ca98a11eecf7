import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Plan } from '../../../../src/config/render/plan.ts';
import { hasFeature } from '../../../../src/zookeeper/features.ts';
import { createLocalEnsemble } from '../../../support/local-ensemble/ensemble.ts';
import { write } from '../../../support/local-ensemble/member-actions.ts';
import { reservePortBlock } from '../../../support/local-ensemble/ports.ts';
import {
  createEntrypointLaunch,
  getTestJavaHome,
  getTestZooKeeperVersion,
  waitForServingMembers,
} from '../../../support/real-members.ts';
import {
  applyChanges,
  type Change,
  CONTAINER,
  loadBaseManifest,
  POD,
} from '../../../unit/manifest/manifests.ts';

type Variables = Readonly<Record<string, string>>;

async function createMember() {
  const ensemble = await createLocalEnsemble({ size: 1, launch: createEntrypointLaunch() });
  onTestFinished(() => ensemble.close());
  return ensemble.members[0];
}

type Member = Awaited<ReturnType<typeof createMember>>;

/** Runs `check`, `render` and `check --manifest` with the same variables and mounted files. */
async function predict(member: Member, env: Variables, files: Variables = {}) {
  const manifest = join(member.directory, 'manifest.json');
  const mounted = Object.entries(files).map(([mountPath, text], index) => ({
    mountPath,
    text,
    key: `f${index}`,
  }));
  const documents = applyChanges(
    loadBaseManifest(),
    [`${CONTAINER}.env`, Object.entries(env).map(([name, value]) => ({ name, value }))],
    ...mounted.flatMap(({ mountPath, text, key }, index): Change[] => [
      [`${CONTAINER}.volumeMounts[${10 + index}]`, { name: key, mountPath, subPath: key }],
      [`${POD}.volumes[${10 + index}]`, { name: key, configMap: { name: 'zk-config' } }],
      [`ConfigMap/zk-config data.${key}`, text],
    ]),
  );
  writeFileSync(manifest, documents.map((document) => JSON.stringify(document)).join('\n---\n'));
  const run = async (...args: string[]) => {
    const { exitCode, stdout, stderr } = await member.run(args, { env });
    return { exitCode, output: stdout + stderr };
  };
  return {
    local: [await run('check'), await run('render')],
    manifest: await run('check', '--manifest', manifest),
  };
}

describe('check, check --manifest, render and start', () => {
  it('leave out the flags of an older Java from every source, name each, and keep the others', async () => {
    const member = await createMember();
    const file = join(member.directory, 'flags');
    const files = { [file]: `# Java 8's flags\n-XX:+UseParNewGC\n"-Dpassword=two words"\n` };
    writeFileSync(file, files[file] ?? '');
    const env = {
      ZK_STRICT: 'true',
      ZK_TLS_WORK_DIR: join(member.directory, 'work'),
      ZOOKEEPER_SNAP_COUNT: '50000', // Identifies the variables as those of Confluent's image.
      KAFKA_JVM_PERFORMANCE_OPTS: '-server -d64 -XX:MaxGCPauseMillis=21',
      SERVER_JVMFLAGS: '-XX:+UseConcMarkSweepGC -XX:+PrintGCDateStamps',
      JVMFLAGS: `-XX:+UnlockDiagnosticVMOptions -XX:GCLockerRetryAllocationCount=100 @${file}`,
      JAVA_TOOL_OPTIONS: '-XX:MaxPermSize=64m "-Dkept=a b"',
      JDK_JAVA_OPTIONS: '-XX:+UseBiasedLocking',
      _JAVA_OPTIONS: '-Xfuture',
    };
    const { local, manifest } = await predict(member, env, files);
    member.start({ env });
    await waitForServingMembers(member);
    const removed = /(?<=ZK-JVM-015 [^\n]*?(XX:\+?|-))\w+(?= is left out)/g;
    for (const { exitCode, output } of [...local, manifest, { exitCode: 0, output: member.readLog() }]) {
      expect(new Set(output.match(removed)), output).toEqual(
        new Set([
          'd64',
          'UseConcMarkSweepGC',
          'PrintGCDateStamps',
          'GCLockerRetryAllocationCount',
          'UseParNewGC',
          'MaxPermSize',
          'UseBiasedLocking',
          'Xfuture',
        ]),
      );
      expect(output).not.toContain('two words');
      expect(exitCode, output).toBe(0);
    }
    const commandLine = readFileSync(`/proc/${member.jvmPid()}/cmdline`, 'utf8');
    expect(commandLine).toContain('-XX:MaxGCPauseMillis=21');
    expect(commandLine).not.toMatch(/IgnoreUnrecognized|two words/);
    const jcmd = join(getTestJavaHome(), 'bin/jcmd');
    const properties = execFileSync(jcmd, [String(member.jvmPid()), 'VM.system_properties'], {
      encoding: 'utf8',
    });
    expect(properties.split('\n')).toEqual(expect.arrayContaining(['password=two words', 'kept=a b']));
  });

  it.each([
    { JVMFLAGS: '-XX:OldSize=32m -XX:MaxGCPauseMilis=20' },
    { ZOOKEEPER_SNAP_COUNT: '50000', KAFKA_JVM_PERFORMANCE_OPTS: '-d64 -XX:MaxGCPauseMilis=20' },
  ] as Variables[])('report a misspelled flag beside such a flag (settings: %j)', async (env) => {
    const member = await createMember();
    const { local, manifest } = await predict(member, env);
    member.start({ env });
    const { status } = await member.waitForExit();
    for (const result of [...local, { exitCode: status, output: member.readLog() }])
      expect(result).toEqual({ exitCode: 78, output: expect.stringMatching(/ZK-JVM-009 .*MaxGCPauseMilis/) });
    expect(manifest.output).toMatch(/ZK-JVM-016 .*MaxGCPauseMilis.*not checked completely/s);
  });

  it('refuse the Security Manager, and say what to do', async () => {
    const member = await createMember();
    const env = { JVMFLAGS: '-Djava.security.manager=allow' };
    const { local, manifest } = await predict(member, env);
    member.start({ env });
    const { status } = await member.waitForExit();
    for (const result of [...local, manifest, { exitCode: status, output: member.readLog() }])
      expect(result).toEqual({
        exitCode: 78,
        output: expect.stringMatching(/no Security Manager.*remove the flag/),
      });
  });

  it.runIf(hasFeature(getTestZooKeeperVersion(), 'shipsLogback'))(
    'name mounted files that have no effect, and the guide’s logging configuration works',
    async () => {
      const member = await createMember();
      const directory = join(member.directory, 'mounted');
      const guide = readFileSync(join(import.meta.dirname, '../../../../docs/monitoring.md'), 'utf8');
      const { files: rendered } = JSON.parse(
        (await member.run(['render', '--output', 'json'])).stdout,
      ) as Plan;
      const logback = rendered
        .find(({ path }) => path.endsWith('logback.xml'))
        ?.content.toString()
        .replace('</configuration>', (end) => `${/```xml\n(.*?)```/s.exec(guide)?.[1]}${end}`);
      const files = {
        [`${directory}/zookeeper-env.sh`]: 'CLASSPATH=/old',
        [`${directory}/logback.xml`]: logback ?? '',
      };
      mkdirSync(directory);
      for (const [path, text] of Object.entries(files)) writeFileSync(path, text);
      const logDir = join(member.directory, 'logs');
      const env = { ZOOCFGDIR: directory, ZK_LOG_DIR: logDir };
      const { local, manifest } = await predict(member, env, files);
      member.start({ env: { ...env, JVMFLAGS: `-Dlogback.configurationFile=${directory}/logback.xml` } });
      await waitForServingMembers(member);
      // Only in the manifest is the file on a mount.
      expect(manifest.output).toMatch(/ZK-DIALECT-011 .*logback.xml.*monitoring.md/);
      expect(manifest.output).toMatch(/zookeeper-env.sh.*not checked completely/s);
      for (const { output } of [...local, { output: member.readLog() }])
        expect(output).toMatch(/ZK-DIALECT-011 .*zookeeper-env.sh.*CLASSPATH/);
      expect(member.readLog()).not.toMatch(/ZK-DIALECT-011 .*logback.xml/);
      await write(member, '/logged', '');
      const log = readFileSync(join(logDir, 'zookeeper.log'), 'utf8');
      expect(log).toMatch(/DEBUG .*FinalRequestProcessor/);
      expect(member.readLog()).toContain('Server environment');
    },
  );
});

it('JMX asks for the password that KAFKA_JMX_OPTS configures', async () => {
  const member = await createMember();
  const block = await reservePortBlock(1);
  onTestFinished(() => block.release());
  const [port] = block.ports;
  const [passwords, access] = ['jmx.password', 'jmx.access'].map((name) => join(member.directory, name)) as [
    string,
    string,
  ];
  writeFileSync(passwords, 'monitor Zx81kq0Lm3Vb7Tn5\n', { mode: 0o600 });
  writeFileSync(access, 'monitor readonly\n');
  const options = [
    'host=127.0.0.1',
    'ssl=false',
    'authenticate=true',
    `password.file=${passwords}`,
    `access.file=${access}`,
  ];
  member.start({
    env: {
      ZOOKEEPER_SNAP_COUNT: '50000',
      KAFKA_JMX_PORT: String(port),
      KAFKA_JMX_HOSTNAME: '127.0.0.1',
      KAFKA_JMX_OPTS: options.map((option) => `-Dcom.sun.management.jmxremote.${option}`).join(' '),
    },
  });
  await waitForServingMembers(member);
  const client = join(import.meta.dirname, '../java/JmxLogin.java');
  const args = [client, String(port), '', 'monitor:wrong', 'monitor:Zx81kq0Lm3Vb7Tn5'];
  const output = execFileSync(join(getTestJavaHome(), 'bin/java'), args, { encoding: 'utf8' });
  expect(output.trim().split('\n')).toEqual(['refused', 'refused', 'read-only']);
});

describe('the `check` command with a real JVM', () => {
  it.each<[Variables, code: string]>([
    [{ JVMFLAGS: '-Xms3g' }, 'ZK-MEMORY-003'],
    [{ JVMFLAGS: '-XX:+UseG1GC', JAVA_TOOL_OPTIONS: '-XX:+UseSerialGC' }, 'ZK-JVM-009'],
    [{ JVMFLAGS: '-Xss1k' }, 'ZK-JVM-009'],
    [{ JVMFLAGS: '-XX:MaxRAMFraction=2 -Xss1k' }, 'ZK-JVM-009'],
    [{ JVMFLAGS: '--add-modules missing' }, 'ZK-JVM-009'],
    [{ JVMFLAGS: '-unknown' }, 'ZK-JVM-009'],
    [{ JVMFLAGS: '@/missing/flags' }, 'ZK-JVM-009'],
    [{ JVMFLAGS: '-javaagent:/missing/agent.jar' }, 'ZK-JVM-009'],
    [{ JVMFLAGS: '-Xlog:gc:file=/missing/gc.log' }, 'ZK-JVM-009'],
    [{ JVMFLAGS: '-Djava.security.auth.login.config=/missing/jaas.conf' }, 'ZK-JVM-009'],
    [{ JVMFLAGS: '-Djava.net.preferIPv4Stack=true', ZK_CLIENT_ADDRESS: '::1' }, 'ZK-JVM-013'],
    [{ ZK_EXTRA_CONFIG: 'server.realm=EXAMPLE.COM' }, 'ZK-CONFIG-001'],
    [{ JMXPORT: '9010', JMXAUTH: 'true' }, 'ZK-JVM-009'],
    [{ ZK_MIN_SESSION_TIMEOUT: '20000', ZK_MAX_SESSION_TIMEOUT: '10000' }, 'ZK-TIMING-002'],
  ])(
    'the command reports an error for settings that also make a real startup fail (settings: %j)',
    async (env, code) => {
      const member = await createMember();
      expect(await member.run(['check'], { env })).toMatchObject({
        exitCode: 78,
        stdout: expect.stringContaining(`error ${code}`),
      });
      member.start({ env });
      expect((await member.waitForExit()).status).toBeGreaterThan(0);
    },
  );

  it('the command accepts valid JVM flags, and does not create the GC log file that the flags specify', async () => {
    const member = await createMember();
    const logDir = join(member.directory, 'created-at-startup');
    const flags = `-XX:+UseG1GC -XX:+AlwaysPreTouch -ea --add-opens java.base/java.lang=ALL-UNNAMED -Xlog:gc:file=${logDir}/gc.log`;
    const env = { JVMFLAGS: flags, ZK_LOG_DIR: logDir };
    expect(await member.run(['check'], { env })).toMatchObject({ exitCode: 0 });
    expect(existsSync(logDir)).toBe(false);
    member.start({ env });
    await waitForServingMembers(member);
  });
});
