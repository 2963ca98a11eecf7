/** Downloads the four client libraries, and builds the program in clients/ for each. */
import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import type { Transport } from './servers.ts';

const LIBRARIES = ['Java', 'kazoo', 'Go', 'C'] as const;
export type Library = (typeof LIBRARIES)[number];
export type ClientCommands = Readonly<Record<Library, readonly string[]>>;

const SOURCES = join(import.meta.dirname, 'clients');

const PREREQUISITES = {
  Maven: 'command -v mvn',
  pip: 'python3 -m pip --version',
  Go: 'go version',
  'libzookeeper-mt-dev': 'echo "#include <zookeeper/zookeeper.h>" | cc -E -',
};

export const listMissingPrerequisites = (): string[] =>
  Object.entries(PREREQUISITES)
    .filter(([, command]) => spawnSync('sh', ['-c', command], { stdio: 'ignore' }).status !== 0)
    .map(([name]) => name);

export async function buildClients(javaHome: string, directory: string): Promise<ClientCommands> {
  const fetchTool = async (name: string) =>
    (await execa(join(import.meta.dirname, '../../scripts/fetch-tool'), [name])).stdout;
  const build = execa({ cwd: SOURCES });
  const java = join(javaHome, 'bin/java');
  const [goClient, cClient] = [join(directory, 'go-client'), join(directory, 'c-client')];
  const classPath = `${directory}:${await fetchTool('curator')}/*`;
  const javac = ['com.sun.tools.javac.Main', '-Xlint:all,-path,-classfile', '-Werror', '-proc:none'];
  mkdirSync(directory, { recursive: true });
  const [kazoo] = await Promise.all([
    fetchTool('kazoo'),
    build`${java} -XX:TieredStopAtLevel=1 -cp ${classPath} ${javac} -d ${directory} Client.java`,
    build`go build -o ${goClient} client.go`,
    build`cc -O2 -Wall -Wextra -Werror -o ${cClient} client.c -lzookeeper_mt`,
  ]);
  const javaFlags = [
    '-XX:TieredStopAtLevel=1',
    '-XX:+UseSerialGC',
    '-Djute.maxbuffer=50000000',
    '-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider',
  ];
  return {
    Java: [java, ...javaFlags, '-cp', classPath, 'Client'],
    kazoo: ['env', `PYTHONPATH=${kazoo}`, 'python3', join(SOURCES, 'client.py')],
    Go: [goClient],
    C: [cClient],
  };
}

/** Debian builds the C client without TLS. */
export const listLibraries = (transport: Transport): Library[] =>
  LIBRARIES.filter((library) => library !== 'C' || transport === 'NIO');
