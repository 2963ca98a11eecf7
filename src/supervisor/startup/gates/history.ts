/** Prevents a member with data from joining a quorum of another history, which would overwrite or corrupt that data. */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { createFinding, type Finding } from '../../../findings/finding.ts';
import { tryOrUndefined } from '../../../platform/errors.ts';
import {
  findHistoryConflict,
  type HistoryConflict,
  type HistoryInput,
  type HistoryRecord,
  mustWaitForHistory,
  recordEmptyStart,
} from '../../../quorum/history.ts';
import { isPeerServing } from '../../../quorum/peer.ts';
import type { History } from '../../../storage/history.ts';
import { createHistory } from '../../../storage/io/create-history.ts';
import { getValidatedPeers, hasNoEnsembleData, type Observation, type VolumeState } from '../observation.ts';
import { type Gate, RECHECK } from '../run-gates.ts';

const ORIGIN_TEXTS = {
  empty: 'began with an empty database at',
  restore: 'began with a restore at',
  existing: 'was identified at',
} as const;

export const historyGate: Gate = (observation, refreshCount) => {
  const finding = checkHistory(observation);
  if (finding !== undefined) {
    const { problem: message, remedy } = finding;
    return {
      kind: 'wait',
      wait: { reason: 'history', message, remedy, isReady: false, findings: [finding] },
    };
  }
  // Two members that start together may both have sent their first query before the other opened its health port.
  const { own, peers } = getHistoryInput(observation);
  const mayHaveMissedPeer =
    refreshCount === 0 && !peers.some(isPeerServing) && peers.some(({ status }) => status === undefined);
  if (own.isHistoryConfirmed && mayHaveMissedPeer) return RECHECK;
  return { kind: 'pass', decided: { lastJoinedMs: readLastJoinedMs(observation.volume) } };
};

/** Reports why this member must wait, if its data belongs to another history than that of its peers. */
export function checkHistory(observation: Observation): Finding | undefined {
  const { member, volume } = observation;
  if (hasNoEnsembleData(volume)) return undefined;
  const input = getHistoryInput(observation);
  const conflict = findHistoryConflict(input, readLastJoinedMs(volume));
  if (conflict === undefined || !mustWaitForHistory(input, conflict)) return undefined;
  return createFinding('ZK-PEER-016', {
    subject: member.config.settings.dataDir,
    problem: `${describeConflict(input.own, conflict)}, so this member does not join`,
    remedy:
      'to keep the data of this member, back it up with zk-entrypoint backup, and restore that archive into the ensemble; to discard it and sync from the others, run zk-entrypoint restore --join in this member',
  });
}

/** ZooKeeper rewrites currentEpoch each time that the server joins a quorum (QuorumPeer.setCurrentEpoch). */
function readLastJoinedMs({ epoch, contents }: VolumeState): number | undefined {
  const path = join(contents.listing.data.path, 'currentEpoch');
  return epoch > 0 ? tryOrUndefined(() => statSync(path).mtimeMs) : undefined;
}

export function describeConflict({ history }: HistoryRecord, conflict: HistoryConflict): string {
  const describe = ({ id, origin, since }: History) => `${id} (${ORIGIN_TEXTS[origin]} ${since})`;
  const ownHistory = history === undefined ? 'an older history' : `the history ${describe(history)}`;
  const hosts = conflict.peers.map(({ member }) => member.host).join(', ');
  return `the data of this member belongs to ${ownHistory}, but the data of ${hosts} belongs to the history ${describe(conflict.history)}`;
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
    : input.own;
}

export function getHistoryInput(observation: Observation): HistoryInput {
  const { member, volume } = observation;
  const { history, isHistoryConfirmed } = volume.stateData ?? {};
  return {
    myid: member.config.ensemble.myid,
    voters: member.voters,
    own: { history, isHistoryConfirmed },
    peers: getValidatedPeers(observation),
  };
}
