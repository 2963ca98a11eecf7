/** Tells from a pod's manifest and status whether its deletion destroys data. */
import { EPHEMERAL_VOLUME_TYPES } from '../../manifest/pods/volume-types.ts';
import type { PodStorage } from '../../quorum/restart/pod-listing.ts';
import { ExitCode } from '../../util/exit-codes.ts';
import { type Pod, wasNeverReady } from './resources.ts';

const isEphemeralVolume = (volume: object) => EPHEMERAL_VOLUME_TYPES.some((type) => type in volume);

/** Lists where the volumes that are deleted with the pod are mounted. The supervisor reports which mounts it uses. */
export function listEphemeralMounts({ spec }: Pod): string[] {
  const names = spec.volumes.filter(isEphemeralVolume).map(({ name }) => name);
  return spec.containers
    .flatMap(({ volumeMounts }) => volumeMounts)
    .filter(({ name }) => names.includes(name))
    .map(({ mountPath }) => `/${mountPath.split('/').filter(Boolean).join('/')}`);
}

/** Guesses the storage of a pod whose supervisor does not answer. */
export function classifyStorage(pod: Pod): PodStorage {
  const { volumes } = pod.spec;
  // The chart and the kustomize base call the volume `data`. In other manifests, any volume may have the data.
  const dataVolume = volumes.find(({ name }) => name === 'data');
  const isEphemeral = (dataVolume ? [dataVolume] : volumes).every(isEphemeralVolume);
  if (!isEphemeral) return 'persistent';
  return hasNeverStarted(pod) || wasAlwaysRefused(pod) ? 'unused' : 'ephemeral';
}

function hasNeverStarted({ status }: Pod): boolean {
  return (
    status.phase === 'Pending' &&
    status.containerStatuses.every(
      ({ state, lastState, restartCount }) => state.waiting && !lastState.terminated && restartCount === 0,
    )
  );
}

/** Checks whether the server refuses to start in a pod that has never been Ready. */
function wasAlwaysRefused(pod: Pod): boolean {
  const { containerStatuses } = pod.status;
  return (
    wasNeverReady(pod) &&
    containerStatuses.length > 0 &&
    containerStatuses.every(
      ({ state, lastState }) =>
        !state.running && (state.terminated ?? lastState.terminated)?.exitCode === ExitCode.refused,
    )
  );
}
