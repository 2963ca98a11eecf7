import type { Member } from '../../config/ensemble/member.ts';
import type { Finding } from '../../findings/finding.ts';
import type { FindingStore } from '../../findings/store.ts';
import { getErrorMessage } from '../../platform/errors.ts';
import { queryLocalSrvr } from '../../quorum/io/local-server.ts';
import { PEER_TIMEOUT_MS, queryPeers } from '../../quorum/io/query-peers.ts';
import { findConflict, type JoinInput } from '../../quorum/join.ts';
import { isMarked, type Peer } from '../../quorum/peer.ts';
import type { ConflictKind } from '../../storage/data-copy.ts';
import { listVolumeAsync } from '../../storage/io/list-data-files.ts';
import { saveLogTail } from '../../storage/io/save-log-tail.ts';
import { enqueueVolumeTask } from '../../storage/io/volume-queue.ts';
import { readTimeline, rememberConflict, updateTimeline } from '../../storage/reach.ts';
import { getLastCommitted } from '../../storage/timeline.ts';
import { isInQuorum } from '../../zookeeper/four-letter/responses.ts';
import { formatZxid } from '../../zookeeper/zxid.ts';
import type { MemberContext } from '../context.ts';
import type { QuestionHandler } from '../jvm/extension-questions.ts';
import { getValidatedPeers, hasNoEnsembleData } from '../observation.ts';
import {
  createJoinFinding,
  createMarkedLeaderFinding,
  describeConflict,
  getJoinInput,
  UNSETTLED_CONFLICT,
} from '../startup/gates/history.ts';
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
  /** The peers whose last response had a mark, by id. A timeout does not clear it. */
  readonly #markedPeers: Map<number, Peer>;
  #leaderId = -1;
  /** True once a snapshot was refused, so that a marked leader does not serialize its data again and again. */
  #needsSnapshot = false;
  /** True if this member has won the last election, even if it does not serve yet. */
  isLeading = false;
  /** The id of the last leader other than this member. */
  lastFollowedId: number | undefined;
  /** Called after each election. */
  onElection = (): void => undefined;
  mayWinTie = async (_formerLeaderId: number): Promise<boolean> => true;

  constructor(context: MemberContext, findingStore: FindingStore, reachRecorder: ReachRecorder) {
    this.#reachRecorder = reachRecorder;
    this.#context = context;
    this.#findingStore = findingStore;
    const blockedPeers = context.state.observation.responses.filter((peer) => peer.isHealthPortBlocked);
    this.#silentIds = new Set(blockedPeers.map(({ member }) => member.id));
    const markedPeers = getValidatedPeers(context.state.observation).filter(isMarked);
    this.#markedPeers = new Map(markedPeers.map((peer) => [peer.member.id, peer]));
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
    this.onElection();
    this.#leaderId = leaderId;
    const leader = this.#context.state.member.peers.find(({ id }) => id === leaderId);
    this.isLeading = leaderId === this.#context.state.member.config.ensemble.myid;
    if (!this.isLeading) this.lastFollowedId = leaderId;
    const finding = leader && (await this.#checkLeader(leader).catch(() => undefined));
    if (finding === undefined) {
      this.#refusedTruncation = undefined;
      this.#needsSnapshot = false;
    }
    this.#report(finding);
    return finding === undefined;
  }

  /** A marked member may send its transactions, so that the quorum keeps serving, but never its data. */
  async mayReceiveSnapshot(senderId = this.#leaderId): Promise<boolean> {
    const { state } = this.#context;
    const follower = state.member.peers.find(({ id }) => id === senderId && id !== this.#leaderId);
    const query = follower && this.#queryMark(follower).catch(() => undefined);
    // The extension takes a late answer for a yes, so a known mark must not wait for the query.
    if (!this.#markedPeers.has(senderId)) await query;
    const markedSender = this.#markedPeers.get(senderId);
    if (markedSender === undefined) {
      state.hasAcceptedSnapshot = true;
      await this.#reachRecorder.expectSnapshot();
      return true;
    }
    // An observer that has refused a follower tries the next one (QuorumPeer.nextObserverMaster).
    this.#needsSnapshot ||= follower === undefined;
    this.#report(createMarkedLeaderFinding(markedSender));
    return false;
  }

  async #queryMark(member: Member): Promise<JoinInput> {
    const input = await this.#query([member]);
    const [peer] = input.peers;
    if (peer !== undefined && isMarked(peer)) this.#markedPeers.set(member.id, peer);
    else if (peer?.status !== undefined) this.#markedPeers.delete(member.id);
    return input;
  }

  async #checkLeader(member: Member): Promise<Finding | undefined> {
    const input = await this.#queryMark(member);
    const isEmpty = hasNoEnsembleData(this.#context.state.volume);
    const problem = isEmpty ? undefined : await this.#explainConflict(member, input);
    if (problem !== undefined) return this.#createFinding(problem);
    const markedLeader = this.#markedPeers.get(member.id);
    return markedLeader && (isEmpty || this.#needsSnapshot)
      ? createMarkedLeaderFinding(markedLeader)
      : undefined;
  }

  async #explainConflict(leader: Member, leaderInput: JoinInput): Promise<string | undefined> {
    let input = leaderInput;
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
    if (conflict?.peers.some(({ member }) => member.id === leader.id)) {
      this.#remember(conflict.kind);
      return describeConflict(input, conflict);
    }
    // After more writes, a leader that wanted to truncate would send a snapshot instead. So from then on, it is not
    // enough that nothing is known against a leader.
    const { status } = input.peers.find(({ member }) => member.id === leader.id) ?? {};
    if (this.#refusedTruncation && getLastCommitted(status?.timeline) < getLastCommitted(input.timeline))
      return this.#refusedTruncation;
    return input.timeline?.hasConflict && status === undefined ? UNSETTLED_CONFLICT : undefined;
  }

  #remember(kind: ConflictKind): void {
    const { signal, state, stateFile } = this.#context;
    // The volume lock may already be released if the supervisor is exiting.
    if (signal.aborted || readTimeline(state.volume.stateData).hasConflict) return;
    void stateFile.update((current) => rememberConflict(current, kind) ?? {});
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
      this.#remember('peer-rolled-back');
      this.#report(this.#createFinding(this.#refusedTruncation));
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
    await this.#reachRecorder.expectTruncation(zxid);
    return true;
  }

  #createFinding(problem: string): Finding {
    return createJoinFinding(this.#context.state.member.config.settings.dataDir, problem, 'running');
  }

  #report(finding: Finding | undefined): void {
    const findings = finding === undefined ? [] : [finding];
    this.#findingStore.recordCheck('join', findings, () => findings);
  }
}
