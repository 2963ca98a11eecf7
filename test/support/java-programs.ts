/** Runs the programs in test/e2e/zookeeper/java, which use the classes of ZooKeeper and of the extension directly. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll } from 'vitest';
import { buildTestExtension, getTestJavaHome, getTestZooKeeperHome } from './real-members.ts';

/** Compiles a program before the tests. Returns a function that runs it and returns the results that it prints. */
export function useJavaProgram(name: string) {
  const home = getTestZooKeeperHome();
  const java = (args: readonly string[]) => execa(join(getTestJavaHome(), 'bin/java'), args);
  let classes = '';
  const classPath = () => ['-cp', `${home}/lib/*:${home}/extension/*:${classes}`];
  beforeAll(async () => {
    buildTestExtension();
    classes = mkdtempSync(join(tmpdir(), 'zk-classes-'));
    const compiler = ['com.sun.tools.javac.Main', '-proc:none', '-d', classes];
    await java([
      ...classPath(),
      ...compiler,
      join(import.meta.dirname, `../e2e/zookeeper/java/${name.split('.').at(-1)}.java`),
    ]);
  });
  afterAll(() => rmSync(classes, { recursive: true, force: true }));
  return async (args: readonly string[], flags: readonly string[] = []): Promise<string[]> => {
    const quickFlags = ['-XX:TieredStopAtLevel=1', '-Dzookeeper.forceSync=no', '-Dzookeeper.preAllocSize=8'];
    const { stdout } = await java([...quickFlags, ...flags, ...classPath(), `zkentrypoint.${name}`, ...args]);
    return [...stdout.matchAll(/^result: (.*)$/gm)].map(([, result = '']) => result);
  };
}
