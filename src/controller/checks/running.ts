/** Finds the ensemble that an installation or an upgrade would change. */
import { findServerContainer } from '../../operations/cluster/recognize.ts';
import {
  getName,
  getOwner,
  isTerminating,
  type Pod,
  type Resources,
  type StatefulSet,
} from '../../operations/cluster/resources.ts';
import { getObserverSetName } from '../../operations/upgrade-status/release.ts';
import { type ChartDeclaration, getReleaseLabels, NAME_LABEL, RELEASE_LABEL } from './declaration.ts';

type Template = StatefulSet['spec']['template'];

export interface Running {
  /** The name of the voters' StatefulSet, which differs from the wanted one in a rename. */
  readonly name: string;
  /** Undefined after `kubectl delete --cascade=orphan`. */
  readonly voters: StatefulSet | undefined;
  /** The StatefulSets of the voters and the observers, as far as they exist. */
  readonly sets: readonly StatefulSet[];
  readonly pods: readonly Pod[];
  /** The voters' pod template, or else the pods themselves. It has at least one element. */
  readonly templates: readonly Template[];
}

/** Everything that the checks know about the namespace. */
export interface Observed extends Resources {
  /** Undefined for a new ensemble. */
  readonly running: Running | undefined;
  /** For each member that has answered, whether it has read the generated password. */
  readonly hasPassword: ReadonlyMap<string, boolean>;
  /** For each PVC that a dry run could not expand, the API server's reason. */
  readonly refusedExpansions: ReadonlyMap<string, string>;
}

/** The StatefulSet that has this pod, or that would adopt it. */
function getSetName(pod: Pod): string {
  return getName(pod).replace(/-\d+$/, '');
}

/** Returns undefined if no member runs or is about to. Leftovers of an uninstalled release do not count. */
export function findRunning(
  wanted: ChartDeclaration,
  { statefulsets, pods: allPods }: Pick<Resources, 'statefulsets' | 'pods'>,
): Running | undefined {
  const existing = statefulsets.filter(({ metadata }) => metadata.deletionTimestamp === '');
  // The garbage collector is about to delete a pod whose StatefulSet is gone.
  const staying = allPods.filter(
    (pod) =>
      existing.some((set) => getName(set) === getOwner(pod)) ||
      (pod.metadata.ownerReferences.length === 0 && !isTerminating(pod) && /-\d+$/.test(getName(pod))),
  );
  const describe = (name: string): Running | undefined => {
    const names = [name, getObserverSetName(name)];
    const voters = existing.find((set) => getName(set) === name);
    const isOwn = ({ metadata }: Template, setName: string) =>
      setName === name || (names.includes(setName) && metadata.labels[RELEASE_LABEL] === wanted.release);
    const sets = existing.filter((set) => isOwn(set.spec.template, getName(set)));
    const pods = staying.filter((pod) => isOwn(pod, getSetName(pod)));
    const templates = voters ? [voters.spec.template] : [...pods, ...sets.map(({ spec }) => spec.template)];
    return templates.length === 0 ? undefined : { name, voters, sets, pods, templates };
  };
  const predecessor = [
    ...existing.map((set) => ({ name: getName(set), template: set.spec.template })),
    ...staying.map((pod) => ({ name: getSetName(pod), template: pod })),
  ].find(({ template }) => isVoterOf(wanted, template));
  return describe(wanted.name) ?? (predecessor && describe(predecessor.name));
}

/** nameOverride may have changed too. But in a parent chart, another name can belong to a second ensemble. */
function isVoterOf(wanted: ChartDeclaration, { metadata: { labels } }: Template): boolean {
  return (
    labels[RELEASE_LABEL] === wanted.release &&
    labels['app.kubernetes.io/component'] === 'zookeeper' &&
    (wanted.valuePrefix === '' || labels[NAME_LABEL] === getReleaseLabels(wanted)[NAME_LABEL])
  );
}

/** The ConfigMap that has the settings of the last applied revision. */
export function getSettingsName(name: string): string {
  return `${name}-config`;
}

/** Returns the variables of a member. Those that come from a Secret are empty. */
export function readVariables(
  template: Template,
  { running, configmaps }: Observed,
): Readonly<Record<string, string>> {
  const container = findServerContainer(template);
  const name = getSettingsName(running?.name ?? '');
  // With extraEnvVarsCM or extraEnvVarsSecret, the settings are in a copy of that ConfigMap.
  const isInConfigMap = JSON.stringify(container?.envFrom ?? []).includes(`"${name}-`);
  return {
    ...(isInConfigMap && configmaps.find((configMap) => getName(configMap) === name)?.data),
    ...Object.fromEntries((container?.env ?? []).map((entry) => [entry.name, String(entry['value'] ?? '')])),
  };
}

/** Lists the volumes of a pod that come from the claim templates of its StatefulSet. */
export function listOwnClaims(pod: Pod): string[] {
  return pod.spec.volumes
    .filter(
      ({ name, persistentVolumeClaim }) => persistentVolumeClaim?.claimName === `${name}-${getName(pod)}`,
    )
    .map(({ name }) => name);
}
