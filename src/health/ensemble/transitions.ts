/** Recognizes the normal transitions in which an ensemble has no quorum, so that `status` advises no repair. */
import type { Platform } from '../../util/mounts.ts';
import { getEnsembleProgram } from '../../util/platform-advice.ts';
import type { MemberSummary } from './member-summary.ts';
import { getPodName, type PodStates } from './pod-states.ts';

export interface Transition {
  /** Replaces "no quorum" in the first line. Absent once the transition has taken too long, or a member serves. */
  readonly label?: string;
  readonly cause: string;
  readonly next?: { readonly text: string; readonly commands: readonly string[] };
}

/** After this time without a quorum, the problems of the members are shown again. */
const USUAL_DURATION_MS = 300_000;

/** A restore is unfinished until its coordinator has confirmed it to one member. */
export function findRestore(
  members: readonly MemberSummary[],
  nowMs: number,
  platform: Platform,
): Transition | undefined {
  const records = members.flatMap(({ details }) => details?.restore ?? []);
  const epoch = Math.max(
    ...records.map((record) => record.epoch),
    ...members.map(({ details }) => details?.restored ?? 0),
  );
  const latest = records.filter((record) => record.epoch === epoch);
  const [since] = latest.map((record) => record.since).sort();
  if (since === undefined || latest.some(({ isConfirmed }) => isConfirmed)) return undefined;
  const next = {
    text: `wait for ${getEnsembleProgram(platform)} restore or recover; if it was interrupted, run it again`,
    commands: [],
  };
  if (latest.some(({ hasServed }) => hasServed))
    return members.every(({ serves }) => serves)
      ? {
          cause: `A restore began at ${since}. Its data is being served, but the command has not finished.`,
          next,
        }
      : undefined;
  if (members.some(({ serves }) => serves))
    return { cause: `A restore began at ${since}, but some members may still serve the old data.`, next };
  const isLoading = members.some(({ details }) => details?.activity !== undefined);
  return isLoading || nowMs - Date.parse(since) < USUAL_DURATION_MS
    ? { label: 'restoring', cause: `A restore began at ${since}; the members are loading its data.`, next }
    : { cause: `A restore began at ${since}, and its data has not served yet.`, next };
}

/** The members that do not respond may have data, so this promises no new ensemble. */
export function findFirstStart(
  members: readonly MemberSummary[],
  pods: PodStates,
  nowMs: number,
): Transition | undefined {
  const answered = members.filter(({ hasAnswered }) => hasAnswered);
  const missing = members.filter(({ hasAnswered }) => !hasAnswered);
  const isNew = ({ serves, details, waiting }: MemberSummary) =>
    !serves &&
    details?.volume === 'empty' &&
    details.known?.length === 0 &&
    details.restored === undefined &&
    (waiting === undefined || nowMs - Date.parse(waiting.since) < USUAL_DURATION_MS);
  // A pod that is Ready or has failed is not merely starting.
  const isStarting = (member: MemberSummary) => (pods.get(getPodName(member)) ?? 'unready') === 'unready';
  if (pods.size === 0 || missing.length === 0 || !missing.every(isStarting)) return undefined;
  if (!answered.some(({ waiting }) => waiting) || !answered.every(isNew)) return undefined;
  const names = (list: readonly MemberSummary[]) => list.map(({ name }) => name).join(', ');
  return {
    label: 'starting',
    cause: `${names(answered)} ${answered.length === 1 ? 'has no data and waits' : 'have no data and wait'} for Kubernetes to start ${names(missing)}, which is normal for a new ensemble.`,
  };
}
