import { join } from 'node:path';
import { execa } from 'execa';
import type { Command } from '../local-ensemble/launch.ts';

/** Something that an application stores under a name. Both functions throw unless the application confirms success. */
export interface Store {
  add(name: string): Promise<void>;
  list(): Promise<string[]>;
}

/** A running application that depends on ZooKeeper. */
export interface Application {
  /** What the application keeps on its own disks: Kafka's records, or Solr's documents. */
  readonly data: Store;
  /** What it keeps in ZooKeeper: Kafka's topics, or Solr's aliases. */
  readonly metadata: Store;
  /** The number of its servers, each of which has one session. */
  readonly serverCount: number;
}

/** The servers do little work, so the C2 compiler and parallel GC threads would only take CPU time from the members. */
export const SMALL_JVM_FLAGS = ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-XX:-UsePerfData'];

/** Only catches hangs. */
export const APPLICATION_TIMEOUT_MS = 240_000;

/** Returns the directory of the application, which scripts/fetch-tool downloads if necessary. */
export async function fetchApplication(name: 'kafka' | 'solr'): Promise<string> {
  return (await execa(join(import.meta.dirname, '../../../scripts/fetch-tool'), [name])).stdout;
}

/** Runs a command to its end, and returns its output. Throws if it fails. */
export async function runToEnd({ file, args, env }: Command, cwd: string): Promise<string> {
  const options = { env, extendEnv: false, cwd, all: true, timeout: APPLICATION_TIMEOUT_MS } as const;
  return (await execa(file, args, { ...options, stdin: 'ignore', detached: true })).all;
}
