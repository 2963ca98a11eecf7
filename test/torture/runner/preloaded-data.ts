/** Generated znodes that every member has before the first fault (the `--znodes` flag). */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClientAddress } from '../../../src/zookeeper/client-types.ts';
import { chooseHeapMib, generateDataSet } from '../../benchmark/large-data.ts';
import type { Installation } from '../../support/local-ensemble/launch.ts';
import type { Violation } from '../checker/violation.ts';
import { WorkloadSession } from '../workload/session.ts';

export interface PreloadedData {
  /** Environment variables that give a member enough heap, and restore the default JVM flags and initLimit. */
  readonly env: Readonly<Record<string, string>>;
  /** Copies the data to the empty volume of the member with the server id `id`. */
  copyTo(volumePath: string, id: number): void;
  /** Returns a violation unless the member still has all generated znodes. */
  verify(member: ClientAddress & { readonly name: string }): Promise<Violation[]>;
}

/** From this size, zk-entrypoint selects all the JVM flags that it uses for large data. */
const MIN_HEAP_MIB = 1_024;
const REQUEST_TIMEOUT_MS = 20_000;
/** The parents of the generated znodes, which all have the same number of children (LargeData.java). */
const PARENT_PATHS = Array.from(
  { length: 1_000 },
  (_, index) => `/clickhouse/tables/events_${Math.floor(index / 10)}/r${index % 10}`,
);

export async function generatePreloadedData(
  environment: Installation & { readonly directory: string },
  znodes: number,
): Promise<PreloadedData> {
  const dataSet = join(environment.directory, 'preloaded');
  await generateDataSet(environment, dataSet, { znodes });
  const expectedCount = znodes - (znodes % PARENT_PATHS.length);
  return {
    env: {
      ZK_HEAP_SIZE: `${Math.max(MIN_HEAP_MIB, chooseHeapMib(znodes))}m`,
      ZK_INIT_LIMIT: '',
      JVMFLAGS: '',
    },
    copyTo(volumePath, id) {
      const options = { recursive: true, preserveTimestamps: true };
      cpSync(join(dataSet, 'data'), join(volumePath, 'data'), options);
      cpSync(join(dataSet, 'datalog'), join(volumePath, 'log'), options);
      writeFileSync(join(volumePath, 'data/myid'), `${id}\n`);
    },
    async verify(member) {
      const count = await countGeneratedZnodes(member);
      const text = `${member.name} has ${count} of the ${expectedCount} preloaded znodes`;
      return count === expectedCount ? [] : [{ guarantee: 'lost write', text }];
    },
  };
}

/** @throws if the member does not respond */
async function countGeneratedZnodes(member: ClientAddress): Promise<number> {
  const session = await WorkloadSession.open(member, REQUEST_TIMEOUT_MS);
  if (session === undefined) throw new Error('could not open a session to count the preloaded znodes');
  try {
    let count = 0;
    for (const path of PARENT_PATHS) {
      const reply = await session.children(path);
      if (reply.kind === 'done') count += reply.value.length;
      else if (reply.kind !== 'failed' || reply.reason !== 'no-node')
        throw new Error(`the children of ${path} could not be read: the member ${reply.message}`);
    }
    return count;
  } finally {
    await session.close();
  }
}
