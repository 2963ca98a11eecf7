import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { eventually } from './cluster.ts';
import type { Ensemble } from './ensemble.ts';
import { createWriterPod, WRITER_COMMAND } from './writer-pod.ts';
import type { AcknowledgedWrite, ConnectionOptions, Message, Reply, Request } from './writer-protocol.ts';

export interface WriterOptions extends Partial<Omit<ConnectionOptions, 'service'>> {
  /**
   * If true, one additional client connects directly to each member. `measureGaps` needs those clients to
   * measure the time without quorum.
   */
  readonly measureQuorum?: boolean;
}

const SERVICE_CLIENT_COUNT = 3;
const ADDRESS_TEMPLATE = '{.metadata.ownerReferences[0].name} {.metadata.name} {.status.podIP}{"\\n"}';

/** Clients inside the cluster that write continuously through the client Service and record every acknowledged write. */
export class Writer {
  /** The acknowledged writes, in the order in which they were acknowledged. */
  readonly writes: AcknowledgedWrite[] = [];
  readonly errors: Extract<Message, { type: 'client-error' }>[] = [];
  readonly #ensemble: Ensemble;
  readonly #children: ChildProcessWithoutNullStreams[] = [];
  readonly #program: ChildProcessWithoutNullStreams;
  #onReply: (reply: Reply) => void = () => {};
  /** The exit code and stderr of a kubectl process that has exited, or undefined while all are running. */
  #exitMessage: string | undefined;

  /** Starts the clients and waits for the first write of each. The caller must call `close`. */
  static async start(ensemble: Ensemble, options: WriterOptions = {}): Promise<Writer> {
    await createWriterPod(ensemble.namespace);
    const writer = new Writer(ensemble, options);
    await writer.waitForWrites().catch((error) => {
      writer.close();
      throw error;
    });
    return writer;
  }

  private constructor(ensemble: Ensemble, options: WriterOptions) {
    const { measureQuorum = false, port = 2181, tls, user } = options;
    this.#ensemble = ensemble;
    this.#program = this.#spawnKubectl(WRITER_COMMAND, (line) => this.#receive(JSON.parse(line)));
    const connection = { service: ensemble.service, port, tls, user };
    // Frequent writes keep the JIT compilers busy, which slows down all tests on a small machine.
    const pauseMs = measureQuorum ? 50 : 300;
    this.#send({ type: 'start', connection, serviceClients: SERVICE_CLIENT_COUNT, pauseMs });
    if (measureQuorum) this.#followMemberAddresses();
  }

  /** Waits until every client of the Service has had a write acknowledged since this call. */
  async waitForWrites(): Promise<void> {
    const sinceMs = Date.now();
    await eventually(() => {
      assert.ifError(this.#exitMessage);
      const recentWrites = this.writes.filter(
        ({ time, client }) => time > sinceMs && client.startsWith('service-'),
      );
      const clients = new Set(recentWrites.map(({ client }) => client));
      assert(clients.size === SERVICE_CLIENT_COUNT, `clients cannot write: ${this.errors.at(-1)?.error}`);
    }, 100);
  }

  /** Stops writing. Writes can still be verified afterwards. */
  async stop(): Promise<void> {
    assert.ifError((await this.#sendAndAwaitReply({ type: 'stop' })).error);
  }

  /**
   * Tries a single write on one member with the given port and credentials. Returns the error, or undefined
   * if the write succeeded.
   */
  async tryWrite(address: string, options: Omit<ConnectionOptions, 'service'>): Promise<string | undefined> {
    const connection = { ...options, service: this.#ensemble.service };
    return (await this.#sendAndAwaitReply({ type: 'try-write', address, connection })).error;
  }

  /** Reads the writes from every member separately, and returns the paths that each pod lacks. */
  async findMissing(
    writes: readonly AcknowledgedWrite[] = this.writes,
  ): Promise<Record<string, readonly string[]>> {
    const missingByPod: Record<string, readonly string[]> = {};
    const paths = writes.map(({ path }) => path);
    for (const { name, address } of await this.#ensemble.pods())
      missingByPod[name] = await eventually(() => this.#verify(address, paths));
    return missingByPod;
  }

  /**
   * Waits until the clients have written again, and stops them. Then asserts that every member has every
   * acknowledged write.
   */
  async verifyNoWriteLost(): Promise<void> {
    await this.waitForWrites();
    await this.stop();
    const results = Object.entries(await this.findMissing());
    assert(results.length > 0, 'the ensemble has no pods');
    for (const [pod, missing] of results)
      assert(
        missing.length === 0,
        `${pod} lost ${missing.length} of ${this.writes.length} acknowledged writes, such as ${missing[0]}`,
      );
  }

  close(): void {
    this.#program.stdin.end();
    for (const child of this.#children) child.kill();
  }

  async #verify(address: string, paths: readonly string[]): Promise<readonly string[]> {
    const { missing, error } = await this.#sendAndAwaitReply({ type: 'verify', address, paths });
    assert(missing, `cannot read from ${address}: ${error}`);
    return missing;
  }

  /**
   * Watches the pods and sends each member's IP address to the clients. DNS is not used, because a lookup
   * would fill the DNS cache and could return a stale address.
   */
  #followMemberAddresses(): void {
    this.#spawnKubectl(['get', 'pods', '--watch', `--output=jsonpath=${ADDRESS_TEMPLATE}`], (line) => {
      const [owner, pod, address] = line.split(' ');
      if (owner === this.#ensemble.name && pod && address)
        this.#send({ type: 'member-address', pod, address });
    });
  }

  #spawnKubectl(args: readonly string[], onLine: (line: string) => void): ChildProcessWithoutNullStreams {
    const { cwd, env } = this.#ensemble.namespace.processOptions;
    const child = spawn('kubectl', args, { cwd, env: { ...process.env, ...env } });
    let stderr = '';
    child.stderr.on('data', (chunk) => {
      stderr += chunk;
    });
    // Ignore errors from writing to the stdin of a kubectl process that has exited. The `close` handler below
    // reports the exit.
    child.stdin.on('error', () => {});
    child.on('close', (code) => {
      this.#exitMessage = `kubectl ${args.join(' ')} exited with code ${code}: ${stderr}`;
      this.#onReply({ type: 'reply', error: this.#exitMessage });
    });
    createInterface({ input: child.stdout }).on('line', onLine);
    this.#children.push(child);
    return child;
  }

  #sendAndAwaitReply(request: Request): Promise<Reply> {
    assert.ifError(this.#exitMessage);
    return new Promise((resolve) => {
      this.#onReply = resolve;
      this.#send(request);
    });
  }

  #send(request: Request): void {
    this.#program.stdin.write(`${JSON.stringify(request)}\n`);
  }

  #receive(message: Message): void {
    if (message.type === 'acknowledged') this.writes.push(message);
    else if (message.type === 'client-error') this.errors.push(message);
    else this.#onReply(message);
  }
}
