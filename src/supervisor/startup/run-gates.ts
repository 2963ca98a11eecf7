import type { Finding } from '../../findings/finding.ts';
import { addServiceAdvice } from '../../quorum/startup/headless-service.ts';
import type { MemberState, StartupDecision } from '../member-state.ts';
import type { Observation } from '../observation.ts';
import type { StartupServices } from './services.ts';
import type { StartupWait } from './waiting.ts';

const DEFAULT_RETRY_DELAY_MS = 1_000;

/**
 * The outcome of a gate, which is a check that must pass before the server starts:
 * - `pass`: continue with the next gate.
 * - `wait`: report what the startup is waiting for, pause, and start over with the first gate.
 * - `recheck`: query the peers and read the volume again, and start over without a pause.
 * - `refuse`: report the errors, and do not start the server.
 */
export type GateOutcome =
  | { readonly kind: 'pass' | 'recheck' }
  | { readonly kind: 'wait'; readonly wait: StartupWait }
  | { readonly kind: 'refuse'; readonly findings: readonly Finding[] };

/**
 * The outcome of a startup check (a gate), together with the changes that `runGates` then applies to the member state.
 */
export type GateResult = GateOutcome & {
  /** New information about the member, its volume or its peers. */
  readonly observed?: Partial<Observation>;
  /** Decisions about how the server is to be started. */
  readonly decided?: Partial<StartupDecision>;
};

/**
 * A check that must pass before the server starts. `refreshCount` is the number of times that the peers and the volume
 * have been read again since the first startup checks.
 */
export type Gate = (observation: Observation, refreshCount: number) => GateResult | Promise<GateResult>;

export const PASS: GateOutcome = { kind: 'pass' };
export const RECHECK: GateOutcome = { kind: 'recheck' };

type LoopServices = Pick<StartupServices, 'findingStore' | 'waiting'>;
type RefreshObservation = (requestsReconfig?: boolean) => Promise<unknown>;

/**
 * Runs the startup checks (gates) in order, and repeats them until all of them pass in the same round. Returns false if
 * the startup is refused or canceled.
 */
export function runGates(
  gates: readonly Gate[],
  state: MemberState,
  services: LoopServices,
  refresh: RefreshObservation,
): Promise<boolean> {
  const steps = gates.map((gate) => async (refreshCount: number) => {
    const result = await gate(state.observation, refreshCount);
    if (result.observed !== undefined) state.updateObservation(result.observed);
    if (result.decided !== undefined) state.updateDecision(result.decided);
    return result.kind === 'wait'
      ? { ...result, wait: withServiceAdvice(result.wait, state.observation) }
      : result;
  });
  return repeatUntilPassed(steps, services, refresh);
}

/** A missing headless Service matters whichever gate waits for the peers. */
function withServiceAdvice(wait: StartupWait, { responses }: Observation): StartupWait {
  return wait.skipsRefresh ? wait : { ...wait, remedy: addServiceAdvice(wait.remedy, responses) };
}

/**
 * Runs the steps in order, and repeats them until all of them pass. This is the loop behind `runGates`. The wait after
 * a `hold` command uses the loop directly, because that wait happens before the volume is read and the peers are
 * queried.
 */
export async function repeatUntilPassed(
  steps: readonly ((refreshCount: number) => GateOutcome | Promise<GateOutcome>)[],
  { findingStore, waiting }: LoopServices,
  refresh: RefreshObservation,
): Promise<boolean> {
  // The loop ignores errors that were reported before it began. A member that the `hold` command has stopped must keep
  // waiting even if its settings are invalid. A new error ends the loop. It can come from a step, from a background
  // task, or from a warning that ZK_STRICT turns into an error.
  const hadErrorsBeforeLoop = findingStore.refusesStartup;
  const mustStop = () => waiting.signal.aborted || (findingStore.refusesStartup && !hadErrorsBeforeLoop);
  let refreshCount = 0;
  while (!mustStop()) {
    let outcome = PASS;
    for (const step of steps) {
      outcome = await step(refreshCount);
      if (outcome.kind !== 'pass' || mustStop()) break;
    }
    if (outcome.kind === 'refuse') findingStore.report(outcome.findings);
    const wait = outcome.kind === 'wait' ? outcome.wait : undefined;
    const waitFindings = wait?.findings ?? [];
    findingStore.recordCheck('wait', waitFindings, () => waitFindings);
    if (outcome.kind === 'refuse' || mustStop()) return false;
    if (outcome.kind === 'pass') {
      waiting.clear();
      return true;
    }
    if (wait !== undefined) {
      waiting.report(wait);
      await waiting.pause(wait.retryDelayMs ?? DEFAULT_RETRY_DELAY_MS);
      if (wait.skipsRefresh) continue;
    }
    await refresh(wait?.requestsReconfig);
    refreshCount += 1;
  }
  return false;
}
