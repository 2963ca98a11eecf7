import { readStatefulSetSize } from '../../platform/network/kubernetes-api.ts';
import { sleepUnlessAborted } from '../../platform/poll.ts';
import { queryLocalSrvr } from '../../quorum/io/local-server.ts';
import { queryEnsembleMembers } from '../../quorum/io/query-peers.ts';
import { getStatefulSetName, isScaledAway } from '../../quorum/reconfig/scaling.ts';
import { mayStop } from '../../quorum/safe-stop.ts';
import { isVotingMode } from '../../zookeeper/four-letter/responses.ts';
import type { MemberContext } from '../context.ts';
import { removeMembers } from '../tasks/reconfig/commit-change.ts';

const PEER_TIMEOUT_MS = 1_000;
const POLL_INTERVAL_MS = 300;
/**
 * The fraction of the shutdown wait that the request to the Kubernetes API may use. The remaining time is reserved for
 * the reconfig that removes this member.
 */
const KUBERNETES_API_TIMEOUT_FRACTION = 0.6;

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
  const signal = AbortSignal.any([context.signal, AbortSignal.timeout(timeoutMs)]);
  const endpointRemoval = isCausedBySignal ? waitForEndpointRemoval(context, signal) : undefined;
  const isDynamicMembership = context.state.member.config.settings.membership !== 'static';
  const isScaledDown =
    isDynamicMembership && (await isRemovedByScaleDown(context, timeoutMs * KUBERNETES_API_TIMEOUT_FRACTION));
  if (isScaledDown) await leaveEnsemble(context, signal);
  await endpointRemoval;
  // The quorum of the peers is checked last, so that as little time as possible passes between the check and the stop
  // of the server.
  if (!isScaledDown) await waitForQuorumOfPeers(context, signal);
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

async function leaveEnsemble(context: MemberContext, signal: AbortSignal): Promise<void> {
  const { log } = context;
  const { myid } = context.state.member.config.ensemble;
  log.write('info', 'the StatefulSet no longer includes this pod, so this member leaves the ensemble');
  const result = await removeMembers(context, {
    createKeepFilter: () => (id) => id !== myid,
    signal,
    isStopping: true,
    reportProgress: (message) => log.write('info', message),
  });
  if (result.kind === 'failed')
    log.write(
      'warn',
      `this member could not leave the ensemble: ${result.reason}; unless the leader removes it within a minute, zk-entrypoint status prints the command that does`,
    );
}

/** Asks the Kubernetes API whether the StatefulSet has been scaled down so that this pod will not be recreated. */
async function isRemovedByScaleDown({ state, log }: MemberContext, timeoutMs: number): Promise<boolean> {
  const { self } = state.member;
  const statefulSetName = getStatefulSetName(self);
  if (statefulSetName === undefined) return false;
  const statefulSet = await readStatefulSetSize(statefulSetName, process.env, timeoutMs);
  if (statefulSet === undefined) return false;
  if ('problem' in statefulSet) {
    log.write(
      'warn',
      `cannot determine whether the StatefulSet was scaled down: the API server ${statefulSet.problem}`,
    );
    return false;
  }
  return isScaledAway(self, statefulSet);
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
