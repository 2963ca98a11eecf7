/** Builds and judges NewConnections.java, which uses a client that keeps one CA for each subject (ZOOKEEPER-4992). */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect } from 'vitest';
import { getTestJavaHome, runProjectScript } from './real-members.ts';

export const STORE_PASSWORD = 'test-password';

/** Fills a directory with the program and the client's jars. */
export async function buildNewConnections(directory: string): Promise<void> {
  cpSync(runProjectScript('fetch-tool', 'zookeeper-client'), directory, { recursive: true });
  await execa(join(getTestJavaHome(), 'bin/javac'), [
    ...['-proc:none', '-cp', `${directory}/*`, '-d', directory],
    join(import.meta.dirname, 'NewConnections.java'),
  ]);
}

/** Returns the arguments for `java`. */
export const listJavaArguments = (programDirectory: string, servers: string, tlsDirectory: string) => [
  ...['-Xmx96m', '-XX:TieredStopAtLevel=1', '-cp', `${programDirectory}:${programDirectory}/*`],
  ...['NewConnections', servers, tlsDirectory, STORE_PASSWORD],
];

export const listResults = (output: string): string[] => output.match(/(?<=^result: ).*/gm) ?? [];

export function expectNoFailedConnection(output: string): void {
  expect(
    output.match(/^.*(certificate|PKIX|trust anchor|X509Exception|in thread "main").*$/im)?.[0],
  ).toBeUndefined();
  expect(new Set(listResults(output))).toEqual(new Set(['PEM connected', 'JKS connected']));
}
