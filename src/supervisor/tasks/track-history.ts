import { promises } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { monotonicMs } from '../../platform/clock.ts';
import { randomHexDigits } from '../../platform/crypto.ts';
import { alignDelay, sleepUnlessAborted } from '../../platform/poll.ts';
import { agreeOnHistory } from '../../quorum/history.ts';
import { queryLocalSrvr } from '../../quorum/io/local-server.ts';
import { PEER_TIMEOUT_MS, queryPeers } from '../../quorum/io/query-peers.ts';
import { decideOnRunningServer, findConflict } from '../../quorum/join.ts';
import type { Peer } from '../../quorum/peer.ts';
import { DISCARDED_PREFIX } from '../../storage/data-files.ts';
import { createHistory } from '../../storage/io/create-history.ts';
import { listVolumeAsync } from '../../storage/io/list-data-files.ts';
import { enqueueVolumeTask } from '../../storage/io/volume-queue.ts';
import { readTimeline, updateTimeline } from '../../storage/reach.ts';
import { addEpochs, type EpochRecord, findEpoch, isDiscarded } from '../../storage/timeline.ts';
import { isInQuorum } from '../../zookeeper/four-letter/responses.ts';
import { epochOfZxid } from '../../zookeeper/zxid.ts';
import type { MemberContext } from '../context.ts';
import { hasNoEnsembleData } from '../observation.ts';
import { describeConflict, getJoinInput } from '../startup/gates/history.ts';
import type { JoinGuard } from './join-guard.ts';
import type { ReachRecorder } from './record-reach.ts';

const FIRST_DELAY_MS = 100;
const DELAY_WITHOUT_QUORUM_MS = 500;
const LONGEST_DELAY_MS = 3_000;
/** A server can leave its quorum and join another between two polls, for example after its container was paused. */
const RECHECK_INTERVAL_MS = 30_000;

export interface HistoryServices {
  readonly joinGuard: JoinGuard;
  readonly reachRecorder: ReachRecorder;
  /** Restarts the supervisor. With `resync`, it first moves the data to the quarantine directory. */
  leave(decision: 'stop' | 'resync'): Promise<void>;
}

/**
 * Records the identity of the history and the timeline together with the peers. Whenever the server has been without a
 * quorum, it also applies the join rule, because the other voters may have been emptied or rolled back in the meantime.
 */
export async function trackHistory(context: MemberContext, services: HistoryServices): Promise<void> {
  const { signal, state, stateFile, log } = context;
  const { settings } = state.member.config;
  let checkedQuorum: { readonly zxid: bigint; readonly atMs: number } | undefined;
  let previousDecision = 'keep';
  let delayMs = FIRST_DELAY_MS;
  let wakeUp = new AbortController();
  services.joinGuard.onElection = () => {
    checkedQuorum = undefined;
    delayMs = FIRST_DELAY_MS / 2;
    wakeUp.abort();
  };
  for (; !signal.aborted; await sleepUnlessAborted(alignDelay(delayMs), wakeUp.signal)) {
    if (wakeUp.signal.aborted) wakeUp = new AbortController();
    // A sole server gets its identity at startup. With dynamic membership, other members can join it later.
    if (state.member.peers.length === 0) {
      delayMs = LONGEST_DELAY_MS;
      continue;
    }
    const srvr = await queryLocalSrvr(settings);
    const mode = srvr.serving && isInQuorum(srvr.mode) ? srvr.mode : undefined;
    const zxid = mode === undefined || !srvr.serving ? undefined : BigInt(srvr.zxid ?? 0);
    delayMs = Math.min(2 * delayMs, mode === undefined ? DELAY_WITHOUT_QUORUM_MS : LONGEST_DELAY_MS);
    if (zxid !== undefined) services.reachRecorder.noteCommitted(zxid);
    const isChecked =
      checkedQuorum !== undefined &&
      zxid !== undefined &&
      epochOfZxid(zxid) === epochOfZxid(checkedQuorum.zxid) &&
      monotonicMs() - checkedQuorum.atMs < RECHECK_INTERVAL_MS;
    if (isChecked || hasNoEnsembleData(state.volume)) continue;
    checkedQuorum = undefined;
    if (mode === 'leader' && zxid !== undefined)
      await recordOwnEpoch(context, Number(epochOfZxid(zxid)), services.reachRecorder);

    const responses = await queryPeers(state.member.peers, settings, PEER_TIMEOUT_MS);
    const input = getJoinInput({ ...state.observation, responses });
    if (signal.aborted) return;
    const conflict = findConflict(input);
    const decision = conflict === undefined ? 'keep' : decideOnRunningServer(input, conflict, mode);
    // A response can be outdated, so two polls in a row must agree.
    if (conflict !== undefined && decision !== 'keep' && decision === previousDecision) {
      log.write('warn', `${describeConflict(input, conflict)}, so ZooKeeper is stopped`);
      return services.leave(decision);
    }
    previousDecision = decision;
    if (decision !== 'keep') delayMs = DELAY_WITHOUT_QUORUM_MS;
    if (zxid === undefined || decision !== 'keep') continue;

    const peers = input.peers.filter((peer) => !conflict?.peers.includes(peer));
    const hasTimeline = mode === 'leader' || (await copyLeaderEpochs(context, peers, services.reachRecorder));
    await handleDiscardedSnapshots(context).catch(() => undefined);
    if (hasTimeline && input.timeline?.hasConflict && !signal.aborted)
      await stateFile.update((current) =>
        updateTimeline(current, ({ hasConflict, isRolledBack, ...rest }) => rest),
      );
    const record = agreeOnHistory(input, mode === 'leader', createHistory);
    if (!isDeepStrictEqual(record, input.own)) {
      await stateFile.update(record);
      if (state.volume.stateData?.history?.id !== input.own.history?.id) delayMs = FIRST_DELAY_MS;
    } else if (record.isHistoryConfirmed && hasTimeline) checkedQuorum = { zxid, atMs: monotonicMs() };
  }
}

/**
 * A leader saves its uncommitted transactions in a snapshot before it has a quorum (ZOOKEEPER-1558), and a SNAP sync
 * leaves that file behind. It is renamed, so that no fallback, backup or purge relies on it.
 */
export async function handleDiscardedSnapshots({
  lockedVolume,
  log,
  signal,
  state,
}: MemberContext): Promise<void> {
  const { version } = state.member.config.distribution;
  const { data } = await enqueueVolumeTask('read', () => listVolumeAsync(lockedVolume, version));
  const timeline = readTimeline(state.volume.stateData);
  const discarded = data.snapshots.filter(({ zxid }) => isDiscarded(zxid, timeline));
  state.hasDiscardedWrite = discarded.some((file) => file === data.snapshots[0]);
  if (state.hasDiscardedWrite || signal.aborted) return;
  for (const { name } of discarded) {
    const newName = DISCARDED_PREFIX + name;
    await enqueueVolumeTask('write', () => promises.rename(join(data.path, name), join(data.path, newName)));
    log.write(
      'info',
      `renamed ${name} to ${newName}, because it has transactions that a later leader has discarded`,
    );
  }
}

async function recordOwnEpoch(context: MemberContext, epoch: number, recorder: ReachRecorder): Promise<void> {
  if (findEpoch(readTimeline(context.state.volume.stateData), epoch) !== undefined) return;
  const parent = await recorder.findLastZxidBefore(epoch).catch(() => undefined);
  if (parent !== undefined)
    await recordEpochs(context, [{ epoch, id: randomHexDigits(8), parent: parent.toString(16) }]);
}

/** Returns false if the leader has not been heard, or has yet to record its epoch. */
async function copyLeaderEpochs(
  context: MemberContext,
  peers: readonly Peer[],
  recorder: ReachRecorder,
): Promise<boolean> {
  const leader = peers.find(({ mode }) => mode === 'leader');
  if (leader?.status === undefined) return false;
  const { timeline } = leader.status;
  if (timeline === undefined) return true;
  // Copy only what this member has synced. The leader may have been elected again since this member last answered.
  const epoch = await recorder.readCurrentEpoch().catch(() => 0);
  await recordEpochs(
    context,
    timeline.epochs.filter((record) => record.epoch <= epoch),
  );
  return findEpoch(timeline, epoch) !== undefined;
}

async function recordEpochs({ signal, state, stateFile }: MemberContext, records: readonly EpochRecord[]) {
  const timeline = readTimeline(state.volume.stateData);
  // The volume lock may already be released if the supervisor is exiting.
  if (!signal.aborted && !isDeepStrictEqual(addEpochs(timeline, records), timeline))
    await stateFile.update((current) => updateTimeline(current, (it) => addEpochs(it, records)));
}
