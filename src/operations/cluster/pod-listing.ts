/** Writes the records that `plan-restart` and `plan-replace-volume` read (src/quorum/restart/pod-listing.ts and volume-listing.ts). */
import { classifyStorage, listEphemeralMounts } from './pod-storage.ts';
import { APP_LABEL } from './recognize.ts';
import { findCondition, getName, getOwner, type Pod, type Resources, type StatefulSet } from './resources.ts';

type Field = string | number | undefined | readonly (string | undefined)[];

export function formatRecord(...fields: readonly Field[]): string {
  return fields
    .map((field) => (typeof field === 'object' ? field.filter(Boolean).join(' ') : field))
    .join('|');
}

export function formatPodRecord(pod: Pod): string {
  const { metadata, spec, status } = pod;
  const ready = findCondition(pod, 'Ready');
  return formatRecord(
    'pod',
    metadata.name,
    getOwner(pod),
    spec.subdomain,
    metadata.labels[APP_LABEL],
    status.phase,
    metadata.deletionTimestamp,
    ready?.status,
    metadata.uid,
    status.podIP,
    metadata.labels['controller-revision-hash'],
    ready?.lastTransitionTime,
    status.containerStatuses.map(({ state }) => (state.waiting ?? state.terminated)?.reason),
    classifyStorage(pod),
    listEphemeralMounts(pod).map(encodeURI),
  );
}

export function formatSetRecord({ metadata, spec, status }: StatefulSet): string {
  return formatRecord(
    'set',
    metadata.name,
    spec.serviceName,
    spec.replicas,
    spec.ordinals.start,
    spec.updateStrategy.type,
    spec.updateStrategy.rollingUpdate.partition,
    status.updateRevision,
    spec.minReadySeconds,
    metadata.generation,
    status.observedGeneration,
  );
}

export function formatVolumeRecords({ pods, statefulsets, persistentvolumeclaims }: Resources): string[] {
  return [
    ...pods.map((pod) => {
      const claims = pod.spec.volumes.map(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName);
      return formatRecord('user', getName(pod), pod.spec.nodeName, claims);
    }),
    ...persistentvolumeclaims.map(({ metadata: { name, uid, deletionTimestamp, creationTimestamp }, spec }) =>
      formatRecord('claim', name, uid, deletionTimestamp, spec.storageClassName ?? '', creationTimestamp),
    ),
    ...statefulsets.map(({ metadata, spec: { volumeClaimTemplates, template } }) => {
      const mounts = template.spec.containers.flatMap(({ volumeMounts }) => volumeMounts);
      return formatRecord(
        'templates',
        metadata.name,
        volumeClaimTemplates.map(getName),
        volumeClaimTemplates.map(({ spec }) => spec.storageClassName ?? ''),
        mounts.map(({ name }) => name),
        mounts.map(({ mountPath }) => mountPath),
      );
    }),
  ];
}
