/** Downloads the client libraries, and builds the program in clients/ for each. */
import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import type { Transport } from './servers.ts';

const LIBRARIES = ['Java', 'kazoo', 'Go', 'C', 'Node.js', 'Rust'] as const;
export type Library = (typeof LIBRARIES)[number];
export type ClientCommands = Readonly<Record<Library, readonly string[]>>;

const SOURCES = join(import.meta.dirname, 'clients');
/** Its build takes minutes, so it is kept, and only long runs need it. */
const RUST_BUILD = join(import.meta.dirname, '../../.cache/rust-client');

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

/** Without `hasRust`, which needs Cargo, the command of that client is empty. */
export async function buildClients(
  javaHome: string,
  directory: string,
  hasRust = false,
): Promise<ClientCommands> {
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
    hasRust && build`cargo build --locked --manifest-path rust/Cargo.toml --target-dir ${RUST_BUILD}`,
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
    'Node.js': [process.execPath, fileURLToPath(import.meta.resolve('./clients/node-client.ts'))],
    Rust: hasRust ? [join(RUST_BUILD, 'debug/rust-client')] : [],
  };
}

/** node-zookeeper-client has no TLS, and the C and Rust clients are built without it. */
export const listLibraries = (transport: Transport): Library[] =>
  transport === 'TLS' ? ['Java', 'kazoo', 'Go'] : [...LIBRARIES];
