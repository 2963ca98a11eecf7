/** One run of a workload on one side. */
import type { LocalMember } from '../support/local-ensemble/member.ts';
import { Client, MODE, type Observation } from './client.ts';
import { type ClientCommands, type Library, listLibraries } from './libraries.ts';
import { createLink, type Link, type LinkSettings } from './link.ts';
import type { ServerOptions, Servers, Transport } from './servers.ts';

export interface Workload {
  readonly title: string;
  /** It runs once with each. The default is all. */
  readonly libraries?: readonly Library[];
  /** The cases that CI runs. */
  readonly sample?: readonly `${Library} ${Transport}`[];
  /** The library with which `scripts/bench comparison` measures the main part. */
  readonly benchmark?: Library;
  /** Without it, the workload shares an ensemble with the others. */
  readonly servers?: ServerOptions;
  /** True if it mostly waits, so that it can run beside others. */
  readonly waits?: boolean;
  /** What `run` returns with plain ZooKeeper. */
  readonly expected?: unknown;
  /** What it returns with zk-entrypoint instead. docs/clients.md lists these differences. */
  readonly difference?: { readonly ours: unknown; readonly reason: string };
  /** Every request of `send` must succeed, and all that the clients see is compared. */
  run(scene: Scene): Promise<unknown>;
}

export interface Outcome {
  readonly returned: unknown;
  /** The xids of the replies that answer no request. */
  readonly unaskedReplies: readonly number[];
  readonly clients: Readonly<Record<string, Observation>>;
}

export interface SceneOptions {
  readonly commands: ClientCommands;
  readonly servers: Servers;
  readonly member: LocalMember;
  readonly library: Library;
  /** The znode below which the workload works. It must be the same on both sides. */
  readonly root: string;
  /** With it, every client has a link, which matches the replies with the requests. It needs plaintext. */
  readonly matchesReplies?: boolean;
  /** With it, every client has a link, and repeats the requests that it loses. */
  readonly election?: Election;
}

interface Election {
  /** Returns when the main part may begin. */
  interrupt(scene: Scene): Promise<void>;
}

interface ClientOptions {
  readonly library?: Library;
  readonly sessionMs?: number;
  /** False if what it sees depends on timing, or differs on purpose. */
  readonly isCompared?: boolean;
}

export class Scene {
  readonly servers: Servers;
  readonly library: Library;
  readonly links: Link[] = [];
  /** Where the links lead. */
  member: LocalMember;
  /** The duration of the main part, for the benchmark. */
  durationMs = Number.NaN;
  readonly #options: SceneOptions;
  readonly #clients: Client[] = [];
  readonly #compared = new Map<string, Client>();
  #finished: Promise<Outcome['clients']> | undefined;
  #rootCreated: Promise<unknown> | undefined;

  constructor(options: SceneOptions) {
    this.#options = options;
    this.servers = options.servers;
    this.library = options.library;
    this.member = options.member;
  }

  /** Lists the libraries that have been built, and that support the transport. */
  listLibraries(): Library[] {
    return listLibraries(this.servers.transport).filter((each) => this.#options.commands[each].length > 0);
  }

  async connect(name: string, options: ClientOptions = {}): Promise<Client> {
    if (this.#options.election || this.#options.matchesReplies) return this.connectThroughLink(name, options);
    const { host, port } = this.servers.getEndpoint(this.member);
    return this.#start(name, `${host}:${port}`, options);
  }

  async connectThroughLink(name: string, options: ClientOptions & Partial<LinkSettings> = {}) {
    const link = await createLink(
      () => this.servers.getEndpoint(this.member),
      options,
      this.#options.matchesReplies,
    );
    this.links.push(link);
    return Object.assign(await this.#start(name, link.address, options), { link });
  }

  /** Returns the paths of `count` new children of a new znode. */
  async createChildren(client: Client, parent: string, count: number, bytes = 0): Promise<string[]> {
    const paths = listPaths(`${parent}/`, count);
    await client.send('create', parent);
    await client.sendAll('create', paths, { bytes });
    return paths;
  }

  /** Marks the part that the benchmark measures, and that an election interrupts. */
  async main<Result>(action: () => Promise<Result>): Promise<Result> {
    await this.#options.election?.interrupt(this);
    const startMs = performance.now();
    return action().finally(() => (this.durationMs = performance.now() - startMs));
  }

  /** Stops the clients, and returns what they have seen until then. */
  finish(): Promise<Outcome['clients']> {
    this.#finished ??= (async () => {
      const seen = Object.fromEntries([...this.#compared].map(([name, client]) => [name, client.observe()]));
      await Promise.all(this.#clients.map((client) => client.close()));
      await Promise.all(this.links.map((link) => link.close()));
      return seen;
    })();
    return this.#finished;
  }

  /** Leaves the heap to the next workload. */
  async deleteLargeZnodes(): Promise<void> {
    const paths = this.#clients.flatMap(({ largeZnodes }) => [...largeZnodes]);
    if (paths.length === 0) return;
    const scene = new Scene(this.#options);
    await scene
      .connect('cleaner', { library: 'Go' })
      .then(async (client) => {
        await client.sendAll('delete', paths);
        // Plain ZooKeeper keeps its last 500 transactions, and 3.8 keeps three copies of each.
        await client.send('create', '/small', { mode: MODE.ephemeral });
        await client.sendAll('set', Array(500).fill('/small'), { bytes: 1 });
      })
      .finally(() => scene.finish());
  }

  async #start(name: string, address: string, options: ClientOptions): Promise<Client> {
    const { library = this.library, sessionMs = 40_000, isCompared = true } = options;
    const { commands, root, election } = this.#options;
    const { tlsDirectory, processTags } = this.servers;
    const args = [address, String(sessionMs), ...(tlsDirectory ? [tlsDirectory] : [])];
    const client = new Client(library, [...commands[library], ...args], root, processTags);
    client.retries = election !== undefined;
    this.#clients.push(client);
    if (isCompared) this.#compared.set(name, client);
    await client.waitForState('connected');
    if (root !== '') this.#rootCreated ??= client.ask('create', '');
    await this.#rootCreated;
    return client;
  }
}

export const listPaths = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => prefix + index);

export const listFailures = ({ clients }: Outcome): string[] =>
  Object.values(clients).flatMap(({ results }) =>
    Object.keys(results).filter((each) => !each.endsWith(' ok')),
  );

export async function runWorkload(workload: Workload, options: SceneOptions) {
  const scene = new Scene(options);
  try {
    const outcome: Outcome = {
      returned: await workload.run(scene),
      clients: await scene.finish(),
      unaskedReplies: scene.links.flatMap((link) => link.unaskedReplies),
    };
    if (!options.election) await scene.deleteLargeZnodes();
    return { outcome, durationMs: scene.durationMs };
  } catch (cause) {
    const { servers, member } = options;
    throw new Error(`the workload has failed on the side "${servers.side}":\n${member.readLogTail()}`, {
      cause,
    });
  } finally {
    await scene.finish();
  }
}
