import { listConfigVoterIds } from '../../../config/ensemble/dynamic-config.ts';
import { fetchCommittedConfig } from '../../../quorum/io/reconfig-client.ts';
import { createSecondQuorumFinding } from '../../../quorum/startup/static-list-change.ts';
import { majoritiesOverlap } from '../../../quorum/voter-sets.ts';
import { interpretSrvrResult, isVotingMode } from '../../../zookeeper/four-letter/responses.ts';
import { sendFourLetterCommand } from '../../../zookeeper/io/four-letter-client.ts';
import type { Observation } from '../../observation.ts';
import { type Gate, PASS, RECHECK } from '../run-gates.ts';
import type { StartupServices } from '../services.ts';

/**
 * How long to wait for peers that are busy or electing a leader. This wait happens only at the first start after a
 * member is migrated to zk-entrypoint.
 */
const MAX_WAIT_FOR_PEERS_MS = 10_000;
const QUERY_TIMEOUT_MS = 2_000;
const RETRY_DELAY_MS = 250;

/**
 * Creates the startup check that compares this member's voters with the voters of peers that run without zk-entrypoint.
 * If the two sets differ too much, the members that were migrated to zk-entrypoint could form a second quorum.
 *
 * Peers without zk-entrypoint have no /status, so their server list is read from the world-readable znode
 * /zookeeper/config. A server writes that znode once it has found its leader (ZKDatabase.initConfigInZKDatabase, since
 * 3.5). The check passes if the majorities of the two sets always overlap, or if no peer can be queried.
 */
export function createUnmanagedPeersGate(initialObservation: Observation, { nowMs }: StartupServices): Gate {
  const { clientPort } = initialObservation.member.config.settings;
  const unmanagedPeers = initialObservation.responses
    .filter((peer) => peer.status === undefined)
    .map(({ member }) => member);
  const deadlineMs = nowMs() + MAX_WAIT_FOR_PEERS_MS;
  let arePeersChecked = false;
  return async ({ member }) => {
    if (arePeersChecked) return PASS;
    const serverStates = await Promise.all(
      unmanagedPeers.map(({ host }) => queryServerState(host, clientPort)),
    );
    const electingHosts = unmanagedPeers
      .filter((_, index) => serverStates[index] === 'electing')
      .map(({ host }) => host);
    if (electingHosts.length > 0 && nowMs() < deadlineMs)
      return {
        kind: 'wait',
        wait: {
          reason: 'unmanaged peers',
          message: `this member has existing data, and waits up to ${MAX_WAIT_FOR_PEERS_MS / 1_000} s to read the server list from ${electingHosts.join(', ')}`,
          remedy: 'no action is needed',
          isReady: false,
          retryDelayMs: RETRY_DELAY_MS,
          skipsRefresh: true,
        },
      };
    const servingPeers = unmanagedPeers.filter((_, index) => serverStates[index] === 'serving');
    const voterSets = await Promise.all(servingPeers.map(({ host }) => readVoters(host, clientPort)));
    // A request that timed out says nothing about the voters of that peer.
    if (voterSets.includes('retry') && nowMs() < deadlineMs + MAX_WAIT_FOR_PEERS_MS) return RECHECK;
    arePeersChecked = true;
    const conflictingVoters = voterSets
      .filter((peerVoters) => peerVoters !== 'retry')
      .find((peerVoters) => peerVoters !== undefined && !majoritiesOverlap(peerVoters, member.voters));
    if (conflictingVoters === undefined) return PASS;
    const conflictingPeers = servingPeers.filter(
      (_, index) => String(voterSets[index]) === conflictingVoters.join(),
    );
    return {
      kind: 'refuse',
      findings: [createSecondQuorumFinding(member.voters, conflictingVoters, conflictingPeers)],
    };
  };
}

async function queryServerState(host: string, port: number): Promise<'serving' | 'electing' | 'other'> {
  const result = await sendFourLetterCommand({
    host,
    port,
    command: 'srvr',
    timeoutMs: QUERY_TIMEOUT_MS,
    maxBytes: 65_536,
  });
  const srvr = interpretSrvrResult(result);
  if (srvr.serving) return isVotingMode(srvr.mode) ? 'serving' : 'other';
  const mayServeSoon = srvr.cause === 'no-quorum' || ['timeout', 'empty', 'reset'].includes(result.kind);
  return mayServeSoon ? 'electing' : 'other';
}

async function readVoters(host: string, port: number): Promise<readonly number[] | 'retry' | undefined> {
  const result = await fetchCommittedConfig({ host, port, timeoutMs: QUERY_TIMEOUT_MS });
  if (result.kind === 'done') return listConfigVoterIds(result.configuration);
  return result.isRetryable ? 'retry' : undefined;
}
