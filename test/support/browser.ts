import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { waitOrThrow } from './wait-or-throw.ts';

/** Shorter than the timeout of `expect.poll`, so that a call that hangs inside a poll is reported by name. */
const BROWSER_TIMEOUT_MS = 90_000;

/** The viewport width and color scheme to emulate. */
export interface ViewportOptions {
  readonly width: number;
  readonly colorScheme: 'light' | 'dark';
}

/** A page that is loaded in the browser. */
export interface OpenPage {
  /** Evaluates a JavaScript expression in the page and returns its value. */
  evaluate<T>(expression: string): Promise<T>;
  /** Takes a PNG screenshot of the whole page. */
  takeScreenshot(): Promise<Buffer>;
  /** The URLs that the page has requested. */
  readonly requestedUrls: readonly string[];
  /** Entries of the browser log, such as Content Security Policy violations. */
  readonly browserLogEntries: readonly string[];
}

/**
 * A headless Chromium browser. It is controlled through the DevTools protocol over `--remote-debugging-pipe`,
 * so it opens no port.
 */
export class Browser {
  readonly #process: ChildProcess;
  readonly #userDataDir = mkdtempSync(join(tmpdir(), 'zk-browser-'));
  readonly #pendingCalls = new Map<number, (message: DevToolsMessage) => void>();
  readonly #listeners = new Set<(message: DevToolsMessage) => void>();
  #lastId = 0;

  constructor(program: string) {
    const flags = [
      '--no-sandbox',
      '--disable-gpu',
      '--remote-debugging-pipe',
      `--user-data-dir=${this.#userDataDir}`,
    ];
    this.#process = spawn(program, flags, { stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'] });
    let buffered = '';
    (this.#process.stdio[4] as Readable).on('data', (chunk: Buffer) => {
      buffered += chunk.toString('utf8');
      const messages = buffered.split('\0');
      buffered = messages.pop() ?? '';
      for (const message of messages) this.#dispatch(JSON.parse(message) as DevToolsMessage);
    });
  }

  #dispatch(message: DevToolsMessage): void {
    if (message.id === undefined) for (const listener of this.#listeners) listener(message);
    else this.#pendingCalls.get(message.id)?.(message);
  }

  #call<T>(method: string, params: object, sessionId?: string): Promise<T> {
    this.#lastId += 1;
    const id = this.#lastId;
    const response = new Promise<T>((resolve, reject) => {
      this.#pendingCalls.set(id, ({ result, error }) => {
        this.#pendingCalls.delete(id);
        if (error === undefined) resolve(result as T);
        else reject(new Error(`${method}: ${error.message}`));
      });
      (this.#process.stdio[3] as Writable).write(`${JSON.stringify({ id, method, params, sessionId })}\0`);
    });
    return waitOrThrow(response, BROWSER_TIMEOUT_MS, () => `the browser to respond to ${method}`);
  }

  /** Opens a URL in a new tab and waits for the load event. */
  async open(url: string, { width, colorScheme }: ViewportOptions): Promise<OpenPage> {
    const { targetId } = await this.#call<{ targetId: string }>('Target.createTarget', {
      url: 'about:blank',
    });
    const target = { targetId, flatten: true };
    const { sessionId } = await this.#call<{ sessionId: string }>('Target.attachToTarget', target);
    const call = <T>(method: string, params: object = {}) => this.#call<T>(method, params, sessionId);
    const requestedUrls: string[] = [];
    const browserLogEntries: string[] = [];
    let resolveLoaded = () => {};
    const pageLoaded = new Promise<void>((resolve) => {
      resolveLoaded = resolve;
    });
    this.#listeners.add(({ method, params, sessionId: eventSessionId }) => {
      if (eventSessionId !== sessionId) return;
      if (method === 'Network.requestWillBeSent') requestedUrls.push(params?.request?.url ?? '');
      if (method === 'Log.entryAdded') browserLogEntries.push(params?.entry?.text ?? '');
      if (method === 'Page.loadEventFired') resolveLoaded();
    });
    for (const domain of ['Page', 'Network', 'Log', 'Runtime']) await call(`${domain}.enable`);
    await call('Emulation.setScriptExecutionDisabled', { value: true });
    await call('Emulation.setDeviceMetricsOverride', {
      width,
      height: 800,
      deviceScaleFactor: 1,
      mobile: true,
    });
    const features = [{ name: 'prefers-color-scheme', value: colorScheme }];
    await call('Emulation.setEmulatedMedia', { features });
    await call('Page.navigate', { url });
    await waitOrThrow(pageLoaded, BROWSER_TIMEOUT_MS, () => `the load event of ${url}`);
    return {
      async evaluate<T>(expression: string) {
        const params = { expression, returnByValue: true };
        const { result } = await call<{ result: { value: T } }>('Runtime.evaluate', params);
        return result.value;
      },
      async takeScreenshot() {
        const params = { format: 'png', captureBeyondViewport: true };
        const { data } = await call<{ data: string }>('Page.captureScreenshot', params);
        return Buffer.from(data, 'base64');
      },
      requestedUrls,
      browserLogEntries,
    };
  }

  async close(): Promise<void> {
    const exited = new Promise((resolve) => this.#process.once('exit', resolve));
    // `kill` returns false if the browser has already exited, in which case no exit event follows.
    if (this.#process.kill('SIGKILL')) await exited;
    rmSync(this.#userDataDir, { recursive: true, force: true, maxRetries: 5 });
  }
}

interface DevToolsMessage {
  readonly id?: number;
  readonly method?: string;
  readonly sessionId?: string;
  readonly params?: {
    readonly request?: { readonly url: string };
    readonly entry?: { readonly text: string };
  };
  readonly result?: unknown;
  readonly error?: { readonly message: string };
}
