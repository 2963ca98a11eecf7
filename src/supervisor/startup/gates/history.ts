/** Applies the join rule (quorum/join.ts) before the server starts. */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { createFinding, type Finding } from '../../../findings/finding.ts';
import { tryOrUndefined } from '../../../platform/errors.ts';
import { type HistoryInput, type HistoryRecord, recordEmptyStart } from '../../../quorum/history.ts';
import {
  type Conflict,
  compareData,
  findConflict,
  isConflictUnsettled,
  type JoinInput,
  mustWaitToStart,
} from '../../../quorum/join.ts';
import { findMarkedLeader } from '../../../quorum/marked-leader.ts';
import { isPeerServing, type Peer } from '../../../quorum/peer.ts';
import type { ConflictKind } from '../../../storage/data-copy.ts';
import { DATA_MARK_FILE } from '../../../storage/data-mark.ts';
import { deriveRestoredHistoryId, getRestoreEpochOf, type History } from '../../../storage/history.ts';
import { createHistory } from '../../../storage/io/create-history.ts';
import { readTimeline } from '../../../storage/reach.ts';
import {
  getValidatedPeers,
  hasNoEnsembleData,
  type Observation,
  type VolumeState,
} from '../../observation.ts';
import { type Gate, PASS, RECHECK } from '../run-gates.ts';

const ORIGIN_TEXTS = {
  empty: 'began with an empty database at',
  restore: 'began with a restore at',
  existing: 'was identified at',
} as const;

export const UNSETTLED_CONFLICT =
  'this member has found that other voters do not continue its data, and cannot ask them whether that has changed';

/** `onConflict` is called if the member waits because the others do not continue its data. */
export function createHistoryGate(onConflict: (kind: ConflictKind) => void): Gate {
  return (observation, refreshCount) => {
    const { finding, kind, isReady = false } = findReasonToWait(observation) ?? {};
    if (kind !== undefined) onConflict(kind);
    if (finding !== undefined) {
      const { problem: message, remedy } = finding;
      return {
        kind: 'wait',
        wait: { reason: 'history', message, remedy, isReady, findings: [finding] },
      };
    }
    // Two members that start together may both have sent their first query before the other opened its health port.
    const { own, peers } = getHistoryInput(observation);
    const mayHaveMissedPeer =
      refreshCount === 0 && !peers.some(isPeerServing) && peers.some(({ status }) => status === undefined);
    return own.isHistoryConfirmed && mayHaveMissedPeer ? RECHECK : PASS;
  };
}

/** Reports why this member must wait, if the others do not continue its data or have wrong data. */
export function checkHistory(observation: Observation): Finding | undefined {
  return findReasonToWait(observation)?.finding;
}

function findReasonToWait(
  observation: Observation,
): { finding: Finding; kind?: ConflictKind; isReady?: boolean } | undefined {
  const { member, volume } = observation;
  const { settings, input: configInput } = member.config;
  const input = getStartupJoinInput(observation);
  const isEmpty = hasNoEnsembleData(volume);
  const conflict = isEmpty ? undefined : findConflict(input);
  if (conflict !== undefined && mustWaitToStart(input, conflict)) {
    const problem = describeConflict(input, conflict);
    return { kind: conflict.kind, finding: createJoinFinding(settings.dataDir, problem, 'waiting') };
  }
  // With OrderedReady, the peers that it waits for are created only once it is Ready.
  if (!isEmpty && isConflictUnsettled(input))
    return { isReady: true, finding: createJoinFinding(settings.dataDir, UNSETTLED_CONFLICT, 'waiting') };
  // With the extension, a member with data can follow such a leader, because it asks before it accepts a snapshot.
  const leader =
    isEmpty || configInput.extension?.jar === undefined ? findMarkedLeader(input.peers) : undefined;
  return leader && { finding: createMarkedLeaderFinding(leader) };
}

export function createMarkedLeaderFinding({ member: { host }, mode }: Peer): Finding {
  if (mode === 'follower')
    return createFinding('ZK-PEER-018', {
      subject: host,
      problem: `the data of the follower ${host} is known to be wrong, so this member does not sync from it`,
      remedy: `replace the data of ${host}; zk-entrypoint status shows how`,
    });
  return createFinding('ZK-PEER-018', {
    subject: host,
    problem: `the data of the leader ${host} is known to be wrong, so this member does not sync from it`,
    remedy: `if most voters have the right data, run zk-entrypoint hold --without-quorum in ${host}; otherwise run zk-entrypoint backup in a member with the right data, and restore that archive; to accept the data of the leader instead, delete ${DATA_MARK_FILE} in its data directory`,
  });
}

export function createJoinFinding(dataDir: string, problem: string, server: 'running' | 'waiting'): Finding {
  const discard =
    server === 'running'
      ? 'zk-entrypoint hold --without-quorum, then zk-entrypoint restore --join, and then zk-entrypoint release'
      : 'zk-entrypoint restore --join';
  return createFinding('ZK-PEER-016', {
    subject: dataDir,
    problem: `${problem}, so this member does not join`,
    remedy: `to keep the data of this member, back it up with zk-entrypoint backup, and restore that archive into the ensemble; to discard it and sync from the others, run ${discard} in this member`,
  });
}

/** ZooKeeper rewrites currentEpoch each time that the server joins a quorum (QuorumPeer.setCurrentEpoch). */
function readLastJoinedMs({ epoch, contents, stateData }: VolumeState): number | undefined {
  if (epoch === 0 || stateData === undefined || stateData.isHistoryConfirmed !== undefined) return undefined;
  return tryOrUndefined(() => statSync(join(contents.listing.data.path, 'currentEpoch')).mtimeMs);
}

export function describeConflict({ own }: JoinInput, { kind, peers }: Conflict): string {
  const hosts = peers.map(({ member }) => member.host).join(', ');
  if (kind === 'peer-rolled-back')
    return `this member has committed writes that are missing on ${hosts}, because some volumes were rolled back to older copies`;
  if (kind === 'rolled-back')
    return `the volume of this member was rolled back to an older copy, and lacks committed writes that are on ${hosts}`;
  const describe = (history: History | undefined) =>
    history === undefined
      ? 'an older history'
      : `the history ${history.id} (${ORIGIN_TEXTS[history.origin]} ${history.since})`;
  const other = peers[0]?.status?.history;
  const note = areIncomparableRestores(own.history, other)
    ? ' (these restores cannot be compared, because an earlier version of zk-entrypoint made one of them; run one image in all members, and restore again)'
    : '';
  return `the data of this member belongs to ${describe(own.history)}, but the data of ${hosts} belongs to ${describe(other)}${note}`;
}

/** In a manual restore, earlier versions did not record which archive they restored. */
function areIncomparableRestores(first: History | undefined, second: History | undefined): boolean {
  if (first?.origin !== 'restore' || second?.origin !== 'restore') return false;
  return [first, second].some(
    (history) => history.id === deriveRestoredHistoryId('', getRestoreEpochOf(history)),
  );
}

/** Returns the history that the state file must record before the server starts. */
export function getHistoryAtStart(observation: Observation, isBootstrapping: boolean): HistoryRecord {
  const { member, volume } = observation;
  const input = getHistoryInput(observation);
  const isEmpty = hasNoEnsembleData(volume);
  // A sole server has nobody to agree with.
  if (member.peers.length === 0) {
    const history = isEmpty ? createHistory('empty') : (input.own.history ?? createHistory('existing'));
    return { history, isHistoryConfirmed: true };
  }
  return isEmpty
    ? recordEmptyStart(input, { isBootstrapping, instance: member.instance }, createHistory)
    : { ...input.own, ...(volume.stateData === undefined && { isHistoryConfirmed: false }) };
}

/** Returns the peers without those whose data conflicts with this member's. Their configuration is not its own. */
export function getCompatiblePeers(observation: Observation): readonly Peer[] {
  const input = getJoinInput(observation);
  if (hasNoEnsembleData(observation.volume)) return input.peers;
  return input.peers.filter((peer) => compareData(peer, input) === undefined);
}

export function getStartupJoinInput(observation: Observation): JoinInput {
  return { ...getJoinInput(observation), lastJoinedMs: readLastJoinedMs(observation.volume) };
}

export function getJoinInput(observation: Observation): JoinInput {
  const { member, volume } = observation;
  const timeline = readTimeline(volume.stateData);
  return { ...getHistoryInput(observation), host: member.self.host, epoch: volume.epoch, timeline };
}

function getHistoryInput(observation: Observation): HistoryInput {
  const { member, volume } = observation;
  const { history, isHistoryConfirmed } = volume.stateData ?? {};
  return {
    myid: member.config.ensemble.myid,
    voters: member.voters,
    own: { history, isHistoryConfirmed },
    peers: getValidatedPeers(observation),
  };
}
