/** Helm applies a StatefulSet after most other objects, so an upgrade that the API server rejects has already changed those. */
import { getName, type Pod, type StatefulSet } from '../../operations/cluster/resources.ts';
import { CLAIM_PATHS, countBytes } from '../../operations/cluster/volume-sizes.ts';
import { isObject, parseJson } from '../../util/json.ts';
import { type ChartDeclaration, KEEP_VALUES, NAME_LABEL } from './declaration.ts';
import { listOwnClaims, type Observed } from './running.ts';

const RECORD_ANNOTATION = 'zk-entrypoint/immutable-values';

/** Values by their path. */
type Values = Readonly<Record<string, unknown>>;

/**
 * Returns the values that would give the members the volumes that they have, where the wanted ones do not. `claims` are the
 * volumes for which each member has a PVC of its own.
 */
function findVolumeValues(
  { storage }: ChartDeclaration,
  claims: readonly string[],
  { volumes }: Pod['spec'],
): Values {
  const wantsClaims = storage.enabled && storage.existingClaim === '';
  if (!claims.includes('data')) {
    const claim = volumes.find(({ name }) => name === 'data')?.persistentVolumeClaim;
    if (claim === undefined) return wantsClaims ? { 'persistence.enabled': false } : {};
    if (!storage.enabled) return { 'persistence.enabled': true };
    return wantsClaims ? { 'persistence.existingClaim': claim.claimName } : {};
  }
  if (!storage.enabled) return { 'persistence.enabled': true };
  if (!wantsClaims) return { 'persistence.existingClaim': '' };
  const hasLogVolume = claims.includes('data-log');
  return hasLogVolume === storage.hasLogVolume ? {} : { 'persistence.dataLogDir.enabled': hasLogVolume };
}

/** Without a StatefulSet, every field can change, but the members still must not lose a PVC. */
function findOrphanValues(wanted: ChartDeclaration, pod: Pod | undefined): Values {
  const data = pod?.spec.volumes.find(({ name }) => name === 'data')?.persistentVolumeClaim;
  if (pod === undefined || data === undefined || data.claimName === wanted.storage.existingClaim) return {};
  return findVolumeValues(wanted, listOwnClaims(pod), pod.spec);
}

/** Returns the values that the immutable fields stand for. */
function readFields({ spec }: StatefulSet): Values {
  const claims = spec.volumeClaimTemplates.flatMap(({ metadata, spec: claim }) => {
    const path = CLAIM_PATHS[metadata.name];
    if (path === undefined) return [];
    const fields = {
      size: claim.resources.requests.storage,
      // The chart writes the empty class as `-`.
      storageClass: claim.storageClassName === '' ? '-' : (claim.storageClassName ?? ''),
      selector: claim.selector,
      ...(metadata.name === 'data' && {
        accessModes: claim.accessModes,
        labels: metadata.labels,
        annotations: metadata.annotations,
      }),
    };
    return Object.entries(fields).map(([key, value]) => [`${path}.${key}`, value]);
  });
  const nameOverride = spec.selector.matchLabels[NAME_LABEL];
  return {
    podManagementPolicy: spec.podManagementPolicy,
    ...(nameOverride !== undefined && { nameOverride }),
    ...Object.fromEntries(claims),
  };
}

/** Formats a value so that equal ones have the same text. The chart leaves out those that are empty. */
function normalize(value: unknown): string {
  const sortKeys = (_: string, part: unknown) =>
    isObject(part) ? Object.fromEntries(Object.entries(part).toSorted()) : part;
  return JSON.stringify(value ?? '', sortKeys).replace(/^\{\}$/, '""');
}

function fitsField(path: string, field: unknown, value: unknown, recorded: unknown): boolean {
  // The API server rewrites a size, as from `1.5Gi` to `1536Mi`.
  if (path.endsWith('.size'))
    return field === value || Math.round(countBytes(String(field))) === Math.round(countBytes(String(value)));
  if (!/\.(labels|annotations)$/.test(path)) return normalize(field) === normalize(value);
  // Keys that never came from the values are the work of a post-renderer.
  const [has, wants, had] = [field, value, recorded].map((map) => (isObject(map) ? map : {}));
  return Object.keys({ ...had, ...wants }).every((key) => has?.[key] === wants?.[key]);
}

/**
 * Returns the values that the fields require, where the wanted ones differ. A value that is still as the StatefulSet has recorded
 * it changes nothing, whatever a post-renderer or an admission policy has made of its field.
 */
function findFieldValues({ immutable }: ChartDeclaration, set: StatefulSet): Values {
  const parsed = parseJson(set.metadata.annotations[RECORD_ANNOTATION] ?? '');
  const record = isObject(parsed) ? parsed : undefined;
  const changed = Object.entries(readFields(set)).filter(([path, field]) => {
    const isUnchanged = record !== undefined && normalize(record[path]) === normalize(immutable[path]);
    return !isUnchanged && !fitsField(path, field, immutable[path], record?.[path]);
  });
  return Object.fromEntries(changed);
}

/** Names the value that grows a volume, if the user has tried its `size`. */
function describeExpansion(
  { immutable, valuePrefix, isManaged }: ChartDeclaration,
  values: Values,
): string[] {
  const needs = isManaged ? '' : `, which needs ${valuePrefix}managedUpgrades.enabled`;
  return Object.entries(values)
    .filter(
      ([path, size]) =>
        path.endsWith('.size') && countBytes(String(size)) < countBytes(String(immutable[path])),
    )
    .map(
      ([path]) =>
        `  To grow the volumes, also set ${valuePrefix}${path.replace(/size$/, 'expandTo')}=${immutable[path]}${needs}.`,
    );
}

function describeSteps(set: StatefulSet, paths: string): string {
  return [
    '  To change them:',
    '  1. Delete only the StatefulSet. Its pods keep running.',
    `       kubectl -n ${set.metadata.namespace} delete statefulset ${getName(set)} --cascade=orphan`,
    '  2. Run this upgrade again.',
    paths.includes('persistence') &&
      '  3. The existing PVCs do not change. Expand them, or replace them one at a time ("Expand a volume" and "Move to another StorageClass" in docs/operations.md).',
    paths.includes('nameOverride') &&
      '  Then delete the old pods one at a time ("Change selectors or PVC templates" in docs/migration.md).',
  ]
    .filter(Boolean)
    .join('\n');
}

export function checkImmutableFields(wanted: ChartDeclaration, { running }: Observed): string[] {
  if (running?.name !== wanted.name) return [];
  const describe = (values: Values, effect: string, describeWayOn: (paths: string) => string): string[] => {
    const paths = Object.keys(values).join(', ');
    const lines = Object.entries(values).map(
      ([path, value]) => `    ${wanted.valuePrefix}${path}: ${JSON.stringify(value)}`,
    );
    const problem = `${paths} would change ${effect}. To leave them as they are, ${KEEP_VALUES}, or set:`;
    return paths === ''
      ? []
      : [[problem, ...lines, ...describeExpansion(wanted, values), describeWayOn(paths)].join('\n')];
  };
  const { voters, sets, pods } = running;
  const volumeValues = voters
    ? findVolumeValues(wanted, voters.spec.volumeClaimTemplates.map(getName), voters.spec.template.spec)
    : findOrphanValues(wanted, pods[0]);
  const volumeProblems = describe(
    volumeValues,
    "the members' volumes",
    () =>
      '  The data would not move to the other volumes. To change them, take a backup, and restore it into a new release (docs/backup.md).',
  );
  if (volumeProblems.length > 0) return volumeProblems;
  return sets
    .filter((set) => set === voters || wanted.observers > 0)
    .flatMap((set) =>
      describe(findFieldValues(wanted, set), `immutable fields of the StatefulSet ${getName(set)}`, (paths) =>
        describeSteps(set, paths),
      ),
    );
}
