/** Runs Clients.java against an ensemble, and collects its history. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import type { ClientAddress } from '../../../src/zookeeper/client-types.ts';
import { buildProcessTags } from '../../support/local-ensemble/processes.ts';
import { waitUntil } from '../runner/cluster.ts';
import { type Anomaly, checkClients, findOrphanedLocks } from './check-clients.ts';
import { type ClientEvent, type ClientSpec, parseClientEvent } from './history.ts';

export type ClientKind = Omit<ClientSpec, 'member'>;

const CLIENTS_OF_A_MEMBER: readonly ClientKind[] = [
  { task: 'write', sessionTimeoutMs: 40_000, roams: false },
  { task: 'sync', sessionTimeoutMs: 30_000, roams: false },
  { task: 'read', sessionTimeoutMs: 18_000, roams: false },
  { task: 'read', sessionTimeoutMs: 4_000, roams: false },
  { task: 'read', sessionTimeoutMs: 20_000, roams: true },
  { task: 'read', sessionTimeoutMs: 4_000, roams: true },
];

/** Longer than the longest session after an election. It only catches hangs. */
const TIMEOUT_MS = 120_000;
const REPOSITORY = join(import.meta.dirname, '../../..');

interface ClientsOptions {
  readonly addresses: readonly ClientAddress[];
  /** The ensemble's directory, whose cleanup also stops the clients. */
  readonly directory: string;
  readonly javaHome: string;
  readonly jvmFlags?: readonly string[];
  /** The clients to start on the member with that index, instead of the usual six. */
  listKinds?(member: number): readonly ClientKind[];
}

export interface Clients {
  readonly history: readonly ClientEvent[];
  /** Waits until that many members have acknowledged a new write. Returns false after the timeout. */
  waitForWrites(memberCount: number, timeoutMs?: number): Promise<boolean>;
  /** Waits until every client has had a new response, stops them, and checks the history. The network must be healthy. */
  finish(): Promise<Anomaly[]>;
  stop(): Promise<void>;
}

let runCount = 0;

/** Starts clients on each member, and waits until all of them work. */
export async function startClients(options: ClientsOptions): Promise<Clients> {
  const { addresses, directory, javaHome, listKinds = () => CLIENTS_OF_A_MEMBER } = options;
  const specs = addresses.flatMap((_, member) => listKinds(member).map((spec) => ({ ...spec, member })));
  const flags = [
    ...['-Xmx96m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Dzookeeper.sasl.client=false'],
    ...(options.jvmFlags ?? []),
    ...['-cp', await compileClients(options)],
  ];
  const root = `/clients-${runCount++}`;
  const args = [...flags, 'Clients', root, ...specs.map((spec) => formatSpec(spec, addresses))];
  const jvm = execa(join(javaHome, 'bin/java'), args, {
    env: buildProcessTags(directory),
    buffer: { stdout: false },
    reject: false,
  });
  const history: ClientEvent[] = [];
  /** When each client sent the last request that succeeded. */
  const lastSuccessMs = new Map<ClientSpec, number>();
  let isStopping = false;
  createInterface(jvm.stdout).on('line', (line) => {
    // Closing a session frees its lock and disconnects it, so the history ends before that.
    if (isStopping) return;
    const event = parseClientEvent(line, specs);
    history.push(event);
    if (['write', 'read', 'synced-read'].includes(event.type)) lastSuccessMs.set(event.client, event.startMs);
  });
  const waitForResponses = (clients: readonly ClientSpec[], count: number, timeoutMs = TIMEOUT_MS) => {
    const sinceMs = Date.now();
    const hasResponse = (client: ClientSpec) => (lastSuccessMs.get(client) ?? 0) > sinceMs;
    return waitUntil(() => clients.filter(hasResponse).length >= count, timeoutMs);
  };
  const stop = async () => {
    isStopping = true;
    jvm.stdin.end();
    await jvm;
  };
  const waitForAll = async () => {
    if (await waitForResponses(specs, specs.length)) return;
    await stop();
    throw new Error(`some clients get no response on a healthy network\n${(await jvm).stderr}`);
  };
  await waitForAll();
  const writers = specs.filter(({ task }) => task === 'write' || task === 'burst');
  return {
    history,
    waitForWrites: (memberCount, timeoutMs) => waitForResponses(writers, memberCount, timeoutMs),
    async finish() {
      await waitForAll();
      await waitUntil(() => findOrphanedLocks(history).length === 0, TIMEOUT_MS);
      await stop();
      return [...checkClients(history), ...findOrphanedLocks(history)];
    },
    stop,
  };
}

function formatSpec(
  { task, sessionTimeoutMs, member, roams }: ClientSpec,
  addresses: readonly ClientAddress[],
): string {
  const servers = [...addresses.slice(member), ...addresses.slice(0, member)].slice(0, roams ? undefined : 1);
  return [task, sessionTimeoutMs, ...servers.map(({ host, port }) => `${host}:${port}`)].join();
}

/** Returns the class path. The library is that of the default release, whatever the servers run, and has no logger. */
async function compileClients({ directory, javaHome }: ClientsOptions): Promise<string> {
  const { stdout: zkHome } = await execa(join(REPOSITORY, 'scripts/fetch-zookeeper'));
  const classes = join(directory, 'clients');
  const jars = readdirSync(join(zkHome, 'lib')).filter(
    (name) => name.endsWith('.jar') && !name.startsWith('logback'),
  );
  const classPath = [classes, ...jars.map((name) => join(zkHome, 'lib', name))].join(':');
  if (!existsSync(classes))
    await execa(join(javaHome, 'bin/java'), [
      ...['-XX:TieredStopAtLevel=1', '-m', 'jdk.compiler/com.sun.tools.javac.Main'],
      ...['-Xlint:all,-path,-classfile', '-Werror', '-proc:none', '-cp', classPath, '-d', classes],
      join(import.meta.dirname, 'Clients.java'),
    ]);
  return classPath;
}
