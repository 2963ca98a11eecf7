import { listVotingMembers, quorumSize } from '../../config/ensemble/member.ts';
import { createFinding, type Finding } from '../../findings/finding.ts';
import { formatLabels, labelsAt, matchesSelector } from '../objects/objects.ts';
import { countAt, hasValueAt, listAt, stringAt, valueAt, type YamlValue } from '../objects/yaml-value.ts';
import type { ResolvedWorkload } from '../pods/pods.ts';

/** Reports manifests in which a single node drain or node failure can cause quorum loss. */
export function* checkDisruptions(workload: ResolvedWorkload): Iterable<Finding> {
  const { pods, replicas } = workload;
  const ensemble = pods.find((pod) => pod.ensemble !== undefined)?.ensemble;
  const voterCount = ensemble === undefined ? replicas : listVotingMembers(ensemble).length;
  // Observers do not count toward the quorum, so any number of them may be down.
  const isObserver = ensemble?.self.role === 'observer';
  const tolerableFailures = isObserver ? Number.POSITIVE_INFINITY : voterCount - quorumSize(voterCount);
  yield* checkDisruptionBudget(workload, tolerableFailures);
  if (tolerableFailures > 0 && tolerableFailures < replicas) yield* checkPodPlacement(workload);
}

function* checkDisruptionBudget(
  { labels, objects, title, replicas, object }: ResolvedWorkload,
  tolerableFailures: number,
) {
  const { namespace } = object;
  const budgetSelectsPods = (budget: YamlValue, podLabels: typeof labels) =>
    matchesSelector(valueAt(budget, 'spec', 'selector'), podLabels);
  const namespaceObjects = objects.filter((candidate) => candidate.namespace === namespace);
  const budget = namespaceObjects.find(
    ({ kind, tree }) => kind === 'PodDisruptionBudget' && budgetSelectsPods(tree, labels),
  );
  if (budget === undefined && replicas > 2)
    yield createFinding('ZK-MANIFEST-006', {
      subject: title,
      problem: 'no PodDisruptionBudget in the input covers its pods',
      remedy: `add a PodDisruptionBudget with maxUnavailable: 1 for the pods with ${formatLabels(labels)}`,
    });
  if (budget === undefined || tolerableFailures < 1) return;
  // Count the pods of every workload that the PodDisruptionBudget selects, because each member may have its own
  // StatefulSet.
  const coveredPodCount = namespaceObjects
    .filter(({ tree }) => hasValueAt(tree, 'spec', 'template'))
    .filter(({ tree }) =>
      budgetSelectsPods(budget.tree, labelsAt(tree, 'spec', 'template', 'metadata', 'labels')),
    )
    .reduce((sum, { tree }) => sum + countAt(tree, 1, 'spec', 'replicas'), 0);
  const minAvailable =
    resolvePodCount(valueAt(budget.tree, 'spec', 'minAvailable'), coveredPodCount) ?? coveredPodCount;
  const allowedEvictions =
    resolvePodCount(valueAt(budget.tree, 'spec', 'maxUnavailable'), coveredPodCount) ??
    coveredPodCount - minAvailable;
  // Report only a budget that allows too many evictions. If a budget allows none at all, `kubectl drain` already tells
  // the user.
  if (allowedEvictions <= tolerableFailures) return;
  yield createFinding('ZK-MANIFEST-005', {
    subject: `PodDisruptionBudget/${budget.name} spec`,
    problem: `the budget allows ${allowedEvictions} of ${coveredPodCount} pods to be evicted at once, so a node drain can cause quorum loss`,
    remedy: 'set maxUnavailable: 1, and remove minAvailable',
  });
}

/**
 * Converts `minAvailable` or `maxUnavailable` of a PodDisruptionBudget to a number of pods. A percentage is rounded up
 * (Kubernetes docs, "Rounding logic when specifying percentages").
 */
function resolvePodCount(value: YamlValue, replicas: number): number | undefined {
  const [, amountText, percentSign] = /^(\d+)(%?)$/.exec(stringAt(value) ?? '') ?? [];
  if (amountText === undefined) return undefined;
  return percentSign === '%' ? Math.ceil((Number(amountText) * replicas) / 100) : Number(amountText);
}

function* checkPodPlacement({ pod, labels, title }: ResolvedWorkload): Iterable<Finding> {
  const affinity = valueAt(pod, 'affinity', 'podAntiAffinity');
  const placementTerms = [
    ...listAt(affinity, 'requiredDuringSchedulingIgnoredDuringExecution'),
    ...listAt(affinity, 'preferredDuringSchedulingIgnoredDuringExecution').map((term) =>
      valueAt(term, 'podAffinityTerm'),
    ),
    ...listAt(pod, 'topologySpreadConstraints'),
  ];
  // The pods count as spread over nodes if at least one anti-affinity term or topology spread constraint selects them.
  // Any further terms may be about unrelated pods. Pods with hostNetwork need no such term, because port conflicts keep
  // them on different nodes.
  const arePodsSpread = placementTerms.some((term) =>
    matchesSelector(valueAt(term, 'labelSelector'), labels),
  );
  if (arePodsSpread || valueAt(pod, 'hostNetwork') === true) return;
  yield createFinding('ZK-MANIFEST-041', {
    subject: `${title} podAntiAffinity`,
    problem: `${placementTerms.length === 0 ? 'the pods have no anti-affinity' : 'the selector does not match the pods'}, so all members may run on one node, whose failure would stop the ensemble`,
    remedy: `add a podAntiAffinity with topologyKey kubernetes.io/hostname for the pods with ${formatLabels(labels)}`,
  });
}
