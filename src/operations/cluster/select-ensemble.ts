/** Decides which ensemble a command applies to, and in which pods it can run. */

import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { sortByPreference } from '../../util/sort.ts';
import { addOutcome, ForbiddenError, formatCommand, ignoreFailure, type Session } from '../session.ts';
import { findServerContainer, hasZooKeeperLabel, looksLikeObservers, runsZooKeeper } from './recognize.ts';
import { explainMissingPod } from './rejected-pods.ts';
import { getName, getOwner, isReady, isTerminating, type Pod, type StatefulSet } from './resources.ts';

/** The StatefulSets that share a headless Service. */
export interface Ensemble {
  readonly service: string;
  /** The StatefulSet that the user has named, or else that of the voters. */
  readonly statefulSet: string;
  /** Set if the user has named a pod. It need not exist at the moment. */
  readonly namedPod: string | undefined;
  readonly pods: readonly Pod[];
  /** A StatefulSet of each other ensemble in the namespace, or else the pods of other single servers. */
  readonly others: readonly string[];
}

export function getService(pod: Pod): string {
  return pod.spec.subdomain || getOwner(pod) || getName(pod);
}

/**
 * Lists the pods and the StatefulSets of the namespace. For a user who may not list StatefulSets, the pods stand in for
 * them. One who may not list pods either can still name a pod.
 */
export async function listWorkloads({ cluster }: Session, name: string | undefined, timeoutMs?: number) {
  const query = timeoutMs === undefined ? {} : { timeoutMs };
  try {
    const { pods, statefulsets } = await cluster.get(['pods', 'statefulsets'], query).catch((error) => {
      if (!(error instanceof ForbiddenError)) throw error;
      return cluster.get(['pods'], query);
    });
    return { pods, statefulSets: statefulsets, isComplete: true };
  } catch (error) {
    if (!(error instanceof ForbiddenError) || name === undefined) throw error;
    const named = await cluster.get(['pods'], { names: [name] }).catch(ignoreFailure);
    if (!named?.pods.length) throw error;
    return { pods: named.pods, statefulSets: [], isComplete: false };
  }
}

/**
 * Returns the StatefulSets that run ZooKeeper, also those that are known only from their pods. Ensembles that are scaled to 0
 * come last. Otherwise voters come first, then those with the standard label, whichever pods are up.
 */
export function listZooKeeperSets(pods: readonly Pod[], statefulSets: readonly StatefulSet[]) {
  const workloads = [
    ...statefulSets.map((set) => ({
      name: getName(set),
      service: set.spec.serviceName || getName(set),
      workload: set.spec.template,
      isIdle: set.spec.replicas === 0,
    })),
    ...pods.map((pod) => ({ name: getOwner(pod), service: getService(pod), workload: pod, isIdle: false })),
  ].filter(({ name, workload }) => name !== '' && runsZooKeeper(workload));
  const active = workloads.filter(({ isIdle }) => !isIdle).map(({ service }) => service);
  const sets = workloads
    .filter((set) => set === workloads.find(({ name }) => name === set.name))
    .map(({ name, service, workload }) => ({
      name,
      service,
      isIdle: !active.includes(service),
      isObservers: looksLikeObservers(workload.spec, name),
      isUnlabeled: !hasZooKeeperLabel(workload),
    }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return sortByPreference(
    sets,
    ({ isIdle }) => !isIdle,
    ({ isObservers }) => !isObservers,
    ({ isUnlabeled }) => !isUnlabeled,
  );
}

/** Without a name, returns the first ensemble of `listZooKeeperSets`. It may have no pods. */
export function findEnsemble(
  name: string | undefined,
  pods: readonly Pod[],
  statefulSets: readonly StatefulSet[] = [],
): Ensemble | undefined {
  const sets = listZooKeeperSets(pods, statefulSets);
  const describe = (service: string, statefulSet: string, namedPod?: string): Ensemble => ({
    service,
    statefulSet,
    namedPod,
    pods: pods.filter((pod) => getService(pod) === service && (getOwner(pod) || getName(pod) === name)),
    others: sets
      .filter((set) => set.service !== service && set === sets.find((other) => other.service === set.service))
      .map((set) => set.name),
  });
  const findService = (set: string) => {
    const pod = pods.find((candidate) => getOwner(candidate) === set);
    const spec = statefulSets.find((candidate) => getName(candidate) === set)?.spec;
    return pod === undefined ? spec && (spec.serviceName || set) : getService(pod);
  };
  if (name === undefined) {
    if (sets[0] !== undefined) return describe(findService(sets[0].name) ?? '', sets[0].name);
    // A single server can also run without a StatefulSet.
    const [single, ...others] = pods
      .filter((pod) => runsZooKeeper(pod) && !isTerminating(pod) && !hasEnded(pod))
      .map(getName)
      .toSorted();
    const ensemble = single === undefined ? undefined : findEnsemble(single, pods);
    return ensemble && { ...ensemble, others };
  }
  const pod = pods.find((candidate) => getName(candidate) === name);
  if (pod !== undefined) return describe(getService(pod), getOwner(pod), name);
  const service = findService(name);
  if (service !== undefined) return describe(service, name);
  const set = /^(.+)-\d+$/.exec(name)?.[1];
  const serviceOfSet = set && findService(set);
  return set && serviceOfSet ? describe(serviceOfSet, set, name) : undefined;
}

function hasEnded({ status }: Pod): boolean {
  return status.phase === 'Succeeded' || status.phase === 'Failed';
}

export function isObserverSet(set: StatefulSet): boolean {
  return looksLikeObservers(set.spec.template.spec, getName(set));
}

interface Selection {
  readonly name: string | undefined;
  readonly pods: readonly Pod[];
  readonly statefulSets?: readonly StatefulSet[];
  /** A command that changes something never chooses among several ensembles. */
  readonly isChange: boolean;
  readonly allowsMissingPod?: boolean;
  readonly allowsNoPods?: boolean;
}

interface Workloads {
  readonly pods: readonly Pod[];
  readonly statefulSets: readonly StatefulSet[];
}

/** The namespace has no such ensemble, perhaps because its installation has failed. */
export class MissingEnsembleError extends CliError {
  readonly workloads: Workloads;

  constructor(message: string, workloads: Workloads) {
    super(ExitCode.noAnswer, message);
    this.workloads = workloads;
  }
}

/** @throws CliError if there is no such ensemble, or if the name is needed */
export function selectEnsemble(session: Session, selection: Selection): Ensemble {
  const { name, pods, statefulSets = [], isChange, allowsMissingPod, allowsNoPods } = selection;
  const { namespace } = session.cluster;
  const ensemble = findEnsemble(name, pods, statefulSets);
  const isPodMissing =
    ensemble?.namedPod !== undefined && !pods.some((pod) => getName(pod) === ensemble.namedPod);
  if (ensemble === undefined || (isPodMissing && !allowsMissingPod)) {
    const existing = findEnsemble(undefined, pods, statefulSets);
    const names = existing ? [existing.statefulSet, ...existing.others] : statefulSets.map(getName);
    const advice = existing?.statefulSet
      ? `it has the StatefulSet ${names.join(', ')}`
      : `specify the StatefulSet${names.filter(Boolean).length > 0 ? ` (${names.join(', ')})` : ''} or a pod, and its namespace with -n`;
    throw new MissingEnsembleError(
      `no ${name === undefined ? 'ZooKeeper pod' : `pod of ${name}`} is running in the namespace ${namespace}; ${advice}`,
      { pods, statefulSets },
    );
  }
  const { statefulSet, others } = ensemble;
  if (name === undefined && others.length > 0) {
    const selected = statefulSet || ensemble.namedPod;
    if (isChange)
      throw new CliError(
        ExitCode.wrongFlags,
        `this namespace has more than one ensemble; add the name of the ${statefulSet ? 'StatefulSet' : 'pod'}: ${[selected, ...others].join(' or ')}`,
      );
    session.log(
      `kubectl zk: using ${selected}; this namespace has another ensemble, which you can select by name: ${others.join(', ')}`,
    );
  }
  if (ensemble.pods.length > 0 || allowsNoPods) return ensemble;
  const replicas = statefulSets.find((set) => getName(set) === statefulSet)?.spec.replicas;
  throw new CliError(
    ExitCode.noAnswer,
    replicas === 0
      ? `the StatefulSet ${statefulSet} in the namespace ${namespace} is scaled to 0`
      : `the StatefulSet ${statefulSet} has no pod yet; if none appears, see its events:\n  ${formatCommand(session, `kubectl describe statefulset ${statefulSet}`)}`,
  );
}

/** Lists the namespace, and selects the ensemble in it. */
export async function loadEnsemble(
  session: Session,
  name: string | undefined,
  options: Pick<Selection, 'isChange' | 'allowsMissingPod'>,
) {
  const { isComplete, ...workloads } = await listWorkloads(session, name);
  try {
    return { ...selectEnsemble(session, { name, ...workloads, ...options }), isComplete, workloads };
  } catch (error) {
    const ensemble = findEnsemble(name, workloads.pods, workloads.statefulSets);
    if (ensemble?.pods.length !== 0) throw error;
    const lines = await describeMissingMember(session, ensemble, workloads.statefulSets);
    throw lines.length === 0 ? error : addOutcome(error, lines.join('\n'));
  }
}

/** Returns the lines that say why a member's pod cannot be created, if any. */
export async function describeMissingMember(
  session: Session,
  { service, pods }: Ensemble,
  statefulSets: readonly StatefulSet[],
): Promise<string[]> {
  const sets = statefulSets.filter((set) => (set.spec.serviceName || getName(set)) === service);
  const lines = await explainMissingPod(session, sets, pods);
  return lines.length === 0 ? [] : ["A member's pod cannot be created:", ...lines.map((line) => `  ${line}`)];
}

function findContainerState({ container }: Session, pod: Pod) {
  const name = container ?? findServerContainer(pod)?.name;
  return pod.status.containerStatuses.find((candidate) => candidate.name === name)?.state;
}

/** Checks the container in which commands run. A pod in CrashLoopBackOff has the phase Running too. */
export function isRunning(session: Session, pod: Pod): boolean {
  const state = findContainerState(session, pod);
  return pod.status.phase === 'Running' && !state?.waiting && !state?.terminated;
}

/**
 * Returns the pods in which a command can run, best first: the named pod, then those of the selected StatefulSet.
 * Among these, Ready pods come first, and then the containers that have run longest.
 */
export function listRunningPods(session: Session, { pods, namedPod, statefulSet }: Ensemble): Pod[] {
  const getStartTime = (pod: Pod) =>
    isReady(pod) ? '' : (findContainerState(session, pod)?.running?.startedAt ?? 'unknown');
  const oldestFirst = pods
    .filter((pod) => isRunning(session, pod))
    .toSorted((a, b) => getStartTime(a).localeCompare(getStartTime(b)));
  return sortByPreference(
    oldestFirst,
    (pod) => getName(pod) === namedPod,
    (pod) => getOwner(pod) === statefulSet,
    (pod) => !isTerminating(pod),
    isReady,
  );
}
