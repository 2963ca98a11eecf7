import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import type { LocalMember } from './local-ensemble/member.ts';
import { getTestJavaHome, getTestZooKeeperHome } from './real-members.ts';

/** Runs the ZooKeeper CLI against a member with the given JVM flags, and returns its output. */
export async function runZkCli(
  { host, port }: Pick<LocalMember, 'host' | 'port'>,
  flags: readonly string[],
  ...args: readonly string[]
) {
  const lib = join(getTestZooKeeperHome(), 'lib');
  const jars = readdirSync(lib).map((name) => join(lib, name));
  const java = join(getTestJavaHome(), 'bin/java');
  const commonFlags = ['-Dzookeeper.sasl.client.canonicalize.hostname=false', '-XX:TieredStopAtLevel=1'];
  const mainArgs = [
    '-cp',
    jars.join(':'),
    'org.apache.zookeeper.ZooKeeperMain',
    '-server',
    `${host}:${port}`,
  ];
  const { stdout, stderr } = await execa(java, [...commonFlags, ...flags, ...mainArgs, ...args], {
    reject: false,
    timeout: 300_000,
  });
  return `${stdout}\n${stderr}`;
}
