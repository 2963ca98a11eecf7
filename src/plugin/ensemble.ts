/** Decides which ensemble a command applies to, and in which pods it can run. */
import { CliError, ExitCode } from '../util/exit-codes.ts';
import { getName, getOwner, isReady, isTerminating, type Pod, type StatefulSet } from './resources.ts';
import { ForbiddenError, ignoreFailure, type Session } from './session.ts';

/** The StatefulSets that share a headless Service. */
export interface Ensemble {
  readonly service: string;
  /** The StatefulSet that the user has named, or else that of the voters. */
  readonly statefulSet: string;
  /** Set if the user has named a pod. It need not exist at the moment. */
  readonly namedPod: string | undefined;
  readonly pods: readonly Pod[];
  /** A StatefulSet of each other ensemble in the namespace. */
  readonly others: readonly string[];
}

export const APP_LABEL = 'app.kubernetes.io/name';

export function hasZooKeeperLabel({ metadata }: Pod): boolean {
  return metadata.labels[APP_LABEL] === 'zookeeper';
}

export function getService(pod: Pod): string {
  return pod.spec.subdomain || getOwner(pod) || getName(pod);
}

/** Lists the pods of the namespace. A user who may not do that can still name a pod. */
export async function listPods({ cluster }: Session, name: string | undefined) {
  try {
    return { pods: (await cluster.get(['pods'])).pods, isComplete: true };
  } catch (error) {
    if (!(error instanceof ForbiddenError) || name === undefined) throw error;
    const named = await cluster.get(['pods'], { names: [name] }).catch(ignoreFailure);
    if (!named?.pods.length) throw error;
    return { pods: named.pods, isComplete: false };
  }
}

/** Without a name, returns the first ensemble whose pods have the ZooKeeper label, preferably one with a Ready pod. */
export function findEnsemble(
  name: string | undefined,
  pods: readonly Pod[],
  statefulSets: readonly StatefulSet[] = [],
): Ensemble | undefined {
  const labeled = pods
    .filter((pod) => getOwner(pod) !== '' && hasZooKeeperLabel(pod))
    .toSorted((a, b) => +isObserver(a) - +isObserver(b) || +isReady(b) - +isReady(a));
  const describe = (service: string, statefulSet: string, namedPod?: string): Ensemble => {
    const others = labeled.filter((pod) => getService(pod) !== service);
    return {
      service,
      statefulSet,
      namedPod,
      pods: pods.filter((pod) => getService(pod) === service && (getOwner(pod) || getName(pod) === name)),
      others: others
        .filter((pod) => pod === others.find((other) => getService(other) === getService(pod)))
        .map(getOwner),
    };
  };
  if (name === undefined) {
    if (labeled[0] !== undefined) return describe(getService(labeled[0]), getOwner(labeled[0]));
    // A single server can also run without a StatefulSet.
    const single = pods.find((pod) => hasZooKeeperLabel(pod) && pod.status.phase === 'Running');
    return single && findEnsemble(getName(single), pods);
  }
  const findService = (set: string) => {
    const pod = pods.find((candidate) => getOwner(candidate) === set);
    const spec = statefulSets.find((candidate) => getName(candidate) === set)?.spec;
    return pod === undefined ? spec && (spec.serviceName || set) : getService(pod);
  };
  const pod = pods.find((candidate) => getName(candidate) === name);
  if (pod !== undefined) return describe(getService(pod), getOwner(pod), name);
  const service = findService(name);
  if (service !== undefined) return describe(service, name);
  const set = /^(.+)-\d+$/.exec(name)?.[1];
  const serviceOfSet = set && findService(set);
  return set && serviceOfSet ? describe(serviceOfSet, set, name) : undefined;
}

/** Only the order of the pods depends on this guess. The members know who votes. */
function isObserver(pod: Pod): boolean {
  return looksLikeObservers(pod.spec, getOwner(pod));
}

export function isObserverSet(set: StatefulSet): boolean {
  return looksLikeObservers(set.spec.template.spec, getName(set));
}

function looksLikeObservers({ containers }: Pod['spec'], setName: string): boolean {
  return (
    containers.some(({ env }) => env.some(({ name }) => name === 'ZK_OBSERVER_OF')) ||
    /(^|-)observers?$/.test(setName)
  );
}

interface Selection {
  readonly name: string | undefined;
  readonly pods: readonly Pod[];
  readonly statefulSets?: readonly StatefulSet[];
  /** A command that changes something never chooses among several ensembles. */
  readonly isChange: boolean;
  readonly allowsMissingPod?: boolean;
}

/** @throws CliError if there is no such ensemble, or if the name is needed */
export function selectEnsemble(session: Session, selection: Selection): Ensemble {
  const { name, pods, statefulSets, isChange, allowsMissingPod } = selection;
  const ensemble = findEnsemble(name, pods, statefulSets);
  const isPodMissing =
    ensemble?.namedPod !== undefined && !pods.some((pod) => getName(pod) === ensemble.namedPod);
  if (ensemble === undefined || (isPodMissing && !allowsMissingPod)) {
    const existing = findEnsemble(undefined, pods);
    const advice = existing
      ? `it has the StatefulSet ${[existing.statefulSet, ...existing.others].join(', ')}`
      : 'wait if the pods are starting, or specify the StatefulSet or a pod, and its namespace with -n';
    throw new CliError(
      ExitCode.noAnswer,
      `no ${name === undefined ? 'ZooKeeper pod' : `pod of ${name}`} is running in the namespace ${session.cluster.namespace}; ${advice}`,
    );
  }
  if (name !== undefined || ensemble.others.length === 0) return ensemble;
  if (isChange)
    throw new CliError(
      ExitCode.wrongFlags,
      `this namespace has more than one ensemble; add the name of the StatefulSet: ${[ensemble.statefulSet, ...ensemble.others].join(' or ')}`,
    );
  session.log(
    `kubectl zk: using ${ensemble.statefulSet}; this namespace has another ensemble, which you can select by name: ${ensemble.others.join(', ')}`,
  );
  return ensemble;
}

/** Lists the pods, and selects the ensemble among them. */
export async function loadEnsemble(
  session: Session,
  name: string | undefined,
  options: Pick<Selection, 'isChange' | 'allowsMissingPod'>,
): Promise<Ensemble & { readonly isComplete: boolean }> {
  const { pods, isComplete } = await listPods(session, name);
  return { ...selectEnsemble(session, { name, pods, ...options }), isComplete };
}

function findContainerState({ container }: Session, { metadata, spec, status }: Pod) {
  const name =
    container ?? metadata.annotations['kubectl.kubernetes.io/default-container'] ?? spec.containers[0]?.name;
  return status.containerStatuses.find((candidate) => candidate.name === name)?.state;
}

/** Checks the container that `kubectl exec` would choose. A pod in CrashLoopBackOff has the phase Running too. */
export function isRunning(session: Session, pod: Pod): boolean {
  const state = findContainerState(session, pod);
  return pod.status.phase === 'Running' && !state?.waiting && !state?.terminated;
}

/**
 * Returns the pods in which a command can run, best first: the named pod, then those of the selected StatefulSet.
 * Among these, Ready pods come first, and then the containers that have run longest.
 */
export function listRunningPods(session: Session, { pods, namedPod, statefulSet }: Ensemble): Pod[] {
  const rank = (pod: Pod) =>
    [
      +(getName(pod) !== namedPod),
      +(getOwner(pod) !== statefulSet),
      +isTerminating(pod),
      isReady(pod) ? 0 : `1${findContainerState(session, pod)?.running?.startedAt}`,
    ].join('');
  return pods.filter((pod) => isRunning(session, pod)).toSorted((a, b) => rank(a).localeCompare(rank(b)));
}
