/** A StatefulSet as `kubectl zk restart` reports it. */
export interface ListedStatefulSet {
  readonly name: string;
  readonly serviceName: string;
  /** The names of the pods that the StatefulSet should have. */
  readonly podNames: readonly string[];
  /**
   * The names of the pods that should run `updateRevision`. These are all pods, unless the update strategy
   * sets a partition.
   */
  readonly updatedPodNames: readonly string[];
  readonly updateRevision: string;
  readonly isRollingUpdate: boolean;
  readonly minReadyMs: number;
  /**
   * True if the StatefulSet controller has processed the latest spec (observedGeneration equals generation).
   * Until then, `updateRevision` may be outdated.
   */
  readonly isLatestSpecObserved: boolean;
}

const POD_STORAGE = ['persistent', 'ephemeral', 'unused'] as const;

/** An `ephemeral` volume is deleted with its pod. So is an `unused` one, but no server has served from it. */
export type PodStorage = (typeof POD_STORAGE)[number];

/** A pod as `kubectl zk restart` reports it. */
export interface ListedPod {
  readonly name: string;
  readonly statefulSet: string;
  readonly serviceName: string;
  readonly uid: string;
  /** Empty until the pod has an address. */
  readonly ip: string;
  readonly revision: string;
  readonly isTerminating: boolean;
  /** When the pod became Ready, in epoch milliseconds, or undefined if it is not Ready. */
  readonly readySinceMs: number | undefined;
  /** When the pod stopped being Ready, or was created. Undefined if it is Ready, or the time is unknown. */
  readonly unreadySinceMs?: number | undefined;
  /** Where the pod seems to have its data. Earlier plugins do not report it. */
  readonly storage?: PodStorage | undefined;
  /** The URI-encoded mount paths of the volumes that are deleted with the pod. Earlier plugins do not report them. */
  readonly ephemeralMounts?: readonly string[] | undefined;
  /**
   * Why a container of the pod is not running, such as `CrashLoopBackOff` or `Pending`. Empty if all
   * containers are running.
   */
  readonly notRunningReason: string;
}

export interface PodListing {
  readonly statefulSets: readonly ListedStatefulSet[];
  readonly pods: readonly ListedPod[];
  /** The uids of the pods that existed when the command began. `replace-volume` adds those of the PVCs. */
  readonly initialUids: ReadonlySet<string>;
  /** The names of the pods that this restart has deleted so far. */
  readonly deletedPodNames: readonly string[];
  /** True if the plugin will not carry out the step, so that no stop must be announced. */
  readonly isDryRun?: boolean;
  /** True in a managed upgrade, whose user cannot add a flag. */
  readonly isUnattended?: boolean;
}

/**
 * Parses the list of StatefulSets and pods that the plugin sends. It has one record per line,
 * with fields separated by `|`. Returns undefined if the input is truncated.
 *
 * The plugin and the image can have different versions. Unknown records are therefore ignored, and new fields
 * must be added at the end of a record.
 */
export function parsePodListing(text: string): PodListing | undefined {
  const recordsOfKind = (kind: string) => readRecords(text, kind);
  const valuesOfKind = (kind: string) =>
    recordsOfKind(kind).flatMap(([list = '']) => list.split(' ').filter(Boolean));
  if (recordsOfKind('end').length === 0) return undefined;
  return {
    statefulSets: recordsOfKind('set').map(parseStatefulSet),
    pods: recordsOfKind('pod').map(parsePod),
    initialUids: new Set(valuesOfKind('initial')),
    deletedPodNames: valuesOfKind('deleted'),
    ...(recordsOfKind('dry-run').length > 0 && { isDryRun: true }),
    ...(recordsOfKind('unattended').length > 0 && { isUnattended: true }),
  };
}

/** Returns the fields of each record of one kind. */
export function readRecords(text: string, kind: string): string[][] {
  const records = text.split('\n').map((line) => line.split('|'));
  return records.filter(([recordKind]) => recordKind === kind).map((fields) => fields.slice(1));
}

function parseStatefulSet(fields: readonly string[]): ListedStatefulSet {
  const [
    name = '',
    serviceName = '',
    replicas,
    firstOrdinal,
    strategy,
    partition,
    updateRevision = '',
    minReadySeconds,
    generation,
    observedGeneration,
  ] = fields;
  const parseCount = (field: string | undefined) => Number(field) || 0;
  const podNames = Array.from(
    { length: parseCount(replicas) },
    (_, index) => `${name}-${parseCount(firstOrdinal) + index}`,
  );
  return {
    name,
    serviceName,
    podNames,
    updatedPodNames: podNames.slice(parseCount(partition)),
    updateRevision,
    isRollingUpdate: strategy !== 'OnDelete',
    minReadyMs: parseCount(minReadySeconds) * 1_000,
    isLatestSpecObserved: generation === observedGeneration,
  };
}

function parsePod(fields: readonly string[]): ListedPod {
  const [
    name = '',
    statefulSet = '',
    serviceName = '',
    _app,
    phase = '',
    deletedAt = '',
    readyStatus,
    uid = '',
    ip = '',
    revision = '',
    readySince = '',
    containerReasons = '',
    storage,
    ephemeralMounts,
  ] = fields;
  return {
    name,
    statefulSet,
    serviceName,
    uid,
    ip,
    revision,
    isTerminating: deletedAt !== '',
    readySinceMs: readyStatus === 'True' ? Date.parse(readySince) || 0 : undefined,
    unreadySinceMs: readyStatus === 'False' ? Date.parse(readySince) || undefined : undefined,
    storage: POD_STORAGE.find((value) => value === storage),
    ephemeralMounts: ephemeralMounts?.split(' '),
    notRunningReason: containerReasons.trim() || (phase === 'Running' ? '' : phase),
  };
}
