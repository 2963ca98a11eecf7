import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import { createEntrypointLaunch, waitForServingMembers } from '../../support/real-members.ts';

type Variables = Readonly<Record<string, string>>;

async function createMember() {
  const ensemble = await createLocalEnsemble({ size: 1, launch: createEntrypointLaunch() });
  onTestFinished(() => ensemble.close());
  return ensemble.members[0];
}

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

  it.each<Variables>([
    { JVMFLAGS: '-XX:MaxRAMFraction=2 -XX:-UseCounterDecay -Xfuture' },
    { JAVA_TOOL_OPTIONS: '-XX:G1ConcRefinementGreenZone=1' },
  ])('flags that Java 21 accepted do not keep the server from starting (settings: %j)', async (env) => {
    const member = await createMember();
    expect(await member.run(['check'], { env })).toMatchObject({ exitCode: 0 });
    member.start({ env });
    await waitForServingMembers(member);
  });

  it('flags in KAFKA_JVM_PERFORMANCE_OPTS that Java rejects are left out with a warning, and the others apply', async () => {
    const member = await createMember();
    const removedFlags = ['-d64', '-XX:+UseConcMarkSweepGC', '-XX:CMSInitiatingOccupancyFraction=70'];
    const env = {
      ZOOKEEPER_SNAP_COUNT: '50000', // Identifies the variables as those of Confluent's image.
      KAFKA_JVM_PERFORMANCE_OPTS: `-server ${removedFlags.join(' ')} -XX:MaxGCPauseMillis=21`,
    };
    const warning = 'ZK-DIALECT-005 KAFKA_JVM_PERFORMANCE_OPTS';
    expect(await member.run(['check'], { env })).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining(`warning ${warning}`),
    });
    member.start({ env });
    await waitForServingMembers(member);
    expect(member.readLog()).toContain(warning);
    const args = readFileSync(`/proc/${member.jvmPid()}/cmdline`, 'utf8').split('\0');
    expect(args).toContain('-XX:MaxGCPauseMillis=21');
    expect(args.filter((argument) => removedFlags.includes(argument))).toEqual([]);
  });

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
