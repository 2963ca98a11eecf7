import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, openSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

/** Only a hang takes this long, even on a busy machine. */
const TIMEOUT_SECONDS = 300;

/** An image build shares the host's network, where another ZooKeeper may be running. */
function chooseFirstPort(): number {
  const sockets = readFileSync('/proc/net/tcp', 'latin1');
  const isUsed = (port: number) => sockets.includes(`:${port.toString(16).toUpperCase()} `);
  let first = 10_000 + Math.floor(Math.random() * 5_000);
  while ([0, 1, 2, 3, 4].some((offset) => isUsed(first + offset))) first += 5;
  return first;
}

export const CLIENT_PORT = chooseFirstPort();
export const SECURE_CLIENT_PORT = CLIENT_PORT + 1;
const getHost = (id: number): string => `127.0.0.${id}`;

/** One of the three members of the training ensemble. */
export class Member {
  readonly host: string;
  readonly #program: string;
  readonly #logFile: string;
  readonly #env: NodeJS.ProcessEnv;
  #process: ChildProcess | undefined;

  constructor(id: number, program: string, directory: string, certificates: string) {
    const own = join(directory, String(id));
    mkdirSync(own);
    this.host = getHost(id);
    this.#program = program;
    this.#logFile = join(own, 'output');
    this.#env = {
      PATH: process.env['PATH'],
      JAVA_HOME: process.env['JAVA_HOME'],
      ZK_HOME: process.env['ZK_HOME'],
      ZK_ENSEMBLE: [1, 2, 3]
        .map((peer) => `${getHost(peer)}:${CLIENT_PORT + 2}:${CLIENT_PORT + 3}`)
        .join(';'),
      ZK_MYID: String(id),
      ZK_MEMBERSHIP: 'dynamic',
      ZK_USER: userInfo().username,
      ZK_HEAP_SIZE: '512m',
      ZK_MAX_CLIENT_CNXNS: '1000',
      ZK_CLIENT_ADDRESS: this.host,
      ZK_CLIENT_PORT: String(CLIENT_PORT),
      ZK_CLIENT_TLS: 'both',
      ZK_CLIENT_TLS_DIR: certificates,
      ZK_SECURE_CLIENT_PORT: String(SECURE_CLIENT_PORT),
      ZK_HEALTH_ADDRESS: this.host,
      ZK_HEALTH_PORT: String(CLIENT_PORT + 4),
      ZK_DATA_DIR: join(own, 'data'),
      ZK_DATA_LOG_DIR: join(own, 'datalog'),
      ZK_CONF_DIR: join(own, 'conf'),
      ZK_LOG_DIR: own,
      ZK_TLS_WORK_DIR: join(own, 'tls'),
      ZK_TERMINATION_LOG: join(own, 'termination'),
      ZK_EXTRA_CONFIG: 'snapCount=20000',
      ZK_STOP_WAIT: '0',
      // The recording JVM writes the cache while it exits.
      ZK_STOP_TIMEOUT: `${TIMEOUT_SECONDS}s`,
    };
  }

  /** Starts the member, and waits until it serves. */
  async start(variables: NodeJS.ProcessEnv = {}): Promise<void> {
    const output = openSync(this.#logFile, 'a');
    const env = { ...this.#env, ...variables };
    this.#process = spawn(this.#program, ['start'], { env, stdio: ['ignore', output, output] });
    await this.waitUntilServing();
  }

  /** Returns the member's role, once it has one. */
  waitUntilServing(): Promise<string> {
    return this.#retry('does not serve', async () => {
      const socket = connect(CLIENT_PORT, this.host);
      socket.write('srvr');
      return /^Mode: (.+)/m.exec(await text(socket))?.[1];
    });
  }

  /** Repeats a load until it has run without a lost connection, which an election would cause. */
  async runLoad(load: (member: Member) => Promise<void>): Promise<void> {
    await this.#retry('loses its clients', () => load(this).then(() => true));
  }

  /** Repeats a command of zk-entrypoint until it succeeds. */
  async check(command: string): Promise<void> {
    await this.#retry(`fails \`${command}\``, () =>
      promisify(execFile)(this.#program, [command], { env: this.#env }),
    );
  }

  async stop(): Promise<void> {
    if (this.#process === undefined || !this.#isRunning()) return;
    this.#process.kill();
    const [code] = await once(this.#process, 'exit');
    if (code !== 0) throw this.#createError('did not shut down cleanly');
  }

  async #retry<Result>(problem: string, attempt: () => Promise<Result | undefined>): Promise<Result> {
    const deadline = performance.now() + TIMEOUT_SECONDS * 1_000;
    while (this.#isRunning() && performance.now() < deadline) {
      const result = await attempt().catch(() => undefined);
      if (result !== undefined) return result;
      await sleep(200);
    }
    throw this.#createError(problem);
  }

  #isRunning(): boolean {
    return this.#process?.exitCode === null && this.#process.signalCode === null;
  }

  #createError(problem: string): Error {
    const lastLines = readFileSync(this.#logFile, 'utf8').split('\n').slice(-8).join('\n');
    return new Error(`the member ${this.host} ${problem}:\n${lastLines}`);
  }
}
