import { createHash } from 'node:crypto';
import { realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { tryOrUndefined } from '../../platform/errors.ts';
import { statRegularFile } from '../../platform/fs/paths.ts';
import { listDirectory, readChunks, readText } from '../../platform/fs/read.ts';
import { getExecError, listPathCandidates } from '../../platform/process/executables.ts';
import {
  type Distribution,
  detectLoggingBackend,
  findServerJars,
  sortClassPath,
} from '../../zookeeper/distribution.ts';
import type { Machine } from '../machine.ts';
import type { ExtensionChoice } from '../render/plan-input.ts';

/** Finds the ZooKeeper jars in ZK_HOME and its lib directory. Versions before 3.5 keep the server jar outside lib. */
export function findDistribution(home: string): ReturnType<Machine['findDistribution']> {
  const jars = [...listJars(home), ...listJars(join(home, 'lib'))];
  const serverJars = findServerJars(jars);
  const [serverJar] = serverJars;
  if (serverJar === undefined) return { kind: 'absent' };
  if (serverJars.length > 1) {
    return {
      kind: 'unclear',
      problem: `contains more than one server jar: ${serverJars.map(({ path }) => path).join(' and ')}`,
    };
  }
  const version = serverJar.release ?? findServerJars([realpathSync(serverJar.path)])[0]?.release;
  if (version === undefined)
    return { kind: 'unclear', problem: `contains ${serverJar.path}, whose file name has no version` };
  return {
    kind: 'found',
    distribution: {
      home,
      version,
      jars: sortClassPath(jars),
      logging: detectLoggingBackend(jars),
      assumed: false,
    },
  };
}

function listJars(directory: string): string[] {
  const jars = tryOrUndefined(() => listDirectory(directory, (name) => name.endsWith('.jar'))) ?? [];
  // A named pipe in the class path would block the JVM forever.
  return jars.map(({ name }) => join(directory, name)).filter((path) => statRegularFile(path) !== undefined);
}

/**
 * Finds the Java extension that scripts/build-extension has installed. Its checksums must match, because a corrupt jar
 * would keep the JVM from starting, and a method that another ZooKeeper build lacks would fail only when it is called.
 */
export function findExtension({ home, jars }: Distribution): ExtensionChoice {
  const jar = join(home, 'extension', 'zk-entrypoint.jar');
  if (statRegularFile(jar) === undefined) return { problem: `${jar} does not exist` };
  const checksums = tryOrUndefined(() => readText(join(home, 'extension', 'SHA256SUMS'))) ?? '';
  const isUnchanged = (path: string) =>
    tryOrUndefined(() => checksums.includes(computeSha256(path))) === true;
  if (!isUnchanged(jar)) return { problem: `${jar} does not match its checksum` };
  if (!findServerJars(jars).every(({ path }) => isUnchanged(path)))
    return { problem: `${jar} was compiled for another build of ZooKeeper` };
  return { jar };
}

function computeSha256(path: string): string {
  const hash = createHash('sha256');
  for (const chunk of readChunks(path)) hash.update(chunk);
  return hash.digest('hex');
}

export function findJava({ javaHome, path }: { javaHome: string | undefined; path: string }): string {
  if (javaHome !== undefined) return join(javaHome, 'bin', 'java');
  const candidates = listPathCandidates('java', path);
  const executable = candidates.find((candidate) => getExecError(candidate) === undefined);
  return executable ?? candidates.find((candidate) => statRegularFile(candidate) !== undefined) ?? 'java';
}

/** Reads the `release` file of the Java installation that the `java` executable belongs to. */
export function readJavaRelease(java: string): string | undefined {
  return tryOrUndefined(() => readText(join(dirname(dirname(realpathSync(java))), 'release')));
}

export function findFile(paths: readonly string[]): string | undefined {
  return paths.find((path) => statRegularFile(path) !== undefined);
}
