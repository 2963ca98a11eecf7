/** Passes the token of `zk-entrypoint consent` to the gate that waits for it, and the gate's decision back to the command. */
import * as v from 'valibot';
import type { ConsentKind } from '../../config/settings/types/consent-list.ts';
import { withTimeout } from '../../platform/clock.ts';
import type { ControlResponseLine, RequestHandler } from '../../platform/process/control-socket.ts';
import { type ConsentState, deriveConsent } from '../../storage/consent-token.ts';
import { RESTART_CLIENTS_REMEDY } from '../../storage/overridable-errors.ts';
import { ExitCode } from '../../util/exit-codes.ts';

const ConsentRequestSchema = v.object({ consent: v.string(), allowsEmptyMajority: v.boolean() });

/** The safety checks that make a supervisor wait. The others fail the startup, so only ZK_CONSENT overrides them. */
const AWAITED_KINDS = [
  'empty-volume',
  'other-list',
  'second-quorum',
  'trust-empty-snapshots',
] as const satisfies ConsentKind[];
export type AwaitedConsentKind = (typeof AWAITED_KINDS)[number];

const DECISION_TIMEOUT_MS = 60_000;
const ACCEPTED = 'consented: the token was accepted, and startup continues within a few seconds';

export class ConsentRequests {
  #token: string | undefined;
  #decide: ((refusal: string | undefined) => void) | undefined;

  /** Returns the token of the pending request, once. */
  takeToken(): string | undefined {
    const token = this.#token;
    this.#token = undefined;
    return token;
  }

  /** Answers the request whose token was taken, if there is one. Without a refusal, the consent is accepted. */
  answer(refusal?: string): void {
    if (this.#token === undefined) this.#decide?.(refusal);
  }

  /** Answers the pending request at the end of the startup, whether or not its token was needed. */
  close(refusal?: string): void {
    this.#token = undefined;
    this.answer(refusal);
  }

  /** `readState` returns undefined unless the startup is waiting. */
  createHandler(readState: () => ConsentState | undefined): RequestHandler {
    return async (request, reply) => {
      const state = readState();
      const { consent: token, allowsEmptyMajority } = v.parse(ConsentRequestSchema, request);
      const kind = AWAITED_KINDS.find((other) => state && deriveConsent(other, state).token === token);
      if (state === undefined || kind === undefined)
        return reply({ say: 'this member is not waiting for the token', isUnavailable: true });
      if (allowsEmptyMajority && kind !== 'empty-volume')
        return reply({
          say: 'this member does not wait because of an empty volume; omit --allow-empty-majority',
          status: ExitCode.wrongFlags,
        });
      if (this.#decide !== undefined)
        return reply({ say: 'another consent command is running', status: ExitCode.noAnswer });
      const accepted = kind === 'empty-volume' ? `${ACCEPTED}\n${RESTART_CLIENTS_REMEDY}` : ACCEPTED;
      const given = allowsEmptyMajority ? deriveConsent('empty-majority', state).token : token;
      reply(await this.#awaitDecision(given, accepted));
    };
  }

  async #awaitDecision(token: string, accepted: string): Promise<ControlResponseLine> {
    this.#token = token;
    const decision = new Promise<ControlResponseLine>((resolve) => {
      this.#decide = (refusal) =>
        resolve(
          refusal === undefined
            ? { say: accepted, status: 0 }
            : { say: `the consent was refused: ${refusal}`, status: ExitCode.noAnswer },
        );
    });
    const response = await withTimeout(DECISION_TIMEOUT_MS, decision, undefined);
    this.#decide = undefined;
    if (response !== undefined) return response;
    const outcome = this.takeToken() === undefined ? 'has not decided yet' : 'did not ask for the token';
    return { say: `this member ${outcome}; its log says what it waits for`, status: ExitCode.noAnswer };
  }
}
