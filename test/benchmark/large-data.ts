import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import type { Installation } from '../support/local-ensemble/launch.ts';
import type { LocalMember } from '../support/local-ensemble/member.ts';

interface DataSize {
  readonly znodes: number;
  /** The writes in the transaction log after the snapshot. */
  readonly transactions?: number;
  readonly bytesPerTransaction?: number;
  /** True to put all znodes below one parent, to which the transactions add more. */
  readonly hasOneParent?: boolean;
}

const DIRECTORIES = ['data', 'datalog'];

/** Writes a snapshot and a transaction log into `directory` (LargeData.java). */
export async function generateDataSet(
  { zkHome, javaHome }: Installation,
  directory: string,
  { znodes, transactions = 50_000, bytesPerTransaction = 200, hasOneParent = false }: DataSize,
): Promise<void> {
  await execa(join(javaHome, 'bin/java'), [
    `-Xmx${Math.ceil(256 + znodes / 1_000)}m`,
    // Without a configuration, Logback prints a line for every znode.
    `-Dlogback.configurationFile=${join(import.meta.dirname, '../../image/libexec/tool-logback.xml')}`,
    '-cp',
    join(zkHome, 'lib/*'),
    join(import.meta.dirname, 'LargeData.java'),
    ...DIRECTORIES.map((name) => join(directory, name)),
    ...[znodes, transactions, bytesPerTransaction, hasOneParent].map(String),
  ]);
}

/** Returns the heap for a data set: 512 MiB for 300,000 znodes, as in the manifests, and 3 GiB for 3 million. */
export function chooseHeapMib(znodes: number): number {
  return 512 * Math.ceil(znodes / 500_000);
}

/** Copies a generated data set to the volumes of members that have never started. */
export function copyDataSet(directory: string, members: readonly LocalMember[]): void {
  for (const { directory: memberDirectory, id } of members) {
    for (const name of DIRECTORIES)
      cpSync(join(directory, name), join(memberDirectory, name), {
        recursive: true,
        preserveTimestamps: true,
      });
    writeFileSync(join(memberDirectory, 'data/myid'), `${id}\n`);
  }
}
