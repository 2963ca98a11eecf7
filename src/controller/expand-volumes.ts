/** Grows the members' PVCs. It runs beside the rollout, which cannot finish while a full disk keeps a member down. */
import { isOutdated } from '../operations/cluster/outdated-pods.ts';
import { getName, isReady, isTerminating, type Pod } from '../operations/cluster/resources.ts';
import { isRunning } from '../operations/cluster/select-ensemble.ts';
import {
  type Expansion,
  listExpansions,
  listVolumes,
  type MemberVolume,
  needsRemount,
  readSizes,
} from '../operations/cluster/volume-sizes.ts';
import { restart } from '../operations/restart.ts';
import { type ChangeOptions, ignoreFailure, NoAnswerError, type Session } from '../operations/session.ts';
import { loadRelease, type Release } from '../operations/upgrade-status/release.ts';

const POLL_INTERVAL_MS = 10_000;

export interface VolumeSession extends Session {
  readonly cluster: Session['cluster'] & {
    mergePatch(
      type: 'persistentvolumeclaims',
      name: string,
      patch: object,
      options?: ChangeOptions,
    ): Promise<void>;
  };
}

/** Returns the API server's reason for each PVC that it refuses to expand. Only it knows the StorageClass and the quotas. */
export async function requestExpansions(
  { cluster, print }: VolumeSession,
  expansions: readonly Expansion[],
  { isDryRun = false } = {},
): Promise<Map<string, string>> {
  const refusals = new Map<string, string>();
  for (const { claim, size } of expansions) {
    const patch = { spec: { resources: { requests: { storage: size } } } };
    try {
      await cluster.mergePatch('persistentvolumeclaims', getName(claim), patch, { isDryRun });
      if (!isDryRun) print(`expanding the PVC ${getName(claim)} to ${size}`);
    } catch (error) {
      ignoreFailure(error);
      const { message } = error as Error;
      // The API server may not have seen a new Role yet, so the caller retries.
      if (error instanceof NoAnswerError || /is forbidden: User/.test(message)) throw error;
      refusals.set(getName(claim), message);
    }
  }
  return refusals;
}

/** Returns undefined unless the release asks for larger volumes. Only then does the Role allow listing the PVCs. */
export async function observeVolumes(session: Session, name: string) {
  const { statefulsets } = await session.cluster.get(['statefulsets'], { names: [name] });
  const sizes = readSizes(statefulsets.find((set) => getName(set) === name));
  const release = Object.keys(sizes).length > 0 ? await loadRelease(session, name) : undefined;
  if (release === undefined) return undefined;
  const { persistentvolumeclaims } = await session.cluster.get(['persistentvolumeclaims']);
  const volumes = listVolumes(release.ensemble.pods, persistentvolumeclaims);
  return { release, volumes, expansions: listExpansions(volumes, sizes) };
}

/** Replaces the pods whose file system grows only when it is mounted again. */
async function remount(
  session: Session,
  { ensemble, voters, sets, pausedSets }: Release,
  volumes: readonly MemberVolume[],
  timeoutMs: number,
): Promise<void> {
  const isDue = (pod: Pod) =>
    volumes.some((volume) => volume.pod === pod && needsRemount(volume, session.now()));
  // Only the rollout decides whether a pod may get a new template.
  const pods = ensemble.pods.filter((pod) => isDue(pod) && !isTerminating(pod) && !isOutdated(pod, sets));
  if (pausedSets.length > 0) return;
  // These are not part of any quorum.
  for (const { metadata } of pods.filter((pod) => !isRunning(session, pod))) {
    session.print(`deleting ${metadata.name}, which is down, so that its volume grows`);
    await session.cluster.delete('pods', [metadata.name], { uid: metadata.uid });
  }
  const [next] = pods;
  if (next === undefined || !ensemble.pods.every(isReady)) return;
  session.print(`restarting ${getName(next)}, so that its volume grows`);
  await restart(session, getName(next), {
    timeout: timeoutMs,
    isUnattended: true,
    async shouldEnd() {
      const current = await loadRelease(session, getName(voters));
      return current === undefined || current.pausedSets.length > 0 || isOutdated(next, current.sets);
    },
  });
}

/** Runs until it is interrupted, because members that are added later get PVCs of the original size. */
export async function expandVolumes(session: VolumeSession, name: string, timeoutMs: number): Promise<never> {
  const expand = async (): Promise<string[]> => {
    const observed = await observeVolumes(session, name);
    if (observed === undefined) return [];
    const refusals = await requestExpansions(session, observed.expansions);
    await remount(session, observed.release, observed.volumes, timeoutMs);
    return [...refusals.values()];
  };
  for (let previous: string[] = []; ; await session.sleep(POLL_INTERVAL_MS)) {
    const errors = await expand().catch((error) => ignoreFailure(error) ?? [String(error.message)]);
    for (const error of errors) if (!previous.includes(error)) session.print(`error: ${error}`);
    previous = errors;
  }
}
