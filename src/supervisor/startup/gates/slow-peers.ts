import { listTimedOutVoters, type Peer } from '../../../quorum/peer.ts';
import { listUnidentifiedLeaders } from '../../../quorum/second-quorum.ts';
import { getValidatedPeers } from '../../observation.ts';
import { type Gate, PASS } from '../run-gates.ts';
import type { StartupServices } from '../services.ts';
import { getSecondQuorumInput } from './second-quorum.ts';

/** The wait is limited, because a peer's server may be able to form a quorum although its supervisor hangs. */
const MAX_WAIT_MS = 30_000;

/**
 * Creates the startup check that waits while timeouts keep this member from hearing a majority of the voters, or while
 * a leader has not reported its data. The later checks would take a slow peer for one that has nothing to report.
 */
export function createSlowPeersGate({ nowMs, waiting }: Pick<StartupServices, 'nowMs' | 'waiting'>): Gate {
  let deadlineMs: number | undefined;
  let leaders: readonly Peer[] = [];
  return (observation) => {
    const { voters, config } = observation.member;
    const slowVoters = listTimedOutVoters(config.ensemble.myid, voters, getValidatedPeers(observation));
    leaders = listUnidentifiedLeaders(getSecondQuorumInput(observation), leaders);
    const slowPeers = slowVoters.length > 0 ? slowVoters : leaders;
    if (slowPeers.length === 0) {
      deadlineMs = undefined;
      return PASS;
    }
    const hosts = slowPeers.map(({ member }) => member.host).join(', ');
    deadlineMs ??= nowMs() + MAX_WAIT_MS;
    if (nowMs() < deadlineMs) {
      const message = `this member waits up to ${MAX_WAIT_MS / 1_000} s to learn the state of ${hosts}`;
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
      waiting.warn(`the state of ${hosts} is still unknown, so the startup continues without it`);
    deadlineMs = 0;
    return PASS;
  };
}
