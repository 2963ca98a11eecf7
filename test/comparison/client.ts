/**
 * Drives one of the programs in clients/, and records what it sees. Each has the arguments ADDRESS, SESSION_TIMEOUT_MS and,
 * for TLS, a directory. It sends the request on each line of its input without waiting, and prints these lines:
 *
 *     ID ERROR_CODE [RESULT]
 *     event TYPE PATH
 *     state connected|disconnected|expired
 */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { poll } from '../support/poll.ts';
import type { Library } from './libraries.ts';

export const MODE = { ephemeral: 1, container: 4, ttl: 5 };
const ERRORS: Readonly<Record<string, string>> = {
  0: 'ok',
  '-4': 'ConnectionLoss',
  // The C client fails its requests with this code when it gives up on a silent connection.
  '-7': 'ConnectionLoss',
  '-8': 'BadArguments',
  '-101': 'NoNode',
  '-110': 'NodeExists',
  '-112': 'SessionExpired',
};
/** It only catches hangs. */
const PATIENCE_MS = 120_000;

/**
 * - `watch` is a `get` that sets a watch. Both return the length and the checksum of the data.
 * - `auth` takes USER:PASSWORD in place of a path.
 * - `multi` creates `count` children that only their creator may use.
 * - `cache` loads a CuratorCache, and returns its size and a checksum. With `replica`, that covers every Stat too.
 */
type Operation =
  | 'create'
  | 'set'
  | 'get'
  | 'watch'
  | 'children'
  | 'acl'
  | 'delete'
  | 'sync'
  | 'auth'
  | 'multi'
  | 'cache'
  | 'replica';

export interface Details {
  readonly bytes?: number;
  /** Selects the data. */
  readonly seed?: number;
  readonly mode?: number;
  readonly ttlMs?: number;
  /** For `create`, the number of further ACL entries. */
  readonly count?: number;
}

/** What a client has seen. The checksums cover every path and result, in order. */
export interface Observation {
  readonly results: Readonly<Record<string, number>>;
  readonly resultChecksum: string;
  readonly repliesOutOfOrder: number;
  readonly events: number;
  readonly eventChecksum: string;
  readonly states: readonly string[];
}

export class Client {
  readonly library: Library;
  /** The type and the path of each watch event. */
  readonly events: string[] = [];
  readonly states: string[] = [];
  /** The znodes to which it has given much data or a long ACL. */
  readonly largeZnodes = new Set<string>();
  /** Makes it repeat a request after a lost connection, as Curator does. */
  retries = false;
  readonly #process;
  readonly #root: string;
  readonly #exited: Promise<unknown>;
  readonly #pending = new Map<number, (result: string) => void>();
  readonly #results: string[] = [];
  #lastId = 0;
  #lastAnsweredId = 0;
  #repliesOutOfOrder = 0;
  #stderr = '';
  #hasExited = false;

  /** All paths are relative to `root`. */
  constructor(
    library: Library,
    [file = '', ...args]: readonly string[],
    root: string,
    env: Readonly<Record<string, string>>,
  ) {
    this.library = library;
    this.#root = root;
    this.#process = spawn(file, args, { env: { ...process.env, ...env } });
    this.#process.stdin.on('error', () => {});
    this.#process.stderr.on('data', (chunk) => (this.#stderr = `${this.#stderr}${chunk}`.slice(-2_000)));
    createInterface(this.#process.stdout).on('line', (line) => this.#receive(line));
    this.#exited = new Promise((resolve) => this.#process.on('close', resolve)).then(() => {
      this.#hasExited = true;
      this.states.push(`exited with ${this.#process.signalCode ?? this.#process.exitCode}`);
      for (const resolve of this.#pending.values()) resolve('exited');
    });
  }

  /** Returns `ok` with the result, or the name of the error. */
  async send(operation: Operation, path: string, details: Details = {}): Promise<string> {
    const index = this.#results.push('') - 1;
    const result = await this.ask(operation, path, details);
    this.#results[index] = `${operation} ${result} ${path}`;
    return result;
  }

  /** Pipelines a request for each path. */
  sendAll(operation: Operation, paths: readonly string[], details: Details = {}): Promise<string[]> {
    return Promise.all(paths.map((path, seed) => this.send(operation, path, { seed, ...details })));
  }

  /** Like `send`, but for a request whose result or number of repetitions depends on timing, so it is not recorded. */
  async ask(operation: Operation, path: string, details: Details = {}): Promise<string> {
    let result = await this.#exchange(operation, path, details);
    if (!this.retries) return result;
    for (
      const deadlineMs = Date.now() + PATIENCE_MS;
      result === 'ConnectionLoss' && Date.now() < deadlineMs;
    ) {
      await sleep(500);
      result = await this.#exchange(operation, path, details);
      // The lost attempt may have taken effect.
      if (result === (operation === 'delete' ? 'NoNode' : 'NodeExists')) result = 'ok';
    }
    return operation === 'set' ? result.replace(/^ok.*/, 'ok') : result;
  }

  /** Returns false if the condition does not come true, so that the comparison can show why. */
  waitUntil(condition: () => boolean | Promise<boolean>): Promise<boolean> {
    return poll(condition, {
      timeoutMs: PATIENCE_MS,
      isHopeless: () => this.#hasExited,
      otherwise: () => false,
    });
  }

  async waitForState(state: string): Promise<void> {
    if (!(await this.waitUntil(() => this.states.at(-1) === state)))
      throw new Error(`the ${this.library} client is not ${state} (${this.states}): ${this.#stderr}`);
  }

  signal(signal: NodeJS.Signals): void {
    this.#process.kill(signal);
  }

  observe(): Observation {
    const hash = (lines: readonly string[]) => createHash('md5').update(lines.join('\n')).digest('hex');
    const byOutcome = Object.groupBy(this.#results, (line) => line.split(' ', 2).join(' '));
    // Goroutines run in any order. kazoo defers some callbacks, but drops its connection if a reply is out of order.
    const hasOrder = (this.library === 'Java' || this.library === 'C') && !this.retries;
    return {
      results: Object.fromEntries(Object.entries(byOutcome).map(([key, lines = []]) => [key, lines.length])),
      resultChecksum: hash(this.#results),
      repliesOutOfOrder: hasOrder ? this.#repliesOutOfOrder : 0,
      events: this.events.length,
      // A client restores its watches in any order.
      eventChecksum: hash(this.states.length === 1 ? this.events : this.events.toSorted()),
      // During an election, a client may reach several members that are about to drop it.
      states: this.retries ? [...new Set(this.states)] : [...this.states],
    };
  }

  /** Ends the session and the program. */
  async close(): Promise<void> {
    this.#process.stdin.end();
    const timer = setTimeout(() => this.signal('SIGKILL'), 5_000);
    await this.#exited;
    clearTimeout(timer);
  }

  async #exchange(operation: Operation, path: string, details: Details): Promise<string> {
    if (this.#hasExited) return 'exited';
    const { bytes = 0, seed = 0, mode = 0, ttlMs = 0, count = 0 } = details;
    if (bytes >= 10_000 || (operation === 'create' && count > 0)) this.largeZnodes.add(path);
    const id = ++this.#lastId;
    const target = operation === 'auth' ? path : this.#root + path;
    this.#process.stdin.write(
      `${[id, operation, target, bytes, seed % 251, mode, ttlMs, count].join(' ')}\n`,
    );
    return new Promise((resolve) => this.#pending.set(id, resolve));
  }

  #receive(line: string): void {
    const [first = '', second = '', ...rest] = line.trim().split(' ');
    if (first === 'event') this.events.push(`${second} ${rest[0]?.slice(this.#root.length)}`);
    else if (first === 'state') {
      if (second !== (this.states.at(-1) ?? 'disconnected')) this.states.push(second);
    } else if (this.#pending.has(Number(first))) {
      if (Number(first) < this.#lastAnsweredId) this.#repliesOutOfOrder += 1;
      this.#lastAnsweredId = Number(first);
      this.#pending.get(Number(first))?.([ERRORS[second] ?? `error${second}`, ...rest].join(' '));
      this.#pending.delete(Number(first));
    }
  }
}
