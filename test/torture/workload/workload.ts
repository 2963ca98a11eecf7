import type { ClientAddress } from '../../../src/zookeeper/client-types.ts';
import { createSeededRandom } from '../plan/random.ts';
import { ApplicationClient } from './application.ts';
import { writeBallast } from './bulk.ts';
import { COUNTER_PATH, createParentZnodes, WritingClient } from './client.ts';
import type { Write, WriteHistory } from './history.ts';

const CREATE_PARENTS_TIMEOUT_MS = 30_000;

/** The root znode of all workload data. */
export const WORKLOAD_ROOT_PATH = '/torture';

interface WorkloadOptions {
  readonly addresses: readonly ClientAddress[];
  /** The number of clients. */
  readonly clientCount: number;
  readonly history: WriteHistory;
  readonly seed: number;
  /** True to add a client that uses the whole API. The members must have APPLICATION_CONFIG. */
  readonly hasApplication?: boolean;
  /** True if some members run without the extension. */
  readonly hasPlainMembers?: boolean;
  /** How much heap to fill with znodes before the first phase. */
  readonly ballastBytes?: number;
}

/**
 * Runs the clients that write during a test. The run is divided into phases. Each phase writes below its own
 * parent znode, so that its writes can be checked without reading the earlier phases.
 */
export class Workload {
  readonly #options: WorkloadOptions;
  readonly #clients: readonly WritingClient[];
  readonly #application: ApplicationClient | undefined;
  #phaseIndex = -1;
  #clientsFinished: Promise<unknown> = Promise.resolve();

  constructor(options: WorkloadOptions) {
    this.#options = options;
    const { addresses, clientCount, history, seed } = options;
    this.#application = options.hasApplication
      ? new ApplicationClient(addresses, createSeededRandom(seed), options.hasPlainMembers === true)
      : undefined;
    this.#clients = Array.from(
      { length: clientCount },
      (_, clientIndex) =>
        new WritingClient({
          clientIndex,
          addresses,
          history,
          random: createSeededRandom(seed + clientIndex + 1),
        }),
    );
  }

  /** The parent znode of the current phase. */
  get phasePath(): string {
    return `${WORKLOAD_ROOT_PATH}/phase-${this.#phaseIndex}`;
  }

  async startPhase(): Promise<void> {
    this.#phaseIndex += 1;
    const clientPaths = this.#clients.map((_, clientIndex) => `${this.phasePath}/c${clientIndex}`);
    const { addresses, history, ballastBytes } = this.#options;
    if (this.#phaseIndex === 0 && ballastBytes) await writeBallast(addresses, ballastBytes);
    const firstPhasePaths = this.#phaseIndex === 0 ? [WORKLOAD_ROOT_PATH, COUNTER_PATH] : [];
    const paths = [...firstPhasePaths, this.phasePath, ...clientPaths];
    await createParentZnodes({ addresses, history, paths, timeoutMs: CREATE_PARENTS_TIMEOUT_MS });
    this.#clientsFinished = Promise.all([
      ...this.#clients.map((client, clientIndex) => client.write(clientPaths[clientIndex] ?? '')),
      this.#application?.run(),
    ]);
  }

  /**
   * Stops the clients and waits for their last writes. Returns the writes of this phase and all counter increments.
   */
  async finishPhase(): Promise<Write[]> {
    for (const client of this.#clients) client.stop();
    this.#application?.stop();
    await this.#clientsFinished;
    const { phasePath } = this;
    return this.#options.history.writes.filter(
      ({ kind, paths: [path] }) =>
        kind === 'increment' || path === phasePath || path?.startsWith(`${phasePath}/`),
    );
  }
}
