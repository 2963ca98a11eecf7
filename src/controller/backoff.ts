import { ignoreFailure, type Session } from '../operations/session.ts';
import { readFingerprint } from './fingerprint.ts';

const MIN_DELAY_MS = 5_000;
const MAX_DELAY_MS = 60_000;

/** Spaces out the queries of a rollout that keeps failing, because each one starts a process in a member. */
export class Backoff {
  readonly #session: Session;
  readonly #name: string;
  #delayMs = 0;
  #fingerprint: string | undefined;

  constructor(session: Session, name: string) {
    this.#session = session;
    this.#name = name;
  }

  /** Doubles the delay. */
  async addFailure(): Promise<void> {
    this.#delayMs = Math.min(MAX_DELAY_MS, Math.max(MIN_DELAY_MS, 2 * this.#delayMs));
    this.#fingerprint = await this.#readFingerprint();
  }

  reset(): void {
    this.#delayMs = 0;
  }

  /** Waits for the current delay, if there is one. A change since the last failure may be the fix, so it ends the delay. */
  async wait(signal?: AbortSignal): Promise<void> {
    for (let waitedMs = 0; waitedMs < this.#delayMs; waitedMs += MIN_DELAY_MS) {
      const fingerprint = await this.#readFingerprint();
      if (fingerprint !== undefined && fingerprint !== this.#fingerprint) return this.reset();
      await this.#session.sleep(MIN_DELAY_MS, signal);
    }
  }

  #readFingerprint(): Promise<string | undefined> {
    return readFingerprint(this.#session, this.#name).catch(ignoreFailure);
  }
}
