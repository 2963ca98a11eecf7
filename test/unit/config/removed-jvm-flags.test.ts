import { expect, it } from 'vitest';
import { resolveWith } from './validation/resolve-config.ts';

async function resolveOnJava(version: string, JVMFLAGS: string) {
  const { config, findings } = await resolveWith({ JVMFLAGS }, { javaRelease: `JAVA_VERSION="${version}"` });
  return {
    config,
    args: config?.plan.java.args,
    codes: findings.map(({ code }) => code).filter((code) => code.includes('JVM')),
  };
}

it.each([
  ['1.8.0', '-XX:+PrintGCDateStamps'],
  ['11.0.30', '-XX:+UseConcMarkSweepGC'],
  ['21.0.10', '-Djava.security.manager=allow'],
  ['25.0.3', '-Djava.security.manager=disallow'],
])('Java %s keeps %s, which it accepts', async (version, flag) => {
  expect(await resolveOnJava(version, flag)).toMatchObject({
    args: expect.arrayContaining([flag]),
    codes: [],
  });
});

it('without CMS, the server gets the default collector, and MaxRAMFraction still sizes its heap', async () => {
  const { args, codes } = await resolveOnJava('25', '-XX:+UseConcMarkSweepGC -XX:MaxRAMFraction=3');
  expect(codes).toEqual(['ZK-JVM-015', 'ZK-JVM-015']);
  expect(args).toEqual(expect.arrayContaining(['-XX:+UseG1GC', '-Xmx682m']));
  expect(args?.join(' ')).not.toMatch(/ConcMarkSweep|RAMFraction/);
});
