import { readRecords } from './pod-listing.ts';

export interface ListedClaim {
  readonly name: string;
  readonly uid: string;
  /** True if the PVC has been deleted. It remains until no pod on a node uses it. */
  readonly isTerminating: boolean;
  readonly storageClass: string;
  /** NaN if unknown. */
  readonly createdAtMs: number;
}

/** The volumeClaimTemplates of a StatefulSet, and where its containers mount their volumes. */
interface ListedTemplates {
  readonly statefulSet: string;
  readonly names: readonly string[];
  readonly storageClasses: readonly string[];
  readonly mounts: readonly { readonly volume: string; readonly path: string }[];
}

interface ClaimUser {
  readonly pod: string;
  readonly isScheduled: boolean;
  readonly claims: readonly string[];
}

/** The storage in the namespace, as `kubectl zk replace-volume` reports it. */
export interface VolumeListing {
  readonly claims: readonly ListedClaim[];
  readonly templates: readonly ListedTemplates[];
  readonly users: readonly ClaimUser[];
  /** Undefined if the user may not list StorageClasses. */
  readonly storageClasses: readonly string[] | undefined;
}

/** Parses the records that `kubectl zk replace-volume` adds to the listing of the pods. */
export function parseVolumeListing(text: string): VolumeListing {
  const splitWords = (list = '') => list.split(' ').filter(Boolean);
  const [classes] = readRecords(text, 'classes');
  return {
    claims: readRecords(text, 'claim').map(
      ([name = '', uid = '', deletedAt = '', storageClass = '', createdAt = '']) => ({
        name,
        uid,
        isTerminating: deletedAt !== '',
        storageClass,
        createdAtMs: Date.parse(createdAt),
      }),
    ),
    templates: readRecords(text, 'templates').map(
      ([statefulSet = '', names, storageClasses, volumes, paths = '']) => {
        const mountPaths = paths.split(/ (?=\/)/);
        return {
          statefulSet,
          names: splitWords(names),
          storageClasses: splitWords(storageClasses),
          mounts: splitWords(volumes).map((volume, index) => ({ volume, path: mountPaths[index] ?? '' })),
        };
      },
    ),
    users: readRecords(text, 'user').map(([pod = '', node = '', claims]) => ({
      pod,
      isScheduled: node !== '',
      claims: splitWords(claims),
    })),
    storageClasses: classes && splitWords(classes[0]),
  };
}

/** Returns the names of the PVCs that a StatefulSet creates for one of its pods. */
export function listClaimNames({ templates }: VolumeListing, statefulSet: string, pod: string): string[] {
  const names = templates.find((entry) => entry.statefulSet === statefulSet)?.names ?? [];
  return names.map((name) => `${name}-${pod}`);
}
