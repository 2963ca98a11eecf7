/** Measures what a failure costs the sessions of ZooKeeper's Java client. */
import { join } from 'node:path';
import { execa, type Options } from 'execa';
import type { Installation } from '../local-ensemble/launch.ts';

/** Kafka's default. */
const SESSION_TIMEOUT_MS = 18_000;

export interface SessionResult {
  readonly lost: number;
  /** The longest time between two writes of each session that was kept. */
  readonly pausesMs: readonly number[];
}

/** Compiles Sessions.java into a directory, and returns the class path that runs it. */
export async function compileSessions(
  { zkHome, javaHome }: Installation,
  directory: string,
): Promise<string> {
  const classPath = `${directory}:${zkHome}/lib/*`;
  const flags = ['-Xlint:all,-path,-classfile', '-Werror', '-proc:none', '-d', directory];
  const source = join(import.meta.dirname, 'Sessions.java');
  await execa(join(javaHome, 'bin/java'), ['-cp', classPath, 'com.sun.tools.javac.Main', ...flags, source]);
  return classPath;
}

export function listSessionsArguments(classPath: string): string[] {
  const noLogging = '-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider';
  return ['-Xmx256m', '-XX:TieredStopAtLevel=1', noLogging, '-cp', classPath, 'Sessions'];
}

/** Returns the JVM flags for hundreds of TLS sessions that are mostly idle. */
export function listManyTlsSessionsFlags(keyStore: string, trustStore: string): string[] {
  return [
    '-DwriteIntervalMs=10000',
    '-Dzookeeper.client.secure=true',
    '-Dzookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty',
    `-Dzookeeper.ssl.keyStore.location=${keyStore}`,
    `-Dzookeeper.ssl.trustStore.location=${trustStore}`,
    '-Dzookeeper.ssl.trustStore.type=PEM',
    // All clients share one JVM and the machine of the servers, so they must not be the bottleneck.
    '-Dzookeeper.ssl.sslProvider=OPENSSL',
  ];
}

/** Starts the program, and waits until every session has written. The returned function ends the measurement. */
export async function openSessions(
  [file = '', ...args]: readonly string[],
  { count, servers }: { readonly count: number; readonly servers: string },
  options: Pick<Options, 'env' | 'cwd'> = {},
): Promise<() => Promise<SessionResult>> {
  const program = execa(file, [...args, String(count), String(SESSION_TIMEOUT_MS), servers], options);
  const isReady = new Promise((resolve) =>
    program.stdout.on('data', (chunk) => /^ready$/m.test(String(chunk)) && resolve(true)),
  );
  await Promise.race([isReady, program]);
  return async () => {
    program.stdin.end();
    const { stdout } = await program;
    const pausesMs: number[] = JSON.parse(/^\[[\d, ]*\]$/m.exec(stdout)?.[0] ?? stdout);
    return { lost: count - pausesMs.length, pausesMs };
  };
}
