import { listTimedOutVoters } from '../../../quorum/peer.ts';
import { getValidatedPeers } from '../../observation.ts';
import { type Gate, PASS } from '../run-gates.ts';
import type { StartupServices } from '../services.ts';

/** The wait is limited, because a peer's server may be able to form a quorum although its supervisor hangs. */
const MAX_WAIT_MS = 30_000;

/**
 * Creates the startup check that waits while timeouts keep this member from hearing a majority of the voters. The later
 * checks act on what the peers report, and would take a slow peer for one that has nothing to report.
 */
export function createSlowPeersGate({ nowMs, waiting }: Pick<StartupServices, 'nowMs' | 'waiting'>): Gate {
  let deadlineMs: number | undefined;
  return (observation) => {
    const { voters, config } = observation.member;
    const slowVoters = listTimedOutVoters(config.ensemble.myid, voters, getValidatedPeers(observation));
    if (slowVoters.length === 0) {
      deadlineMs = undefined;
      return PASS;
    }
    const hosts = slowVoters.map(({ member }) => member.host).join(', ');
    deadlineMs ??= nowMs() + MAX_WAIT_MS;
    if (nowMs() < deadlineMs) {
      const message = `this member waits up to ${MAX_WAIT_MS / 1_000} s for a response from ${hosts}`;
      return {
        kind: 'wait',
        wait: {
          reason: 'slow peers',
          message,
          remedy: 'no action is needed',
          isReady: true,
          retryDelayMs: 100,
        },
      };
    }
    if (deadlineMs > 0)
      waiting.warn(
        `the state of ${hosts} is unknown, because the queries time out; the startup continues without it`,
      );
    deadlineMs = 0;
    return PASS;
  };
}
