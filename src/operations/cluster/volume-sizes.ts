/** Compares the members' PVCs with the sizes that `persistence.expandTo` asks for. The claim templates cannot change. */
import * as v from 'valibot';
import { parseMemoryQuantity } from '../../manifest/objects/yaml-value.ts';
import { escapeControlChars } from '../../util/escape.ts';
import { parseJson } from '../../util/json.ts';
import { formatCommand, ignoreFailure, type Session } from '../session.ts';
import { type Claim, findCondition, getName, getOwner, type Pod, type StatefulSet } from './resources.ts';

const SIZES_ANNOTATION = 'zk-entrypoint/expand-to';
const QUERY_TIMEOUT_MS = 10_000;
/** The kubelet grows a mounted file system within about two minutes, unless the driver needs a new mount. */
const REMOUNT_DELAY_MS = 300_000;

/** Sizes by the name of the claim template. */
export const SizesSchema = v.record(v.string(), v.string());
export type Sizes = v.InferOutput<typeof SizesSchema>;

/** The values of each claim template. */
export const CLAIM_PATHS: Readonly<Record<string, string>> = {
  data: 'persistence',
  'data-log': 'persistence.dataLogDir',
};

export interface MemberVolume {
  readonly pod: Pod;
  /** The name of the claim template. */
  readonly template: string;
  readonly claim: Claim;
}

export interface Expansion extends MemberVolume {
  readonly size: string;
}

/** Returns NaN, which is neither smaller nor larger than anything, if there is no size. */
export function countBytes(size: string | undefined): number {
  return parseMemoryQuantity(size ?? '') ?? Number.NaN;
}

export function readSizes(set: StatefulSet | undefined): Sizes {
  const sizes = parseJson(set?.metadata.annotations[SIZES_ANNOTATION] ?? '');
  return v.is(SizesSchema, sizes) ? sizes : {};
}

/** Lists the PVCs that come from the claim templates. Kubernetes can expand only those that are bound. */
export function listVolumes(pods: readonly Pod[], claims: readonly Claim[]): MemberVolume[] {
  return pods.flatMap((pod) =>
    pod.spec.volumes.flatMap(({ name: template }) => {
      const claim = claims.find((each) => getName(each) === `${template}-${getName(pod)}`);
      return claim?.status.phase === 'Bound' && claim.metadata.deletionTimestamp === ''
        ? [{ pod, template, claim }]
        : [];
    }),
  );
}

/** Lists the PVCs that have neither requested nor got their size yet. */
export function listExpansions(volumes: readonly MemberVolume[], sizes: Sizes): Expansion[] {
  return volumes.flatMap((volume) => {
    const { spec, status } = volume.claim;
    const size = sizes[volume.template] ?? '';
    const isSmaller = [spec.resources.requests, status.capacity].every(
      ({ storage }) => countBytes(storage) < countBytes(size),
    );
    return isSmaller ? [{ ...volume, size }] : [];
  });
}

/** Checks whether the file system grows only in a new pod. A pod that is newer than the condition has already tried. */
export function needsRemount({ pod, claim }: MemberVolume, nowMs: number): boolean {
  const pending = findCondition(claim, 'FileSystemResizePending');
  const sinceMs = pending?.status === 'True' ? Date.parse(pending.lastTransitionTime) : Number.NaN;
  return nowMs - sinceMs >= REMOUNT_DELAY_MS && Date.parse(pod.metadata.creationTimestamp) < sinceMs;
}

/** Returns the lines for `status` about the volumes that are still growing. */
export async function describeGrowingVolumes(
  session: Session,
  pods: readonly Pod[],
  statefulSets: readonly StatefulSet[],
): Promise<string[]> {
  const found = await session.cluster
    .get(['persistentvolumeclaims'], { timeoutMs: QUERY_TIMEOUT_MS })
    .catch(ignoreFailure);
  return listVolumes(pods, found?.persistentvolumeclaims ?? []).flatMap((volume) => {
    const { pod, claim } = volume;
    const sizes = readSizes(statefulSets.find((set) => getName(set) === getOwner(pod)));
    const [expansion] = listExpansions([volume], sizes);
    const [capacity, request] = [claim.status.capacity.storage, claim.spec.resources.requests.storage];
    if (expansion !== undefined)
      return `The PVC ${getName(claim)} has ${capacity}, and the controller has not requested ${expansion.size} yet. If that lasts, its log says why.`;
    if (!(countBytes(capacity) < countBytes(request))) return [];
    const growing = `The PVC ${getName(claim)} is growing from ${capacity} to ${request}.`;
    if (needsRemount(volume, session.now()))
      return `${growing} It must be mounted again. Without the controller, run: ${formatCommand(session, `kubectl zk restart ${getName(pod)}`)}`;
    const error = claim.status.conditions.find(({ type }) => type.endsWith('ResizeError'));
    return error === undefined ? growing : `${growing} That has failed: ${escapeControlChars(error.message)}`;
  });
}
