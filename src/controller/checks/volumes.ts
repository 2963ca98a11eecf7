/** Refuses a `persistence.expandTo` that the members' volumes cannot get. */
import { CLAIM_PATHS, countBytes, listVolumes, readSizes } from '../../operations/cluster/volume-sizes.ts';
import type { ChartDeclaration } from './declaration.ts';
import type { Observed } from './running.ts';

const ALTERNATIVE = 'replace the volumes ("Move to another StorageClass" in docs/operations.md)';

/** `refusals` has the API server's reason for each PVC. */
export function describeRefusals(refusals: ReadonlyMap<string, string>): string[] {
  const [reason] = refusals.values();
  if (reason === undefined) return [];
  // The wording of the admission plugin PersistentVolumeClaimResize.
  const advice = reason.includes('must support resize')
    ? `Their StorageClass does not allow expansion. Set its allowVolumeExpansion if its driver supports that. Otherwise remove expandTo, and ${ALTERNATIVE}.`
    : 'Correct that, or remove expandTo.';
  return [`Kubernetes refuses to expand the PVCs ${[...refusals.keys()].join(', ')}: ${reason}\n  ${advice}`];
}

export function checkVolumeSizes(wanted: ChartDeclaration, observed: Observed): string[] {
  const { running, persistentvolumeclaims, refusedExpansions } = observed;
  const volumes = listVolumes(running?.pods ?? [], persistentvolumeclaims);
  const shrinking = Object.entries(wanted.expandTo).flatMap(([template, size]) => {
    // A provider may round the capacity up, and a request that is too large may never be met.
    const [smallest] = volumes
      .filter((volume) => volume.template === template)
      .flatMap(({ claim }) => [claim.spec.resources.requests.storage, claim.status.capacity.storage])
      .toSorted((a, b) => countBytes(a) - countBytes(b));
    const isNew = size !== readSizes(running?.voters)[template];
    return isNew && countBytes(size) < countBytes(smallest)
      ? `${wanted.valuePrefix}${CLAIM_PATHS[template]}.expandTo is ${size}, but the PVCs have ${smallest} or more, and cannot shrink. Set at least ${smallest}, or ${ALTERNATIVE}.`
      : [];
  });
  return [...shrinking, ...describeRefusals(refusedExpansions)];
}
