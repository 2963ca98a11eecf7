import type { Member } from '../../config/ensemble/member.ts';
import type { Finding } from '../../findings/finding.ts';
import type { FindingStore } from '../../findings/store.ts';
import { getErrorMessage } from '../../platform/errors.ts';
import { queryLocalSrvr } from '../../quorum/io/local-server.ts';
import { PEER_TIMEOUT_MS, queryPeers } from '../../quorum/io/query-peers.ts';
import { findConflict, type JoinInput } from '../../quorum/join.ts';
import { listVolumeAsync } from '../../storage/io/list-data-files.ts';
import { saveLogTail } from '../../storage/io/save-log-tail.ts';
import { enqueueVolumeTask } from '../../storage/io/volume-queue.ts';
import { readTimeline, updateTimeline } from '../../storage/reach.ts';
import { getLastCommitted } from '../../storage/timeline.ts';
import { isInQuorum } from '../../zookeeper/four-letter/responses.ts';
import { formatZxid } from '../../zookeeper/zxid.ts';
import type { MemberContext } from '../context.ts';
import type { QuestionHandler } from '../jvm/extension-questions.ts';
import { createJoinFinding, describeConflict, getJoinInput } from '../startup/gates/history.ts';
import { hasNoEnsembleData } from '../startup/observation.ts';
import type { ReachRecorder } from './record-reach.ts';

/** A leader whose supervisor did not answer last time is probably behind a firewall, and must not delay each election. */
const SILENT_PEER_TIMEOUT_MS = 200;

/** Applies the join rule after each election, before ZooKeeper follows the winner. A refusal leaves the server running. */
export class JoinGuard implements QuestionHandler {
  readonly #context: MemberContext;
  readonly #findingStore: FindingStore;
  readonly #reachRecorder: ReachRecorder;
  readonly #silentIds: Set<number>;
  /** Why a truncation was refused, until the member has found a leader that has its data. */
  #refusedTruncation: string | undefined;
  /** Called after each election. */
  onElection = (): void => undefined;

  constructor(context: MemberContext, findingStore: FindingStore, reachRecorder: ReachRecorder) {
    this.#reachRecorder = reachRecorder;
    this.#context = context;
    this.#findingStore = findingStore;
    const blockedPeers = context.state.observation.responses.filter((peer) => peer.isHealthPortBlocked);
    this.#silentIds = new Set(blockedPeers.map(({ member }) => member.id));
  }

  noteCommitted(zxid: bigint): void {
    const { signal, state, stateFile } = this.#context;
    this.#reachRecorder.noteCommitted(zxid);
    // The record at the exit includes it anyway.
    if (signal.aborted || zxid <= getLastCommitted(readTimeline(state.volume.stateData))) return;
    void stateFile.update((current) =>
      updateTimeline(current, (timeline) => ({ ...timeline, committed: zxid.toString(16) })),
    );
  }

  async mayFollow(leaderId: number): Promise<boolean> {
    const { member, volume } = this.#context.state;
    this.onElection();
    const leader = member.peers.find(({ id }) => id === leaderId);
    const problem =
      leader === undefined || hasNoEnsembleData(volume)
        ? undefined
        : await this.#checkLeader(leader).catch(() => undefined);
    if (problem === undefined) this.#refusedTruncation = undefined;
    this.#report(problem);
    return problem === undefined;
  }

  async #checkLeader(leader: Member): Promise<string | undefined> {
    let input = await this.#query([leader]);
    const { history, isHistoryConfirmed } = input.peers[0]?.status ?? {};
    // A provisional identity counts only if a majority holds it.
    if (
      input.own.isHistoryConfirmed &&
      history &&
      !isHistoryConfirmed &&
      history.id !== input.own.history?.id
    )
      input = await this.#query(this.#context.state.member.peers);
    const conflict = findConflict(input);
    const isWithLeader = conflict?.peers.some(({ member }) => member.id === leader.id);
    if (conflict && isWithLeader) return describeConflict(input, conflict);
    // After more writes, a leader that wanted to truncate would send a snapshot instead. So from then on, it is not
    // enough that nothing is known against a leader.
    const { timeline } = input.peers.find(({ member }) => member.id === leader.id)?.status ?? {};
    return getLastCommitted(timeline) < getLastCommitted(input.timeline)
      ? this.#refusedTruncation
      : undefined;
  }

  async #query(peers: readonly Member[]): Promise<JoinInput> {
    const { state } = this.#context;
    const isSilent = peers.every(({ id }) => this.#silentIds.has(id));
    const timeoutMs = isSilent ? SILENT_PEER_TIMEOUT_MS : PEER_TIMEOUT_MS;
    const responses = await queryPeers(peers, state.member.config.settings, timeoutMs);
    for (const { member, isTimedOut } of responses) this.#silentIds[isTimedOut ? 'add' : 'delete'](member.id);
    return getJoinInput({ ...state.observation, responses });
  }

  /**
   * Refuses to discard a committed transaction, which covers a leader whose supervisor cannot be asked. The record of
   * what is committed can be some seconds behind, so anything else that the leader discards is copied first.
   */
  async mayTruncate(zxid: bigint): Promise<boolean> {
    const { log, state } = this.#context;
    const { settings, distribution } = state.member.config;
    const committed = getLastCommitted(readTimeline(state.volume.stateData));
    if (zxid < committed) {
      // If this process was paused, the server has stopped waiting and may have committed more since.
      const srvr = await queryLocalSrvr(settings, SILENT_PEER_TIMEOUT_MS);
      if (srvr.serving && isInQuorum(srvr.mode)) return true;
      this.#refusedTruncation = `the leader would discard the committed transactions from ${formatZxid(zxid + 1n)} to ${formatZxid(committed)}, because its volume was rolled back to an older copy or has another history`;
      this.#report(this.#refusedTruncation);
      return false;
    }
    try {
      const listing = await enqueueVolumeTask('read', () => listVolumeAsync(settings, distribution.version));
      const path = await enqueueVolumeTask('write', () => saveLogTail(listing.log, zxid, new Date()));
      if (path !== undefined)
        log.write(
          'info',
          `the leader lacks the transactions after ${formatZxid(zxid)}; a copy is in ${path}`,
        );
    } catch (error) {
      log.write(
        'warn',
        `the transactions after ${formatZxid(zxid)} were not copied: ${getErrorMessage(error)}`,
      );
    }
    return true;
  }

  #report(problem: string | undefined): void {
    const { dataDir } = this.#context.state.member.config.settings;
    const findings: Finding[] = problem === undefined ? [] : [createJoinFinding(dataDir, problem, 'running')];
    this.#findingStore.recordCheck('join', findings, () => findings);
  }
}
