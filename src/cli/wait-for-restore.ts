import { setTimeout as sleep } from 'node:timers/promises';
import { createServedBeforeCancellationError } from '../backup/io/switch-member.ts';
import type { LocalMember } from '../backup/local-member.ts';
import { getMemberPodName, listVoterIds } from '../backup/restore-plan.ts';
import type { RestorePlan } from '../backup/restore-protocol.ts';
import type { Settings } from '../config/settings/table.ts';
import { monotonicMs } from '../platform/clock.ts';
import { countQuorum, formatQuorum } from '../quorum/count-quorum.ts';
import { queryLocalSrvr } from '../quorum/io/local-server.ts';
import { queryPeers } from '../quorum/io/query-peers.ts';
import type { Peer } from '../quorum/peer.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';
import { formatTimeSpan } from '../util/units.ts';
import { epochOfZxid } from '../zookeeper/zxid.ts';
import { printToStderr } from './output.ts';

const POLL_INTERVAL_MS = 500;
const PEER_TIMEOUT_MS = 3_000;
const PROGRESS_INTERVAL_MS = 10_000;
/**
 * How long to keep waiting for the remaining members after a quorum has started serving the restored data.
 */
const REMAINING_MEMBERS_TIMEOUT_MS = 60_000;

interface RestoreProgress {
  readonly hasQuorum: boolean;
  /** The members that are being restored and do not serve the restored data yet. */
  readonly waitingFor: readonly string[];
  readonly summary: string;
}

/**
 * Waits until a quorum serves the restored data, and then up to a minute for the remaining members.
 * @throws CliError if there is no such quorum within the timeout
 */
export async function waitUntilRestored(
  { config }: LocalMember,
  plan: RestorePlan,
  timeoutMs: number,
): Promise<void> {
  const startMs = monotonicMs();
  let nextProgressReportMs = startMs + PROGRESS_INTERVAL_MS;
  const data = plan.canceledIds === undefined ? 'the restored data' : 'the data from before the restore';
  let quorumSinceMs: number | undefined;
  for (;;) {
    const { hasQuorum, waitingFor, summary } = await queryProgress(config.settings, plan);
    const nowMs = monotonicMs();
    const hasTimedOut = nowMs - startMs >= timeoutMs;
    quorumSinceMs = hasQuorum ? (quorumSinceMs ?? nowMs) : undefined;
    if (
      quorumSinceMs !== undefined &&
      (waitingFor.length === 0 || hasTimedOut || nowMs - quorumSinceMs >= REMAINING_MEMBERS_TIMEOUT_MS)
    ) {
      if (waitingFor.length > 0)
        printToStderr(
          `warning: these members are not serving yet: ${waitingFor.join(', ')}; see kubectl zk status`,
        );
      printToStderr(`A quorum serves ${data} (${summary}).`);
      return;
    }
    if (hasTimedOut)
      throw new CliError(
        ExitCode.noAnswer,
        `no quorum serves ${data} after ${formatTimeSpan(timeoutMs)} (${summary}); see kubectl zk status and the logs of the pods`,
      );
    if (nowMs >= nextProgressReportMs) {
      printToStderr(
        `waiting for ${waitingFor.join(', ')} to load the data (${formatTimeSpan(nowMs - startMs)})`,
      );
      nextProgressReportMs = nowMs + PROGRESS_INTERVAL_MS;
    }
    await sleep(POLL_INTERVAL_MS);
  }
}

async function queryProgress(settings: Settings, plan: RestorePlan): Promise<RestoreProgress> {
  const isCancellation = plan.canceledIds !== undefined;
  const isRestored = (zxid: string | undefined) => {
    if (zxid === undefined) return false;
    const hasRestoredData = epochOfZxid(BigInt(zxid)) >= plan.epoch;
    if (isCancellation && hasRestoredData) throw createServedBeforeCancellationError();
    return isCancellation || hasRestoredData;
  };
  if (plan.members.length === 1) {
    // A single server is queried directly on its client port, because it may have neither a health port nor a
    // resolvable name.
    const srvr = await queryLocalSrvr(settings);
    const hasQuorum = srvr.serving && isRestored(srvr.zxid);
    return {
      hasQuorum,
      waitingFor: hasQuorum ? [] : plan.pods.map(({ pod }) => pod),
      summary: 'a single server',
    };
  }
  const participants = plan.members.filter(({ id }) => plan.pods.some((pod) => pod.id === id));
  // A member that has not restarted yet still serves the data from before the restore, so it is counted as not serving.
  const peers = (await queryPeers(participants, settings, PEER_TIMEOUT_MS)).map(
    (peer): Peer =>
      peer.mode !== undefined && isRestored(peer.report?.zookeeper?.zxid)
        ? peer
        : { ...peer, mode: undefined },
  );
  const quorum = countQuorum(listVoterIds(plan.members), peers);
  return {
    hasQuorum: quorum.margin >= 0 && peers.some(({ mode }) => mode === 'leader'),
    waitingFor: peers.filter(({ mode }) => mode === undefined).map(({ member }) => getMemberPodName(member)),
    summary: formatQuorum(quorum),
  };
}
