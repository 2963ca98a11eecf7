import { monotonicMs } from '../../platform/clock.ts';
import { countQuorumWithout } from '../../quorum/count-quorum.ts';
import type { Peer } from '../../quorum/peer.ts';
import type { MemberContext } from '../context.ts';

const RETRY_MS = 30_000;

/**
 * Makes the local leader give way, through the Java extension. Killing the JVM would not do: a thread that hangs in the
 * kernel keeps the sockets of the process open, so the followers would wait for syncLimit, without a write.
 */
export class StepDown {
  readonly #context: MemberContext;
  readonly #backOffFactor: number;
  #retryMs = RETRY_MS;
  #nextRequestMs = 0;

  /** `backOffFactor` lengthens the pause after each request, for a leader that the others may fail to replace. */
  constructor(context: MemberContext, { backOffFactor = 1 } = {}) {
    this.#context = context;
    this.#backOffFactor = backOffFactor;
  }

  /** Does nothing without the extension, or if the other voters have no quorum. `reason` follows "because" in the log. */
  requestIfSafe(peers: readonly Peer[], reason: string): void {
    const { state, log } = this.#context;
    const { member, hasExtensionFailed } = state.observation;
    const { ensemble, input } = member.config;
    if (input.extension?.jar === undefined || hasExtensionFailed || monotonicMs() < this.#nextRequestMs)
      return;
    if (countQuorumWithout(ensemble.myid, member.voters, peers).margin < 0) return;
    log.write('warn', `this leader gives way, because ${reason}`);
    this.#nextRequestMs = monotonicMs() + this.#retryMs;
    this.#retryMs *= this.#backOffFactor;
    state.jvm?.request?.('step-down');
  }
}
