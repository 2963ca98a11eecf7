import { monotonicMs, withTimeout } from '../../platform/clock.ts';
import { readStatefulSetSize } from '../../platform/network/kubernetes-api.ts';
import { sleepUnlessAborted } from '../../platform/poll.ts';
import { queryLocalSrvr } from '../../quorum/io/local-server.ts';
import { queryEnsembleMembers } from '../../quorum/io/query-peers.ts';
import { getStatefulSetName, isLocal, isScaledAway } from '../../quorum/reconfig/scaling.ts';
import { mayStop } from '../../quorum/safe-stop.ts';
import { isVotingMode } from '../../zookeeper/four-letter/responses.ts';
import type { MemberContext } from '../context.ts';
import { removeMembers } from '../tasks/reconfig/commit-change.ts';

const PEER_TIMEOUT_MS = 1_000;
const POLL_INTERVAL_MS = 300;
/** The fraction of ZK_STOP_WAIT that remains for the other members, however long the Kubernetes API has taken. */
const MIN_PEER_WAIT_FRACTION = 0.4;
/**
 * A voter that stops without leaving can end the quorum, and the JVM seldom needs much of ZK_STOP_TIMEOUT. So these fractions
 * of it extend ZK_STOP_WAIT: for a slow API server, and for voters that leave one after another, with an election after each leader.
 */
const API_TIMEOUT_FRACTION = 0.25;
const LEAVE_TIMEOUT_FRACTION = 0.75;

/**
 * How long kube-proxy may keep sending new connections to a deleted pod. kube-proxy updates its iptables rules at most
 * once a second (--iptables-min-sync-period). In a rolling update, it has just updated them for the previous pod, which
 * delays the update for this pod.
 */
const ENDPOINT_REMOVAL_DELAY_MS = 2_000;

/**
 * Runs the first phase of a shutdown, while ZooKeeper is still serving. A member that a scale-down removes leaves the
 * ensemble. Any other member waits until its peers form a quorum without it. If a signal caused the shutdown, the
 * member also waits until Services no longer route to its pod.
 */
export async function prepareShutdown(
  context: MemberContext,
  timeoutMs: number,
  isCausedBySignal: boolean,
): Promise<void> {
  context.membership.stopJoins();
  const { config, voters } = context.state.member;
  const deadlineMs = monotonicMs() + timeoutMs;
  const spareMs =
    isCausedBySignal && voters.includes(config.ensemble.myid) ? config.settings.stopTimeoutMs : 0;
  const runUntil = <T>(endMs: number, task: (signal: AbortSignal) => Promise<T>) => {
    const ms = Math.max(0, Math.round(endMs - monotonicMs()));
    return withTimeout(ms, task(AbortSignal.any([context.signal, AbortSignal.timeout(ms)])), undefined);
  };
  const endpointRemoval = isCausedBySignal
    ? runUntil(deadlineMs, (signal) => waitForEndpointRemoval(context, signal))
    : undefined;
  const minPeerWaitMs = timeoutMs * MIN_PEER_WAIT_FRACTION;
  const size =
    config.settings.membership === 'static'
      ? undefined
      : await readSizeIfScaledAway(context, timeoutMs - minPeerWaitMs + spareMs * API_TIMEOUT_FRACTION);
  const peerDeadlineMs = Math.max(deadlineMs, monotonicMs() + minPeerWaitMs);
  if (size !== undefined)
    await runUntil(deadlineMs + spareMs * LEAVE_TIMEOUT_FRACTION, (signal) =>
      leaveEnsemble(context, size, signal),
    );
  await endpointRemoval;
  // The quorum of the peers is checked last, so that as little time as possible passes between the check and the stop
  // of the server.
  if (size === undefined) await runUntil(peerDeadlineMs, (signal) => waitForQuorumOfPeers(context, signal));
}

/**
 * Keeps the server running while Services may still route connections to this pod. If the server stopped at once, its
 * clients would reconnect, and some would be routed back to this pod just as its network is removed. Those clients
 * would hang until their connect timeout expires.
 */
async function waitForEndpointRemoval({ state, log }: MemberContext, signal: AbortSignal): Promise<void> {
  const { member } = state;
  // ZK_STOP_DELAY is subtracted, because the server keeps running for that long after this wait anyway.
  const delayMs = ENDPOINT_REMOVAL_DELAY_MS - member.config.settings.stopDelayMs;
  if (!process.env['KUBERNETES_SERVICE_HOST'] || member.peers.length === 0 || delayMs <= 0) return;
  log.write(
    'info',
    `this member keeps serving for ${delayMs / 1_000} s, until Services stop routing to its pod`,
  );
  await sleepUnlessAborted(delayMs, signal);
}

type StatefulSetSize = Parameters<typeof isScaledAway>[1];

async function leaveEnsemble(
  context: MemberContext,
  size: StatefulSetSize,
  signal: AbortSignal,
): Promise<void> {
  const { log, state } = context;
  const { self, peers, config } = state.member;
  log.write('info', 'the StatefulSet no longer includes this pod, so this member leaves the ensemble');
  const remove = (ids: readonly number[]) =>
    removeMembers(context, {
      createKeepFilter: () => (id) => !ids.includes(id),
      signal,
      isStopping: true,
      // A member that cannot save the removal of the others must not use up the time in which this one has to leave.
      waitsUntilSaved: ids.includes(self.id),
      reportProgress: (message) => log.write('info', message),
    });
  // A member that is down cannot leave by itself, and the rest may have no quorum while it counts as a voter.
  const scaledAway = peers.filter(
    (peer) =>
      isLocal(peer, self) &&
      getStatefulSetName(peer) === getStatefulSetName(self) &&
      isScaledAway(peer, size),
  );
  const responses = await queryEnsembleMembers(state.member, scaledAway, config.settings, PEER_TIMEOUT_MS);
  const down = responses
    .filter(({ mode, isElecting }) => mode === undefined && !isElecting)
    .map(({ member }) => member.id);
  if (down.length > 0) await remove(down);
  const result = await remove([self.id]);
  if (result.kind === 'failed')
    log.write(
      'warn',
      `this member could not leave the ensemble: ${result.reason}; unless the leader removes it within a minute, zk-entrypoint status prints the command that does`,
    );
}

/** Asks the Kubernetes API whether the StatefulSet has been scaled down so that this pod will not be recreated. */
async function readSizeIfScaledAway(
  { state, log }: MemberContext,
  timeoutMs: number,
): Promise<StatefulSetSize | undefined> {
  const { self } = state.member;
  const statefulSetName = getStatefulSetName(self);
  if (statefulSetName === undefined) return undefined;
  const statefulSet = await readStatefulSetSize(statefulSetName, process.env, timeoutMs);
  if (statefulSet === undefined) return undefined;
  if ('problem' in statefulSet) {
    log.write(
      'warn',
      `cannot determine whether the StatefulSet was scaled down: the API server ${statefulSet.problem}`,
    );
    return undefined;
  }
  return isScaledAway(self, statefulSet) ? statefulSet : undefined;
}

async function waitForQuorumOfPeers({ state, log }: MemberContext, signal: AbortSignal): Promise<void> {
  const { member } = state;
  const { voters, peers } = member;
  const { settings, ensemble } = member.config;
  if (settings.healthPort === 0) return;
  const srvr = await queryLocalSrvr(settings);
  // A server that is not part of a quorum can stop at once.
  if (!srvr.serving || !isVotingMode(srvr.mode)) return;
  const isLeader = srvr.mode === 'leader';
  const votingPeers = peers.filter(({ id }) => voters.includes(id));
  let hasLoggedWait = false;
  while (!signal.aborted) {
    const responses = await queryEnsembleMembers(member, votingPeers, settings, PEER_TIMEOUT_MS);
    if (mayStop({ myid: ensemble.myid, isLeader, voters, peers: responses })) return;
    if (!hasLoggedWait)
      log.write(
        'info',
        `waiting up to ${settings.stopWaitMs / 1_000} s until the other members form a quorum without this one`,
      );
    hasLoggedWait = true;
    await sleepUnlessAborted(POLL_INTERVAL_MS, signal);
  }
}
