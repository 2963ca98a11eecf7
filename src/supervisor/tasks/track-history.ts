import { isDeepStrictEqual } from 'node:util';
import { sleepUnlessAborted } from '../../platform/poll.ts';
import { agreeOnHistory, findHistoryConflict } from '../../quorum/history.ts';
import { queryLocalServer } from '../../quorum/io/local-server.ts';
import { queryPeers } from '../../quorum/io/query-peers.ts';
import { createHistory } from '../../storage/io/create-history.ts';
import { interpretSrvrResult, isInQuorum } from '../../zookeeper/four-letter/responses.ts';
import type { MemberContext } from '../context.ts';
import { describeConflict, getHistoryInput } from '../startup/gates/history.ts';
import { hasNoEnsembleData } from '../startup/observation.ts';

const PEER_TIMEOUT_MS = 2_000;
const FIRST_DELAY_MS = 100;
const DELAY_WITHOUT_QUORUM_MS = 500;
const LONGEST_DELAY_MS = 3_000;

/**
 * Agrees with the peers on the identity of the history, and then watches for another history whenever the server has
 * been without a quorum. The other voters may have been emptied in the meantime. In that case the supervisor restarts,
 * and its startup waits for the operator.
 */
export async function trackHistory(context: MemberContext, restart: () => void): Promise<void> {
  const { signal, state, stateFile, log } = context;
  const { settings } = state.member.config;
  let isQuorumChecked = false;
  let delayMs = FIRST_DELAY_MS;
  for (; !signal.aborted; await sleepUnlessAborted(delayMs, signal)) {
    // A sole server gets its identity at startup. With dynamic membership, other members can join it later.
    if (state.member.peers.length === 0) {
      delayMs = LONGEST_DELAY_MS;
      continue;
    }
    const srvr = interpretSrvrResult(await queryLocalServer(settings, 'srvr'));
    const mode = srvr.serving && isInQuorum(srvr.mode) ? srvr.mode : undefined;
    isQuorumChecked &&= mode !== undefined;
    delayMs = Math.min(2 * delayMs, mode === undefined ? DELAY_WITHOUT_QUORUM_MS : LONGEST_DELAY_MS);
    const isConfirmed = state.volume.stateData?.isHistoryConfirmed === true;
    if (isQuorumChecked || hasNoEnsembleData(state.volume) || (mode === undefined && !isConfirmed)) continue;

    const responses = await queryPeers(state.member.peers, settings, PEER_TIMEOUT_MS);
    const input = getHistoryInput({ ...state.observation, responses });
    if (signal.aborted) return;
    if (!isConfirmed) {
      const record = agreeOnHistory(input, mode === 'leader', createHistory);
      if (isDeepStrictEqual(record, input.own)) continue;
      await stateFile.update(record);
      if (state.volume.stateData?.history?.id !== input.own.history?.id) delayMs = FIRST_DELAY_MS;
      continue;
    }
    const conflict = findHistoryConflict(input, undefined);
    // A restore stops and switches the members itself, and its epoch makes ZooKeeper replace any older data.
    if (conflict?.isOutvoted && conflict.history.origin !== 'restore') {
      log.write('warn', `${describeConflict(input.own, conflict)}, so ZooKeeper is stopped`);
      return restart();
    }
    isQuorumChecked = mode !== undefined && conflict === undefined;
  }
}
