/** Describes the data of a member on hold, so that others can tell whether it differs from their own. */
import { compareCopies, type DataCopy } from './data-copy.ts';
import { readTimeline } from './reach.ts';
import { getRestoreRecord } from './restore-record.ts';
import type { StateFileData } from './state-file.ts';
import type { Timeline } from './timeline.ts';

/** What a member on hold reports about its data in /status. */
export interface HeldData {
  /** The epoch of the restore from which the data descends, or 0. */
  readonly restored: number;
  /** The id of the data's history. */
  readonly history?: string | undefined;
  /** False while that id is provisional. Absent in earlier versions. */
  readonly isHistoryConfirmed?: boolean | undefined;
  readonly timeline?: Timeline | undefined;
  /** When the data was restored, if this member has not served it yet. Absent in earlier versions. */
  readonly unservedSince?: string | undefined;
  /** True if the data was just restored, or if the member has found that the others serve different data. */
  readonly isDifferent: boolean;
}

export function describeHeldData(stateData: StateFileData | undefined, currentEpoch: number): HeldData {
  const restore = getRestoreRecord(stateData, currentEpoch);
  const isUnserved = restore?.hasServed === false;
  return {
    restored: restore?.epoch ?? 0,
    history: stateData?.history?.id,
    isHistoryConfirmed: stateData?.isHistoryConfirmed,
    timeline: readTimeline(stateData),
    unservedSince: isUnserved ? stateData?.history?.since : undefined,
    isDifferent: isUnserved || stateData?.hasDiverged === true,
  };
}

export function toDataCopy({ history, timeline, restored }: HeldData): DataCopy {
  return { history: history === undefined ? undefined : { id: history }, timeline, restored };
}

/** Checks whether a peer is known to have just another replica of the local data. */
export function isSameData(
  peer: HeldData | undefined,
  local: HeldData & { readonly epoch: number },
): boolean {
  if (peer === undefined || peer.isDifferent || local.isDifferent || peer.restored > local.epoch)
    return false;
  return !compareCopies(toSettledCopy(local), toSettledCopy(peer)).conflict;
}

/** Replicas of the same data can have no id, or different ones, until the members have agreed on one. */
function toSettledCopy(data: HeldData): DataCopy {
  return toDataCopy(data.isHistoryConfirmed === false ? { ...data, history: undefined } : data);
}
