/** Runs start scripts with the real bash, through the resolution that `start`, `check` and `render` share. */
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { sourceScripts } from '../../../../src/config/io/source-scripts.ts';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import { readTextWithReason } from '../../../../src/platform/fs/read.ts';
import { isRoot } from '../../../../src/platform/process/accounts.ts';
import type { Variables } from '../../../../src/util/input.ts';
import { createFakeMachine } from '../../../support/fake-machine.ts';

async function resolve(files: Record<string, string>, ownVariables: Variables = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'scripts-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  chmodSync(directory, 0o755);
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(directory, name), text, { mode: name === 'private' ? 0 : 0o644 });
  const variables = {
    ZK_REPLICAS: '1',
    ZK_USER: '4321',
    ZOOCFGDIR: directory,
    PATH: '/usr/bin:/bin',
    ...ownVariables,
  };
  const machine = {
    ...createFakeMachine({ release: '3.9.7', variables }),
    readText: readTextWithReason,
    sourceScripts,
  };
  const resolution = await resolveConfig(machine, { versionAssumption: { kind: 'nothing' } });
  const { serverJvmFlags, jvmFlags } = resolution.settings;
  const findings = resolution.findings.filter(({ code }) => code.startsWith('ZK-DIALECT'));
  return { ...resolution, findings, flags: [...serverJvmFlags, ...jvmFlags].join(' ') };
}

it.each<[script: string, Variables, flags: string]>([
  ['JVMFLAGS=-Da=1', {}, '-Da=1'],
  ['export JVMFLAGS="-Da=1 $JVMFLAGS"', { JVMFLAGS: '-Db=2' }, '-Da=1 -Db=2'],
  ['JVMFLAGS=-Da=1', { JVMFLAGS: '-Da=0 -Db=2' }, '-Da=0 -Db=2 -Da=1'],
  ['. "$ZOOCFGDIR/more"', {}, '-Dmore=1'],
  ['SERVER_JVMFLAGS=$(cut -d= -f2- "$ZOOCFGDIR/more")', { ZOO_MY_ID: '1' }, '-Dmore=1'],
  ['if [ -n "$A" ]; then JVMFLAGS=-Da=$A; fi', { A: '2' }, '-Da=2'],
  ['SERVER_JVMFLAGS=-Da=1', { ZOOKEEPER_TICK_TIME: '2000', KAFKA_OPTS: '-Dk=1' }, '-Dk=1 -Da=1'],
  ['JVMFLAGS="-Da=1"\r\n\r\n# Saved on Windows\r\n', {}, '-Da=1'],
  ['set -eux; IFS=:; echo out; echo error >&2; PATH=$PATH; JVMFLAGS=-Da=1; set +x', {}, '-Da=1'],
  ['(while echo >&2; do sleep 0.2; done) & JVMFLAGS=-Da=1', {}, '-Da=1'],
  ['export LC_ALL=xx_XX.UTF-8; JVMFLAGS=-Da=1', {}, '-Da=1'],
  ['[ "$ZOOBINDIR" = "$ZOOKEEPER_PREFIX/bin" ] && JVMFLAGS=-Da=1', {}, '-Da=1'],
  ['. /absent 2>/dev/null; JVMFLAGS=-Da=1; false', {}, '-Da=1'],
])('java.env with %j takes effect (variables: %j)', async (script, variables, flags) => {
  const result = await resolve({ 'java.env': script, more: 'JVMFLAGS=-Dmore=1' }, variables);
  expect(result).toMatchObject({ flags, findings: [], config: expect.anything() });
});

it('zookeeper-env.sh runs first, and the scripts set the heap, JMX and the environment of the JVM', async () => {
  const { config, validationInput } = await resolve(
    {
      'zoo.cfg': 'tickTime=2000',
      'zookeeper-env.sh': 'SIZE=900; JMXPORT=9010; export KRB5_CONFIG=/krb5.conf',
      'java.env': 'ZK_SERVER_HEAP=$SIZE; export JAVA_TOOL_OPTIONS="-Da=1 -XX:+UseConcMarkSweepGC"',
    },
    { JMXPORT: '9999' },
  );
  expect(config?.plan.java.args).toEqual(
    expect.arrayContaining(['-Xmx900m', '-Dcom.sun.management.jmxremote.port=9010']),
  );
  expect(config?.input.flags).toContain('-Da=1');
  expect(validationInput.jvm.variables).toMatchObject({ KRB5_CONFIG: '/krb5.conf' });
  expect(validationInput.jvm.variables).not.toHaveProperty('SIZE');
});

it("the old image's Java is not used, with a warning", async () => {
  const { settings, findings } = await resolve({ 'java.env': 'JAVA_HOME=/opt/old' });
  expect(settings.javaHome).toBeUndefined();
  expect(findings).toMatchObject([{ code: 'ZK-DIALECT-011', problem: expect.stringContaining('JAVA_HOME') }]);
});

it.runIf(isRoot())('root runs the script as ZK_USER', async () => {
  expect((await resolve({ 'java.env': 'JVMFLAGS=-Duid=$UID' })).flags).toBe('-Duid=4321');
});

it.each([
  ['\nexport JVMFLAGS=$(absent-tool)', 'line 2 fails with "command not found"'],
  ['JVMFLAGS=-Da=1 -Dpassword=hunter2', 'line 1 fails with "command not found"'],
  ['. /absent', 'line 1 fails with "No such file or directory"'],
  ['JVMFLAGS=$(cat "$ZOOCFGDIR/private")', 'a command fails with "Permission denied"'],
  ['exit 3', 'it ends the shell with exit code 3'],
])('java.env with %j prevents the start, because flags may be missing', async (script, problem) => {
  const { config, findings } = await resolve({ 'java.env': script, private: '-Da=1' });
  expect(findings).toMatchObject([
    { code: 'ZK-DIALECT-010', problem: `the script cannot be applied: ${problem}` },
  ]);
  expect(config).toBeUndefined();
});
