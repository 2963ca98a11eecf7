/** Keeps an error that says nothing about the ensemble, such as a 503 from the API server, from becoming the result of an upgrade. */
import {
  ForbiddenError,
  ignoreFailure,
  NoAnswerError,
  RejectedError,
  type Session,
} from '../operations/session.ts';
import { readFingerprint } from './fingerprint.ts';

const DEFAULT_LIMIT_MS = 300_000;
const FIRST_DELAY_MS = 2_000;
const MAX_DELAY_MS = 30_000;

interface RetryOptions {
  /** How long the errors must last to count as a result. */
  readonly limitMs?: number;
  readonly signal?: AbortSignal | undefined;
}

/** An API server can also refuse valid credentials, if its authenticator fails or it has not seen a new Role yet. */
function mayPass(error: unknown): error is Error {
  return (
    error instanceof NoAnswerError || (error instanceof ForbiddenError && !(error instanceof RejectedError))
  );
}

/**
 * Repeats `action` after an error that may pass. It gives up only if such errors last while the API server is up and the
 * release `name` stays the same, as when a webhook is gone for good. It outlasts any complete outage of the API server.
 */
export async function retryPassingErrors<T>(
  session: Session,
  name: string,
  action: () => Promise<T>,
  { limitMs = DEFAULT_LIMIT_MS, signal }: RetryOptions = {},
): Promise<T> {
  let first: { readonly fingerprint: string | undefined; readonly atMs: number } | undefined;
  let lastCause: string | undefined;
  for (let delayMs = FIRST_DELAY_MS; ; delayMs = Math.min(2 * delayMs, MAX_DELAY_MS)) {
    try {
      return await action();
    } catch (error) {
      if (!mayPass(error)) throw error;
      const fingerprint = await probeApiServer(session, name);
      if (fingerprint === undefined || fingerprint !== first?.fingerprint)
        first = { fingerprint, atMs: session.now() };
      else if (session.now() - first.atMs >= limitMs) throw error;
      const [cause] = error.message.split('\n');
      if (cause !== lastCause) session.print(`retrying: ${cause}`);
      lastCause = cause;
    }
    await session.sleep(delayMs, signal);
  }
}

/** Returns the fingerprint of the release. It is empty if the API server refuses the request, and undefined if it is down. */
function probeApiServer(session: Session, name: string): Promise<string | undefined> {
  return readFingerprint(session, name).catch((error) => {
    ignoreFailure(error);
    return error instanceof NoAnswerError ? undefined : '';
  });
}
