import { isDeepStrictEqual } from 'node:util';
import { monotonicMs } from '../../platform/clock.ts';
import { sleepUnlessAborted } from '../../platform/poll.ts';
import {
  agreeOnHistory,
  findHistoryConflict,
  isReplacedByRestore,
  mustStopForHistory,
} from '../../quorum/history.ts';
import { queryLocalServer } from '../../quorum/io/local-server.ts';
import { queryPeers } from '../../quorum/io/query-peers.ts';
import { createHistory } from '../../storage/io/create-history.ts';
import { epochOfZxid, interpretSrvrResult, isInQuorum } from '../../zookeeper/four-letter/responses.ts';
import type { MemberContext } from '../context.ts';
import { describeConflict, getHistoryInput } from '../startup/gates/history.ts';
import { hasNoEnsembleData } from '../startup/observation.ts';

const PEER_TIMEOUT_MS = 2_000;
const FIRST_DELAY_MS = 100;
const DELAY_WITHOUT_QUORUM_MS = 500;
const LONGEST_DELAY_MS = 3_000;
/** A server can leave its quorum and join another between two polls, for example after its container was paused. */
const RECHECK_INTERVAL_MS = 30_000;

/**
 * Agrees with the peers on the identity of the history, and then watches for another history whenever the server has
 * been without a quorum. The other voters may have been emptied in the meantime. In that case the supervisor restarts,
 * and its startup waits for the operator.
 */
export async function trackHistory(context: MemberContext, restart: () => void): Promise<void> {
  const { signal, state, stateFile, log } = context;
  const { settings } = state.member.config;
  let checkedQuorum: { readonly epoch: bigint; readonly atMs: number } | undefined;
  let delayMs = FIRST_DELAY_MS;
  for (; !signal.aborted; await sleepUnlessAborted(delayMs, signal)) {
    // A sole server gets its identity at startup. With dynamic membership, other members can join it later.
    if (state.member.peers.length === 0) {
      delayMs = LONGEST_DELAY_MS;
      continue;
    }
    const srvr = interpretSrvrResult(await queryLocalServer(settings, 'srvr'));
    const mode = srvr.serving && isInQuorum(srvr.mode) ? srvr.mode : undefined;
    const epoch = mode === undefined || !srvr.serving ? undefined : epochOfZxid(BigInt(srvr.zxid ?? 0));
    if (checkedQuorum?.epoch !== epoch || monotonicMs() - (checkedQuorum?.atMs ?? 0) > RECHECK_INTERVAL_MS)
      checkedQuorum = undefined;
    delayMs = Math.min(2 * delayMs, mode === undefined ? DELAY_WITHOUT_QUORUM_MS : LONGEST_DELAY_MS);
    if (checkedQuorum !== undefined || hasNoEnsembleData(state.volume)) continue;

    const responses = await queryPeers(state.member.peers, settings, PEER_TIMEOUT_MS);
    const input = getHistoryInput({ ...state.observation, responses });
    if (signal.aborted) return;
    const conflict = findHistoryConflict(input, state.decision.lastJoinedMs);
    if (conflict !== undefined && mustStopForHistory(input.own, conflict)) {
      log.write('warn', `${describeConflict(input.own, conflict)}, so ZooKeeper is stopped`);
      return restart();
    }
    if (epoch === undefined) continue;

    // A member that was left out of a restore has received the restored data once it serves in a restored epoch.
    const hasRestoredData =
      conflict !== undefined &&
      isReplacedByRestore(input.own.history, conflict.history) &&
      conflict.peers.some(({ status }) => epoch >= (status?.restored ?? Number.POSITIVE_INFINITY));
    const record = hasRestoredData
      ? { history: conflict.history, isHistoryConfirmed: true }
      : agreeOnHistory(input, mode === 'leader', createHistory);
    if (!isDeepStrictEqual(record, input.own)) {
      await stateFile.update(record);
      if (state.volume.stateData?.history?.id !== input.own.history?.id) delayMs = FIRST_DELAY_MS;
      continue;
    }
    const hasHeardLeader =
      mode === 'leader' || input.peers.some((peer) => peer.mode === 'leader' && peer.status);
    if (record.isHistoryConfirmed && hasHeardLeader && !conflict?.isOutvoted)
      checkedQuorum = { epoch, atMs: monotonicMs() };
  }
}
